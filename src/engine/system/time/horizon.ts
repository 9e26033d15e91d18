/**
 * The horizon: the number of ticks up to which a model that reads the clock is explored if its
 * times don't age. See ADR 26.
 *
 * Only a step can tell that a chart reads the clock, and how long it waits. So a model without a
 * declared horizon starts without clocks, a step throws {@link HorizonNeeded}, and the work starts
 * again with the horizon that it asks for.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { startTime } from '../../../protocol/clock-time.ts';
import type { Time } from '../../../protocol/faults.ts';
import type { Model } from '../../../protocol/model.ts';
import type { View } from '../../../protocol/view.ts';
import { isOverBudget } from '../../../protocol/budgets.ts';

/** The name that is recorded when a property reads the time in a model without clocks. */
export const missingClocks = 'view.now';

/** The limits of a default horizon, in ticks. */
const horizonMin = 8;
const searchedHorizonMax = 100;

/** Thrown if a model needs clocks, or a longer default horizon. */
export class HorizonNeeded extends FaultlineError {
  readonly horizon: number;

  /** @param problem - A sentence that says which code reads the clock. */
  constructor(problem: string, horizon = horizonMin) {
    super(
      'FL206',
      problem,
      `limit the number of ticks: add horizon: ${horizon} to the protocol's time.`,
    );
    this.horizon = horizon;
  }
}

/**
 * For each model whose default horizon may still grow: the maximum horizon, and the longest delay
 * of each timer so far. The key is `time`, because copies of a model share that object.
 */
const growing = new WeakMap<Time, { readonly max: number; readonly timers: Map<string, number> }>();

/**
 * A horizon that is long enough for two consecutive waits of `wait` ticks, such as a lease and the
 * lease of the next holder.
 */
export function horizonFor({ time, faults }: Pick<Model, 'time' | 'faults'>, wait: number): number {
  return 2 * (wait + (time.delayMax ?? 0) + (faults.drift?.ticks ?? 0));
}

/**
 * Checks that the default horizon is long enough for a wait of `wait` ticks.
 *
 * @param timer - Identifies the timer, if the wait is for one. The horizon must also let all timers
 * run one after the other.
 * @throws HorizonNeeded if the default horizon has to grow.
 */
export function requireHorizon(
  model: Pick<Model, 'time' | 'faults'>,
  wait: number,
  timer?: string,
): void {
  const { timers, max = 0 } = growing.get(model.time) ?? {};
  if (timers === undefined || wait >= max) return;
  if (timer !== undefined) timers.set(timer, Math.max(wait, timers.get(timer) ?? 0));
  const chain = [...timers.values()].reduce((sum, ticks) => sum + ticks, 0);
  const needed = Math.min(Math.ceil(horizonFor(model, Math.max(wait, chain / 2))), max);
  if (needed > model.time.horizon!) {
    throw new HorizonNeeded(
      `A process waits for ${wait} ticks, so the check needs a longer horizon.`,
      needed,
    );
  }
}

/** The model with a default horizon. Until {@link fixHorizon}, a step may ask for a longer one. */
export function withGrowingHorizon(model: Model, horizon: number, max = searchedHorizonMax): Model {
  const time = { ...model.time, horizon };
  growing.set(time, { max, timers: new Map() });
  return { ...model, time };
}

/** Stops the default horizon of a model from growing. */
export function fixHorizon({ time }: Model): void {
  growing.delete(time);
}

/**
 * Runs some work on a model, and again with a default horizon whenever it turns out to need a
 * longer one, up to `max` ticks.
 */
export function withDefaultHorizon<Result>(
  model: Model,
  work: (model: Model) => Result,
  max?: number,
): Result {
  if (model.time.timeouts !== 'timed') return work(model);
  const again = (error: unknown): Result => {
    const horizon = horizonAskedBy(error);
    if (horizon === undefined || horizon <= (model.time.horizon ?? 0)) throw error;
    return withDefaultHorizon(withGrowingHorizon(model, horizon, max), work, max);
  };
  try {
    const result = work(model);
    if (result instanceof Promise) {
      return result.catch(again).finally(() => fixHorizon(model)) as Result;
    }
    fixHorizon(model);
    return result;
  } catch (error) {
    return again(error);
  }
}

/** The horizon from a {@link HorizonNeeded} that is the error itself or one of its causes. */
export function horizonAskedBy(error: unknown): number | undefined {
  if (error instanceof HorizonNeeded) return error.horizon;
  return error instanceof FaultlineError ? horizonAskedBy(error.cause) : undefined;
}

/** What a clock shows so many ticks after the start, in milliseconds since 1970. */
export function timeAfter(ticks: number, { tick = 1 }: Time): number {
  return startTime + ticks * tick;
}

/**
 * The states that a search expands: those within the budgets, the protocol's constraint and the
 * horizon. Undefined for all.
 */
export function constraintOf(model: Model): ((view: View) => boolean) | undefined {
  const isInside = withinHorizon(model);
  if (model.budgets === undefined) return isInside;
  return (view) => !isOverBudget(view) && (isInside === undefined || isInside(view));
}

function withinHorizon({ protocol, time, budgets }: Model): ((view: View) => boolean) | undefined {
  const { constraint } = protocol;
  if (time.horizon === undefined && (budgets === undefined || constraint === undefined))
    return constraint;
  const end = time.horizon === undefined ? undefined : timeAfter(time.horizon, time);
  return (view) => {
    if (end !== undefined && view.now > end) return false;
    const isInside = constraint === undefined || constraint(view);
    if (!isInside) constrained.add(time);
    return isInside;
  };
}

/**
 * The models with a horizon or budgets in which the protocol's constraint has been false. The key
 * is `time`, because copies of a model share that object.
 */
const constrained = new WeakSet<Time>();

/**
 * Whether the protocol's constraint has cut off a state, in a model with a horizon or budgets. A
 * search's count of cut-off states can't tell, because it includes those beyond the horizon and the
 * budgets.
 */
export function hasLeftConstraint({ time }: Model): boolean {
  return constrained.has(time);
}
