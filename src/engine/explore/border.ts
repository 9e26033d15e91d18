import { FaultlineError } from '../../errors.ts';
import type { Finding, StateTest } from './checks.ts';
import type { Expander } from './expander.ts';
import { slotsAt, Successors } from './transition-system.ts';

/** A state that a search has checked but not expanded: see {@link Finding}. */
export type BorderState = Omit<Finding, 'check'>;

/** The border of a bounded search. */
export interface Border {
  /** The constraint, if it has rejected a state. */
  readonly includes: StateTest | undefined;
  /** Successors outside the constraint are those of the states before this index. -1 stands for the start. */
  readonly expandedEnd: number;
  /** The states from `expandedEnd` to this index are at the maximum depth. */
  readonly end: number;
}

/** The search pauses after this many states. */
const statesPerPart = 512;

/**
 * Finds the deadlocks that a search misses because it doesn't expand them: states outside the constraint, and those at the
 * maximum depth. Those with shorter paths come first. It yields undefined to pause.
 *
 * Cost: one expansion of each of these states and, with a constraint, one more of each stored state.
 */
export function* deadlocksAt(
  { includes, expandedEnd, end }: Border,
  expander: Expander,
): Generator<BorderState | undefined, void> {
  const { system, store } = expander;
  const sink = new Successors(system.memory);
  for (let from = -1; from < expandedEnd; from += 1) {
    if (includes === undefined) break;
    const { layout } = store;
    sink.clear();
    if (from < 0) system.initial(sink);
    else {
      system.expand(store.segmentOf(from), store.offsetOf(from), sink);
      system.represent?.(sink, 0);
    }
    const outside: Int32Array[] = [];
    for (let offset = 0; offset < sink.count * layout.wordCount; offset += layout.wordCount) {
      if (!includes(sink.words, offset)) outside.push(slotsAt(layout, sink.words, offset));
    }
    for (const slots of outside) if (isDeadlockedAtBorder(expander, slots)) yield { from, slots };
    if ((from + 1) % statesPerPart === 0) yield;
  }
  for (let from = expandedEnd; from < end; from += 1) {
    if (isDeadlockedAtBorder(expander, from)) yield { from, slots: undefined };
    if ((from + 1) % statesPerPart === 0) yield;
  }
}

/** Like `Expander.isDeadlocked`, for a state whose steps are beyond the bounds. An error in one of them is, too. */
export function isDeadlockedAtBorder(expander: Expander, state: number | Int32Array): boolean {
  try {
    return expander.isDeadlocked(state);
  } catch (error) {
    if (!(error instanceof FaultlineError) || !error.code.startsWith('FL2')) throw error;
    if (expander.isOutgrown) expander.relayout();
    return false;
  }
}
