/** Tells a number that keeps growing from one that has a ceiling, by raising the number as far as the work allows. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Climber } from './climber.ts';
import { cheapestOf, type Ladder, type MeasureLadder } from './ladders.ts';
import { sizeMax } from './runs.ts';

/** Few finite models have a number that rises this often. */
export const manyRungs = 64;
/** A high ladder that still rises shows growth once it has the rungs and the work of any of these entries. */
const enough = [
  { rungs: 1024, work: 0 },
  { rungs: manyRungs, work: 150_000 },
  { rungs: 0, work: 1_500_000 },
];
/** A ladder that shows growth is raised for at least `workMin`, and beyond 2^12 or 2^16 rungs if `workMax` and `bytesMax` allow. */
const followed = {
  workMin: 500_000,
  bytesMax: 2 ** 27,
  wide: { rungs: 5100, workMax: 2_500_000 },
  narrow: { rungs: 66_000, workMax: 14_000_000 },
};
/** A number that multiplies is about to overflow at this size. */
const hugeValue = 1e300;

/** Raises one high ladder at a time, the *leader*, until it meets a ceiling or shows growth. */
export class CeilingSearch {
  /** The ladder that shows growth. Undefined again if that ladder meets a ceiling later. */
  growing: MeasureLadder | undefined;
  readonly #climber: Climber;
  readonly #goal: typeof followed.wide;
  #leader: { readonly ladder: MeasureLadder; work: number } | undefined;
  #hasRoom = true;

  /** @param isNarrow - See `ClimbOptions`. */
  constructor(climber: Climber, isNarrow = false) {
    this.#climber = climber;
    this.#goal = followed[isNarrow ? 'narrow' : 'wide'];
  }

  /** Whether the leader has yet to show growth. */
  get isRising(): boolean {
    return this.#leader !== undefined && this.#leader.ladder !== this.growing;
  }

  /** The ladder that shows growth, or else a leader with so many rungs that it probably will. */
  get risen(): MeasureLadder | undefined {
    const { ladder } = this.#leader ?? {};
    return this.growing ?? (ladder && ladder.rungs.length >= manyRungs ? ladder : undefined);
  }

  /** Whether the leader shows growth, and should be followed further. */
  get isFollowing(): boolean {
    const { ladder, work = 0 } = this.#leader ?? {};
    if (ladder === undefined || ladder !== this.growing || ladder.isStuck) return false;
    const { rungs, workMax } = this.#goal;
    const height = ladder.rungs.length;
    const isCheap = height < rungs && work / height < workMax / rungs && this.#hasRoom;
    return ladder.failures > 0 || work < followed.workMin || isCheap;
  }

  *raiseLeader(): Pausable<void> {
    const leader = this.#leader!;
    const { ladder } = leader;
    leader.work += yield* this.#climber.raise(ladder);
    this.#hasRoom &&= this.#climber.runs.system.bytes < followed.bytesMax;
    const isEnough = enough.some(
      ({ rungs, work }) => ladder.rungs.length >= rungs && leader.work >= work,
    );
    if ((isEnough && ladder.failures === 0) || this.#overflows(ladder)) this.growing = ladder;
  }

  /** Chooses the ladder to raise next. The data of a chart comes first, because messages often grow only as copies of that data. */
  chooseLeader(ladders: readonly MeasureLadder[]): void {
    const isOpen = (one: Ladder) =>
      ((one.isHigh || one.isSlow) && !one.isStuck) || this.#overflows(one);
    const rankOf = ({ measure }: MeasureLadder) =>
      ['data', 'content', 'count'].indexOf(measure.source);
    if (this.growing && !isOpen(this.growing)) this.growing = undefined;
    if (this.#leader && !isOpen(this.#leader.ladder)) this.#leader = undefined;
    const rankMax = this.#leader ? rankOf(this.#leader.ladder) : Infinity;
    if (rankMax === 0) return;
    const ladder = cheapestOf(
      ladders.filter((one) => rankOf(one) < rankMax && isOpen(one)),
      (one) => 2 * rankOf(one) + Number(one.hasHandicap) + 1 / one.rungs.length,
    );
    if (ladder !== undefined) this.#leader = { ladder, work: 0 };
  }

  /** Gives the ladders whose rungs lie far apart another chance, with longer tries. */
  admitSlow(): void {
    const { ladders, patience } = this.#climber;
    for (const ladder of ladders.all) {
      const { isSlow, hasHandicap, measure, top, rungs } = ladder;
      if (
        isSlow ||
        hasHandicap ||
        measure.source !== 'data' ||
        top.run.length < 4 * patience * rungs.length
      )
        continue;
      ladder.isSlow = true;
      ladder.failures = 0;
    }
    this.chooseLeader(ladders.all);
  }

  #overflows({ top, rungs }: Ladder): boolean {
    return (
      rungs.length > 3 && (top.value > hugeValue || this.#climber.runs.sizeOf(top.run) > sizeMax)
    );
  }
}
