import { FaultlineError } from '../base/errors.ts';
import { isObject, isPlainObject } from './records.ts';
import { withParts } from './values/copies.ts';
import { freezeCollection, leftWritable } from './values/freezing.ts';
import {
  hasHiddenKeys,
  isCollection,
  isDate,
  isInstance,
  isPlain,
  type Collection,
} from './values/object-kinds.ts';

/**
 * Writes plain data as canonical text, and freezes the data. Two values have the same text exactly
 * when they are equal: `-0` differs from `0`, and a key that is undefined from a missing one.
 *
 * Plain data is null, undefined, booleans, strings, numbers, bigints, dates, and arrays, records,
 * Maps and Sets of plain data. Anything else would be merged or lost when a state is stored.
 *
 * @param where - A description of the value for the error: `the context of chart "server"`.
 * @param accepts - `any` accepts functions and objects of classes, too: see {@link instanceText}.
 *   So do {@link Classes}.
 * @throws FaultlineError `FL202` with the path to the first value that is not plain data.
 */
export function canonical(value: unknown, where: string, accepts?: 'any' | Classes): string {
  const texts =
    accepts === undefined ? plainTexts : accepts === 'any' ? anyTexts : { classes: accepts };
  return textOf(value, { where, path: [], inside: [], texts });
}

/**
 * Collects the names of the classes whose objects expose no data. All objects of such a class count
 * as equal.
 */
export type Classes = Pick<Set<string>, 'add'>;

/**
 * Whether two values are equal as data, regardless of the order of keys. Undefined equals only
 * itself.
 */
export function isSameData(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (one === undefined || other === undefined) return false;
  return canonical(one, 'a state', 'any') === canonical(other, 'a state', 'any');
}

/**
 * Like {@link isSameData} for plain data. It freezes nothing, and is faster if the values differ
 * early.
 */
export function isAlike(one: unknown, other: unknown): boolean {
  if (one === other || !isObject(one) || !isObject(other)) return Object.is(one, other);
  if (Array.isArray(one) && Array.isArray(other)) {
    let at = one.length === other.length ? 0 : -1;
    while (at >= 0 && at < one.length && isAlike(one[at], other[at])) at += 1;
    return at === one.length;
  }
  if (!isPlain(one) || !isPlain(other)) return isSameData(one, other);
  let count = 0;
  for (const key in one) {
    if (!isAlike(one[key], other[key]) || !(key in other)) return false;
    count += 1;
  }
  return count === Object.keys(other).length && Array.isArray(one) === Array.isArray(other);
}

/**
 * Makes a Set that holds equal records, arrays or Sets only once, as a set in TLA+ does. `new Set`
 * compares them by identity, so adding an equal record again makes a new state. Freezes the items.
 *
 * @example
 * console.log(valueSet([{ round: 1 }, { round: 1 }]).size); // 1
 */
export function valueSet<Item>(items: Iterable<Item>): Set<Item> {
  const entries = [...items].map((item) => [canonical(item, 'a Set', 'any'), item] as const);
  return new Set(new Map(entries).values());
}

/**
 * Checks that JSON returns a value unchanged, as messages and durable data require: networks and
 * disks keep text. Freezes the value.
 *
 * @param where - A description of the value for the error: `the durable context of server1`.
 * @returns The canonical text of the value.
 * @throws FaultlineError `FL202` with the path to the first value that JSON drops, changes or can't
 *   write.
 */
export function requireJson(value: unknown, where: string): string {
  return textOf(value, { where, path: [], inside: [], texts: jsonTexts });
}

/** The maximum number of keys whose texts are cached. */
const cachedKeysMax = 1000;
/** The minimum length of a cached text, in characters. Shorter texts are written again. */
const longTextMin = 64;

/** The options and the cache for writing values as canonical text. */
interface Texts {
  /**
   * The long texts so far, by array or record. These are deeply frozen, so their texts stay valid.
   */
  readonly known?: WeakMap<object, string>;
  /** Whether the text shows the order of keys and entries. */
  readonly isOrdered?: boolean;
  /** Whether only values are allowed that JSON returns unchanged. */
  readonly isJson?: boolean;
  /**
   * Collects the classes of the objects in a value. Undefined if objects of classes are refused.
   */
  readonly classes?: Classes | undefined;
}

