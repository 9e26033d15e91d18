import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { realTime, type Activity } from './activity.ts';
import { rawSocket, type RawSocket } from './node-internals.ts';
import { SetupError, uncaughtReset } from './notes.ts';
import type { CallSite } from './call-sites.ts';
import { foreignClock, readsServerClock } from './wire/wire-notes.ts';
import { appended } from './wire/wire-protocol.ts';
import type { Session, WireProtocol, WireRequest } from './wire/wire-protocol.ts';
import { RequestTimeout } from './request-timeout.ts';
import { currentFormat } from './schedule-format.ts';
import { currentHost, runIn, type TaskOperation, type Task } from './task.ts';

/** The code that wrote some bytes to a socket. */
export interface Origin {
  /** The task in whose asynchronous context the write happened, if any. */
  readonly task: Task | undefined;
  readonly place: CallSite | undefined;
  /** Whether the writer is background code that no task started, such as a poller. */
  readonly isOutside?: boolean;
}

/** A request that a driver has written, and whose reply the driver hasn't received yet. */
export interface PendingRequest {
  readonly wire: WireRequest;
  readonly bytes: Buffer;
  origin: Origin;
  /**
   * The request as a step of the schedule. Undefined if the request is sent at once, without being
   * scheduled.
   */
  step: RequestStep | undefined;
  /** `uncommitted` means that the statement has run, but the scheduler is delaying its commit. */
  state: 'queued' | 'sent' | 'uncommitted' | 'answered';
  reply: readonly Buffer[];
  /** Whether the reply is handed to the driver in a separate, later step. */
  isLate: boolean;
  /** Whether other tasks could run between the statement's effect and its commit. */
  wasUncommitted?: boolean;
  /**
   * Ties the server's timeout for the request to the tasks' clock. Set when a scheduled request is
   * sent.
   */
  timeout?: RequestTimeout;
  /** How long the server took to reply, by the real clock. */
  durationMs?: number;
  /** Whether the server is known to be blocking the request, for example on a lock. */
  isBlocked?: boolean;
}

/** A step of a schedule that sends a request or delivers a notification. */
export interface RequestStep extends TaskOperation {
  /** The number of choices that the schedule had made when this step became possible. */
  readonly madeAt: number;
}

/** The state that all connections to one server share. */
export interface Server {
  /** The server's host and port, or its socket path. Empty if unknown. */
  address: string;
  /**
   * Whether this is an HTTP server in the test's process, which therefore sees the tasks' clock.
   */
  isOwn: boolean;
  /** Protocol-specific data that all sessions with this server share, such as its schema. */
  shared?: unknown;
  /**
   * How far the tasks' clock has advanced without the server's data being aged to match, as by
   * shortening the lifetimes of keys.
   */
  lagMs: number;
  /** Counts the answered requests, each of which may have released a lock. */
  version: number;
}

/** What all connections of a search have in common. */
export interface WireState {
  /**
   * The protocols in which a step may have triggered a notification since notifications were last
   * collected.
   */
  readonly mayHaveNotified: Set<WireProtocol>;
  /** The names of the settings that clients change in the middle of a session. */
  readonly liveSettings: Set<string | undefined>;
  /**
   * `passedMs` is how far the tasks' clock is ahead of the servers' clocks. `idleMs` is the part of
   * it that leftover timers have skipped since the last request.
   */
  readonly clock: () => { passedMs: number; idleMs: number };
}

/** What a {@link HeldConnection} needs from the `Sockets` that created it. */
export interface ConnectionOwner {
  readonly activity: Activity;
  readonly wireState: WireState;
  /** Whether the connection was opened during the search. */
  readonly isNew: boolean;
  /** @param id - The id that the server reports for itself, once it is known. */
  readonly findServer: (id: string | undefined) => Server;
  /** Called when the connection switches to another protocol, such as WebSocket. */
  readonly upgrade: () => void;
}

const noBytes = Buffer.alloc(0);
/** A killed task that has this many requests refused is assumed to retry forever. */
const refusalsMax = 1000;
const refusalCounts = new WeakMap<Task, number>();

/**
 * A proxy between a database driver or HTTP client and its server. It queues the driver's requests,
 * and sends them in order when the scheduler allows.
 */
