import { getOrMake } from '../maps.ts';
import { keyOf, parseFunction } from '../engine/functions/function-source.ts';
import { runFunctionsIn } from '../engine/functions/outer-variables.ts';
import { WritableCopies } from '../engine/statechart/repeated-step.ts';
import { nearest } from '../protocol/nearest.ts';
import { isPlain, setKey } from '../protocol/plain-data.ts';
import { isObject } from '../protocol/records.ts';

/** A key that a function has read, and that didn't exist. */
export interface MissedKey {
  /** What the function was given, such as `context` or `event`. */
  readonly root: string;
  /** The keys from there to the record that lacks the key. Null stands for any item of a list, a Set or a Map. */
  readonly path: readonly (string | null)[];
  readonly name: string;
}

/** A place in the data of a function. */
interface Place extends Omit<MissedKey, 'name'> {
  readonly children: Map<string | null, Place>;
  /** Consecutive states share most of their data, so recent copies are used again. */
  copies: Map<object, unknown>;
  readonly missed: Set<string>;
  readonly traps: ProxyHandler<object>;
  /** Lists have a length, and Sets and Maps have a size. These note a read of the other. */
  readonly getters: Readonly<Record<'length' | 'size', PropertyDescriptor>>;
}

/** Gives a function copies of its data that note the keys that it reads in vain. Without types, such a key is just undefined. */
export class WatchedCopies extends WritableCopies {
  readonly #roots = new Map<string, Place>();
  /** Each key once, in the order in which they were first read. */
  readonly missed: MissedKey[] = [];

