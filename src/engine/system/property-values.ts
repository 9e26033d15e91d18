import { ExactTexts } from '../../protocol/exact-texts.ts';
import { collectionWith, isCollection, isInstance, objectsIn } from '../../protocol/plain-data.ts';
import { getOrMake } from './merging.ts';

/**
 * The order of keys in the records that a property sees.
 *
 * Equal values are one object, so they have one order, although a chart may have written them differently. With a number,
 * they are separate copies, and this bit of a copy's count says whether its order is descending.
 */
export type KeyOrder = SharedOrder | number;
type SharedOrder = 'written' | 'ascending' | 'descending';

/** A value, and whether the order of keys makes a difference somewhere inside it. */
interface Shown {
  readonly value: object;
  readonly hasOrder: boolean;
}

/**
 * The data of states as properties see it: frozen, and equal values are one object, wherever they come from.
 *
 * Keys keep the order in which they were first written. The other orders are for asking a property again.
 */
export class PropertyValues {
  // What a state may contain has been decided before.
  readonly #texts = new ExactTexts(new Set());
  readonly #known = new WeakMap<object, string>();
  readonly #shown: Readonly<Record<SharedOrder, Map<string, Shown>>> = {
    written: new Map(),
    ascending: new Map(),
    descending: new Map(),
  };
  /** The separate copies for the present question by source, and their number for each value. */
  readonly #separate = new Map<string, object>();
  readonly #copyCounts = new Map<string, number>();
  /** Whether any value since this was last set to false contains a record whose keys can have another order. */
  hasOrder = false;

  /** The text that identifies a value. Equal values have the same text. */
  textOf(value: unknown): string {
    if (typeof value !== 'object' || value === null) return this.#compute(value);
    const known = this.#known.get(value);
    if (known !== undefined) return known;
    const text = this.#compute(value);
    this.#known.set(value, text);
    return text;
  }

  /**
   * The value to show to a property.
   *
   * @param source - Names the place in the state from which it comes.
   */
  show<Value>(value: Value, source: string, order: KeyOrder = 'written'): Value {
    if (typeof value !== 'object' || value === null) return value;
    const isSeparate = typeof order === 'number';
    const shown = this.#show(value, isSeparate ? 'written' : order);
    this.hasOrder ||= shown.hasOrder;
    if (!isSeparate || !shown.hasOrder) return shown.value as Value;
    return getOrMake(this.#separate, source, () => this.#separately(shown.value, order)) as Value;
  }

  /** Call this before a property is asked. */
  begin(): void {
    this.#separate.clear();
    this.#copyCounts.clear();
  }

  /** The number of separate copies since {@link begin}, by the text of their value. */
  get copyCounts(): ReadonlyMap<string, number> {
    return this.#copyCounts;
  }

  /** Whether some data contains a value with one of these texts in two orders. */
  hasTwoOrders(texts: ReadonlySet<string>, data: readonly unknown[]): boolean {
    const orders = new Map<string, string>();
    return [...objectsIn(data)].some((object) => {
      if (Array.isArray(object) || !texts.has(this.textOf(object))) return false;
      const keys =
        object instanceof Map || object instanceof Set ? [...object.keys()] : Object.keys(object);
      const order = keys.map((key) => this.textOf(key)).join();
      return getOrMake(orders, this.textOf(object), () => order) !== order;
    });
  }

  #show(value: object, order: SharedOrder): Shown {
    return getOrMake(this.#shown[order], this.textOf(value), () =>
      this.#copy(value, order, (part) => this.#show(part, order)),
    );
  }

  /** A new copy, whose parts are new, too. */
  #separately(value: object, bit: number): object {
    const text = this.textOf(value);
    const count = this.#copyCounts.get(text) ?? 0;
    this.#copyCounts.set(text, count + 1);
    const isDescending = (count & bit) !== 0;
    const copyOf = (part: object) => ({ value: this.#separately(part, bit), hasOrder: true });
    return this.#copy(value, isDescending ? 'descending' : 'ascending', copyOf).value;
  }

  #copy(value: object, order: SharedOrder, copyOf: (part: object) => Shown): Shown {
    let hasOrder = false;
    const partOf = (part: unknown): unknown => {
      if (typeof part !== 'object' || part === null) return part;
      const shown = copyOf(part);
      hasOrder ||= shown.hasOrder;
      return shown.value;
    };
    const arranged = <Item>(items: readonly Item[], textOf: (item: Item) => string) => {
      hasOrder ||= items.length > 1;
      if (order === 'written') return items;
      const sorted = items.toSorted((one, other) => (textOf(one) < textOf(other) ? -1 : 1));
      return order === 'ascending' ? sorted : sorted.reverse();
    };
    if (Array.isArray(value)) return { value: Object.freeze(value.map(partOf)), hasOrder };
    if (isCollection(value)) {
      const copy = collectionWith(value, partOf, (all) => arranged(all, (one) => this.textOf(one)));
      return { value: copy, hasOrder };
    }
    if (isInstance(value)) return { value, hasOrder };
    // JavaScript lists numbers first, in ascending order, whatever the order in which they were written.
    const isNumber = ([key]: readonly [string, unknown]) => /^\d+$/.test(key);
    const entries = Object.entries(value);
    const others = entries.filter((entry) => !isNumber(entry));
    const copy = Object.fromEntries(
      [...entries.filter(isNumber), ...arranged(others, ([key]) => key)].map(([key, part]) => [
        key,
        partOf(part),
      ]),
    );
    return { value: Object.freeze(copy), hasOrder };
  }

  #compute(value: unknown): string {
    return this.#texts.ofAll([[value, 'a state that a property reads']]).canonical;
  }
}
