/**
 * Represents the messages in flight as integers. Each message, each content of an unordered inbox
 * and each content of a fifo channel gets a number, so that a state only stores these numbers.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Envelope } from '../../protocol/role.ts';
import { mixBits } from '../../base/random.ts';
import { areSameItems, canonical } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import { withSender } from '../../protocol/send.ts';
import type { SentMessage } from '../statechart/local-state.ts';
import type { Trigger } from '../statechart/trigger.ts';
import type { EventData } from './action.ts';
import { Forms, Merging, type Form } from './forms/merging.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import { Interner } from './interner.ts';

/** A message, with its sender and receiver as process indices. */
export interface Message extends Form {
  /** The event that the receiving chart gets: the message and `from`. */
  readonly event: EventData;
  readonly trigger: Trigger;
  /** The index of the sender. */
  readonly from: number;
  /** The index of the receiver. */
  readonly to: number;
}

/**
 * Numbers all messages that are sent, each with its sender and receiver.
 *
 * Inboxes and channels hold items. An item combines a message with the ticks until it is due. The
 * items of one message have consecutive numbers, the earliest due first. When delays are unlimited,
 * an item is the number of its message.
 */
export class MessageTable {
  readonly #messages = new Interner<string, Message>();
  /** For each receiver, the representations in which its messages were found. */
  readonly #forms: readonly Forms<Message>[];
  /** The messages found so far, keyed by their exact representation. */
  readonly #known = new Map<string, Message>();
  readonly #numbers = new Map<Trigger, number>();
  readonly #envelopes: Envelope[] = [];
  readonly #indexOf: ReadonlyMap<string, number>;
  readonly #ids: readonly string[];
  readonly #delayMax: number | undefined;

  /**
   * @param ids - The process IDs, in the order of their indices.
   * @param delayMax - The maximum delay of a message in ticks. Default: unlimited.
   * @param merging - Decides which messages are merged.
   * @param roles - The role of each process. Default: its ID.
   */
  constructor(
    ids: readonly string[],
    delayMax?: number,
    merging = Merging.none,
    roles: readonly string[] = ids,
  ) {
    this.#forms = roles.map((role) => new Forms(role, merging));
    this.#ids = ids;
    this.#indexOf = new Map(ids.map((id, index) => [id, index]));
    this.#delayMax = delayMax;
  }

  /** An estimate of the memory. A message has several objects and texts. */
  get bytes(): number {
    return 600 * this.#known.size;
  }

  /** Whether no step so far has sent a message. */
  get isEmpty(): boolean {
    return this.#known.size === 0;
  }

  /** The message with this number. */
  message(message: number): Message {
    return this.#messages.valueOf(message);
  }

  /** The number of the message whose delivery has this trigger. Undefined for other triggers. */
  messageOn(trigger: Trigger): number | undefined {
    return this.#numbers.get(trigger);
  }

