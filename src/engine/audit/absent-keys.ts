import { keyOf, parseFunction } from '../functions/function-source.ts';
import { helpersOf } from '../functions/called-functions.ts';
import { runFunctionsIn } from '../functions/outer-variables.ts';
import { nearest } from '../../protocol/nearest.ts';
import { isObject } from '../../protocol/records.ts';
import type { KeyPath } from './recorder.ts';
import type { Spelling } from './spelling.ts';

/** A key that never exists. All names have their path: `disk.term`. */
export interface AbsentKey {
  readonly name: string;
  /** The keys that exist in its place. */
  readonly known: readonly string[];
  /** The one of them that looks like it, if any. */
  readonly similar: string | undefined;
  /** The key without the name of the argument, and the keys in its place without their paths. */
  readonly path: KeyPath;
  readonly beside: readonly string[];
  /** Whether it resembles no other key, and is read only by code that may serve other data too. */
  readonly mayBeOptional: boolean;
}

/** Tells the fields of a record from the keys of a table, which may well be missing. */
export interface KeyKinds {
  /** Whether the code spells a name out as a key: `lease.term`. Helpers don't count. */
  readonly isField: (name: string) => boolean;
  /** The same for the nearest helpers. */
  readonly isHelperField: (name: string) => boolean;
  /** Whether a name is a value, such as the id of a process. */
  readonly isValue: (name: string) => boolean;
  /** Judges the keys of tables. Without it, they are never reported. */
  readonly spelling?: Spelling | undefined;
}

/**
 * Decides whether a key that a function has missed is a mistake: none of the values has it, and it is a field, or the
 * misspelled key of a table.
 *
 * @param missed - From the name of an argument to the key.
 * @param values - Returns all that this argument has ever been.
 * @returns Undefined if it isn't.
 */
export function confirmAbsent(
  missed: KeyPath,
  values: () => Iterable<unknown>,
  kinds: KeyKinds,
): AbsentKey | undefined {
  const { isField, isValue, spelling } = kinds;
  const [root, ...path] = missed;
  const name = path.at(-1)!;
  const mayBeMisspelled = () => (spelling?.unknownWords(name).length ?? 0) > 0;
  if (isProbe(name) || (!isFieldName(name) && !mayBeMisspelled())) return undefined;
  // Most missed keys soon turn up, and then the data needn't be searched for values.
  if (keysBeside(values(), path) === undefined) return undefined;
  const isTableKey = (key: string) => !isFieldName(key) || (!isField(key) && isValue(key));
  // The entries of a table have the same fields.
  const place = path.slice(0, -1).map((key) => (key === null || isTableKey(key) ? null : key));
  const keys = keysBeside(values(), [...place, name]);
  if (keys === undefined) return undefined;
  const isOfEvent = root === 'event' && place.length === 0;
  const isOfTable = keys.areOfMap || (!isOfEvent && isTableKey(name));
  const similar = isOfTable ? spelling?.meant(name, keys.known) : nearest(name, keys.known);
  const areFixed = keys.fewest > 0 && keys.fewest === keys.known.length;
  const isExpected = !isOfTable && (place.length === 0 || isField(name) || areFixed);
  if (!isExpected && similar === undefined) return undefined;
  const withPath = (key: string) => pathText([...place, key]);
  return {
    name: withPath(name),
    known: keys.known.map(withPath),
    similar: similar && withPath(similar),
    path: [...place, name],
    beside: keys.known,
    mayBeOptional: similar === undefined && !isNamed(place, name, kinds),
  };
}

/** Whether the user's code expects a key. XState and packages test any object for keys such as `sessionId` and `length`. */
function isNamed(place: KeyPath, name: string, { isField, isHelperField }: KeyKinds): boolean {
  return isField(name) || (place.length === 0 && name !== 'length' && isHelperField(name));
}

/** A path as users would write it: `log[].term`. */
export function pathText(path: KeyPath): string {
  return path
    .map((key) => (key === null ? '[]' : `.${key}`))
    .join('')
    .replace(/^\./, '');
}

/** Whether JavaScript or XState ask any object for this key. */
export function isProbe(name: string): boolean {
  return ['toJSON', 'then', 'xstate$$type'].includes(name);
}

/** False for computed keys such as `2` and `ada:1`. */
function isFieldName(name: string): boolean {
  return /^[\p{L}_$][\p{L}\d_$]*$/u.test(name);
}

/** The keys that exist in the place of a missed key. */
interface KeysBeside {
  readonly known: readonly string[];
  /** The fewest keys that a record has. Infinity without records. */
  readonly fewest: number;
  readonly areOfMap: boolean;
}

/** Looks for the last key of a path in some values. Undefined as soon as one of them has it. */
export function keysBeside(values: Iterable<unknown>, path: KeyPath): KeysBeside | undefined {
  const place = path.slice(0, -1);
  const name = path.at(-1)!;
  const known = new Set<string>();
  let fewest = Infinity;
  let areOfMap = false;
  for (const value of values) {
    for (const record of recordsAt(value, place)) {
      const isEntry = record instanceof Map && name !== 'length';
      const keys = isEntry ? [...record.keys()].map(String) : fieldsOf(record);
      if (keys.includes(name)) return undefined;
      for (const key of keys) known.add(key);
      fewest = Math.min(fewest, keys.length);
      areOfMap ||= isEntry;
    }
  }
  return { known: [...known], fewest, areOfMap };
}

function fieldsOf(record: object): readonly string[] {
  if (Array.isArray(record)) return ['length'];
  return record instanceof Set || record instanceof Map ? ['size'] : Object.keys(record);
}

function recordsAt(value: unknown, [key, ...rest]: KeyPath): readonly object[] {
  if (!isObject(value)) return [];
  if (key === undefined) return [value];
  return (key === null ? itemsOf(value) : [value[key]]).flatMap((part) => recordsAt(part, rest));
}

function itemsOf(data: object): readonly unknown[] {
  return data instanceof Set || data instanceof Map ? [...data.values()] : Object.values(data);
}

/**
 * Sorts names by where they occur. It reads the code and the data only when it is first asked.
 *
 * @param declarations - A chart, or the functions that read the keys.
 * @param data - Returns all data that they can compute a key from.
 */
export function keyKindsIn(declarations: unknown, data: () => readonly unknown[]): KeyKinds {
  const parsed = () => runFunctionsIn(declarations).flatMap((code) => parseFunction(code) ?? []);
  let fields: ReadonlySet<string | undefined> | undefined;
  let values: ReadonlySet<string> | undefined;
  return {
    isField: (name) => (fields ??= fieldsIn(runFunctionsIn(declarations))).has(name),
    isHelperField: (name) => fieldsIn(helpersOf(runFunctionsIn(declarations))).has(name),
    isValue: (name) =>
      (values ??= stringsIn([data(), parsed().map(({ strings }) => strings)])).has(name),
  };
}

function fieldsIn(functions: readonly object[]): ReadonlySet<string | undefined> {
  return new Set(
    functions
      .flatMap((code) => parseFunction(code) ?? [])
      .flatMap((code) =>
        code.nodes
          .filter(
            (node) => node.type !== 'Property' || code.parentOf(node)!.type !== 'ObjectExpression',
          )
          .map(keyOf),
      ),
  );
}

function stringsIn(data: unknown, found = new Set<string>(), seen = new Set<object>()) {
  if (typeof data === 'string') found.add(data);
  if (!isObject(data) || seen.has(data)) return found;
  seen.add(data);
  for (const part of itemsOf(data)) stringsIn(part, found, seen);
  return found;
}
