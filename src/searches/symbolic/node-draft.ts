import { longer } from '../../engine/explore/transition-system.ts';
import { none, type Diagrams } from './diagrams.ts';

/** Up to this many values, insertion sort is faster than the built-in one. */
const fewValuesMax = 24;

/**
 * Builds a node of a decision diagram from edges that arrive in any order. Each edge leads to a
 * set. Whenever that set grows, the edge is queued, so that the caller can process it again. After
 * {@link finish}, the draft can build the next node.
 */
export class NodeDraft {
  readonly #diagrams: Diagrams;
  /**
   * For each value of the node's variable, the set to which its edge leads so far, or the empty
   * set.
   */
  #children = new Int32Array(64);
  #isQueued = new Int32Array(64);
  /** The values of the node's variable that have an edge so far. */
  #values = new Int32Array(64);
  #count = 0;
  readonly #queue: number[] = [];
  #head = 0;
  #tail = 0;

  constructor(diagrams: Diagrams) {
    this.#diagrams = diagrams;
  }

  /**
   * Adds an edge for `value` to the diagram node that is being built, leading to the set `child`.
   * If that edge exists, it now leads to the union of its set and `child`.
   */
  add(value: number, child: number): void {
    if (child === none) return;
    if (value >= this.#children.length) {
      this.#children = longer(this.#children, value + 1);
      this.#isQueued = longer(this.#isQueued, value + 1);
      this.#values = longer(this.#values, value + 1);
    }
    const before = this.#children[value]!;
    const after = this.#diagrams.union(before, child);
    if (after === before) return;
    if (before === none) this.#values[this.#count++] = value;
    this.#children[value] = after;
    if (this.#isQueued[value] === 1) return;
    this.#isQueued[value] = 1;
    this.#queue[this.#tail++] = value;
  }

  /** The child that the edge for a value has so far, or the empty set. */
  child(value: number): number {
    return value < this.#children.length ? this.#children[value]! : none;
  }

  /** The children of all edges that have been added so far. */
  get children(): readonly number[] {
    return Array.from(this.#values.subarray(0, this.#count), (value) => this.child(value));
  }

  /**
   * Dequeues the next edge of the unfinished diagram node whose child set has grown, and returns
   * the edge's value. Returns -1 if there is none.
   */
  nextGrown(): number {
    if (this.#head === this.#tail) return -1;
    const value = this.#queue[this.#head++]!;
    this.#isQueued[value] = 0;
    return value;
  }

  /** Makes the node with the edges that were added, and empties the draft. */
  finish(): number {
    const diagrams = this.#diagrams;
    const base = diagrams.begin();
    this.#sort();
    for (let at = 0; at < this.#count; at += 1) {
      const value = this.#values[at]!;
      diagrams.push(value, this.#children[value]!);
      this.#children[value] = 0;
      this.#isQueued[value] = 0;
    }
    this.#count = 0;
    this.#head = 0;
    this.#tail = 0;
    return diagrams.make(base);
  }

  #sort(): void {
    const values = this.#values;
    if (this.#count > fewValuesMax) {
      values.subarray(0, this.#count).sort();
      return;
    }
    for (let at = 1; at < this.#count; at += 1) {
      const value = values[at]!;
      let to = at;
      for (; to > 0 && values[to - 1]! > value; to -= 1) values[to] = values[to - 1]!;
      values[to] = value;
    }
  }
}
