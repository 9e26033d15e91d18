/** The short random runs of which every task of the climb is made. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import { Random } from '../../base/random.ts';
import { RecordHistories, type RecordHistory } from './record-histories.ts';
import { Regions, type Region } from './regions.ts';
import type { LinkedRun, CheckedRuns } from './checked-runs.ts';
import { RunStrategies, type RunStrategy } from './run-strategies.ts';

/** When a short run of the climb ends, where its states are recorded, and whether it may take faults. */
interface WalkOptions {
  /** Whether the run continues. It is called after each step. */
  readonly goesOn: (run: LinkedRun) => boolean;
  /** The region that collects the run's new kinds of states. By default, the region of the start. */
  readonly region?: Region | undefined;
  /** Whether the run may take a fault that has a budget. By default it may, unless it holds steps back. */
  readonly mayUseFaultBudget?: boolean;
}

/**
 * No finite run proves "eventually always". So the climb stops following a wait once the goal has held for this many
 * steps.
 */
const quietStepsMax = 2500;

/** No single fair round, and no gap between two records of a slow number, is followed for more steps than this. */
const roundStepsMax = 10 * quietStepsMax;
/** The parts of `Climber.patience`, in steps. A long timeout counts as at most `ticksMax` ticks. */
const patienceFor = { base: 12, process: 4, tick: 4, ticksMax: 1000 };
/** The runs and searches of the climb let their caller pause after this many steps or states. */
export const stepsPerPause = 8;
/**
 * A run of `Climber.wander` gets up to `stepsMax` extra steps. A random fraction is raised to `exponent`, so most get
 * almost none.
 */
const extraSteps = { exponent: 16, stepsMax: 1000 };
/** After many failures, a try to raise a number starts up to 2 ** backExponentMax records below the highest one. */
const backExponentMax = 8;
/**
 * After failures, a try may last longer: up to `Climber.patience` more steps for every `perUsual` failed tries, of
 * which at most `countMax` count.
 */
const longerAfterFailures = { perUsual: 8, countMax: 32 };
/**
 * One try to raise a number ends after `base` new records plus `share` of the existing ones, and after at most `max`.
 */
const recordsPerTry = { base: 8, share: 1 / 4, max: 64 };
/** The chance that a try reuses the strategy that has raised its number fastest. */
const bestStrategyChance = 0.75;
/**
 * A random fraction selects a new strategy: below `repeatingBelow` it repeats recent steps, below `faultlessBelow` it
 * takes random steps without faults, and otherwise each step is a fault with `faultChance`.
 */
const newStrategies = { repeatingBelow: 0.5, faultlessBelow: 0.9, faultChance: 0.4 };

/**
 * Takes the short runs of a climb, and notes their records and their new kinds of states. Each method returns its work.
 */
export class Climber {
  readonly runs: CheckedRuns;
  readonly random = new Random(0);
  readonly strategies: RunStrategies;
  readonly histories: RecordHistories;
  readonly regions: Regions;
  /** The runs without a step, in the order of the initial states. */
  readonly starts: readonly (LinkedRun | undefined)[];

  constructor(runs: CheckedRuns) {
    this.runs = runs;
    this.strategies = new RunStrategies(runs, this.random);
    this.histories = new RecordHistories(runs);
    this.regions = new Regions(runs, this.random);
    this.starts = runs.starts();
    // Pass the index as the kind of state, so that initial states that differ only in a number are all kept.
    for (const [index, run] of this.starts.entries())
      if (run?.isOutside === false) this.regions.start.add(run, index);
  }

  /**
   * The number of steps that a try waits for a new record before it gives up. It grows with the processes and timeouts.
   */
  get patience(): number {
    const { stateSlots } = this.runs.system;
    const ticks = Math.min(longestWaitIn(stateSlots)?.ticks ?? 0, patienceFor.ticksMax);
    const forProcesses = patienceFor.process * stateSlots.processes.length;
    const forTicks = Math.ceil(patienceFor.tick * ticks * this.strategies.stepsPerTick);
    return patienceFor.base + forProcesses + forTicks;
  }

