import type { ProcessTable } from '../system/process-table.ts';
import type { StateSlots } from '../system/state-slots.ts';

/** The context of a chart. */
export type FoundContext = Readonly<Record<string, unknown>>;

/**
 * The contexts that a search has found for the process or monitor in a slot, in the order in which
 * they were found. Other slots have none.
 *
 * They come from the search's tables, which may also contain a few that only a step beyond a limit
 * would lead to.
 *
 * @param countMax - If there are more, the first ones are left out.
 *
 * Cost: one look at each value of the slot.
 */
export function* contextsIn(
  stateSlots: StateSlots,
  slot: number,
  countMax = Infinity,
): Generator<FoundContext, void> {
  const process = stateSlots.processes[slot];
  if (process !== undefined) {
    for (const local of partsIn(stateSlots, slot, 'locals').slice(-countMax))
      yield contextOfLocal(stateSlots, process, local);
    return;
  }
  const monitor = stateSlots.monitors[slot - stateSlots.monitorSlot(0)];
  const count = monitor === undefined ? 0 : stateSlots.tables.valueCount(slot);
  for (let value = Math.max(0, count - countMax); value < count; value += 1) {
    yield contextAt(stateSlots, slot, value);
  }
}

/** The context in the slot of a process or monitor, if the slot has this value. */
export function contextAt(stateSlots: StateSlots, slot: number, value: number): FoundContext {
  const process = stateSlots.processes[slot];
  if (process !== undefined)
    return contextOfLocal(stateSlots, process, stateSlots.pair(slot, value).local);
  const monitor = stateSlots.monitors[slot - stateSlots.monitorSlot(0)]!;
  return monitor.state(value).snapshot.context as FoundContext;
}

/**
 * The context of a local state, for reading only. Equal parts of consecutive contexts are the same
 * objects.
 */
export function contextOfLocal(
  stateSlots: StateSlots,
  process: ProcessTable,
  local: number,
): FoundContext {
  const state = process.locals.chartStateOf(local);
  if (state < 0) return process.local(local).state.snapshot.context as FoundContext;
  return contextOfState(stateSlots, process, state);
}

/** Like {@link contextOfLocal}, for the index of a state of the chart. */
export function contextOfState(
  stateSlots: StateSlots,
  process: ProcessTable,
  state: number,
): FoundContext {
  const number = stateSlots.contextOf(process, state);
  if (number === undefined) return process.states.stateAt(state).snapshot.context as FoundContext;
  stateSlots.propertyValues.trim();
  return stateSlots.propertyValues.show(number, '') as FoundContext;
}

/**
 * The numbers of the local states or inboxes that a search has found for a process, in the order in
 * which they were found.
 */
export function partsIn(
  stateSlots: StateSlots,
  slot: number,
  part: 'locals' | 'inboxes',
): readonly number[] {
  const table = stateSlots
    .partsOf(slot)
    [part].table.subarray(0, stateSlots.tables.valueCount(slot));
  let most = 0;
  for (let value = 0; value < table.length; value += 1) most = Math.max(most, table[value]!);
  const isSeen = new Uint8Array(most + 1);
  const found: number[] = [];
  for (let value = 0; value < table.length; value += 1) {
    if (isSeen[table[value]!] === 0) found.push(table[value]!);
    isSeen[table[value]!] = 1;
  }
  return found;
}

/** The types of the messages that a search has found. */
export function sentTypes({ messageTable }: StateSlots): readonly string[] {
  return [...new Set(messageTable.data.map((one) => (one as { readonly type: string }).type))];
}

/** The code that reads a key of an object: `context.term`. */
export function fieldCode(object: string, key: string): string {
  return /^[a-z_$][\w$]*$/i.test(key) ? `${object}.${key}` : `${object}[${quotedCode(key)}]`;
}

/** A string as a JavaScript literal, with quotes. */
export function quotedCode(text: string): string {
  return /^[\w .:-]*$/.test(text) ? `'${text}'` : JSON.stringify(text);
}
