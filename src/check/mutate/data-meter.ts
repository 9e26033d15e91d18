import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';

/**
 * Measures the data in the states of a search, while it runs. A list that grows with each step
 * makes n states cost n², so a limit on the number of states doesn't limit the time.
 *
 * The size of a process, monitor or channel is the number of values in its context and its
 * messages.
 *
 * Cost: one look at each new state of a process, monitor or channel.
 */
export class DataMeter {
  /** The size of the largest process, monitor or channel measured so far, as a number of values. */
  largest = 0;
  /**
   * By how much the sizes exceed the `usual` size given to the constructor, summed over all
   * distinct states of all processes, monitors and channels.
   */
  excess = 0;
  readonly #usual: number;
  readonly #sizes = new WeakMap<object, number>();
  /**
   * For each process, monitor and channel, how many of its distinct states have been measured so
   * far.
   */
  readonly #measured: number[] = [];

  constructor(usual = Infinity) {
    this.#usual = usual;
  }

  /**
   * Measures the states of processes, monitors and channels that the search has found since the
   * last call.
   */
  measure(stateSlots: StateSlots): this {
    // There is nothing to measure until the search has its first state.
    if (stateSlots.processes[0]!.localCount === 0) return this;
    const { tables } = stateSlots;
    for (let slot = 0; slot < tables.slotCount; slot += 1) {
      const count = tables.valueCount(slot);
      for (let value = this.#measured[slot] ?? 0; value < count; value += 1) {
        const size = this.#sizeAt(stateSlots, slot, value);
        this.largest = Math.max(this.largest, size);
        this.excess += Math.max(0, size - this.#usual);
      }
      this.#measured[slot] = count;
    }
    return this;
  }

  #sizeAt(stateSlots: StateSlots, slot: number, value: number): number {
    const { messageTable } = stateSlots;
    const state = chartStateAt(stateSlots, slot, value);
    const charts: readonly unknown[] = state?.actors?.actors.map(({ data }) => data) ?? [
      state?.snapshot.context,
    ];
    const messages = stateSlots
      .itemsAt(slot, value)
      .map((item) => messageTable.message(messageTable.messageOf(item)).event);
    const timers = state?.timers.map(({ event }) => event) ?? [];
    return this.#sizeOfAll([...charts, ...messages, ...timers]);
  }

  #sizeOfAll(values: Iterable<unknown>): number {
    let sum = 0;
    for (const value of values) sum += this.#sizeOf(value);
    return sum;
  }

  #sizeOf(value: unknown): number {
    if (typeof value === 'string') return 1 + Math.floor(value.length / charactersPerValue);
    if (!isObject(value)) return 1;
    const known = this.#sizes.get(value);
    if (known !== undefined) return known;
    // Cache a size before recursing, because an instance of a class may contain itself.
    this.#sizes.set(value, 1);
    const size = 1 + this.#sizeOfAll(membersOf(value));
    this.#sizes.set(value, size);
    return size;
  }
}

/** A string counts as one more value for each this many characters. */
const charactersPerValue = 16;

/**
 * Decodes the entry `value` at index `slot` of a state array into the state of a process's or
 * monitor's chart. Undefined if the index belongs to something else, such as a channel.
 */
export function chartStateAt(
  stateSlots: StateSlots,
  slot: number,
  value: number,
): LocalState | undefined {
  const process = stateSlots.processes[slot];
  if (process !== undefined) return process.local(stateSlots.pair(slot, value).local).state;
  return stateSlots.monitors[slot - stateSlots.monitorSlot(0)]?.state(value);
}
