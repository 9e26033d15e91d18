/**
 * How precisely a model has to know its past. A search starts with the least precision, and starts again with more whenever
 * a step or property turns out to need it. See ADR 26.
 */
import { startTime } from '../../../protocol/clock-time.ts';
import type { Ages, Model } from '../../../protocol/model.ts';
import { timeRangeMs, type FieldTime } from '../../../protocol/stored-times.ts';

/** Thrown if a step or property can tell times apart that the present ages merge. */
export class AgesTooCoarse extends Error {
  /** The ages to try next. */
  readonly ages: Ages;

  constructor(ages: Ages) {
    super('The search needs more exact ages.');
    this.ages = ages;
  }
}

/** Thrown if no ages are exact enough. The message is the reason, as a clause. */
export class CannotAge extends Error {}

/** The least precision: only the order of past times is known. A clock that is behind must still show an exact time. */
export function firstAges({ time, faults }: Model): Ages {
  const { tick = 1 } = time;
  const exactAgeMs = (faults.drift?.ticks ?? 0) * tick;
  return { exactAgeMs, exactGapMs: 0, unitMs: tick, addedMs: new Map() };
}

/** Runs some work on a model with ages, and again until these are exact enough. Undefined if none are. */
export function withAges<Result>(model: Model, work: (aged: Model) => Result): Result | undefined {
  for (let ages = firstAges(model); ;) {
    try {
      return work({ ...model, clocks: { ages } });
    } catch (error) {
      if (error instanceof CannotAge) return undefined;
      if (!(error instanceof AgesTooCoarse)) throw error;
      ({ ages } = error);
    }
  }
}

/** Some times, each followed by the sums that steps compute from it: see `Ages.addedMs`. */
export function withSums({ addedMs }: Ages, times: readonly FieldTime[]): readonly number[] {
  return times.flatMap(({ time, field }) => [
    time,
    ...(addedMs.get(field) ?? []).map((ms) => time + ms),
  ]);
}

/** Two neighboring times whose distance isn't exact: it stands for any longer one, too. */
export interface OpenGap {
  readonly younger: number;
  readonly older: number;
}

/** The open gaps between the present and some times, the youngest first. The present is always `startTime`. */
export function openGaps(ages: Ages, times: readonly number[]): readonly OpenGap[] {
  const past = times.filter((time) => time < startTime).sort((one, other) => other - one);
  return past
    .map((older, at) => ({ younger: past[at - 1] ?? startTime, older }))
    .filter(
      ({ younger, older }) =>
        startTime - older > ages.exactAgeMs && younger - older > ages.exactGapMs,
    );
}

/**
 * Makes each open gap as short as an open gap can be. Two states that no step can tell apart then have the same times.
 *
 * @returns The new place of each time.
 * @throws CannotAge if a time is too far away to be recognized for sure.
 */
export function cappedTimes(ages: Ages, times: readonly number[]): readonly number[] {
  const { exactAgeMs, exactGapMs, unitMs } = ages;
  let moved = 0;
  const moves = openGaps(ages, times).map(({ younger, older }) => {
    const youngest = Math.min(startTime - exactAgeMs, younger + moved - exactGapMs);
    moved = (Math.ceil((youngest - older) / unitMs) - 1) * unitMs;
    return { older, moved };
  });
  const capped = times.map(
    (time) => time + (moves.findLast(({ older }) => time <= older)?.moved ?? 0),
  );
  if (capped.every((time) => Math.abs(time - startTime) < timeRangeMs - 2 * unitMs)) return capped;
  throw new CannotAge('a time is more than a year away');
}
