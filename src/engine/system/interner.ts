/** A JavaScript Map holds at most 2^24 entries. */
const entriesMax = 2 ** 24 - 1;

/**
 * Numbers distinct keys, counting from 0.
 *
 * Keys are strings or numbers. Several Maps are chained, so the number of keys is not limited by
 * the capacity of one Map.
 */
export class Interner<Key extends string | number, Value> {
  readonly values: Value[] = [];
  readonly #maps: Map<Key, number>[] = [new Map<Key, number>()];
  readonly #entriesMax: number;

  /** @param limit - The maximum number of entries per Map. Only tests change the default. */
  constructor(limit: number = entriesMax) {
    this.#entriesMax = limit;
  }

  /** The number of distinct keys. */
  get count(): number {
    return this.values.length;
  }

  /** The number of a key, or -1 when it is new. */
  find(key: Key): number {
    for (const map of this.#maps) {
      const id = map.get(key);
      if (id !== undefined) return id;
    }
    return -1;
  }

  /** The number of a key. A new key gets the next number, and `make` creates its value. */
  intern(key: Key, make: () => Value): number {
    const known = this.find(key);
    if (known >= 0) return known;
    const id = this.values.length;
    this.values.push(make());
    let last = this.#maps.at(-1);
    if (last === undefined || last.size >= this.#entriesMax) {
      last = new Map();
      this.#maps.push(last);
    }
    last.set(key, id);
    return id;
  }

  /** The value with this number, which must come from `intern` or `find`. */
  valueOf(id: number): Value {
    return this.values[id] as Value;
  }
}
