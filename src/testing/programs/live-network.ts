import { isObject } from '../../protocol/records.ts';
import type { StepOffer } from '../../searches/walks/live-strategies.ts';
import { FaultlineError } from '../../base/errors.ts';
import { separates, type Partition } from '../../protocol/faults.ts';
import { overtaking } from '../../protocol/late-requests.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope, ProcessId } from '../../protocol/role.ts';
import {
  lossReport,
  lostReplies,
  requestField,
  requestLosses,
  resendIndex,
  restoreWatches,
  type CrashLoss,
} from '../../protocol/server-crashes.ts';
import {
  closesConnection,
  connectionClosed,
  hasConcurrentCalls,
  hasConnections,
  overtakesAll,
  queueIndex,
  requireRequest,
  serversOf,
  serverTraits,
} from '../../protocol/server.ts';
import {
  isLossReport,
  isNeverLostSilently,
  networkLossReport,
  remainderOf,
  reportIndex,
} from '../../protocol/loss-reports.ts';
import { routeDatagram, type BoundEndpoint, type Endpoint } from './datagrams.ts';
import type { Packet } from './instance.ts';
import type { LiveProcess, LiveRun } from './live-run.ts';
import { findMessageType, packetEvent } from './messages.ts';

/** An in-flight message. Its `process` is the receiver. */
export interface LiveMessage extends StepOffer {
  readonly from: ProcessId;
  readonly receiver: LiveProcess;
  readonly packet: Packet;
  /**
   * The index of the message's FIFO queue within its channel. Undefined if the message is
   * unordered.
   */
  readonly queue: number | undefined;
  readonly sentMs: number;
  /** The key of the step that sent the message. */
  readonly cause: number;
  /** The sender's incarnation: how often it had started when it sent the message. */
  readonly incarnation: number;
  /**
   * The latest incarnations of other processes that the sender knew of. With these, a proxy can
   * relay a client's restart.
   */
  readonly heardIncarnations: LiveProcess['heardIncarnations'];
  /** For the reply of a server that can crash, the request that it answers. */
  readonly request?: Packet;
}

/** A message that can be lost now, because a ready-made server is down. */
export interface LostInCrash {
  readonly message: LiveMessage;
  readonly loss: CrashLoss;
}

/** One end of an open connection. */
interface ConnectionEnd {
  /** Whether the process has got `connected`, so that it is owed a `disconnected`. */
  isNotified: boolean;
  /**
   * False while the process hasn't learned of this connection, and would still write to the
   * previous connection.
   */
  maySend: boolean;
}

/** The messages, the partition and the connections of a live run. */
export class LiveNetwork {
  /** The in-flight messages, in the order in which they were sent. */
  inFlight: LiveMessage[] = [];
  partition: Partition | undefined;
  /** The messages of the current step that were lost as soon as they were sent. */
  cutOff: readonly LiveMessage[] = [];
  readonly bound: BoundEndpoint[] = [];
  readonly #run: LiveRun;
  readonly #model: Model;
  readonly #hasQueues: boolean;
  /** A cache of whether the partition blocks each channel. */
  #areCut: boolean[] = [];
  /**
   * The ends of the open connections, each under the channel on which it sends. Undefined unless
   * the network's order is `connections`.
   */
  readonly #ends: Map<number, ConnectionEnd> | undefined;

  constructor(run: LiveRun, model: Model) {
    this.#run = run;
    this.#model = model;
    this.#hasQueues = model.network.order !== 'unordered' || hasConnections(model);
    this.#ends = model.network.order === 'connections' ? new Map() : undefined;
  }

