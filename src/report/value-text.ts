import type { KeyPath } from '../engine/audit/recorder.ts';
import { withTimeTexts } from '../protocol/clock-time.ts';
import { isRecord } from '../protocol/records.ts';
import { onOneLine, truncated, widthOf } from './text-layout.ts';

/** A longer value would fill hundreds of lines, so only its start and its end are shown. */
const valueLengthMax = 20_000;

/** A value as text on one line. */
export function valueText(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text =
    typeof value === 'string' ? value : JSON.stringify(value).replaceAll('"…":"…"', '...');
  if (text.length <= valueLengthMax) return withTimeTexts(text);
  const [start, end] = [text.slice(0, 100), text.slice(-100)].map((part) => part.toWellFormed());
  return withTimeTexts(`${start} ... ${end} (${text.length} characters)`);
}

/** The innermost fields of a value, each with its own key only: `term=2`. */
export function fieldTexts(value: unknown, key = ''): readonly string[] {
  if (value === undefined) return [];
  if (isRecord(value))
    return Object.entries(value).flatMap(([name, part]) => fieldTexts(part, name));
  if (Array.isArray(value) && value.some(isRecord))
    return value.flatMap((item) => fieldTexts(item, key));
  return [onOneLine(`${key}=${valueText(value)}`)];
}

