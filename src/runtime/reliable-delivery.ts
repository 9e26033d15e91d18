import type { ProcessId } from '../protocol/role.ts';
import type { TransportFrame } from './transport.ts';

type Message = NonNullable<TransportFrame['message']>;

/** The last message received from one outbox, which is a sender's numbered sequence of messages. */
interface LastReceived {
  readonly outbox: string;
  readonly number: number;
}

/**
 * The changes to the state of reliable delivery since the last stored record. A process stores them
 * with the steps that sent and received the messages.
 */
export interface DeliveryChange {
  readonly outbox: string;
  /** The new messages, by receiver, and the number of the first of them. */
  readonly sent: Readonly<
    Record<ProcessId, { readonly number: number; readonly messages: readonly Message[] }>
  >;
  /** The number of the first unacknowledged message, by receiver. */
  readonly first: Readonly<Record<ProcessId, number>>;
  readonly received: Readonly<Record<ProcessId, LastReceived>>;
  /**
   * The last messages received from these senders' earlier outboxes, which they used before they
   * lost their storage.
   */
  readonly receivedEarlier?: Readonly<Record<ProcessId, readonly LastReceived[]>>;
}

/** The limit on unacknowledged messages for one receiver. */
export interface WaitingLimit {
  /** The maximum number of messages. */
  readonly messages: number;
  /** The maximum total size of the messages, in bytes. */
  readonly bytes: number;
}

/** The messages to one receiver that it has not acknowledged. */
interface Unacknowledged {
  /** The number of the first message. The others follow consecutively. */
  first: number;
  readonly messages: Message[];
  /** The size of each message as JSON. */
  readonly sizes: number[];
  /** The sum of the sizes. */
  bytes: number;
  /** How many messages at the end of the queue aren't stored yet. */
  newCount: number;
  /**
   * The value of `first` in the storage. Set only while `postpone` has moved a message and that
   * change isn't stored yet.
   */
  storedFirst: number | undefined;
}

/** The limit on the messages and bytes that are resent to one receiver at once. */
const window = { messages: 1000, bytes: 1024 * 1024 };
/**
 * The number of outboxes that are remembered for each sender. A sender without storage gets a new
 * outbox at each start, and frames from its earlier outboxes can still arrive.
 */
const outboxesMax = 1000;

/**
 * Delivers each message exactly once and in order over a transport that may lose, repeat and
 * reorder frames.
 *
 * The sender numbers its messages and resends them until they are acknowledged. The receiver
 * accepts only the next number. If both store their changes together with their steps, crashes
 * don't matter either.
 */
export class ReliableDelivery {
  #outbox: string;
  readonly #limit: WaitingLimit;
  readonly #sent = new Map<ProcessId, Unacknowledged>();
  /** What was received from each sender, the latest outbox last. */
  readonly #received = new Map<ProcessId, LastReceived[]>();
  /** The outboxes from which something was received since the last record. */
  #newlyReceived = new Map<string, ProcessId>();
  /** The senders' outboxes that this process still has to acknowledge, each with its sender. */
  readonly #toAcknowledge = new Map<string, ProcessId>();

  /** @param outbox - A unique name for the messages that this process sends. */
  constructor(outbox: string, limit: WaitingLimit = { messages: Infinity, bytes: Infinity }) {
    this.#outbox = outbox;
    this.#limit = limit;
  }

  /** Applies a stored change during recovery. */
  restore({ outbox, sent, first, received, receivedEarlier = {} }: DeliveryChange): void {
    this.#outbox = outbox;
    for (const [to, { number, messages }] of Object.entries(sent)) {
      const queue = this.#queueTo(to);
      if (queue.messages.length === 0) queue.first = number;
      for (const message of messages) add(queue, message);
    }
    for (const [to, number] of Object.entries(first)) this.#forgetBefore(to, number);
    for (const [from, all] of Object.entries(receivedEarlier)) {
      for (const last of all) this.#remember(from, last);
    }
    for (const [from, last] of Object.entries(received)) this.#remember(from, last);
  }

