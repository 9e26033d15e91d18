import { noteOf } from '../../../protocol/values/notes.ts';
import { entriesIn, Kind, Trait, type Tuples } from '../../../protocol/values/tuples.ts';

/**
 * The orders of keys or entries in which charts have written each record, Set and Map. The index is
 * built on first use.
 */
export class FoundOrders {
  readonly #tuples: Tuples;
  readonly #findData: () => Int32Array;
  #data: Int32Array | undefined;
  /** For each tuple of the `ValueTable`, 1 if it occurs in a context or a message. */
  #isFound: Uint8Array | undefined;
  /**
   * For each canonical value, the values in contexts and messages that equal it except for their
   * order.
   */
  readonly #variants = new Map<number, number[]>();
  readonly #orders = new Map<number, readonly (readonly number[])[]>();

  /**
   * @param findData - Returns the numbers of all contexts and messages, in each representation in
   * which they were found.
   */
  constructor(tuples: Tuples, findData: () => Int32Array) {
    this.#tuples = tuples;
    this.#findData = findData;
  }

  /** The number of contexts and messages that were found. Each representation counts separately. */
  get formCount(): number {
    return (this.#data ??= this.#findData()).length;
  }

  /**
   * Whether any context or message was written in another order than the one that properties see.
   */
  get hasVariants(): boolean {
    return (this.#data ??= this.#findData()).some((root) =>
      this.#tuples.has(root, Trait.reordered),
    );
  }

  /**
   * The orders in which values equal to `value` were found, as permutations of its keys or entries.
   * Its own order comes first.
   */
  ordersOf(value: number): readonly (readonly number[])[] {
    return this.#orders.getOrInsertComputed(value, () => {
      const own = this.#keysOf(value);
      const orders = [value, ...this.#equalTo(value)].map((other) => {
        const left = Map.groupBy([...own.keys()].reverse(), (index) => own[index]!);
        // Each key is used up once it is matched, because a Set can have several members with equal
        // data.
        return this.#keysOf(other).map((key) => left.get(key)?.pop() ?? -1);
      });
      return [...new Map(orders.map((order) => [order.join(), order])).values()];
    });
  }

  #equalTo(value: number): readonly number[] {
    const isFound = (this.#isFound ??= this.#index());
    const first = this.#tuples.canonicalOf(value);
    return [...(isFound[first] === 1 ? [first] : []), ...(this.#variants.get(first) ?? [])];
  }

  #index(): Uint8Array {
    const tuples = this.#tuples;
    const roots = (this.#data ??= this.#findData());
    const isFound = new Uint8Array(tuples.end);
    const visit = (number: number): void => {
      if (!tuples.has(number, Trait.keyOrder | Trait.entryOrder) || isFound[number] === 1) return;
      isFound[number] = 1;
      const first = tuples.canonicalOf(number);
      if (first !== number && tuples.kindOf(number) !== Kind.list)
        this.#variants.getOrInsertComputed(first, () => []).push(number);
      for (let at = tuples.lengthOf(number) - 1; at >= 0; at -= 1) visit(tuples.partOf(number, at));
    };
    for (const root of roots) visit(root);
    return isFound;
  }

  /** Identifiers for the keys of a record, or for the entries of a Set or a Map, in order. */
  #keysOf(value: number): readonly (string | number)[] {
    const tuples = this.#tuples;
    if (tuples.isRecord(value)) return tuples.partsOf(tuples.partOf(value, 0));
    const parts = tuples.partsOf(value).map((part) => tuples.canonicalOf(part));
    return tuples.kindOf(value) === Kind.set
      ? parts
      : entriesIn(parts).map((entry) => entry.join());
  }
}

/** The number of an object that `PropertyValues` has made. */
export function shownNumber(value: object): number {
  return noteOf(value)!.number;
}
