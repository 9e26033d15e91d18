import type { Pausable } from './pausable.ts';
import { RecentStates } from './recent-states.ts';
import { ComputedSteps, type SavedSearch, type StepKind } from './saved-search.ts';
import { StateStore, type StoreShape } from './state-store.ts';
import {
  Deadlocks,
  slotsAt,
  Successors,
  type Expansion,
  type TransitionSystem,
} from './transition-system.ts';

/** The number of successors that a search stores and checks together. */
export const batchSuccessorsMin = 2048;

/** What a search needs to expand states. */
export interface ExpanderOptions {
  readonly system: TransitionSystem;
  readonly shape?: StoreShape;
  /**
   * Whether to store the parent of each state. True by default. Otherwise, `pathTo` has to search
   * for the parents.
   */
  readonly hasParents?: boolean;
  /** Whether the search will be saved. */
  readonly isSaved?: boolean;
}

/**
 * Expands stored states. The kernel (the search's inner loop) expands most states in batches, from
 * tables. This class expands the others one by one: states for which the system must first compute
 * a table entry, and states that may be deadlocked.
 */
export class Expander {
  readonly system: TransitionSystem;
  readonly store: StateStore;
  /** The buffer for successors. After construction, it holds the initial states. */
  readonly sink: Successors;
  readonly recent: RecentStates;
  /**
   * A log of the expansions in which the system computed something new. Only kept if the search
   * will be saved.
   */
  readonly steps: ComputedSteps | undefined;
  readonly #deadlocks: Deadlocks;

  constructor({ system, shape, hasParents, isSaved }: ExpanderOptions) {
    this.system = system;
    this.sink = new Successors(system.memory);
    this.recent = new RecentStates(system.memory);
    this.#deadlocks = new Deadlocks(system);
    system.initial(this.sink);
    if (isSaved === true) this.steps = new ComputedSteps(system);
    this.store = new StateStore(system, shape, hasParents);
    this.recent.clear(this.store.layout);
  }

  /** Computes the tables of a saved search again, and reads its states. */
  *restore(saved: SavedSearch): Pausable<void> {
    yield* this.steps!.repeat(saved, this.sink, this.#deadlocks);
    this.relayout();
    yield* this.store.restore(saved);
  }

  /**
   * Whether a slot has outgrown its bits, so that the stored states must be repacked: see
   * `relayout`.
   */
  get isOutgrown(): boolean {
    return this.system.layout !== this.store.layout;
  }

  /** Packs the store in the new layout, and empties the buffer. */
  relayout(): void {
    this.store.relayout(this.system.layout);
    this.recent.clear(this.store.layout);
    this.sink.clear();
  }

  /** Whether the kernel can expand states now. */
  get isTable(): boolean {
    return this.system.isTable === true || this.system.isTableNow === true;
  }

  /**
   * Lets the kernel add the successors of many states to the buffer. Returns the first state that
   * it hasn't expanded. Check `isOutgrown` afterwards.
   */
  expandAll(expansion: Expansion): number {
    const { count } = this.sink;
    const next = this.store.expandAll(this.sink, expansion);
    this.system.represent?.(this.sink, count);
    return next;
  }

  /**
   * Adds the successors of a state to the buffer, and returns whether it is deadlocked. Check
   * `isOutgrown` afterwards.
   */
  expand(state: number): boolean {
    const { store, sink, system } = this;
    const { count, generated } = sink;
    const { computed } = system;
    system.expand(store.segmentOf(state), store.offsetOf(state), sink);
    const isDeadlocked = !this.isOutgrown && this.#isStuck(state, count, generated);
    if (computed !== system.computed) this.#note('expansion', state, count);
    return isDeadlocked;
  }

  /** Whether an expanded state is deadlocked. Its successors start at `first` in the buffer. */
  #isStuck(state: number, first: number, generated: number): boolean {
    const { sink } = this;
    if (sink.generated === generated) return true;
    return (
      !this.#deadlocks.hasProgress(sink, first) && this.#deadlocks.isDeadlocked(this.#slots(state))
    );
  }

  /** Whether the action with this number prevents a deadlock. */
  isProgress(action: number): boolean {
    return this.#deadlocks.roleOf(action) === 'progress';
  }

  /**
   * Whether a state is deadlocked. Unlike `expand`, this adds no successors to the buffer. Pass the
   * state's index or its slots.
   */
  isDeadlocked(state: number | Int32Array): boolean {
    const { computed } = this.system;
    const isDeadlocked = this.#deadlocks.isDeadlocked(this.#slots(state));
    if (computed !== this.system.computed) this.#note('deadlock', state, this.sink.count);
    if (this.isOutgrown) this.relayout();
    return isDeadlocked;
  }

  /**
   * The number of successors that the current batch would hold if one thread had expanded the
   * states that several threads have expanded. With this count, a search that ends within a level
   * ends after the same batch for any number of threads.
   *
   * @param first - The first state of this batch or of an earlier one.
   * @param end - The index after the last expanded state.
   */
  batchCount(first: number, end: number): number {
    const { store, sink } = this;
    const { generated } = sink;
    let count = 0;
    for (let state = first; state < end; state += 1) {
      sink.clear();
      this.system.expand(store.segmentOf(state), store.offsetOf(state), sink);
      count += sink.count;
      if (count >= batchSuccessorsMin) count = 0;
    }
    sink.clear();
    sink.generated = generated;
    return count;
  }

  /**
   * Logs a state in which the system has computed something new, so that a saved search can repeat
   * the computation.
   */
  #note(kind: StepKind, state: number | Int32Array, first: number): void {
    this.steps?.add(kind, this.#slots(state), this.sink, this.isOutgrown ? this.sink.count : first);
  }

  #slots(state: number | Int32Array): Int32Array {
    const { store } = this;
    if (typeof state === 'number') {
      return slotsAt(store.layout, store.segmentOf(state), store.offsetOf(state));
    }
    const slots = new Int32Array(store.layout.slotCount);
    slots.set(state);
    return slots;
  }
}
