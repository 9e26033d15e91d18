import { areSameItems, membersOf } from '../../protocol/plain-data.ts';
import { noteOfValue } from '../../protocol/values/notes.ts';
import { Kind, Trait, type Tuples } from '../../protocol/values/tuples.ts';

/** Which objects a property gets for the constants in a state, and for the values that equal them. By default, each is itself. */
export interface ConstantsAs {
  /** Replaces the number of a value. */
  readonly replace?: (number: number) => number;
  /** If present, the property gets copies that it can't know. They are collected here, so that equal objects stay equal. */
  readonly standIns?: Map<object, object>;
}

/**
 * Marks the constants in the data that properties read, so that a property gets these very objects. A *constant* lives outside
 * the states, like `Mode.EXCLUSIVE` in a module: see `ValueNote.isConstant`.
 */
export class ShownConstants {
  /** Shows each constant as a copy, so that all equal values are one object. */
  readonly asCopies: ConstantsAs;
  /** For a view whose reader can't be asked twice: each constant is itself, and so is each other value with its data. */
  readonly asKnown: ConstantsAs;
  readonly #tuples: Tuples;
  /** The first constant with each canonical number. */
  readonly #known = new Map<number, number>();

  constructor(tuples: Tuples) {
    this.#tuples = tuples;
    this.asCopies = this.unifying(new Map());
    this.asKnown = {
      replace: (number) => (this.#known.size === 0 ? number : this.#withKnown(number)),
    };
  }

  /** The number of a value in which its constants are marked, given its number as data. */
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
    // The first part of a record is its keys.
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
   * Shows all values with equal data as one object.
   *
   * @param chosen - The constant to show for a canonical number. Other data is shown as a copy.
   */
  unifying(chosen: ReadonlyMap<number, number>): ConstantsAs {
    const tuples = this.#tuples;
    const images = new Map<number, number>();
    const replace = (number: number): number => {
      if (number < 0 || (chosen.size === 0 && !tuples.has(number, Trait.constant))) return number;
      if (images.size > imagesMax) images.clear();
      let image = images.get(number) ?? chosen.get(tuples.canonicalOf(number));
      image ??=
        tuples.kindOf(number) === Kind.constant
          ? replace(tuples.partOf(number, 0))
          : this.#withParts(number, replace);
      images.set(number, image);
      return image;
    };
    return { replace };
  }

  #withKnown(number: number): number {
    if (number < 0 || this.#tuples.kindOf(number) === Kind.constant) return number;
    return (
      this.#known.get(this.#tuples.canonicalOf(number)) ??
      this.#withParts(number, (part) => this.#withKnown(part))
    );
  }

  #withParts(number: number, change: (part: number, at: number) => number): number {
    const tuples = this.#tuples;
    const parts = tuples.partsOf(number);
    const changed = parts.map(change);
    return areSameItems(changed, parts) ? number : tuples.of(tuples.kindOf(number), changed);
  }
}

const imagesMax = 2 ** 16;
