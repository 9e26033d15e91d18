/**
 * Finds and changes the times in a model's data. A time is recognized by its value, because no
 * other number of a model is near {@link startTime}. It may be in milliseconds or seconds, as a
 * number or as digits, or it may be a `Date` or ISO text.
 */
import { startTime } from './clock-time.ts';
import { compareTexts } from './plain-data.ts';
import { transportedCopy, withParts } from './values/copies.ts';
import { isCollection, isDate, isPlain, membersOf } from './values/object-kinds.ts';
import { isObject } from './records.ts';

/** Maps a time to another one. Both are in milliseconds since 1970. */
export type Retime = (time: number) => number;

/** Times are recognized up to this many milliseconds from the start: 400 days. */
export const timeRangeMs = 400 * 86_400_000;

/** A time in some data. */
export interface FieldTime {
  readonly time: number;
  /** The innermost key under which the time is stored. */
  readonly field: string;
}

/** Some data, divided into its times and the rest. */
export interface SplitData {
  /** The keys and simple values in order, with a placeholder for each time. */
  readonly shape: readonly unknown[];
  readonly times: readonly FieldTime[];
}

/**
 * Divides data into its times and the rest.
 *
 * @param movedMs - Times that were moved this far are recognized, too.
 */
export function splitTimes(data: unknown, movedMs = 0): SplitData {
  const split = { shape: [], times: [] };
  addParts(split, data, '', movedMs);
  return split;
}

function addParts(
  split: { shape: unknown[]; times: FieldTime[] },
  value: unknown,
  field: string,
  movedMs: number,
): void {
  const { shape, times } = split;
  if (isObject(value) && !Array.isArray(value) && isPlain(value)) {
    const keys = Object.keys(value);
    for (let at = 0; at < keys.length; at += 1) {
      shape.push(keys[at]);
      addParts(split, value[keys[at]!], keys[at]!, movedMs);
    }
  } else if (Array.isArray(value)) {
    shape.push(value.length);
    for (let at = 0; at < value.length; at += 1) addParts(split, value[at], field, movedMs);
  } else {
    const time = timeOf(value) ?? (movedMs === 0 ? undefined : timeOf(value, startTime + movedMs));
    if (time !== undefined) {
      times.push({ time, field });
      shape.push(placeholder);
    } else if (!isObject(value)) shape.push(Number.isNaN(value) ? 'NaN' : value);
    else if (isDate(value)) shape.push(String(value.getTime()));
    else addParts(split, isCollection(value) ? membersOf(value) : { ...value }, field, movedMs);
  }
}

/** Orders two values that differ only in their times by the first time that differs. */
export function compareTimes(one: unknown, other: unknown): number {
  const [mine, theirs] = [one, other].map((data) =>
    splitTimes(data).times.toSorted((a, b) => compareTexts(a.field, b.field)),
  );
  return mine!.map(({ time }, at) => time - theirs![at]!.time).find((ms) => ms !== 0) ?? 0;
}

/**
 * Makes a function that copies data and maps each timestamp in it with `retime`. Each timestamp
 * keeps its format, and unchanged parts are shared with the original.
 */
export function retiming(retime: Retime): <Data>(data: Data) => Data {
  return replacing((value, time) => {
    const other = retime(time);
    return other === time ? value : inFormatOf(value, other);
  });
}

/** A copy of some data in which all times are equal. */
export function withoutTimes<Data>(data: Data): Data {
  return replacing(() => placeholder)(data);
}

const placeholder = 'T…';

function replacing(replace: (value: unknown, time: number) => unknown): <Data>(data: Data) => Data {
  const copies = new Map<object, unknown>();
  const change = (value: unknown): unknown => {
    if (isObject(value) && isPlain(value)) return withParts(value, change, copies);
    const time = timeOf(value);
    if (typeof value !== 'object' || value === null)
      return time === undefined ? value : replace(value, time);
    if (time !== undefined && !copies.has(value)) copies.set(value, replace(value, time));
    return isCollection(value) ? withParts(value as never, change, copies) : value;
  };
  return change as <Data>(data: Data) => Data;
}

const digits = /^\d{10}(\d{3})?$/;
const isoText = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{3})?Z$/;

/**
 * The time in milliseconds that a number, string or `Date` stands for. Undefined unless that time
 * is close to `near`.
 */
export function timeOf(value: unknown, near = startTime): number | undefined {
  if (typeof value === 'number') {
    const ms = Math.round(1000 * value);
    return ifNear(value, near) ?? (ms / 1000 === value ? ifNear(ms, near) : undefined);
  }
  if (typeof value === 'string') {
    if (value.length < 10 || value[0]! > '9') return undefined;
    if (digits.test(value)) return timeOf(Number(value), near);
    return isoText.test(value) ? ifNear(Date.parse(value), near) : undefined;
  }
  return typeof value === 'object' && value !== null && isDate(value)
    ? ifNear(value.getTime(), near)
    : undefined;
}

function ifNear(time: number, near: number): number | undefined {
  return Math.abs(time - near) < timeRangeMs ? time : undefined;
}

function inFormatOf(example: unknown, time: number): unknown {
  if (typeof example === 'number') return example < startTime / 100 ? time / 1000 : time;
  if (typeof example !== 'string') return transportedCopy(new Date(time));
  if (digits.test(example)) return String(inFormatOf(Number(example), time));
  const text = new Date(time).toISOString();
  return example.includes('.') ? text : text.replace('.000', '');
}
