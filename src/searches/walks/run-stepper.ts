/**
 * Lists and checks the steps of all kinds of random runs over a compiled system: random walks, the
 * runs that try to raise numbers (the climb), and the runs of conformance tests.
 */
import { Checker, type StateTest } from '../../engine/explore/checks.ts';
import {
  expandSlots,
  sameSlots,
  slotsAt,
  Successors,
  type TransitionSystem,
} from '../../engine/explore/transition-system.ts';
import { compileStatePredicate } from '../../engine/system/predicate.ts';
import { packedState, slotsNow, type SystemStep } from '../../engine/system/steps.ts';
import type { System } from '../../engine/system/system.ts';
import { constraintOf } from '../../engine/system/time/horizon.ts';

/**
 * The part of a compiled `System` that `RunStepper` needs to list and check the steps from a state.
 */
export type SteppedSystem = TransitionSystem & Pick<System, 'action' | 'stutterNumbers'>;

/**
 * Lists and checks the steps from one state at a time. The caller chooses among the steps, and
 * keeps the run. An *item* is the index of a step in `successors`. A check that finds something is
 * reported by its index, and never runs again.
 */
export class RunStepper {
  /**
   * The successors of the state that was expanded last, packed into bits. They stay valid until the
   * next expansion, or until the system changes how it packs states.
   */
  readonly successors = new Successors();
  readonly #system: SteppedSystem;
  readonly #checker: Checker;
  /**
   * The state that was expanded last, as an array of values (`#slots`) and packed into bits
   * (`#words`). Both are empty after `begin`.
   */
  #slots: Int32Array = noState;
  #words: Int32Array = noState;

  constructor(system: SteppedSystem, checks: ConstructorParameters<typeof Checker>[0] = []) {
    this.#system = system;
    this.#checker = new Checker(checks);
  }

  /** Fills `successors` with the initial states, each with the action -1. */
  begin(): void {
    this.#slots = noState;
    this.#words = noState;
    this.successors.clear();
    this.#system.initial(this.successors);
  }

  /** Fills `successors` with the successors of a state. */
  expand(slots: Int32Array): void {
    this.#slots = slots;
    this.#words = expandSlots(this.#system, slots, this.successors);
  }

  /**
   * Expands a state, and lists its steps in the order of `successors`. For a step that changes
   * nothing, `slots` is the array that was passed in, so `===` detects it.
   */
  stepsFrom(slots: Int32Array): readonly SystemStep[] {
    this.expand(slots);
    const system = this.#system;
    const { actions, words, count } = this.successors;
    const steps: SystemStep[] = [];
    for (let item = 0; item < count; item += 1) {
      const id = actions[item]!;
      const after = slotsAt(system.layout, words, item * system.layout.wordCount);
      steps.push({ id, action: system.action(id), slots: sameSlots(after, slots) ? slots : after });
    }
    return steps;
  }

  /** The enabled steps that the last expansion has left out, because they change nothing. */
  idleSteps(): readonly SystemStep[] {
    const system = this.#system;
    const slots = this.#slots;
    if (this.successors.generated === this.successors.count) return [];
    const ids = system.stutterNumbers(slotsNow(system, slots));
    return ids.map((id) => ({ id, action: system.action(id), slots }));
  }

  /**
   * Checks the properties on the step with the index `item` in `successors`, unless it changes
   * nothing, and then in the state after that step. `report` gets the index of each check that
   * finds something.
   */
  check(item: number, report: (check: number) => void): void {
    const checker = this.#checker;
    const before = this.#words;
    const { words } = this.successors;
    const offset = item * this.#system.layout.wordCount;
    if (checker.open.step.length > 0 && before.some((word, at) => word !== words[offset + at]))
      this.#close(checker.find('step', before, 0, words, offset), report);
    this.#close(checker.find('state', words, offset), report);
  }

  /**
   * Runs the deadlock checks on the state that was expanded last.
   *
   * @param isShown - Confirms a finding. Pass it if you don't know yet that the state is
   *   deadlocked.
   */
  checkDeadlock(report: (check: number) => void, isShown?: (check: number) => boolean): void {
    for (const check of this.#checker.find('deadlock', packedState(this.#system, this.#slots), 0))
      if (isShown?.(check) !== false) this.#close([check], report);
  }

  #close(found: readonly number[], report: (check: number) => void): void {
    for (const check of found) {
      this.#checker.close(check);
      report(check);
    }
  }
}

const noState = new Int32Array();

/**
 * Compiles the test for the states from which a run may go on. Undefined if the model has neither a
 * constraint nor a time limit (a horizon).
 */
export function compileConstraint(system: System): StateTest | undefined {
  const constraint = constraintOf(system.stateSlots.model);
  return constraint && compileStatePredicate(system, 'constraint', constraint);
}