  /**
   * @throws FaultlineError `FL201` for an unknown receiver, `FL108` for a request that a ready-made
   *   server lacks.
   */
  send(sender: LiveProcess, to: ProcessId | Endpoint, packet: Packet): void {
    const { ids } = this.#run.live;
    if (typeof to !== 'string') {
      const receivers = routeDatagram(this.bound, to, ids);
      if (receivers !== undefined) return receivers.forEach((id) => this.send(sender, id, packet));
      throw new FaultlineError(
        'FL201',
        `${sender.id} sends a datagram to ${to.address}:${to.port}, where several processes listen.`,
        'give each process its own port or address, or use the ids of processes as host names.',
      );
    }
    const receiver = this.#run.processes[ids.indexOf(to)];
    if (receiver === undefined) {
      const problem = `${sender.id} sends "${packet.type}" to "${to}", which is not a process.`;
      throw new FaultlineError('FL201', problem, `use ${ids.join(', ')}.`);
    }
    if (serverTraits(this.#model, to) !== undefined) {
      const type = findMessageType(packet.body) ?? packet.type;
      requireRequest(this.#model, { ...packetEvent(packet), type, from: sender.id, to });
    }
    const message = withRequestApart(this.#makeMessage(sender, receiver, packet));
    const isClosed = this.#ends && sender !== receiver && !this.#ends.get(message.channel)?.maySend;
    const isLost =
      isClosed === true || this.#isDropped(message) || this.#isClosing(receiver, sender);
    if (isLost) this.cutOff = [...this.cutOff, message];
    else this.inFlight.push(message);
  }

  /**
   * Closes the connections of a restarting process with ready-made servers: see `connectionClosed`.
   */
  restart(client: LiveProcess): void {
    const servers = serversOf(this.#model, client.id);
    const packet = { kind: 'message', ...connectionClosed, body: connectionClosed } as const;
    this.inFlight = [
      ...this.inFlight.filter(
        ({ from, receiver }) => receiver !== client || !servers.includes(from),
      ),
      ...servers.map((id) => this.#makeMessage(client, this.#run.findProcess(id), packet)),
    ];
  }

  /**
   * The requests of restarted clients that can overtake requests sent before the crash. See
   * `late-requests.ts`.
   */
  listOvertaking(): readonly LiveMessage[] {
    return this.inFlight.filter((message) => this.#queueAfterOvertaking(message) !== undefined);
  }

  /**
   * Moves a request from {@link listOvertaking} ahead in its queue. Returns false for any other
   * message.
   */
  overtake(message: LiveMessage): boolean {
    const queue = this.#queueAfterOvertaking(message);
    if (queue === undefined) return false;
    const others = this.inFlight.filter(({ channel }) => channel !== message.channel);
    this.inFlight = [...others, ...queue];
    return true;
  }

  #queueAfterOvertaking(message: LiveMessage): readonly LiveMessage[] | undefined {
    const { from, incarnation, receiver } = message;
    const traits = receiver.declaration.server?.lateRequests;
    if (traits === undefined || incarnation === 1 || !this.mayFail(message)) return undefined;
    const queue = this.inFlight.filter(({ channel }) => channel === message.channel);
    const events = queue.map(eventOf);
    return overtaking(traits, from, events, queue.indexOf(message))?.map(({ at, fields }) => {
      const { packet } = queue[at]!;
      return { ...queue[at]!, packet: { ...packet, body: { ...events[at], ...fields } } };
    });
  }

  /**
   * Resends the requests that client libraries would retry after a server crashes. See
   * `server-crashes.ts`.
   */
  resendAfterCrash(server: LiveProcess): void {
    const resends = server.declaration.server?.connection?.resends;
    // With the order `connections`, a client hears of the crash, and reacts itself.
    if (resends === undefined || this.#ends !== undefined) return;
    for (const { from, ...body } of resends(server.output.context as never))
      this.#resend(this.#run.findProcess(from), server, { kind: 'message', type: body.type, body });
  }

  /** The messages that a client library can report as lost, because of the partition. */
  listPartitionLosses(): readonly LostInCrash[] {
    if (this.partition === undefined) return [];
    return this.inFlight.flatMap((message) => {
      const { from, process: to } = message;
      const isApart = this.isCut(from, to) || this.isCut(to, from);
      const isReported = isApart && networkLossReport(this.#model, addressedEventOf(message));
      return isReported ? { message, loss: 'cutOff' as const } : [];
    });
  }

  /** The messages that can be lost because a server is down. */
  listCrashLosses(): readonly LostInCrash[] {
    const mayRestart = this.#model.faults.crash?.restart === true;
    const isUp = (id: ProcessId) => this.#run.findProcess(id).instance !== undefined;
    return this.#run.processes.flatMap(({ id, instance, declaration }) => {
      const connection = declaration.server?.connection;
      if (connection === undefined || instance !== undefined) return [];
      const requests = this.inFlight.filter((one) => one.process === id && this.mayFail(one));
      const replies = this.inFlight.filter(({ from }) => from === id);
      const lossOf = (message: LiveMessage): readonly LostInCrash[] => {
        const { channel, queue: stream, process: client } = message;
        const queue = replies.filter((one) => one.channel === channel && one.queue === stream);
        const events = queue.map(({ type, request }) => ({ type, [requestField]: request?.body }));
        const isRestored = requests.some(
          (one) => one.from === client && one.type === restoreWatches,
        );
        return lostReplies(connection, events, mayRestart && isUp(client))
          .filter(({ at, endsWatches }) => queue[at] === message && !(endsWatches && isRestored))
          .map(({ loss }) => ({ message, loss }));
      };
      const lostRequests = requests.flatMap((message) => {
        if (!mayRestart && this.#reportOf(message) === undefined) return [];
        const queue = this.inFlight.filter(({ channel }) => channel === message.channel);
        const losses = requestLosses(connection, queue, queue.indexOf(message));
        return losses.flatMap((loss) =>
          loss === 'lost' || isUp(message.from) ? { message, loss } : [],
        );
      });
      return [...lostRequests, ...replies.flatMap(lossOf)];
    });
  }

  /**
   * Applies a loss from {@link listCrashLosses} or {@link listPartitionLosses}: drops the message,
   * and retries the request if the client would.
   */
  loseInCrash({ message, loss }: LostInCrash): void {
    if (loss === 'cutOff') return this.#loseInNetwork(message);
    const report = loss === 'lost' ? this.#reportOf(message) : undefined;
    // The report of a lost reply takes that reply's place in the queue.
    const at = message.request ? this.inFlight.indexOf(message) : this.inFlight.length;
    if (report !== undefined) this.inFlight.splice(at, 0, report);
    if (loss === 'lost') this.#insertRemainder(message);
    this.#remove(message);
    if (loss === 'lost') return;
    if (message.request === undefined) this.inFlight.push(message);
    else this.#resend(message.receiver, this.#run.findProcess(message.from), message.request);
  }

  /** The message that tells a client that a crash has lost this request or reply, if it gets one. */
  #reportOf(message: LiveMessage): LiveMessage | undefined {
    const sender = this.#run.findProcess(message.from);
    const { receiver, request } = message;
    const isReply = sender.declaration.server?.connection !== undefined;
    const [server, client] = isReply ? [sender, receiver] : [receiver, sender];
    const lost = isReply ? request && packetEvent(request) : eventOf(message);
    const report = lossReport(server.declaration.server!.connection!, client.declaration, lost);
    if (report === undefined || this.#isClosing(client, server)) return undefined;
    const { to: _to, ...body } = report;
    return this.#makeMessage(server, client, { kind: 'message', type: body.type, body });
  }

  /** Removes a message, and reports its loss if its client gets such reports. */
  #loseInNetwork(message: LiveMessage): void {
    const report = networkLossReport(this.#model, addressedEventOf(message));
    if (report !== undefined) this.#insertReport(report, message);
    this.#insertRemainder(message);
    this.#remove(message);
  }

  #insertRemainder(lost: LiveMessage): void {
    const queue = this.inFlight.filter(({ channel }) => channel === lost.channel);
    const ahead = queue.slice(0, queue.indexOf(lost)).map(eventOf);
    const remainder = remainderOf(this.#model, addressedEventOf(lost), ahead);
    if (remainder === undefined) return;
    const { to: _to, ...body } = remainder;
    const packet = { kind: 'message', type: body.type, body } as const;
    const message = this.#makeMessage(this.#run.findProcess(lost.from), lost.receiver, packet);
    this.inFlight.splice(this.inFlight.indexOf(lost), 0, message);
  }

  #insertReport({ from, to, ...body }: Envelope, lost: LiveMessage): void {
    const server = this.#run.findProcess(from);
    const client = this.#run.findProcess(to);
    if (this.#isClosing(client, server)) return;
    const report = this.#makeMessage(server, client, { kind: 'message', type: body.type, body });
    const replies = this.inFlight.filter(({ channel }) => channel === report.channel);
    const ahead = replies.includes(lost) ? replies.slice(0, replies.indexOf(lost)) : replies;
    const previous = ahead[reportIndex(body, ahead.map(addressedEventOf)) - 1];
    this.inFlight.splice(previous ? this.inFlight.indexOf(previous) + 1 : 0, 0, report);
  }

  #resend(client: LiveProcess, server: LiveProcess, packet: Packet): void {
    const message = this.#makeMessage(client, server, packet);
    const queue = this.inFlight.filter(({ channel }) => channel === message.channel);
    const ahead = queue[resendIndex(queue) - 1];
    this.inFlight.splice(ahead === undefined ? 0 : this.inFlight.indexOf(ahead) + 1, 0, message);
  }

  #isClosing(client: LiveProcess, server: LiveProcess): boolean {
    if (server.declaration.server === undefined) return false;
    return this.inFlight.some(
      (one) => one.from === client.id && one.receiver === server && this.#closes(one),
    );
  }

  /** Whether a fault can affect a message. */
  mayFail(message: LiveMessage): boolean {
    if (isLossReport(this.#model, message)) return false;
    return message.packet.kind !== 'notice' && !this.#closes(message);
  }

  #closes({ type, process: to }: LiveMessage): boolean {
    return closesConnection(this.#model, { type, to });
  }

  #makeMessage(sender: LiveProcess, receiver: LiveProcess, packet: Packet): LiveMessage {
    const { type } = packet;
    const from = sender.id;
    const to = receiver.id;
    const queue = this.#hasQueues ? queueIndex(this.#model, { type, from, to }) : undefined;
    return {
      process: to,
      from,
      type,
      channel: this.#channelBetween(sender, receiver),
      sentIn: this.#run.steps.length,
      receiver,
      packet,
      queue: queue ?? (this.#ends && 0),
      sentMs: this.#run.elapsedMs,
      cause: this.#run.steps.at(-1)?.key ?? -1,
      incarnation: sender.starts,
      heardIncarnations: sender.heardIncarnations,
    };
  }

  #channelBetween(sender: LiveProcess, receiver: LiveProcess): number {
    return (sender.index + 1) * this.#run.processes.length + receiver.index;
  }

  /** The messages that can be delivered now. */
  listDeliverable(): readonly LiveMessage[] {
    /**
     * A bit mask for each channel, of the queues whose first message has been seen. A notice such
     * as `connected` belongs to all queues.
     */
    const seen: number[] = [];
    return this.inFlight.filter((message) => {
      const { from, receiver, channel, queue } = message;
      const { kind } = message.packet;
      if (receiver.instance === undefined || receiver.isPaused || isOverdue(receiver)) return false;
      // A program that is still starting may wait for a reply, so queued messages and requests must
      // not block that reply.
      const isStarting = receiver.output.context === undefined;
      if (isStarting && (kind === 'message' || kind === 'request')) return false;
      if (queue !== undefined) {
        const before = seen[channel] ?? 0;
        const own = kind === 'notice' ? -1 : 1 << queue;
        seen[channel] = before | own;
        if ((before & own) !== 0 && !this.#isConcurrentCall(message)) return false;
      }
      const isCut = (this.#areCut[channel] ??= this.isCut(from, receiver.id));
      return !isCut || kind === 'notice' || isLossReport(this.#model, message);
    });
  }

  /**
   * Whether a message can overtake all messages ahead of it in its queue, because they are
   * concurrent calls.
   */
  #isConcurrentCall(message: LiveMessage): boolean {
    const { from, process: to, channel, queue } = message;
    // With the order `connections`, the program opens one connection itself.
    if (this.#ends !== undefined || !hasConcurrentCalls(this.#model, { from, to })) return false;
    const envelopeOf = (one: LiveMessage) => ({ ...eventOf(one), from, to });
    const ahead = this.inFlight
      .slice(0, this.inFlight.indexOf(message))
      .filter((other) => other.channel === channel && other.queue === queue);
    return overtakesAll(this.#model, envelopeOf(message), ahead.map(envelopeOf));
  }

  /** Whether the partition blocks messages from one process to another. */
  isCut(from: ProcessId, to: ProcessId): boolean {
    return this.partition !== undefined && separates(this.partition, from, to);
  }

  #isDropped(message: LiveMessage): boolean {
    const drops = this.#model.faults.partition?.messages === 'dropped';
    if (!drops || !this.mayFail(message) || !this.isCut(message.from, message.process))
      return false;
    return !isNeverLostSilently(this.#model, addressedEventOf(message));
  }

  /** Removes a message that is delivered. */
  deliver(message: LiveMessage): void {
    this.#remove(message);
    if (message.packet.kind !== 'notice' || message.type !== 'connected') return;
    const back = this.#channelBetween(message.receiver, this.#run.findProcess(message.from));
    this.#ends!.set(back, { isNotified: true, maySend: true });
  }

  /** Drops a message. If the network has connections, this also breaks the message's connection. */
  drop(message: LiveMessage): void {
    this.#loseInNetwork(message);
    const sender = this.#run.findProcess(message.from);
    this.#close(sender, message.receiver);
    this.#close(message.receiver, sender);
    this.reconnect();
  }

  duplicate(message: LiveMessage): void {
    this.inFlight.splice(this.inFlight.indexOf(message), 0, { ...message });
  }

  /** Moves a message to the head of its queue. */
  reorder(message: LiveMessage): void {
    this.#remove(message);
    this.inFlight.unshift(message);
  }

  #remove(message: LiveMessage): void {
    this.inFlight.splice(this.inFlight.indexOf(message), 1);
  }

  /** Starts a partition, or heals it. */
  split(partition: Partition | undefined): void {
    this.partition = partition;
    this.#areCut = [];
    this.inFlight = this.inFlight.filter((message) => !this.#isDropped(message));
    this.reconnect();
  }

  /**
   * Closes the connections that a fault has broken, and opens those that are possible again.
   *
   * @param started - The processes that are starting. They may send at once, like code that writes
   *   to a connecting socket.
   */
  reconnect(started: readonly LiveProcess[] = []): void {
    if (this.#ends === undefined) return;
    for (const own of this.#run.processes) {
      for (const peer of this.#run.processes) {
        const channel = this.#channelBetween(own, peer);
        const isApart = this.isCut(own.id, peer.id) || this.isCut(peer.id, own.id);
        if (own === peer || !own.instance || !peer.instance || isApart) this.#close(own, peer);
        else if (!this.#ends.has(channel)) {
          this.#ends.set(channel, { isNotified: false, maySend: started.includes(own) });
          this.#notify(own, peer, 'connected');
        }
      }
    }
    this.inFlight = this.inFlight.filter(
      (one) => one.receiver.instance !== undefined || this.#closes(one),
    );
  }

  /** Closes one end of a connection, and discards the messages in flight to that end. */
  #close(own: LiveProcess, peer: LiveProcess): void {
    const outgoing = this.#channelBetween(own, peer);
    const incoming = this.#channelBetween(peer, own);
    const end = this.#ends?.get(outgoing);
    if (end === undefined) return;
    this.#ends!.delete(outgoing);
    this.inFlight = this.inFlight.filter(
      (one) =>
        one.channel !== incoming ||
        (one.packet.kind === 'notice' && one.type === 'disconnected') ||
        this.#closes(one),
    );
    if (end.isNotified) this.#notify(own, peer, 'disconnected');
  }

  #notify(own: LiveProcess, peer: LiveProcess, type: 'connected' | 'disconnected'): void {
    const notice = this.#makeMessage(peer, own, { kind: 'notice', type, body: undefined });
    this.inFlight.push(notice);
  }
}

/**
 * Moves the copy of the request out of a reply's body, where a program would see it, into the field
 * `request`.
 */
function withRequestApart(message: LiveMessage): LiveMessage {
  const { packet } = message;
  if (!isObject(packet.body) || !(requestField in packet.body)) return message;
  const { [requestField]: asked, ...body } = packet.body;
  const content = { type: (asked as { readonly type: string }).type, body: asked };
  const request: Packet =
    packet.kind === 'reply'
      ? { ...content, kind: 'request', id: packet.id }
      : { ...content, kind: 'message' };
  return { ...message, packet: { ...packet, body }, request };
}

/** Whether requests have to wait until a key has expired: see `ServerTraits.expiresOnRequest`. */
function isOverdue({ declaration, output, clockMs }: LiveProcess): boolean {
  const isLifetime = declaration.server?.expiresOnRequest;
  if (isLifetime === undefined) return false;
  return (
    output.chart?.timers.some(({ name, dueMs }) => dueMs < clockMs && isLifetime(name)) === true
  );
}

/** A message as the checker has it: with its sender, its receiver, and the request of a reply. */
function addressedEventOf(message: LiveMessage): Envelope {
  const { from, process: to, request } = message;
  return {
    ...eventOf(message),
    ...(request && { [requestField]: packetEvent(request) }),
    from,
    to,
  };
}

/** Converts a message to the event that the chart of a ready-made server receives. */
function eventOf({ packet }: LiveMessage) {
  return { ...packetEvent(packet), type: findMessageType(packet.body) ?? packet.type };
}
