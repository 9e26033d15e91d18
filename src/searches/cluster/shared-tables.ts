import { sumOf } from '../../engine/explore/saved-search.ts';
import {
  Deadlocks,
  expandSlots,
  Successors,
  type Missing,
  type StateLayout,
  type TransitionSystem,
} from '../../engine/explore/transition-system.ts';

interface Waiting {
  readonly missing: Missing;
  readonly states: number[];
}

/**
 * Keeps the tables of local states and steps equal in all processes of a distributed search. A
 * process that lacks a step writes an `ask` entry to the shared log. All processes compute the
 * missing steps in the order of the log, so they assign the same ids. At other times, no process
 * may add to its tables.
 */
export class SharedTables {
  /**
   * The version of the tables: how many requests to compute missing steps (`ask` entries of the
   * shared log) have been processed.
   */
  position = 0;
  readonly #system: TransitionSystem;
  /**
   * A deadlock test that is only used in {@link compute}. Its cache decides which local steps get
   * computed, so all processes must run it on the same states.
   */
  readonly #deadlocks: Deadlocks;
  readonly #sink = new Successors();
  /**
   * The hash of the tables of local steps after each call of {@link compute}, to verify that all
   * processes agree.
   */
  readonly #digests = [0];
  /**
   * Each way in which states have been packed into bits, with the version of the tables
   * (`position`) from which it applies. The packing only changes when the tables grow.
   */
  readonly #layouts: { readonly from: number; readonly layout: StateLayout }[];
  /**
   * The states that can't be expanded yet, grouped by the uncomputed step or other table entry that
   * they need.
   */
  readonly #waiting = new Map<string, Waiting>();
  /**
   * For each uncomputed step or other table entry that the other processes haven't been asked for
   * yet, one state that needs it.
   */
  #asks: number[] = [];

  constructor(system: TransitionSystem) {
    this.#system = system;
    this.#deadlocks = new Deadlocks(system);
    system.settle?.();
    this.#layouts = [{ from: 0, layout: system.layout }];
    system.isFrozen = true;
  }

  get areWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /**
   * Whether a state that had to wait can be expanded again, because the step or other table entry
   * that it lacked has been computed.
   */
  get areReady(): boolean {
    return [...this.#waiting.values()].some(({ missing }) => this.#system.isComputed?.(missing));
  }

  /**
   * A hash of the tables of local states and steps as they were after `position` calls of
   * {@link compute}. Processes compare these hashes to verify that their tables are equal.
   */
  digestAt(position: number): number {
    return this.#digests[position]!;
  }

  /** How states are currently packed into bits. */
  get layout(): StateLayout {
    return this.#layouts.at(-1)!.layout;
  }

  /** How states were packed into bits when the tables had the version `position`. */
  layoutAt(position: number): StateLayout {
    return this.#layouts.findLast(({ from }) => from <= position)!.layout;
  }

  /**
   * Computes the local steps and other table entries that are needed to expand these states. That
   * can change how states are packed.
   *
   * @param begin - Called before each state.
   */
  compute<State extends { readonly slots: readonly number[] }>(
    states: readonly State[],
    begin: (state: State) => void,
  ): void {
    const system = this.#system;
    let digest = this.#digests.at(-1)!;
    system.isFrozen = false;
    try {
      for (const state of states) {
        begin(state);
        digest = Math.imul(digest, 31) + this.#sumAfter(state.slots);
      }
    } finally {
      system.settle?.();
      system.isFrozen = true;
      this.position += 1;
      this.#digests.push((digest + (system.computed ?? 0)) | 0);
      if (system.layout !== this.layout) {
        this.#layouts.push({ from: this.position, layout: system.layout });
      }
    }
  }

  #sumAfter(slots: readonly number[]): number {
    const system = this.#system;
    const sink = this.#sink;
    for (;;) {
      const state = new Int32Array(system.layout.slotCount);
      state.set(slots);
      expandSlots(system, state, sink);
      const { layout } = system;
      const sum = sumOf(sink, 0);
      if (!this.#deadlocks.hasProgress(sink, 0)) this.#deadlocks.isDeadlocked(state);
      if (system.layout !== layout) continue;
      system.represent?.(sink, 0);
      return sum;
    }
  }

  /**
   * Remembers that a state can't be expanded until the `missing` local step or other table entry is
   * computed.
   */
  wait(state: number, missing: Missing): void {
    const key = `${missing.kind} ${missing.of} ${missing.value}`;
    const known = this.#waiting.get(key);
    if (known === undefined) {
      this.#waiting.set(key, { missing, states: [state] });
      this.#asks.push(state);
    } else known.states.push(state);
  }

  /**
   * Returns and forgets one state for each missing table entry, such as a local step, that the
   * other processes haven't been asked to compute yet.
   */
  takeAsks(): readonly number[] {
    const asks = this.#asks;
    this.#asks = [];
    return asks;
  }

  /**
   * Removes and returns the waiting states whose missing table entry, such as a local step, has
   * been computed. They may turn out to lack another one.
   */
  takeReady(): readonly number[] {
    const ready: number[] = [];
    for (const [key, { missing, states }] of this.#waiting) {
      if (this.#system.isComputed?.(missing) !== true) continue;
      this.#waiting.delete(key);
      for (const state of states) ready.push(state);
    }
    return ready;
  }
}