const plainTexts: Texts = { known: new WeakMap() };
const anyTexts: Texts = { known: new WeakMap(), classes: new Set() };
const jsonTexts: Texts = { known: new WeakMap(), isJson: true };

/** The position of a traversal: the keys and the objects on the way down to the current value. */
interface Cursor {
  readonly where: string;
  readonly path: (string | number)[];
  readonly inside: object[];
  readonly texts: Texts;
}

/** Freezes a value and returns its text. */
function textOf(value: unknown, cursor: Cursor): string {
  if (typeof value !== 'object' || value === null) return simpleText(value, cursor);
  if (isCollection(value)) return collectionText(value, cursor);
  const { path, inside, texts } = cursor;
  const known = texts.known?.get(value);
  if (known !== undefined) return known;
  if (texts.classes !== undefined && isInstance(value)) return instanceText(value, cursor);
  const keys = Array.isArray(value) ? undefined : keysOf(value, cursor);
  const count = keys?.length ?? lengthOf(value as readonly unknown[], cursor);
  requireOutside(value, cursor);
  if (!leftWritable.has(value)) Object.freeze(value);
  inside.push(value);
  const parts: string[] = [];
  for (let index = 0; index < count; index += 1) {
    const key = keys === undefined ? index : keys[index]!;
    path.push(key);
    const part = textOf((value as Readonly<Record<string, unknown>>)[key], cursor);
    path.pop();
    parts.push(typeof key === 'number' ? part : keyText(key) + part);
  }
  inside.pop();
  const data = (
    keys === undefined || texts.isOrdered === true ? parts : sortedBy(keys, parts)
  ).join();
  const text = keys === undefined ? `[${data}]` : `{${data}}`;
  // Only the texts of inner objects are cached, because the whole value is rarely written again.
  if (inside.length > 0) keepText(texts, value, text);
  return text;
}

function keepText({ known }: Texts, value: object, text: string): void {
  if (text.length >= longTextMin && !leftWritable.has(value)) known?.set(value, text);
}

function requireOutside(value: object, cursor: Cursor): void {
  if (!cursor.inside.includes(value)) return;
  throw notPlain('an object that contains itself', cursor, 'store its name or id there instead.');
}

/**
 * Like {@link textOf}, for a Map, a Set or a Date. Entries are listed in the order of their texts.
 */
function collectionText(value: Collection, cursor: Cursor): string {
  const { path, inside, texts } = cursor;
  if (texts.isJson === true) throw notPlain(nameOf(value), cursor, replacementFor(value));
  requireOutside(value, cursor);
  freezeCollection(value);
  const name = value.constructor.name;
  if (isDate(value)) return `${name}(${value.getTime()})`;
  inside.push(value);
  const entries = [...value].map((entry, at) => {
    const parts = value instanceof Map ? (entry as readonly unknown[]) : [entry];
    path.push(value instanceof Map && !isObject(parts[0]) ? String(parts[0]) : at);
    const text = parts.map((part) => textOf(part, cursor)).join('>');
    path.pop();
    return text;
  });
  inside.pop();
  return `${name}(${(texts.isOrdered === true ? entries : entries.sort()).join()})`;
}

/** The text of a value that is neither an array nor a record. */
function simpleText(value: unknown, cursor: Cursor): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'boolean':
      return value ? 'true' : 'false';
    case 'number':
      if (cursor.texts.isJson !== true) return Object.is(value, -0) ? '-0' : String(value);
      if (Object.is(value, -0)) throw notPlain('-0', cursor, 'use 0 instead.');
      if (Number.isFinite(value)) return String(value);
      break;
    case 'bigint':
      if (cursor.texts.isJson !== true) return `${value}n`;
      break;
    case 'undefined':
      if (cursor.texts.isJson !== true) return 'undefined';
      throw notPlain('undefined', cursor, 'use null instead, or leave the key out.');
    case 'object':
      if (value === null) return 'null';
      break;
    default:
      if (cursor.texts.classes !== undefined) return String(value);
  }
  throw notPlain(nameOf(value), cursor, replacementFor(value));
}

/**
 * The text of an object of a class, such as an error or a player in a game. Only its fields and its
 * own `toString` count. An object without any, such as an `AbortController`, counts as equal to all
 * others of its class.
 */
