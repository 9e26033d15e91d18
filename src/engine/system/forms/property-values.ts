import { canonical, compareTexts } from '../../../protocol/plain-data.ts';
import { frozenCopy } from '../../../protocol/values/copies.ts';
import { SharedValues } from '../../../protocol/values/shared-values.ts';
import {
  entriesIn,
  isArrayIndex,
  Kind,
  Trait,
  type Tuples,
} from '../../../protocol/values/tuples.ts';
import type { Source, ValueTable } from '../../../protocol/values/value-table.ts';
import { absent, PairMap } from '../../explore/pair-map.ts';
import type { Reordering } from './reordering.ts';
import { ShownConstants, type ConstantsAs } from './shown-constants.ts';

/**
 * The order of keys in the records, and of entries in the Sets and Maps, that a property sees.
 *
 * Equal records are one object, so they have one order, although a chart may have written them
 * differently.
 */
export type KeyOrder = SharedOrder | Reordering;
type SharedOrder = 'written' | `${'keys' | 'entries'} ${'ascending' | 'descending'}`;

/** How a property sees the data of a state. */
export interface Showing {
  /** The order of keys and entries. Default: as the charts have written them. */
  order?: KeyOrder | undefined;
  /** Which constants are replaced by copies. Default: none. */
  constants?: ConstantsAs | undefined;
}

/**
 * How to sort the keys of records and the entries of Sets and Maps: 1 is ascending, -1 descending,
 * and 0 keeps the original order.
 */
interface Arrangement {
  readonly index: number;
  readonly keys: number;
  readonly entries: number;
}

const arrangements: Readonly<Record<SharedOrder, Arrangement>> = {
  written: { index: 0, keys: 0, entries: 0 },
  'keys ascending': { index: 1, keys: 1, entries: 0 },
  'keys descending': { index: 2, keys: -1, entries: 0 },
  'entries ascending': { index: 3, keys: 0, entries: 1 },
  'entries descending': { index: 4, keys: 0, entries: -1 },
};

/**
 * Options that accept any value. The data of a state was already validated when the state was
 * stored.
 */
const anything: Source = {
  where: () => 'a state that a property reads',
  classes: new Set(),
  keepsFunctions: true,
};

/**
 * The data of states as properties see it. It is frozen, and equal values are the same object,
 * wherever they come from. Constants, which also exist outside the states, are the exception: a
 * property gets the very object that the chart has.
 *
 * Sets and Maps have the order that they have in the state. Keys of records keep the order in which
 * they were first written. Other orders are only used to test whether a property depends on the
 * order.
 */
export class PropertyValues {
  readonly table: ValueTable;
  readonly constants: ShownConstants;
  /**
   * Whether a property has read keys or entries that could be in another order, since this flag was
   * last reset.
   */
  hasOrder = false;
  /** Counts the records, lists and other objects that properties have read. */
  objectsRead = 0;
  /** Counts the objects that properties have read and that contain a constant. */
  constantsRead = 0;
  /** Counts the times that {@link trim} has replaced all objects. */
  generation = 0;
  /**
   * If set, transforms each value before a property sees it. `AgeProbes` uses this to change
   * timestamps.
   */
  lens: ((value: unknown, source: string | number) => unknown) | undefined;
  readonly #tuples: Tuples;
  readonly #shared: SharedValues;
  readonly #objectsMax: number;
  /** Caches {@link #arranged}, keyed by the number of the value and the index of the sort order. */
  readonly #arrangedAs = new PairMap();
  /**
   * The texts by which the entries of Sets and Maps are sorted. Numbers would depend on the order
   * of the search.
   */
  readonly #texts = new Map<number, string>();

  /**
   * @param comeBack - Whether many states share the same values. If they don't, fewer objects are
   * cached, to spare the heap.
   */
  constructor(table: ValueTable, comeBack: boolean) {
    this.#objectsMax = comeBack ? 2 ** 13 : 2 ** 8;
    this.table = table;
    this.#tuples = table.tuples;
    this.constants = new ShownConstants(table.tuples);
    this.#shared = new SharedValues(table);
  }

  /**
   * The number of a value as plain data, which doesn't distinguish a constant from an equal copy.
   */
  numberOf(value: unknown): number {
    return this.table.numberOf(value, anything);
  }

  /**
   * The number of a context, or of its field `key`. Unlike {@link numberOf}, it distinguishes a
   * constant from an equal copy.
   */
  markedNumberOf(context: Readonly<Record<string, unknown>>, key: string | undefined): number {
    if (key !== undefined) return this.constants.marked(context[key], this.numberOf(context[key]));
    const number = this.numberOf(context);
    return this.#tuples.isRecord(number) ? this.constants.markedInside(context, number) : number;
  }