  override read<Values extends Readonly<Record<string, unknown>>>(values: Values): Values {
    const watched: Record<string, unknown> = {};
    for (const root of Object.keys(values)) {
      const place = getOrMake(this.#roots, root, () => this.#place(root, []));
      watched[root] = this.#copy(values[root], place);
    }
    return watched as Values;
  }

  #place(root: string, path: MissedKey['path']): Place {
    const note = (target: object, name: string | symbol) => {
      if (typeof name === 'string' && !(name in target)) this.#note(place, name);
    };
    const traps: Place['traps'] = {
      get: (target, name) => {
        const value = (target as Record<string | symbol, unknown>)[name];
        if (value === undefined) note(target, name);
        return value;
      },
      has: (target, name) => (note(target, name), name in target),
    };
    const place: Place = {
      root,
      path,
      children: new Map(),
      copies: new Map(),
      missed: new Set(),
      traps,
      getters: {
        length: { get: () => this.#note(place, 'length') },
        size: { get: () => this.#note(place, 'size') },
      },
    };
    return place;
  }

  #note({ root, path, missed }: Place, name: string): void {
    if (missed.has(name)) return;
    missed.add(name);
    if (isFieldName(name)) this.missed.push({ root, path, name });
  }

  #copy(data: unknown, place: Place): unknown {
    if (!isObject(data)) return data;
    if (place.copies.size > copiesMax) place.copies = new Map();
    const { copies } = place;
    let copy = copies.get(data);
    if (copy === undefined) copies.set(data, (copy = this.#newCopy(data, place)));
    return copy;
  }

  #inside(place: Place, key: string | null, part: unknown): unknown {
    if (!isObject(part)) return part;
    let child = place.children.get(key);
    if (child === undefined)
      place.children.set(key, (child = this.#place(place.root, [...place.path, key])));
    return this.#copy(part, child);
  }

  #newCopy(data: object, place: Place): unknown {
    const { length, size } = place.getters;
    const item = (part: unknown) => this.#inside(place, null, part);
    if (Array.isArray(data))
      return Object.defineProperty([...(data as unknown[])].map(item), 'size', size);
    if (data instanceof Set)
      return Object.defineProperty(new Set([...data].map(item)), 'length', length);
    if (data instanceof Map) {
      return Object.defineProperty(
        new Map([...data].map(([key, value]) => [key, item(value)])),
        'length',
        length,
      );
    }
    if (!isPlain(data)) return data;
    const copy = {};
    for (const key of Object.keys(data)) setKey(copy, key, this.#inside(place, key, data[key]));
    return new Proxy(copy, place.traps);
  }
}

const copiesMax = 200;

/** False for computed keys such as `2` and `ada:1`, and for those that JavaScript and XState ask any object for. */
function isFieldName(name: string): boolean {
  return /^[\p{L}_$][\p{L}\d_$]*$/u.test(name) && !/^(?:toJSON|then|xstate\$\$type)$/.test(name);
}

/** A key that never exists. All names have their path: `disk.term`. */
export interface AbsentKey {
  readonly name: string;
  /** The keys that exist in its place. */
  readonly known: readonly string[];
  /** The one of them that looks like it, if any. */
  readonly similar: string | undefined;
}

/** Tells the fields of a record from the keys of a table, which may well be missing. */
export interface KeyKinds {
  /** Whether the code spells a name out as a key: `lease.term`. The code of helpers is unknown. */
  readonly isField: (name: string) => boolean;
  /** Whether a name is a value, such as the id of a process. */
  readonly isValue: (name: string) => boolean;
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
  const isRead = ({ type }: { readonly type: string }) => type !== 'ObjectExpression';
  return {
    isField: (name) => {
      fields ??= new Set(
        parsed().flatMap((code) =>
          code.nodes
            .filter((node) => node.type !== 'Property' || isRead(code.parentOf(node)!))
            .map(keyOf),
        ),
      );
      return fields.has(name);
    },
    isValue: (name) =>
      (values ??= stringsIn([data(), parsed().map(({ strings }) => strings)])).has(name),
  };
}

function stringsIn(data: unknown, found = new Set<string>(), seen = new Set<object>()) {
  if (typeof data === 'string') found.add(data);
  if (!isObject(data) || seen.has(data)) return found;
  seen.add(data);
  for (const part of itemsOf(data)) stringsIn(part, found, seen);
  return found;
}

function itemsOf(data: object): readonly unknown[] {
  return data instanceof Set || data instanceof Map ? [...data.values()] : Object.values(data);
}

/**
 * Decides whether a missed key is a mistake: none of the values has it, and it isn't the key of a table.
 *
 * @param values - Returns all that the root of the key has ever been.
 * @returns Undefined if it isn't.
 */
export function confirmAbsent(
  missed: MissedKey,
  values: () => Iterable<unknown>,
  { isField, isValue }: KeyKinds,
): AbsentKey | undefined {
  const { root, name } = missed;
  // Most missed keys soon turn up, and then the data needn't be searched for values.
  if (hasMissedKey(values(), missed)) return undefined;
  const isTableKey = (key: string) => !isFieldName(key) || (!isField(key) && isValue(key));
  const isOfEvent = root === 'event' && missed.path.length === 0;
  if (!isOfEvent && isTableKey(name)) return undefined;
  // The entries of a table have the same fields.
  const path = missed.path.map((key) => (key === null || isTableKey(key) ? null : key));
  const keys = keysAt(values(), { path, name });
  if (keys === undefined) return undefined;
  const similar = nearest(name, keys.known);
  const isMistake = path.length === 0 || isField(name) || keys.areFixed || similar !== undefined;
  if (!isMistake) return undefined;
  const prefix = path.map((key) => (key === null ? '[]' : `.${key}`)).join('');
  const withPath = (key: string) => `${prefix}.${key}`.replace(/^\./, '');
  return {
    name: withPath(name),
    known: keys.known.map(withPath),
    similar: similar && withPath(similar),
  };
}

/** Whether one of some values has a key that was missed in another. */
export function hasMissedKey(values: Iterable<unknown>, missed: MissedKey): boolean {
  return keysAt(values, missed) === undefined;
}

/** The keys of the records at a path, and whether each record has them all. Undefined if one of them is the name. */
function keysAt(values: Iterable<unknown>, { path, name }: Omit<MissedKey, 'root'>) {
  const known = new Set<string>();
  let fewest = Infinity;
  for (const value of values) {
    for (const record of recordsAt(value, path)) {
      const isCollection = record instanceof Set || record instanceof Map;
      const keys = Array.isArray(record)
        ? ['length']
        : isCollection
          ? ['size']
          : Object.keys(record);
      if (keys.includes(name)) return undefined;
      for (const key of keys) known.add(key);
      fewest = Math.min(fewest, keys.length);
    }
  }
  return { known: [...known], areFixed: fewest > 0 && fewest === known.size };
}

function recordsAt(value: unknown, [key, ...rest]: MissedKey['path']): readonly object[] {
  if (!isObject(value)) return [];
  if (key === undefined) return [value];
  return (key === null ? itemsOf(value) : [value[key]]).flatMap((part) => recordsAt(part, rest));
}
