import { findLasso, withoutLoops, type Lasso } from '../explore/liveness/find-lasso.ts';
import { findTrap } from '../explore/liveness/find-trap.ts';
import type { Explored } from '../explore/explored.ts';
import { StoredGraph } from '../explore/liveness/stored-graph.ts';
import type { LassoQuestion } from '../explore/liveness/product.ts';
import type { Work } from '../explore/transition-system.ts';
import { roleOf, type Action } from '../system/action.ts';
import type { ProcessState } from '../system/process-table.ts';
import type { System } from '../system/system.ts';
import { storedSlots } from './trace.ts';

/** Time that stops is looked for from this many states. */
export const trapStatesMax = 50_000;

/**
 * Whether a timer waits in a state from which deliveries and timeouts never lead to a tick. Only these have to happen before
 * a tick. A stimulus or a fault that ends the loop could also come later, and no search finds what happens then.
 */
export function timeStops(system: System, found: Explored): boolean {
  const { model, processes } = system.stateSlots;
  if (model.time.timeouts !== 'timed') return false;
  const isWaiting = (slots: Int32Array) =>
    processes.some((process, index) =>
      waitsForTick(process.local(system.stateSlots.pair(index, slots[index]!).local)),
    );
  const trap = findTrap(new StoredGraph(found), {
    isWanted: (action) => system.action(action).kind === 'tick',
    isUsable: (action) => comesBeforeTick(system.action(action)),
    isFree: (state) => !isWaiting(storedSlots(found.store, state)),
    statesMax: trapStatesMax,
  });
  return trap >= 0;
}

/** Why no property holds if time stops: the search misses what would follow. */
export const stoppedTime = { why: 'time stops, because something is always due' } as const;

/** Whether a process has a timer that isn't due yet. */
export function waitsForTick({ alive, clock }: ProcessState): boolean {
  return alive && clock.remaining.some((ticks) => ticks > 0);
}

/** Whether an action may have to happen before time goes on. */
export function comesBeforeTick({ kind }: Action): boolean {
  return kind === 'deliver' || kind === 'timeout';
}

/** Whether these actions, repeated forever, are failures and repairs at a single instant. No clock allows that. */
export function stopsTime(cycle: readonly Action[]): boolean {
  return cycle.some(needsTime) && !cycle.some(({ kind }) => kind === 'tick');
}

/** Whether an action can't be repeated forever unless time goes on. */
function needsTime(action: Action): boolean {
  return action.kind !== 'tick' && roleOf(action) !== 'progress';
}

/**
 * Finds a fair behavior as `findLasso` does. In a timed protocol, time goes on in it, or only charts stop it.
 *
 * Cost: that of `findLasso`, and at most three times as much if failures without a limit can stop time.
 */
export function* lassoInTime(system: System, question: LassoQuestion): Work<Lasso | undefined> {
  const lasso = yield* shortLasso(question);
  if (lasso === undefined) return undefined;
  const cycle = lasso.actions.slice(lasso.cycleStart).map((action) => system.action(action));
  if (!stopsTime(cycle)) return lasso;

  const { fair, cycles } = question;
  const numbers = [...new Set(cycles.actions)];
  const isTick = (action: number) => system.action(action).kind === 'tick';
  const ticks = numbers.filter(isTick).flatMap((action) => fair.of(action));
  if (ticks.length === 0) return lasso;
  const required = [...new Set(ticks)];
  const inTime = yield* shortLasso({ ...question, required });
  if (inTime !== undefined) return inTime;
  const excluded = new Set(numbers.filter((action) => needsTime(system.action(action))));
  const targets = cycles.targets.map((target, edge) =>
    excluded.has(cycles.actions[edge]!) ? -1 : target,
  );
  return yield* shortLasso({ ...question, excluded, cycles: { ...cycles, targets } });
}

function* shortLasso(question: LassoQuestion): Work<Lasso | undefined> {
  const lasso = yield* findLasso(question);
  return lasso && withoutLoops(question, lasso);
}