  /** The message with the names of its sender and receiver, as properties and traces show it. */
  envelope(message: number): Envelope {
    const { event, from, to } = this.message(message);
    return (this.#envelopes[message] ??= Object.freeze({
      ...event,
      from: this.#ids[from]!,
      to: this.#ids[to]!,
    }));
  }

  /**
   * The item (a message number combined with its due time) for a message that has just been sent.
   */
  itemOf(message: number): number {
    const delayMax = this.#delayMax;
    return delayMax === undefined ? message : message * (delayMax + 1) + delayMax;
  }

  /** The message number in an item, without the due time. */
  messageOf(item: number): number {
    return this.#delayMax === undefined ? item : Math.floor(item / (this.#delayMax + 1));
  }

  /** The ticks until a message in flight is due; undefined when delays are unlimited. */
  ticksLeft(item: number): number | undefined {
    return this.#delayMax === undefined ? undefined : item % (this.#delayMax + 1);
  }

  /**
   * The item (a message with its due time) `count` ticks later. A message that is due stays due.
   */
  tickLater(item: number, count = 1): number {
    return item - Math.min(count, this.ticksLeft(item) ?? 0);
  }

  /** Combines a message with the due time of `item`. */
  itemLike(item: number, message: number): number {
    return this.#delayMax === undefined
      ? message
      : message * (this.#delayMax + 1) + this.ticksLeft(item)!;
  }

  /**
   * The number of a message that process `from` sends.
   *
   * @throws FaultlineError `FL201` when the receiver does not exist.
   */
  number(from: number, sent: SentMessage): number {
    return this.#numberOf(this.#sent(from, sent));
  }

  /**
   * The key that a message would have if the search started again, with what is now known about
   * merging: see `Forms`.
   */
  textNow(from: number, sent: SentMessage): string {
    const message = this.#sent(from, sent);
    return this.#forms[message.to]!.textNow(message);
  }

  /** All representations that are merged with a message, beginning with its own. */
  formsOf(message: number): readonly Message[] {
    const entry = this.message(message);
    return this.#forms[entry.to]!.like(entry);
  }

  /** All messages, by number. */
  get messages(): readonly Message[] {
    return this.#messages.values;
  }

  /** All messages as properties see them, once for each representation in which they were found. */
  get data(): readonly object[] {
    return [...this.#known.values()].map(({ event, to }) => ({ ...event, to: this.#ids[to] }));
  }

  /** Whether each message was found in only one representation, so that nothing was merged. */
  get areSingle(): boolean {
    return this.#forms.every(({ areSingle }) => areSingle);
  }

  #sent(from: number, sent: SentMessage): Message {
    const to = this.#indexOf.get(sent.to);
    const sender = this.#ids[from] as string;
    if (to === undefined) {
      throw new FaultlineError(
        'FL201',
        `${sender} sends "${sent.type}" to "${sent.to}", which does not exist.`,
        `send to one of ${this.#ids.join(', ')}.`,
      );
    }
    const { to: _to, ...body } = sent;
    return this.#message(withSender(body, sender), from, to);
  }

  #numberOf(entry: Message): number {
    const number = this.#messages.intern(this.#forms[entry.to]!.meet(entry), () => entry);
    this.#numbers.set(entry.trigger, number);
    return number;
  }

  #message(event: EventData, from: number, to: number): Message {
    // A real network carries text, so no two parts of a received message are the same object.
    const form = `=${to} ${JSON.stringify(event)}`;
    return this.#known.getOrInsertComputed(form, () => {
      const key = `${to} ${canonical(event, `the message "${event.type}"`)}`;
      const sent = transportedCopy(event);
      return { event: sent, trigger: { kind: 'event', event: sent }, from, to, key, form };
    });
  }
}

const usualItemsMax = 64;

/**
 * Measures the message lists of all inboxes and channels. If messages pile up, these lists take
 * most of the time and memory.
 */
export class ListSizes {
  /** The total number of messages by which the lists exceed `usualItemsMax`. */
  excessItems = 0;
  /** The number of faults that were computed for messages in fifo channels. */
  queueFaults = 0;
  /** An estimate of the memory for each list, its text and its entry in a map. */
  bytes = 0;

  add({ length }: readonly number[]): void {
    this.excessItems += Math.max(0, length - usualItemsMax);
    this.bytes += 140 + 12 * length;
  }
}

/** The part of a message table that inboxes use. */
type Items = Pick<MessageTable, 'messageOf' | 'ticksLeft' | 'tickLater'>;

/**
 * Numbers the possible contents of inboxes. Each is a sorted list of items, which are messages with
 * their due times: see {@link MessageTable}. The empty inbox is 0.
 */
export class Inboxes {
  /**
   * The maximum number of copies of one message in an inbox. {@link capped} drops further copies.
   */
  copiesMax = Infinity;
  /** Whether {@link capped} has dropped a copy of a message. */
  hasCapped = false;
  readonly sizes = new ListSizes();
  readonly #inboxes = new Interner<string, readonly number[]>();
  readonly #isSet: boolean;
  readonly #messageTable: Items;
  /** The results of adding and removing an item, by inbox and item. */
  readonly #added = new PairMap();
  readonly #removed = new PairMap();

  /** @param isSet - Whether adding a message that the inbox already holds has no effect. */
  constructor(isSet: boolean, messageTable: Items) {
    this.#isSet = isSet;
    this.#messageTable = messageTable;
    this.#intern([]);
  }

  /** An estimate of the memory for all inboxes and channels. */
  get bytes(): number {
    return this.sizes.bytes + this.#added.entries.byteLength + this.#removed.entries.byteLength;
  }

  /** The items of an inbox, sorted, including repeated ones. */
  items(inbox: number): readonly number[] {
    return this.#inboxes.valueOf(inbox);
  }

