import type { StateStore } from './state-store.ts';
import { Successors, type TransitionSystem } from './transition-system.ts';

/**
 * A system, and the states that a search has found. The expanded ones come first, and the initial
 * ones before all others.
 */
export interface Explored {
  readonly system: TransitionSystem;
  readonly store: StateStore;
  readonly expandedCount: number;
  readonly initialCount: number;
  /**
   * If present, a search for cycles treats the states from this index on as if they weren't stored.
   */
  readonly stateCount?: number;
  /** If present, a search for cycles merges some of the stored states. */
  readonly merged?: {
    /**
     * Whether a state is the representative of the states that are merged with it. Steps only lead
     * to representatives.
     */
    readonly isKept: (state: number) => boolean;
    /**
     * For each step in a buffer, writes the index of its target's representative into `indices`, or
     * -1.
     */
    readonly findTargets: (steps: Successors) => void;
  };
}

/** A stored state with its steps. The arrays are reused for the next state. */
export interface ExpandedState {
  readonly state: number;
  readonly slots: Int32Array;
  /** The steps that change the state. `store.indicesOf(steps)` looks up their targets. */
  readonly steps: Successors;
}

/**
 * Visits the states that a search has expanded, or some of them. Their steps come from tables, so
 * the layout doesn't change.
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

/** The state indices from `first` (inclusive) to `end` (exclusive). */
export function* statesFrom(first: number, end: number): Generator<number, void> {
  for (let state = first; state < end; state += 1) yield state;
}
