/**
 * Counts the values of each part of the state, so that a report can tell a user which data makes a
 * model large.
 */
import { stateText } from '../engine/statechart/chart.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import { partsIn } from '../engine/audit/found-values.ts';

/** How many different values a part of the state has had. */
export interface ValueCount {
  /**
   * Which part of the state is counted: a key of a context, the active states of a chart, or the
   * messages of one type that are in flight to a process.
   */
  readonly kind: 'key' | 'state' | 'messages';
  /** The context key, or the type of the messages. Empty if `kind` is `state`. */
  readonly name: string;
  /** The role or the monitor that the part belongs to. For messages, the role of the receiver. */
  readonly of: string;
  /**
   * The number of values in one process: the most of any process of the role. For messages, each
   * combination that is in flight together is a value; in a fifo network, each content of one
   * channel.
   */
  readonly values: number;
  /** Present if only a sample was counted, so that the part may have more values. */
  readonly isSampled?: true;
}

/**
 * The number of local states and inboxes that `largestParts` samples. That is enough to tell the
 * largest parts, and takes a fraction of a second.
 */
const sampleSize = 20_000;
/**
 * `largestParts` halves its sample if unusually long inboxes hold this many messages in total,
 * because they are slow to read.
 */
const excessItemsMax = 500_000;

/**
 * The two parts of the state with the most values, from a sample. Parts with a single value are
 * left out.
 */
export function largestParts(stateSlots: StateSlots): readonly ValueCount[] {
  // Reading an inbox takes time in proportion to its length, so long inboxes get a smaller sample.
  const lengthFactor = 1 + stateSlots.inboxes.sizes.excessItems / excessItemsMax;
  const samplesMax = Math.ceil(sampleSize / stateSlots.processes.length / lengthFactor);
  return valueCounts(stateSlots, samplesMax)
    .filter(({ values }) => values > 1)
    .slice(0, 2);
}

/**
 * Counts the values that a search has found for each part of the state, as TLC does for each
 * variable.
 *
 * @param samplesMax - The most local states, inboxes or contents of a channel to look at for each
 *   slot.
 * @returns The largest first.
 *
 * Cost: one look at each local state, inbox and content of a channel. It doesn't depend on the
 * number of states.
 */
export function valueCounts(stateSlots: StateSlots, samplesMax = Infinity): readonly ValueCount[] {
  const { tables, processes, monitors, channels, inboxes } = stateSlots;
  const counts = new Map<string, ValueCount>();
  const count = (of: string, numbers: readonly number[], read: (number: number) => Texts) => {
    const stride = Math.max(1, numbers.length / samplesMax);
    for (const [part, values] of distinctTexts(numbers, stride, read)) {
      const kind = part.slice(0, part.indexOf(' '));
      const name = part.slice(part.indexOf(' ') + 1);
      if (values <= (counts.get(`${of} ${part}`)?.values ?? 0)) continue;
      const found = { kind: kind as ValueCount['kind'], name, of, values };
      counts.set(`${of} ${part}`, stride > 1 ? { ...found, isSampled: true } : found);
    }
  };
  const valuesOf = (slot: number) => Array.from({ length: tables.valueCount(slot) }, (_, at) => at);
  for (const [slot, process] of processes.entries()) {
    count(process.owner, partsIn(stateSlots, slot, 'locals'), (local) =>
      chartTexts(stateSlots, process.local(local).state),
    );
    count(process.owner, partsIn(stateSlots, slot, 'inboxes'), (inbox) =>
      messageTexts(stateSlots, inboxes.items(inbox)),
    );
  }
  for (const [index, monitor] of monitors.entries()) {
    count(monitor.owner, valuesOf(stateSlots.monitorSlot(index)), (value) =>
      chartTexts(stateSlots, monitor.state(value)),
    );
  }
  for (const { slot, to, channel } of channels) {
    count(processes[to]!.owner, valuesOf(slot), (value) =>
      messageTexts(stateSlots, channel.items(value)),
    );
  }
  return [...counts.values()].sort((one, other) => other.values - one.values);
}

/**
 * The value of each part of a state as text, keyed by the part's kind and name, such as `key term`
 * or `messages vote`.
 */
type Texts = ReadonlyMap<string, string>;

/**
 * For each part of the state, the number of different values in a sample, compared as text. If the
 * part is sometimes absent, that counts as one more value.
 */
function distinctTexts(
  numbers: readonly number[],
  stride: number,
  read: (number: number) => Texts,
): readonly (readonly [part: string, count: number])[] {
  const found = new Map<string, { texts: Set<string>; present: number }>();
  let looks = 0;
  for (let at = 0; at < numbers.length; at += stride) {
    looks += 1;
    for (const [part, text] of read(numbers[Math.floor(at)]!)) {
      const known = found.getOrInsertComputed(part, () => ({
        texts: new Set<string>(),
        present: 0,
      }));
      known.texts.add(text);
      known.present += 1;
    }
  }
  return [...found].map(([part, { texts, present }]) => [
    part,
    texts.size + Number(present < looks),
  ]);
}

function chartTexts({ propertyValues }: StateSlots, { snapshot }: LocalState): Texts {
  const texts = new Map([['state ', stateText(snapshot.value)]]);
  for (const [key, value] of Object.entries(snapshot.context as object)) {
    texts.set(`key ${key}`, String(propertyValues.answerOf(propertyValues.numberOf(value))));
  }
  return texts;
}

function messageTexts({ messageTable }: StateSlots, items: readonly number[]): Texts {
  const texts = new Map<string, string>();
  for (const item of items) {
    const part = `messages ${messageTable.message(messageTable.messageOf(item)).event.type}`;
    texts.set(part, `${texts.get(part) ?? ''}${item},`);
  }
  return texts;
}
