/**
 * Tests whether aging is sound for the user's code, by repeating its calls with other times. In
 * aging, the clock stands still and stored timestamps move into the past. It keeps recent ages
 * exact, and treats all long gaps between older times alike: these gaps are called open. A failed
 * test makes the ages more exact, or rules aging out. See `docs/how-it-works/11-aging.md`.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { startTime } from '../../../protocol/clock-time.ts';
import type { Ages, Model } from '../../../protocol/model.ts';
import { areSameItems } from '../../../protocol/plain-data.ts';
import {
  splitTimes,
  timeRangeMs,
  type FieldTime,
  type Retime,
  type SplitData,
} from '../../../protocol/stored-times.ts';
import { AgesTooCoarse, CannotAge, cappedTimes, openGaps, withSums, type OpenGap } from './ages.ts';
import { endOfWait, type Wait } from './clock-reads.ts';

/** A call of the user's code that can be repeated with other times. */
export interface RepeatableCall {
  /** A description of the call for error messages, such as `the step of row on "take"`. */
  readonly what: string;
  /** The data that the call gets. */
  readonly input: unknown;
  /** The process, monitor or property whose code is called. */
  readonly owner: string;
  /** Present for a predicate. A property can have several, and each needs its own tests. */
  readonly predicate?: {
    readonly index: number;
    /**
     * Whether the predicate reads more data when the timestamps are changed. A range of ages may
     * then affect its result only for some values of that data.
     */
    readonly readsFurther: boolean;
    /**
     * Whether the predicate is a constraint. A constraint only cuts off states, so a search needn't
     * run long enough for its result to change.
     */
    readonly isConstraint: boolean;
  };
  /** What the clock shows, if the call reads it. */
  readonly now?: number | undefined;
  /** The result of the call in the search, if the caller has it. */
  readonly result?: CallResult | undefined;
  /**
   * Repeats the call with other times.
   *
   * @param stored - Changes the times in the state.
   * @param fresh - Changes the clock, and the times in the event.
   */
  readonly run: (stored: Retime, fresh: Retime) => CallResult;
}

/** What a call returns. */
export interface CallResult {
  readonly data: unknown;
  /** A text that identifies the branch that the code has taken. */
  readonly branch?: string;
}

/** A call, with the timestamps in its input and its result from the search. */
interface Tested extends RepeatableCall {
  readonly times: readonly FieldTime[];
  readonly split: SplitData;
}

const minuteMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 86_400_000;

/** The largest amount by which the tests lengthen a gap between timestamps: ten years. */
const farMs = 3650 * dayMs;
/**
 * For a call with new data, the tests lengthen a gap between timestamps by each number of ticks up
 * to this one, and then by amounts that grow by 50% each.
 */
const nearTicks = 16;
const ticksForNewData = growing(multiples(1, nearTicks), 1.5, 1000);
/**
 * The ticks by which the tests lengthen a gap between two fields that they see for the first time:
 * each number up to 64, then amounts that grow by 10%, and from 1,000 on amounts that double.
 */
const ticksForNewFields = growing(growing(multiples(1, 64), 1.1, 1000), 2, 2 ** 22);
/**
 * The ticks by which the tests move a subset of the timestamps if moving it by years changes
 * nothing. They can reveal a range of ages with another result.
 */
const ticksForWindows = growing([nearTicks], 2, 256);
/**
 * If a call has at most this many inexact gaps between its timestamps, the tests lengthen every
 * combination of them.
 */
const combinedGapsMax = 4;
/**
 * The maximum number of distinct timestamps in a call's input. A call with more probably keeps a
 * list that grows forever.
 */
const timesMax = 24;
/**
 * The shift for repeating a call at another date: about 24 years. The resulting date is after
 * today's, and before 2^31 seconds since 1970.
 */
const laterMs = 8766 * dayMs + 17 * hourMs + 47 * minuteMs + 53_000;
/**
 * More shifts for the first call of each kind. They reach dates at which a calendar would schedule
 * something, such as a full hour.
 */
const calendarMs = [
  ...multiples(5 * minuteMs, 11),
  ...multiples(hourMs, 23),
  ...multiples(dayMs, 7),
  // This shift reaches the first day of a month.
  20 * dayMs,
  ...multiples(7919, 4),
];
/**
 * Further shifts for the first call of a kind that reads the clock. They reach each second of a
 * minute and each minute of an hour.
 */
