/** Looks for bugs that need a long list of equal items, by repeating one stimulus many times. */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Climber } from './climber.ts';
import { cheapestOf } from './ladders.ts';
import type { LivelockSearch } from './livelock.ts';
import { otherStimuli, probe, searchQuietly, stimuliAmong, stimuliMax } from './quiet.ts';
import type { LinkedRun } from './runs.ts';
import { justAfterFault, released, type Tactic } from './tactics.ts';

/** A run in which the environment does only one thing, again and again. */
interface Streak {
  readonly tactic: Tactic;
  /** When the streak delivers messages: before each stimulus, once many are in flight, or only if the stimulus is disabled. */
  readonly pace: 'patient' | 'tidy' | 'rushed';
  readonly start: LinkedRun;
  run: LinkedRun;
  /** How often the streak has taken its stimulus. */
  count: number;
  /** The work of the streak, including `searchWork`, which is the work of the quiet searches from its states. */
  work: number;
  searchWork: number;
  /** Whether the state of the streak has stopped growing. */
  isOver: boolean;
}

/** A streak has this many stimuli at first, and then half as many more each time. */
const firstCount = 8;

/**
 * Repeats each stimulus, so that a list fills with equal items. A random run never has a whole batch of them. Whenever a streak
 * has grown by half, it is probed, and followed by as long a streak of each other kind of stimuli.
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

  /** Whether some streak has made its state grow, and still does. */
  get isGrowing(): boolean {
    return this.#open.some(({ count }) => count > 2 * firstCount);
  }

  get #open(): readonly Streak[] {
    return this.#all.filter(({ isOver }) => !isOver);
  }

  /** Extends the streak that has grown most for its work, or looks for further stimuli. */
  *extendOne(): Pausable<void> {
    const climber = this.#climber;
    const { runs } = this.#climber;
    const streak = cheapestOf(
      this.#open,
      ({ work, run }) => (work * (run.handicap ? 2 : 1)) / (1 + runs.dataSizeOf(run)),
    );
    if (streak === undefined || 20 * this.#lookWork < streak.work) return this.#lookForStimuli();
    const size = runs.dataSizeOf(streak.run);
    const goal = Math.max(firstCount, 1.5 * streak.count);
    yield* this.#repeat(streak, goal);
    const last = streak.run;
    streak.isOver = streak.count < goal || runs.dataSizeOf(last) <= size;
    if (streak.count === firstCount && streak.pace === 'tidy' && runs.inFlight(last) > 0)
      for (const pace of ['patient', 'rushed'] as const)
        this.#all.push(this.#newStreak(streak.start, streak.tactic.stimulus!, pace));
    // A search through a long wait may cost far more than the streak has.
    const isCostly = !streak.isOver && 2 * streak.searchWork > streak.work;
    if (streak.count <= 2 * firstCount || isCostly) return;
    let work = yield* probe(climber, this.#waits, last);
    const kinds = new Map(
      otherStimuli(climber, last).map(({ id }) => [runs.hashesOf(id).shape, id]),
    );
    kinds.delete(runs.hashesOf(last.action).shape);
    for (const id of kinds.values()) {
      const sequel = this.#newStreak(last, id, 'tidy');
      yield* this.#repeat(sequel, streak.count);
      work += sequel.work;
      if (sequel.count > 1) work += yield* searchQuietly(climber, this.#waits, sequel.run);
    }
    streak.work += work;
    streak.searchWork += work;
  }

  /** Takes the stimulus of a streak until the streak has `count` stimuli, or the stimulus stays disabled. */
  *#repeat(streak: Streak, count: number): Pausable<void> {
    const { runs, patience } = this.#climber;
    const goesOn = (run: LinkedRun) => {
      if (runs.system.action(run.action).kind === 'stimulus')
        [streak.run, streak.count] = [run, streak.count + 1];
      return streak.count < count && run.length - streak.run.length < patience;
    };
    streak.work += yield* this.#climber.walk(streak.run, streak.tactic, {
      goesOn,
      maySpend: false,
    });
  }

  #lookForStimuli(): void {
    const { runs, regions, random } = this.#climber;
    const drawn = regions.start.draw(random, ({ length }) => length < this.#climber.patience);
    const run = drawn && justAfterFault(released(drawn));
    const before = runs.work;
    const known = this.#all
      .filter(({ start, pace }) => pace === 'tidy' && start.handicap?.name === run?.handicap?.name)
      .map(({ tactic }) => tactic.stimulus!);
    for (const { id } of run ? stimuliAmong(runs.stepsFrom(run), run) : []) {
      // A stimulus with an id has a new action each time, and the same fault can hit another message.
      const alike = known.filter((one) => runs.hashesOf(one).shape === runs.hashesOf(id).shape);
      if ((known.includes(id) && !run!.handicap) || alike.length > stimuliMax) continue;
      this.#all.push(this.#newStreak(run!, id, 'tidy'));
      known.push(id);
    }
    this.#lookWork += 100 + runs.work - before;
  }

  #newStreak(start: LinkedRun, stimulus: number, pace: Streak['pace']): Streak {
    const { tactics, runs } = this.#climber;
    const usual = tactics.random(0, [runs.hashesOf(stimulus).shape]);
    const isTidy = pace !== 'rushed';
    const isPatient = pace === 'patient';
    const tactic: Tactic = { ...usual, isTidy, isPatient, isFocused: true, stimulus };
    return { tactic, pace, start, run: start, count: 0, work: 0, searchWork: 0, isOver: false };
  }
}
