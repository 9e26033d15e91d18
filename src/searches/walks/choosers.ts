/**
 * The type of a function that chooses the next step of a random run, and the chooser for the random
 * walks of the lab.
 */
import { isFault } from '../../engine/system/action.ts';
import { isSameState, type Run } from '../../traces/simulation/run.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';

/**
 * Chooses the next step of a random run. `ChosenRuns` and {@link sessionChooser} each provide one.
 *
 * @param enabled - The steps that are possible now.
 * @returns The index of the chosen step, or undefined to end the run.
 */
export type Chooser<Step> = (enabled: readonly Step[]) => number | undefined;

/**
 * How a walk chooses steps: uniformly, or like an adversary that prefers faults and rarely visited
 * states.
 */
export type WalkStrategy = 'random' | 'adversarial';

/** How a walk chooses steps, and its source of randomness. */
export interface WalkRules {
  readonly strategy: WalkStrategy;
  /** Returns a random number from 0 (included) to 1 (excluded). */
  readonly fraction: () => number;
}

/**
 * Chooses among the steps that change the selected state of a session in the lab.
 *
 * The adversary takes a failure half of the time, and prefers states that the session has visited
 * least.
 */
export function sessionChooser(session: Run, { strategy, fraction }: WalkRules): Chooser<Enabled> {
  return (enabled) => {
    const moving = enabled.filter(({ isIdle }) => !isIdle);
    const wanted = strategy === 'random' ? moving : leastVisited(mostAdversarial(moving));
    const chosen = wanted[Math.floor(fraction() * wanted.length)];
    return chosen && enabled.indexOf(chosen);
  };

  function mostAdversarial(steps: readonly Enabled[]): readonly Enabled[] {
    const faults = steps.filter(({ action }) => isFault(action));
    const others = steps.filter(({ action }) => !isFault(action));
    if (faults.length === 0 || others.length === 0) return steps;
    return fraction() < 0.5 ? faults : others;
  }

  function leastVisited(steps: readonly Enabled[]): readonly Enabled[] {
    const visits = steps.map(
      (step) => session.nodes.filter((node) => isSameState(node, step)).length,
    );
    const fewest = Math.min(...visits);
    return steps.filter((_, index) => visits[index] === fewest);
  }
}
