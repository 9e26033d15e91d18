/** Looks for bugs that need a long list of equal items, by repeating one stimulus many times. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Climber } from './climber.ts';
import { cheapestOf } from './record-histories.ts';
import type { LivelockSearch } from './livelock.ts';
import { otherStimuli, probe, searchQuietly, stimuliAmong, stimuliMax } from './quiet-search.ts';
import type { LinkedRun } from './checked-runs.ts';
import { justAfterFault, released, type RunStrategy } from './run-strategies.ts';

/** A run that takes the same stimulus again and again, and no other stimulus. */
interface Streak {
  readonly strategy: RunStrategy;
  /**
   * When the streak delivers messages: before each stimulus, once many are in flight, or only if
   * the stimulus is disabled.
   */
  readonly delivers: 'always' | 'if many' | 'last';
  readonly start: LinkedRun;
  run: LinkedRun;
  /** How often the streak has taken its stimulus. */
  count: number;
  /**
   * All work spent on this run of repeated stimuli. It includes `searchWork`, the work of the
   * searches for bugs that start from its states.
   */
  work: number;
  searchWork: number;
  /**
   * Whether repeating the stimulus no longer makes the data grow, so that the streak isn't extended
   * any more.
   */
  isOver: boolean;
}

/**
 * A run that repeats one stimulus takes it this many times at first. Each extension then adds half
 * of the count so far.
 */
const firstCount = 8;

/** Each extension of a streak multiplies its number of stimuli by this factor. */
const growthFactor = 1.5;
/** A streak with more stimuli than this counts as long. Only long streaks are searched for bugs. */
const shortCountMax = 2 * firstCount;
/**
 * The work of a run of repeated stimuli (a streak) counts this many times if the run began after a
 * fault, so that streaks without faults are extended first.
 */
const disturbedCost = 2;
/**
 * Divides the work between extending runs that repeat one stimulus (streaks) and looking for other
 * stimuli to repeat. Looking goes first if the next streak has had more than this many times the
 * work of all looking so far.
 */
const streakWorkPerLookWork = 20;
/**
 * The work charged for each search for further stimuli to repeat, on top of the work of its steps.
 */
const workPerLook = 100;
/**
 * The searches for bugs from the end of a streak may take at most this share of the streak's work,
 * as long as its data still grows.
 */
const searchShareMax = 0.5;

/**
 * Repeats each stimulus, so that a list fills with equal items, which a random run almost never
 * achieves. Such a run is a *streak*. As a long streak grows, `probe` now and then searches for
 * bugs from its end, and equally long streaks of a few other stimuli follow it.
 */
export class Streaks {
  readonly #climber: Climber;
  readonly #waits: readonly LivelockSearch[];
  readonly #all: Streak[] = [];
  #lookWork = 0;

  constructor(climber: Climber, waits: readonly LivelockSearch[]) {
    this.#climber = climber;
    this.#waits = waits;
  }

  /** Whether some long run that repeats one stimulus is still making its data grow. */
  get isGrowing(): boolean {
    return this.#open.some(({ count }) => count > shortCountMax);
  }

  get #open(): readonly Streak[] {
    return this.#all.filter(({ isOver }) => !isOver);
  }

  /**
   * Extends the run of repeated stimuli that has the most data for its work, or looks for further
   * stimuli to repeat.
   */
  *extendOne(): Pausable<void> {
    const climber = this.#climber;
    const { runs } = climber;
    const streak = cheapestOf(
      this.#open,
      ({ work, run }) =>
        (work * (run.disturbance ? disturbedCost : 1)) / (1 + runs.dataSizeOf(run)),
    );
    if (streak === undefined || streakWorkPerLookWork * this.#lookWork < streak.work)
      return this.#lookForStimuli();
    const size = runs.dataSizeOf(streak.run);
    const goal = Math.max(firstCount, growthFactor * streak.count);
    yield* this.#repeat(streak, goal);
    const last = streak.run;
    streak.isOver = streak.count < goal || runs.dataSizeOf(last) <= size;
    if (streak.count === firstCount && streak.delivers === 'if many' && runs.inFlight(last) > 0)
      for (const delivers of ['always', 'last'] as const)
        this.#all.push(this.#newStreak(streak.start, streak.strategy.stimulus!, delivers));
    // Skip the search for bugs from the end of a growing streak if such searches have taken too
    // much of its work. Going through the ticks of a long timeout may cost far more than building
    // the streak did.
    const isCostly = !streak.isOver && streak.searchWork > searchShareMax * streak.work;
    if (streak.count <= shortCountMax || isCostly) return;
    let work = yield* probe(climber, this.#waits, last);
    const kinds = new Map(
      otherStimuli(climber, last).map(({ id }) => [runs.hashesOf(id).shape, id]),
    );
    kinds.delete(runs.hashesOf(last.action).shape);
    for (const id of kinds.values()) {
      const sequel = this.#newStreak(last, id, 'if many');
      yield* this.#repeat(sequel, streak.count);
      work += sequel.work;
      if (sequel.count > 1) work += yield* searchQuietly(climber, this.#waits, sequel.run);
    }
    streak.work += work;
    streak.searchWork += work;
  }

  /**
   * Takes the stimulus of a streak until the streak has `count` stimuli, or the stimulus stays
   * disabled.
   */
  *#repeat(streak: Streak, count: number): Pausable<void> {
    const { runs, patience } = this.#climber;
    const goesOn = (run: LinkedRun) => {
      if (runs.system.action(run.action).kind === 'stimulus') {
        streak.run = run;
        streak.count += 1;
      }
      return streak.count < count && run.length - streak.run.length < patience;
    };
    streak.work += yield* this.#climber.walk(streak.run, streak.strategy, {
      goesOn,
      mayUseFaultBudget: false,
    });
  }

  #lookForStimuli(): void {
    const { runs, regions, random } = this.#climber;
    const drawn = regions.start.draw(random, ({ length }) => length < this.#climber.patience);
    const run = drawn && justAfterFault(released(drawn));
    const before = runs.work;
    const known = this.#all
      .filter(
        ({ start, delivers }) =>
          delivers === 'if many' && start.disturbance?.name === run?.disturbance?.name,
      )
      .map(({ strategy }) => strategy.stimulus!);
    for (const { id } of run ? stimuliAmong(runs.stepsFrom(run), run) : []) {
      // One stimulus can appear as many different actions, for example with a new id each time. So
      // limit how many runs repeat stimuli that differ only in their ids.
      const alike = known.filter((one) => runs.hashesOf(one).shape === runs.hashesOf(id).shape);
      if ((known.includes(id) && !run!.disturbance) || alike.length > stimuliMax) continue;
      this.#all.push(this.#newStreak(run!, id, 'if many'));
      known.push(id);
    }
    this.#lookWork += workPerLook + runs.work - before;
  }

  #newStreak(start: LinkedRun, stimulus: number, delivers: Streak['delivers']): Streak {
    const { strategies, runs } = this.#climber;
    const usual = strategies.random(0, [runs.hashesOf(stimulus).shape]);
    const limitsBacklog = delivers !== 'last';
    const deliversAllFirst = delivers === 'always';
    const strategy: RunStrategy = {
      ...usual,
      limitsBacklog,
      deliversAllFirst,
      isFocused: true,
      stimulus,
    };
    return {
      strategy,
      delivers,
      start,
      run: start,
      count: 0,
      work: 0,
      searchWork: 0,
      isOver: false,
    };
  }
}