const secondsAndMinutesMs = multiples(minuteMs + 1000, 59);
/** A result that still changes after this many ticks counts as one that changes forever. */
const thresholdTicksMax = 10_000;
/**
 * If a result never stops changing as a timestamp gets older, ages are made exact up to this many
 * ticks, in case the search only has recent timestamps there. Beyond that, the attempt to cover all
 * time gives up.
 */
const alwaysTicksMax = 64;
/**
 * The maximum number of distinct durations that a chart may add to old timestamps. A chart with
 * more probably never stops producing new ones.
 */
const sumsMax = 12;

/**
 * Tests the assumptions about each call of the user's code that let a search keep the clock still
 * and move timestamps into the past (aging):
 *
 * 1. If all timestamps and the clock are shifted to another date, the result is shifted likewise.
 * 2. If the inexact ("open") gaps between timestamps get longer, the result is the same, with its
 * timestamps moved likewise.
 * 3. Each timestamp that the call computes is recent, so that its position among the others is
 * exact.
 *
 * Test 2 finds thresholds, also on several gaps at once. It finds a short and distant range of ages
 * only if the zone search has reported the ends of that range.
 */
export class AgeTests {
  /**
   * The number of repeated calls, as a measure of work. A call with many timestamps counts as
   * several.
   */
  count = 0;
  /**
   * The longest time after which a call takes another branch. A search that ends earlier can't see
   * that branch.
   */
  longest: Wait | undefined;
  readonly #model: Model;
  readonly #tick: number;
  /** The kinds of calls that were tested thoroughly. */
  readonly #swept = new Set<string>();
  /**
   * For each group of calls that differ only in the gaps between their timestamps, the gap lengths
   * with which it was last tested.
   */
  readonly #shortest = new Map<string, readonly number[]>();
  /**
   * For each kind of call and order of its timestamps, the indices of the `partialMoves` that
   * change its result: see `#testThresholds`.
   */
  readonly #crossing = new Map<string, readonly number[]>();
  #isBetweenFound = false;
  /**
   * Counts the calls, so that the later calls of a kind alternate between two dates: one unit
   * later, and `laterMs` later.
   */
  #turn = 0;

  constructor(model: Model) {
    this.#model = model;
    this.#tick = model.time.tick ?? 1;
  }

  /** @throws AgesTooCoarse or CannotAge if the call fails a test. */
  verify(call: RepeatableCall): void {
    const { times, shape } = splitTimes(call.input);
    const { data, branch } = call.result ?? call.run(unchanged, unchanged);
    const tested = Object.assign({ times, split: splitTimes([branch, data]) }, call);
    if (call.now === undefined && times.length + tested.split.times.length === 0) return;
    const { ages, skipsWaits = false } = this.#model.clocks!;
    const kind = `${call.what} ${call.predicate?.index} ${branch}`;
    const context = `${kind} ${JSON.stringify(shape, asText)}`;
    const mayWait = !skipsWaits && branch !== undefined && call.predicate?.isConstraint !== true;
    if (mayWait && this.#isFirst(`${context} ${sortedTimes(tested).length}`))
      this.#noteWaits(tested);
    if (ages === undefined) this.#testHalfTick(tested);
    else this.#testAges(ages, tested, kind, context);
  }

  /**
   * @param kind - The same for calls that run the same code and take the same branch.
   * @param context - The same for calls of one kind that differ only in their times.
   */
  #testAges(ages: Ages, tested: Tested, kind: string, context: string): void {
    const { times, now, what, owner, predicate } = tested;
    const known = withSums(ages, times);
    const made = withSums(ages, tested.split.times);
    const gaps = openGaps(ages, known);
    const inexact = made.findIndex(
      (time) => startTime - time > ages.exactAgeMs - ages.exactGapMs && !known.includes(time),
    );
    if (gaps.length > 0 && inexact < 0) {
      const parts = [
        owner,
        context,
        now,
        tested.split.shape,
        cappedTimes(ages, [...known, ...made]),
      ];
      if (!this.#isShortest(JSON.stringify(parts, asText), gaps)) return;
    }
    if (new Set(known).size > timesMax)
      throw new CannotAge(`${what} gets more than ${timesMax} different times`);
    this.#testHalfTick(tested);
    this.#testDates(ages, tested, `${kind} ${now !== undefined && gaps.length > 0}`);
    if (inexact >= 0) throw this.#forMadeTime(ages, tested, inexact);
    for (const gap of gaps) {
      const isNewFor = (start: string) =>
        pairsAcross(times, gap).filter((pair) => this.#isFirst(`${start} ${pair}`)).length > 0;
      const isDataNew = isNewFor(context);
      const isNew = isNewFor(kind) || (isDataNew && predicate?.readsFurther === true);
      this.#testGap(ages, tested, gap, [
        ...(isNew ? ticksForNewFields : isDataNew ? ticksForNewData : [1]),
        ...(isNew || isDataNew ? unitsToThresholds(ages, tested, gap) : []),
      ]);
      if (isNew) this.#testHalfTicksOf(tested, gap);
    }
    if (gaps.length > 1) this.#testGapsTogether(ages, tested, gaps, kind);
    if (gaps.length > 0) this.#testThresholds(ages, tested, gaps, context);
  }

