/**
 * Lets a search for cycles ignore the counters of budgets. These counters aren't part of the
 * protocol. So a run that returns to the same state, apart from the counters, can repeat forever,
 * although it exceeds every budget.
 */
import type { Explored } from '../explore/explored.ts';
import type { Bytes, Pausable } from '../explore/pausable.ts';
import type { System } from '../system/system.ts';

const statesPerPart = 4096;
/** The memory of an entry in a `Map` with a short key. */
const bytesPerKey = 80;

/**
 * The graph of a complete search, in which each step leads to the first stored state that equals
 * its target apart from the counters of budgets. A step beyond a budget then has a target, too,
 * unless it leads to a new state.
 *
 * Cost: one entry in a `Map` for each state that differs in more than these counters.
 */
export function* withoutBudgetCounters(system: System, found: Explored): Pausable<Explored, Bytes> {
  const { environmentSlot, faults } = system.stateSlots;
  const { store } = found;
  const { layout } = store;
  const slots = new Int32Array(layout.slotCount);
  const faultKeys = new Map<string, number>();
  const faultNumbers: number[] = [];
  const faultNumberOf = (value: number) => {
    const { spent: _, ...record } = faults.record(value);
    return faultKeys.getOrInsertComputed(JSON.stringify(record), () => faultKeys.size);
  };
  const keyOf = (words: Int32Array, offset: number) => {
    layout.unpack(words, offset, slots);
    const value = slots[environmentSlot]!;
    slots[environmentSlot] = faultNumbers[value] ??= faultNumberOf(value);
    return slots.join();
  };
  const firsts = new Map<string, number>();
  const isFirst = new Uint8Array(store.count);
  for (let state = 0; state < store.count; state += 1) {
    const key = keyOf(store.segmentOf(state), store.offsetOf(state));
    isFirst[state] = Number(firsts.getOrInsertComputed(key, () => state) === state);
    if (state % statesPerPart === 0) yield store.count + bytesPerKey * firsts.size;
  }
  return {
    ...found,
    merged: {
      isKept: (state) => isFirst[state] === 1,
      findTargets: ({ words, indices, count }) => {
        for (let step = 0; step < count; step += 1)
          indices[step] = firsts.get(keyOf(words, step * layout.wordCount)) ?? -1;
      },
    },
  };
}
