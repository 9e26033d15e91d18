import { FaultlineError } from '../../base/errors.ts';
import { Checker, type Check, type StateTest, type Stored } from './checks.ts';
import { INSIDE, OUTSIDE, QUIET } from './kernel/fields.ts';
import type { StateStore } from './state-store.ts';
import { TestTable } from './test-table.ts';
import type { StateLayout, Successors, TransitionSystem } from './transition-system.ts';
import type { SharedTests } from './workers.ts';

/** A constraint of a search. */
export interface Constraint extends Stored {
  /** Whether a state satisfies the constraint. */
  readonly includes: StateTest;
}

/**
 * The checks and the constraint of a search. It stores their results for the kernel and for other
 * threads: see `TestTable`.
 */
export class StoredChecks extends Checker {
  readonly constraint: Constraint | undefined;
  /** The number of states and steps for which the tests have run. */
  testCount = 0;
  readonly #system: TransitionSystem;
  readonly #testsMin: number | undefined;
  /**
   * The cached results of the tests of states, including the constraint, and of the tests of steps.
   */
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

  /**
   * Creates the cache for the results of some tests. Undefined if there are no tests, or if any of
   * them can't be cached.
   */
  #tableFor(kind: 'state' | 'step', tests: readonly Stored[]): TestTable | undefined {
    if (tests.length === 0 || this.#system.isTable !== true) return undefined;
    const questions = tests.flatMap((test) => test.questions ?? []);
    if (questions.length < tests.length) return undefined;
    return new TestTable(this.#system, kind, questions, this.#testsMin);
  }

  /**
   * Stops caching test results if the cache rarely hits. `stateCount` is the number of states so
   * far.
   */
  closeUselessTables(stateCount: number): void {
    this.#states?.closeIfUseless(stateCount);
    this.#steps?.closeIfUseless(2 * stateCount);
  }

  /** The addresses of the cached test results. They can change, so read this before each use. */
  get results(): SharedTests {
    return {
      states: this.#states?.address ?? 0,
      steps: this.#steps?.address ?? 0,
      isConstrained: this.constraint !== undefined,
    };
  }

  /**
   * The addresses of the cached test results, if every open test is cached. Worker threads can't
   * run the tests themselves.
   */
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

  /** The checks that match a state. `isInside` says whether the state satisfies the constraint. */
  findInState(words: Int32Array, offset: number, isInside: boolean): readonly number[] {
    this.testCount += 1;
    const found = this.find('state', words, offset);
    const result = isInside ? QUIET : OUTSIDE;
    if (found.length === 0) this.#states?.keep(result, words, offset, words, offset);
    return found;
  }

  /**
   * Checks the steps that change a stored state.
   *
   * @param first - The buffer position of the state's first successor.
   * @param onFinding - Called for each finding, with the offset of the step's target state in the
   * buffer.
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

  /**
   * Removes the successors outside the constraint from a buffer. Returns false if a check matches
   * any of them.
   */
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
