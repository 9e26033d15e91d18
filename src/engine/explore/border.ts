import { FaultlineError } from '../../base/errors.ts';
import type { Finding, StepTest } from './checks.ts';
import { batchSuccessorsMin, type Expander } from './expander.ts';
import { OUTSIDE, SOURCE_MASK } from './kernel/fields.ts';
import { withFewestFaults, type SearchedLevels } from './paths.ts';
import type { StoredChecks } from './stored-checks.ts';
import { Successors } from './transition-system.ts';

/** What {@link DeadlockChecks} need from their search. */
interface DeadlockSearch {
  readonly findings: Finding[];
  /** Adds a finding, which may end the search. */
  readonly report: (finding: Finding) => void;
  /**
   * Records which stored state is being tested, so that an error in a check can name that state.
   */
  readonly visit: (state: number) => void;
  /** Whether the constraint has rejected a state. */
  readonly hasRejected: () => boolean;
  readonly levels: () => SearchedLevels;
}

/**
 * Counts and checks the deadlocks of a breadth-first search. It first covers the expanded states,
 * and then the *border*: the states that the search leaves unexpanded because of the constraint or
 * the maximum depth.
 */
export class DeadlockChecks {
  /** The number of deadlocked states that were expanded. */
  count = 0;
  /** Whether states beyond the bounds were tested. */
  hasProbedBorder = false;

  readonly #expander: Expander;
  readonly #checks: StoredChecks;
  readonly #search: DeadlockSearch;
  /** The deadlocks among the states before this index have already been counted. */
  #countedEnd = 0;
  /**
   * The deadlocks that were just found, by index in `findings`. Each may still be replaced by a
   * deadlock in the same level that needs fewer faults.
   */
  #newFindings: { readonly at: number; readonly finds: StepTest }[] = [];
  /**
   * An iterator over the deadlocks among the unexpanded states. Set once the search has found all
   * states.
   */
  #border: Iterator<BorderState | undefined, void> | undefined;
  #outside: OutsideStates | undefined;

  constructor(expander: Expander, checks: StoredChecks, search: DeadlockSearch) {
    this.#expander = expander;
    this.#checks = checks;
    this.#search = search;
  }

