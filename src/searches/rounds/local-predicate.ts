/** Evaluates a property or the constraint on local states, one for each process. */
import { DecisionTree, type Examine } from '../../engine/system/decision-tree.ts';
import { examinerOf } from '../../engine/system/predicate.ts';
import type { Query } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import type { StatePredicate, StepPredicate } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { LocalSteps } from './local-steps.ts';
import type { LocalViews } from './local-views.ts';

/** A compiled predicate. It sees no messages and no faults, so {@link teach} must confirm it. */
export class LocalPredicate {
  readonly query: Query;
  readonly #system: System;
  readonly #steps: LocalSteps;
  readonly #tree: DecisionTree;
  #taughtCount = 0;
  #isLocal = true;
  #slots = new Int32Array();
  #words = new Int32Array();

  private constructor(system: System, steps: LocalSteps, examine: Examine) {
    this.#system = system;
    this.#steps = steps;
    // The faster way to run a predicate also reads whether a process is down, which splits views.
    this.#tree = new DecisionTree(() => system.layout, examine);
    this.query = system.stateSlots.queries.at(-1)!;
  }

  static ofStates(system: System, steps: LocalSteps, name: string, holds: StatePredicate<View>) {
    const examine = examinerOf(system, name, (view) => holds(view(0)));
    return new LocalPredicate(system, steps, examine);
  }

  static ofSteps(system: System, steps: LocalSteps, name: string, holds: StepPredicate<View>) {
    const examine = examinerOf(system, name, (view) => holds(view(0), view(1)));
    return new LocalPredicate(system, steps, examine);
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
    if (next === undefined) return this.#tree.test(words, 0, words, 0);
    slots[this.#steps.processOf(next)] = nextValue;
    layout.pack(slots, words, wordCount);
    return this.#tree.test(words, 0, words, wordCount);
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
  teach(reading: LocalViews): boolean {
    const { asked } = this.query;
    if (asked.size > this.#taughtCount) this.#isLocal = reading.learn(asked);
    this.#taughtCount = asked.size;
    return this.#isLocal;
  }
}
