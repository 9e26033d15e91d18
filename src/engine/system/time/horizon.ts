/**
 * The horizon: the number of ticks up to which a model that reads the clock is explored if its times don't age. See ADR 26.
 *
 * Only a step can tell that a chart reads the clock, and how long it waits. So a model without a declared horizon starts
 * without clocks, a step throws {@link HorizonNeeded}, and the work starts again with the horizon that it asks for.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { startTime } from '../../../protocol/clock-time.ts';
import type { Time } from '../../../protocol/faults.ts';
import type { Model } from '../../../protocol/model.ts';
import type { View } from '../../../protocol/view.ts';
import { isOverBudget } from '../../../protocol/budgets.ts';

/** What a property notes as its source when it reads the time in a model without clocks. */
export const missingClocks = 'view.now';

/** The limits of a default horizon, in ticks. */
const horizonMin = 8;
const searchedHorizonMax = 100;

/** Thrown if a model needs clocks, or a longer default horizon. */
export class HorizonNeeded extends FaultlineError {
  readonly horizon: number;

  /** @param problem - Who reads the clock, as a sentence. */
  constructor(problem: string, horizon = horizonMin) {
    super(
      'FL206',
      problem,
      `limit the number of ticks: add horizon: ${horizon} to the protocol's time.`,
    );
    this.horizon = horizon;
  }
}

/** For each model whose default horizon may still grow, its limit and the ticks of each timer so far. Copies of a model share their `time`. */
const growing = new WeakMap<Time, { readonly max: number; readonly timers: Map<string, number> }>();

/** The horizon within which a wait of so many ticks can end twice: a lease, and that of the next holder. */
export function horizonFor({ time, faults }: Pick<Model, 'time' | 'faults'>, wait: number): number {
  return 2 * (wait + (time.delayMax ?? 0) + (faults.drift?.ticks ?? 0));
}

/**
 * Notes that a process waits for so many ticks.
 *
 * @param timer - Identifies the timer, if one waits. The horizon also lets all timers run one after the other.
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

/** Keeps the default horizon of a model as it is. */
export function fixHorizon({ time }: Model): void {
  growing.delete(time);
}

/** Runs some work on a model, and again with a default horizon whenever it turns out to need a longer one, up to `max` ticks. */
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

/** The horizon that an error asks for, or one of its causes. */
export function horizonAskedBy(error: unknown): number | undefined {
  if (error instanceof HorizonNeeded) return error.horizon;
  return error instanceof FaultlineError ? horizonAskedBy(error.cause) : undefined;
}

/** What a clock shows so many ticks after the start, in milliseconds since 1970. */
export function timeAfter(ticks: number, { tick = 1 }: Time): number {
  return startTime + ticks * tick;
}

/** The states that a search expands: those within the budgets, the protocol's constraint and the horizon. Undefined for all. */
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

/** The models with a horizon or budgets in which the protocol's constraint has been false. Copies of a model share their `time`. */
const constrained = new WeakSet<Time>();

/**
 * Whether the protocol's constraint has cut off a state of a model with a horizon or budgets. A search's own count can't
 * tell, because it includes the states beyond these.
 */
export function hasLeftConstraint({ time }: Model): boolean {
  return constrained.has(time);
}
