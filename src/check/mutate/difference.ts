import { countsToward, type RunBound } from '../../engine/verdict/run-bound.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { sameSlots, Successors } from '../../engine/explore/transition-system.ts';
import { isTimerCalled, type Action } from '../../engine/system/action.ts';
import { compileStatePredicate } from '../../engine/system/predicate.ts';
import { System } from '../../engine/system/system.ts';
import {
  initialStates,
  jsonKey,
  slotKey,
  slotsNow,
  stepFor,
  packedState,
  successorsOf,
} from '../../engine/system/steps.ts';
import { withinCopies } from '../../engine/verdict/search-result.ts';
import { traceAlong, verifyTrace, type Trace } from '../../engine/verdict/trace.ts';
import type { Model } from '../../protocol/model.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { chartStateAt } from './data-meter.ts';
import { pathTo, searchGraph } from '../../engine/explore/graph-search.ts';
import { constraintOf } from '../../engine/system/time/horizon.ts';

/**
 * A shortest run in which a mutant differs from the original. Both take the same steps, and only
 * the last one has another result. If only one of them can take that step, the trace of the other
 * is one step shorter. If the traces have no steps, the initial states already differ.
 */
export interface Difference {
  readonly original: Trace;
  readonly mutant: Trace;
}

/**
 * A state of the original and one of the mutant that look the same, and the step that first led
 * there.
 */
interface StatePair {
  /**
   * The number of steps on the path to this pair that count toward the bound on the length of runs.
   */
  readonly counted: number;
  readonly original: Int32Array;
  readonly mutant: Int32Array;
  readonly initial: number;
  readonly before?: StatePair;
  readonly step?: JointStep;
}

/**
 * The same step in the original and in the mutant. One side is undefined if only the other system
 * can take the step.
 */
type JointStep = Readonly<Record<'original' | 'mutant', SideStep | undefined>>;

interface SideStep {
  readonly action: Action;
  readonly slots: Int32Array;
}

/** The bounds within which a mutant is compared with the original. */
export interface ComparedBounds {
  /** States with more than this many copies of a message in flight are left out. */
  readonly copiesMax?: number | undefined;
  /** Runs with more than `max` steps of the kinds in `counts` are left out. */
  readonly runs?: Pick<RunBound, 'counts' | 'max'> | undefined;
}

/**
 * Runs a mutant in lockstep with the original, breadth first, until their states differ: in a
 * chart's state or context, in the messages in flight, or in a monitor. A timer that only one of
 * them runs counts once it fires and changes something.
 *
 * @param pairsMax - The maximum number of pairs of states to compare.
 * @returns `same` if no run within the constraint differs, `cut off` at the limit.
 *
 * Cost: up to one expansion of each reachable state in both systems.
 */
export function* firstDifference(
  originalSystem: System,
  mutantSystem: System,
  pairsMax: number,
  { copiesMax, runs }: ComparedBounds = {},
): Pausable<Difference | 'same' | 'cut off'> {
  const texts = new Map<string, number>();
  const original = new Side(originalSystem, texts, copiesMax);
  const mutant = new Side(mutantSystem, texts, copiesMax);
  const starts = initialStates(originalSystem);
  const mutantStarts = initialStates(mutantSystem);
  const isCounted = (step: JointStep) =>
    runs !== undefined && countsToward(runs.counts, (step.original ?? step.mutant)!.action.kind);
  const { goal, isCutOff } = yield* searchGraph<StatePair>({
    // A process may crash during its first step, which adds initial states. So the two systems can
    // have different numbers of them.
    starts: Array.from({ length: Math.max(starts.length, mutantStarts.length) }, (_, initial) => ({
      original: starts[initial] ?? starts[0]!,
      mutant: mutantStarts[initial] ?? mutantStarts[0]!,
      initial,
      counted: 0,
    })),
    successors: (before) =>
      jointSteps(original, mutant, before).map((step) => ({
        original: step.original?.slots ?? before.original,
        mutant: step.mutant?.slots ?? before.mutant,
        initial: before.initial,
        before,
        step,
        counted: before.counted + Number(isCounted(step)),
      })),
    key: (pair) => `${slotKey(pair.original)} ${slotKey(pair.mutant)} ${pair.counted}`,
    isGoal: (pair, isNew) =>
      isNew && original.observableKey(pair.original) !== mutant.observableKey(pair.mutant),
    isKept: (pair) =>
      pair.counted <= (runs?.max ?? 0) &&
      original.isInside(pair.original) &&
      mutant.isInside(pair.mutant),
    isOverLimit: (count) => count > pairsMax,
  });
  if (goal === undefined) return isCutOff ? 'cut off' : 'same';
  // A timer affects when a clock can drift, even if the timer does nothing. So if only one system
  // can drift on this path, the original and the mutant may still reach the same states. Compare
  // their sets of reachable states.
  if (pathTo(goal).some(hasDriftedAlone)) {
    const own = yield* reachableKeys(original, starts, pairsMax);
    const other = yield* reachableKeys(mutant, mutantStarts, pairsMax);
    if (own === undefined || other === undefined) return 'cut off';
    if (own.size === other.size && [...own].every((key) => other.has(key))) return 'same';
  }
  return differenceAt(goal, original.model, mutant.model);
}

