/**
 * Tests whether aging is sound for the user's code, by repeating its calls with other times. Aging keeps recent ages
 * exact, and treats all long gaps between older times alike: these gaps are called open. A failed test makes the ages
 * more exact, or rules aging out. See `docs/how-it-works/11-aging.md`.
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
  /** The name of the call for users: `the step of row on "take"`. */
  readonly what: string;
  /** The data that the call gets. */
  readonly input: unknown;
  /** The process, monitor or property whose code is called. */
  readonly owner: string;
  /** Present for a predicate. A property can have several, and each needs its own tests. */
  readonly predicate?: {
    readonly index: number;
    /**
     * Whether the predicate reads more data with other times. A window of ages may then matter only for some of that
     * data.
     */
    readonly readsFurther: boolean;
    /** A constraint only cuts off states, so a search needn't last until its result changes. */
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

/** A call with the times that it gets and returns in the search. */
interface Tested extends RepeatableCall {
  readonly times: readonly FieldTime[];
  readonly split: SplitData;
}

const minuteMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 86_400_000;

/** Each open gap is made longer by one tick and by ten years. */
const farMs = 3650 * dayMs;
/**
 * In a call with new data, an open gap is made longer by each number of ticks up to this, and then by numbers that grow
 * by half.
 */
const nearTicks = 16;
const ticksForNewData = growing(multiples(1, nearTicks), 1.5, 1000);
/** The first gap between two fields gets each length up to 64 ticks. Then lengths grow by a tenth, and later they double. */
const ticksForNewFields = growing(growing(multiples(1, 64), 1.1, 1000), 2, 2 ** 22);
/** If moving only some times by years changes nothing, they are moved by each of these numbers of ticks. */
const ticksForWindows = growing([nearTicks], 2, 256);
/** Up to this many open gaps are made longer in every combination. */
const combinedGapsMax = 4;
/** A call that gets more different times probably keeps a list that grows forever. */
const timesMax = 24;
/** A call is repeated 24 years later. That is after the real dates of today, and before 2^31 seconds. */
const laterMs = 8766 * dayMs + 17 * hourMs + 47 * minuteMs + 53_000;
/** The first call of its kind is also repeated at these dates, at which a calendar would schedule something. */
const calendarMs = [
  ...multiples(5 * minuteMs, 11),
  ...multiples(hourMs, 23),
  ...multiples(dayMs, 7),
  // The first of a month.
  20 * dayMs,
  ...multiples(7919, 4),
];
/**
 * Further shifts for the first call of a kind that reads the clock. They reach each second of a minute and each minute
 * of an hour.
 */
const secondsAndMinutesMs = multiples(minuteMs + 1000, 59);
/** A result that still changes after this many ticks counts as one that changes forever. */
const thresholdTicksMax = 10_000;
/**
 * A result that changes forever may only be computed from recent times. Ages are made exact for it up to this many
 * ticks, and then aging gives up.
 */
const alwaysTicksMax = 64;
/** A chart that computes more different sums from old times probably goes on forever. */
const sumsMax = 12;

/**
 * Tests what aging assumes about each call of the user's code:
 *
 * 1. At another date, with all times shifted, the result is the shifted result.
 * 2. With open gaps made longer, the result is the same, with its times moved alike.
 * 3. Each time that the call makes is recent, so that its place among the other times is exact.
 *
 * Test 2 finds thresholds, also on several gaps at once. It finds a short and distant window of one time's ages only if zones have reported its ends.
 */
export class AgeTests {
  /** The number of calls that were repeated. One with many times counts as several. */
  count = 0;
  /** The longest time after which a call takes another branch. A search that ends earlier can't see that branch. */
  longest: Wait | undefined;
  readonly #model: Model;
  readonly #tick: number;
  /** The kinds of calls that were tested thoroughly. */
  readonly #swept = new Set<string>();
  /** For each pattern of a call, the lengths of the open gaps with which it was last tested. */
  readonly #shortest = new Map<string, readonly number[]>();
  /** For each kind of call and order of its times, the indices of the moves that cross a threshold: see `#testThresholds`. */
  readonly #crossing = new Map<string, readonly number[]>();
  #isBetweenFound = false;
  /**
   * Counts the calls, so that the later calls of a kind alternate between two dates: one unit later, and `laterMs`
   * later.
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

  /** Repeats a call later with the same stored times, and with each gap between them made longer. */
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
      // Data such as a duration never stops changing. Then only the branch counts, which comes first in a shape.
      const ticks =
        endOfWait((at) => JSON.stringify(shapeAt(at), asText), first) ??
        endOfWait((at) => shapeAt(at)[1], first);
      if (ticks !== undefined) this.longest = { what: call.what, ticks };
    }
  }

  /**
   * Looks for a window between the thresholds of two times, as when a lease has expired for its server and is still valid for
   * its holder. An open gap moves both times together, so the window may be one tick among hundreds. Moving only some of the
   * times shows where the first threshold is.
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
      // With data such as a duration, only the branch counts.
      const isSteady = areSameItems(last, shapeAt(beyond + 1));
      const isCrossed = (shape: SplitData['shape']) =>
        isSteady ? areSameItems(shape, last) : shape[1] === last[1];
      if (isCrossed(call.split.shape)) return false;
      const units = leastUpTo(beyond, (count) => isCrossed(shapeAt(count)));
      // The threshold concerns a gap if it comes sooner when that gap is longer.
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

  /** Makes each gap longer while others are long, too. */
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
   * Whether a call needs its own tests. It doesn't if a call with the same result and no longer open gaps has passed them.
   *
   * @param pattern - The same for calls that differ only in the lengths of their open gaps, and whose results differ alike.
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

  /** Makes the present later by half a tick, and likewise each distance between two times. */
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
      // A test for equal times, as in a compare-and-set, fails on both sides. That isn't a matter of ticks.
      return !areSameItems(later, call.split.shape) && !areSameItems(later, shapeAfter(-halfMs));
    });
    if (differs) this.#reportHalfTick();
  }

  /** Looks for a window between two lengths of a gap that give the same result. No state has these lengths. */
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
      // A chart that rounds to seconds is the same again after a whole number of them.
      const secondsMs = multiples(unitMs, 1000).find((one) => one % 1000 === 0);
      if (secondsMs !== undefined && secondsMs !== unitMs)
        throw new AgesTooCoarse({ ...ages, unitMs: secondsMs });
      throw new CannotAge(`${call.what} depends on the date itself`);
    }
  }

  /** Makes a gap longer by each of these numbers of ticks, and by years. */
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
   * The error for a time in a result whose place isn't exact.
   *
   * @param made - Its index among the times of the result and their sums.
   * @param gap - The gap on which it depends, if that is known.
   */
  #forMadeTime(ages: Ages, call: Tested, made: number, gap?: OpenGap): Error {
    const { unitMs, exactGapMs } = ages;
    const time = withSums(ages, call.split.times)[made]!;
    // The source is the oldest time that takes this one along when it moves.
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
   * The error that makes a gap exact. The precision at most doubles: the protocol may never have the longer gap.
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

  /** Whether a time can be that of a clock, or of a request that is being answered. Only the choice of what to make exact depends on it. */
  #isRecent(time: number): boolean {
    const {
      time: { delayMax = 0 },
      faults,
    } = this.#model;
    return startTime - time <= (2 * delayMax + (faults.drift?.ticks ?? 0)) * this.#tick;
  }
}