  /**
   * Finds how long it takes until a call's result stops changing, and records the longest such
   * wait. It repeats the call with a later clock, and with each gap between its timestamps made
   * longer.
   */
  #noteWaits(call: Tested): void {
    const stretches = sortedTimes(call)
      .slice(0, -1)
      .map((older) => (ms: number) => this.#resultOf(call, -ms, stretching(older, ms)));
    const later = (ms: number) => this.#resultOf(call, ms, unchanged, (time) => time + ms);
    for (const resultAfter of [later, ...stretches]) {
      const shapes = new Map([[0, call.split.shape]]);
      const shapeAt = (ticks: number) =>
        shapes.getOrInsertComputed(ticks, () => resultAfter(ticks * this.#tick).shape);
      const first = this.longest?.ticks ?? 0;
      // Data such as a computed duration never stops changing. In that case, only compare the
      // branch that the code takes, which is at the start of the shape.
      const ticks =
        endOfWait((at) => JSON.stringify(shapeAt(at), asText), first) ??
        endOfWait((at) => shapeAt(at)[1], first);
      if (ticks !== undefined) this.longest = { what: call.what, ticks };
    }
  }

  /**
   * Looks for a short period between the thresholds of two timestamps, as when a lease has expired
   * for its server but is still valid for its holder. Lengthening a gap moves both timestamps
   * together, so the period may be one tick among hundreds. Moving only some of the timestamps
   * shows where the first threshold is.
   */
  #testThresholds(ages: Ages, call: Tested, gaps: readonly OpenGap[], context: string): void {
    const { unitMs } = ages;
    const sorted = sortedTimes(call);
    if (sorted.length < 3) return;
    const moves = partialMoves(sorted, gaps);
    const crosses = (index: number) => {
      const shapeAt = (units: number, gap?: OpenGap) => {
        const { sign, isMoved } = moves[index]!;
        const ms = sign * units * unitMs;
        const stretch = gap === undefined ? unchanged : stretching(gap.older, unitMs);
        return this.#resultOf(call, ms, (time) => stretch(time) + (isMoved(time) ? ms : 0)).shape;
      };
      const beyond = [Math.ceil(farMs / unitMs), ...ticksForWindows].find(
        (count) => !areSameItems(shapeAt(count), call.split.shape),
      );
      if (beyond === undefined) return false;
      const last = shapeAt(beyond);
      // If the result's data never stops changing, as with a computed duration, only compare the
      // branch that the code takes.
      const isSteady = areSameItems(last, shapeAt(beyond + 1));
      const isCrossed = (shape: SplitData['shape']) =>
        isSteady ? areSameItems(shape, last) : shape[1] === last[1];
      if (isCrossed(call.split.shape)) return false;
      const units = leastUpTo(beyond, (count) => isCrossed(shapeAt(count)));
      // A threshold depends on a gap if lengthening that gap makes the call reach the threshold
      // sooner.
      const concerned = gaps.filter((gap) => isCrossed(shapeAt(units - 1, gap)));
      for (const gap of concerned) this.#testGap(ages, call, gap, [units]);
      return concerned.length > 0;
    };
    const order = [
      ...call.times.map(({ time }) => time),
      call.now ?? 0,
      ...gaps.map(({ older }) => older),
    ];
    const key = `${context} ${order.map((time) => sorted.indexOf(time)).join()} ${moves.length}`;
    this.#crossing.set(key, (this.#crossing.get(key) ?? [...moves.keys()]).filter(crosses));
  }

  /** Lengthens each gap between timestamps while other gaps are long, too. */
  #testGapsTogether(ages: Ages, call: Tested, gaps: readonly OpenGap[], kind: string): void {
    const test = (gap: OpenGap, others: readonly OpenGap[], ticks: readonly number[]) => {
      const { longer, moved } = withLongGaps(call, others, ages.unitMs);
      this.#testGap(ages, longer, { younger: moved(gap.younger), older: moved(gap.older) }, ticks);
    };
    for (const [gap, ...others] of combinationsOf(gaps)) test(gap!, others, []);
    const order = gaps.map(({ older }) => call.times.find(({ time }) => time === older)?.field);
    if (!this.#isFirst(`${kind} ${order.join()}`)) return;
    for (const gap of gaps) test(gap, without(gaps, gap), ticksForNewData);
  }

  /**
   * Whether a call needs its own tests. It doesn't if a similar call has passed them whose gaps
   * between timestamps were all as short or shorter.
   *
   * @param pattern - The same for calls that differ only in the lengths of their open gaps, and
   * whose results differ alike.
   */
  #isShortest(pattern: string, gaps: readonly OpenGap[]): boolean {
    const lengths = gaps.map(({ younger, older }) => younger - older);
    if (this.#shortest.get(pattern)?.every((length, at) => length <= lengths[at]!) === true)
      return false;
    this.#shortest.set(pattern, lengths);
    return true;
  }

  #resultOf({ run, times }: Tested, movedMs: number, stored: Retime, fresh = stored): SplitData {
    this.count += 1 + times.length / 4;
    try {
      const { data, branch } = run(stored, fresh);
      return splitTimes([branch, data], movedMs);
    } catch (error) {
      // The search reports the error if the protocol gets there.
      if (error instanceof FaultlineError) return { shape: [], times: [] };
      throw error;
    }
  }