function hasDriftedAlone({ step }: StatePair): boolean {
  const action = step && actionAlone(step);
  return action?.kind === 'tick' && action.drift !== undefined;
}

/**
 * The action of a step that only the original or only the mutant takes. Undefined if both take it.
 */
function actionAlone({ original, mutant }: JointStep): Action | undefined {
  return original && mutant ? undefined : (original ?? mutant)?.action;
}

/**
 * The `Side.observableKey` of every reachable state of one system. Undefined if it has more than
 * `statesMax` states.
 */
function* reachableKeys(
  side: Side,
  starts: readonly Int32Array[],
  statesMax: number,
): Pausable<ReadonlySet<string> | undefined> {
  const keys = new Set<string>();
  const { isCutOff } = yield* searchGraph({
    starts,
    successors: (slots) => {
      keys.add(side.observableKey(slots));
      return side.isInside(slots)
        ? [...side.stepsFrom(slots).values()].map((step) => step.slots)
        : [];
    },
    key: slotKey,
    isOverLimit: (count) => count > statesMax,
  });
  return isCutOff ? undefined : keys;
}

/**
 * Lists the steps of the original and the mutant from a pair of states, and pairs up those that
 * both can take.
 */
function jointSteps(original: Side, mutant: Side, pair: StatePair): readonly JointStep[] {
  const own = original.stepsFrom(pair.original);
  const other = mutant.stepsFrom(pair.mutant);
  const unpaired = new Set([...other].flatMap(([id, step]) => (own.has(id) ? [] : [step])));
  const steps = [...own].map(([id, step]): JointStep => {
    const twin =
      other.get(id) ??
      [...unpaired].find(
        ({ action, slots }) =>
          isRenamed(step.action, action) &&
          original.observableKey(step.slots) === mutant.observableKey(slots),
      );
    if (twin !== undefined) unpaired.delete(twin);
    return { original: step, mutant: twin };
  });
  const all = [...steps, ...[...unpaired].map((step) => ({ original: undefined, mutant: step }))];
  if (original.model.time.timeouts !== 'timed') return all;
  const timeouts = all.filter((step) => actionAlone(step)?.kind === 'timeout');
  const idle = timeouts.filter(
    ({ original: one, mutant: other }) =>
      (one ? original.observableKey(one.slots) : mutant.observableKey(other!.slots)) ===
      original.observableKey(pair.original),
  );
  // The original or the mutant may have a due timer that the other lacks. That timer must fire
  // before the next tick, and before timers that became due later, so postpone these steps in both
  // systems.
  const waits = (step: JointStep) =>
    timeouts.includes(step)
      ? idle.length > 0 && !idle.includes(step)
      : timeouts.length > 0 && actionAlone(step)?.kind === 'tick';
  return all.filter((step) => !waits(step));
}

/**
 * Whether an action of the original and one of the mutant may be the same despite different names.
 * A timer's name includes its state only if another state has the same delay, and a crash includes
 * a count of the effects of the step that it interrupts.
 */
function isRenamed(one: Action, other: Action): boolean {
  if (one.kind === 'crash' && other.kind === 'crash') return one.process === other.process;
  if (one.kind !== 'timeout' || other.kind !== 'timeout') return false;
  const isSameTimer =
    isTimerCalled(one.timer, other.timer) || isTimerCalled(other.timer, one.timer);
  return isSameTimer && one.process === other.process;
}

/**
 * The original or the mutant in a comparison. Both sides give the same ids to equal actions and
 * equal parts of states.
 */
export class Side {
  readonly model: Model;
  readonly #system: System;
  readonly #texts: Map<string, number>;
  readonly #sink = new Successors();
  readonly #actions: number[] = [];
  /**
   * For each process, monitor and channel and each of its states, an id of its chart state and
   * messages that is the same in the original and the mutant.
   */
  readonly #observables: number[][] = [];
  /**
   * For each process and monitor and each of its states, an id of its chart state, ignoring
   * messages, that is the same in the original and the mutant.
   */
  readonly #charts: number[][] = [];
  readonly #constraint: ((words: Int32Array, offset: number) => boolean) | undefined;

