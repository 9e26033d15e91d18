/**
 * Converts placeholders for unknown times between milliseconds, seconds, dates and ISO date
 * strings. Each conversion is exact, or else aborts the user's code as unsupported.
 */
import { isCollection, isDate } from '../../../protocol/values/object-kinds.ts';
import { isObject } from '../../../protocol/records.ts';
import { dateClass, isSymbolicText, symbolsIn, timeInDate, type Terms } from '../terms.ts';

/**
 * Computes `ms / 1000` or `seconds * 1000` for the placeholder for an unknown time. Undefined for
 * any other computation.
 */
export function scaled(
  terms: Terms,
  left: number,
  operator: string,
  right: number,
): number | undefined {
  const [value, factor] = operator === '*' && left === 1000 ? [right, left] : [left, right];
  const { plus, format } = terms.termOf(value);
  if (factor !== 1000 || plus.kind !== 'time') return undefined;
  if (operator === '/' && format === undefined) return terms.inFormat(value, 'seconds');
  // In floating point, 1001 / 1000 * 1000 isn't 1001. Timestamps from 2005 to 2038 have no such
  // rounding errors.
  const isExact = terms.isTime(value) || !terms.isFractional(value);
  return operator === '*' && format === 'seconds' && isExact ? terms.inFormat(value) : undefined;
}

/**
 * To round an unknown time to whole seconds as `Math.floor`, `round` or `ceil` would, add this many
 * milliseconds and then round down.
 */
const roundingMs = { floor: 0, round: 500, ceil: 999 };

/** A method of `Math` that rounds. */
export type Rounding = keyof typeof roundingMs | 'trunc';

/** Rounds a number, which may be a placeholder for an unknown time or counter. */
export function rounded(terms: Terms, value: number, method: Rounding): number {
  if (!terms.isFractional(value)) return Math[method](value);
  if (method === 'trunc') return rounded(terms, value, terms.isAtMost(0, value) ? 'floor' : 'ceil');
  const ms = terms.add(terms.inFormat(value), roundingMs[method]);
  return terms.inFormat(terms.roundedDown(ms), 'seconds');
}

/**
 * Converts an ordinary date to its time in milliseconds, as arithmetic does. Any other value stays
 * as it is.
 */
export function primitiveOf(value: unknown): unknown {
  const isOrdinary =
    isObject(value) &&
    isCollection(value) &&
    isDate(value) &&
    !['valueOf', 'toJSON', 'toISOString'].some((name) => Object.hasOwn(value, name));
  return isOrdinary ? timeInDate(value) : value;
}

/**
 * The placeholder for an unknown time that `new Date(value)` would hold. `value` is such a
 * placeholder, a date that stands for one, or an ISO date string that contains one.
 */
export function timeFrom(terms: Terms, value: unknown): number {
  const time = typeof value === 'string' ? timeInIsoText(terms, value) : primitiveOf(value);
  if (typeof time !== 'number' || !terms.isTime(time) || terms.formatOf(time) !== undefined)
    return terms.refuse('makes a date from an unknown format of', value);
  // Dates are only valid, and their ISO strings only sort correctly, within a range of years. So
  // have the search verify that no stored time can get too early.
  terms.needsRecentTimes = true;
  return time;
}

/**
 * What `toISOString()` returns for an unknown time: the digits of a placeholder, and a `Z` that
 * keeps the string from being read as a number.
 */
export function isoTextOf(terms: Terms, time: number): string {
  return `${terms.inFormat(time, 'iso')}Z`;
}

/** Whether a string contains the placeholder that `toISOString()` gives for an unknown time. */
export function hasIsoSymbol(terms: Terms, text: unknown): boolean {
  return symbolsIn(text).some((symbol) => terms.formatOf(symbol) === 'iso');
}

/**
 * Parses a date exactly as `toISOString` writes it, with a year of four digits. Returns NaN for any
 * other string, and undefined if the answer depends on an unknown time or counter in the string.
 */
export function timeInIsoText(terms: Terms, text: string): number | undefined {
  if (!isSymbolicText(text)) {
    const date = new dateClass(text);
    return /^\d/.test(text) && date.toJSON() === text ? date.getTime() : NaN;
  }
  const symbol = symbolsIn(text)[0]!;
  return terms.formatOf(symbol) === 'iso' && text === `${symbol}Z`
    ? terms.inFormat(symbol)
    : undefined;
}

/**
 * Converts two ISO date strings to times, so that comparing the times orders the strings. An empty
 * string comes first. Any other string aborts the user's code as unsupported.
 */
export function orderedTimes(terms: Terms, ...texts: [unknown, unknown]): [number, number] {
  return texts.map((text) => {
    if (text === '') return -Infinity;
    const time = typeof text === 'string' ? (timeInIsoText(terms, text) ?? NaN) : NaN;
    return Number.isNaN(time) ? terms.refuse('orders texts that contain', texts) : time;
  }) as [number, number];
}
