import { isObject } from '../records.ts';
import { freezeCollection } from './freezing.ts';
import { isCollection, isDate, isPlain, membersOf, type Collection } from './object-kinds.ts';

/**
 * Copies a value: new arrays and records at every level, frozen, with their keys in the same order.
 * An object that occurs twice does so in the copy, too. Values that are not plain data are not
 * copied.
 *
 * @param copies - What to use in place of some objects. It gets the new copies.
 */
export function frozenCopy<Value>(value: Value, copies?: Copies): Value {
  if (copies !== undefined) return copyOf(value, copies) as Value;
  return (flatCopy(value) ?? copyOf(value, new Map())) as Value;
}

/** Maps original objects to their replacements in a copy. */
export interface Copies {
  get(original: object): object | undefined;
  set(original: object, copy: object): unknown;
}

/**
 * A frozen copy of a record whose fields are all primitive, as in most events. Undefined for other
 * values.
 */
export function flatCopy(value: unknown): object | undefined {
  if (!isObject(value) || Object.getPrototypeOf(value) !== Object.prototype) return undefined;
  for (const key in value) if (isObject(value[key]) || key === '__proto__') return undefined;
  // Freezing the result of a spread takes five times as long.
  return Object.freeze(Object.assign({}, value));
}

/**
 * Copies plain data as a network or a disk returns it. Both carry text, so no two parts of the copy
 * are the same object. Otherwise like {@link frozenCopy}.
 *
 * @param value - Must have a canonical text.
 */
export function transportedCopy<Value>(value: Value): Value {
  return (flatCopy(value) ?? copyOf(value)) as Value;
}

function copyOf(value: unknown, copies?: Copies): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (isCollection(value)) {
    const known = copies?.get(value);
    if (known !== undefined) return known;
    const same = collectionWith(value, (part) => copyOf(part, copies));
    copies?.set(value, same);
    return same;
  }
  if (!isPlain(value)) return value;
  const known = copies?.get(value);
  if (known !== undefined) return known;
  const copy: Record<string, unknown> = Array.isArray(value) ? ([] as never) : {};
  copies?.set(value, copy);
  for (const key of Object.keys(value)) setKey(copy, key, copyOf(value[key], copies));
  return Object.freeze(copy);
}

/**
 * A frozen copy of an array, a record or a collection with changed parts, or the value itself if
 * `change` returns each part as it is.
 *
 * @param copies - The copies so far. With them, an object that occurs twice is copied only once.
 */
export function withParts(
  value: Readonly<Record<string, unknown>>,
  change: (part: unknown, key: string) => unknown,
  copies?: Map<object, unknown>,
): unknown {
  const known = copies?.get(value);
  if (known !== undefined) return known;
  // This entry ends the recursion for an object that contains itself. Such an object is rejected
  // later.
  copies?.set(value, value);
  if (isCollection(value)) {
    const isSame = membersOf(value).every((part) => Object.is(change(part, ''), part));
    const result = isSame ? value : collectionWith(value, (part) => change(part, ''));
    copies?.set(value, result);
    return result;
  }
  let copy: Record<string, unknown> | undefined;
  const keys = Object.keys(value);
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at]!;
    const old = value[key];
    const part = change(old, key);
    if (Object.is(part, old)) continue;
    copy ??= (Array.isArray(value) ? [...(value as unknown[])] : { ...value }) as never;
    setKey(copy, key, part);
  }
  const result = copy === undefined ? value : Object.freeze(copy);
  copies?.set(value, result);
  return result;
}

/** Sets a key of a record, even `__proto__`: assigning that would set the prototype. */
export function setKey(record: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') record[key] = value;
  else
    Object.defineProperty(record, key, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
}

/**
 * A frozen copy of a collection with changed parts.
 *
 * @param arrange - Changes the order of the entries.
 */
export function collectionWith(
  value: Collection,
  change: (part: unknown) => unknown,
  arrange: (entries: readonly unknown[]) => readonly unknown[] = (entries) => entries,
): Collection {
  if (isDate(value)) return freezeCollection(structuredClone(value));
  if (value instanceof Map) {
    const entries = arrange([...value]) as readonly (readonly [unknown, unknown])[];
    return freezeCollection(new Map(entries.map(([key, one]) => [change(key), change(one)])));
  }
  return freezeCollection(new Set(arrange([...value]).map(change)));
}
