import type { Expander } from './expander.ts';
import type { StoredChecks } from './stored-checks.ts';
import { newStatesMax, type OwnPart, type Rounds, type Workers } from './workers.ts';

/**
 * What a round has found, besides the new states in the store. In a round, several threads expand a
 * range of states together.
 */
export interface SearchedRound {
  /** The index after the last expanded state. */
  readonly next: number;
  /** The number of deadlocked states among those expanded. */
  readonly stuck: number;
  /** The number of successors outside the constraint. */
  readonly constrained: number;
}

/**
 * Decides which parts of a search several threads expand together. The result is the same as with
 * one.
 */
export class SearchRounds {
  readonly #workers: Workers;
  readonly #expander: Expander;
  readonly #checks: StoredChecks;
  readonly #limits: { readonly statesMax: number; readonly bytesMax: number };
  /** The worker threads. They are only started once the search is large. */
  #rounds: Rounds | undefined;
  /** The states before this index are expanded without worker threads. */
  #aloneUntil = 0;
  /**
   * The start of the current measuring interval: its first state, and the count of work up to there
   * that only the main thread can do.
   */
  #stretch = { first: 0, work: 0 };
  /**
   * The work that only the main thread can do, per state, in the last complete measuring interval.
   */
  #workPerState = Infinity;
  /**
   * The deadlocks, and the states outside the constraint, that the main thread has found in its
   * part of a round.
   */
  #stuck = 0;
  #constrained = 0;

  constructor(
    workers: Workers,
    expander: Expander,
    checks: StoredChecks,
    limits: { readonly statesMax: number; readonly bytesMax: number },
  ) {
    this.#workers = workers;
    this.#expander = expander;
    this.#checks = checks;
    this.#limits = limits;
  }

  /**
   * Expands many states at once, with several threads.
   *
   * @param first - The first state that isn't expanded.
   * @param levelEnd - The index after the last state of its level.
   * @param isInBatch - Whether a round has ended within the current batch.
   * @returns Undefined if the search has to continue without worker threads.
   */
  run(first: number, levelEnd: number, isInBatch: boolean): SearchedRound | undefined {
    const { sink, system } = this.#expander;
    for (;;) {
      const rounds = this.#openRounds(first, levelEnd, isInBatch);
      const tests = rounds && this.#checks.sharedResults;
      if (rounds === undefined || tests === undefined) return undefined;
      const { generated } = sink;
      const { layout } = system;
      this.#stuck = this.#constrained = 0;
      const result = rounds.run(first, levelEnd, tests, this.#ownPart);
      sink.clear();
      if (result !== undefined) {
        sink.generated += result.generated;
        const constrained = this.#constrained + result.outside;
        return { next: result.end, stuck: this.#stuck, constrained };
      }
      sink.generated = generated;
      if (layout === system.layout) this.#aloneUntil = first + rounds.statesMax;
      else this.#expander.relayout();
      rounds.undo();
    }
  }

  /** Ends the threads. */
  close(): void {
    this.#rounds?.close();
  }

  /**
   * The worker threads, which are started if necessary. Undefined if they can't expand the next
   * states, or if that isn't worthwhile.
   */
  #openRounds(first: number, levelEnd: number, isInBatch: boolean): Rounds | undefined {
    const { store, system } = this.#expander;
    const { shape } = this.#workers;
    if (this.#workers.count < 2 || system.isTable !== true) return undefined;
    if (first < this.#aloneUntil) return undefined;
    // Once threads have started, they continue to the end of the level, so that the position within
    // a batch rarely has to be recomputed.
    if (!isInBatch && !this.#isWorthStarting(first, levelEnd)) return undefined;
    // Near a limit, the search has to end at the same state as with one thread.
    const statesMore = newStatesMax(shape);
    if (store.count + statesMore > this.#limits.statesMax) return undefined;
    if (store.bytesWith(statesMore) + (system.bytes ?? 0) > this.#limits.bytesMax) return undefined;
    this.#rounds ??= this.#workers.open(system, store, this.#workers);
    return this.#rounds.isClosed ? undefined : this.#rounds;
  }

  /**
   * Whether to use threads: the rest of the level is long, and the recent states have needed few
   * new table entries. Workers leave states that need new entries to the main thread, which then
   * takes several times as long for them as it would alone.
   */
  #isWorthStarting(first: number, levelEnd: number): boolean {
    const { statesMin, workPerStateMax } = this.#workers.shape;
    const states = first - this.#stretch.first;
    if (states >= statesMin) {
      const work = (this.#expander.system.computed ?? 0) + this.#checks.testCount;
      this.#workPerState = (work - this.#stretch.work) / states;
      this.#stretch = { first, work };
    }
    return levelEnd - first >= statesMin && this.#workPerState <= workPerStateMax;
  }

  /**
   * The main thread's part of a round. If a check finds something, the round is discarded and
   * repeated without workers.
   */
  readonly #ownPart: OwnPart = {
    successors: () => this.#expander.sink,
    expand: (state) => {
      const { store, sink } = this.#expander;
      sink.clear();
      try {
        const isDeadlocked = this.#expander.expand(state);
        if (this.#expander.isOutgrown) return false;
        const words = store.segmentOf(state);
        const offset = store.offsetOf(state);
        if (isDeadlocked) {
          this.#stuck += 1;
          if (this.#checks.find('deadlock', words, offset).length > 0) return false;
        }
        let isQuiet = true;
        this.#checks.findInSteps(store, state, { sink, first: 0 }, () => (isQuiet = false));
        const { count } = sink;
        if (!isQuiet || !this.#checks.removeOutside(sink, store.layout)) return false;
        this.#constrained += count - sink.count;
        return true;
      } catch {
        return false;
      }
    },
    checkState: (words, offset) => {
      try {
        return this.#checks.findInState(words, offset, true).length === 0;
      } catch {
        return false;
      }
    },
  };
}
