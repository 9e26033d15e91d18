import { memoize } from '../../base/maps.ts';
import { isObject } from '../records.ts';
import {
  hasOnlyFields,
  hasOnlyItems,
  isCollection,
  isDate,
  isPlain,
  membersOf,
  type Collection,
} from './object-kinds.ts';

/**
 * Freezes arrays and records at every level, so that a chart that changes them in place is
 * detected. Unlike `canonical`, it accepts any value and leaves other objects alone.
 */
export function deepFreeze(value: unknown): void {
  // A frozen object was already visited. This also ends the recursion when an object contains
  // itself.
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  if (leftWritable.has(value)) return;
  if (isCollection(value)) freezeCollection(value);
  else if (isPlain(value)) Object.freeze(value);
  else return;
  membersOf(value).forEach(deepFreeze);
}

/**
 * The user's objects that must never be frozen, because the user may still write to them: see
 * `LentObjects`.
 */
export const leftWritable = new WeakSet<object>();

/**
 * Freezes a value that `requireJson` accepts, without writing its text.
 *
 * @returns False if `requireJson` has to decide, because the value has a mistake or is nested very
 *   deeply.
 */
export function freezeIfJson(value: unknown, depthMax = 32): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (!isObject(value))
    return value === null || typeof value === 'string' || typeof value === 'boolean';
  const isList = Array.isArray(value);
  const prototype: unknown = isList ? Array.prototype : Object.prototype;
  if (depthMax === 0 || Object.getPrototypeOf(value) !== prototype) return false;
  if (!(isList ? hasOnlyItems(value) : hasOnlyFields(value))) return false;
  if (!leftWritable.has(value)) Object.freeze(value);
  if (isList) return value.every((item) => freezeIfJson(item, depthMax - 1));
  for (const key in value) if (!freezeIfJson(value[key], depthMax - 1)) return false;
  return true;
}

/**
 * Freezes a Map, a Set or a Date. `Object.freeze` alone doesn't keep its methods from changing it.
 */
export function freezeCollection<Value extends Collection>(value: Value): Value {
  if (Object.isFrozen(value) || leftWritable.has(value)) return value;
  for (const [name, refusal] of refusalsFor(Object.getPrototypeOf(value) as object)) {
    Object.defineProperty(value, name, refusal);
  }
  (contents ??= new WeakMap()).set(value, contentOf(value));
  return Object.freeze(value);
}

/**
 * The contents of each Map, Set or Date at the time when it was frozen. Undefined until the first
 * one is frozen.
 */
let contents: WeakMap<object, readonly unknown[]> | undefined;

function contentOf(collection: Collection): readonly unknown[] {
  return isDate(collection) ? [collection.getTime()] : membersOf(collection);
}

/**
 * Whether a frozen collection in a field of a record has changed since it was frozen or last asked
 * about. Nothing can prevent `Map.prototype.set.call(map, key, value)`.
 *
 * Cost: a look at the members of these collections. None if no collection was ever frozen.
 */
export function hasChangedCollection(record: unknown): boolean {
  if (contents === undefined || !isObject(record)) return false;
  return membersOf(record)
    .flatMap(collectionsIn)
    .some((collection) => {
      const before = contents!.get(collection);
      if (before === undefined) return false;
      const now = contentOf(collection);
      if (now.length === before.length && now.every((one, at) => Object.is(one, before[at])))
        return false;
      contents!.set(collection, now);
      return true;
    });
}

function collectionsIn(value: unknown): readonly Collection[] {
  return isObject(value) && Object.isFrozen(value) ? collectionsInFrozen(value) : [];
}

const knownCollections = new WeakMap<object, readonly Collection[]>();

function collectionsInFrozen(object: object): readonly Collection[] {
  let found = knownCollections.get(object);
  if (found !== undefined) return found;
  // This entry ends the recursion for an object that contains itself.
  knownCollections.set(object, []);
  const inside = membersOf(object).flatMap(collectionsIn);
  found = isCollection(object) ? [object, ...inside] : inside;
  knownCollections.set(object, found);
  return found;
}

/**
 * Whether {@link freezeCollection} has replaced the mutating methods of a collection. They can't be
 * replaced if the user has already called `Object.freeze` on it.
 */
export function isProtected(value: Collection): boolean {
  return Object.hasOwn(value, isDate(value) ? 'setTime' : 'clear');
}

/** What replaces each method that changes a collection with this prototype. */
const refusalsFor = memoize((prototype: object) => {
  const names = Object.getOwnPropertyNames(prototype);
  return names
    .filter((name) => /^(set|add$|delete$|clear$|getOrInsert)/.test(name))
    .map((name) => {
      const refuse = function (this: Map<unknown, unknown>, key: unknown): unknown {
        // For a key that the Map has, `getOrInsert` only reads.
        if (name.startsWith('get') && this.has(key)) return this.get(key);
        throw new TypeError(
          `Cannot assign to read only property: ${name}() changes a ${prototype.constructor.name}`,
        );
      };
      return [name, { value: refuse }] as const;
    });
});