  /** Counts and checks a stored state that is deadlocked. */
  check(index: number): void {
    // A restarted batch expands the same states again.
    if (index < this.#countedEnd) return;
    this.skipTo(index + 1, 1);
    this.#checkState({ from: index, slots: undefined });
  }

  /** Adds the deadlocks that threads or a saved search have counted in the states before `end`. */
  skipTo(end: number, count: number): void {
    this.#countedEnd = end;
    this.count += count;
  }

  /**
   * Whether the search is looking for deadlocks among its unexpanded states: see
   * {@link openBorder}.
   */
  get isAtBorder(): boolean {
    return this.#border !== undefined;
  }

  /**
   * Starts looking for deadlocks among the states that the search didn't expand. The states from
   * `expandedEnd` on are at the maximum depth.
   */
  openBorder(expandedEnd: number): void {
    this.#border = this.#probe(expandedEnd, this.#expander.store.count);
  }

  /** Stops looking at unexpanded states, because the search continues with a higher bound. */
  closeBorder(): void {
    this.#border = undefined;
  }

  /**
   * Checks the next unexpanded states for deadlocks, if {@link openBorder} was called. Returns true
   * once none are left to check.
   */
  advanceBorder(): boolean {
    if (this.#border === undefined) return false;
    const { done, value: state } = this.#border.next();
    if (state !== undefined) this.#checkState(state);
    return done === true || this.#checks.open.deadlock.length === 0;
  }

  /**
   * Replaces each newly found deadlock by a simpler one: a deadlock outside the constraint with a
   * shorter path, or else the deadlock in the same level that needs the fewest faults.
   */
  preferSimplest(): void {
    const { findings, levels } = this.#search;
    for (const { at, finds } of this.#newFindings) {
      const finding = findings[at]!;
      const earlier = this.#findEarlier(finding.from, finds);
      if (earlier !== undefined) {
        findings[at] = { ...finding, ...earlier };
        continue;
      }
      const from = withFewestFaults(levels(), finding.from, (state) => {
        const isFound = this.#findsIn({ from: state, slots: undefined }, finds);
        return isFound && isDeadlockedAtBorder(this.#expander, state);
      });
      findings[at] = { ...finding, from };
    }
    this.#newFindings = [];
  }

  #checkState(state: BorderState): void {
    const { findings, report } = this.#search;
    for (const { index: check, finds } of this.#checks.open.deadlock) {
      if (!this.#findsIn(state, finds)) continue;
      if (!state.slots) this.#newFindings.push({ at: findings.length, finds });
      report({ check, ...state });
    }
  }

  #findsIn({ from, slots }: BorderState, finds: StepTest): boolean {
    const { store } = this.#expander;
    this.#search.visit(from);
    const words = slots ? new Int32Array(store.layout.wordCount) : store.segmentOf(from);
    const offset = slots ? 0 : store.offsetOf(from);
    if (slots) store.layout.pack(slots, words, 0);
    return finds(words, offset, words, offset);
  }

  /**
   * Finds a deadlock outside the constraint whose path is shorter than the path to the stored
   * `state`.
   */
  #findEarlier(state: number, finds: StepTest): BorderState | undefined {
    const { levels } = this.#search.levels();
    const end = levels[levels.findLastIndex((first) => first <= state) - 1] ?? -1;
    for (const found of this.#probe(end, end)) {
      if (found !== undefined && this.#findsIn(found, finds)) return found;
    }
    return undefined;
  }

  #probe(expandedEnd: number, end: number) {
    this.hasProbedBorder = true;
    if (this.#search.hasRejected())
      this.#outside ??= new OutsideStates(this.#expander, this.#checks);
    return deadlocksAt({ outside: this.#outside, expandedEnd, end }, this.#expander);
  }
}

/** A state that a search has checked but not expanded: see {@link Finding}. */
type BorderState = Omit<Finding, 'check'>;

/** The states that a bounded search has found but not expanded. */
interface Border {
  /** Finds the states outside the constraint. Undefined if the constraint has rejected none. */
  readonly outside: OutsideStates | undefined;
  /**
   * The stored states before this index were expanded, so their successors may be outside the
   * constraint. Initial states count as successors of -1.
   */
  readonly expandedEnd: number;
  /** The states from `expandedEnd` to this index are at the maximum depth. */
  readonly end: number;
}

/** The search for deadlocks pauses after this many states. */
const statesPerPart = 512;

/**
 * Finds the deadlocks that a search misses because it doesn't expand them: states outside the
 * constraint, and those at the maximum depth. Those with shorter paths come first. It yields
 * undefined to pause.
 *
 * Cost: at most one expansion of each of these states and, with a constraint, one more of each
 * stored state.
 */
function* deadlocksAt(
  { outside, expandedEnd, end }: Border,
  expander: Expander,
): Generator<BorderState | undefined, void> {
  for (let first = -1; first < expandedEnd;) {
    if (outside === undefined) break;
    const partEnd = statesPerPart * (Math.floor(first / statesPerPart) + 1);
    const { next, byParent } = outside.find(first, Math.min(partEnd, expandedEnd));
    for (const [from, states] of byParent) {
      // Filter again, because testing the earlier states of the batch may have computed steps that
      // show progress.
      const open = states.filter((slots) => expander.system.hasKnownProgress?.(slots) !== true);
      for (const slots of open) if (isDeadlockedAtBorder(expander, slots)) yield { from, slots };
    }
    first = next;
    if (next === partEnd) yield;
  }
  for (let from = expandedEnd; from < end; from += 1) {
    if (isDeadlockedAtBorder(expander, from)) yield { from, slots: undefined };
    if ((from + 1) % statesPerPart === 0) yield;
  }
}

/** Finds the successors of stored states that are outside the constraint and may be deadlocked. */
class OutsideStates {
  readonly #expander: Expander;
  readonly #checks: StoredChecks;
  readonly #sink: Successors;

  constructor(expander: Expander, checks: StoredChecks) {
    this.#expander = expander;
    this.#checks = checks;
    this.#sink = new Successors(expander.system.memory);
  }

  /**
   * Finds the candidates among the successors of one batch of stored states, starting at `first`.
   * Returns them grouped by parent, and `next`, the first state after the batch.
   */
  find(first: number, end: number) {
    const { system, store } = this.#expander;
    const { memory } = system;
    const { layout } = store;
    const sink = this.#sink;
    const next = this.#expand(first, end);
    const tests = this.#checks.results.states;
    const address = memory.addressOf(sink.words);
    const slots = new Int32Array(layout.slotCount);
    const byParent = new Map<number, Int32Array[]>();
    if (tests === 0) store.indicesOf(sink);
    for (let item = 0; item < sink.count; item += 1) {
      // Skip a successor that is stored, because it satisfies the constraint.
      if (tests === 0 && sink.indices[item]! >= 0) continue;
      if (first >= 0 && system.isTable === true && this.#keepsProgress(item)) continue;
      const offset = item * layout.wordCount;
      const result = tests === 0 ? 0 : memory.kernel.resultAt(tests, address + 4 * offset);
      if (result !== 0 && result !== OUTSIDE) continue;
      layout.unpack(sink.words, offset, slots);
      // Usually the step of one process has left the constraint, and another process can still take
      // a known step.
      if (system.hasKnownProgress?.(slots) === true) continue;
      if (result === 0 && this.#checks.constraint!.includes(sink.words, offset)) continue;
      const from = sink.parents[item]!;
      if (!byParent.has(from)) byParent.set(from, []);
      byParent.get(from)!.push(slots.slice());
    }
    return { next, byParent };
  }

  /**
   * Whether a successor is certain to enable progress. That is so if its neighbor in the buffer has
   * the same parent and is reached by an independent step that makes progress, because that step
   * stays enabled. False means unknown.
   */
  #keepsProgress(item: number): boolean {
    const { origins, parents, actions, count } = this.#sink;
    const other = item + 1 < count && parents[item + 1] === parents[item] ? item + 1 : item - 1;
    if (other < 0 || parents[other] !== parents[item]) return false;
    // An origin of 0 means that the slots that the step touches aren't known.
    if (origins[item] === 0 || origins[other] === 0) return false;
    if ((origins[item]! & origins[other]! & ~SOURCE_MASK) !== 0) return false;
    return this.#expander.isProgress(actions[other]!);
  }

  /**
   * Expands a batch of states into the buffer, and returns the first state that it hasn't expanded.
   * The search has already computed these steps, so the layout doesn't change.
   */
  #expand(first: number, end: number): number {
    const { system, store, isTable } = this.#expander;
    const sink = this.#sink;
    sink.clear();
    sink.reserve(2 * batchSuccessorsMin, store.layout.wordCount);
    let next = first;
    if (first >= 0 && isTable)
      next = store.expandAll(sink, { first, end, enough: batchSuccessorsMin });
    if (next === first) {
      if (first < 0) system.initial(sink);
      else system.expand(store.segmentOf(first), store.offsetOf(first), sink);
      sink.parents.fill(first, 0, sink.count);
      next += 1;
    }
    if (first >= 0) system.represent?.(sink, 0);
    return next;
  }
}

/**
 * Like `Expander.isDeadlocked`, for a state whose steps are beyond the bounds of the search. If
 * such a step throws, the error is out of bounds too: it is ignored, and the state doesn't count as
 * deadlocked.
 */
function isDeadlockedAtBorder(expander: Expander, state: number | Int32Array): boolean {
  try {
    return expander.isDeadlocked(state);
  } catch (error) {
    if (!(error instanceof FaultlineError) || !error.code.startsWith('FL2')) throw error;
    if (expander.isOutgrown) expander.relayout();
    return false;
  }
}
