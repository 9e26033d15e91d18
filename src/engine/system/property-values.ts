import { ExactTexts } from '../../protocol/exact-texts.ts';
import { collectionWith, isCollection, isInstance, membersOf } from '../../protocol/plain-data.ts';
import { isArrayIndex, type Reordering } from './reordering.ts';

/**
 * The order of keys in the records, and of entries in the Sets and Maps, that a property sees.
 *
 * Equal records are one object, so they have one order, although a chart may have written them differently.
 */
export type KeyOrder = SharedOrder | Reordering;
type SharedOrder = 'written' | `${'keys' | 'entries'} ${'ascending' | 'descending'}`;

/** The order of both keys and entries in one copy. */
interface Arrangement {
  readonly keys: Direction;
  readonly entries: Direction;
}
type Direction = 'written' | 'ascending' | 'descending';

const arrangements: Readonly<Record<SharedOrder, Arrangement>> = {
  written: { keys: 'written', entries: 'written' },
  'keys ascending': { keys: 'ascending', entries: 'written' },
  'keys descending': { keys: 'descending', entries: 'written' },
  'entries ascending': { keys: 'written', entries: 'ascending' },
  'entries descending': { keys: 'written', entries: 'descending' },
};

/** A value, and whether the order of keys or entries makes a difference somewhere inside it. */
interface Shown {
  readonly value: object;
  readonly hasOrder: boolean;
}

/** The texts of a value. */
interface Texts {
  /** The same for equal values. */
  readonly data: string;
  /** The same if their Sets and Maps also have the same order. It is `data` if there is only one order. */
  readonly ordered: string;
}

/**
 * The data of states as properties see it: frozen, and equal values are one object, wherever they come from.
 *
 * Sets and Maps have the order that they have in the state. Keys of records keep the order in which they were first written.
 * The other orders are for asking a property again.
 */
export class PropertyValues {
  // What a state may contain has been decided before.
  readonly #texts = new ExactTexts(new Set());
  readonly #known = new WeakMap<object, Texts>();
  readonly #shown: Readonly<Record<SharedOrder, Map<string, Shown>>> = {
    written: new Map(),
    'keys ascending': new Map(),
    'keys descending': new Map(),
    'entries ascending': new Map(),
    'entries descending': new Map(),
  };
  /** Whether any value since this was last set to false contains keys or entries that can have another order. */
  hasOrder = false;

  /** The text that identifies a value. Equal values have the same text, if their Sets and Maps have the same order. */
  textOf(value: unknown): string {
    return this.#textsOf(value).ordered;
  }

  /** The text that is the same for equal values, in any order. */
  dataOf(value: unknown): string {
    return this.#textsOf(value).data;
  }

  /** Whether a value contains a Set or a Map with several entries. */
  hasEntryOrder(value: unknown): boolean {
    if (typeof value !== 'object' || value === null) return false;
    const { data, ordered } = this.#textsOf(value);
    return data !== ordered;
  }

  /**
   * The value to show to a property.
   *
   * @param source - Names the place in the state from which it comes.
   */
  show<Value>(value: Value, source: string | number, order: KeyOrder = 'written'): Value {
    if (typeof value !== 'object' || value === null) return value;
    const shown = this.#show(value, typeof order === 'string' ? order : (order.base ?? 'written'));
    this.hasOrder ||= shown.hasOrder;
    if (typeof order === 'string') return shown.value as Value;
    return order.show(shown.value, source) as Value;
  }

  #show(value: object, order: SharedOrder): Shown {
    const arrangement = arrangements[order];
    const { data, ordered } = this.#textsOf(value);
    const text = arrangement.entries === 'written' ? ordered : data;
    const known = this.#shown[order].get(text);
    if (known !== undefined) return known;
    const shown = this.#copy(value, arrangement, (part) => this.#show(part, order));
    this.#shown[order].set(text, shown);
    return shown;
  }

  #copy(value: object, order: Arrangement, copyOf: (part: object) => Shown): Shown {
    let hasOrder = false;
    const partOf = (part: unknown): unknown => {
      if (typeof part !== 'object' || part === null) return part;
      const shown = copyOf(part);
      hasOrder ||= shown.hasOrder;
      return shown.value;
    };
    const arranged = <Item>(items: readonly Item[], to: Direction, by: (item: Item) => string) => {
      hasOrder ||= items.length > 1;
      if (to === 'written') return items;
      const sorted = items.toSorted((one, other) => (by(one) < by(other) ? -1 : 1));
      return to === 'ascending' ? sorted : sorted.reverse();
    };
    if (Array.isArray(value)) return { value: Object.freeze(value.map(partOf)), hasOrder };
    if (isCollection(value)) {
      const taken = new Set<unknown>();
      // A Set or a Map compares objects by identity, so equal keys must stay different objects.
      const keyOf = (key: unknown): unknown => {
        const shown = partOf(key);
        if (taken.has(shown)) return this.#copy(key as object, order, copyOf).value;
        taken.add(shown);
        return shown;
      };
      const entryOf = (entry: unknown): unknown => {
        if (value instanceof Set) return keyOf(entry);
        const [key, item] = entry as readonly [unknown, unknown];
        return [keyOf(key), partOf(item)];
      };
      const shownEntries = (all: readonly unknown[]) =>
        arranged(all, order.entries, (entry) => this.#textsOf(entry).data).map(entryOf);
      return { value: collectionWith(value, (part) => part, shownEntries), hasOrder };
    }
    if (isInstance(value)) return { value, hasOrder };
    const isNumber = ([key]: readonly [string, unknown]) => isArrayIndex(key);
    const entries = Object.entries(value);
    const others = entries.filter((entry) => !isNumber(entry));
    const all = [...entries.filter(isNumber), ...arranged(others, order.keys, ([key]) => key)];
    const copy = Object.fromEntries(all.map(([key, part]) => [key, partOf(part)]));
    return { value: Object.freeze(copy), hasOrder };
  }

  #textsOf(value: unknown): Texts {
    const isObject = typeof value === 'object' && value !== null;
    const known = isObject ? this.#known.get(value) : undefined;
    if (known !== undefined) return known;
    const data = this.#texts.ofAll([[value, 'a state that a property reads']]).canonical;
    const order = this.#entryOrderIn(value);
    const texts = { data, ordered: order === '' ? data : `${data} ${order}` };
    if (isObject) this.#known.set(value, texts);
    return texts;
  }

  /** The order of all Sets and Maps in a value, as text. Empty if none has several entries. */
  #entryOrderIn(value: unknown): string {
    if (typeof value !== 'object' || value === null) return '';
    // A step keeps most parts of a context.
    const known = this.#known.get(value);
    if (known !== undefined && known.data === known.ordered) return '';
    if (value instanceof Map || value instanceof Set) {
      const members = membersOf(value);
      if (value.size <= 1 && !members.some((member) => this.hasEntryOrder(member))) return '';
      return `(${members.map((member) => this.textOf(member)).join()})`;
    }
    if (isInstance(value)) return '';
    let orders: string[] | undefined;
    for (const key of Object.keys(value)) {
      const order = this.#entryOrderIn((value as Readonly<Record<string, unknown>>)[key]);
      if (order !== '') (orders ??= []).push(`${JSON.stringify(key)}:${order}`);
    }
    return orders === undefined ? '' : `{${orders.sort().join()}}`;
  }
}
