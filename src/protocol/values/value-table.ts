import { areSameItems, canonical, type Classes } from '../plain-data.ts';
import { setKey } from './copies.ts';
import { dataDepthMax, dataSizeMax, dataTooDeep, DataTooLarge } from './data-size.ts';
import { freezeCollection, isProtected, leftWritable } from './freezing.ts';
import {
  hasOnlyFields,
  hasOnlyItems,
  isCollection,
  isDate,
  isInstance,
  membersOf,
  type Collection,
} from './object-kinds.ts';
import { addNote, noParts, noteOf, noteOfValue, type ValueNote } from './notes.ts';
import { Sharing } from './sharing.ts';
import { Kind, Tuples } from './tuples.ts';

/** Which values a {@link ValueTable} accepts, and how its errors name the others. */
export interface Source {
  /** Describes the value at an index for an error: `the context of chart "server"`. */
  readonly where: (index: number) => string;
  /**
   * If given, objects of classes and functions are accepted. They count as equal if their texts
   * are: see `canonical`.
   */
  readonly classes?: Classes | undefined;
  /** Whether a function or a symbol is only equal to itself. */
  readonly keepsFunctions?: boolean;
}

/** Which of `formOf`, `numberOfCopy` and `numberOf` is running. */
type Way = 'form' | 'copy' | 'frozen';

/**
 * A traversal gives up at this depth, or at an object with this many parts. They leave room for the
 * objects around a context, as in the data that a property reads.
 */
const traversedMax = { depth: dataDepthMax + 32, parts: 2 * dataSizeMax };

const copiedKinds = new Map<unknown, Kind>([
  [Array.prototype, Kind.list],
  [Set.prototype, Kind.set],
  [Map.prototype, Kind.map],
]);

const recentKeysCount = 61;

let tableCount = 0;

/**
 * Numbers plain data, and makes objects from numbers again.
 *
 * A context shares most of its objects with the one before the step. Each frozen object keeps its
 * number in its `ValueNote`, so a step pays only for the objects that it has made. The given
 * objects are never replaced, so `===` keeps its meaning.
 *
 * Numbers are comparable only with those of the same table.
 */