/** A value of a context that has changed. */
export interface ChangedValue {
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** How a changed value is written, such as `term: 1 → 2` or `term=2`. */
export interface Notation {
  /** Whether the value is written as a whole, instead of the changes inside it. */
  readonly isShort: (value: ChangedValue) => boolean;
  readonly whole: (value: ChangedValue) => string;
  /** Writes the changes inside a value. */
  readonly inside: (value: ChangedValue, changes: readonly InsideChange[]) => readonly string[];
  /**
   * Where space is short: the columns for each change of a long list. Other long values are then
   * left out.
   */
  readonly briefWidth?: number | undefined;
  /** The maximum number of changes to list for one value. The rest is counted. 6 by default. */
  readonly changesMax?: number;
}

/**
 * If a value has more changes than this, similar changes are merged. Where space is short, the
 * length of the list replaces them.
 */
const unmergedMax = 3;

/** The {@link Notation.changesMax} for the parts of a value that a property read. */
const readChangesMax = 40;

/**
 * Describes a changed value, and is the only place that shortens one: a short value is written as a
 * whole, and a long one by the changes inside it, because long values often begin alike. The same
 * change in several entries is merged, as in `servers.{1,2}.term=2`, and what is still too much is
 * counted.
 *
 * @param inside - The changes to tell, if not all.
 */
export function changedValueTexts(
  value: ChangedValue,
  notation: Notation,
  inside = innerChanges(value),
): readonly string[] {
  const { path, after } = value;
  if (notation.isShort(value)) return [notation.whole(value)];
  const isList = Array.isArray(after);
  const all = inside.length === 0 ? [notation.whole(value)] : notation.inside(value, inside);
  const { briefWidth, changesMax = 6 } = notation;
  if (briefWidth !== undefined) {
    if (!isList) return [];
    const areShort = all.length <= unmergedMax && all.every((text) => widthOf(text) <= briefWidth);
    return areShort ? all : [`${path}.length=${after.length}`];
  }
  const texts = all.length > unmergedMax ? mergedTexts(path, all) : all;
  if (texts.length <= changesMax) return texts;
  return [...texts.slice(0, changesMax - 1), `${texts.length - changesMax + 1} more in ${path}`];
}

function innerChanges({ before, after }: ChangedValue): readonly InsideChange[] {
  const isList = Array.isArray(after);
  const isEmptied = (isList || isRecord(after)) && Object.keys(after).length === 0;
  return isEmptied ? [] : (changesInside(before ?? (isList ? [] : {}), after) ?? []);
}

/**
 * Describes a changed value of which a property read some parts, given by their paths. The changes
 * along these paths are never left out for their length.
 */
export function readValueTexts(value: ChangedValue, paths: readonly KeyPath[], notation: Notation) {
  const unlimited = { ...notation, briefWidth: undefined };
  const inside = notation.isShort(value) ? [] : innerChanges(value);
  if (inside.length === 0) return { read: [notation.whole(value)], others: [] };
  const pathsAt = ({ path }: InsideChange) => path.split('.').reduce(pathsBelow, paths);
  const read = inside
    .filter((change) => pathsAt(change).length > 0)
    .map((change) => ({
      ...change,
      before: partsRead(change.before, pathsAt(change)),
      after: partsRead(change.after, pathsAt(change)),
    }));
  const others = inside.filter((change) => pathsAt(change).length === 0);
  const textsOf = (changes: readonly InsideChange[], how: Notation) =>
    changes.length === 0 ? [] : changedValueTexts(value, how, changes);
  return {
    read: textsOf(read, { ...unlimited, changesMax: readChangesMax }),
    others: textsOf(others, unlimited).filter(
      (text) => widthOf(text) <= (notation.briefWidth ?? Infinity),
    ),
  };
}

/** The paths that start with a key, without that key. */
function pathsBelow(paths: readonly KeyPath[], key: string): readonly KeyPath[] {
  return paths.flatMap((path) => {
    const [first, ...rest] = path;
    // A Set or a Map has a different shape as JSON than the property saw, so its whole value counts
    // as read.
    if (first === undefined || (first === null && !/^\d+$/.test(key))) return [[]];
    // The path of a change joins its keys with dots, so a key that contains a dot looks like two
    // keys.
    if (first?.startsWith(`${key}.`)) return [[first.slice(key.length + 1), ...rest]];
    return first === null || first === key ? [rest] : [];
  });
}

/**
 * A value that is wider than this many columns is printed without the fields that the property
 * didn't read.
 */
const wholeWidthMax = 64;

/**
 * A long value with `...` for the fields that are not on these paths, so that shortening its text
 * spares the others.
 */
export function partsRead(value: unknown, paths: readonly KeyPath[]): unknown {
  const kept = (part: unknown, below: readonly KeyPath[]): unknown => {
    if (Array.isArray(part)) return part.map((item, at) => kept(item, pathsBelow(below, `${at}`)));
    if (!isRecord(part) || below.length === 0) return part;
    const fields = Object.entries(part).flatMap(([key, field]) => {
      const further = pathsBelow(below, key);
      return further.length === 0 ? [] : [[key, kept(field, further)] as const];
    });
    return Object.fromEntries(
      fields.length < Object.keys(part).length ? [...fields, ['…', '…']] : fields,
    );
  };
  return valueText(value).length > wholeWidthMax ? kept(value, paths) : value;
}

/** Merges the changes of a value that differ only in their first key. */
function mergedTexts(name: string, texts: readonly string[]): readonly string[] {
  const changes = texts.map((text) => {
    const [, key, rest] = /^\.(.+?)((?:[. ]|: |[+-]?=).*)$/s.exec(text.slice(name.length)) ?? [];
    return { text, key, rest };
  });
  return [...Map.groupBy(changes, (change) => change.rest ?? change).values()].map((same) => {
    const { text, rest } = same[0]!;
    return same.length === 1 ? text : `${name}.{${same.map(({ key }) => key).join()}}${rest}`;
  });
}

/**
 * The changes inside a value: `seat.owner=ada`, `seat.owner removed`, and for the items of a list
 * `log+=7`, `log+=7 at 0` and `log-=7`.
 */
export function assignmentTexts(
  { path: name, after }: ChangedValue,
  inside: readonly InsideChange[],
): readonly string[] {
  const inserted = new Set(inside.flatMap(({ sign, path }) => (sign === '+' ? path : [])));
  // Each list is scanned once, because a step may insert thousands of items.
  const containers = new Map<string, { readonly around: unknown; readonly lastKept: number }>();
  const containerAt = (keys: readonly string[]) => {
    const around = keys.reduce((value, key) => partsOf(value)?.get(key), after);
    const items = Array.isArray(around) ? around : [];
    return {
      around,
      lastKept: items.findLastIndex((_, at) => !inserted.has([...keys, at].join('.'))),
    };
  };
  return inside.map(({ sign, path, before: old, after: now }) => {
    const keys = path.split('.').slice(0, -1);
    const { around, lastKept } = containers.getOrInsertComputed(JSON.stringify(keys), () =>
      containerAt(keys),
    );
    if (sign === '±' || !Array.isArray(around)) {
      return sign === '−' ? `${name}.${path} removed` : `${name}.${path}=${valueText(now)}`;
    }
    const list = [name, ...keys].join('.');
    if (sign === '−') return `${list}-=${valueText(old)}`;
    const index = Number(path.split('.').at(-1));
    const isAppended = lastKept <= index;
    return `${list}+=${valueText(now)}${isAppended ? '' : ` at ${index}`}`;
  });
}

/**
 * A text with a value in at most `width` columns. If it is too long, it loses its quotes, and then
 * its middle.
 *
 * @param quotedWidth - A longer text loses its quotes even if it fits.
 */
export function fittedValueText(
  text: string,
  width: number,
  cut: string,
  quotedWidth = width,
): string {
  if (widthOf(text) <= quotedWidth) return text;
  const bare = unquoted(text);
  if (widthOf(bare) <= width) return bare;
  const reversed = (part: string) => [...part].reverse().join('');
  const head = truncated(bare, Math.ceil(width / 2), cut);
  return head + reversed(truncated(`${reversed(bare)}.`, width - widthOf(head), ''));
}

/** JSON without the quotes around keys and words. */
export function unquoted(text: string): string {
  return text.replaceAll(/(?<=[[{,:])"(?!(?:true|false|null)")([a-z_$][\w$]*)"(?=[\]},:])/gi, '$1');
}

/** A text with a priority, for choosing what to keep where space is short. */
export interface RankedText {
  readonly text: string;
  /** A text with a higher rank is kept first. Among equal ranks, the earlier text wins. */
  readonly rank: number;
}

/**
 * Chooses the texts that fit, the highest rank first.
 *
 * @param room - In the unit of `measure`.
 * @param measure - The room that some texts take together. By default, their columns with `, `
 *   between them.
 */
export function fitting<Item extends RankedText>(
  items: readonly Item[],
  room: number,
  measure = (texts: readonly string[]) => widthOf(texts.join(', ')),
): readonly Item[] {
  const kept: Item[] = [];
  for (const item of items.toSorted((one, other) => other.rank - one.rank)) {
    if (measure([...kept, item].map(({ text }) => text)) <= room) kept.push(item);
  }
  return kept;
}

/** A change inside a value. */
export interface InsideChange {
  /** Added, removed or changed. */
  readonly sign: '+' | '−' | '±';
  /** The path, such as `server2` or `2.term`. List indices count from 0. */
  readonly path: string;
  /** Undefined if the value was added. */
  readonly before: unknown;
  /** Undefined if the value was removed. */
  readonly after: unknown;
}

/**
 * The innermost changes between two lists or two records. Items that only move along in a list
 * haven't changed.
 *
 * @returns undefined if the values are not two lists or two records.
 */
export function changesInside(
  before: unknown,
  after: unknown,
): readonly InsideChange[] | undefined {
  const was = partsOf(before);
  const is = partsOf(after);
  if (was === undefined || is === undefined) return undefined;
  if (Array.isArray(before) !== Array.isArray(after)) return undefined;
  const moved = Array.isArray(before) ? insertedAndRemoved(before, after as unknown[]) : undefined;
  if (moved !== undefined) return moved;
  return [...new Set([...was.keys(), ...is.keys()])].flatMap((path): readonly InsideChange[] => {
    const old = was.get(path);
    const now = is.get(path);
    if (!was.has(path)) return [{ sign: '+', path, before: undefined, after: now }];
    if (!is.has(path)) return [{ sign: '−', path, before: old, after: undefined }];
    const within = changesInside(old, now);
    if (within !== undefined) return within.map((one) => ({ ...one, path: `${path}.${one.path}` }));
    return Object.is(old, now) ? [] : [{ sign: '±', path, before: old, after: now }];
  });
}

/** Longer lists are compared index by index, unless they differ in one place. */
const alignedMax = 100;

/**
 * The fewest items to remove and to insert to get from one list to another: those outside a longest
 * common subsequence.
 *
 * @returns Undefined if a comparison index by index finds as few changes.
 */
function insertedAndRemoved(
  before: readonly unknown[],
  after: readonly unknown[],
): readonly InsideChange[] | undefined {
  const textsOf = (list: readonly unknown[]) => list.map((item) => JSON.stringify(item));
  const was = textsOf(before);
  const is = textsOf(after);
  const shorter = Math.min(was.length, is.length);
  let start = 0;
  let end = 0;
  while (start < shorter && was[start] === is[start]) start += 1;
  while (start + end < shorter && was.at(-1 - end) === is.at(-1 - end)) end += 1;
  const old = was.slice(start, was.length - end);
  const now = is.slice(start, is.length - end);
  if (Math.min(old.length, now.length) > alignedMax) return undefined;
  // `common[i][j]` is the length of a longest common subsequence of the two lists from the indices
  // i and j on.
  const common = Array.from({ length: old.length + 1 }, () => new Int32Array(now.length + 1));
  for (let i = old.length - 1; i >= 0; i -= 1) {
    for (let j = now.length - 1; j >= 0; j -= 1) {
      const row = common[i]!;
      const below = common[i + 1]!;
      row[j] = old[i] === now[j] ? below[j + 1]! + 1 : Math.max(below[j]!, row[j + 1]!);
    }
  }
  const inPlace = was.filter((text, at) => text === is[at]).length;
  if (inPlace >= start + end + common[0]![0]!) return undefined;
  const changes: InsideChange[] = [];
  let i = 0;
  let j = 0;
  while (i < old.length || j < now.length) {
    if (i < old.length && j < now.length && old[i] === now[j]) [i, j] = [i + 1, j + 1];
    else if (i < old.length && common[i + 1]![j] === common[i]![j]) {
      changes.push({
        sign: '−',
        path: `${start + i}`,
        before: before[start + i],
        after: undefined,
      });
      i += 1;
    } else {
      changes.push({ sign: '+', path: `${start + j}`, before: undefined, after: after[start + j] });
      j += 1;
    }
  }
  return changes;
}

function partsOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  return new Map(Object.entries(value));
}
