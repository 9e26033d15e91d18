/** Decides how long the walks of a timed model last, and how they weigh their steps. */
import type { System } from '../../engine/system/system.ts';
import { longWaitTicks } from '../../engine/system/time/clock-reads.ts';
import { comesBeforeTick, longestWaitIn } from '../../engine/verdict/time.ts';
import { combinedHash, drawFraction } from '../../base/random.ts';
import { hashAction, weighKind } from './weights.ts';

/**
 * Together, the walks of a series take at most this many steps beyond their usual maximum length.
 * Each tick adds new local states, which take memory.
 */
const extraStepsMax = 100_000;
/**
 * A walk that is extended to outlast a timeout ends after this many steps for each tick that it
 * should last, even if time has hardly passed.
 */
const stepsPerTickMax = 30;
/**
 * If the model has a long timeout, a walk lasts this many times as long as that timeout, because
 * the timer may be started late in the walk.
 */
const longWaitFactor = 1.8;
/**
 * Walks that have to outlast a long timeout favor ticks from their first step. One in this many
 * instead keeps the usual weights until it has reached its usual length.
 */
const usualWalkPeriod = 4;
/**
 * In a walk that has to outlast the model's longest timeout, the rarest stimulus or fault occurs
 * about once in this many times that timeout.
 */
const rarestPeriodInWaits = 4;

/**
 * Lets the walks of a timed model last beyond its longest timeout or deadline.
 *
 * With equal chances for all actions, no lease of 450 ticks would ever expire: its holder would
 * finish long before. So a long walk mostly delivers on time, and gives each stimulus and fault a
 * rate of its own, from once in a tick to less than once in the walk.
 */
export class TimedPace {
  readonly #system: System;
  readonly #seed: number;
  readonly #depth: number;
  #walks = 0;
  #steps = 0;
  #ticks = 0;
  #extraSteps = 0;

  /** @param depth - The usual number of states on a walk. */
  constructor(system: System, seed: number, depth: number) {
    this.#system = system;
    this.#seed = seed;
    this.#depth = depth;
  }

  /** Resets the counts of steps and ticks for a new walk. */
  begin(): void {
    this.#walks += 1;
    this.#steps = 0;
    this.#ticks = 0;
  }

  /** Counts a step that the current walk has taken, and whether it was a tick. */
  note(action: number): void {
    this.#steps += 1;
    if (this.#steps >= this.#depth) this.#extraSteps += 1;
    if (this.#system.action(action).kind === 'tick') this.#ticks += 1;
  }

  /**
   * Whether the current walk should go on beyond its usual depth, because it hasn't yet outlasted
   * the model's longest timeout or deadline.
   */
  get goesOn(): boolean {
    const wait = this.#wait;
    const ticks = wait < longWaitTicks ? wait + 1 : longWaitFactor * wait;
    return wait > 0 && this.#ticks < ticks && this.#steps < this.#depth + stepsPerTickMax * ticks;
  }

  /**
   * The length in ticks of the longest timeout or deadline seen so far. 0 if no walk can outlast
   * that wait, or if the walks have used up their extra steps.
   */
  get #wait(): number {
    const { stateSlots } = this.#system;
    const ticks = longestWaitIn(stateSlots)?.ticks ?? 0;
    const isPossible = ticks < (stateSlots.model.time.horizon ?? extraStepsMax);
    return isPossible && this.#extraSteps < extraStepsMax ? ticks : 0;
  }

  /**
   * The weights of the enabled actions, chosen so that a walk outlasts the model's longest timeout.
   * Undefined if the usual weights apply, as in the first steps of some walks: see
   * `usualWalkPeriod`.
   */
  weigh(actions: Int32Array): readonly number[] | undefined {
    const system = this.#system;
    const wait = this.#wait;
    const isLong = wait >= longWaitTicks && this.#walks % usualWalkPeriod !== 0;
    if (wait === 0 || (!isLong && this.#steps + 1 < this.#depth)) return undefined;
    const isBusy = actions.some((id) => system.action(id).kind === 'deliver');
    const range = { from: 1, to: 1 / (rarestPeriodInWaits * wait) };
    const seed = combinedHash(this.#seed, this.#walks);
    return Array.from(actions, (id) => {
      const action = system.action(id);
      const isDue = action.kind === 'tick' ? !isBusy : comesBeforeTick(action);
      if (isDue && system.roleOf(id) !== 'fault') return 1;
      return weighKind(range, drawFraction(seed, hashAction.type({ action })));
    });
  }
}