/**
 * The ages with another exact gap. A time that a step makes must stay further from the capped times than an exact gap,
 * so the exact ages grow by the same amount.
 */
function withExactGap(ages: Ages, exactGapMs: number): Ages {
  return { ...ages, exactGapMs, exactAgeMs: ages.exactAgeMs + exactGapMs - ages.exactGapMs };
}

/** Whether a result is another one with its times changed. */
function isMoved(before: SplitData, after: SplitData, retime: Retime): boolean {
  return (
    areSameItems(before.shape, after.shape) &&
    before.times.every(({ time }, at) => after.times[at]?.time === retime(time))
  );
}

/** The different times that a call gets, with that of its clock, the oldest first. */
function sortedTimes({ times, now }: Tested): readonly number[] {
  const all = [...times.map(({ time }) => time), ...(now === undefined ? [] : [now])];
  return [...new Set(all)].sort((one, other) => one - other);
}

/** The numbers of units by which a gap must grow until two times on its sides are at or just beyond a known threshold. */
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

/** A way to move some times into the past (-1) or the future (1). */
interface PartialMove {
  readonly sign: -1 | 1;
  readonly isMoved: (time: number) => boolean;
}

/** The moves that make each exact gap longer, and those that take a single time away from the open gaps. */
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

/** The least positive integer that passes a test, if all higher ones pass, too. Small results take few calls. */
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

/** The lists of two or more gaps, the short ones first. Of many gaps, only the pairs, all but one, and all. */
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

/** A call in which some gaps are months longer, with the result that it should have, and the new place of each time. */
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

/** Each field behind a gap, with the present and with each field in front of the gap. */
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

/** Moves a time and all older ones into the past. */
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