  #isFirst(kind: string): boolean {
    return this.#swept.size < this.#swept.add(kind).size;
  }

  /** Whether the tests still look for a call that gives another result half a tick later. */
  get #seeksHalfTick(): boolean {
    const { onBetweenTicks } = this.#model.clocks!;
    return onBetweenTicks !== undefined && !this.#isBetweenFound && this.#tick >= 2;
  }

  /**
   * Tests whether half a tick changes a call's result: once with a later clock, and once for each
   * gap between two timestamps.
   */
  #testHalfTick(call: Tested): void {
    if (!this.#seeksHalfTick) return;
    const halfMs = Math.floor(this.#tick / 2);
    const [, ...earlier] = [...new Set(call.times.map(({ time }) => time))].sort(
      (one, other) => other - one,
    );
    const shapesAfter = [
      (ms: number) => this.#resultOf(call, 0, unchanged, (time) => time + ms).shape,
      ...earlier.map(
        (older) => (ms: number) => this.#resultOf(call, 0, stretching(older, ms)).shape,
      ),
    ];
    const differs = shapesAfter.some((shapeAfter) => {
      const later = shapeAfter(halfMs);
      // A test for equal timestamps, as in a compare-and-set, changes in the same way in both
      // directions. Shorter ticks wouldn't reveal anything new there.
      return !areSameItems(later, call.split.shape) && !areSameItems(later, shapeAfter(-halfMs));
    });
    if (differs) this.#reportHalfTick();
  }

  /**
   * Lengthens a gap between timestamps by one and a half ticks, two and a half, and so on. That
   * finds results that only occur between two ticks, where the search has no state.
   */
  #testHalfTicksOf(call: Tested, { older }: OpenGap): void {
    const differs = (ms: number) => {
      const stretch = stretching(older, ms + Math.floor(this.#tick / 2));
      return !areSameItems(this.#resultOf(call, 0, stretch).shape, call.split.shape);
    };
    if (this.#seeksHalfTick && multiples(this.#tick, 2 * nearTicks).some(differs))
      this.#reportHalfTick();
  }

  #reportHalfTick(): void {
    this.#isBetweenFound = true;
    this.#model.clocks!.onBetweenTicks!();
  }

  #testDates(ages: Ages, call: Tested, kind: string): void {
    const { unitMs } = ages;
    this.#turn += 1;
    const ofClock =
      call.now === undefined ? [] : [...multiples(unitMs, nearTicks), ...secondsAndMinutesMs];
    const dates = this.#isFirst(kind)
      ? [unitMs, laterMs, -unitMs, ...calendarMs, ...ofClock]
      : [this.#turn % 2 === 0 ? unitMs : laterMs];
    for (const ms of inUnits(dates, unitMs)) {
      const shift: Retime = (time) => time + ms;
      if (isMoved(call.split, this.#resultOf(call, ms, shift), shift)) continue;
      // A chart that rounds to seconds behaves the same after a shift by whole seconds, so try
      // again with that unit.
      const secondsMs = multiples(unitMs, 1000).find((one) => one % 1000 === 0);
      if (secondsMs !== undefined && secondsMs !== unitMs)
        throw new AgesTooCoarse({ ...ages, unitMs: secondsMs });
      throw new CannotAge(`${call.what} depends on the date itself`);
    }
  }

  /**
   * Lengthens a gap between timestamps by each of these numbers of ticks and by ten years, and
   * throws if the call's result changes.
   */
  #testGap(ages: Ages, call: Tested, gap: OpenGap, ticks: readonly number[]): void {
    const lengths = ticks.map((count) => count * ages.unitMs).filter((ms) => ms < farMs);
    for (const ms of inUnits([...lengths, farMs], ages.unitMs)) {
      const stretch = stretching(gap.older, ms);
      const result = this.#resultOf(call, -ms, stretch);
      if (isMoved(call.split, result, stretch)) continue;
      if (!areSameItems(result.shape, call.split.shape))
        throw this.#forThreshold(ages, call, gap, ms);
      const expected = withSums(ages, call.split.times).map(stretch);
      const made = withSums(ages, result.times).findIndex((time, at) => time !== expected[at]);
      throw this.#forMadeTime(ages, call, made, gap);
    }
  }

  /** The error for a call whose result changes if a gap gets longer by `changedMs`. */
  #forThreshold(ages: Ages, call: Tested, gap: OpenGap, changedMs: number): Error {
    const shapeAt = (ms: number) => this.#resultOf(call, -ms, stretching(gap.older, ms)).shape;
    const [longMs] = inUnits(
      [Math.min(thresholdTicksMax * this.#tick, farMs / 2)],
      ages.unitMs,
    ) as [number];
    const last = shapeAt(longMs);
    if (changedMs > longMs || !areSameItems(last, shapeAt(2 * longMs)))
      return this.#widened(ages, call, gap, Infinity);
    const lengths = [
      ...multiples(ages.unitMs, nearTicks + Math.ceil(ages.exactAgeMs / ages.unitMs)),
      changedMs,
    ];
    const differing = lengths.filter((ms) => !areSameItems(shapeAt(ms), last));
    return this.#widened(ages, call, gap, Math.max(0, ...differing));
  }

  /**
   * The error for a call that computes a timestamp whose position among the others isn't exact.
   *
   * @param made - The index of that timestamp in the `withSums` list of the result.
   * @param gap - The gap on which the timestamp depends, if that is known.
   */
  #forMadeTime(ages: Ages, call: Tested, made: number, gap?: OpenGap): Error {
    const { unitMs, exactGapMs } = ages;
    const time = withSums(ages, call.split.times)[made]!;
    // Find the input from which the timestamp was computed: the oldest one whose shift also shifts
    // the result.
    const source = call.times
      .map((one) => one.time)
      .sort((one, other) => one - other)
      .find((one) => {
        const result = this.#resultOf(call, 0, stretching(one, unitMs));
        return withSums(ages, result.times)[made] === time - unitMs;
      });
    const isNew = (field: string) => ages.addedMs.get(field)?.includes(time - source!) !== true;
    const fields = call.times.flatMap((one) =>
      one.time === source && isNew(one.field) ? one.field : [],
    );
    if (source === undefined || source === time || this.#isRecent(source) || fields.length === 0) {
      if (gap !== undefined) return this.#widened(ages, call, gap, Infinity);
      if (source === undefined || this.#isRecent(source))
        return new AgesTooCoarse({ ...ages, exactAgeMs: startTime - time + exactGapMs });
      return this.#alwaysMatters(call);
    }
    const addedMs = new Map(ages.addedMs);
    for (const field of new Set(fields))
      addedMs.set(field, [...(addedMs.get(field) ?? []), time - source]);
    if ([...addedMs.values()].flat().length > sumsMax) return this.#alwaysMatters(call);
    return new AgesTooCoarse(
      withExactGap({ ...ages, addedMs }, Math.max(exactGapMs, Math.abs(time - source))),
    );
  }

  /**
   * The error that restarts the search with a longer exact range for a gap. The range at most
   * doubles, because the protocol may never reach the longer gap.
   *
   * @param longerMs - The result no longer changes once the gap has grown by more than this.
   */
  #widened(ages: Ages, call: Tested, { younger, older }: OpenGap, longerMs: number): Error {
    const isAge = this.#isRecent(younger);
    const exactMs = isAge ? ages.exactAgeMs : ages.exactGapMs;
    if (longerMs === Infinity && exactMs >= alwaysTicksMax * this.#tick)
      return this.#alwaysMatters(call);
    const nextMs = Math.min(
      (isAge ? startTime : younger) - older + longerMs,
      Math.max(2 * exactMs, exactMs + ages.unitMs),
    );
    return new AgesTooCoarse(isAge ? { ...ages, exactAgeMs: nextMs } : withExactGap(ages, nextMs));
  }

  #alwaysMatters({ what }: RepeatableCall): Error {
    return new CannotAge(`${what} tells very old times apart`);
  }

  /**
   * Whether a timestamp is recent enough to come from a clock or from a request that is still being
   * answered. This only decides whether to extend the exact ages or the exact gaps.
   */
  #isRecent(time: number): boolean {
    const {
      time: { delayMax = 0 },
      faults,
    } = this.#model;
    return startTime - time <= (2 * delayMax + (faults.drift?.ticks ?? 0)) * this.#tick;
  }
}

/**
 * Changes `exactGapMs`, and `exactAgeMs` by the same amount. A timestamp that a step computes must
 * stay more than one exact gap away from the capped timestamps.
 */
function withExactGap(ages: Ages, exactGapMs: number): Ages {
  return { ...ages, exactGapMs, exactAgeMs: ages.exactAgeMs + exactGapMs - ages.exactGapMs };
}

/** Whether the result `after` equals `before` with `retime` applied to its timestamps. */
function isMoved(before: SplitData, after: SplitData, retime: Retime): boolean {
  return (
    areSameItems(before.shape, after.shape) &&
    before.times.every(({ time }, at) => after.times[at]?.time === retime(time))
  );
}

/** The distinct timestamps in a call's input, including the time on its clock, oldest first. */
function sortedTimes({ times, now }: Tested): readonly number[] {
  const all = [...times.map(({ time }) => time), ...(now === undefined ? [] : [now])];
  return [...new Set(all)].sort((one, other) => one - other);
}

/**
 * The numbers of units by which a gap must grow so that the distance between two timestamps on
 * either side of it reaches, or just exceeds, a known threshold.
 */
function unitsToThresholds(
  { thresholdsMs = [], unitMs }: Ages,
  call: Tested,
  { older }: OpenGap,
): readonly number[] {
  const times = sortedTimes(call);
  const distances = times.flatMap((one) =>
    times.flatMap((other) => (one > older && other <= older ? one - other : [])),
  );
  return thresholdsMs
    .flatMap((ms) => distances.map((distance) => Math.floor((ms - distance) / unitMs)))
    .flatMap((count) => [count, count + 1])
    .filter((count) => count > 0);
}

/** A shift of some timestamps into the past (-1) or the future (1). */
interface PartialMove {
  readonly sign: -1 | 1;
  readonly isMoved: (time: number) => boolean;
}

/**
 * The shifts of only some timestamps: one that lengthens each exact gap, and one that moves each
 * single timestamp away from the inexact gaps.
 */
function partialMoves(sorted: readonly number[], gaps: readonly OpenGap[]): readonly PartialMove[] {
  const inner = sorted.slice(1, -1);
  const exact = sorted.slice(0, -1).filter((one) => !gaps.some(({ older }) => older === one));
  return [
    ...exact.map((one): PartialMove => ({ sign: -1, isMoved: (time) => time <= one })),
    ...inner.map((one): PartialMove => ({
      sign: one <= gaps[0]!.older ? -1 : 1,
      isMoved: (time) => time === one,
    })),
  ];
}

/**
 * The least positive integer that passes a test, if all higher ones pass, too. Small results take
 * few calls.
 */
function leastUpTo(max: number, passes: (count: number) => boolean): number {
  let low = 0;
  let high = max;
  while (high - low > 1) {
    const next = Math.min(2 * low + 1, Math.floor((low + high) / 2));
    if (passes(next)) high = next;
    else low = next;
  }
  return high;
}

/**
 * All subsets of two or more gaps, smallest first. With more than `combinedGapsMax` gaps: only the
 * pairs, the subsets that lack one gap, and the whole set.
 */
function combinationsOf(gaps: readonly OpenGap[]): readonly (readonly OpenGap[])[] {
  if (gaps.length > combinedGapsMax) {
    const pairs = gaps.flatMap((gap, at) => gaps.slice(at + 1).map((other) => [gap, other]));
    return [...pairs, ...gaps.map((gap) => without(gaps, gap)), gaps];
  }
  return gaps
    .reduce<OpenGap[][]>((lists, gap) => lists.flatMap((list) => [list, [...list, gap]]), [[]])
    .filter(({ length }) => length > 1)
    .sort((one, other) => one.length - other.length);
}

function without(gaps: readonly OpenGap[], gap: OpenGap): readonly OpenGap[] {
  return gaps.filter((other) => other !== gap);
}

/**
 * A variant of a call in which some gaps between timestamps are months longer, with the result that
 * it should have. `moved` maps each timestamp to its new value.
 */
function withLongGaps(
  call: Tested,
  gaps: readonly OpenGap[],
  unitMs: number,
): { readonly longer: Tested; readonly moved: Retime } {
  const [ms] = inUnits([(0.75 * timeRangeMs) / gaps.length], unitMs) as [number];
  const moved: Retime = (time) => time - ms * gaps.filter(({ older }) => time <= older).length;
  const movedAll = (times: readonly FieldTime[]) =>
    times.map(({ time, field }) => ({ time: moved(time), field }));
  const run: RepeatableCall['run'] = (stored, fresh) =>
    call.run(
      (time) => stored(moved(time)),
      (time) => fresh(moved(time)),
    );
  const split = { shape: call.split.shape, times: movedAll(call.split.times) };
  return { longer: { ...call, times: movedAll(call.times), split, run }, moved };
}

/**
 * Names for the pairs of fields on opposite sides of a gap: each older field, paired with the
 * present and with each younger field.
 */
function pairsAcross(times: readonly FieldTime[], { older }: OpenGap): readonly string[] {
  const inFront = ['', ...times.flatMap(({ time, field }) => (time > older ? field : []))];
  return times.flatMap(({ time, field }) =>
    time > older ? [] : inFront.map((other) => `${other} ${field}`),
  );
}

function asText(_: string, part: unknown): unknown {
  const isLost = part === undefined || part === Infinity || part === -Infinity;
  return isLost || typeof part === 'bigint' || typeof part === 'function'
    ? `=${String(part)}`
    : part;
}

function unchanged(time: number): number {
  return time;
}

/**
 * Returns a function that moves the timestamp `older`, and all timestamps before it, `ms` into the
 * past.
 */
function stretching(older: number, ms: number): Retime {
  return (time) => (time <= older ? time - ms : time);
}

function multiples(ms: number, count: number): number[] {
  return Array.from({ length: count }, (_, at) => (at + 1) * ms);
}

/** Continues a list with numbers that grow by a factor, until one has reached a limit. */
function growing(first: readonly number[], factor: number, limit: number): readonly number[] {
  const numbers = [...first];
  while (numbers.at(-1)! < limit) numbers.push(numbers.at(-1)! * factor);
  return numbers;
}

/** The different durations after rounding up to whole units. */
function inUnits(durations: readonly number[], unitMs: number): readonly number[] {
  return [...new Set(durations.map((ms) => Math.ceil(ms / unitMs) * unitMs))];
}