  /**
   * The messages that a receiver can take next. Of several copies of a message, only the one that
   * is due first is listed.
   */
  offered(inbox: number): readonly number[] {
    const messageOf = (item: number) => this.#messageTable.messageOf(item);
    return this.items(inbox).filter(
      (item, at, all) => at === 0 || messageOf(item) !== messageOf(all[at - 1]!),
    );
  }

  /** The inbox that holds these items. */
  holding(items: readonly number[]): number {
    return this.#intern(items.toSorted((left, right) => left - right));
  }

  /** The inbox after an item is added. */
  add(inbox: number, item: number): number {
    return remembered(this.#added, inbox, item, () => {
      const before = this.items(inbox);
      if (this.#isSet && this.#holds(before, this.#messageTable.messageOf(item))) return inbox;
      const larger = before.findIndex((one) => one > item);
      const after = this.#intern(before.toSpliced(larger < 0 ? before.length : larger, 0, item));
      // Most messages are received later, so the reverse step is cached now.
      this.#removed.set(after, item, inbox);
      return after;
    });
  }

  /** The inbox after one copy of an item is removed. */
  remove(inbox: number, item: number): number {
    return remembered(this.#removed, inbox, item, () => {
      const before = this.items(inbox);
      return this.#intern(before.toSpliced(before.indexOf(item), 1));
    });
  }

  /**
   * The inbox after a message was received, in a network that keeps messages in flight. The
   * message's remaining ticks become 0, which marks it as received.
   */
  received(inbox: number, item: number): number {
    const left = this.#messageTable.ticksLeft(item) ?? 0;
    return left === 0 ? inbox : this.add(this.remove(inbox, item), item - left);
  }

  /** The inbox with at most {@link copiesMax} copies of each message. */
  capped(inbox: number): number {
    if (this.copiesMax === Infinity) return inbox;
    const items = this.items(inbox);
    const kept = items.filter(
      (item, at) => at < this.copiesMax || items[at - this.copiesMax] !== item,
    );
    if (kept.length === items.length) return inbox;
    this.hasCapped = true;
    return this.#intern(kept);
  }

  /** The inbox with only the messages for which `isKept` is true. */
  keep(inbox: number, isKept: (message: number) => boolean): number {
    return this.#intern(
      this.items(inbox).filter((item) => isKept(this.#messageTable.messageOf(item))),
    );
  }

  /**
   * The inbox `count` ticks later, or -1 if a message is due earlier.
   *
   * @param mayWait - Whether a message may stay in the inbox although it is due.
   */
  tickLater(inbox: number, mayWait: (message: number) => boolean, count = 1): number {
    const messageTable = this.#messageTable;
    const items = this.items(inbox);
    const isOverdue = (item: number) =>
      (messageTable.ticksLeft(item) ?? count) < count && !mayWait(messageTable.messageOf(item));
    if (items.some(isOverdue)) return -1;
    return this.holding(items.map((item) => messageTable.tickLater(item, count)));
  }

  #holds(items: readonly number[], message: number): boolean {
    return items.some((item) => this.#messageTable.messageOf(item) === message);
  }

  /** The number of an inbox with these items, which are sorted. */
  #intern(items: readonly number[]): number {
    return this.#inboxes.intern(items.join(','), () => {
      this.sizes.add(items);
      return items;
    });
  }
}

function remembered(known: PairMap, inbox: number, item: number, make: () => number): number {
  const before = known.get(inbox, item);
  if (before !== absent) return before;
  const made = make();
  known.set(inbox, item, made);
  return made;
}

/** The contents and condition of a fifo channel. */
interface Content {
  /** The items in the queue, head first: see {@link MessageTable}. */
  readonly items: readonly number[];
  /**
   * Whether a partition blocks the channel. Only recorded if partitions drop messages or delays are
   * limited.
   */
  readonly cut: boolean;
  /** Whether the channel's receiver is down or paused. Only recorded if delays are limited. */
  readonly receiverStopped: boolean;
  /**
   * Whether the channel belongs to a closed connection, and so loses every message: see
   * `closingEffects`.
   */
  readonly closed: boolean;
}

/** Numbers the possible values of one fifo channel. The empty channel is 0. */
export class Channel {
  readonly #contents: Content[] = [];
  /**
   * The number of each content, keyed by its hash and by its rank among the contents with that
   * hash.
   */
  readonly #values = new PairMap();
  readonly #messageTable: Pick<MessageTable, 'ticksLeft' | 'tickLater'>;
  readonly #sizes: ListSizes;

