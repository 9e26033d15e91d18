import { noteOf, visits, type ValueNote } from './notes.ts';
import { Kind, type Tuples } from './tuples.ts';

/** Up to this many new objects, searching a list is faster than a Map. */
const listedMax = 24;
/** The number of objects that {@link Sharing.rebuild} keeps for the next states. */
const recentCount = 2 ** 8;

/**
 * Makes the object that has a number in the value table, given a function that makes each of its
 * parts.
 */
type Build = (number: number, valueOf: (part: number) => unknown) => unknown;

/**
 * Describes which objects in some values are the same, and which are constants. Numbers alone leave
 * that out, but a chart can see it with `===`, `includes` and `indexOf`.
 *
 * The objects are met depth first, and each visit has a *place*, counted from 0. An object that is
 * a constant or has been met before is described by two integers: its place, and the place of its
 * first visit or the complement of the constant's index. What is inside it is skipped. Most values
 * need no such pairs. The data together with these pairs is called a *form*.
 */
export class Sharing {
  /**
   * A number that the caller stores for each object, at the index that {@link meetNew} returned.
   * Initially 0.
   */
  readonly numbers: number[] = [];
  readonly #tuples: Tuples;
  readonly #build: Build;
  readonly #constants: object[] = [];
  readonly #constantIndices = new Map<ValueNote, number>();
  /** The count of all visits when the present traversal began. */
  #start = 0;
  #pairs: number[] = [];
  /**
   * The objects of the current traversal that have no `ValueNote`, and their positions in the
   * traversal. During {@link rebuild}, all objects built so far.
   */
  #objects: unknown[] = [];
  readonly #places: number[] = [];
  #indices: Map<unknown, number> | undefined;
  /**
   * The encoded values that {@link rebuild} is working on, if they contain shared objects or
   * constants. `#pair` is the index of the entry for the next such object, and `#pairPlace` is that
   * object's position in the traversal.
   */
  #form: number | undefined;
  #pair = 0;
  #pairPlace = -1;
  /**
   * A cache of recently rebuilt objects, by a hash of their numbers. It holds only trees, in which
   * no object occurs twice.
   */
  readonly #recent = new Array<ValueNote | undefined>(recentCount).fill(undefined);
  readonly #recentNumbers = new Int32Array(recentCount);

  constructor(tuples: Tuples, build: Build) {
    this.#tuples = tuples;
    this.#build = build;
  }

  /** Begins a traversal. */
  begin(): void {
    this.#start = visits.count;
    if (this.#pairs.length > 0) this.#pairs = [];
    this.#objects = [];
    this.#indices = undefined;
  }

  /** Visits an object that already has a `ValueNote`, and all objects in it. */
  meetNoted(note: ValueNote): void {
    const start = this.#start;
    const place = visits.count++ - start;
    if (note.isConstant || note.visit > start) {
      this.#pairs.push(place, note.isConstant ? ~this.#indexOf(note) : note.visit - start - 1);
      return;
    }
    note.visit = visits.count;
    const { parts } = note;
    for (let at = 0; at < parts.length; at += 1) this.meetNoted(parts[at]!);
  }

  /**
   * Visits an object without a `ValueNote`, and returns its index in {@link numbers}. On the first
   * visit, the caller must visit the object's parts next.
   */
  meetNew(object: object): number {
    const place = visits.count++ - this.#start;
    const objects = this.#objects;
    if (objects.length === listedMax)
      this.#indices ??= new Map(objects.map((one, at) => [one, at]));
    const known =
      this.#indices === undefined ? objects.indexOf(object) : (this.#indices.get(object) ?? -1);
    if (known >= 0) {
      this.#pairs.push(place, this.#places[known]!);
      return known;
    }
    const index = objects.push(object) - 1;
    this.#indices?.set(object, index);
    this.#places[index] = place;
    this.numbers[index] = 0;
    return index;
  }

  /**
   * Ends the traversal of a list of values, and returns their form: a number for their data and for
   * which objects are identical.
   */
  formOf(list: number): number {
    if (this.#pairs.length === 0) return list;
    const tuples = this.#tuples;
    tuples.push(list);
    for (const integer of this.#pairs) tuples.push(tuples.simple(integer));
    return tuples.close(Kind.sharing, 0);
  }

  /**
   * Whether the values behind a result of {@link formOf} contain a constant: an object from outside
   * the chart's state.
   */
  hasConstants(form: number): boolean {
    const tuples = this.#tuples;
    if (this.#constants.length === 0 || tuples.kindOf(form) !== Kind.sharing) return false;
    for (let at = 2; at < tuples.lengthOf(form); at += 2) {
      if ((tuples.simpleValue(tuples.partOf(form, at)) as number) < 0) return true;
    }
    return false;
  }

  /**
   * Builds the values that a result of {@link formOf} stands for. Consecutive states have mostly
   * equal parts, so recently built objects are reused.
   */
  rebuild(form: number, list: number): readonly unknown[] {
    this.#form = form === list ? undefined : form;
    this.#start = visits.count += 1;
    this.#objects = [];
    this.#goToPair(1);
    return this.#tuples.partsOf(list).map(this.#valueOf);
  }

  /**
   * Builds or reuses the value with this number, for the next position in the traversal of
   * {@link rebuild}.
   */
  readonly #valueOf = (number: number): unknown => {
    if (number < 0) return this.#tuples.simpleValue(number);
    const objects = this.#objects;
    const place = objects.length;
    const pair = this.#pair;
    if (place === this.#pairPlace) {
      const same = this.#integerAt(pair + 1);
      this.#goToPair(pair + 2);
      objects.push(undefined);
      return same < 0 ? this.#constants[~same] : objects[same];
    }
    const slot = (Math.imul(number, 0x9e3779b1) >>> 16) % recentCount;
    if (this.#recentNumbers[slot] === number && this.#takes(this.#recent[slot]!))
      return objects[place];
    while (objects.length > place) objects.pop();
    objects.push(undefined);
    const note = noteOf(this.#build(number, this.#valueOf) as object)!;
    note.visit = this.#start;
    // Cache the new object, unless it contains a shared object or a constant, or is the outermost
    // object. That one is the chart's context, which rarely recurs.
    if (place > 0 && this.#pair === pair) {
      this.#recent[slot] = note;
      this.#recentNumbers[slot] = number;
    }
    return (objects[place] = note.object);
  };

  /**
   * Tries to reuse a cached object, with everything in it, as the next object of {@link rebuild}.
   * Returns false if one of these objects already occurs in the result, or if the result needs a
   * shared object or a constant in their place.
   */
  #takes(note: ValueNote): boolean {
    const objects = this.#objects;
    if (note.visit === this.#start || note.isConstant || objects.length === this.#pairPlace)
      return false;
    note.visit = this.#start;
    objects.push(note.object);
    for (const part of note.parts) if (!this.#takes(part)) return false;
    return true;
  }

  #goToPair(index: number): void {
    this.#pair = index;
    this.#pairPlace = this.#integerAt(index);
  }

  #integerAt(index: number): number {
    const tuples = this.#tuples;
    const form = this.#form;
    if (form === undefined || index >= tuples.lengthOf(form)) return -1;
    return tuples.simpleValue(tuples.partOf(form, index)) as number;
  }

  #indexOf(constant: ValueNote): number {
    let index = this.#constantIndices.get(constant);
    if (index === undefined) {
      index = this.#constants.push(constant.object) - 1;
      this.#constantIndices.set(constant, index);
    }
    return index;
  }
}
