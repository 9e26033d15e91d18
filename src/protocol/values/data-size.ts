/**
 * Limits the size of one context or message. A check tests its limits on time and memory between
 * steps, so no single step may take long. Without this limit, a list that doubles in each step
 * needs gigabytes after 30 steps, and a chain of objects overflows the call stack.
 *
 * The *size* of data is its number of values. An object that occurs twice counts twice, because
 * copies, traces and reports write it out twice.
 */
import { FaultlineError } from '../../base/errors.ts';
import { canonical, type Classes } from '../plain-data.ts';
import { isObject } from '../records.ts';
import { isCollection, isPlain, membersOf } from './object-kinds.ts';

/** The largest size of a context or message. A step with this much data can take a second. */
export const dataSizeMax = 250_000;

/**
 * How many objects may be nested in a context or message. The functions that read data are
 * recursive, and overflow Node's call stack from about 1,500 levels on.
 */
export const dataDepthMax = 500;

/** A text counts as one more value for each this many characters. */
const charactersPerValue = 16;

/**
 * Whether an error says that data exceeds {@link dataSizeMax} or {@link dataDepthMax}. It is no
 * mistake in the spec: a search ends there as at any other limit, and proves nothing.
 */
export function isDataTooLarge(error: unknown): error is FaultlineError {
  return error instanceof FaultlineError && error.code === 'FL224';
}

/** The error for data that exceeds {@link dataSizeMax} or {@link dataDepthMax}. */
export class DataTooLarge extends FaultlineError {
  /** Describes the data: `the context of chart "server"`. */
  readonly where: string;
  /** The limit that the data exceeds. */
  readonly limit: number;

  constructor(where: string, excess: 'size' | 'depth') {
    const limit = excess === 'size' ? dataSizeMax : dataDepthMax;
    const unit = excess === 'size' ? 'values' : 'levels of nested objects';
    super(
      'FL224',
      `There are more than ${limit.toLocaleString('en-US')} ${unit} in ${where}, which is too much for a check.`,
      'keep the data smaller. If it grows, limit the runs with budgets, eventsMax or a constraint.',
    );
    this.where = where;
    this.limit = limit;
  }
}

/**
 * The error for data in which a traversal has passed {@link dataDepthMax}.
 *
 * @throws FaultlineError `FL202` if the cause is an object that contains itself.
 */
export function dataTooDeep(value: unknown, where: string, classes?: Classes): FaultlineError {
  try {
    canonical(value, where, classes);
  } catch (error) {
    // A `RangeError` means that the data is too deep or too large to be written as text.
    if (!(error instanceof RangeError)) throw error;
  }
  return new DataTooLarge(where, 'depth');
}

/**
 * The size of a value, or Infinity if it is nested too deeply. Counting stops above
 * {@link dataSizeMax}. A `ValueTable` knows the size of its values without a traversal.
 */
export function sizeOfData(value: unknown, depth = 0): number {
  if (!isObject(value)) return sizeOfSimple(value);
  if (depth === dataDepthMax) return Infinity;
  let size = 1;
  if (Array.isArray(value) || isCollection(value)) {
    const items: readonly unknown[] = Array.isArray(value) ? value : membersOf(value);
    for (let at = 0; at < items.length && size <= dataSizeMax; at += 1)
      size += sizeOfData(items[at], depth + 1);
  } else if (isPlain(value)) {
    for (const key in value) {
      size += sizeOfSimple(key) - 1 + sizeOfData(value[key], depth + 1);
      if (size > dataSizeMax) break;
    }
  }
  return size;
}

/** The size of a value without parts. Only long texts and bigints count as several values. */
export function sizeOfSimple(value: unknown): number {
  const text = typeof value === 'bigint' ? value.toString(16) : value;
  return typeof text === 'string' ? 1 + Math.floor(text.length / charactersPerValue) : 1;
}
