import { keyOf, parseFunction } from '../functions/function-source.ts';
import { helpersOf } from '../functions/called-functions.ts';
import { runFunctionsIn } from '../functions/outer-variables.ts';
import { nearest } from '../../protocol/nearest.ts';
import { isObject } from '../../protocol/records.ts';
import type { KeyPath } from './recorder.ts';
import type { Spelling } from './spelling.ts';

/**
 * A key that the user's code reads, but that never exists. The names include their path:
 * `disk.term`.
 */
export interface AbsentKey {
  readonly name: string;
  /** The keys that do exist in the records from which the key is read. */
  readonly known: readonly string[];
  /** The key in `known` that resembles the absent key, if any. */
  readonly similar: string | undefined;
  /**
   * The path of the key, without the name of the function's argument. `beside` is `known` without
   * paths.
   */
  readonly path: KeyPath;
  readonly beside: readonly string[];
  /**
   * Whether the key may be an optional field: it resembles no existing key, and is only read by
   * code that may also be used for other data.
   */
  readonly mayBeOptional: boolean;
}

/**
 * Distinguishes the fixed fields of a record, such as `lease.term`, from the keys of a table, such
 * as `votes[id]`, which may well be missing.
 */
export interface KeyKinds {
  /**
   * Whether the code has a name as a literal key, as in `lease.term`. Helper functions don't count.
   */
  readonly isField: (name: string) => boolean;
  /** Whether a helper function that the code calls has a name as a literal key. */
  readonly isHelperField: (name: string) => boolean;
  /** Whether a name is a value, such as the id of a process. */
  readonly isValue: (name: string) => boolean;
  /** Detects misspelled keys of tables. Without it, keys of tables are never reported. */
  readonly spelling?: Spelling | undefined;
}

/**
 * Decides whether a function's read of a missing key is a mistake: no value ever has the key, and
 * it is a fixed field or the misspelled key of a table.
 *
 * @param missed - The path from the name of the function's argument to the key.
 * @param values - Returns every value that this argument has had.
 * @returns Undefined if the read isn't a mistake.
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
  // Test this first: most missing keys do occur in some value, and then the slower tests aren't
  // needed.
  if (keysBeside(values(), path) === undefined) return undefined;
  const isTableKey = (key: string) => !isFieldName(key) || (!isField(key) && isValue(key));
  // All entries of a table have the same fields, so each table key in the path becomes a wildcard.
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

/**
 * Whether the user's own code reads a key by name. XState and other packages probe any object for
 * keys such as `sessionId` and `length`.
 */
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

/** The keys that do exist in the records from which a missing key was read. */
interface KeysBeside {
  readonly known: readonly string[];
  /** The fewest keys that a record has. Infinity without records. */
  readonly fewest: number;
  readonly areOfMap: boolean;
}

/**
 * Collects the keys that some values have where `path` ends. Undefined as soon as one value has the
 * path's last key.
 */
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
 * Creates a {@link KeyKinds}, which classifies names by where they occur. It only reads the code
 * and the data on first use.
 *
 * @param declarations - A chart, or the functions that read the keys.
 * @param data - Returns all data from which these functions can compute a key.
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
