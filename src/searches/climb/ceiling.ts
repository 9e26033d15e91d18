/** Tells a number that keeps growing from one that has a ceiling, by raising the number as far as the work allows. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Climber } from './climber.ts';
import { cheapestOf, type RecordHistory, type MeasureHistory } from './record-histories.ts';
import { sizeMax } from './checked-runs.ts';

/** A number that has set this many records probably keeps growing: few finite models count so far. */
export const manyRecords = 64;
/** A number that still rises counts as growing once its records and the work spent on it reach any of these rows. */
const growthCriteria = [
  { records: 1024, work: 0 },
  { records: manyRecords, work: 150_000 },
  { records: 0, work: 1_500_000 },
];
/**
 * How far a number that counts as growing is still raised, in case it has a high ceiling such as 2^12 or 2^16. It gets
 * at least `workMin`, and more if it can reach the target number of records within `workMax` and `bytesMax`.
 */
const followed = {
  workMin: 500_000,
  bytesMax: 2 ** 27,
  wide: { records: 5100, workMax: 2_500_000 },
  narrow: { records: 66_000, workMax: 14_000_000 },
};
/** A number above this value is about to overflow, so it counts as growing even after few records. */
const hugeValue = 1e300;

/** A huge value or state only counts as growth after more than this many records. It may otherwise be a constant. */
const overflowRecordsMax = 3;
/** A number rises slowly if each record takes this many times the steps that a try usually waits for one. */
const slowFactor = 4;

/**
 * Raises one number at a time, the `leader`, until that number stops at a ceiling or counts as growing without limit.
 */
export class CeilingSearch {
  /**
   * The history of the number that seems to grow without limit. Reset to undefined if the number meets a ceiling later.
   */
  growing: MeasureHistory | undefined;
  readonly #climber: Climber;
  readonly #goal: typeof followed.wide;
  #leader: { readonly history: MeasureHistory; work: number } | undefined;
  #hasRoom = true;

  /** @param isNarrow - Whether the model has few states at each depth. Its numbers are then raised much further. */
  constructor(climber: Climber, isNarrow = false) {
    this.#climber = climber;
    this.#goal = followed[isNarrow ? 'narrow' : 'wide'];
  }

  /** Whether a number is being raised that has neither met a ceiling nor risen far enough to count as growing. */
  get isRising(): boolean {
    return this.#leader !== undefined && this.#leader.history !== this.growing;
  }

  /** The history of the number that counts as growing, or else of the number being raised if it has `manyRecords`. */
  get risen(): MeasureHistory | undefined {
    const { history } = this.#leader ?? {};
    return this.growing ?? (history && history.records.length >= manyRecords ? history : undefined);
  }

  /**
   * Whether the number being raised already counts as growing, but is cheap enough to raise further in search of a
   * ceiling.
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
   * Chooses the number to raise next. The data of a chart comes first, because messages often grow only as copies of
   * that data.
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
      // The source decides first, then whether the runs are undisturbed, then the number of records.
      (one) => 2 * rankOf(one) + Number(one.isDisturbed) + 1 / one.records.length,
    );
    if (history !== undefined) this.#leader = { history, work: 0 };
  }

  /** Allows longer tries for the numbers whose records lie many steps apart, and forgets their failed tries. */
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
