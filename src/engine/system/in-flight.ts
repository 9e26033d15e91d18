import { compareTexts } from '../../protocol/plain-data.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { ValueParts } from '../explore/test-table.ts';
import type { Asked } from './decision-tree.ts';
import type { Seen } from './questions.ts';
import type { StateSlots } from './state-slots.ts';

/** A slot of the state that holds messages: a fifo channel, or a process with its inbox. */
interface MessageSlot {
  readonly slot: number;
  readonly itemsAt: (value: number) => readonly number[];
  /** For a process slot, maps each slot value to its inbox: see {@link ValueParts}. */
  readonly parts?: ValueParts;
}

/**
 * The messages in flight, by receiver and then by sender; only those of one type when `type` is
 * given. Cheaper than creating a whole view.
 */
export function inFlight(seen: Seen, type: string | undefined): readonly Envelope[] {
  const { stateSlots, slots, side, ask, onMessageRead } = seen;
  if (onMessageRead === undefined) return listMessages(seen, type);
  let length = 0;
  for (const { count, itemsAt } of messageQuestions(stateSlots, type)) {
    ask({ key: count.key, side, question: count.question });
    length += itemsAt(slots[count.question.slot] ?? 0).length;
  }
  return lazyList(length, () => {
    onMessageRead();
    return listMessages(seen, type);
  });
}

/**
 * An array whose items are computed when one is first used. Unlike a proxy, it works with
 * `structuredClone`.
 */
function lazyList<Item>(length: number, compute: () => Item[]): Item[] {
  let known: Item[] | undefined;
  const items = () => (known ??= compute());
  const list: Item[] = [];
  for (let at = 0; at < length; at += 1) {
    Object.defineProperty(list, at, {
      get: () => items()[at],
      set: (item: Item) => void (items()[at] = item),
      enumerable: true,
      configurable: true,
    });
  }
  // `console.log` doesn't call getters.
  return Object.defineProperty(list, Symbol.for('nodejs.util.inspect.custom'), {
    value: () => [...list],
  });
}

function listMessages(seen: Seen, type: string | undefined): Envelope[] {
  const { stateSlots, slots, side, ask } = seen;
  const { messageTable, propertyValues } = stateSlots;
  const envelopes: Envelope[] = [];
  for (const { key, question: asked, itemsAt } of messageQuestions(stateSlots, type)) {
    ask({ key, side, question: asked });
    // The view of an earlier step of a run lacks the channels that were first used after it. They
    // were empty.
    for (const item of itemsAt(slots[asked.slot] ?? 0)) {
      const envelope = messageTable.envelope(messageTable.messageOf(item));
      envelopes.push(
        propertyValues.show(propertyValues.numberOf(envelope), item, seen) as Envelope,
      );
    }
  }
  return envelopes;
}

/**
 * A property's read of the messages of one type in a slot, with a function that lists these
 * messages for a slot value.
 */
interface MessageQuestion extends Omit<Asked, 'side'>, Pick<MessageSlot, 'itemsAt'> {
  /** The read of only the number of these messages. */
  readonly count: Omit<Asked, 'side'>;
}

/**
 * For each system, a cache of the reads of messages by type. Some properties read messages in most
 * states.
 */
const knownQuestions = new WeakMap<StateSlots, Map<string, readonly MessageQuestion[]>>();

function messageQuestions(stateSlots: StateSlots, type: string | undefined) {
  const { messageTable, channels } = stateSlots;
  const known = knownQuestions.get(stateSlots) ?? new Map<string, readonly MessageQuestion[]>();
  if (known.size === 0) knownQuestions.set(stateSlots, known);
  // The number of channels is part of the cache key, because a search adds channels when they are
  // first used.
  const name = type === undefined ? `${channels.length}` : `${channels.length} ${type}`;
  return known.getOrInsertComputed(name, () => {
    const isWanted = (item: number) =>
      messageTable.message(messageTable.messageOf(item)).event.type === type;
    const subject = { kind: 'messages', name: type } as const;
    return messageSlots(stateSlots).map(({ slot, itemsAt: allAt, parts }) => {
      const itemsAt = type === undefined ? allAt : (value: number) => allAt(value).filter(isWanted);
      const answerFor = (value: number) =>
        itemsAt(value)
          .map((item) => messageTable.messageOf(item))
          .join(',');
      const asked = { slot, answerFor, parts, subject };
      const countFor = (value: number) => stateSlots.propertyValues.numberOf(itemsAt(value).length);
      const count = {
        key: `${slot} number of messages ${type ?? '*'}`,
        question: { ...asked, answerFor: countFor },
      };
      return { key: `${slot} messages ${type ?? '*'}`, question: asked, itemsAt, count };
    });
  });
}

/**
 * The slots that hold messages, each with a function that lists the messages for a slot value.
 *
 * The order must not depend on the order of discovery, because another search rebuilds the trace.
 * Channels are therefore sorted, and the messages of an inbox are sorted by sender and text.
 */
export function messageSlots(stateSlots: StateSlots): readonly MessageSlot[] {
  const { messageTable, inboxes, channels } = stateSlots;
  const queues = channels
    .toSorted(
      (one, other) => one.to - other.to || one.from - other.from || one.stream - other.stream,
    )
    .map(({ slot, channel }) => ({ slot, itemsAt: (value: number) => channel.items(value) }));
  if (stateSlots.model.network.order === 'fifo') return queues;
  // Copies of the same message are already sorted by due time, and sorting is stable.
  const messageAt = (item: number) => messageTable.message(messageTable.messageOf(item));
  const inOrder = (one: number, other: number): number => {
    const left = messageAt(one);
    const right = messageAt(other);
    return (
      left.from - right.from ||
      compareTexts(left.key, right.key) ||
      compareTexts(left.form, right.form)
    );
  };
  const bags = stateSlots.processes.map((_, slot) => ({
    slot,
    itemsAt: (value: number) => inboxes.items(stateSlots.pair(slot, value).inbox).toSorted(inOrder),
    parts: stateSlots.partsOf(slot).inboxes,
  }));
  return [...bags, ...queues];
}
