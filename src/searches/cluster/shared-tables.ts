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
 * Keeps the tables of local states and steps equal in all processes of a distributed search. A process that lacks an
 * entry sends an `ask` note, and all processes compute the entries in the order of these notes, so they assign the same
 * numbers. At other times, the tables are frozen.
 */
export class SharedTables {
  /** The number of `ask` notes processed so far, which serves as the version of the tables. */
  position = 0;
  readonly #system: TransitionSystem;
  /**
   * A deadlock test used only for `ask` notes. Its cache decides which entries get computed, so it must be equal in all
   * processes.
   */
  readonly #deadlocks: Deadlocks;
  readonly #sink = new Successors();
  /** The hash of the tables after each `ask` note. */
  readonly #digests = [0];
  /**
   * Each layout of packed states, with the `position` from which it applies. The layout only changes when the tables
   * grow.
   */
  readonly #layouts: { readonly from: number; readonly layout: StateLayout }[];
  /** The states that can't be expanded yet, grouped by the table entry that they lack. */
  readonly #waiting = new Map<string, Waiting>();
  /** For each missing table entry that hasn't been requested yet, one state that needs it. */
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

  /** Whether a table entry that some state waits for has been computed. */
  get areReady(): boolean {
    return [...this.#waiting.values()].some(({ missing }) => this.#system.isComputed?.(missing));
  }

  /** A hash of everything computed for the first `position` `ask` notes. Equal tables have equal hashes. */
  digestAt(position: number): number {
    return this.#digests[position]!;
  }

  /** How states are packed now. */
  get layout(): StateLayout {
    return this.#layouts.at(-1)!.layout;
  }

  /** How states were packed after the first `position` `ask` notes. */
  layoutAt(position: number): StateLayout {
    return this.#layouts.findLast(({ from }) => from <= position)!.layout;
  }

  /**
   * Computes what the expansions of these states need. The layout can change.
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

  /** Remembers that a state can't be expanded yet. */
  wait(state: number, missing: Missing): void {
    const key = `${missing.kind} ${missing.of} ${missing.value}`;
    const known = this.#waiting.get(key);
    if (known === undefined) {
      this.#waiting.set(key, { missing, states: [state] });
      this.#asks.push(state);
    } else known.states.push(state);
  }

  /** Returns and clears the states whose missing table entries haven't been requested yet. */
  takeAsks(): readonly number[] {
    const asks = this.#asks;
    this.#asks = [];
    return asks;
  }

  /**
   * Removes and returns the waiting states whose missing table entry has been computed. They may turn out to lack
   * another one.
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
