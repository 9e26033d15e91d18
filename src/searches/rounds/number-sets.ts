/** Sets of messages or observations, each identified by a number. */
import { absent, PairMap } from '../../engine/explore/pair-map.ts';

/** Numbers sets of whole numbers, and caches their unions. Set 0 is empty. */
export class NumberSets {
  readonly #numbers = new Map<string, number>([['', 0]]);
  readonly #items: (readonly number[])[] = [[]];
  readonly #unions = new PairMap();
  #itemCount = 0;

  /** An estimate of the memory. */
  get bytes(): number {
    return 100 * this.#items.length + 12 * this.#itemCount + this.#unions.entries.byteLength;
  }

  /** The set of some items, which may repeat. */
  of(items: readonly number[]): number {
    return items.length === 0 ? 0 : this.#numberOf([...new Set(items)].sort((a, b) => a - b));
  }

  /** The items of a set, ascending. */
  items(set: number): readonly number[] {
    return this.#items[set]!;
  }

  union(one: number, other: number): number {
    if (one === other || other === 0) return one;
    if (one === 0) return other;
    const known = this.#unions.get(one, other);
    return known === absent ? this.#newUnion(one, other) : known;
  }

  #newUnion(one: number, other: number): number {
    const left = this.#items[one]!;
    const right = this.#items[other]!;
    const both: number[] = [];
    let at = 0;
    for (const item of left) {
      while (at < right.length && right[at]! < item) both.push(right[at++]!);
      if (right[at] === item) at += 1;
      both.push(item);
    }
    while (at < right.length) both.push(right[at++]!);
    const known = both.length === left.length ? one : both.length === right.length ? other : -1;
    const set = known >= 0 ? known : this.#numberOf(both);
    this.#unions.set(one, other, set);
    return set;
  }

  #numberOf(sorted: readonly number[]): number {
    return this.#numbers.getOrInsertComputed(sorted.join(), () => {
      this.#itemCount += sorted.length;
      return this.#items.push(sorted) - 1;
    });
  }
}
