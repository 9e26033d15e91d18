import { frozenCopy } from './copies.ts';
import { deepFreeze } from './freezing.ts';
import { isCollection, isPlain, membersOf, objectsIn } from './object-kinds.ts';
import { isObject } from '../records.ts';

/**
 * Cached facts about an array, a record, a Set, a Map or a Date, so that it is traversed only once.
 */
export class ValueNote {
  readonly object: object;
  /**
   * The id of the `ValueTable` in which `number` identifies this object's data. 0 if the object, or
   * one inside it, can still change.
   */
  table = 0;
  number = 0;
  /** The notes of the objects directly inside it, in order. */
  parts: readonly ValueNote[] = noParts;
  /**
   * Whether the object lives outside the states of charts, such as `const none = []` in a module. A
   * chart that keeps it in its context can recognize it later, and distinguish it from an equal
   * object.
   */
  isConstant = false;
  /** When a traversal last visited the object, as a value of {@link visits}. */
  visit = 0;

  constructor(object: object) {
    this.object = object;
  }
}

/** The parts of an object that contains no others. */
export const noParts: readonly ValueNote[] = [];

/**
 * Counts the visits of all traversals. An object has been visited in the current traversal if its
 * `visit` is greater than the count at the start.
 */
export const visits = { count: 0 };

/** Lets a subclass add a private field to an object that it didn't make. */
class Given {
  constructor(object: object) {
    return object;
  }
}

/**
 * Keeps a note in a private field, which no other code can see or copy. Millions of entries in a
 * WeakMap are much slower.
 */
class Noted extends Given {
  readonly #note: ValueNote;

  constructor(note: ValueNote) {
    super(note.object);
    this.#note = note;
  }

  static noteOf(object: object): ValueNote | undefined {
    return #note in object ? object.#note : undefined;
  }
}

/**
 * The `ValueNote`s that can't be stored in a private field of their objects: those of constants,
 * and of objects that were already frozen.
 */
const detached = new WeakMap<object, ValueNote>();

/** The cached facts about an object, if it has any. */
export function noteOf(object: object): ValueNote | undefined {
  return Noted.noteOf(object) ?? detached.get(object);
}

/**
 * Attaches an empty {@link ValueNote} to an object that has none. Call this before freezing the
 * object.
 */
export function addNote(object: object): ValueNote {
  const note = new ValueNote(object);
  if (Object.isExtensible(object)) new Noted(note);
  else detached.set(object, note);
  return note;
}

/** Records that a value and all objects in it live outside the states of charts. */
export function noteConstant(value: unknown): void {
  for (const object of objectsIn(value)) {
    const note = noteOf(object) ?? new ValueNote(object);
    note.isConstant = true;
    detached.set(object, note);
  }
}

/** Whether an object is known to live outside the states of charts. */
export function isConstant(object: object): boolean {
  return noteOf(object)?.isConstant === true;
}

/**
 * Whether a field of an event has an object that is neither in a state, nor known to be a constant.
 */
export function hasUnknownField(event: object): boolean {
  for (const key in event) {
    const field: unknown = event[key as keyof typeof event];
    if (isObject(field) && noteOf(field) === undefined) return true;
  }
  return false;
}

/**
 * A frozen deep copy of a value, except that the objects for which `isShared` is true are reused
 * and not copied.
 */
export function sharingCopy<Value>(value: Value, isShared: (object: object) => boolean): Value {
  const copies = new Map<object, object>();
  return frozenCopy(value, {
    get: (object) => (isShared(object) ? (deepFreeze(object), object) : copies.get(object)),
    set: (object, copy) => copies.set(object, copy),
  });
}

const constantIds = new WeakMap<object, number>();
let constantCount = 0;

/** A text that says which constants an observation contains, and where. Empty if there are none. */
export function constantsText(event: object): string {
  let text = '';
  let place = 0;
  const visit = (value: unknown): void => {
    if (!isObject(value)) return;
    place += 1;
    if (isConstant(value))
      text += ` ${place}:${constantIds.getOrInsertComputed(value, () => (constantCount += 1))}`;
    else membersOf(value).forEach(visit);
  };
  visit(event);
  return text;
}

/**
 * Finds objects that live outside the states of charts, by comparing two computations of one step.
 * Each computation creates new objects, so an object in both results either was there before the
 * step or lives outside.
 *
 * @param before - The values that the step could read.
 * @param one - The values after the step. They have the same form as `other`.
 * @returns The outermost objects that are newly found to be constants.
 */
export function noteConstants(
  before: readonly unknown[],
  one: readonly unknown[],
  other: readonly unknown[],
): readonly object[] {
  const now = (visits.count += 1);
  for (const value of before) visitValue(value, now);
  const found: object[] = [];
  addCommon(one, other, now, found);
  found.forEach(noteConstant);
  return found;
}

/**
 * Finds the outermost objects that are at the same position in both lists. Skips known constants,
 * and objects that this traversal has already visited.
 */
function addCommon(
  lefts: readonly unknown[],
  rights: readonly unknown[],
  now: number,
  found: object[],
): void {
  for (let at = 0; at < lefts.length; at += 1) {
    const left = lefts[at];
    const right = rights[at];
    if (!isObject(left) || !isObject(right)) continue;
    const note = noteOf(left);
    if (note?.visit === now || note?.isConstant === true) continue;
    if (!(isPlain(left) || isCollection(left))) continue;
    if (left === right) found.push(left);
    else if (Array.isArray(left) && Array.isArray(right)) addCommon(left, right, now, found);
    else addCommon(membersOf(left), membersOf(right), now, found);
  }
}

/**
 * Like {@link noteOf}, for any value. Undefined for primitives, and for values that aren't data.
 */
export function noteOfValue(value: unknown): ValueNote | undefined {
  return isObject(value) ? noteOf(value) : undefined;
}

function visitValue(value: unknown, now: number): void {
  const note = noteOfValue(value);
  if (note !== undefined && note.number !== 0) visit(note, now);
  else if (isObject(value)) {
    // A process's input isn't in the value table itself, but objects inside it may be.
    if (!membersOf(value).some(isObject)) {
      if (note !== undefined) note.visit = now;
    } else
      for (const part of [...objectsIn(value)].flatMap((one) => noteOf(one) ?? []))
        part.visit = now;
  }
}

function visit(note: ValueNote, now: number): void {
  if (note.visit === now) return;
  note.visit = now;
  for (let at = 0; at < note.parts.length; at += 1) visit(note.parts[at]!, now);
}
