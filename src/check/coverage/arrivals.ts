import { ObsoleteMessages } from '../../engine/system/obsolete-messages.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import type { Arrival } from './obsolete-condition.ts';
import { partsIn } from '../../engine/audit/found-values.ts';

/**
 * Finds, for each message in flight to a process, the local states of that process in which
 * delivering the message has an effect, either at once or later.
 *
 * A message that is in flight can stay there, so it is followed through all later states of its
 * receiver that the search has found.
 *
 * @returns The arrivals by type of message.
 *
 * Cost: one pass over the moves of the process, and one local step for each arrival. The search has
 * computed most of them.
 */
export function arrivalsAt(system: System, slot: number): ReadonlyMap<string, readonly Arrival[]> {
  const { stateSlots } = system;
  const process = stateSlots.processes[slot]!;
  const nodeOf = representatives(stateSlots, slot);
  const later = changesOf(system, slot, nodeOf);
  const effects = new ObsoleteMessages(stateSlots);
  const byType = new Map<string, Arrival[]>();
  for (const [message, locals] of inFlightAt(stateSlots, slot, nodeOf)) {
    const { event } = stateSlots.messageTable.message(message);
    const arrivals = new Map<number, OpenArrival>();
    const arrivalIn = (local: number) =>
      arrivals.getOrInsertComputed(local, () => {
        const { alive, state } = process.local(local);
        const delivered = { process: slot, local, message };
        const matters = effects.hasEffect(delivered);
        const outcome = matters ? effects.delivery(delivered) : undefined;
        const after = outcome && 'step' in outcome ? outcome.step.next.snapshot : undefined;
        const snapshot = alive ? state.snapshot : undefined;
        return { event, snapshot, after, isSeen: locals.has(local), matters, later: [] };
      });
    locals.forEach(arrivalIn);
    // The loop also visits the entries that `arrivalIn` adds to the map meanwhile.
    for (const [local, arrival] of arrivals) {
      if (arrival.matters) continue;
      for (const next of later.get(local) ?? []) arrival.later.push(arrivalIn(next));
    }
    markEarlier([...arrivals.values()]);
    const ofType = byType.getOrInsertComputed(event.type, () => []);
    for (const arrival of arrivals.values()) ofType.push(arrival);
  }
  return byType;
}

interface OpenArrival extends Arrival {
  matters: boolean;
  readonly later: OpenArrival[];
}

/**
 * Sets `matters` for a message in each state of its receiver from which the receiver can reach a
 * state in which that message has an effect.
 */
function markEarlier(arrivals: readonly OpenArrival[]): void {
  const earlier = new Map<OpenArrival, OpenArrival[]>();
  for (const arrival of arrivals) {
    for (const next of arrival.later) earlier.getOrInsertComputed(next, () => []).push(arrival);
  }
  const open = arrivals.filter(({ matters }) => matters);
  // The loop also visits the items that it appends to `open`.
  for (const arrival of open) {
    for (const before of earlier.get(arrival) ?? []) {
      if (!before.matters) open.push(before);
      before.matters = true;
    }
  }
}

/**
 * Maps each local state of a process to a representative with the same chart state, preferably one
 * that is neither paused nor partitioned. The caller then needn't follow changes from outside, such
 * as ticks and partitions.
 */
function representatives(stateSlots: StateSlots, slot: number): ReadonlyMap<number, number> {
  const process = stateSlots.processes[slot]!;
  const locals = partsIn(stateSlots, slot, 'locals');
  const keyOf = (local: number) => `${process.local(local).alive} ${process.locals.keyOf(local)}`;
  const chosen = new Map<string, number>();
  for (const local of locals) {
    const { paused, blockedSenders } = process.local(local);
    const isOpen = !paused && blockedSenders.length === 0;
    if (isOpen || !chosen.has(keyOf(local))) chosen.set(keyOf(local), local);
  }
  return new Map(locals.map((local) => [local, chosen.get(keyOf(local))!]));
}

/**
 * For each local state of a process, the other local states that the moves computed so far lead to.
 */
function changesOf(
  { stateSlots, moves }: System,
  slot: number,
  nodeOf: ReadonlyMap<number, number>,
): ReadonlyMap<number, ReadonlySet<number>> {
  const { tables } = stateSlots;
  const locals = stateSlots.partsOf(slot).locals.table;
  const later = new Map<number, Set<number>>();
  for (let value = 0; value < tables.valueCount(slot); value += 1) {
    const run = tables.runs[tables.slotBase[slot]! + value]!;
    if (run < 0) continue;
    const from = nodeOf.get(locals[value]!)!;
    const next = later.getOrInsertComputed(from, () => new Set<number>());
    for (const { own } of moves.arena.moves(run)) next.add(nodeOf.get(locals[own]!)!);
    next.delete(from);
  }
  return later;
}

/**
 * For each message to a process, the local states that the process had while the search saw that
 * message in its inbox.
 */
function inFlightAt(
  stateSlots: StateSlots,
  slot: number,
  nodeOf: ReadonlyMap<number, number>,
): ReadonlyMap<number, ReadonlySet<number>> {
  const { tables, inboxes, messageTable } = stateSlots;
  const found = new Map<number, Set<number>>();
  for (let value = 0; value < tables.valueCount(slot); value += 1) {
    const { local, inbox } = stateSlots.pair(slot, value);
    const node = nodeOf.get(local)!;
    for (const item of inboxes.items(inbox)) {
      found.getOrInsertComputed(messageTable.messageOf(item), () => new Set<number>()).add(node);
    }
  }
  return found;
}
