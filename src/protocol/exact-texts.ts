import { memoize } from '../maps.ts';
import {
  bothTexts,
  isInstance,
  membersOf,
  objectsIn,
  type BothTexts,
  type Texts,
} from './plain-data.ts';
import { isObject } from './records.ts';

/** A value, and its description for errors. */
export type Named = readonly [value: unknown, where: string];

/**
 * Writes exact texts: two values have the same text only if no program can distinguish them. Unlike
 * canonical texts, exact texts show the order of keys, which parts are the same object, and which
 * records have no prototype. One pass writes both texts.
 *
 * Numbers replace long parts. Contexts that differ in one part share the texts of the others, which
 * saves memory. Therefore, texts are comparable only with those of the same `ExactTexts`.
 *
 * Source: Holzmann 2004, ch. 9, "Collapse Compression".
 */
export class ExactTexts implements Texts {
  readonly known: Texts['known'] = new WeakMap();
  readonly #numbers = new Map<string, string>();

  readonly classes: Texts['classes'];
  readonly sortsKeys: boolean;
  areChecked = false;

  /** For the parameters, see {@link Texts}. */
  constructor(classes?: Texts['classes'], sortsKeys = false) {
    this.classes = classes;
    this.sortsKeys = sortsKeys;
  }

  /**
   * The texts of several values, taken together: an object that occurs in two of them counts as
   * shared.
   *
   * @param areChecked - See {@link Texts.areChecked}.
   */
  ofAll(values: readonly Named[], areChecked = false): BothTexts {
    this.areChecked = areChecked;
    const objects: object[] = [];
    let exact = '';
    let canonical = '';
    for (const [value, where] of values) {
      const texts = bothTexts(value, where, this, objects);
      exact += `${texts.exact},`;
      canonical += `${texts.canonical},`;
    }
    return { exact: exact + sharingText(objects), canonical };
  }

  /** The number of a text. It starts with `#`, unlike any canonical text. */
  short(text: string): string {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    const number = `#${this.#numbers.size}`;
    this.#numbers.set(text, number);
    return number;
  }
}

/**
 * Lists the repeated objects by position, and the constants that live outside the states of charts. What is inside them
 * is the same object too, so it isn't listed.
 */
export function sharingText(objects: readonly object[]): string {
  let text = '';
  // Most states have few objects. A search through the list is then faster than a Map, and allocates nothing.
  const places = objects.length > 64 ? new Map<object, number>() : undefined;
  for (let place = 0; place < objects.length; place += 1) {
    const object = objects[place] as object;
    const constant = constantNumber(object);
    const first = places === undefined ? objects.indexOf(object) : (places.get(object) ?? place);
    if (constant === undefined && first === place) {
      places?.set(object, place);
      continue;
    }
    text += constant === undefined ? ` ${first}=${place}` : ` ${place}@${constant}`;
    place += objectCount(object) - 1;
  }
  return text;
}

/** The number of arrays and records in a frozen object, including itself. One that occurs twice counts twice. */
const objectCount = memoize((object: object): number => {
  let count = 1;
  for (const part of membersOf(object)) {
    if (isObject(part) && !isInstance(part)) count += objectCount(part);
  }
  return count;
});

/**
 * Objects that live outside the states of charts, such as `const none = []` in a module. A chart
 * that keeps one in its context can recognize it later and distinguish it from an equal object.
 */
const constants = new WeakMap<object, number>();
let constantCount = 0;

/** The number of an object that lives outside the states of charts; undefined for all others. */
export function constantNumber(object: object): number | undefined {
  return constants.get(object);
}

/** The number of such objects so far. A text that was written when there were fewer may lack some. */
export function constantsNoted(): number {
  return constantCount;
}

/** Records that a value and all objects in it live outside the states of charts. */
export function noteConstant(value: unknown): void {
  for (const object of objectsIn(value)) {
    if (!constants.has(object)) constants.set(object, constantCount++);
  }
}

/**
 * Finds objects that live outside the states of charts, by comparing two computations of one step.
 * Each computation creates new objects, so an object in both results either was in the state before
 * or lives outside.
 *
 * @param before - The data of the state before the step.
 * @returns Whether it found any new ones.
 */
export function noteConstants(before: unknown, one: unknown, other: unknown): boolean {
  const countBefore = constantCount;
  let old: ReadonlySet<object> | undefined;
  const compare = (left: unknown, right: unknown, was: unknown): void => {
    if (!isObject(left) || !isObject(right)) return;
    if (left !== right) {
      for (const key of Object.keys(left)) {
        compare(left[key], right[key], isObject(was) ? was[key] : undefined);
      }
      return;
    }
    // Most parts of a context don't change, and this check is cheap.
    if (left === was || constants.has(left)) return;
    old ??= objectsIn(before);
    if (old.has(left)) return;
    noteConstant(left);
  };
  compare(one, other, before);
  return constantCount > countBefore;
}
