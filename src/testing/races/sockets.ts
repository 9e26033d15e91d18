import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { realTime, type Activity } from './activity.ts';
import { HeldConnection, type PendingRequest, type Server, type WireState } from './connection.ts';
import {
  hookSockets,
  isShakingHands,
  socketSide,
  transportSocket,
  type Destination,
} from './node-internals.ts';
import { assumedBlocked, poolTransaction, unknownProtocol } from './notes.ts';
import { callers, callSiteOfWrite } from './call-sites.ts';
import { PipePeers } from './pipe-peers.ts';
import { httpProtocol } from './wire/http.ts';
import { mongodbProtocol } from './wire/mongodb.ts';
import { fittingProtocols, wireProtocols } from './wire/recognize.ts';
import { ambiguousRequest, foreignClock, foreignStream } from './wire/wire-notes.ts';
import type { WireProtocol } from './wire/wire-protocol.ts';
import {
  currentContext,
  currentHost,
  enterContext,
  isOutside,
  ownTask,
  runIn,
  type Task,
} from './task.ts';

/**
 * How long to wait for a new connection's first request, or for a closing connection to close,
 * before treating it as idle.
 */
const silenceMs = 200;
/** If the server can't be asked, a request that may wait counts as blocked after this time. */
const assumedBlockedMs = { lock: 500, data: 50 };
/**
 * An unfinished HTTP response from another process is treated as a stream once it has taken this
 * long.
 */
const streamAfterMs = 1000;
/** The channel on which Node's HTTP servers announce a request. */
const requestChannel = 'http.server.request.start';

/** A request that a server in this process is handling. */
interface Served {
  readonly request: IncomingMessage;
  /** The queued request on the client's side of the connection. */
  readonly sent: PendingRequest | undefined;
  /** Whether the client has sent only its head, and the body follows "100 Continue". */
  readonly isHeadOnly: boolean;
  /**
   * What {@link HeldConnection.inputLength} will be when all that the server has written has
   * arrived.
   */
  inputLength: number;
}

/**
 * Intercepts all client sockets of this process during a search, so that their requests can be
 * scheduled.
 */
export class Sockets {
  /** Whether to look for a transaction that is begun through a pool, which costs a stack trace. */
  checksPools = false;
  all: readonly HeldConnection[] = [];
  readonly #activity: Activity;
  readonly #ignoredPorts: readonly number[];
  readonly #connections = new Map<Socket, HeldConnection>();
  readonly #servers = new Map<string, Server>();
  readonly #served = new Map<HeldConnection, Served>();
  /**
   * For each blocked connection, the server's `version` when the server last confirmed the block.
   */
  readonly #blockedAt = new WeakMap<HeldConnection, number>();
  /**
   * Sockets whose traffic isn't scheduled. Each maps to the name of its protocol for a note, or to
   * null if it needs no note.
   */
  readonly #unscheduled = new WeakMap<Socket, string | null>();
  /**
   * Where each socket that was opened during the search connects to. A socket itself reports its
   * port only once connected, and never its path.
   */
  readonly #destinations = new WeakMap<Socket, Destination>();
  /**
   * For a socket whose first request fits several protocols, those protocols. The server's reply
   * narrows them to one.
   */
  readonly #candidates = new WeakMap<Socket, readonly WireProtocol[]>();
  /** The blocked requests of killed tasks whose server has been asked to give up. */
  readonly #interrupted = new WeakSet<PendingRequest>();
  readonly #closed = new WeakSet<Socket>();
  #clock = { host: currentHost(), passedMs: 0, idleMs: 0 };
  readonly #wireState: WireState = {
    mayHaveNotified: new Set(),
    liveSettings: new Set(),
    clock: () => {
      const host = currentHost();
      if (this.#clock.host !== host) this.#clock = { host, passedMs: 0, idleMs: 0 };
      return this.#clock;
    },
  };
  readonly #silent = new Set<Socket>();
  readonly #pipes = new PipePeers();
  readonly #unhook: () => void;

