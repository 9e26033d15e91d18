import { canonical, jsonData } from '../../protocol/plain-data.ts';
import {
  expandSlots,
  sameSlots,
  slotsAt,
  Successors,
  type TransitionSystem,
} from '../explore/transition-system.ts';
import { labelOf, stretchMs, type Action } from './action.ts';
import { slotsLater } from './environment-moves.ts';
import type { System } from './system.ts';

/** An action, and the global state that it leads to. */
export interface SystemStep {
  readonly action: Action;
  /** The number of the action. */
  readonly id: number;
  readonly slots: Int32Array;
}

/** The slots of the initial states, in order. */
export function initialStates(system: System): readonly Int32Array[] {
  const sink = new Successors();
  system.initial(sink);
  return statesIn(system, sink).map(({ slots }) => slots);
}

/**
 * The successors of a state in order, each with its action.
 *
 * @param sink - A buffer to reuse if you call this for many states. Creating a buffer takes longer
 * than expanding a state.
 */
export function successorsOf(
  system: System,
  slots: Int32Array,
  sink = new Successors(),
): readonly SystemStep[] {
  expandSlots(system, slots, sink);
  return statesIn(system, sink).map(({ id, slots: next }) => ({
    action: system.action(id),
    id,
    slots: next,
  }));
}

/**
 * All steps from a state, in order. Stuttering steps come last. For `sink`, see
 * {@link successorsOf}.
 */
export function stepsFrom(
  system: System,
  slots: Int32Array,
  sink?: Successors,
): readonly SystemStep[] {
  // The system finds steps that change nothing while it expands the state.
  const moving = successorsOf(system, slots, sink);
  const idle = system.stutterNumbers(slots).map((id) => ({ action: system.action(id), id, slots }));
  return [...moving, ...idle];
}

/**
 * Takes any action, including one that lets several ticks pass at once, which {@link stepsFrom}
 * never lists. Undefined if the action isn't enabled.
 *
 * Such a stretch of time is a whole number of ticks, and costs as much as one tick. It must change
 * the state, and can't pass a deadline or the model's limit on ticks. No clock drifts during it.
 */
export function stepFor(
  system: System,
  slots: Int32Array,
  action: Action,
  { sink, label }: { readonly sink?: Successors; readonly label?: string } = {},
): SystemStep | undefined {
  const ms = stretchMs(action);
  if (ms === undefined) return stepWith(stepsFrom(system, slots, sink), action, label);
  const { stateSlots } = system;
  const { model } = stateSlots;
  const { tick = 1, horizon = Number.MAX_SAFE_INTEGER } = model.time;
  const count = ms / tick;
  if (!stateSlots.isTimed || !Number.isInteger(count) || count < 1) return undefined;
  if (trueTicks(system, slots) + count > horizon) return undefined;
  const later = slotsLater(stateSlots, slotsNow(system, slots), count);
  system.refresh();
  if (later === undefined || sameSlots(later, slots)) return undefined;
  const id = system.moves.steps.actions.stretch(ms);
  return { action: system.action(id), id, slots: later };
}

/**
 * The step with this index in {@link stepsFrom}. A negative number stands for a stretch of time:
 * -450 lets 450 ticks pass.
 */
export function stepAt(
  system: System,
  slots: Int32Array,
  choice: number,
  sink?: Successors,
): SystemStep | undefined {
  // Expand the state even if `choice` only lets time pass, because the indices of later steps
  // depend on which states have been expanded.
  const steps = stepsFrom(system, slots, sink);
  const { tick = 1 } = system.stateSlots.model.time;
  return choice < 0 ? stepFor(system, slots, { kind: 'tick', ms: -choice * tick }) : steps[choice];
}

/** For each step of a path with clocks, its milliseconds if it lets more than one tick pass. */
export function stretchesAlong(
  system: System,
  path: readonly Int32Array[],
): readonly (number | undefined)[] {
  const { tick = 1 } = system.stateSlots.model.time;
  return path.slice(1).map((after, at) => {
    const count = trueTicks(system, after) - trueTicks(system, path[at]!);
    return count > 1 ? count * tick : undefined;
  });
}

/** The true time in a state, in ticks since the start. Always 0 in a model without clocks. */
function trueTicks({ stateSlots }: System, slots: Int32Array): number {
  const { local } = stateSlots.pair(0, slots[0]!);
  return stateSlots.processes[0]!.locals.conditionOf(local).clock.reading?.time ?? 0;
}

function statesIn(system: System, sink: Successors): { id: number; slots: Int32Array }[] {
  const { layout } = system;
  return Array.from({ length: sink.count }, (_, item) => ({
    id: sink.actions[item] as number,
    slots: slotsAt(layout, sink.words, item * layout.wordCount),
  }));
}

/**
 * Finds the step with this action. If several actions differ only in the order of a message's
 * fields, it is the one with the same label.
 */
export function stepWith<Step extends { readonly action: Action }>(
  steps: readonly Step[],
  action: Action,
  label = labelOf(action),
): Step | undefined {
  const wanted = jsonKey(action);
  const found = steps.filter((step) => jsonKey(step.action) === wanted);
  return (
    found.find((step) => labelOf(step.action) === label) ??
    found[0] ??
    steps.find((step) => lossyKey(step.action) === wanted)
  );
}

/**
 * Like {@link jsonKey}, for older trace files: they have `{}` for a Map or a Set, and null for
 * `NaN`.
 */
function lossyKey(action: Action): string {
  const written = (_: string, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part);
  return jsonKey(JSON.parse(JSON.stringify(action, written)));
}

/** A text that is the same for values that a trace file can't tell apart. */
export function jsonKey(value: unknown): string {
  return canonical(JSON.parse(JSON.stringify(jsonData(value))), 'a trace');
}

/** A single state, packed into words. */
export function packedState(
  system: Pick<TransitionSystem, 'layout'>,
  slots: ArrayLike<number>,
): Int32Array {
  const { layout } = system;
  const words = new Int32Array(layout.wordCount);
  layout.pack(slots, words, 0);
  return words;
}

/** A text that identifies a state. Slots that are added later are 0 in earlier states. */
export function slotKey(slots: Int32Array): string {
  return slots.join().replace(/(,0)+$/, '');
}

/** Extends a state by the slots that were added after it was found. @internal */
export function slotsNow(system: Pick<TransitionSystem, 'layout'>, slots: Int32Array): Int32Array {
  const now = new Int32Array(system.layout.slotCount);
  now.set(slots);
  return now;
}
