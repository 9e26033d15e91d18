import { noteOf } from '../../../protocol/values/notes.ts';
import { entriesIn, Kind, Trait, type Tuples } from '../../../protocol/values/tuples.ts';

/** The orders in which charts have written each record, Set and Map. Nothing is indexed until it is asked for. */
export class FoundOrders {
  readonly #tuples: Tuples;
  readonly #findData: () => Int32Array;
  #data: Int32Array | undefined;
  /** For each tuple, 1 if it occurs in the data. */
  #isFound: Uint8Array | undefined;
  /** By canonical number, the other tuples in the data. */
  readonly #variants = new Map<number, number[]>();
  readonly #orders = new Map<number, readonly (readonly number[])[]>();

  /** @param findData - The numbers of the contexts and messages in each form in which they were found. */
  constructor(tuples: Tuples, findData: () => Int32Array) {
    this.#tuples = tuples;
    this.#findData = findData;
  }

  /** The number of forms that were found. */
  get formCount(): number {
    return (this.#data ??= this.#findData()).length;
  }

  /** False if all data has the order in which properties see it. */
  get hasVariants(): boolean {
    return (this.#data ??= this.#findData()).some((root) =>
      this.#tuples.has(root, Trait.reordered),
    );
  }

  /** The orders of the values that are equal to this one, as indices into its own keys or entries. Its own comes first. */
  ordersOf(value: number): readonly (readonly number[])[] {
    return this.#orders.getOrInsertComputed(value, () => {
      const own = this.#keysOf(value);
      const orders = [value, ...this.#equalTo(value)].map((other) => {
        const left: (string | number | undefined)[] = [...own];
        // A Set can have equal members.
        return this.#keysOf(other).map((key) => {
          const index = left.indexOf(key);
          left[index] = undefined;
          return index;
        });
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

  /** What identifies the keys of a record, or the entries of a Set or a Map. */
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
