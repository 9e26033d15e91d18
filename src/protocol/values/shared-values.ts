import { Kind } from './tuples.ts';
import type { ValueTable } from './value-table.ts';

/**
 * Builds frozen objects from their numbers in a `ValueTable`, for code that only reads data. Values
 * with the same number share one object, so building a context allocates only the parts that recent
 * contexts didn't have.
 */
export class SharedValues {
  readonly #table: ValueTable;
  #objects = new Map<number, unknown>();

  constructor(table: ValueTable) {
    this.#table = table;
  }

  readonly valueOf = (number: number): unknown => {
    if (number < 0) return this.#table.tuples.simpleValue(number);
    let value = this.#objects.get(number);
    if (value === undefined) this.#objects.set(number, (value = this.#build(number)));
    return value;
  };

  /**
   * Empties the cache if it has more than `objectsMax` objects, and returns whether it did. Objects
   * built afterward are not `===` to earlier ones.
   */
  trim(objectsMax: number): boolean {
    if (this.#objects.size <= objectsMax) return false;
    // Replace the Map instead of clearing it. A Map in the old generation would keep new objects
    // alive until the next full garbage collection.
    this.#objects = new Map();
    return true;
  }

  #build(number: number): unknown {
    const table = this.#table;
    const kind = table.tuples.kindOf(number);
    if (kind !== Kind.set && kind !== Kind.map) return table.build(number, this.valueOf);
    // A Set or a Map compares objects by identity, so equal keys must stay different objects.
    const keys = new Set<number>();
    const places = table.tuples
      .partsOf(number)
      .map((part, at) => (part > 0 ? at : -1))
      .filter((at) => at >= 0);
    let index = 0;
    return table.build(number, (part) => {
      const isKey = places[index++]! % 2 === 0 || kind === Kind.set;
      const isRepeated = isKey && keys.size === keys.add(part).size;
      return isRepeated ? this.#build(part) : this.valueOf(part);
    });
  }
}