export class HeldConnection {
  readonly socket: Socket;
  readonly protocol: WireProtocol;
  readonly session: Session;
  readonly queue: PendingRequest[] = [];
  /** Notifications from the server that haven't been passed to the driver yet. */
  readonly notifications: { readonly step: RequestStep; readonly message: Buffer }[] = [];
  /** The task that has sent the last request. */
  user: Task | undefined;
  /** The number of bytes received from the server so far. */
  inputLength = 0;
  /** Whether a request of the driver or of the scheduler is in flight. */
  isBusy = false;
  /** Whether the socket's writing side is closed. */
  isClosing = false;
  readonly #owner: ConnectionOwner;
  readonly #raw: RawSocket;
  readonly #unparsed: { readonly bytes: Buffer; readonly origin: Origin }[] = [];
  #server: { readonly id: string | undefined; readonly state: Server } | undefined;
  /** Whether the driver may still be setting up the session. */
  #isOpening: boolean;
  #isReleased = false;
  #output: Buffer = noBytes;
  #lastWriter: Task | undefined;
  #input: Buffer = noBytes;
  #awaited: { readonly take: (message: Buffer | undefined) => void } | undefined;
  /** Server messages that must wait until an earlier reply has been passed to the driver. */
  readonly #behind: Buffer[] = [];
  #hasEnded = false;
  #finish: (() => void) | undefined;

  constructor(socket: Socket, protocol: WireProtocol, owner: ConnectionOwner) {
    this.socket = socket;
    this.protocol = protocol;
    this.#owner = owner;
    this.#raw = rawSocket(socket, (bytes) => this.read(bytes));
    this.#isOpening = owner.isNew;
    this.session = protocol.open({
      ask: (bytes, isLast) => this.#ask(bytes, isLast),
      borrow: (use) => this.borrow(use),
      isBusy: () => this.isBusy,
      shared: <State>(create: () => State) => (this.server.shared ??= create()) as State,
      passedMs: () => owner.wireState.clock().passedMs,
      note: (note) => currentHost()?.note(note),
      refuse: (problem, fix) => currentHost()?.fail(new SetupError(`${problem}\n  Fix: ${fix}`)),
      localPort: () => socket.localPort,
    });
  }

  get server(): Server {
    const { serverId: id } = this.session;
    // Don't cache the server yet: a socket has no remote address until it has connected.
    if (this.socket.connecting) return this.#owner.findServer(id);
    if (this.#server === undefined || this.#server.id !== id) {
      this.#server = { id, state: this.#owner.findServer(id) };
    }
    return this.#server.state;
  }

  /**
   * The request that the scheduler can advance now: the first in the queue, if it is a step and no
   * request is in flight.
   */
  get ready(): PendingRequest | undefined {
    const [first] = this.queue;
    return this.isBusy || first?.step === undefined ? undefined : first;
  }

  /**
   * Whether the scheduler may borrow this connection for its own queries. Borrowing spares it a
   * connection and a password of its own.
   */
  get isIdle(): boolean {
    return (
      !this.isBusy && this.session.isLendable === true && !this.socket.destroyed && !this.isClosing
    );
  }

  /** The task that has written only a part of a request. */
  get partWriter(): Task | undefined {
    return this.#output.length > 0 ? this.#lastWriter : undefined;
  }

  /** Takes bytes that the driver writes. */
  write(bytes: Buffer, origin: Origin): void {
    this.#unparsed.push({ bytes, origin });
    this.#lastWriter = origin.task;
    this.pump();
  }

  /** Closes the writing side once all queued requests have been sent. */
  end(finish: () => void): void {
    this.#finish = finish;
    this.pump();
  }

