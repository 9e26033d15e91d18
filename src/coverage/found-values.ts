import type { StateSlots } from '../engine/system/state-slots.ts';

/** The data of a chart. */
export type FoundContext = Readonly<Record<string, unknown>>;

/**
 * The contexts that a search has found for a process or monitor, in that order. None for other slots.
 *
 * They come from the search's tables, which may also contain a few that only a step beyond a limit would lead to.
 *
 * Cost: one look at each value of the slot.
 */
export function* contextsIn(stateSlots: StateSlots, slot: number): Generator<FoundContext, void> {
  const count = stateSlots.tables.valueCount(slot);
  const process = stateSlots.processes[slot];
  const monitor = stateSlots.monitors[slot - stateSlots.monitorSlot(0)];
  const seen = new Set<number>();
  for (let value = 0; value < count; value += 1) {
    if (monitor !== undefined) yield monitor.state(value).snapshot.context as FoundContext;
    if (process === undefined) continue;
    const local = stateSlots.partsOf(slot).locals.table[value]!;
    if (seen.size === seen.add(local).size) continue;
    yield process.local(local).state.snapshot.context as FoundContext;
  }
}
