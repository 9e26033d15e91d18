/**
 * Explores the states in which a number has its highest value so far. That value may be a ceiling, such as the last of
 * 12 attempts.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { manyRecords } from './ceiling.ts';
import type { Climber } from './climber.ts';
import { cheapestOf, RecordHistory, type MeasureHistory } from './record-histories.ts';
import type { LinkedRun } from './checked-runs.ts';
import { released } from './run-strategies.ts';

/**
 * The work for each number with a low ceiling: `again` to reach the ceiling with less data, `top` to explore the states
 * there.
 */
const workFor = { again: 100_000, top: 500_000 };

/** A number is skipped if its records take this many steps each on average, because its runs are too costly. */
const stepsPerRecordMax = 100;
/** Added to the work already spent at a record, so that among unexplored records the shortest run comes first. */
const baseWork = 1000;
/** A run that raises a number again may have this many times the data that the first record had. */
const dataGrowthMax = 1.5;

/** Chooses a number that has risen far, and takes short runs from the state in which that number is highest. */
export class HighestRecords {
  readonly #climber: Climber;
  readonly #revisited = new Set<MeasureHistory>();

  constructor(climber: Climber) {
    this.#climber = climber;
  }

  /**
   * Among the numbers in a chart's data that have risen far, the one whose highest record was explored least,
   * preferring short runs.
   */
  leastExplored(histories: readonly MeasureHistory[]): MeasureHistory | undefined {
    return cheapestOf(
      histories.filter(
        ({ isHigh, top, records, isDisturbed, measure }) =>
          isHigh &&
          top.run.length < stepsPerRecordMax * records.length &&
          !isDisturbed &&
          measure.source === 'data',
      ),
      (one) => (this.#workAt(one) + baseWork) * one.top.run.length,
    );
  }

  /**
   * Like {@link leastExplored}, among the numbers that have stayed below `manyRecords`. Long lists can take so much of
   * the climb's work that too few tries have failed to show such a ceiling.
   */
  leastExploredLow(histories: readonly MeasureHistory[]): MeasureHistory | undefined {
    return this.leastExplored(
      histories.filter((one) => one.top.value < manyRecords && this.#workAt(one) < workFor.top),
    );
  }

  /** Takes a short run from the highest record of a number. The run ends as soon as the number falls. */
  *stayAt(history: MeasureHistory): Pausable<void> {
    const { random, regions } = this.#climber;
    const { run: top, value } = history.top;
    const region = regions.around(top);
    const isFull = (run: LinkedRun) => history.valueOf({ ...run, disturbance: undefined }) >= value;
    const start = released(region.draw(random, isFull) ?? top);
    region.work += yield* this.#climber.wander(start, { region, goesOn: isFull });
  }

  /**
   * Like {@link stayAt}, but the first call looks for a run to the highest record in which no list fills up. A short
   * run can't work off a long list.
   */
  revisit(history: MeasureHistory): Pausable<void> {
    if (history.measure.isLength || this.#revisited.has(history)) return this.stayAt(history);
    this.#revisited.add(history);
    return this.#climbAgain(history);
  }

  /**
   * Raises a number again from its first record, with runs whose data stays small. If such a run equals the highest
   * record, it replaces that record's run, because its state is smaller.
   */
  *#climbAgain(history: MeasureHistory): Pausable<void> {
    const { runs } = this.#climber;
    const first = history.records[0]!.run;
    const sizeMax = dataGrowthMax * runs.dataSizeOf(first);
    const lean = new RecordHistory((run) =>
      runs.dataSizeOf(run) <= sizeMax ? history.valueOf(run) : -Infinity,
    );
    lean.offer(first, runs);
    while (lean.top.value < history.top.value && lean.work < workFor.again) {
      yield* this.#climber.raise(lean, 'copy');
      yield;
    }
  }

  #workAt({ top }: MeasureHistory): number {
    return this.#climber.regions.around(top.run).work;
  }
}
