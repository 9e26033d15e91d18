/**
 * Tells a number in the states that keeps growing, such as an id, from one that stops at a maximum
 * (its *ceiling*), such as a count of retries. It does so with runs that raise the number as far as
 * the work allows.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Climber } from './climber.ts';
import { cheapestOf, type RecordHistory, type MeasureHistory } from './record-histories.ts';
import { sizeMax } from './checked-runs.ts';

/**
 * A number that has reached a new highest value this often probably keeps growing: few finite
 * models count so far.
 */
export const manyRecords = 64;
/**
 * A number that still rises counts as growing without limit once it meets one of these rows: it has
 * reached a new highest value `records` times, and `work` has been spent on raising it.
 */
const growthCriteria = [
  { records: 1024, work: 0 },
  { records: manyRecords, work: 150_000 },
  { records: 0, work: 1_500_000 },
];
/**
 * How far the climb still raises a number that seems to grow without limit, in case it stops at a
 * high maximum such as 2^12 or 2^16. The climb spends at least `workMin`, and more if the number
 * can reach a new highest value `records` times within `workMax` and `bytesMax`. `narrow` applies
 * to models with few states at each depth.
 */
const followed = {
  workMin: 500_000,
  bytesMax: 2 ** 27,
  wide: { records: 5100, workMax: 2_500_000 },
  narrow: { records: 66_000, workMax: 14_000_000 },
};
/**
 * A number above this value is about to overflow, so it counts as growing even if it has risen only
 * a few times.
 */
const hugeValue = 1e300;

/**
 * A huge number or state only counts as growth if the number has reached a new highest value more
 * than this many times. Otherwise, the number may be a huge constant.
 */
const overflowRecordsMax = 3;
/**
 * A number counts as rising slowly if each new highest value takes, on average, more steps than
 * this factor times `Climber.patience`. That is the number of steps after which a run usually gives
 * up on raising a number.
 */
const slowFactor = 4;

/**
 * Takes runs that raise one number in the states at a time, such as a count of retries, until that
 * number stops at a maximum (its *ceiling*) or counts as growing without limit.
 */
export class CeilingSearch {
  /**
   * The number that seems to grow without limit, with the runs that have raised it. Reset to
   * undefined if the number later stops at a maximum.
   */
  growing: MeasureHistory | undefined;
  readonly #climber: Climber;
  readonly #goal: typeof followed.wide;
  #leader: { readonly history: MeasureHistory; work: number } | undefined;
  #hasRoom = true;

  /**
   * @param isNarrow - Whether the model has few states at each depth. A search could then finish
   *   even if a number counts very far, so numbers are raised much further.
   */
  constructor(climber: Climber, isNarrow = false) {
    this.#climber = climber;
    this.#goal = followed[isNarrow ? 'narrow' : 'wide'];
  }

  /**
   * Whether a number is being raised that has neither stopped at a maximum nor risen far enough to
   * count as growing.
   */
  get isRising(): boolean {
    return this.#leader !== undefined && this.#leader.history !== this.growing;
  }

  /**
   * The number that counts as growing without limit, with the runs that have raised it. If there is
   * none, the number that is being raised, provided that it has reached a new highest value
   * `manyRecords` times.
   */
  get risen(): MeasureHistory | undefined {
    const { history } = this.#leader ?? {};
    return this.growing ?? (history && history.records.length >= manyRecords ? history : undefined);
  }

  /**
   * Whether the number being raised already counts as growing, but is cheap enough to raise further
   * to see whether it stops at a high maximum.
   */
  get isFollowing(): boolean {
    const { history, work = 0 } = this.#leader ?? {};
    if (history === undefined || history !== this.growing || history.isStuck) return false;
    const { records, workMax } = this.#goal;
    const height = history.records.length;
    const isCheap = height < records && work / height < workMax / records && this.#hasRoom;
    return history.failures > 0 || work < followed.workMin || isCheap;
  }

  *raiseLeader(): Pausable<void> {
    const leader = this.#leader!;
    const { history } = leader;
    leader.work += yield* this.#climber.raise(history);
    this.#hasRoom &&= this.#climber.runs.system.bytes < followed.bytesMax;
    const isEnough = growthCriteria.some(
      ({ records, work }) => history.records.length >= records && leader.work >= work,
    );
    if ((isEnough && history.failures === 0) || this.#overflows(history)) this.growing = history;
  }

  /**
   * Chooses the number to raise next. Numbers in a chart's context come before those in messages,
   * because messages often grow only as copies of that data.
   */
  chooseLeader(histories: readonly MeasureHistory[]): void {
    const isOpen = (one: RecordHistory) =>
      ((one.isHigh || one.isSlow) && !one.isStuck) || this.#overflows(one);
    const rankOf = ({ measure }: MeasureHistory) =>
      ['data', 'content', 'count'].indexOf(measure.source);
    if (this.growing && !isOpen(this.growing)) this.growing = undefined;
    if (this.#leader && !isOpen(this.#leader.history)) this.#leader = undefined;
    const rankMax = this.#leader ? rankOf(this.#leader.history) : Infinity;
    if (rankMax === 0) return;
    const history = cheapestOf(
      histories.filter((one) => rankOf(one) < rankMax && isOpen(one)),
      // Prefer numbers in a chart's data to those in messages, then runs without faults or
      // held-back steps, then the number that has risen most often.
      (one) => 2 * rankOf(one) + Number(one.isDisturbed) + 1 / one.records.length,
    );
    if (history !== undefined) this.#leader = { history, work: 0 };
  }

  /**
   * Finds the numbers that rise only once in many steps, such as a count of finished jobs. Allows
   * longer runs to raise them, and resets their counts of failed attempts.
   */
  admitSlow(): void {
    const { histories, patience } = this.#climber;
    for (const history of histories.all) {
      const { isSlow, isDisturbed, measure, top, records } = history;
      if (
        isSlow ||
        isDisturbed ||
        measure.source !== 'data' ||
        top.run.length < slowFactor * patience * records.length
      )
        continue;
      history.isSlow = true;
      history.failures = 0;
    }
    this.chooseLeader(histories.all);
  }

  #overflows({ top, records }: RecordHistory): boolean {
    return (
      records.length > overflowRecordsMax &&
      (top.value > hugeValue || this.#climber.runs.sizeOf(top.run) > sizeMax)
    );
  }
}