  /** Takes bytes from the server, or the end of its stream. */
  read(bytes: Buffer | null): void {
    this.#owner.activity.note();
    if (bytes === null) {
      this.#hasEnded = true;
      if (this.#input.length > 0) this.#take(this.#input);
      this.#input = noBytes;
      this.#awaited?.take(undefined);
    } else {
      this.inputLength += bytes.length;
      this.#input = appended(this.#input, bytes);
    }
    while (this.#input.length > 0) {
      const length = this.session.messageLength(this.#input);
      if (length === 0) break;
      const message = this.#input.subarray(0, length);
      this.#input = this.#input.subarray(length);
      this.#take(message);
    }
    this.pump();
  }

  /**
   * Does everything that needs no choice by the scheduler, such as sending requests that aren't
   * steps.
   */
  pump(): void {
    this.#parse();
    const [first] = this.queue;
    // A blocking read, such as BLPOP, mustn't delay a close: the server drops that request, and all
    // behind it, when the connection closes.
    const mayWait =
      first?.isBlocked === true || (first?.step === undefined && this.queue.length === 1);
    if (this.#awaited !== undefined && first?.wire.waitsFor === 'data' && mayWait) this.#close();
    if (this.isBusy) return;
    const isHolding = currentHost()?.isRunning === true;
    if (!isHolding && this.notifications.length > 0) this.notify();
    if (first === undefined || first.state === 'queued') this.#passRestToDriver();
    if (first === undefined) {
      this.#close();
    } else if (isFenced(first)) {
      this.#refuse(first);
    } else if (first.step === undefined || !isHolding || first.step.task.state === 'killed') {
      this.advance();
    }
  }

  #close(): void {
    const finish = this.#finish;
    this.#finish = undefined;
    this.isClosing ||= finish !== undefined;
    finish?.();
  }

  /**
   * Moves the first request to its next state: sends it, commits it, or hands its reply to the
   * driver.
   */
  advance(how: { readonly commitsLate?: boolean } = {}): void {
    const [request] = this.queue;
    if (request === undefined) return;
    if (request.state === 'answered') return this.#deliver(request);
    const work = async () => {
      const isCommit = request.state === 'uncommitted';
      request.state = 'sent';
      if (isCommit) {
        request.isLate = false;
        request.reply = (await this.session.commit?.(request.reply)) ?? request.reply;
      } else {
        await this.#send(request, how.commitsLate === true);
      }
      const isOpen = this.session.isUncommitted === true;
      request.state = isOpen ? 'uncommitted' : 'answered';
      request.wasUncommitted ||= isOpen;
      this.#noteReply(request);
    };
    void this.borrow(work, () => {
      if (request.state === 'answered' && !request.isLate) this.#deliver(request);
    });
  }

  /**
   * Discards the reply that is being held for a killed task, so that the task gets an error
   * instead.
   */
  withdrawReply(): void {
    const [request] = this.queue;
    if (request?.step?.task.state !== 'killed' || request.state === 'sent') return;
    if (isHarmless(request.wire)) return;
    request.state = 'queued';
    request.origin = { task: request.step.task, place: undefined };
  }

  /** Hands the driver the notifications that have arrived. */
  notify(): void {
    for (const { step, message } of this.notifications.splice(0))
      this.#passToDriver(step.task, message);
    if (this.queue.length === 0 && !this.isBusy) this.#passRestToDriver();
  }

  /**
   * Treats a partly received reply as complete, and its remainder as a stream. Returns false if the
   * protocol can't do that.
   */
  startStream(): boolean {
    if (this.#awaited === undefined || !currentFormat().schedulesStreams) return false;
    if (this.session.startStream?.(this.#input) !== true) return false;
    this.read(noBytes);
    return true;
  }

  /** Lets the scheduler use the connection, and holds back the driver's requests meanwhile. */
  async borrow<Value>(use: () => Promise<Value>, then?: () => void): Promise<Value | undefined> {
    this.isBusy = true;
    try {
      return await runIn('scheduler', use);
    } catch (error) {
      if (!this.socket.destroyed && !this.#hasEnded) currentHost()?.fail(error);
      return undefined;
    } finally {
      this.isBusy = false;
      this.#owner.activity.note();
      then?.();
      this.pump();
    }
  }

  /**
   * Ages the server's data, such as the lifetimes of keys, by the time that has passed for the
   * tasks. Call it inside {@link borrow}.
   */
  async catchUp(): Promise<void> {
    const { server, session } = this;
    const { lagMs } = server;
    if (lagMs === 0 || session.isLendable !== true) return;
    server.lagMs = 0;
    await session.passTime?.(lagMs);
  }

  /**
   * Resets the connection, like a network failure. The driver's error handlers run in the context
   * of `task`.
   */
  break(task: Task): void {
    const { socket } = this;
    const emit = socket.emit.bind(socket) as (...args: unknown[]) => boolean;
    socket.emit = (...args: unknown[]) => {
      try {
        return runIn({ task }, () => emit(...args));
      } catch {
        if (task.state !== 'killed') task.host.note(uncaughtReset(this.protocol.name));
        return true;
      }
    };
    this.queue.length = 0;
    runIn({ task }, () => socket.destroy(connectionReset()));
  }

  /** Stops intercepting the socket, and passes all buffered input to the driver. */
  release(): void {
    this.#isReleased = true;
    this.#raw.restore();
    this.#awaited?.take(undefined);
    const rest = Buffer.concat([...this.#behind.splice(0), this.#input]);
    const replied = this.queue.splice(0).flatMap(({ reply }) => reply);
    this.#input = noBytes;
    if (!this.socket.destroyed) this.#passToDriver(undefined, Buffer.concat([...replied, rest]));
  }

  #parse(): void {
    for (let next = this.#unparsed[0]; next !== undefined; next = this.#unparsed[0]) {
      const { session } = this;
      const isFirst = this.#output.length === 0;
      if (isFirst && session.needsIntroduction?.(next.bytes) === true) {
        if (!this.isBusy && this.queue.length === 0) {
          void this.borrow(async () => session.introduce?.());
        }
        return;
      }
      // Wait for the session's `introduce` to finish: parsing needs to know which statements are
      // already prepared.
      if (this.isBusy && this.queue.length === 0) return;
      this.#unparsed.shift();
      this.#output = appended(this.#output, next.bytes);
      while (this.#output.length > 0) {
        const wire = session.nextRequest(this.#output);
        if (wire === undefined) break;
        this.#enqueue(wire, Buffer.from(this.#output.subarray(0, wire.length)), next.origin);
        this.#output = this.#output.subarray(wire.length);
      }
    }
  }

  #enqueue(parsed: WireRequest, bytes: Buffer, origin: Origin): void {
    const wire = currentFormat().classify(parsed);
    const step = this.#isStep(wire) ? stepOf(wire, origin) : undefined;
    this.queue.push({ wire, bytes, origin, step, state: 'queued', reply: [], isLate: false });
    step?.task.host.noteChange(step.task);
    if (wire.kind === 'step' && origin.isOutside === true) currentHost()?.noteOutsider(wire.label);
  }

  /**
   * Whether a request is a step. The settings that a driver sends when it opens a connection
   * aren't, because only some schedules open a connection.
   */
  #isStep({ kind, setting }: WireRequest): boolean {
    const { liveSettings } = this.#owner.wireState;
    this.#isOpening &&= kind !== 'step';
    if (kind !== 'setting') return kind === 'step';
    if (!this.#isOpening) liveSettings.add(setting);
    return liveSettings.has(setting);
  }

  async #send(request: PendingRequest, commitsLate: boolean): Promise<void> {
    const { wire, bytes, step, origin } = request;
    if (wire.kind !== 'upkeep') this.user = step?.task ?? origin.task;
    if (step !== undefined) this.#owner.wireState.clock().idleMs = 0;
    if (step !== undefined && this.server.lagMs > 0) await this.#catchUpFor(wire);
    const followsClock = step?.task.host.format.controlsServerTimeouts === true;
    if (followsClock) request.timeout = new RequestTimeout(step.task, wire.label);
    const { timeout } = request;
    let sentAt = realTime();
    const reply = await this.session.exchange({
      wire,
      bytes,
      sender: this.#isOpening && step === undefined ? undefined : (step?.task ?? origin.task),
      commitsLate,
      followsClock,
      hasExpired: () => timeout?.hasExpired === true,
      keepsWaiting: (ms) => timeout?.keepsWaiting(ms) === true,
      onSend: () => void (sentAt = realTime()),
    });
    timeout?.end();
    request.durationMs = realTime() - sentAt;
    const isKilled = origin.task?.state === 'killed';
    request.reply = (isKilled ? this.session.withoutWarnings?.(reply) : undefined) ?? reply;
  }

  async #catchUpFor({ kind, label }: WireRequest): Promise<void> {
    const { server, session } = this;
    await this.catchUp();
    const seesData = kind === 'step' && session.isListening !== true;
    if (server.lagMs > 0 && seesData && session.passTime !== undefined) {
      currentHost()?.note(readsServerClock(label));
    }
  }

  #noteReply({ wire, reply, step }: PendingRequest): void {
    const { server, session } = this;
    session.noteReply?.(wire, reply);
    server.version += 1;
    if (
      this.protocol.name === 'HTTP' &&
      !server.isOwn &&
      this.#owner.wireState.clock().passedMs > 0
    ) {
      currentHost()?.note(foreignClock(wire.label, this.socket.remotePort));
    }
    if (step === undefined) return;
    step.result = session.resultText(reply, wire);
    if (wire.access?.isRead !== true || wire.waitsFor === 'lock') {
      this.#owner.wireState.mayHaveNotified.add(this.protocol);
    }
  }

  #deliver(request: PendingRequest): void {
    if (this.queue[0] !== request) return;
    const { step, origin, reply, wire } = request;
    this.notify();
    this.queue.shift();
    const contentOf = (bytes: Buffer) =>
      this.protocol.withoutStamps?.(bytes.toString('latin1')) ?? bytes.toString('latin1');
    step?.task.noteResult(step, {
      request: contentOf(request.bytes),
      reply: reply.map(contentOf).join(''),
    });
    this.#passToDriver(step?.task ?? origin.task, Buffer.concat(reply));
    if (wire.isUpgrade === true) this.#owner.upgrade();
    else this.pump();
  }

  /**
   * Answers a killed task's request with an error. The task keeps running, so it can return its
   * connections to their pool, but it can't change any data.
   */
  #refuse(request: PendingRequest): void {
    const task = request.origin.task as Task;
    const count = (refusalCounts.get(task) ?? 0) + 1;
    refusalCounts.set(task, count);
    const refusal = this.session.refusal?.(request.bytes);
    if (count > refusalsMax) {
      task.host.fail(new Error(`${task.name} was killed, but repeats its request without end.`));
    } else if (refusal === undefined) {
      this.break(task);
    } else {
      request.state = 'answered';
      request.reply = request.wire.isLast === undefined ? [] : [refusal];
      // Deliver the error in a later turn: a driver doesn't expect a reply while it is still
      // writing, or before its promises have run.
      void this.borrow(
        () => setImmediate(),
        () => this.#deliver(request),
      );
    }
  }

  async #ask(bytes: Buffer, isLast: WireRequest['isLast']): Promise<readonly Buffer[]> {
    const messages: Buffer[] = [];
    if (this.socket.destroyed || this.#hasEnded || this.#isReleased || this.isClosing)
      return messages;
    const answered = new Promise<void>((resolve) => {
      if (isLast === undefined) return resolve();
      const take = (message: Buffer | undefined) => {
        if (message !== undefined) messages.push(message);
        if (message !== undefined && !isLast(message)) return;
        this.#awaited = undefined;
        resolve();
      };
      this.#awaited = { take };
    });
    const sent = this.#raw.send(bytes);
    await answered;
    if (!this.socket.destroyed) await sent;
    return messages;
  }

  #take(message: Buffer): void {
    const label = this.session.notificationText?.(message);
    // A chunk of a streamed response must not overtake the response's head.
    const isInOrder = (this.queue[0]?.state ?? 'queued') === 'queued' && this.#behind.length === 0;
    const isStream = this.session.startStream !== undefined;
    if (label === undefined || (isStream && (!isInOrder || !currentFormat().schedulesStreams))) {
      if (this.#awaited === undefined) this.#behind.push(message);
      else this.#awaited.take(message);
      return;
    }
    const task = this.user?.host === currentHost() ? this.user : undefined;
    const step = stepOf({ label }, { task, place: undefined });
    if (step === undefined) this.#passToDriver(undefined, message);
    else if (step.task.state !== 'killed') this.notifications.push({ step, message });
  }

  /**
   * Passes the driver any input that doesn't answer a request: an error, a part of a stream, or the
   * end of the stream.
   */
  #passRestToDriver(): void {
    if (this.#behind.length > 0)
      this.#passToDriver(this.user, Buffer.concat(this.#behind.splice(0)));
    const isAtEnd = this.#hasEnded && this.notifications.length === 0;
    if (isAtEnd && !this.socket.readableEnded) this.#passToDriver(this.user, null);
  }

  /** Passes bytes to the driver. The driver's callbacks run in the context of `task`. */
  #passToDriver(task: Task | undefined, bytes: Buffer | null): void {
    if (bytes?.length === 0 || this.socket.destroyed) return;
    try {
      runIn(task && { task }, () => this.#raw.give(bytes));
    } catch (error) {
      currentHost()?.fail(error);
    }
  }
}

function stepOf(
  { label, access }: Pick<WireRequest, 'label' | 'access'>,
  { task, place }: Origin,
): RequestStep | undefined {
  const host = currentHost();
  if (host?.isRunning !== true || !host.format.schedulesRequests) return undefined;
  const madeAt = host.stepCount;
  const own = task ?? host.fallbackTask();
  return { task: own, label, access, place, madeAt, result: '', wasBlocked: false };
}

function isFenced({ state, origin: { task }, wire }: PendingRequest): boolean {
  const isKilled = task?.state === 'killed' && task.host === currentHost();
  return isKilled && state === 'queued' && !isHarmless(wire);
}

/**
 * Whether a killed task may still send this request. Settings are allowed and undone later, because
 * refusing them could keep a `finally` block from returning the connection.
 */
function isHarmless({ kind, isRollback }: WireRequest): boolean {
  return kind === 'upkeep' || kind === 'setting' || isRollback === true;
}

/** The error of a connection that the network has broken. */
export function connectionReset(): Error {
  const details = { code: 'ECONNRESET', errno: -104, syscall: 'read' };
  return Object.assign(new Error('read ECONNRESET'), details);
}
