import type { StateStore } from './state-store.ts';
import { Successors, type TransitionSystem } from './transition-system.ts';

/** A system, and the states that a search has found. The expanded ones come first, and the initial ones before all others. */
export interface Explored {
  readonly system: TransitionSystem;
  readonly store: StateStore;
  readonly expandedCount: number;
  readonly initialCount: number;
  /** If present, a search for cycles treats the states from this index on as if they weren't stored. */
  readonly stateCount?: number;
  /** If present, a search for cycles treats some stored states as one. */
  readonly merged?: {
    /** Whether a state stands for those that are merged with it. Steps only lead to such states. */
    readonly isKept: (state: number) => boolean;
    /** For each step in a buffer, writes the index of the kept state after it into `indices`, or -1. */
    readonly findTargets: (steps: Successors) => void;
  };
}

/** A stored state with its steps. The next one uses the same arrays. */
export interface ExpandedState {
  readonly state: number;
  readonly slots: Int32Array;
  /** The steps that change it. `store.indicesOf(steps)` finds where they lead. */
  readonly steps: Successors;
}

/**
 * Visits the states that a search has expanded, or some of them. Their steps come from tables, so the layout doesn't change.
 *
 * Cost: one expansion of each state.
 */
export function* expandedAgain(
  { system, store, expandedCount }: Explored,
  states: Iterable<number> = statesFrom(0, expandedCount),
): Generator<ExpandedState, void> {
  const slots = new Int32Array(store.layout.slotCount);
  const steps = new Successors(system.memory);
  for (const state of states) {
    const words = store.segmentOf(state);
    const offset = store.offsetOf(state);
    steps.clear();
    system.expand(words, offset, steps);
    system.represent?.(steps, 0);
    store.layout.unpack(words, offset, slots);
    yield { state, slots, steps };
  }
}

/** The indices from one state to another, without the last. */
export function* statesFrom(first: number, end: number): Generator<number, void> {
  for (let state = first; state < end; state += 1) yield state;
}