  *walk(start: LinkedRun, strategy: RunStrategy, options: WalkOptions): Pausable<number> {
    const { runs, regions } = this;
    const {
      goesOn,
      region = regions.start,
      mayUseFaultBudget = !start.disturbance?.isHeld,
    } = options;
    let work = 0;
    let before = runs.work;
    for (let run: LinkedRun | undefined = start; ;) {
      const steps = this.strategies.stepsFor(run, strategy);
      if (!run.isOutside) regions.note(run, steps);
      run = this.strategies.step(run, steps, strategy, mayUseFaultBudget);
      if (run?.isOutside === false) {
        this.histories.note(run);
        if (!run.disturbance?.isHeld) regions.add(region, run);
      }
      if (run === undefined || !goesOn(run)) return work + runs.work - before;
      if (run.length % stepsPerPause !== 0) continue;
      work += runs.work - before;
      yield;
      before = runs.work;
    }
  }

  /** Takes a short run, perhaps with faults. Now and then, the run is long enough to work off a backlog. */
  wander(start: LinkedRun, { region, goesOn }: Partial<WalkOptions> = {}): Pausable<number> {
    const { random } = this;
    const strategy = this.strategies.wandering();
    const usual = this.patience * (region?.approach ? random.fraction() : 1);
    const extra =
      random.fraction() ** extraSteps.exponent * Math.min(start.length, extraSteps.stepsMax);
    const end = start.length + usual + extra;
    return this.walk(start, strategy, {
      region,
      goesOn: (run) => run.length < end && goesOn?.(run) !== false,
    });
  }

  /**
   * Takes one run that tries to set new records of a number. The highest record may be a dead end, so the more tries
   * have failed, the earlier the record from which the run starts.
   *
   * @param kind - What the history counts. With `measure`, all runs of the climb add to the history. With `copy` (a
   * temporary history of a measure) and `wait` (fair rounds without a goal), only this method's runs do. A `copy` run
   * ends where its value is `-Infinity`.
   */
  *raise(history: RecordHistory, kind: 'measure' | 'copy' | 'wait' = 'measure'): Pausable<number> {
    const { random, runs } = this;
    const isWait = kind === 'wait';
    const { records, failures, best } = history;
    const height = records.length;
    const back = Math.floor(2 ** (random.fraction() * Math.min(failures / 2, backExponentMax))) - 1;
    let { run: last, value } = records[Math.max(0, height - 1 - back)]!;
    const { perUsual, countMax } = longerAfterFailures;
    const usual =
      this.patience * (1 + (random.fraction() * Math.min(failures, countMax)) / perUsual);
    const gap = last.length - (records[height - 2 - back]?.run.length ?? 0);
    const patience = history.isSlow ? usual + 2 * Math.min(gap, roundStepsMax) : usual;
    const strategy =
      best && random.fraction() < bestStrategyChance
        ? best.strategy
        : this.#newStrategy(last, patience);
    const goesOn = (run: LinkedRun) => {
      if (history.valueOf(run) > value) {
        last = run;
        value = history.valueOf(run);
        if (kind !== 'measure') history.offer(run, runs);
      }
      if (kind === 'copy' && history.valueOf(run) === -Infinity) return false;
      const { base, share, max } = recordsPerTry;
      if (records.length >= height + Math.min(base + share * height, history.isSlow ? 1 : max))
        return false;
      const idle = run.length - last.length;
      if (run.wait === undefined) return idle < patience;
      // When retries multiply, each round costs more than the last. End the try, so that the caller can count its work.
      if (records.length > height && run.wait.backlog > usual) return false;
      const idleMax = failures === 0 ? quietStepsMax : patience + 2 * gap;
      return (
        run.wait.stalled < patience + 2 * run.wait.backlog &&
        idle - run.wait.age < idleMax &&
        run.wait.age < roundStepsMax
      );
    };
    const mayUseFaultBudget = isWait || last.disturbance?.fault !== undefined;
    const work = yield* this.walk(isWait ? last : { ...last, wait: undefined }, strategy, {
      goesOn,
      mayUseFaultBudget,
    });
    history.noteTry(strategy, records.length - height, work);
    return work;
  }

  #newStrategy(run: LinkedRun, patience: number): RunStrategy {
    const chance = this.random.fraction();
    const { repeatingBelow, faultlessBelow, faultChance } = newStrategies;
    if (chance < repeatingBelow) return this.strategies.repeating(run, 2 * patience);
    return this.strategies.random(chance < faultlessBelow ? 0 : faultChance);
  }
}