function instanceText(value: object, cursor: Cursor): string {
  const { inside, texts } = cursor;
  const name = value.constructor?.name ?? 'object';
  const fields = Object.entries(value).filter(([, field]) => typeof field !== 'function');
  // An error, a URL or a regular expression writes itself as a text.
  const { toString } = value as { readonly toString?: (this: object) => string };
  const hasText = typeof toString === 'function' && toString !== Object.prototype.toString;
  const text = hasText ? JSON.stringify(toString.call(value)) : '';
  if (fields.length === 0 && text === '') texts.classes?.add(`new ${name}()`);
  const within = { ...cursor, texts: { classes: texts.classes, isOrdered: true } };
  inside.push(value);
  const parts = fields.flatMap(([key, field]) => {
    if (inside.includes(field as object) || inside.length > instancesMax) return [];
    return `${keyText(key)}${textOf(field, within)}`;
  });
  inside.pop();
  return `${name}(${text}${parts.join()})`;
}

/**
 * The maximum depth to which nested class instances are compared. Without a limit, one instance
 * could pull in much of the program's heap.
 */
const instancesMax = 6;

function replacementFor(value: unknown): string | undefined {
  if (value instanceof Error) return replacements.Error;
  // Temporal objects and iterators need their own advice, because they have no properties that a
  // spread would copy.
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag.startsWith('Temporal.'))
    return `store its text instead, String(value), and use ${tag}.from(text) where you need the object.`;
  if (/Iterator|Generator$/.test(tag)) return 'store a list instead: [...iterator].';
  const name = typeof value === 'object' ? (value as object).constructor?.name : '';
  return replacements[name] ?? typeReplacements[typeof value];
}

/** The texts of a record's parts, in the order of their keys. */
function sortedBy(keys: readonly string[], parts: readonly string[]): readonly string[] {
  if (keys.length > rankedKeysMax) {
    const places = keys.map((_, place) => place);
    places.sort((one, other) => (keys[one]! < keys[other]! ? -1 : 1));
    return places.map((place) => parts[place]!);
  }
  const sorted = parts.slice();
  for (let place = 0; place < keys.length; place += 1) {
    let rank = 0;
    for (let other = 0; other < keys.length; other += 1) if (keys[other]! < keys[place]!) rank += 1;
    sorted[rank] = parts[place]!;
  }
  return sorted;
}

/**
 * Up to this number of keys, ranking each key by counting the smaller ones is faster than `sort`.
 */
const rankedKeysMax = 4;

/** The length of a plain array. Refuses holes and other keys. */
function lengthOf(array: readonly unknown[], cursor: Cursor): number {
  if (Object.getPrototypeOf(array) !== Array.prototype) {
    throw notPlain(classOf(array), cursor, 'copy its items into a plain array: [...items].');
  }
  const keys = Reflect.ownKeys(array);
  // JavaScript lists the indices first, then `length`.
  if (keys.length === array.length + 1 && keys.at(-1) === 'length') return array.length;
  if (keys[array.length] !== 'length') {
    throw notPlain('an array with holes', cursor, 'fill them: Array.from(items).');
  }
  const other = keys.find((key) => key !== 'length' && !(Number(key) >= 0));
  throw notPlain(
    `an array with the key ${JSON.stringify(String(other))}`,
    cursor,
    'copy its items into a plain array, [...items], and store any other data in a separate field.',
  );
}

/**
 * The keys of a plain record, in insertion order. Refuses other objects, hidden keys and getters.
 */
function keysOf(record: object, cursor: Cursor): readonly string[] {
  if (!isPlainObject(record)) throw notPlain(nameOf(record), cursor, replacementFor(record));
  const keys = Object.keys(record);
  if (hasHiddenKeys(record, keys)) throw notPlain('an object with hidden keys', cursor);
  for (const key of keys) {
    if (Object.getOwnPropertyDescriptor(record, key)?.get === undefined) continue;
    throw notPlain(
      `an object whose key ${JSON.stringify(key)} is a getter`,
      cursor,
      'store its value, or compute it where you need it, in a function that takes the context.',
    );
  }
  return keys;
}

