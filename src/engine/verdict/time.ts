import type { FairClasses } from '../explore/liveness/fairness.ts';
import { findLasso, withoutLoops, type Lasso } from '../explore/liveness/find-lasso.ts';
import { findTrap } from '../explore/liveness/find-trap.ts';
import type { Explored } from '../explore/explored.ts';
import type { LassoQuestion } from '../explore/liveness/product.ts';
import type { Bytes, Pausable } from '../explore/pausable.ts';
import { roleOf, type Action } from '../system/action.ts';
import { idleTest } from '../system/environment-moves.ts';
import type { StateSlots } from '../system/state-slots.ts';
import type { System } from '../system/system.ts';
import type { Wait } from '../system/time/clock-reads.ts';
import { storedSlots } from './trace.ts';

/**
 * Whether there is a state from which deliveries and timeouts never let time pass. Only these two
 * kinds of steps can be required before a tick. A stimulus or a fault might end such a loop, but it
 * could also come later, and no search would find what happens then.
 */
export function timeStops(system: System, found: Explored): boolean {
  if (!mayStopTime(system)) return false;
  const isIdle = idleTest(system.stateSlots);
  const trap = findTrap(found, {
    isWanted: (action) => system.action(action).kind === 'tick',
    isUsable: (action) => comesBeforeTick(system.action(action)),
    isFree: (state) => isIdle(storedSlots(found.store, state)),
  });
  return trap >= 0;
}

/**
 * Whether a message or a timer can be due forever, as with a delay of 0. Otherwise each delivery
 * and timeout brings the next tick closer.
 */
export function mayStopTime({ stateSlots: { isTimed, model, processes } }: System): boolean {
  return (
    isTimed &&
    (model.time.delayMax === 0 ||
      processes.some(({ hasInstantTimer, errors }) => hasInstantTimer || errors.length > 0))
  );
}

/**
 * The longest timer, deadline or wait of a guard in the known steps. Undefined in an untimed model.
 */
export function longestWaitIn({ processes, probes }: StateSlots): Wait | undefined {
  let longest = probes?.tests.longest;
  for (const { clockReads } of processes)
    if ((clockReads.longest?.ticks ?? 0) > (longest?.ticks ?? 0)) longest = clockReads.longest;
  return longest;
}

/**
 * The reason why properties are undecided if time can't pass from some state: the search misses
 * what would follow.
 */
export const stoppedTime = { why: 'time stops, because something is always due' } as const;

/** Whether a property has asked for `now` in any state so far. */
export function readsTime({ stateSlots: { queries } }: System, name: string): boolean {
  return queries.some(
    (query) =>
      query.name === name && [...query.asked.values()].some((one) => one.subject?.kind === 'time'),
  );
}

/**
 * Whether an action is of a kind that can become due, and must then happen before the next tick.
 */
export function comesBeforeTick({ kind }: Action): boolean {
  return kind === 'deliver' || kind === 'timeout';
}

/**
 * Whether a cycle has infinitely many faults, repairs, stimuli or answers within a single instant,
 * which no real clock allows.
 *
 * @param hasIdleState - Whether time can pass in one of the cycle's states without changing it: see
 * `idleTest`.
 */
export function stopsTime(cycle: readonly Action[], hasIdleState: boolean): boolean {
  return !hasIdleState && cycle.some(needsTime) && !cycle.some(({ kind }) => kind === 'tick');
}

/**
 * Whether an action can't be repeated forever unless time goes on: a fault, a repair, a stimulus or
 * an answer.
 */
export function needsTime(action: Action): boolean {
  const { kind } = action;
  if (kind === 'stimulus' || kind === 'answer') return true;
  return kind !== 'tick' && roleOf(action) !== 'progress';
}

/** The fairness classes of ticks. Empty unless time is assumed to keep passing. */
export function tickClasses(system: System, fair: FairClasses): readonly number[] {
  return system.stateSlots.isTimed ? fair.of(system.moves.steps.actions.tick([])) : [];
}

/**
 * Finds a fair behavior as `findLasso` does. If ticks are fair, time must keep passing in the
 * behavior, unless the charts alone prevent that.
 *
 * @param slotsOf - The slots of a state of the graph.
 *
 * Cost: that of `findLasso`, and at most three times as much if the environment can act forever at
 * one instant.
 */
export function* lassoInTime(
  system: System,
  untimed: LassoQuestion,
  slotsOf: (state: number) => Int32Array,
  search: LassoSearch = shortLasso,
): Pausable<Lasso | undefined, Bytes> {
  const { fair, cycles } = untimed;
  const ticks = tickClasses(system, fair);
  if (ticks.length === 0) return yield* search(untimed);
  const isIdle = idleTest(system.stateSlots);
  const servedIn = (state: number) => (isIdle(slotsOf(state)) ? ticks : []);
  const question = { ...untimed, servedIn };
  const lasso = yield* search(question);
  if (lasso === undefined) return undefined;
  const cycle = lasso.actions.slice(lasso.cycleStart).map((action) => system.action(action));
  const hasIdleState = lasso.states.slice(lasso.cycleStart).map(slotsOf).some(isIdle);
  if (!stopsTime(cycle, hasIdleState)) return lasso;

  const inTime = yield* search({ ...question, required: ticks });
  if (inTime !== undefined) return inTime;
  const numbers = [...new Set(cycles.actions)];
  const excluded = new Set(numbers.filter((action) => needsTime(system.action(action))));
  const targets = cycles.targets.map((target, edge) =>
    excluded.has(cycles.actions[edge]!) ? -1 : target,
  );
  return yield* search({ ...question, excluded, cycles: { ...cycles, targets } });
}

/** A way to find a fair behavior that an automaton accepts. */
export type LassoSearch = (question: LassoQuestion) => Pausable<Lasso | undefined, Bytes>;

/** Finds a fair behavior as `findLasso` does, and removes its unnecessary loops. */
export function* shortLasso(question: LassoQuestion): Pausable<Lasso | undefined, Bytes> {
  const lasso = yield* findLasso(question);
  return lasso && withoutLoops(question, lasso);
}