  constructor(activity: Activity, ignoredPorts: readonly number[]) {
    this.#activity = activity;
    this.#ignoredPorts = ignoredPorts;
    this.#unhook = hookSockets({
      connect: (socket, destination) => this.#onConnect(socket, destination),
      close: (socket) => this.#onClose(socket),
      write: (socket, bytes) => this.#onWrite(socket, bytes),
      end: (socket, finish) => this.#onEnd(socket, finish),
      read: (socket, bytes) => this.#onRead(socket, bytes),
    });
    subscribe(requestChannel, this.#onServed);
  }

  close(): void {
    this.#unhook();
    this.#pipes.close();
    unsubscribe(requestChannel, this.#onServed);
    for (const connection of this.all) connection.release();
    this.#connections.clear();
    this.all = [];
  }

  /** How far sleeps and pauses have moved the clock of this schedule. */
  get passedMs(): number {
    return this.#wireState.clock().passedMs;
  }

  /**
   * The connections that are waiting for their server or are closing. A request doesn't count if
   * its handler runs in this process and is waiting for the scheduler.
   */
  get waiting(): readonly HeldConnection[] {
    return this.all.filter((connection) => {
      return connection.socket.destroyed || (connection.isBusy && !this.#isServed(connection));
    });
  }

  /**
   * Whether a server of this process has a connection's request, and is waiting for the scheduler.
   */
  #isServed(connection: HeldConnection): boolean {
    const { request, sent, isHeadOnly, inputLength = 0 } = this.#served.get(connection) ?? {};
    const [first] = connection.queue;
    const isBody = isHeadOnly === true && sent !== first && first?.wire.isBody === true;
    if (request?.socket.destroyed !== false || (sent !== first && !isBody)) return false;
    const isWhole = request.complete || (isHeadOnly === true && !isBody);
    const hasArrived = isWhole || request.readableLength >= request.readableHighWaterMark;
    return hasArrived && inputLength <= connection.inputLength;
  }

  /**
   * Whether the requests of all these connections are blocked in their servers until another task
   * takes a step.
   * @param waitedMs - How long the requests have waited. Only used if a server can't be asked.
   */
  async areBlocked(waiting: readonly HeldConnection[], waitedMs: number): Promise<boolean> {
    if (waitedMs > streamAfterMs && waiting.some((one) => one.startStream())) return false;
    const mayWait = ({ queue: [first], socket, isClosing }: HeldConnection) => {
      const isAwaited = first?.timeout?.hasExpired === true || socket.destroyed || isClosing;
      return first?.state === 'sent' && first.wire.waitsFor !== undefined && !isAwaited;
    };
    if (!waiting.every(mayWait)) return false;
    for (const server of new Set(waiting.map(({ server }) => server))) {
      const waiters = waiting.filter((connection) => connection.server === server);
      const { version } = server;
      if (waiters.every((waiter) => this.#blockedAt.get(waiter) === version)) continue;
      const isBlocked = (await this.#askServer(waiters)) ?? this.#assumeBlocked(waiters, waitedMs);
      // A reply in the meantime may have released a lock.
      if (!isBlocked || server.version !== version) return false;
      for (const waiter of waiters) this.#blockedAt.set(waiter, version);
    }
    if (!waiting.every(({ isBusy }) => isBusy)) return false;
    for (const connection of waiting) this.#noteBlocked(connection);
    return waiting.every(mayWait);
  }

  #noteBlocked(connection: HeldConnection): void {
    const [request] = connection.queue;
    if (request !== undefined) request.isBlocked = true;
    connection.pump();
    if (request?.step === undefined || request.step.wasBlocked) return;
    request.step.wasBlocked = true;
    const timeout = connection.session.timeoutOf?.(request.wire, request.bytes);
    if (timeout !== undefined) request.timeout?.start(timeout, () => this.#interrupt(connection));
  }

  /**
   * Makes a server cancel a blocked request. Returns false if there is no idle connection through
   * which to ask for that.
   */
  async #interrupt({ session: { id }, server }: HeldConnection): Promise<boolean> {
    const via = this.all.find((other) => other.isIdle && other.server === server);
    if (via === undefined || id === undefined) return false;
    const hasEnded = await via.borrow(async () => via.session.interrupt?.(id));
    server.version += 1;
    return hasEnded === true;
  }

  #isForeignStream(connection: HeldConnection): boolean {
    return connection.session.isStreaming === true && !this.#served.has(connection);
  }

  /**
   * Whether another process may send data without any further step: the reply to a blocking
   * command, or more of a stream.
   */
  get awaitsServer(): boolean {
    const isBlocked = this.waiting.some(({ queue }) => queue[0]?.wire.waitsFor === 'data');
    return isBlocked || this.all.some((one) => this.#isForeignStream(one));
  }

  async #askServer(waiters: readonly HeldConnection[]): Promise<boolean | undefined> {
    const ids = waiters.flatMap(({ session }) => session.id ?? []);
    const via = this.all.find(({ server, isIdle }) => isIdle && server === waiters[0]?.server);
    if (via === undefined || ids.length < waiters.length) return undefined;
    if (waiters.some(({ queue, protocol }) => isTailing(protocol, queue[0]?.wire.waitsFor))) return;
    return via.borrow(async () => via.session.areBlocked?.(ids));
  }

  #assumeBlocked(waiters: readonly HeldConnection[], waitedMs: number): boolean {
    const locked = waiters.find(({ queue }) => queue[0]?.wire.waitsFor === 'lock');
    // If there is no idle connection to the server, no other task can hold the lock that the
    // request would wait for.
    const isAlone = !this.all.some((other) => other.server === locked?.server && !other.isBusy);
    if (locked === undefined) return waitedMs >= assumedBlockedMs.data;
    if (isAlone || waitedMs < assumedBlockedMs.lock) return false;
    currentHost()?.note(assumedBlocked(locked.protocol.name, locked.queue[0]?.wire.label ?? ''));
    return true;
  }

  /**
   * Flushes pending notifications: pings each listening connection that a step may have notified.
   * Also turns an unfinished response of a server in this process into a stream. Returns false if
   * there was nothing to do.
   */
  collectNotifications(): boolean {
    if (this.all.some((one) => one.isBusy && this.#isServed(one) && one.startStream())) return true;
    const reader = this.all.find((one) => one.user && this.#isForeignStream(one))?.user;
    reader?.host.note(foreignStream(reader.name));
    const { mayHaveNotified } = this.#wireState;
    const listeners = this.all.filter(({ session, isBusy, protocol, queue }) => {
      const isFree = !isBusy && session.isInTransaction !== true && !queue[0]?.isLate;
      return session.isListening === true && isFree && mayHaveNotified.has(protocol);
    });
    mayHaveNotified.clear();
    for (const listener of listeners) void listener.borrow(async () => listener.session.ping?.());
    return listeners.length > 0;
  }

  /**
   * Ages the servers' data by `ms`, either at once or before the next step that could see the data.
   */
  passTime(ms: number, when: 'now' | 'before the next step'): void {
    const clock = this.#wireState.clock();
    clock.passedMs += ms;
    if (when !== 'now') clock.idleMs += ms;
    for (const server of this.#servers.values()) {
      server.lagMs += ms;
      const via = this.all.find((one) => one.server === server && one.isIdle);
      if (when === 'now' && via?.session.passTime) void via.borrow(() => via.catchUp());
    }
  }

  /**
   * Starts to reset the sessions of killed tasks, as a server does when a client process dies.
   * Returns false if no session is left to reset.
   */
  resetKilled(): boolean {
    // Skip busy connections: a real server also finishes the running statement before it notices
    // that the client is gone.
    const abandoned = this.all.filter(({ user, isBusy }) => user?.state === 'killed' && !isBusy);
    for (const connection of abandoned) {
      const { user } = connection;
      connection.user = undefined;
      if (connection.session.isStreaming === true) connection.break(user as Task);
      connection.withdrawReply();
      void connection.borrow(async () => {
        await connection.session.reset?.();
        connection.server.version += 1;
      });
    }
    // Cancel a killed task's blocking command, such as BLPOP, or it would consume data that is
    // meant for another task.
    const waiting = this.all.find(({ user, queue: [first] }) => {
      const isBlocked = first?.state === 'sent' && first.step?.wasBlocked === true;
      return (
        user?.state === 'killed' &&
        isBlocked &&
        first.wire.waitsFor === 'data' &&
        !this.#interrupted.has(first)
      );
    });
    if (waiting !== undefined && abandoned.length === 0) {
      this.#interrupted.add(waiting.queue[0] as PendingRequest);
      void this.#interrupt(waiting);
    }
    return abandoned.length > 0 || waiting !== undefined;
  }

  /** Releases all held requests, once the tasks have ended. */
  releaseRequests(): void {
    for (const server of this.#servers.values()) server.lagMs = 0;
    const clock = this.#wireState.clock();
    clock.passedMs -= clock.idleMs;
    clock.idleMs = 0;
    for (const connection of this.all) {
      // Detach requests from their steps: a blocked request may be answered during a later
      // schedule, which doesn't know its task.
      for (const request of connection.queue) {
        if (request.step?.task.state !== 'killed') request.step = undefined;
      }
      connection.pump();
    }
  }

  #onConnect(socket: Socket, destination: Destination): void {
    this.#destinations.set(socket, destination);
    if (destination.path !== undefined) this.#pipes.noteConnect(socket, destination.path);
    this.#closed.delete(socket);
    this.#silent.add(socket);
    let silentSince: number | undefined;
    const state = () => {
      if (!isShakingHands(socket)) silentSince ??= realTime();
      const isIdle = realTime() - (silentSince ?? Infinity) > silenceMs;
      if (isIdle || socket.destroyed || this.#isIgnored(socket)) this.#silent.delete(socket);
      return this.#silent.has(socket) ? 'busy' : 'done';
    };
    this.#activity.expect(socket, { name: 'a new connection', state });
  }

  #onWrite(socket: Socket, bytes: Buffer): boolean {
    const side = socketSide(socket);
    if (side === 'stdio' || bytes.length === 0 || this.#isIgnored(socket)) return false;
    this.#activity.note();
    if (side === 'server') {
      for (const served of this.#served.values()) {
        if (served.request.socket === socket) served.inputLength += bytes.length;
      }
      return false;
    }
    const connection = this.#connectionOf(socket, bytes);
    if (connection === undefined) return false;
    const context = currentContext();
    const task = ownTask();
    if (task !== undefined) task.host.usesSockets = true;
    if (typeof context === 'object') context.client?.noteRequest?.();
    if (this.checksPools && task !== undefined && beginsThroughPool(bytes)) {
      task.host.fail(poolTransaction());
    }
    connection.write(bytes, { task, place: callSiteOfWrite(), isOutside: isOutside() });
    return true;
  }

  /**
   * The intercepted connection for a socket that writes these bytes, created on its first request.
   * Undefined if the bytes should go to the server unscheduled.
   */
  #connectionOf(socket: Socket, bytes: Buffer): HeldConnection | undefined {
    const known = this.#connections.get(socket);
    const isNew = known === undefined && !this.#unscheduled.has(socket);
    const candidates = isNew ? wireProtocols : known === undefined ? [] : [known.protocol];
    const upkept = candidates.find(({ isUpkeep }) => isUpkeep?.(bytes));
    if (upkept === mongodbProtocol) {
      // Never schedule the MongoDB driver's monitoring connection: the server keeps replying to it
      // forever.
      if (known !== undefined) this.#forget(known);
      this.#silent.delete(socket);
      this.#unscheduled.set(socket, null);
      return undefined;
    }
    // A request to start TLS opens no connection here: a TLS socket takes over, or this socket
    // continues if the server declines.
    if (known !== undefined || upkept !== undefined) return known;
    for (const other of this.#silent) {
      const isSame = other.localPort === socket.localPort && other.localPort !== undefined;
      if (other === socket || isSame) this.#silent.delete(other);
    }
    const isOpening = this.#destinations.has(transportSocket(socket));
    const fitting = isNew ? this.#narrowed(socket, fittingProtocols(bytes, isOpening)) : [];
    const [protocol] = fitting;
    if (protocol === undefined) this.#noteUnscheduled(socket);
    else if (fitting.length === 1) return this.#open(socket, protocol);
    else {
      this.#candidates.set(socket, fitting);
      currentHost()?.note(ambiguousRequest(fitting.map(({ name }) => name)));
    }
    return undefined;
  }

  /**
   * Narrows the protocols that fit a request, using the server's earlier reply on this socket or
   * another connection to the same server.
   */
  #narrowed(socket: Socket, fitting: readonly WireProtocol[]): readonly WireProtocol[] {
    const isSameServer = ({ socket: other }: HeldConnection) =>
      socket.remotePort !== undefined && this.#addressOf(other) === this.#addressOf(socket);
    const neighbor = fitting.length > 1 ? this.all.find(isSameServer) : undefined;
    const possible = this.#candidates.get(socket) ?? (neighbor && [neighbor.protocol]);
    return fitting.filter((protocol) => possible?.includes(protocol) ?? true);
  }

  #noteUnscheduled(socket: Socket): void {
    const speaks = this.#unscheduled.get(socket);
    const host = currentHost();
    if (speaks === null || host?.isRunning !== true || !host.format.schedulesRequests) return;
    const context = currentContext();
    // Traffic inside a wrapped call needs no note about its protocol, because the call itself is a
    // step.
    const port = this.#portOf(socket);
    if (typeof context !== 'object' || context.client === undefined) {
      host.note(unknownProtocol(ownTask()?.name, port, speaks));
    } else if (this.passedMs > 0) {
      const call = context.task.calls.find(({ state }) => state === 'begun');
      host.note(foreignClock(call?.label ?? 'a wrapped call', port));
    }
  }

  #open(socket: Socket, protocol: WireProtocol): HeldConnection {
    const connection = new HeldConnection(socket, protocol, {
      activity: this.#activity,
      wireState: this.#wireState,
      isNew: this.#destinations.has(transportSocket(socket)),
      findServer: (id) =>
        this.#serverOf(`${protocol.name} ${id ?? this.#addressOf(socket)}`, socket),
      upgrade: () => {
        this.#unscheduled.set(socket, 'WebSocket or a tunnel');
        this.#forget(connection);
      },
    });
    this.#connections.set(socket, connection);
    this.all = [...this.all, connection];
    return connection;
  }

  #forget(connection: HeldConnection): void {
    // The server releases the locks of a connection that closes.
    connection.server.version += 1;
    this.#connections.delete(connection.socket);
    this.all = [...this.#connections.values()];
    this.#served.delete(connection);
    connection.release();
    this.#activity.note();
  }

  #addressOf(socket: Socket): string {
    const address = socket.remoteAddress?.replace(/^(?:::1|::ffff:127\.0\.0\.1)$/, '127.0.0.1');
    const { path = '' } = this.#destinations.get(transportSocket(socket)) ?? {};
    return address === undefined ? path : `${address}:${socket.remotePort}`;
  }

  #serverOf(key: string, socket: Socket): Server {
    const server = this.#servers.get(key) ?? {
      address: '',
      isOwn: false,
      lagMs: this.passedMs,
      version: 0,
    };
    this.#servers.set(key, server);
    server.address ||= this.#addressOf(socket);
    return server;
  }

  #onEnd(socket: Socket, finish: () => void): boolean {
    const connection = this.#connections.get(socket);
    connection?.end(() => {
      this.#awaitClose(socket);
      finish();
    });
    return connection !== undefined;
  }

  #awaitClose(socket: Socket): void {
    const endsAt = realTime() + silenceMs;
    const wasClosed = socket.closed;
    const state = () =>
      wasClosed || this.#closed.has(socket) || realTime() > endsAt ? 'done' : 'busy';
    this.#activity.expect(socket, { name: 'a connection that closes', state });
  }

  #onClose(socket: Socket): void {
    this.#closed.add(socket);
    this.#activity.note();
    const connection = this.#connections.get(socket);
    if (connection === undefined) return;
    const peer = this.#served.get(connection)?.request.socket;
    if (peer !== undefined) this.#awaitClose(peer);
    this.#forget(connection);
  }

  #onRead(socket: Socket, bytes: Buffer | null): boolean {
    let connection = this.#connections.get(socket);
    if (connection === undefined && bytes !== null && socketSide(socket) === 'client') {
      const candidates = this.#candidates.get(socket) ?? [];
      const answered = candidates.filter(({ matchesAnswer }) => matchesAnswer?.(bytes));
      if (candidates.length > 1 && answered.length === 1) this.#candidates.set(socket, answered);
      // Recognize a connection by its notifications too: if it subscribed before the search, it may
      // never write again.
      const protocol = wireProtocols.find(({ matchesNotification }) =>
        matchesNotification?.(bytes),
      );
      if (protocol !== undefined && !this.#isIgnored(socket) && !this.#unscheduled.has(socket)) {
        connection = this.#open(socket, protocol);
        connection.session.isListening = true;
      }
    }
    this.#activity.note();
    connection?.read(bytes);
    return connection !== undefined;
  }

  /**
   * Called when an HTTP server in this process receives a request. Runs the request's handler in
   * the context of the task that sent the request.
   */
  readonly #onServed = (message: unknown): void => {
    const { request } = message as { request: IncomingMessage };
    const { remotePort } = request.socket;
    const asking = this.all.filter(({ protocol, isBusy, socket }) => {
      return protocol === httpProtocol && isBusy && socket.localPort === remotePort;
    });
    const isNew = (one: HeldConnection) => this.#served.get(one)?.sent !== one.queue[0];
    const connection =
      remotePort === undefined ? this.#pipes.findSender(request, asking.filter(isNew)) : asking[0];
    if (connection === undefined) return;
    connection.server.isOwn = true;
    const { queue, inputLength } = connection;
    const isHeadOnly = /^100-continue$/i.test(request.headers.expect ?? '');
    this.#served.set(connection, { request, sent: queue[0], isHeadOnly, inputLength });
    const task = connection.user;
    const emit = request.emit.bind(request) as (...args: unknown[]) => boolean;
    request.emit = (...args: unknown[]) => runIn(task && { task }, () => emit(...args));
    enterContext(task && { task });
    this.#activity.note();
  };

  #portOf(socket: Socket): number | undefined {
    return socket.remotePort ?? this.#destinations.get(socket)?.port;
  }

  #isIgnored(socket: Socket): boolean {
    return this.#ignoredPorts.some((port) => port === this.#portOf(socket));
  }
}

/**
 * Whether a request is a MongoDB cursor that may be waiting for new data. The server doesn't report
 * such waits.
 */
function isTailing(protocol: WireProtocol, waitsFor: 'lock' | 'data' | undefined): boolean {
  return protocol === mongodbProtocol && waitsFor === 'data';
}

/** Whether the `query` of a pool of `pg` or `mysql2` has written a BEGIN. */
function beginsThroughPool(bytes: Buffer): boolean {
  if (!/^.{5}(?:begin|start transaction);?\0?$/is.test(bytes.toString('latin1', 0, 30)))
    return false;
  const files = callers().map(({ file }) => file.replaceAll('\\', '/'));
  const afterDriver = files.find(
    (file) => !/^node:|\/pg\/lib\/|\/mysql2\/.*(?<!\/pool)\.js$/.test(file),
  );
  return /\/pg-pool\/|\/mysql2\/.*\/pool\.js$/.test(afterDriver ?? '');
}