  /**
   * Normalizes the number of a value, so that the order of keys in records doesn't matter.
   * Constants and the order of Sets and Maps still do.
   */
  answerOf(number: number): number {
    return this.#arranged(number, arrangements.written);
  }

  /** Whether a value contains a Set or a Map with several entries. */
  hasEntryOrder(number: number): boolean {
    return this.#tuples.has(number, Trait.entryOrder);
  }

  /** Whether any string in a value passes a test, including the keys of its records. */
  hasText(number: number, test: (text: string) => boolean): boolean {
    if (number > 0) return this.#tuples.partsOf(number).some((part) => this.hasText(part, test));
    const value = this.#tuples.simpleValue(number);
    return typeof value === 'string' && test(value);
  }

  /** Records in {@link hasOrder} and {@link objectsRead} that a property reads an object. */
  note(number: number): void {
    this.objectsRead += 1;
    if (this.#tuples.has(number, Trait.constant)) this.constantsRead += 1;
    this.hasOrder ||= this.#tuples.has(number, Trait.keyOrder | Trait.entryOrder);
  }

  /**
   * The object or primitive that a property gets for the value with a number.
   *
   * @param source - Names the place in the state from which it comes.
   */
  show(number: number, source: string | number, showing: Showing = {}): unknown {
    if (this.lens === undefined) return this.#valueOf(number, source, showing);
    const written = { constants: showing.constants };
    const value = this.#valueOf(number, source, {});
    const changed = this.lens(value, source);
    const other =
      changed === value ? number : this.constants.marked(changed, this.numberOf(changed));
    return this.#valueOf(other, source, written);
  }

  #valueOf(
    given: number,
    source: string | number,
    { order = 'written', constants }: Showing,
  ): unknown {
    if (given < 0) return this.#tuples.simpleValue(given);
    this.note(given);
    const number = constants?.replace?.(given, source) ?? given;
    const name = typeof order === 'string' ? order : (order.base ?? 'written');
    const value = this.#shared.valueOf(this.#arranged(number, arrangements[name]));
    if (constants?.standIns !== undefined) return frozenCopy(value, constants.standIns);
    return typeof order === 'string' ? value : order.show(value as object, source);
  }

  /**
   * Frees the cached objects if there are too many. Call this only between two evaluations of a
   * property.
   */
  trim(): void {
    if (!this.#shared.trim(this.#objectsMax)) return;
    this.generation += 1;
    if (this.#texts.size > 2 ** 13) this.#texts.clear();
  }

  /** The number of a value after sorting its keys or entries. */
  #arranged(number: number, order: Arrangement): number {
    const tuples = this.#tuples;
    const keys = order.keys === 0 ? 0 : Trait.keyOrder;
    const entries = order.entries === 0 ? 0 : Trait.entryOrder;
    if (!tuples.has(number, Trait.reordered | keys | entries)) return number;
    let arranged = this.#arrangedAs.get(number, order.index);
    if (arranged === absent) {
      arranged = this.#arrange(number, order);
      this.#arrangedAs.set(number, order.index, arranged);
    }
    return arranged;
  }

  #arrange(number: number, order: Arrangement): number {
    const tuples = this.#tuples;
    const kind = tuples.kindOf(number);
    if (kind === Kind.keys || kind === Kind.constant) return number;
    const parts = tuples.partsOf(number).map((part) => this.#arranged(part, order));
    if (tuples.isRecord(number)) {
      const first = tuples.partOf(tuples.canonicalOf(number), 0);
      const keys = order.keys === 0 ? first : this.#sortedKeys(first, order.keys);
      return tuples.of(Kind.record, tuples.withKeys(parts, parts[0]!, keys));
    }
    if (kind === Kind.list || order.entries === 0) return tuples.of(kind, parts);
    const entries = kind === Kind.map ? entriesIn(parts) : parts.map((part) => [part]);
    const written = entries.map((entry) => ({ entry, text: entry.map(this.#textOf).join() }));
    written.sort((one, other) => order.entries * compareTexts(one.text, other.text));
    return tuples.of(
      kind,
      written.flatMap(({ entry }) => entry),
    );
  }

  /**
   * Sorts the keys of a record. Array indices stay in front, because JavaScript always lists them
   * first.
   */
  #sortedKeys(keys: number, direction: number): number {
    const tuples = this.#tuples;
    const texts = tuples.partsOf(keys).map((key) => tuples.simpleValue(key) as string);
    const others = texts.filter((key) => !isArrayIndex(key));
    others.sort((one, other) => direction * compareTexts(one, other));
    return tuples.of(
      Kind.keys,
      [...texts.filter(isArrayIndex), ...others].map((key) => tuples.simple(key)),
    );
  }

  readonly #textOf = (number: number): string =>
    this.#texts.getOrInsertComputed(number, () =>
      canonical(this.#shared.valueOf(number), anything.where(0), 'any'),
    );
}
