import { areSameItems } from '../../../protocol/plain-data.ts';
import type { Copies } from '../../../protocol/values/copies.ts';
import { membersOf, objectsIn } from '../../../protocol/values/object-kinds.ts';
import { isConstant, noteOfValue } from '../../../protocol/values/notes.ts';
import { Kind, Trait, type Tuples } from '../../../protocol/values/tuples.ts';

/**
 * Which objects a property gets for the constants in a state, and for values that equal a constant.
 * By default, it gets the original constants.
 */
export interface ConstantsAs {
  /** Replaces the number of the value at a place in the state. */
  readonly replace?: (number: number, source: string | number) => number;
  /**
   * If present, the property gets a copy of each value, and this map supplies the replacements for
   * the objects in it.
   */
  readonly standIns?: Copies;
}

/**
 * Marks the constants in the data that properties read, so that a property gets these very objects.
 * A *constant* lives outside the states, like `Mode.EXCLUSIVE` in a module: see
 * `ValueNote.isConstant`.
 */
export class ShownConstants {
  /** Replaces each constant by a copy, so that all equal values are the same object. */
  readonly asCopies: ConstantsAs;
  /**
   * Keeps each constant, and also uses it for every value that equals it. This is for views whose
   * reader can't be run twice.
   */
  readonly asKnown: ConstantsAs;
  readonly #tuples: Tuples;
  /** The first constant that was found for each canonical value. */
  readonly #known = new Map<number, number>();

  constructor(tuples: Tuples) {
    this.#tuples = tuples;
    this.asCopies = { replace: (number) => this.copying(number) };
    this.asKnown = {
      replace: (number) =>
        this.#known.size === 0 ? number : this.unified(number, this.#known, true),
    };
  }

  /**
   * The number of a value with its constants marked, so that they differ from equal copies.
   * `number` is the value's number as plain data.
   */
  marked(value: unknown, number: number): number {
    const tuples = this.#tuples;
    const note = noteOfValue(value);
    if (note === undefined || tuples.kindOf(number) === Kind.constant) return number;
    if (!note.isConstant)
      return note.parts.length === 0 ? number : this.markedInside(note.object, number);
    const constant = tuples.of(Kind.constant, [number, tuples.simple(value)]);
    if (!this.#known.has(tuples.canonicalOf(number)))
      this.#known.set(tuples.canonicalOf(number), constant);
    return constant;
  }

  /** Like {@link marked}, but the object itself doesn't count as a constant. */
  markedInside(object: object, number: number): number {
    const members = membersOf(object);
    // In the tuple of a record, the list of keys comes before the values.
    const first = this.#tuples.lengthOf(number) - members.length;
    return this.#withParts(number, (part, at) =>
      at < first ? part : this.marked(members[at - first], part),
    );
  }

  /** The numbers of the outermost constants in a value. */
  constantsIn(number: number): readonly number[] {
    const tuples = this.#tuples;
    if (!tuples.has(number, Trait.constant)) return [];
    if (tuples.kindOf(number) === Kind.constant) return [number];
    return tuples.partsOf(number).flatMap((part) => this.constantsIn(part));
  }

  /**
   * The constants in some values whose data, or a part of it, also occurs outside that constant.
   *
   * Cost: one visit to each part of the values.
   */
  ambiguousIn(values: readonly number[]): readonly number[] {
    const tuples = this.#tuples;
    /**
     * For each canonical value, the constants that contain it. 0 means that it also occurs outside
     * any constant.
     */
    const owners = new Map<number, Set<number>>();
    const visit = (number: number, owner: number): void => {
      if (number < 0 || tuples.kindOf(number) === Kind.keys) return;
      if (tuples.kindOf(number) === Kind.constant) return visit(tuples.partOf(number, 0), number);
      owners.getOrInsertComputed(tuples.canonicalOf(number), () => new Set()).add(owner);
      for (const part of tuples.partsOf(number)) visit(part, owner);
    };
    for (const value of new Set(values)) visit(value, 0);
    const shared = [...owners.values()].flatMap((some) => (some.size > 1 ? [...some] : []));
    return [...new Set(shared)].filter((owner) => owner !== 0);
  }

  /**
   * The number of a value after replacing the constants that pass `isCopied` by copies. Equal
   * copies are the same object.
   */
  copying(number: number, isCopied: (constant: number) => boolean = () => true): number {
    const tuples = this.#tuples;
    if (!tuples.has(number, Trait.constant)) return number;
    if (tuples.kindOf(number) !== Kind.constant)
      return this.#withParts(number, (part) => this.copying(part, isCopied));
    return isCopied(number) ? tuples.partOf(number, 0) : number;
  }

  /**
   * The number of a value after replacing each part that equals a chosen constant by that constant.
   *
   * @param chosen - The constant for each canonical value.
   * @param keepsOthers - Whether other constants with the same data stay unchanged.
   */
  unified(number: number, chosen: ReadonlyMap<number, number>, keepsOthers = false): number {
    const tuples = this.#tuples;
    if (number < 0) return number;
    const isMarked = tuples.kindOf(number) === Kind.constant;
    if (isMarked && keepsOthers) return number;
    return (
      chosen.get(tuples.canonicalOf(number)) ??
      (isMarked
        ? number
        : this.#withParts(number, (part) => this.unified(part, chosen, keepsOthers)))
    );
  }

  /**
   * A map for copying values, in which the given constants are copied like ordinary data. All other
   * constants keep their identity.
   */
  standInsFor(constants: readonly number[]): Copies {
    const hidden = objectsIn(
      constants.map((one) => this.#tuples.simpleValue(this.#tuples.partOf(one, 1))),
    );
    const copies = new Map<object, object>();
    return {
      get: (object) => (isConstant(object) && !hidden.has(object) ? object : copies.get(object)),
      set: (object, copy) => copies.set(object, copy),
    };
  }

  #withParts(number: number, change: (part: number, at: number) => number): number {
    const tuples = this.#tuples;
    const parts = tuples.partsOf(number);
    const changed = parts.map(change);
    return areSameItems(changed, parts) ? number : tuples.of(tuples.kindOf(number), changed);
  }
}
