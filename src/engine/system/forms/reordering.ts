import { collectionWith } from '../../../protocol/values/copies.ts';
import { isCollection, isInstance } from '../../../protocol/values/object-kinds.ts';
import { isConstant } from '../../../protocol/values/notes.ts';
import { isArrayIndex } from '../../../protocol/values/tuples.ts';

/** How a {@link Reordering} shows values. */
export interface ReorderingOptions {
  /**
   * Chooses the order of a record's keys or a collection's entries, as a permutation of their
   * indices. Default: the order is unchanged.
   */
  readonly orderOf?: (value: object) => readonly number[] | undefined;
  /** The order to which `orderOf` applies. Default: the order in which the value was written. */
  readonly base?: 'entries ascending';
  /**
   * Whether equal values in different places are different objects, so that each can have its own
   * order.
   */
  readonly isSeparate?: boolean;
  /**
   * Whether records are plain copies instead of proxies, for a property that notices proxies. The
   * property is then assumed to list the keys of every record.
   */
  readonly isEager?: boolean;
}

/**
 * Wraps the data for one evaluation of a property. It records the values whose order the property
 * sees, and can reorder them.
 *
 * JavaScript shows the order of a record's keys only through the trap `ownKeys`, so records are
 * proxies. A Set or a Map counts as listed as soon as it is read.
 */
export class Reordering {
  /** The records, Sets and Maps whose order the property may have seen. */
  readonly listed = new Set<object>();
  /** Whether the property has read the same object from two places in the state. */
  isAliased = false;
  readonly #options: ReorderingOptions;
  readonly #bySource = new Map<unknown, unknown>();
  readonly #byValue = new Map<object, object>();

  constructor(options: ReorderingOptions) {
    this.#options = options;
  }

  get base(): ReorderingOptions['base'] {
    return this.#options.base;
  }

  /** @param source - Names the place in the state from which the value comes. */
  show(value: object, source: string | number): unknown {
    return this.#at(this.#bySource, source, value);
  }

  #at(places: Map<unknown, unknown>, place: unknown, value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    if (!places.has(place)) places.set(place, this.#shown(value));
    return places.get(place);
  }

  #shown(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    // Never wrap an object that lives outside the states, such as a module's constant. The property
    // may compare it with `===`, and its keys have the same order in all states.
    if (isConstant(value)) return value;
    const known = this.#byValue.get(value);
    this.isAliased ||= known !== undefined;
    if (known !== undefined) return known;
    const copy = this.#copy(value);
    if (this.#options.isSeparate !== true) this.#byValue.set(value, copy);
    return copy;
  }

  #copy(value: object): object {
    const shown = (part: unknown) => this.#shown(part);
    if (Array.isArray(value)) return Object.freeze(value.map(shown));
    if (isCollection(value)) {
      return collectionWith(value, shown, (entries) =>
        entries.length > 1 ? this.#list(value, entries) : entries,
      );
    }
    if (isInstance(value)) return value;
    const record = value as Readonly<Record<string | symbol, unknown>>;
    const parts = new Map<unknown, unknown>();
    const read = (key: string | symbol) => this.#at(parts, key, record[key]);
    let keys: readonly string[] | undefined;
    const listKeys = () => (keys ??= this.#listKeys(record));
    if (this.#options.isEager === true) {
      return Object.freeze(Object.fromEntries(listKeys().map((key) => [key, read(key)])));
    }
    // Give the proxy an empty target. If the record itself were the target, JavaScript would forbid
    // returning wrapped values, because `Object.freeze` was called on it.
    return new Proxy(
      {},
      {
        get: (_, key) => (Object.hasOwn(record, key) ? read(key) : record[key]),
        has: (_, key) => key in record,
        ownKeys: listKeys,
        getOwnPropertyDescriptor: (_, key) =>
          Object.hasOwn(record, key)
            ? { value: read(key), enumerable: true, configurable: true }
            : undefined,
      },
    );
  }

  #listKeys(record: object): readonly string[] {
    const keys = Object.keys(record);
    // Array indices always come first, in ascending order. So the order can only vary if at least
    // two keys aren't indices.
    return keys.length > 1 && !isArrayIndex(keys.at(-2)!) ? this.#list(record, keys) : keys;
  }

  #list<Item>(value: object, items: readonly Item[]): readonly Item[] {
    this.listed.add(value);
    return this.#options.orderOf?.(value)?.map((index) => items[index]!) ?? items;
  }
}
