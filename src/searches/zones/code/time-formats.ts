/** Converts symbols between milliseconds, seconds, dates and ISO texts. Each conversion is exact, or ends the call. */
import { isCollection, isDate } from '../../../protocol/values/object-kinds.ts';
import { isObject } from '../../../protocol/records.ts';
import { dateClass, isSymbolicText, symbolsIn, timeInDate, type Terms } from '../terms.ts';

/** Computes `ms / 1000` or `seconds * 1000` for the symbol of a time. Undefined for any other computation. */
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
  // In floating point, 1001 / 1000 * 1000 isn't 1001. Timestamps from 2005 to 2038 have no such rounding errors.
  const isExact = terms.isTime(value) || !terms.isFractional(value);
  return operator === '*' && format === 'seconds' && isExact ? terms.inFormat(value) : undefined;
}

/** For each method of `Math`, the milliseconds to add before rounding down. */
const roundingMs = { floor: 0, round: 500, ceil: 999 };

/** A method of `Math` that rounds. */
export type Rounding = keyof typeof roundingMs | 'trunc';

/** Rounds a number, which may be a symbol. */
export function rounded(terms: Terms, value: number, method: Rounding): number {
  if (!terms.isFractional(value)) return Math[method](value);
  if (method === 'trunc') return rounded(terms, value, terms.isAtMost(0, value) ? 'floor' : 'ceil');
  const ms = terms.add(terms.inFormat(value), roundingMs[method]);
  return terms.inFormat(terms.roundedDown(ms), 'seconds');
}

/** Converts an ordinary date to its time in milliseconds, as arithmetic does. Any other value stays as it is. */
export function primitiveOf(value: unknown): unknown {
  const isOrdinary =
    isObject(value) &&
    isCollection(value) &&
    isDate(value) &&
    !['valueOf', 'toJSON', 'toISOString'].some((name) => Object.hasOwn(value, name));
  return isOrdinary ? timeInDate(value) : value;
}

/** The symbol for the time of `new Date(value)`, where `value` is a symbol, or a date or an ISO text with one. */
export function timeFrom(terms: Terms, value: unknown): number {
  const time = typeof value === 'string' ? timeInIsoText(terms, value) : primitiveOf(value);
  if (typeof time !== 'number' || !terms.isTime(time) || terms.formatOf(time) !== undefined)
    return terms.refuse('makes a date from an unknown format of', value);
  // Dates are only valid, and their ISO texts only sort correctly, within a range of years.
  terms.needsRecentTimes = true;
  return time;
}

/** The ISO text for the symbol of a time. Its `Z` keeps it from being read as a number. */
export function isoTextOf(terms: Terms, time: number): string {
  return `${terms.inFormat(time, 'iso')}Z`;
}

/** Whether a text contains the ISO text for a symbol. */
export function hasIsoSymbol(terms: Terms, text: unknown): boolean {
  return symbolsIn(text).some((symbol) => terms.formatOf(symbol) === 'iso');
}

/**
 * Parses an ISO text exactly as `toISOString` writes it, with a year of four digits. Returns NaN for any other text,
 * and undefined if a symbol in the text leaves the answer unknown.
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
 * Converts two ISO texts to times, so that comparing the times orders the texts. An empty text comes first, and any
 * other text is refused.
 */
export function orderedTimes(terms: Terms, ...texts: [unknown, unknown]): [number, number] {
  return texts.map((text) => {
    if (text === '') return -Infinity;
    const time = typeof text === 'string' ? (timeInIsoText(terms, text) ?? NaN) : NaN;
    return Number.isNaN(time) ? terms.refuse('orders texts that contain', texts) : time;
  }) as [number, number];
}
