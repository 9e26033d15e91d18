import type { Expander } from './expander.ts';
import type { StoredChecks } from './stored-checks.ts';
import { newStatesMax, type OwnPart, type Rounds, type Workers } from './workers.ts';

/** What a round has found, besides the new states in the store. */
export interface SearchedRound {
  /** The index after the last expanded state. */
  readonly next: number;
  /** The number of deadlocked states among them. */
  readonly stuck: number;
  /** The number of successors outside the constraint. */
  readonly constrained: number;
}

/** Decides which parts of a search several threads expand together. The result is the same as with one. */
export class SearchRounds {
  readonly #workers: Workers;
  readonly #expander: Expander;
  readonly #checks: StoredChecks;
  readonly #limits: { readonly statesMax: number; readonly bytesMax: number };
  /** The threads start once the search is large. */
  #rounds: Rounds | undefined;
  /** The search expands the states before this index alone. */
  #aloneUntil = 0;
  /** Where the present stretch of states began, and the work that only this thread can do until then. */
  #stretch = { first: 0, work: 0 };
  /** That work for each state of the last whole stretch. */
  #workPerState = Infinity;
  /** What this thread has found in its own part of a round. */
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
   * Expands many states at once.
   *
   * @param first - The first state that isn't expanded.
   * @param levelEnd - The index after the last state of its level.
   * @param isInBatch - Whether a round has ended within the present batch.
   * @returns Undefined if the search has to go on alone.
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

  /** The threads, if they can expand the next states and if there are enough of them. */
  #openRounds(first: number, levelEnd: number, isInBatch: boolean): Rounds | undefined {
    const { store, system } = this.#expander;
    const { shape } = this.#workers;
    if (this.#workers.count < 2 || system.isTable !== true) return undefined;
    if (first < this.#aloneUntil) return undefined;
    // Rounds go on to the end of a level, so that batches have to be counted only in a few.
    if (!isInBatch && !this.#isWorthStarting(first, levelEnd)) return undefined;
    // Near a limit, the search has to end at the same state as with one thread.
    const statesMore = newStatesMax(shape);
    if (store.count + statesMore > this.#limits.statesMax) return undefined;
    if (store.bytesWith(statesMore) + (system.bytes ?? 0) > this.#limits.bytesMax) return undefined;
    this.#rounds ??= this.#workers.open(system, store, this.#workers);
    return this.#rounds.isClosed ? undefined : this.#rounds;
  }

  /**
   * Whether the rest of a level is long, and the tables have had nearly all that the last states needed. Threads leave
   * the other states to this one, which then takes several times as long for them as alone.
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

  /** What this thread does in a round. A finding is left to a search by one thread. */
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
