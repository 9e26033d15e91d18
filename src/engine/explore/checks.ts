import { behavesDifferently } from './saved-search.ts';
import { pausesAfter, type Pausable } from './pausable.ts';
import type { StateStore } from './state-store.ts';
import type { Questions } from './test-table.ts';
import type { Successors } from './transition-system.ts';

/** A test of the state whose words start at `offset`. */
export type StateTest = (words: Int32Array, offset: number) => boolean;
/** A test of a step. */
export type StepTest = (
  before: Int32Array,
  beforeOffset: number,
  after: Int32Array,
  afterOffset: number,
) => boolean;

/**
 * Lets a search cache the results of a test, so that the kernel and other threads needn't run it.
 */
export interface Stored {
  /** What the test reads from states. Its result must depend on nothing else. */
  readonly questions?: Questions | undefined;
}

/**
 * For a system that tests its steps itself, because it changes their target states before the
 * search sees them. An example is a system that shifts stored timestamps so that the clock can
 * stand still.
 */
interface HiddenSteps {
  /** Whether the check has found something in a step from the state that was just expanded. */
  readonly findsFrom?: StateTest;
}

/** A condition that a search checks. Each check ends at its first finding. */
export type Check =
  /** Finds a state in which the test is true. */
  | (Stored & { readonly kind: 'state'; readonly finds: StateTest })
  /** Finds a step that changes the state and for which the test is true. */
  | (Stored & HiddenSteps & { readonly kind: 'step'; readonly finds: StepTest })
  /** Finds a deadlocked state in which the test is true. See `Deadlocks`. */
  | { readonly kind: 'deadlock'; readonly finds: StateTest };

/** A state or a step that a check has found. */
export interface Finding {
  /** The index of the check. */
  readonly check: number;
  /**
   * The index of the found state. If there are `slots`, the index of the state before it, or -1 for
   * an initial state.
   */
  readonly from: number;
  /** The slots of the found state if it isn't stored, or if it is the end of a found step. */
  readonly slots: Int32Array | undefined;
}

/** A check with its index. A test of a state ignores the second state. */
interface NumberedCheck extends Stored, HiddenSteps {
  readonly kind: string;
  readonly index: number;
  readonly finds: StepTest;
}

const nothing: readonly number[] = [];

/** Runs the checks of a search on its states and steps. */
export class Checker {
  /** The checks that haven't found anything yet. */
  readonly open: Record<Check['kind'], readonly NumberedCheck[]>;
  /**
   * The buffer position of the successor that is being tested, or -1. If a test throws, this
   * identifies the state.
   */
  item = -1;

  /** @param checks - Checks of whole behaviors are ignored. */
  constructor(checks: readonly (Check | { readonly kind: 'behavior' })[]) {
    const all = checks.flatMap((check, index) => ('finds' in check ? [{ ...check, index }] : []));
    const ofKind = (wanted: Check['kind']) => all.filter(({ kind }) => kind === wanted);
    this.open = { state: ofKind('state'), step: ofKind('step'), deadlock: ofKind('deadlock') };
  }

  /** Removes a check that has found something. */
  close(check: number): void {
    for (const kind of ['state', 'step', 'deadlock'] as const) {
      this.open[kind] = this.open[kind].filter(({ index }) => index !== check);
    }
  }

  /**
   * The indices of the open checks of one kind that match a state. For a check of steps, pass the
   * next state as `after`.
   */
  // oxlint-disable-next-line max-params -- An options object for each state would be too slow.
  find(
    kind: Check['kind'],
    words: Int32Array,
    offset: number,
    after = words,
    afterOffset = offset,
  ): readonly number[] {
    let found = nothing;
    for (const { index, finds } of this.open[kind]) {
      if (finds(words, offset, after, afterOffset)) found = [...found, index];
    }
    return found;
  }

  /**
   * Tests the steps that change a state.
   *
   * @param after - The state's successors: those in the buffer from `first` on.
   * @param tested - Called for each step with the checks that match it, and the offset of its
   * target state.
   */
  findSteps(
    before: Int32Array,
    start: number,
    after: { readonly sink: Successors; readonly first: number; readonly wordCount: number },
    tested: (found: readonly number[], offset: number) => void,
  ): void {
    const { sink, first, wordCount } = after;
    for (let item = first; item < sink.count && this.open.step.length > 0; item += 1) {
      const offset = item * wordCount;
      let word = 0;
      while (word < wordCount && before[start + word] === sink.words[offset + word]) word += 1;
      if (word === wordCount) continue;
      this.item = item;
      tested(this.find('step', before, start, sink.words, offset), offset);
    }
    this.item = -1;
  }

  /**
   * Evaluates the checks again on the states of a restored search, and on the steps by which they
   * were found. The results are known, but this refills the checks' caches. Checks that find
   * something are closed.
   *
   * @param known - The checks that had found something in the saved search.
   * @throws FaultlineError `FL406` if another check finds something now, because its code has
   * changed.
   */
  *repeat(store: StateStore, known: ReadonlySet<number>): Pausable<void> {
    const note = (check: number) => {
      if (!known.has(check)) throw behavesDifferently('a property has another result');
      this.close(check);
    };
    for (let index = 0; index < store.count; index += 1) {
      if (pausesAfter(index)) yield;
      const words = store.segmentOf(index);
      const offset = store.offsetOf(index);
      this.find('state', words, offset).forEach(note);
      const parent = store.parentOf(index);
      if (parent < 0) continue;
      const before = store.segmentOf(parent);
      const start = store.offsetOf(parent);
      this.find('step', before, start, words, offset).forEach(note);
    }
  }
}
