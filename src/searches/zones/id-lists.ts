import { grown } from '../../engine/explore/liveness/stored-graph.ts';

/**
 * The limit on the ids in `IdLists`, which stores each id in 16 bits. Each id must be less than
 * this.
 */
export const listedIdsMax = 2 ** 16;

/**
 * Interns lists of small ids: equal lists get the same number, counting from 0 in the order of
 * first use.
 *
 * Cost: 2 bytes for each id, and 12 to 20 for each list, all outside the heap.
 */
export class IdLists {
  count = 0;
  #ids = new Uint16Array(64);
  /**
   * For each list, the position in `#ids` at which it starts. One more entry marks the end of the
   * last list.
   */
  #starts = new Int32Array(16);
  /**
   * A hash table with open addressing. A slot holds the number of a list plus one, or 0 if it is
   * free.
   */
  #slots = new Int32Array(16);

  get bytes(): number {
    return this.#ids.byteLength + this.#starts.byteLength + this.#slots.byteLength;
  }

  numberOf(list: readonly number[]): number {
    const { length } = list;
    const start = this.#starts[this.count]!;
    if (start + length > this.#ids.length) {
      const ids = this.#ids;
      this.#ids = new Uint16Array(2 * (start + length));
      this.#ids.set(ids);
    }
    for (let at = 0; at < length; at += 1) this.#ids[start + at] = list[at]!;
    const slot = this.#slotOf(start, length);
    if (this.#slots[slot] !== 0) return this.#slots[slot]! - 1;
    this.count += 1;
    this.#slots[slot] = this.count;
    if (this.count === this.#starts.length) this.#starts = grown(this.#starts);
    this.#starts[this.count] = start + length;
    if (2 * this.count > this.#slots.length) this.#rehash();
    return this.count - 1;
  }

  listOf(number: number): readonly number[] {
    const list: number[] = [];
    for (let at = this.#starts[number]!; at < this.#starts[number + 1]!; at += 1)
      list.push(this.#ids[at]!);
    return list;
  }

  /**
   * Finds the hash slot for the `length` ids at `start` in `#ids`: the slot of an equal list, or
   * else a free one.
   */
  #slotOf(start: number, length: number): number {
    const ids = this.#ids;
    const mask = this.#slots.length - 1;
    let hash = length;
    for (let at = start; at < start + length; at += 1)
      hash = Math.imul(hash ^ (hash >>> 15) ^ ids[at]!, 0x2c1b3c6d);
    for (let slot = (hash ^ (hash >>> 16)) & mask; ; slot = (slot + 1) & mask) {
      const next = this.#slots[slot]!;
      if (next === 0) return slot;
      const other = this.#starts[next - 1]!;
      let at = 0;
      while (at < length && ids[other + at] === ids[start + at]) at += 1;
      if (at === length && this.#starts[next] === other + length) return slot;
    }
  }

  #rehash(): void {
    const starts = this.#starts;
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (let at = 0; at < this.count; at += 1)
      this.#slots[this.#slotOf(starts[at]!, starts[at + 1]! - starts[at]!)] = at + 1;
  }
}
