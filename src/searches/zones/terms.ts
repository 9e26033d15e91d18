/**
 * Placeholders for times and counters whose values are unknown. The code calls them *symbols*, but
 * they aren't JavaScript Symbols: each is a reserved number near 7e300, so XState and the rest of
 * the checker carry it like any other data. In a string, a placeholder appears as the digits of
 * that number. A `Date` can't hold such a number, so each placeholder also has a reserved date.
 */
import { startTime } from '../../protocol/clock-time.ts';
import { withParts } from '../../protocol/values/copies.ts';
import { freezeCollection } from '../../protocol/values/freezing.ts';
import { isCollection, isDate, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { timeRangeMs } from '../../protocol/stored-times.ts';
import { Decider, Unsupported, type CodeSite, type ZoneVariable } from './cases.ts';

/**
 * What a placeholder for an unknown time or counter stands for: `plus - minus + offset`, such as
 * `now - seenAt + 100`. If there is nothing to add or to subtract, that variable is the constant
 * zero.
 */
export interface Term {
  readonly plus: ZoneVariable;
  readonly minus: ZoneVariable;
  readonly offset: number;
  /**
   * The form in which the user's code sees the value: seconds, or an ISO date string without its
   * final `Z`. Undefined for milliseconds and counters.
   */
  readonly format?: 'seconds' | 'iso' | undefined;
}

/**
 * The global `Date` class. Zones only use it to convert given times, and never to read the real
 * clock.
 */
// oxlint-disable-next-line no-restricted-globals -- See above.
export const dateClass = Date;

/**
 * A `Date` for an unknown time holds this value plus the index of the time's placeholder. That is
 * over 200,000 years away, so no real date collides.
 */
const reservedTime = 7_123_456e9;

/**
 * How many numbers can serve as placeholders for unknown times and counters: those from 7e300 to
 * 7.4e300 that `symbolAt` makes.
 */
const symbolsMax = 4e7;

function symbolAt(index: number): number {
  return Number(`7.${String(index).padStart(8, '0')}1e300`);
}

/**
 * Like `new Date(time)`, but a placeholder for an unknown time becomes the date that is reserved
 * for that placeholder.
 */
export function dateOf(time: number): Date {
  return new dateClass(isSymbol(time) ? reservedTime + Number(String(time).slice(2, 10)) : time);
}

/**
 * Like `date.getTime()`, but a date that stands for an unknown time gives the placeholder for that
 * time.
 */
export function timeInDate(date: Date): number {
  const time = new dateClass(date).getTime();
  return time >= reservedTime && time < reservedTime + symbolsMax
    ? symbolAt(time - reservedTime)
    : time;
}

/** Whether a value is one of the reserved dates that stand for unknown times. */
export function isSymbolicDate(value: unknown): boolean {
  return isObject(value) && !isPlain(value) && isDate(value) && isSymbol(timeInDate(value));
}

/** Rounds milliseconds down to a multiple of 1000. */
export function startOfSecond(ms: number): number {
  return 1000 * Math.floor(ms / 1000);
}

/** Matches the digits of each placeholder for an unknown time or counter in a string. */
export const symbolInText = /7\.\d{8}1e\+300/g;

/**
 * Whether a value is one of the reserved numbers that serve as placeholders for unknown times and
 * counters.
 */
export function isSymbol(value: unknown): boolean {
  return typeof value === 'number' && value > 7e300 && value < 7.4e300;
}

/**
 * Whether a value is a string that contains a placeholder for an unknown time or counter, as
 * `job-${id}` may.
 */
export function isSymbolicText(value: unknown): boolean {
  return typeof value === 'string' && value.length > 15 && value.search(symbolInText) >= 0;
}

/**
 * Whether a value is a placeholder for an unknown time or counter, or a string that contains one.
 */
export function isSymbolic(value: unknown): boolean {
  return isSymbol(value) || isSymbolicText(value);
}

/**
 * Lists all placeholders for unknown times and counters in a value, including those inside strings,
 * dates and nested objects.
 */
export function symbolsIn(data: unknown, seen = new Set<object>()): readonly number[] {
  if (isSymbolicDate(data)) return [timeInDate(data as Date)];
  if (isObject(data))
    return seen.has(data) ? [] : membersOf(data).flatMap((part) => symbolsIn(part, seen.add(data)));
  return isSymbolic(data) ? String(data).match(symbolInText)!.map(Number) : [];
}

/**
 * Replaces each placeholder for an unknown time or counter with the result of `replace`. The value
 * may be a placeholder, a date that stands for one, or a string that contains some. Any other value
 * stays as it is.
 */
export function replaceSymbols(
  value: unknown,
  replace: (symbol: number) => number | string,
): unknown {
  if (isSymbolicDate(value))
    return freezeCollection(dateOf(replace(timeInDate(value as Date)) as number));
  if (isSymbol(value)) return replace(value as number);
  if (!isSymbolicText(value)) return value;
  return (value as string).replace(symbolInText, (digits) => String(replace(Number(digits))));
}

/**
 * The search assumes that all times and counters stay below this value, so that all sums are exact.
 * As a time, it is in the year 5138.
 */
export const valueMax = 1e14;

/**
 * All stored times are assumed to be later than this, which settles comparisons such as `time > 0`.
 * `Fields.requireRecentTimes` verifies the assumption.
 */
export const timeMin = startTime / 2;

/**
 * If one call of the user's code compares the same two variables with more constants than this, it
 * probably loops up to an unknown value, as in `for (let i = 0; i < version; i++)`.
 */
const constantsMax = 24;

const inexactSeconds = 'has rounding errors in the seconds of';

/**
 * Whether a number of seconds may have a rounding error. Only eighths of a second are both whole
 * milliseconds and exact in binary.
 */
function hasInexactFraction(seconds: number): boolean {
  return Math.abs(seconds % 0.125) > 0;
}

/**
 * Makes the placeholders for unknown times and counters in one search, and adds and compares them.
 */
export class Terms {
  readonly #terms = new Map<number, Term>();
  readonly #symbols = new Map<string, number>();
  readonly #variables = new Map<string, ZoneVariable>();
  readonly zero: ZoneVariable = { kind: 'counter', field: '', symbol: 0 };
  readonly now = this.variable('now', 'time', '');
  readonly decider = new Decider();
  /**
   * The expression of the user's code that is running. If zones can't represent what it does, the
   * error quotes it.
   */
  site: CodeSite | undefined;
  /**
   * Whether a comparison such as `time > 0` has assumed that all stored times are later than
   * {@link timeMin}.
   */
  needsRecentTimes = false;
  /** Called with each comparison of counters, in the form `plus - minus + offset <= 0`. */
  onCounterTest: ((test: Term) => void) | undefined;

  /**
   * The zone variable with this name, kind and field, created on first use. Each variable gets a
   * reserved number as its placeholder, and later variables get higher numbers.
   */
  variable(name: string, kind: ZoneVariable['kind'], field: string, rounds?: number): ZoneVariable {
    return this.#variables.getOrInsertComputed(`${name} ${kind} ${field}`, () => {
      const plus = { kind, field, symbol: symbolAt(this.#terms.size), rounds };
      this.#terms.set(plus.symbol, { plus, minus: this.zero, offset: 0 });
      return plus;
    });
  }

  #symbolOf(term: Term): number {
    const { plus, minus, offset, format } = term;
    if (minus === this.zero && offset === 0 && format === undefined) return plus.symbol;
    return this.#symbols.getOrInsertComputed(
      `${plus.symbol} ${minus.symbol} ${offset} ${format}`,
      () => {
        const symbol = symbolAt(this.#terms.size);
        this.#terms.set(symbol, term);
        return symbol;
      },
    );
  }

  /**
   * What a number stands for, as `plus - minus + offset`. The number may be a placeholder for an
   * unknown time or counter. An ordinary number gives only an `offset`.
   */
  termOf(value: number): Term {
    if (!isSymbol(value)) return { plus: this.zero, minus: this.zero, offset: value };
    return this.#terms.get(value) ?? this.refuse('uses a number that is reserved for');
  }

  /** Whether a value stands for a point in time, and not for a duration or a counter. */
  isTime(value: number): boolean {
    const { plus, minus } = this.termOf(value);
    return (
      plus.kind === 'time' &&
      minus === this.zero &&
      (plus.rounds === undefined || this.isTime(plus.rounds))
    );
  }

  /**
   * Whether a placeholder for an unknown time stands for seconds or for an ISO date string.
   * Undefined for milliseconds, counters and ordinary values.
   */
  formatOf(value: unknown): Term['format'] {
    return this.#terms.get(value as number)?.format;
  }

  /**
   * Converts the placeholder for an unknown time or duration to another format, by default to
   * milliseconds.
   */
  inFormat(symbol: number, format?: Term['format']): number {
    return this.#symbolOf({ ...this.termOf(symbol), format });
  }

  /**
   * Whether a value is a placeholder for an unknown number of seconds that may have a fraction,
   * such as `Date.now() / 1000`.
   */
  isFractional(value: unknown): boolean {
    return this.formatOf(value) === 'seconds' && this.roundedDown(value as number) !== value;
  }

  /**
   * Rounds an unknown time or duration down to whole seconds. Returns a placeholder in the same
   * format as the given one.
   */
  roundedDown(symbol: number): number {
    const { plus, minus, offset, format } = this.termOf(symbol);
    const whole = startOfSecond(offset);
    if ([plus, minus].every((one) => one === this.zero || one.rounds !== undefined))
      return this.#symbolOf({ plus, minus, offset: whole, format });
    const rest = this.#symbolOf({ plus, minus, offset: offset - whole });
    const rounded = this.variable(`rounded ${rest}`, 'time', plus.field, rest);
    return this.#symbolOf({ plus: rounded, minus: this.zero, offset: whole, format });
  }

  /**
   * Converts two operands from seconds to milliseconds. Aborts the user's code as unsupported if
   * floating-point errors in the seconds could change a result.
   */
  #inMilliseconds(...operands: [number, number]): [number, number] {
    if (operands.some((one) => isSymbol(one) && this.formatOf(one) !== 'seconds'))
      this.refuse('mixes seconds with', operands);
    // From 2004 to 2038, all timestamps in seconds have the same binary exponent. So two timestamps
    // with the same fraction have the same rounding error.
    const isExact = operands.every(isSymbol)
      ? operands.every((one) => this.isTime(one)) || !operands.some((one) => this.isFractional(one))
      : !operands.some(hasInexactFraction);
    if (!isExact) this.refuse(inexactSeconds, operands);
    return operands.map((one) => (isSymbol(one) ? this.inFormat(one) : 1000 * one)) as [
      number,
      number,
    ];
  }

  /**
   * The sum or the difference of two numbers, which may be placeholders for unknown times and
   * counters.
   */
  add(one: number, other: number, sign: 1 | -1 = 1): number {
    if (!Number.isFinite(one) || !Number.isFinite(other)) return one + sign * other;
    if (this.formatOf(one) ?? this.formatOf(other)) {
      const ms = this.add(...this.#inMilliseconds(one, other), sign);
      if (isSymbol(ms)) return this.inFormat(ms, 'seconds');
      return hasInexactFraction(ms / 1000) ? this.refuse(inexactSeconds, one, other) : ms / 1000;
    }
    const term = this.#combine(one, other, sign);
    const { plus, minus, offset } = term;
    if (plus === minus) return offset;
    if (!Number.isInteger(one) || !Number.isInteger(other))
      this.refuse('adds a fraction to', one, other);
    if (Math.abs(offset) > timeRangeMs) this.refuse('adds a huge number to', one, other);
    return this.#symbolOf(term);
  }

  #combine(one: number, other: number, sign: 1 | -1): Term {
    const { zero } = this;
    const left = this.termOf(one);
    const right = this.termOf(other);
    let { plus, minus } = left;
    let added = sign > 0 ? right.plus : right.minus;
    let taken = sign > 0 ? right.minus : right.plus;
    if (plus === taken) {
      plus = zero;
      taken = zero;
    }
    if (minus === added) {
      minus = zero;
      added = zero;
    }
    if ((plus !== zero && added !== zero) || (minus !== zero && taken !== zero))
      this.refuse('adds more than a constant to', one, other);
    if (plus === zero) plus = added;
    if (minus === zero) minus = taken;
    if (plus !== zero && minus !== zero && plus.kind !== minus.kind)
      this.refuse('mixes', one, other);
    return { plus, minus, offset: left.offset + sign * right.offset };
  }

  /**
   * Whether `one <= other`, for numbers that may be placeholders for unknown times and counters. If
   * the zone allows both answers, the user's code runs once with each answer.
   */
  isAtMost(one: number, other: number): boolean {
    if (!isSymbol(one) && !isSymbol(other)) return one <= other;
    if (this.formatOf(one) ?? this.formatOf(other))
      return this.isAtMost(...this.#inMilliseconds(one, other));
    const test = this.#combine(Math.ceil(one), Math.floor(other), -1);
    const { plus, minus, offset } = test;
    if (plus === minus || !(Math.abs(offset) < valueMax)) return offset <= 0;
    if (plus.rounds ?? minus.rounds) return this.#isRoundedAtMost(plus, minus, 0 - offset);
    if (plus.kind !== minus.kind) {
      if ((plus === this.zero ? offset : -offset) >= timeMin)
        this.refuse('compares a fixed date with', one, other);
      this.needsRecentTimes = true;
      return plus === this.zero;
    }
    if (this.decider.path.length > constantsMax) {
      const alike = this.decider.path.filter((old) => old.plus === plus && old.minus === minus);
      if (new Set(alike.map(({ most }) => most)).size > constantsMax)
        this.refuse('loops up to', one, other);
    }
    if (plus.kind === 'counter') this.onCounterTest?.(test);
    return this.decider.decide(plus, minus, 0 - offset);
  }

  /**
   * Whether `plus - minus <= most`, where at least one variable is a time that was rounded down to
   * whole seconds. The difference before rounding decides that, except in a band of 999 ms. There
   * the answer depends on where a second begins, so both answers are tried.
   */
  #isRoundedAtMost(plus: ZoneVariable, minus: ZoneVariable, most: number): boolean {
    // `a <= b` and `b < a` must get opposite answers, even if a comparison of whole seconds has to
    // be guessed. So both are turned into the same question, by putting the variables in a fixed
    // order, with the constant zero last.
    if (plus.symbol < minus.symbol) return !this.#isRoundedAtMost(minus, plus, -1 - most);
    const unrounded = this.add(plus.rounds ?? plus.symbol, minus.rounds ?? minus.symbol, -1);
    if (minus === this.zero) return this.isAtMost(unrounded, startOfSecond(most) + 999);
    const limit = plus.rounds && minus.rounds ? startOfSecond(most) : most;
    const certainMax = plus.rounds ? limit : limit - 999;
    return (
      this.isAtMost(unrounded, certainMax) ||
      (this.isAtMost(unrounded, certainMax + 999) && this.decider.decide(plus, minus, limit))
    );
  }

  /**
   * Whether `one === other`, for numbers that may be placeholders for unknown times and counters.
   * If the zone allows both answers, the user's code runs once with each answer.
   */
  isEqual(one: number, other: number): boolean {
    return (
      (one === other && !this.isFractional(one)) ||
      (this.isAtMost(one, other) && this.isAtMost(other, one))
    );
  }

  /**
   * Computes the concrete value of a placeholder for an unknown time or counter, given the values
   * of the zone's variables. A time is in milliseconds, whatever its format.
   */
  evaluate(symbol: number, valueOf: (variable: ZoneVariable) => number): number {
    const { plus, minus, offset } = this.termOf(symbol);
    const read = (one: ZoneVariable) =>
      one.rounds === undefined ? valueOf(one) : startOfSecond(this.evaluate(one.rounds, valueOf));
    return read(plus) - read(minus) + offset;
  }

  /**
   * Makes a function that copies data, and replaces the placeholders for unknown times and counters
   * with concrete values. `point` has the value of each of the `variables`.
   */
  filling(
    variables: readonly ZoneVariable[],
    point: readonly number[],
  ): <Data>(data: Data) => Data {
    const valueOf = (symbol: number) => {
      const value = this.evaluate(symbol, (one) => point[variables.indexOf(one)]!);
      const format = this.formatOf(symbol);
      if (format === 'iso') return new dateClass(value).toISOString().slice(0, -1);
      return format === 'seconds' ? value / 1000 : value;
    };
    const copies = new Map<object, unknown>();
    const fill = (data: unknown): unknown => {
      if (!isObject(data)) return replaceSymbols(data, valueOf);
      if (isSymbolicDate(data))
        return copies.getOrInsertComputed(data, () => replaceSymbols(data, valueOf));
      return isCollection(data) || isPlain(data) ? withParts(data, fill, copies) : data;
    };
    return fill as <Data>(data: Data) => Data;
  }

  /**
   * Aborts the user's code, because zones can't represent what it does with the unknown times or
   * counters in `data`.
   *
   * @param does - The start of the reason, such as "computes with". The words "a time" or "a
   *   counter" are appended.
   */
  refuse(does: string, ...data: readonly unknown[]): never {
    const variables = symbolsIn(data)
      .flatMap((symbol) => this.#terms.get(symbol) ?? [])
      .flatMap(({ plus, minus }) => [plus, minus].filter((one) => one !== this.zero));
    const kinds = [...new Set(variables.map(({ kind }) => `a ${kind}`))].join(' and ');
    return this.giveUp(`${does} ${kinds || 'a time or a counter'}`, variables);
  }

  /**
   * Aborts the user's code, because zones can't represent what it does. The call counts as failed
   * even if that code catches the error.
   */
  giveUp(does: string, variables: readonly ZoneVariable[] = []): never {
    this.decider.refusal ??= new Unsupported(does, this.site, variables);
    throw this.decider.refusal;
  }
}
