/** The short random runs of which every task of the climb is made. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import { Random } from '../../base/random.ts';
import { RecordHistories, type RecordHistory } from './record-histories.ts';
import { Regions, type Region } from './regions.ts';
import type { LinkedRun, CheckedRuns } from './checked-runs.ts';
import { RunStrategies, type RunStrategy } from './run-strategies.ts';

/**
 * When a short run of the climb ends, where its states are recorded, and whether it may take
 * faults.
 */
interface WalkOptions {
  /** Whether the run continues. It is called after each step. */
  readonly goesOn: (run: LinkedRun) => boolean;
  /**
   * Where the run's states are stored as starting points for later runs. Each threshold, such as
   * the 25th retry, has a region for the states after it. By default, they go into the region of
   * the states before any threshold.
   */
  readonly region?: Region | undefined;
  /**
   * Whether the run may take a fault that has a budget. By default it may, unless it holds steps
   * back.
   */
  readonly mayUseFaultBudget?: boolean;
}

/**
 * A goal such as "eventually always quiet" is never certainly reached in a finite run. So a run
 * that looks for a livelock gives up once the goal has held for this many steps.
 */
const quietStepsMax = 2500;

/**
 * A run that looks for a livelock ends if one fair round takes this many steps. A fair round lasts
 * until each action that fairness demands has been taken or disabled.
 *
 * The limit also applies to a number that rises only rarely. A run that tries to raise it gets
 * extra steps: twice as many as its previous rise took, but at most twice this limit.
 */
const roundStepsMax = 10 * quietStepsMax;
/**
 * The terms of `Climber.patience`, the steps after which a run gives up on raising a number: a
 * `base`, plus some steps per process, and per tick of the longest timeout. That timeout counts as
 * at most `ticksMax` ticks.
 */
const patienceFor = { base: 12, process: 4, tick: 4, ticksMax: 1000 };
/** The runs and searches of the climb let their caller pause after this many steps or states. */
export const stepsPerPause = 8;
/**
 * A short random run of `Climber.wander` gets up to `stepsMax` extra steps. Its share of them is a
 * random fraction to the power of `exponent`, so most runs get almost none.
 */
const extraSteps = { exponent: 16, stepsMax: 1000 };
/**
 * The state with a number's highest value may be a dead end. So after many failures, a run that
 * tries to raise the number starts at an earlier highest value, up to 2 ** backExponentMax rises
 * back.
 */
const backExponentMax = 8;
/**
 * After runs have failed to raise a number, the next run may last longer: up to `Climber.patience`
 * more steps for every `perUsual` failures. At most `countMax` failures count.
 */
const longerAfterFailures = { perUsual: 8, countMax: 32 };
/**
 * A run that raises a number ends once the number has reached a new highest value `base` times,
 * plus `share` of the times that it had before this run, but at most `max` times.
 */
const recordsPerTry = { base: 8, share: 1 / 4, max: 64 };
/**
 * The chance that a run that tries to raise a number reuses the strategy that has raised this
 * number fastest.
 */
const bestStrategyChance = 0.75;
/**
 * How a run that tries to raise a number gets a new strategy. A random fraction is drawn: below
 * `repeatingBelow`, the run repeats its recent steps; below `faultlessBelow`, it takes random steps
 * without faults; otherwise, each of its steps is a fault with `faultChance`.
 */
const newStrategies = { repeatingBelow: 0.5, faultlessBelow: 0.9, faultChance: 0.4 };

/**
 * Takes the short runs of a climb. It remembers where they raise a number to a new highest value or
 * reach an unfamiliar state, so that later runs can start there. Each method that takes a run
 * returns the work of that run.
 */
export class Climber {
  readonly runs: CheckedRuns;
  readonly random = new Random(0);
  readonly strategies: RunStrategies;
  readonly histories: RecordHistories;
  readonly regions: Regions;
  /** For each initial state, the run that consists of only that state. */
  readonly starts: readonly (LinkedRun | undefined)[];

  constructor(runs: CheckedRuns) {
    this.runs = runs;
    this.strategies = new RunStrategies(runs, this.random);
    this.histories = new RecordHistories(runs);
    this.regions = new Regions(runs, this.random);
    this.starts = runs.starts();
    // The store of starting states keeps one state for each key, and states that differ only in
    // their numbers usually share a key. Use each initial state's index as its key instead, so that
    // all initial states are kept.
    for (const [index, run] of this.starts.entries())
      if (run?.isOutside === false) this.regions.start.add(run, index);
  }

  /**
   * After this many steps without a new highest value, a run gives up on raising a number. The
   * limit grows with the number of processes and the longest timeout.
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

  /**
   * Takes a short run, perhaps with faults. Now and then, the run is long enough for the processes
   * to empty a long queue.
   */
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
   * Takes one run that tries to raise a number above its highest value so far. The state with that
   * value may be a dead end, so the more runs have failed, the lower the value from which this run
   * starts.
   *
   * @param kind - What the number is. `measure`: a number in the states, to whose history all runs
   *   of the climb add. `copy`: the same, but with a temporary history; the run ends where the
   *   value is `-Infinity`. `wait`: how many fair rounds the run has stayed away from a liveness
   *   goal. With the last two, only this method adds to the history.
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
      // If messages pile up, as when retries multiply, steps get ever more costly. So end the run
      // as soon as it has avoided the liveness goal for longer than any run before, and let the
      // caller check the work against its limit.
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
