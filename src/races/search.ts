import { realTime } from './timers.ts';
import type { Decision, Option } from './schedule.ts';

/** The choices with which a schedule begins: those of an earlier one up to `at`, and there another option. */
interface Beginning {
  readonly choices: readonly number[];
  readonly other?: { readonly at: number; readonly option: number };
  readonly preemptions: number;
}

/** How far a search came. */
export interface SearchExtent {
  /** The number of schedules. */
  readonly schedules: number;
  /** All schedules with up to this number of interruptions (preemptions and failures) ran. */
  readonly interruptions: number;
  /** Whether all schedules within the bounds ran. */
  readonly isComplete: boolean;
  readonly endedBy: 'all schedules' | 'time' | 'schedulesMax';
  /** Whether a schedule was left out only because it has too many preemptions. */
  readonly isBounded: boolean;
}

/** The limits of a search. */
export interface SearchBounds {
  readonly preemptionsMax: number;
  readonly schedulesMax: number;
  /** When to stop, by the real clock. */
  readonly endsAt: number;
}

/**
 * Runs every schedule with a bounded number of preemptions once, those with the fewest interruptions first. So the first
 * failure is the simplest one.
 *
 * Source: Musuvathi & Qadeer, "Iterative context bounding for systematic testing of multithreaded programs", PLDI 2007.
 *
 * @param run - Runs one schedule with these first choices. It then continues the running task whenever possible.
 */
export async function searchSchedules(
  run: (beginning: readonly number[]) => Promise<readonly Decision[]>,
  { preemptionsMax, schedulesMax, endsAt }: SearchBounds,
): Promise<SearchExtent> {
  const levels: Beginning[][] = [[{ choices: [], preemptions: 0 }]];
  let schedules = 0;
  let isBounded = false;
  for (let interruptions = 0; interruptions < levels.length; interruptions += 1) {
    const level = levels[interruptions] as Beginning[];
    for (let next = 0; next < level.length; next += 1) {
      const isLate = schedules > 0 && realTime() >= endsAt;
      if (isLate || schedules === schedulesMax) {
        const endedBy = isLate ? 'time' : 'schedulesMax';
        const full = interruptions - 1;
        return { schedules, interruptions: full, isComplete: false, isBounded, endedBy };
      }
      const { choices, other, preemptions } = level[next] as Beginning;
      const beginning =
        other === undefined ? choices : [...choices.slice(0, other.at), other.option];
      const made = await run(beginning);
      schedules += 1;
      for (const { cost, ...other } of alternatives(made, beginning.length)) {
        const isPreemption = cost === 'preemption';
        if (isPreemption && preemptions === preemptionsMax) {
          isBounded = true;
          continue;
        }
        const level = interruptions + (cost === 'none' ? 0 : 1);
        const next = { ...other, preemptions: preemptions + (isPreemption ? 1 : 0) };
        (levels[level] ??= []).push(next);
      }
    }
    levels[interruptions] = [];
  }
  const endedBy = 'all schedules';
  return { schedules, interruptions: levels.length - 1, isComplete: true, isBounded, endedBy };
}

/** The beginnings that differ from a schedule in one choice, from a certain one on. */
function alternatives(
  made: readonly Decision[],
  from: number,
): readonly (Pick<Beginning, 'choices' | 'other'> & Pick<Option, 'cost'>)[] {
  const choices = made.map((choice) => choice.taken);
  return made
    .slice(from)
    .flatMap(({ options }, index) =>
      options
        .map(({ cost }, option) => ({ choices, other: { at: from + index, option }, cost }))
        .slice(1),
    );
}

/** Chooses at random, mostly what continues the running task. The same seed leads to the same choices. */
export function randomChoice(seed: number): (options: readonly Option[], choice: number) => number {
  return (options, choice) => {
    const random = mixed(mixed(seed) + choice);
    return random % 2 === 0 ? 0 : (random >>> 1) % options.length;
  };
}

/** Source: Chris Wellons, "Prospecting for hash functions": lowbias32. */
function mixed(value: number): number {
  let hash = value | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  hash = Math.imul(hash ^ (hash >>> 15), 0x846ca68b);
  return (hash ^ (hash >>> 16)) >>> 0;
}
