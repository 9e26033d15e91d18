import { FaultlineError } from '../../base/errors.ts';
import { Checker, type Check, type StateTest, type Stored } from './checks.ts';
import { INSIDE, OUTSIDE, QUIET } from './kernel/fields.ts';
import type { StateStore } from './state-store.ts';
import { TestTable } from './test-table.ts';
import type { StateLayout, Successors, TransitionSystem } from './transition-system.ts';
import type { SharedTests } from './workers.ts';

/** A constraint of a search. */
export interface Constraint extends Stored {
  /** Whether a state satisfies it. */
  readonly includes: StateTest;
}

/** The checks and the constraint of a search. It stores their results for the kernel and for other threads: see `TestTable`. */
export class StoredChecks extends Checker {
  readonly constraint: Constraint | undefined;
  /** The number of states and steps for which the tests have run. */
  testCount = 0;
  readonly #system: TransitionSystem;
  readonly #testsMin: number | undefined;
  /** The results for states, including those of the constraint, and for steps. */
  #states: TestTable | undefined;
  #steps: TestTable | undefined;

  constructor(
    system: TransitionSystem,
    checks: readonly Check[],
    constraint: Constraint | undefined,
    testsMin: number | undefined,
  ) {
    super(checks);
    this.#system = system;
    this.constraint = constraint;
    this.#testsMin = testsMin;
    this.#newTables();
  }

  override close(check: number): void {
    super.close(check);
    this.#states?.close();
    this.#steps?.close();
    this.#newTables();
  }

  #newTables(): void {
    const { state, step } = this.open;
    this.#states = this.#tableFor('state', this.constraint ? [this.constraint, ...state] : state);
    this.#steps = this.#tableFor('step', step);
  }

  /** The table for some tests. Undefined without tests, and if the result of one can't be stored. */
  #tableFor(kind: 'state' | 'step', tests: readonly Stored[]): TestTable | undefined {
    if (tests.length === 0 || this.#system.isTable !== true) return undefined;
    const questions = tests.flatMap((test) => test.questions ?? []);
    if (questions.length < tests.length) return undefined;
    return new TestTable(this.#system, kind, questions, this.#testsMin);
  }

  /** Stops storing results that don't come back, given the number of states so far. */
  closeUselessTables(stateCount: number): void {
    this.#states?.closeIfUseless(stateCount);
    this.#steps?.closeIfUseless(2 * stateCount);
  }

  /** Where the results are. Read this before each use. */
  get results(): SharedTests {
    return {
      states: this.#states?.address ?? 0,
      steps: this.#steps?.address ?? 0,
      isConstrained: this.constraint !== undefined,
    };
  }

  /** The results, if other threads can do without the tests. */
  get sharedResults(): SharedTests | undefined {
    const { results, constraint, open } = this;
    const hasStates = results.states !== 0 || (constraint === undefined && open.state.length === 0);
    const hasSteps = results.steps !== 0 || open.step.length === 0;
    return hasStates && hasSteps ? results : undefined;
  }

  /** Whether a state satisfies the constraint. */
  includes(words: Int32Array, offset: number): boolean {
    if (this.constraint?.includes(words, offset) === false) return false;
    this.#states?.keep(INSIDE, words, offset, words, offset);
    return true;
  }

  /** The checks that find something in a state. It satisfies the constraint if `isInside`. */
  findInState(words: Int32Array, offset: number, isInside: boolean): readonly number[] {
    this.testCount += 1;
    const found = this.find('state', words, offset);
    const result = isInside ? QUIET : OUTSIDE;
    if (found.length === 0) this.#states?.keep(result, words, offset, words, offset);
    return found;
  }

  /**
   * Checks the steps from a stored state that change it.
   *
   * @param first - Its successors in the buffer start here.
   * @param onFinding - Called for each finding, with the place where the state after the step starts.
   */
  findInSteps(
    store: StateStore,
    state: number,
    { sink, first }: { readonly sink: Successors; readonly first: number },
    onFinding: (check: number, offset: number) => void,
  ): void {
    if (this.open.step.length === 0) return;
    const results = this.#steps?.address ?? 0;
    if (results !== 0 && store.areQuiet(state, sink, first, results)) return;
    const before = store.segmentOf(state);
    const start = store.offsetOf(state);
    const after = { sink, first, wordCount: store.layout.wordCount };
    this.findSteps(before, start, after, (found, offset) => {
      this.testCount += 1;
      if (found.length === 0) this.#steps?.keep(QUIET, before, start, sink.words, offset);
      for (const check of found) onFinding(check, offset);
    });
  }

  /** Removes the successors outside the constraint. Returns false if a check finds something in one. */
  removeOutside(successors: Successors, { wordCount }: StateLayout): boolean {
    for (let item = 0; this.constraint !== undefined && item < successors.count;) {
      const offset = item * wordCount;
      if (this.includes(successors.words, offset)) {
        item += 1;
        continue;
      }
      if (this.findInState(successors.words, offset, false).length > 0) return false;
      successors.remove(item, wordCount);
    }
    return true;
  }
}

/** The error for a constraint that rejects every initial state. */
export function nothingInside(): FaultlineError {
  return new FaultlineError(
    'FL405',
    'The constraint rejects every initial state: there is nothing to check.',
    'change the constraint so that it accepts at least one initial state.',
  );
}