export class ValueTable {
  readonly tuples = new Tuples();
  readonly #id = (tableCount += 1);
  /**
   * Whether the values in the last call of {@link formOf} were plain data, which {@link rebuild}
   * can reproduce.
   */
  wasRebuildable = false;
  readonly #sharing = new Sharing(this.tuples, (number, valueOf) => this.build(number, valueOf));
  /** For each number of a value that isn't plain data, the first object that got this number. */
  readonly #opaque = new Map<number, unknown>();
  /** A stack of the `ValueNote`s of the objects that are being numbered or built. */
  readonly #notes: ValueNote[] = [];
  /**
   * The items of the lists that are being built, as a stack. A slice of it has no spare capacity,
   * unlike a list that has grown.
   */
  readonly #items: unknown[] = [];
  readonly #recentKeys = new Array<{ keys: readonly string[]; number: number } | undefined>(
    recentKeysCount,
  ).fill(undefined);
  /** Counts the visited values that can still change, so that their numbers must not be cached. */
  #changeable = 0;
  #source: Source = { where: () => 'a value' };
  #root: unknown;
  #rootIndex = 0;
  #hasFrozen = false;

  /**
   * Freezes a value, and gives its exact number. That depends on the order of keys and entries, but
   * not on which objects are the same.
   *
   * @throws FaultlineError `FL202` with the path to the first value that is not plain data.
   */
  numberOf(value: unknown, source: Source): number {
    this.#begin(source);
    this.#setRoot(value, 0);
    return this.#number(value, 0);
  }

  /**
   * The number that a copy of a value would have. It is faster, as it neither freezes lists,
   * records, Sets and Maps nor looks for their hidden keys.
   */
  numberOfCopy(value: unknown, source: Source): number {
    this.#begin(source);
    this.#setRoot(value, 0);
    return this.#numberOfCopy(value, 0);
  }

  /**
   * The *form* of a list of values: a number that two lists share only if no program can
   * distinguish them. Besides the data, it depends on which objects in them are the same, and which
   * are constants. New objects aren't frozen, as most are dropped at once.
   *
   * @throws FaultlineError as {@link numberOf}, and `FL224` for a value that is too large.
   */
  formOf(values: readonly unknown[], source: Source): number {
    const form = this.#formOf(values, source);
    if (!this.#hasFrozen) return form;
    // Traverse again: some objects got their `ValueNote` only during the first traversal, which may
    // therefore have missed that they occur twice.
    for (const value of values) this.numberOf(value, source);
    return this.#formOf(values, source);
  }

  #formOf(values: readonly unknown[], source: Source): number {
    const { tuples } = this;
    this.#begin(source);
    this.#hasFrozen = false;
    const changeable = this.#changeable;
    const sharing = this.#sharing;
    sharing.begin();
    for (let at = 0; at < values.length; at += 1) {
      this.#setRoot(values[at], at);
      const number = this.#numberInForm(values[at], 0);
      if (tuples.sizeOf(number) > dataSizeMax) throw new DataTooLarge(source.where(at), 'size');
      if (tuples.depthOf(number) > dataDepthMax) throw new DataTooLarge(source.where(at), 'depth');
      tuples.push(number);
    }
    this.wasRebuildable = this.#changeable === changeable;
    return sharing.formOf(tuples.close(Kind.list, 0));
  }

  /**
   * The number of the plain list of values in a result of {@link formOf}, without the information
   * on object identity.
   */
  listOf(form: number): number {
    let list = form;
    while (this.tuples.kindOf(list) !== Kind.list) list = this.tuples.partOf(list, 0);
    return list;
  }

  /**
   * Builds frozen values from a result of {@link formOf}, or from a variant of one. No program can
   * distinguish them from the original values.
   */
  rebuild(form: number): readonly unknown[] {
    return this.#sharing.rebuild(this.#withoutVariant(form), this.listOf(form));
  }

  /**
   * Whether the values behind a result of {@link formOf} contain a constant: an object from outside
   * the chart's state.
   */
  hasConstants(form: number): boolean {
    return this.#sharing.hasConstants(this.#withoutVariant(form));
  }

  #withoutVariant(form: number): number {
    return this.tuples.kindOf(form) === Kind.variant ? this.tuples.partOf(form, 0) : form;
  }

  /**
   * Makes a new frozen object from its number. For a value that isn't plain data, returns the first
   * object that had this number.
   *
   * @param valueOf - Gives the object for each part that is a tuple, in order.
   */
  build(number: number, valueOf: (part: number) => unknown): unknown {
    const { tuples } = this;
    const kind = tuples.kindOf(number);
    if (kind === Kind.opaque) return this.#opaque.get(number);
    if (kind === Kind.constant) return tuples.simpleValue(tuples.partOf(number, 1));
    const notes = this.#notes;
    const firstNote = notes.length;
    const object = tuples.isRecord(number)
      ? this.#recordWith(number, valueOf)
      : this.#collectionWith(number, valueOf);
    const note = addNote(object);
    note.table = this.#id;
    note.number = number;
    note.parts = takeFrom(notes, firstNote);
    return kind >= Kind.set ? freezeCollection(object as Collection) : Object.freeze(object);
  }

  /**
   * Builds the value of one part of a tuple, and pushes the value's `ValueNote`, if any, onto
   * `#notes`.
   */
  #partWith(part: number, valueOf: (part: number) => unknown): unknown {
    if (part < 0) return this.tuples.simpleValue(part);
    const value = valueOf(part);
    const note = noteOfValue(value);
    if (note !== undefined) this.#notes.push(note);
    return value;
  }

  #recordWith(number: number, valueOf: (part: number) => unknown): object {
    const { tuples } = this;
    const record = (tuples.kindOf(number) === Kind.record ? {} : Object.create(null)) as Record<
      string,
      unknown
    >;
    const keys = tuples.partOf(number, 0);
    for (let at = 0; at < tuples.lengthOf(keys); at += 1) {
      const key = tuples.simpleValue(tuples.partOf(keys, at)) as string;
      setKey(record, key, this.#partWith(tuples.partOf(number, at + 1), valueOf));
    }
    return record;
  }

  #collectionWith(number: number, valueOf: (part: number) => unknown): object {
    const { tuples } = this;
    const kind = tuples.kindOf(number);
    if (kind === Kind.date) return structuredClone(this.#opaque.get(number) as object);
    const first = this.#items.length;
    for (let at = 0; at < tuples.lengthOf(number); at += 1) {
      this.#items.push(this.#partWith(tuples.partOf(number, at), valueOf));
    }
    const items = this.#items.slice(first);
    while (this.#items.length > first) this.#items.pop();
    if (kind !== Kind.map) return kind === Kind.set ? new Set(items) : items;
    const map = new Map<unknown, unknown>();
    for (let at = 0; at < items.length; at += 2) map.set(items[at], items[at + 1]);
    return map;
  }

  /**
   * Starts to number a value. It resets the stacks, which an earlier error may have left filled.
   */
  #begin(source: Source): void {
    this.#source = source;
    this.tuples.height = 0;
    while (this.#notes.length > 0) this.#notes.pop();
  }

  #setRoot(value: unknown, index: number): void {
    this.#root = value;
    this.#rootIndex = index;
  }

  #numberOfCopy(value: unknown, depth: number): number {
    if (typeof value !== 'object' || value === null) return this.#number(value, depth);
    const prototype: unknown = Object.getPrototypeOf(value);
    const kind = prototype === Object.prototype ? Kind.record : copiedKinds.get(prototype);
    return kind === undefined
      ? this.#number(value, depth)
      : this.#close(value, kind, depth, 'copy');
  }

  #numberOfKeys(keys: readonly string[]): number {
    const { tuples } = this;
    // Several key lists are cached, by a cheap hash, because records of a few shapes alternate.
    const last = keys[keys.length - 1] ?? ' ';
    const slot = (keys.length + 7 * last.length + (last.charCodeAt(0) | 0)) % recentKeysCount;
    const recent = this.#recentKeys[slot];
    if (recent !== undefined && areSameItems(keys, recent.keys)) return recent.number;
    const number = tuples.of(
      Kind.keys,
      keys.map((key) => tuples.simple(key)),
    );
    this.#recentKeys[slot] = { keys, number };
    return number;
  }

  /**
   * The number of a value. Reports its objects to {@link #sharing}. Every step runs this on its
   * result.
   */
  #numberInForm(value: unknown, depth: number): number {
    if (typeof value !== 'object' || value === null) return this.#numberOfSimple(value);
    const sharing = this.#sharing;
    const note = noteOf(value);
    if (note?.table === this.#id) {
      sharing.meetNoted(note);
      return note.number;
    }
    const kind = note === undefined ? kindOf(value) : undefined;
    if (kind === undefined || (kind >= Kind.set && !isUsual(value as Collection))) {
      const number = this.#number(value, depth);
      const made = noteOf(value);
      if (made !== undefined) sharing.meetNoted(made);
      this.#hasFrozen ||= made !== undefined && note === undefined;
      return number;
    }
    const index = sharing.meetNew(value);
    // An object that contains itself has no number yet.
    const known = sharing.numbers[index]!;
    if (known > 0) return known;
    if (known < 0) this.#requireData();
    sharing.numbers[index] = -1;
    return (sharing.numbers[index] = this.#close(value, kind, depth, 'form'));
  }

  #numberOfSimple(value: unknown): number {
    const isData = typeof value !== 'function' && typeof value !== 'symbol';
    return isData ? this.tuples.simple(value) : this.#numberOfOther(value);
  }

  /**
   * Freezes a value and returns its number. Pushes the value's `ValueNote`, if any, onto `#notes`.
   */
  #number(value: unknown, depth: number): number {
    if (typeof value !== 'object' || value === null) return this.#numberOfSimple(value);
    const note = noteOf(value);
    if (note?.table !== this.#id) return this.#numberOfNew(value, note, depth);
    this.#notes.push(note);
    return note.number;
  }

  #numberOfNew(value: object, known: ValueNote | undefined, depth: number): number {
    const kind = kindOf(value);
    if (kind === undefined) return this.#numberOfOther(value);
    const notes = this.#notes;
    const firstNote = notes.length;
    const changeable = this.#changeable;
    const number = this.#close(value, kind, depth, 'frozen');
    const note = known ?? addNote(value);
    if (kind < Kind.set && !(note.isConstant && leftWritable.has(value))) Object.freeze(value);
    if (kind >= Kind.set) this.#freezeCollection(value as Collection, number);
    note.number = number;
    note.table = this.#changeable === changeable ? this.#id : 0;
    note.parts = takeFrom(notes, firstNote);
    notes.push(note);
    return number;
  }

  /**
   * Numbers the parts of an object with the method that `way` selects, and returns the number of
   * the whole object.
   */
  #close(object: object, kind: Kind, depth: number, way: Way): number {
    const { tuples } = this;
    const from = tuples.height;
    if (depth > traversedMax.depth)
      throw dataTooDeep(this.#root, this.#source.where(this.#rootIndex), this.#source.classes);
    if (kind === Kind.list) {
      const list = object as readonly unknown[];
      for (let at = 0; at < list.length; at += 1) this.#pushPart(list[at], depth, way);
    } else if (kind < Kind.set) {
      const keys = Object.keys(object);
      tuples.push(this.#numberOfKeys(keys));
      const end = tuples.height + keys.length;
      // `for in` reads fields without looking them up. It lists inherited keys last.
      for (const key in object) {
        if (tuples.height === end) break;
        this.#pushPart(object[key as keyof typeof object], depth, way);
      }
    } else if (kind === Kind.date) tuples.push(tuples.simple((object as Date).getTime()));
    else for (const part of membersOf(object)) this.#pushPart(part, depth, way);
    if (tuples.height - from > traversedMax.parts)
      throw new DataTooLarge(this.#source.where(this.#rootIndex), 'size');
    return tuples.close(kind, from);
  }

  #pushPart(part: unknown, depth: number, way: Way): void {
    let number: number;
    if (typeof part !== 'object' || part === null) number = this.#numberOfSimple(part);
    else if (way === 'form') number = this.#numberInForm(part, depth + 1);
    else if (way === 'copy') number = this.#numberOfCopy(part, depth + 1);
    else number = this.#number(part, depth + 1);
    this.tuples.push(number);
  }

  #freezeCollection(collection: Collection, number: number): void {
    const isBare = Object.keys(collection).length === 0;
    const isSteady = isProtected(freezeCollection(collection)) || leftWritable.has(collection);
    if (!isSteady || !isBare) this.#changeable += 1;
    const isNewDate = this.tuples.kindOf(number) === Kind.date && !this.#opaque.has(number);
    // Core modules can't name `Date`, so they keep a Date to clone later.
    if (isNewDate && isDate(collection)) this.#opaque.set(number, structuredClone(collection));
  }

  /**
   * The number of a value that isn't plain data, such as a function. Throws unless the current
   * `Source` accepts such values.
   */
  #numberOfOther(value: unknown): number {
    const { tuples } = this;
    const { classes, keepsFunctions, where } = this.#source;
    const isObject = typeof value === 'object';
    if (classes === undefined || (isObject && !isInstance(value!))) this.#requireData();
    this.#changeable += 1;
    if (keepsFunctions === true && !isObject) return tuples.simple(value);
    const text = canonical(value, where(this.#rootIndex), classes);
    const number = tuples.of(Kind.opaque, [tuples.simple(text)]);
    if (!this.#opaque.has(number)) this.#opaque.set(number, value);
    return number;
  }

  /**
   * Throws the error for a value that isn't plain data. Writing it as text is slower than numbering
   * it, but finds the path to the mistake.
   */
  #requireData(): void {
    canonical(this.#root, this.#source.where(this.#rootIndex), this.#source.classes);
  }
}

/** Pops the items from index `first` upward off a stack, and returns them. */
function takeFrom(notes: ValueNote[], first: number): readonly ValueNote[] {
  const taken = notes.length === first ? noParts : notes.slice(first);
  while (notes.length > first) notes.pop();
  return taken;
}

/** The kind of an object. Undefined if it is no plain data, whatever its parts are. */
function kindOf(object: object): Kind | undefined {
  const prototype: unknown = Object.getPrototypeOf(object);
  if (Array.isArray(object))
    return prototype === Array.prototype && hasOnlyItems(object) ? Kind.list : undefined;
  if (prototype !== Object.prototype && prototype !== null) {
    if (!isCollection(object)) return undefined;
    return object instanceof Set ? Kind.set : object instanceof Map ? Kind.map : Kind.date;
  }
  if (!hasOnlyFields(object)) return undefined;
  return prototype === null ? Kind.bareRecord : Kind.record;
}

/** Whether a new Set or Map with the same entries would be indistinguishable from a collection. */
function isUsual(collection: Collection): boolean {
  return (
    !isDate(collection) &&
    (Object.isExtensible(collection) || isProtected(collection)) &&
    Object.keys(collection).length === 0
  );
}
