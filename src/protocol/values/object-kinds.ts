import { isObject, isPlainObject } from '../records.ts';

/** Whether a value is an array or a record. */
export function isPlain(value: object): value is Readonly<Record<string, unknown>> {
  return Array.isArray(value) || isPlainObject(value);
}

/** An object of JavaScript that a context may hold besides arrays and records. */
export type Collection =
  | Map<unknown, unknown>
  | ReadonlyMap<unknown, unknown>
  | Set<unknown>
  | ReadonlySet<unknown>
  | Date;

/** Whether a value is a Map, a Set or a Date, but not of a class that extends these. */
export function isCollection(value: object): value is Collection {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || Array.isArray(value)) return false;
  if (prototype === Map.prototype || prototype === Set.prototype) return true;
  return isDate(value) && Object.getPrototypeOf(prototype) === Object.prototype;
}

/**
 * Whether a value is a Date. Core modules can't name the class, because they must not read the
 * clock.
 */
export function isDate(value: object): value is Date {
  return 'getTime' in value && Object.prototype.toString.call(value) === '[object Date]';
}

/**
 * The parts of an object, in order: what an array, a record or a Set contains, and the keys and
 * values of a Map.
 */
export function membersOf(object: object): readonly unknown[] {
  if (object instanceof Map) {
    const members: unknown[] = [];
    for (const [key, value] of object) members.push(key, value);
    return members;
  }
  return object instanceof Set ? [...object] : Object.values(object);
}

/** All objects in a value, including the value itself. */
export function objectsIn(value: unknown, found = new Set<object>()): ReadonlySet<object> {
  if (isObject(value) && !found.has(value)) {
    found.add(value);
    for (const part of membersOf(value)) objectsIn(part, found);
  }
  return found;
}

/**
 * Whether a value is an object of a class, or a list with holes or other keys. XState actors don't
 * count, because the program starts them itself.
 */
export function isInstance(value: object): boolean {
  if (Array.isArray(value)) return Reflect.ownKeys(value).length !== value.length + 1;
  return !isPlainObject(value) && !('sessionId' in value && 'send' in value);
}

/**
 * Whether a record has symbols as keys, or keys that aren't enumerable. `Reflect.ownKeys` takes
 * twice as long.
 *
 * @param keys - Its enumerable keys.
 */
export function hasHiddenKeys(record: object, keys: readonly string[]): boolean {
  return (
    Object.getOwnPropertyNames(record).length > keys.length ||
    Object.getOwnPropertySymbols(record).length > 0
  );
}

/** Looks up the getter of a key. Unlike `Object.getOwnPropertyDescriptor`, it allocates nothing. */
const { __lookupGetter__: getterOf } = Object.prototype as {
  __lookupGetter__: (this: object, key: string) => unknown;
};

/** Whether a record has neither hidden keys nor getters. */
export function hasOnlyFields(record: object): boolean {
  const keys = Object.keys(record);
  if (hasHiddenKeys(record, keys)) return false;
  for (let at = 0; at < keys.length; at += 1)
    if (getterOf.call(record, keys[at]!) !== undefined) return false;
  return true;
}

/** Whether an array has neither holes nor other keys. */
export function hasOnlyItems(array: readonly unknown[]): boolean {
  const { length } = array;
  // `Reflect.ownKeys` is faster only for short arrays.
  const isShort = length < 5;
  const keys = isShort ? Reflect.ownKeys(array) : Object.getOwnPropertyNames(array);
  // JavaScript lists the indices first, then `length`.
  if (keys.length !== length + 1 || keys[length] !== 'length') return false;
  return isShort || Object.getOwnPropertySymbols(array).length === 0;
}