/** The cached texts of keys, with a colon: contexts repeat the same few keys. */
const keyTexts = new Map<string, string>();

function keyText(key: string): string {
  const known = keyTexts.get(key);
  if (known !== undefined) return known;
  const text = `${JSON.stringify(key)}:`;
  // Keys can be data, and then there can be any number of them.
  if (keyTexts.size < cachedKeysMax) keyTexts.set(key, text);
  return text;
}

/**
 * Converts data to a form that JSON preserves, for traces and reports. Returns the value itself if
 * JSON already preserves it.
 *
 * A Map becomes `{ Map: [[key, value], …] }`, a Set `{ Set: […] }`, both sorted. A Date, a bigint,
 * `NaN` or an infinity becomes a string, and so does a class instance that is nested in two other
 * instances.
 */
export function jsonData(value: unknown): unknown {
  return jsonInside(value, 0);
}

/**
 * @param instances - The number of objects of classes around the value. Such objects may contain
 *   themselves.
 */
function jsonInside(value: unknown, instances: number): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (isDate(value)) return Number.isNaN(value.getTime()) ? 'NaN' : value.toISOString();
  if (value instanceof Map || value instanceof Set) {
    // Equal values have the same text, whatever the order of their entries.
    const textOf = (entry: unknown) => canonical(entry, 'a state', 'any');
    const entries = [...value].sort((one, other) => (textOf(one) < textOf(other) ? -1 : 1));
    return { [value.constructor.name]: entries.map((entry) => jsonInside(entry, instances)) };
  }
  const around = instances + Number(!isPlain(value));
  if (around > 2) return `${value.constructor.name} {…}`;
  return withParts(value as Readonly<Record<string, unknown>>, (part) => jsonInside(part, around));
}

const plainData = 'use null, booleans, strings, numbers, and arrays and plain objects of these.';

/**
 * Advice for errors, by class: what to store instead of an instance. Freezing an instance doesn't
 * keep it from changing.
 */
const replacements: Readonly<Record<string, string>> = {
  Date: 'store its time as a number, date.getTime(), and make a Date of it where you need one: new Date(time).',
  Map: 'store a record instead: Object.fromEntries(map). Change it with { ...record, [key]: value }.',
  Set: 'store a list instead: [...set]. Change it with [...list, item].',
  Error: 'store its text instead: String(error).',
  RegExp:
    'store its text instead, regexp.source, and make a RegExp of it where you need one: new RegExp(source).',
  URL: 'store its text instead, url.href, and make a URL of it where you need one: new URL(href).',
};

/** What to store instead of any other value that isn't plain data, by type. */
const typeReplacements: Readonly<Record<string, string>> = {
  bigint:
    'store its text instead, String(count), and make a bigint of it where you need one: BigInt(text).',
  function:
    'keep it in a variable outside the chart: const log = …. The context can hold the name of a function.',
  number: 'store null instead.',
  object:
    'store its data in a plain object: { ...value }. Keep everything else in a variable outside the chart.',
  symbol: 'store a text instead.',
};

function notPlain(what: string, { where, path, texts }: Cursor, fix = plainData): FaultlineError {
  const steps = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`)).join('');
  const at = steps.replace(/^\./, '');
  const place = at === '' ? `The value of ${where}` : `The value at ${at} in ${where}`;
  const why = texts.isJson === true ? 'JSON does not keep' : 'is not plain data';
  return new FaultlineError('FL202', `${place} is ${what}, which ${why}.`, fix);
}

function nameOf(value: unknown): string {
  if (typeof value === 'object' && value !== null) return classOf(value);
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'bigint') return `the bigint ${value}`;
  return Object.is(value, -0) ? '-0' : String(value);
}

/** Describes an object that is not a plain record. */
function classOf(value: object): string {
  const { constructor } = value as { readonly constructor?: unknown };
  const name = typeof constructor === 'function' ? constructor.name : '';
  return name === '' || constructor === Object
    ? 'an object with a prototype of its own'
    : `an instance of ${name}`;
}

/** Orders texts by their UTF-16 code units, whatever the locale. */
export function compareTexts(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/** Whether two lists have the identical items in the same order. */
export function areSameItems(one: readonly unknown[], other: readonly unknown[]): boolean {
  if (one === other) return true;
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false;
  return true;
}