  constructor(
    messageTable: Pick<MessageTable, 'ticksLeft' | 'tickLater'>,
    sizes = new ListSizes(),
  ) {
    this.#sizes = sizes;
    this.#messageTable = messageTable;
    this.#intern({ items: [], cut: false, receiverStopped: false, closed: false });
  }

  /** The items in the queue, head first. */
  items(value: number): readonly number[] {
    return this.#contents[value]!.items;
  }

  /**
   * Whether a partition blocks the channel. Only recorded if partitions drop messages or delays are
   * limited.
   */
  isCut(value: number): boolean {
    return this.#contents[value]!.cut;
  }

  /** Whether the channel belongs to a closed connection. */
  isClosed(value: number): boolean {
    return this.#contents[value]!.closed;
  }

  /** The channel after an item is added at the end. */
  push(value: number, item: number): number {
    if (this.#contents[value]!.closed) return value;
    return this.holding(value, [...this.items(value), item]);
  }

  /** The channel after its head is removed. */
  pop(value: number): number {
    return this.holding(value, this.items(value).slice(1));
  }

  /** The channel without the item at `index`, counted from 0. */
  without(value: number, index: number): number {
    return this.holding(value, this.items(value).toSpliced(index, 1));
  }

  /** The channel after the item at `index` is duplicated. The copy comes directly behind it. */
  doubled(value: number, index: number): number {
    const items = this.items(value);
    return this.holding(value, items.toSpliced(index, 0, items[index]!));
  }

  /** The channel after the item at `index` moves to the head. */
  overtaken(value: number, index: number): number {
    const items = this.items(value);
    return this.holding(value, [items[index] as number, ...items.toSpliced(index, 1)]);
  }

  /**
   * The channel after a partition that blocks it begins or heals.
   *
   * @param items - The items that are left in the channel.
   */
  cut(value: number, cut: boolean, items: readonly number[]): number {
    const { receiverStopped, closed } = this.#contents[value]!;
    return this.#intern({ items, cut, receiverStopped, closed });
  }

  /** The empty channel after its connection is closed (`true`), or a new one is open (`false`). */
  closed(value: number, closed: boolean): number {
    return this.#intern({ ...this.#contents[value]!, items: [], closed });
  }

  /** The channel after its receiver stops (`true`) or resumes (`false`) receiving. */
  withReceiverStopped(value: number, receiverStopped: boolean): number {
    return this.#intern({ ...this.#contents[value]!, receiverStopped });
  }

  /**
   * The channel `count` ticks later, or -1 if an item is due earlier and can be delivered.
   *
   * @param mayWait - Whether an item may stay in the channel although it is due.
   */
  tickLater(value: number, count = 1, mayWait = (_item: number) => false): number {
    const { items, cut, receiverStopped } = this.#contents[value]!;
    const isDue = items.some(
      (item) => (this.#messageTable.ticksLeft(item) ?? count) < count && !mayWait(item),
    );
    if (isDue && !cut && !receiverStopped) return -1;
    return this.holding(
      value,
      items.map((item) => this.#messageTable.tickLater(item, count)),
    );
  }

  /**
   * Copies the content with the number `value` from another channel, and returns its number in this
   * channel.
   *
   * @param itemLike - Maps each message of the other channel to a message of this one.
   */
  like(other: Channel, value: number, itemLike: (item: number) => number): number {
    const { items, ...rest } = other.#contents[value]!;
    return this.#intern({ ...rest, items: items.map(itemLike) });
  }

  /** The channel with its messages replaced by `items`. */
  holding(value: number, items: readonly number[]): number {
    const { cut, receiverStopped, closed } = this.#contents[value]!;
    return this.#intern({ items, cut, receiverStopped, closed });
  }

  #intern(content: Content): number {
    const { items, cut, receiverStopped, closed } = content;
    let hash = 2 * Number(cut) + Number(receiverStopped);
    for (let at = 0; at < items.length; at += 1) hash = mixBits(hash + 4 * (items[at]! + 1)) >>> 2;
    for (let rank = 0; ; rank += 1) {
      const value = this.#values.get(hash, rank);
      if (value === absent) {
        this.#sizes.add(items);
        this.#values.set(hash, rank, this.#contents.length);
        return this.#contents.push(content) - 1;
      }
      const known = this.#contents[value]!;
      const isAlike =
        known.cut === cut && known.receiverStopped === receiverStopped && known.closed === closed;
      if (isAlike && areSameItems(known.items, items)) return value;
    }
  }
}
