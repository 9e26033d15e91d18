/** Evaluates a property or the constraint on local states, one for each process. */
import type { StepTest } from '../../engine/explore/checks.ts';
import { compileStatePredicate, compileStepPredicate } from '../../engine/system/predicate.ts';
import type { Query } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import type { StatePredicate, StepPredicate } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { LocalSteps } from './local-steps.ts';
import type { Reading } from './reading.ts';

/** A compiled predicate. It sees no messages and no faults, so {@link teach} must confirm it. */
export class LocalPredicate {
  readonly query: Query;
  readonly #system: System;
  readonly #steps: LocalSteps;
  readonly #test: StepTest;
  #taughtCount = 0;
  #isLocal = true;
  #slots = new Int32Array();
  #words = new Int32Array();

  private constructor(system: System, steps: LocalSteps, test: StepTest) {
    this.#system = system;
    this.#steps = steps;
    this.#test = test;
    this.query = system.stateSlots.queries.at(-1)!;
  }

  static ofStates(system: System, steps: LocalSteps, name: string, holds: StatePredicate<View>) {
    return new LocalPredicate(system, steps, compileStatePredicate(system, name, holds));
  }

  static ofSteps(system: System, steps: LocalSteps, name: string, holds: StepPredicate<View>) {
    return new LocalPredicate(system, steps, compileStepPredicate(system, name, holds));
  }

  /**
   * The result for some local states.
   *
   * @param next - For a step: the local state that one of the processes enters.
   */
  holdsIn(locals: readonly number[], next?: number): boolean {
    const nextValue = next === undefined ? 0 : this.#steps.slotValueOf(next);
    const slots = this.slotsOf(locals);
    const { layout } = this.#system;
    const { wordCount } = layout;
    if (this.#words.length !== 2 * wordCount) this.#words = new Int32Array(2 * wordCount);
    const words = this.#words.fill(0);
    layout.pack(slots, words, 0);
    if (next === undefined) return this.#test(words, 0, words, 0);
    slots[this.#steps.processOf(next)] = nextValue;
    layout.pack(slots, words, wordCount);
    return this.#test(words, 0, words, wordCount);
  }

  /** A global state with these local states. The array is reused. */
  slotsOf(locals: readonly number[]): Int32Array {
    const { slotCount } = this.#system.layout;
    if (this.#slots.length !== slotCount) this.#slots = new Int32Array(slotCount);
    for (let process = 0; process < locals.length; process += 1)
      this.#slots[process] = this.#steps.slotValueOf(locals[process]!);
    return this.#slots;
  }

  /**
   * Tells its reading what the predicate has read so far. Returns false if that is more than local
   * states, so that the results mean nothing.
   */
  teach(reading: Reading): boolean {
    const { asked } = this.query;
    if (asked.size > this.#taughtCount) this.#isLocal = reading.learn(asked);
    this.#taughtCount = asked.size;
    return this.#isLocal;
  }
}
