import type { KernelMemory } from './kernel/memory.ts';

/** The result of {@link PairMap.get} for a missing pair. */
export const absent = -0x8000_0000;

const firstBits = 5;

/**
 * Maps pairs of integers to integers, for millions of pairs.
 *
 * A `Map` with one number per pair takes several times as long, because JavaScript stores numbers
 * above 2^31 as objects. An array per first integer would need an entry for every second integer up
 * to the largest.
 *
 * Cost: 12 bytes per entry. At most half of the entries are used, and a quarter just after the
 * table has grown. A `get` usually reads one or two entries.
 */
export class PairMap {
  readonly #memory: KernelMemory | undefined;
  #bits = firstBits;
  #size = 0;
  /** Three integers per entry: first + 1, or 0 when empty; second; target. */
  #entries: Int32Array;

  /** @param memory - Where to store the entries, if the kernel reads them. */
  constructor(memory?: KernelMemory) {
    this.#memory = memory;
    this.#entries = this.#allocate();
  }

  /** The number of pairs. */
  get size(): number {
    return this.#size;
  }

  /** The integer for a pair, or `absent`. Both integers are 0 or more. */
  get(first: number, second: number): number {
    const at = this.#find(first, second);
    return this.#entries[at] === 0 ? absent : (this.#entries[at + 2] as number);
  }

  /**
   * Adds or replaces a pair.
   *
   * @param to - Any signed 32-bit integer except `absent`.
   */
  set(first: number, second: number, to: number): void {
    const at = this.#find(first, second);
    if (this.#entries[at] === 0) this.#size += 1;
    this.#entries[at] = first + 1;
    this.#entries[at + 1] = second;
    this.#entries[at + 2] = to;
    if (2 * this.#size > 1 << this.#bits) this.#grow();
  }

  /** The table that {@link findPair} reads. It is replaced when it grows. */
  get entries(): Int32Array {
    return this.#entries;
  }

  /** Removes all pairs. */
  clear(): void {
    this.#bits = firstBits;
    this.#size = 0;
    this.#memory?.free(this.#entries);
    this.#entries = this.#allocate();
  }

  #allocate(): Int32Array {
    const length = 3 << this.#bits;
    return this.#memory?.allocate(length) ?? new Int32Array(length);
  }

  #find(first: number, second: number): number {
    return findPair(this.#entries, first, second);
  }

  #grow(): void {
    const old = this.#entries;
    this.#bits += 1;
    this.#size = 0;
    this.#entries = this.#allocate();
    for (let at = 0; at < old.length; at += 3) {
      const present = old[at] as number;
      if (present !== 0) this.set(present - 1, old[at + 1] as number, old[at + 2] as number);
    }
    this.#memory?.free(old);
  }
}

/**
 * The position of a pair in a table, or of the empty entry where it belongs. An entry is three
 * integers: `first` + 1, or 0 when empty; `second`; the target. The kernel looks in the same
 * places.
 */
export function findPair(entries: Int32Array, first: number, second: number): number {
  const mask = entries.length / 3 - 1;
  const hash = Math.imul(Math.imul(first + 1, 0x9e37_79b1) ^ second, 0x85eb_ca6b);
  let place = (hash ^ (hash >>> 15)) & mask;
  for (;;) {
    const at = 3 * place;
    const present = entries[at];
    if (present === 0 || (present === first + 1 && entries[at + 1] === second)) return at;
    place = (place + 1) & mask;
  }
}
