import { expandedAgain, statesFrom, type Explored } from './explored.ts';
import { IntList } from './int-list.ts';
import type { StateStore } from './state-store.ts';
import type { Successors } from './transition-system.ts';

/** Which steps of a run count toward its bound, and at which bound a search ends. */
export interface CostOrder {
  readonly isCounted: (action: number) => boolean;
  /**
   * Whether to end the search at the bound `max`. Called whenever all states within a bound have
   * been found and more states lie beyond it.
   */
  readonly isEnough: (max: number, states: number) => boolean;
}

/**
 * Orders a search by the number of counted steps that a state needs: first all states that need
 * none, then those that need one, and so on. The count isn't part of the state, so each bound
 * continues from the previous one, and the cycles of the state graph are preserved.
 *
 * Within a bound, the search takes only the uncounted steps. To raise the bound, it expands the
 * states of the last bound once more, and takes only their counted steps.
 *
 * Cost: two expansions and 4 bytes for each state. Source: Musuvathi & Qadeer, "Iterative Context
 * Bounding for Systematic Testing of Multithreaded Programs", PLDI 2007.
 */
export class CheapestFirst {
  /** The current bound on the number of counted steps. */
  max = 0;
  /** The first state that needs `max` counted steps. */
  start = 0;
  /** Whether the search is taking the counted steps of the states before `start`. */
  isRaising = false;
  /** False once it is known that no step leads beyond the bound. */
  isCut = true;
  readonly #order: CostOrder;
  readonly #counted: boolean[] = [];
  /** For each state, the number of states on its stored path. */
  readonly #depths = new IntList();
  #depthMax = 0;

  constructor(order: CostOrder) {
    this.#order = order;
  }

  isCounted(action: number): boolean {
    return (this.#counted[action] ??= this.#order.isCounted(action));
  }

  /**
   * Removes the successors, from `first` on, that the current phase skips: the uncounted steps
   * while raising the bound, and the counted steps otherwise.
   */
  filter(sink: Successors, first: number, wordCount: number): void {
    const { words, hashes, actions, parents } = sink;
    let kept = first;
    for (let item = first; item < sink.count; item += 1) {
      if (this.isCounted(actions[item]!) !== this.isRaising) continue;
      for (let word = 0; word < wordCount; word += 1)
        words[kept * wordCount + word] = words[item * wordCount + word]!;
      hashes[kept] = hashes[item]!;
      actions[kept] = actions[item]!;
      parents[kept] = parents[item]!;
      kept += 1;
    }
    sink.droppedCount += sink.count - kept;
    sink.count = kept;
  }

  /** Whether the search ends, now that it has all states within the bound. */
  endsAt(found: Explored): boolean {
    const { count } = found.store;
    this.isCut = this.start < count;
    // Even if the counted steps lead to no new state, the search has to check those steps.
    return !this.isCut || (this.#leadsBeyond(found) && this.#order.isEnough(this.max, count));
  }

  #leadsBeyond(found: Explored): boolean {
    for (const { steps } of expandedAgain(found, statesFrom(this.start, found.store.count))) {
      found.store.indicesOf(steps);
      if (steps.indices.subarray(0, steps.count).includes(-1)) return true;
    }
    return false;
  }

  /** Raises the bound by one. Returns the first state to expand again. */
  raise({ count }: StateStore): number {
    const { start } = this;
    this.max += 1;
    this.start = count;
    this.isRaising = true;
    return start;
  }

  /** The number of states on the longest stored path. */
  depthIn(store: StateStore): number {
    for (let state = this.#depths.length; state < store.count; state += 1) {
      const parent = store.parentOf(state);
      const depth = parent < 0 ? 1 : this.#depths.at(parent) + 1;
      this.#depths.push(depth);
      this.#depthMax = Math.max(this.#depthMax, depth);
    }
    return this.#depthMax;
  }
}