  /** What has changed since {@link markStored}. Undefined if no message was sent or received. */
  get change(): DeliveryChange | undefined {
    const sent = [...this.#sent].filter(([, { newCount }]) => newCount > 0);
    if (sent.length === 0 && this.#newlyReceived.size === 0) return undefined;
    return {
      outbox: this.#outbox,
      sent: Object.fromEntries(
        sent.map(([to, { first, messages, newCount }]) => [
          to,
          { number: first + messages.length - newCount, messages: messages.slice(-newCount) },
        ]),
      ),
      first: this.#firstNumbers(),
      ...this.#receivedFrom(({ outbox }) => this.#newlyReceived.has(outbox)),
    };
  }

  /** Records that all changes so far are stored, so that the new messages can be sent. */
  markStored(): void {
    for (const queue of this.#sent.values()) {
      queue.newCount = 0;
      queue.storedFirst = undefined;
    }
    this.#newlyReceived = new Map();
  }

  /** The complete state of the delivery, as one change. */
  get whole(): DeliveryChange {
    return {
      outbox: this.#outbox,
      sent: Object.fromEntries(
        [...this.#sent].map(([to, { first, messages }]) => [
          to,
          { number: first, messages: [...messages] },
        ]),
      ),
      first: this.#firstNumbers(),
      ...this.#receivedFrom(() => true),
    };
  }

  /**
   * The receivers whose queues of unacknowledged messages have reached the limit. They get no
   * further messages.
   */
  get fullReceivers(): readonly ProcessId[] {
    const full: ProcessId[] = [];
    for (const [to, { messages, bytes }] of this.#sent) {
      if (messages.length >= this.#limit.messages || bytes >= this.#limit.bytes) full.push(to);
    }
    return full;
  }

  /** Numbers a new message and keeps it until it is acknowledged. */
  send(from: ProcessId, to: ProcessId, message: Message): TransportFrame {
    const queue = this.#queueTo(to);
    add(queue, message);
    queue.newCount += 1;
    return this.#frame(from, to, queue, queue.messages.length - 1);
  }

  /** The frames to send again, in order. */
  unacknowledged(from: ProcessId): readonly TransportFrame[] {
    return [...this.#sent].flatMap(([to, queue]) => {
      const stored = queue.messages.length - queue.newCount;
      const frames: TransportFrame[] = [];
      for (let bytes = 0; frames.length < Math.min(window.messages, stored);) {
        bytes += queue.sizes[frames.length] ?? 0;
        if (frames.length > 0 && bytes > window.bytes) break;
        frames.push(this.#frame(from, to, queue, frames.length));
      }
      return frames;
    });
  }

  /**
   * Moves a message that the transport can't carry to the end of its queue, so that it doesn't
   * block the others.
   *
   * @returns Whether the message was moved. Only the first of several stored messages can be moved.
   */
  postpone({ to, delivery }: TransportFrame): boolean {
    const queue = this.#sent.get(to);
    const message = queue?.messages[0];
    const stored = (queue?.messages.length ?? 0) - (queue?.newCount ?? 0);
    if (queue === undefined || message === undefined || stored < 2) return false;
    if (delivery?.outbox !== this.#outbox || delivery.number !== queue.first) return false;
    queue.storedFirst ??= queue.first;
    this.#forgetBefore(to, queue.first + 1);
    add(queue, message);
    queue.newCount += 1;
    return true;
  }

  /** Forgets the messages that a frame acknowledges. Returns whether there were any. */
  acknowledge({ from, delivery }: TransportFrame): boolean {
    // An acknowledgment of another outbox is from before this process lost its storage.
    if (delivery?.acknowledged === undefined || delivery.outbox !== this.#outbox) return false;
    const queue = this.#sent.get(from);
    // A message that isn't stored yet was not sent yet.
    const end = queue === undefined ? 0 : queue.first + queue.messages.length - queue.newCount;
    return this.#forgetBefore(from, Math.min(delivery.acknowledged + 1, end));
  }

  /**
   * Records an incoming message. Even a duplicate will be acknowledged, because the first
   * acknowledgment may have been lost.
   *
   * @returns Whether the message is the next in order. If not, it is a duplicate, or an earlier one
   *   is missing.
   */
  receive({ from, delivery }: TransportFrame): boolean {
    if (delivery?.number === undefined) return false;
    const { outbox, number, first = 1 } = delivery;
    this.#toAcknowledge.set(outbox, from);
    const last = this.#received.get(from)?.find((one) => one.outbox === outbox);
    // Messages before `first` were already acknowledged, perhaps before this process restarted
    // without storage.
    if (number !== Math.max((last?.number ?? 0) + 1, first)) return false;
    this.#remember(from, { outbox, number });
    this.#newlyReceived.set(outbox, from);
    return true;
  }

  /**
   * The acknowledgments of everything received since the last call, and of what was received again.
   */
  takeAcknowledgments(from: ProcessId): readonly TransportFrame[] {
    const frames = [...this.#toAcknowledge].flatMap(([outbox, to]): readonly TransportFrame[] => {
      const last = this.#received.get(to)?.find((one) => one.outbox === outbox);
      return last === undefined
        ? []
        : [{ from, to, delivery: { outbox, acknowledged: last.number } }];
    });
    this.#toAcknowledge.clear();
    return frames;
  }

  #remember(from: ProcessId, last: LastReceived): void {
    const others = (this.#received.get(from) ?? []).filter(({ outbox }) => outbox !== last.outbox);
    this.#received.set(from, [...others, last].slice(-outboxesMax));
  }

  #receivedFrom(
    isIncluded: (last: LastReceived) => boolean,
  ): Pick<DeliveryChange, 'received' | 'receivedEarlier'> {
    const received: Record<ProcessId, LastReceived> = {};
    const receivedEarlier: Record<ProcessId, readonly LastReceived[]> = {};
    for (const [from, all] of this.#received) {
      const included = all.filter(isIncluded);
      const latest = included.pop();
      if (latest !== undefined) received[from] = latest;
      if (included.length > 0) receivedEarlier[from] = included;
    }
    return { received, ...(Object.keys(receivedEarlier).length > 0 && { receivedEarlier }) };
  }

  #queueTo(to: ProcessId): Unacknowledged {
    const queue = this.#sent.get(to) ?? {
      first: 1,
      messages: [],
      sizes: [],
      bytes: 0,
      newCount: 0,
      storedFirst: undefined,
    };
    this.#sent.set(to, queue);
    return queue;
  }

  #forgetBefore(to: ProcessId, number: number): boolean {
    const queue = this.#queueTo(to);
    const count = number - queue.first;
    if (count <= 0) return false;
    queue.messages.splice(0, count);
    for (const size of queue.sizes.splice(0, count)) queue.bytes -= size;
    queue.first = number;
    return true;
  }

  #firstNumbers(): Readonly<Record<ProcessId, number>> {
    return Object.fromEntries([...this.#sent].map(([to, { first }]) => [to, first]));
  }

  #frame(from: ProcessId, to: ProcessId, queue: Unacknowledged, index: number): TransportFrame {
    const { first, storedFirst = first, messages } = queue;
    const message = messages[index] as Message;
    const number = first + index;
    return { from, to, message, delivery: { outbox: this.#outbox, number, first: storedFirst } };
  }
}

function add(queue: Unacknowledged, message: Message): void {
  const size = Buffer.byteLength(JSON.stringify(message));
  queue.messages.push(message);
  queue.sizes.push(size);
  queue.bytes += size;
}
