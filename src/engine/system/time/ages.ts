/**
 * How precisely states must keep the age of stored timestamps. A search starts with the least
 * precision, and starts again with more whenever a step or property turns out to need it. See
 * ADR 26.
 */
import { startTime } from '../../../protocol/clock-time.ts';
import type { Ages, Model } from '../../../protocol/model.ts';
import { timeRangeMs, type FieldTime } from '../../../protocol/stored-times.ts';

/**
 * Thrown if a step or a property can distinguish timestamps whose ages the search currently treats
 * as equal.
 */
export class AgesTooCoarse extends Error {
  /** The precision to try next. */
  readonly ages: Ages;

  constructor(ages: Ages) {
    super('The search needs more exact ages.');
    this.ages = ages;
  }
}

/**
 * Thrown if no precision of ages is enough to cover all time by moving timestamps into the past.
 * The message is the reason, as a clause.
 */
export class CannotAge extends Error {}

/**
 * The lowest precision for the ages of stored timestamps: only their order is known. Ages up to the
 * maximum drift are exact, because a clock that is behind shows such a time.
 */
export function firstAges({ time, faults }: Model): Ages {
  const { tick = 1 } = time;
  const exactAgeMs = (faults.drift?.ticks ?? 0) * tick;
  return { exactAgeMs, exactGapMs: 0, unitMs: tick, addedMs: new Map() };
}

/**
 * Runs `work` on a model whose clocks stand still while its timestamps move into the past. Repeats
 * it with more precise ages until they suffice. Undefined if no precision does.
 */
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

/**
 * Lists each timestamp, followed by the timestamps that steps compute from it by adding a duration:
 * see `Ages.addedMs`.
 */
export function withSums({ addedMs }: Ages, times: readonly FieldTime[]): readonly number[] {
  return times.flatMap(({ time, field }) => [
    time,
    ...(addedMs.get(field) ?? []).map((ms) => time + ms),
  ]);
}

/**
 * Two neighboring timestamps whose distance isn't exact: it also represents every longer distance.
 */
export interface OpenGap {
  readonly younger: number;
  readonly older: number;
}

/**
 * The inexact gaps between the present and some timestamps, youngest first. The present is always
 * `startTime`.
 */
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
 * Shortens each inexact gap between timestamps to the shortest inexact length. Two states that no
 * step can distinguish then have the same timestamps.
 *
 * @returns The new value of each timestamp.
 * @throws CannotAge if a timestamp is too far from the present to be told apart from an ordinary
 * number.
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