  constructor(system: System, texts: Map<string, number>, copiesMax?: number) {
    this.model = system.stateSlots.model;
    this.#system = system;
    this.#texts = texts;
    const constraint = constraintOf(this.model);
    const isInside = constraint && compileStatePredicate(system, 'constraint', constraint);
    this.#constraint =
      copiesMax === undefined ? isInside : withinCopies(system, copiesMax, isInside);
  }

  isInside(slots: Int32Array): boolean {
    return this.#constraint?.(packedState(this.#system, slotsNow(this.#system, slots)), 0) ?? true;
  }

  /**
   * The steps that change a state, keyed by an id of their action that is the same in the original
   * and the mutant.
   */
  stepsFrom(slots: Int32Array): ReadonlyMap<number, SideStep> {
    const steps = successorsOf(this.#system, slotsNow(this.#system, slots), this.#sink);
    return new Map(
      steps
        .filter((step) => !sameSlots(step.slots, slots))
        .map((step) => {
          const number = this.#actions[step.id] ?? this.#number(jsonKey(step.action));
          this.#actions[step.id] = number;
          return [number, step];
        }),
    );
  }

  /**
   * A key that is equal for states of the original and the mutant with the same chart states,
   * contexts and messages in flight.
   */
  observableKey(slots: Int32Array): string {
    const keys = slots.map((value, slot) => {
      this.#observables[slot] ??= [];
      const known = this.#observables[slot];
      known[value] ??= this.#observableAt(slot, value);
      return known[value];
    });
    // Sort, because the two systems may list their channels in different orders: each adds a
    // channel when it first uses it.
    return keys.filter(Boolean).sort().join();
  }

  /**
   * Like {@link observableKey}, but only for the states of processes and monitors, without the
   * messages in flight.
   */
  chartsKey(slots: Int32Array): string {
    const charts = slots.map((value, slot) => this.#chartAt(slot, value));
    return charts.filter(Boolean).join();
  }

  /**
   * An id for the chart state and the messages in one entry of a state array, which is the same in
   * the original and the mutant. 0 for an empty channel, and for the entry that counts faults,
   * whose value follows from the actions.
   */
  #observableAt(slot: number, value: number): number {
    const { stateSlots } = this.#system;
    const { messageTable } = stateSlots;
    const messages = stateSlots
      .itemsAt(slot, value)
      .map((item) => canonical(messageTable.envelope(messageTable.messageOf(item)), 'a message'));
    const chart = this.#chartAt(slot, value);
    if (chart === 0) return messages.length === 0 ? 0 : this.#number(messages.join());
    return this.#number(`${chart} ${messages.sort().join()}`);
  }

  /**
   * An id for the chart state in one entry of a state array, which is the same in the original and
   * the mutant. 0 if the entry holds no process or monitor.
   */
  #chartAt(slot: number, value: number): number {
    this.#charts[slot] ??= [];
    const known = this.#charts[slot];
    if (known[value] !== undefined) return known[value];
    const { stateSlots } = this.#system;
    const state = chartStateAt(stateSlots, slot, value);
    if (state === undefined) return 0;
    const process = stateSlots.processes[slot]?.local(stateSlots.pair(slot, value).local);
    const { value: active, context } = state.snapshot as { value: unknown; context: unknown };
    const children = (state.actors?.actors ?? []).flatMap(({ parent, machineSnapshot, data }) =>
      parent < 0 || machineSnapshot === undefined ? [] : [[machineSnapshot.value as unknown, data]],
    );
    const isUp = process?.alive ?? true;
    const data = [slot, isUp && [active, children], context, process?.paused];
    known[value] = this.#number(canonical(data, 'a state', 'any'));
    return known[value];
  }

  #number(text: string): number {
    return this.#texts.getOrInsertComputed(text, () => this.#texts.size + 1);
  }
}

function differenceAt(last: StatePair, original: Model, mutant: Model): Difference {
  const steps = pathTo(last).flatMap(({ step }) => step ?? []);
  const actionsOf = (side: keyof JointStep) =>
    steps.map((step) => (step[side] ?? step.original ?? step.mutant)!.action);
  return {
    original: traceOfActions(original, last.initial, actionsOf('original')),
    mutant: traceOfActions(mutant, last.initial, actionsOf('mutant')),
  };
}

/**
 * Builds a trace from a list of actions, skipping those that aren't enabled. It uses a system that
 * neither merges states nor drops obsolete messages.
 */
function traceOfActions(model: Model, initial: number, actions: readonly Action[]): Trace {
  const system = new System(model);
  const starts = initialStates(system);
  const path = [starts[initial] ?? starts[0]!];
  const taken: Action[] = [];
  for (const action of actions) {
    const step = stepFor(system, slotsNow(system, path.at(-1)!), action);
    if (step === undefined) continue;
    path.push(step.slots);
    taken.push(step.action);
  }
  const trace = traceAlong(model, system, path, taken);
  verifyTrace(trace);
  return trace;
}
