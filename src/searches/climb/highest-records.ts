/**
 * Explores the states in which a number has its highest value so far. That value may be the
 * number's maximum, such as the last of 12 retries.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { manyRecords } from './ceiling.ts';
import type { Climber } from './climber.ts';
import { cheapestOf, RecordHistory, type MeasureHistory } from './record-histories.ts';
import type { LinkedRun } from './checked-runs.ts';
import { released } from './run-strategies.ts';

/**
 * The work for each number that stops at a low maximum, such as 12 retries: `again` to look for a
 * run that reaches the maximum with less data in its state, and `top` to explore the states at the
 * maximum.
 */
const workFor = { again: 100_000, top: 500_000 };

/**
 * A number is skipped if each rise takes this many steps on average, because the runs that raise it
 * are too costly.
 */
const stepsPerRecordMax = 100;
/**
 * The next number to explore is the one with the lowest (work so far + `baseWork`) × (length of the
 * run to its highest value). Without `baseWork`, all unexplored numbers would tie at 0. With
 * `baseWork`, the one with the shortest run wins.
 */
const baseWork = 1000;
/**
 * `#climbAgain` raises a number a second time, using only small states. A state counts as small if
 * it has at most this many times the data of the state in which the number first rose.
 */
const dataGrowthMax = 1.5;

/**
 * Chooses a number that has risen far, and takes short runs from the state in which that number is
 * highest.
 */
export class HighestRecords {
  readonly #climber: Climber;
  readonly #revisited = new Set<MeasureHistory>();

  constructor(climber: Climber) {
    this.#climber = climber;
  }

  /**
   * Among the numbers in a chart's data that have risen far, the one for which the states at its
   * highest value were explored least. Numbers that a short run raises are preferred.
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
   * Like {@link leastExplored}, among the numbers whose highest value is below `manyRecords`. Such
   * a number may be at its maximum without the climb knowing it, because long lists have taken most
   * of the work for raising numbers.
   */
  leastExploredLow(histories: readonly MeasureHistory[]): MeasureHistory | undefined {
    return this.leastExplored(
      histories.filter((one) => one.top.value < manyRecords && this.#workAt(one) < workFor.top),
    );
  }

  /**
   * Takes a short run from a state in which a number has its highest value so far. The run ends as
   * soon as the number falls.
   */
  *stayAt(history: MeasureHistory): Pausable<void> {
    const { random, regions } = this.#climber;
    const { run: top, value } = history.top;
    const region = regions.around(top);
    const isFull = (run: LinkedRun) => history.valueOf({ ...run, disturbance: undefined }) >= value;
    const start = released(region.draw(random, isFull) ?? top);
    region.work += yield* this.#climber.wander(start, { region, goesOn: isFull });
  }

  /**
   * Like {@link stayAt}, but the first call looks for a run that reaches the number's highest value
   * without filling any list. With a long list in the state, a short run would end before the list
   * is processed.
   */
  revisit(history: MeasureHistory): Pausable<void> {
    if (history.measure.isLength || this.#revisited.has(history)) return this.stayAt(history);
    this.#revisited.add(history);
    return this.#climbAgain(history);
  }

  /**
   * Raises a number once more from its first rise, this time only through states with little data.
   * If such a run reaches the number's highest value with a smaller state, it replaces the run that
   * is stored for that value.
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
