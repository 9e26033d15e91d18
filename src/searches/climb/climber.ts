/** The short random runs of which every task of the climb is made. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import { Random } from '../../base/random.ts';
import { Ladders, type Ladder } from './ladders.ts';
import { Regions, type Region } from './regions.ts';
import type { LinkedRun, CheckedRuns } from './runs.ts';
import { Tactics, type Tactic } from './tactics.ts';

/** How a short run goes. */
interface WalkOptions {
  /** Whether the run continues. It is called after each step. */
  readonly goesOn: (run: LinkedRun) => boolean;
  /** The region that collects the run's new kinds of states. By default, the region of the start. */
  readonly region?: Region | undefined;
  /** Whether the run may take a fault that has a budget. By default it may, unless it holds steps back. */
  readonly maySpend?: boolean;
}

/** No finite run settles "eventually always". So a wait ends once its goal has held for this many steps of fair rounds. */
const quietStepsMax = 2500;

/** Takes the short runs of a climb, and notes their records and their new kinds of states. Each method returns its work. */
export class Climber {
  readonly runs: CheckedRuns;
  readonly random = new Random(0);
  readonly tactics: Tactics;
  readonly ladders: Ladders;
  readonly regions: Regions;
  /** The runs without a step, in the order of the initial states. */
  readonly starts: readonly (LinkedRun | undefined)[];

  constructor(runs: CheckedRuns) {
    this.runs = runs;
    this.tactics = new Tactics(runs, this.random);
    this.ladders = new Ladders(runs);
    this.regions = new Regions(runs, this.random);
    this.starts = runs.starts();
    // Initial states that differ only in a number are different kinds here.
    for (const [index, run] of this.starts.entries())
      if (run?.isOutside === false) this.regions.start.add(run, index);
  }

  /** The number of steps in which a rising number should rise. */
  get patience(): number {
    const { stateSlots } = this.runs.system;
    const ticks = Math.min(longestWaitIn(stateSlots)?.ticks ?? 0, 1000);
    return 12 + 4 * stateSlots.processes.length + Math.ceil(4 * ticks * this.tactics.stepsPerTick);
  }

  *walk(start: LinkedRun, tactic: Tactic, options: WalkOptions): Pausable<number> {
    const { runs, regions } = this;
    const { goesOn, region = regions.start, maySpend = !start.handicap?.isHeld } = options;
    let work = 0;
    let before = runs.work;
    for (let run: LinkedRun | undefined = start; ;) {
      const steps = this.tactics.stepsFor(run, tactic);
      if (!run.isOutside) regions.note(run, steps);
      run = this.tactics.step(run, steps, tactic, maySpend);
      if (run?.isOutside === false) {
        this.ladders.note(run);
        if (!run.handicap?.isHeld) regions.add(region, run);
      }
      if (run === undefined || !goesOn(run)) return work + runs.work - before;
      if (run.length % 8 !== 0) continue;
      work += runs.work - before;
      yield;
      before = runs.work;
    }
  }

  /** Takes a short run, perhaps with faults. Now and then, the run is long enough to work off a backlog. */
  wander(start: LinkedRun, { region, goesOn }: Partial<WalkOptions> = {}): Pausable<number> {
    const { random } = this;
    const tactic = this.tactics.wandering();
    const usual = this.patience * (region?.approach ? random.fraction() : 1);
    const end = start.length + usual + random.fraction() ** 16 * Math.min(start.length, 1000);
    return this.walk(start, tactic, {
      region,
      goesOn: (run) => run.length < end && goesOn?.(run) !== false,
    });
  }

  /**
   * Tries once to add rungs to a ladder. The top may be a dead end, so the more tries have failed, the lower the next one starts.
   *
   * @param kind - Every run is offered to the ladders of the measures. Another ladder only gets the runs of its own tries.
   * A try for a copy ends where the ladder's value is `-Infinity`.
   */
  *raise(ladder: Ladder, kind: 'measure' | 'copy' | 'wait' = 'measure'): Pausable<number> {
    const { random, runs } = this;
    const isWait = kind === 'wait';
    const { rungs, failures, best } = ladder;
    const height = rungs.length;
    const back = Math.floor(2 ** (random.fraction() * Math.min(failures / 2, 8))) - 1;
    let { run: last, value } = rungs[Math.max(0, height - 1 - back)]!;
    const usual = this.patience * (1 + (random.fraction() * Math.min(failures, 32)) / 8);
    const gap = last.length - (rungs[height - 2 - back]?.run.length ?? 0);
    const patience = ladder.isSlow ? usual + 2 * Math.min(gap, 10 * quietStepsMax) : usual;
    const tactic = best && random.fraction() < 0.75 ? best.tactic : this.#newTactic(last, patience);
    const goesOn = (run: LinkedRun) => {
      if (ladder.valueOf(run) > value) {
        [last, value] = [run, ladder.valueOf(run)];
        if (kind !== 'measure') ladder.offer(run, runs);
      }
      if (kind === 'copy' && ladder.valueOf(run) === -Infinity) return false;
      if (rungs.length >= height + Math.min(8 + height / 4, ladder.isSlow ? 1 : 64)) return false;
      const idle = run.length - last.length;
      if (run.wait === undefined) return idle < patience;
      // In a storm of retries, each round costs a multiple of the last. The caller has to see that work.
      if (rungs.length > height && run.wait.backlog > usual) return false;
      const idleMax = failures === 0 ? quietStepsMax : patience + 2 * gap;
      return (
        run.wait.stalled < patience + 2 * run.wait.backlog &&
        idle - run.wait.age < idleMax &&
        run.wait.age < 10 * quietStepsMax
      );
    };
    const maySpend = isWait || last.handicap?.fault !== undefined;
    const work = yield* this.walk(isWait ? last : { ...last, wait: undefined }, tactic, {
      goesOn,
      maySpend,
    });
    ladder.noteTry(tactic, rungs.length - height, work);
    return work;
  }

  #newTactic(run: LinkedRun, patience: number): Tactic {
    const chance = this.random.fraction();
    return chance < 0.5
      ? this.tactics.repeating(run, 2 * patience)
      : this.tactics.random(chance < 0.9 ? 0 : 0.4);
  }
}
