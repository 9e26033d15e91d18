import { remainingStates, trendLevels, type RemainingStates } from './remaining-states.ts';

/**
 * The levels of a breadth-first search: a level has the states whose shortest paths have the same
 * length.
 */
export class Levels {
  /**
   * The number of states on a shortest path to the current level. 0 before the search has begun.
   */
  depth = 0;
  /** The index of the first state in each level. */
  readonly starts: number[] = [0];
  /**
   * The index after the last state of the current level. The states that follow belong to the next
   * one.
   */
  end = 0;
  /** The estimated number of states beyond the current level. */
  #estimate: RemainingStates | undefined;

  /** The number of initial states that are stored. */
  get initialCount(): number {
    return this.starts[1] ?? this.end;
  }

  /**
   * Goes on to the next level.
   *
   * @param count - The number of stored states.
   */
  next(count: number): void {
    this.depth += 1;
    this.starts.push(this.end);
    this.end = count;
    const last = [...this.starts.slice(-trendLevels), count];
    this.#estimate = remainingStates(last.slice(1).map((end, level) => end - last[level]!));
  }

  /** How many states are probably still to be found. Undefined if unknown. */
  remaining(count: number): RemainingStates | undefined {
    if (this.#estimate === undefined) return undefined;
    const { min, max } = this.#estimate;
    const found = count - this.end;
    return { min: Math.max(0, min - found), max: Math.max(0, max - found) };
  }
}
