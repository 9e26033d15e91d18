/**
 * Symbols stand for times and counters whose values are unknown. A symbol is a reserved number near 7e300, so XState,
 * the value tables and the reference interpreter carry it like any other data. In a text, it appears as the digits of
 * that number. A `Date` can't hold such a number, so each symbol also has a reserved date.
 */
import { getOrMake } from '../../base/maps.ts';
import { startTime } from '../../protocol/clock-time.ts';
import { withParts } from '../../protocol/values/copies.ts';
import { freezeCollection } from '../../protocol/values/freezing.ts';
import { isCollection, isDate, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { timeRangeMs } from '../../protocol/stored-times.ts';
import { Decider, Unsupported, type CodeSite, type ZoneVariable } from './cases.ts';

/** What a symbol stands for: `plus - minus + offset`. An absent variable is zero. */
export interface Term {
  readonly plus: ZoneVariable;
  readonly minus: ZoneVariable;
  readonly offset: number;
  /**
   * The unit in which code sees the value: seconds, or an ISO text without its final `Z`. Undefined for milliseconds
   * and counters.
   */
  readonly format?: 'seconds' | 'iso' | undefined;
}

/** The global `Date` class. Zones only use it to convert given times, and never to read the real clock. */
// eslint-disable-next-line no-restricted-globals -- See above.
export const dateClass = Date;

/**
 * The date for the symbol with the index i holds this time plus i. It is over 200,000 years away, so no real date
 * collides.
 */
const reservedTime = 7_123_456e9;

/** How many numbers are reserved for symbols: those from 7e300 to 7.4e300 that `symbolAt` makes. */
const symbolsMax = 4e7;

function symbolAt(index: number): number {
  return Number(`7.${String(index).padStart(8, '0')}1e300`);
}

/** Like `new Date(time)`, but a symbol becomes the date that is reserved for it. */
export function dateOf(time: number): Date {
  return new dateClass(isSymbol(time) ? reservedTime + Number(String(time).slice(2, 10)) : time);
}

/** Like `date.getTime()`, but a reserved date gives the symbol that it stands for. */
export function timeInDate(date: Date): number {
  const time = new dateClass(date).getTime();
  return time >= reservedTime && time < reservedTime + symbolsMax
    ? symbolAt(time - reservedTime)
    : time;
}

/** Whether a value is one of the reserved dates that stand for symbols. */
export function isSymbolicDate(value: unknown): boolean {
  return isObject(value) && !isPlain(value) && isDate(value) && isSymbol(timeInDate(value));
}

/** Rounds milliseconds down to a multiple of 1000. */
export function startOfSecond(ms: number): number {
  return 1000 * Math.floor(ms / 1000);
}

/** Matches each symbol in a text. */
export const symbolInText = /7\.\d{8}1e\+300/g;

/** Whether a value is a symbol: one of the reserved numbers that stand for an unknown time or counter. */
export function isSymbol(value: unknown): boolean {
  return typeof value === 'number' && value > 7e300 && value < 7.4e300;
}

/** Whether a value is a text with a symbol in it. */
export function isSymbolicText(value: unknown): boolean {
  return typeof value === 'string' && value.length > 15 && value.search(symbolInText) >= 0;
}

/** Whether a value is a symbol, or a text with one. */
export function isSymbolic(value: unknown): boolean {
  return isSymbol(value) || isSymbolicText(value);
}

/** Lists all symbols in a value, including those inside strings, dates and nested objects. */
export function symbolsIn(data: unknown, seen = new Set<object>()): readonly number[] {
  if (isSymbolicDate(data)) return [timeInDate(data as Date)];
  if (isObject(data))
    return seen.has(data) ? [] : membersOf(data).flatMap((part) => symbolsIn(part, seen.add(data)));
  return isSymbolic(data) ? String(data).match(symbolInText)!.map(Number) : [];
}

/** Replaces each symbol in a number, a string or a date. Any other value stays as it is. */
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

/** No time or counter is assumed to get this large, so all sums are exact. As a time, it is in the year 5138. */
export const valueMax = 1e14;

/**
 * All stored times are assumed to be later than this, which settles comparisons such as `time > 0`.
 * `Fields.requireRecentTimes` verifies the assumption.
 */
export const timeMin = startTime / 2;

/** A call that compares the same two variables with more constants than this is probably a loop up to a symbol. */
const constantsMax = 24;

const inexactSeconds = 'has rounding errors in the seconds of';

/**
 * Whether a number of seconds may have a rounding error. Only eighths of a second are both whole milliseconds and exact
 * in binary.
 */
function hasInexactFraction(seconds: number): boolean {
  return Math.abs(seconds % 0.125) > 0;
}

/** The symbols of one search, and their arithmetic. */
export class Terms {
  readonly #terms = new Map<number, Term>();
  readonly #symbols = new Map<string, number>();
  readonly #variables = new Map<string, ZoneVariable>();
  readonly zero: ZoneVariable = { kind: 'counter', field: '', symbol: 0 };
  readonly now = this.variable('now', 'time', '');
  readonly decider = new Decider();
  /** The expression that is running, which the message names if zones can't follow it. */
  site: CodeSite | undefined;
  /** Whether a comparison has relied on {@link timeMin}. */
  needsRecentTimes = false;
  /** Called with each test of counters, `plus - minus + offset <= 0`. */
  onCounterTest: ((test: Term) => void) | undefined;

  /** The variable with this name, kind and field, created on first use. Later variables have higher symbols. */
  variable(name: string, kind: ZoneVariable['kind'], field: string, rounds?: number): ZoneVariable {
    return getOrMake(this.#variables, `${name} ${kind} ${field}`, () => {
      const plus = { kind, field, symbol: symbolAt(this.#terms.size), rounds };
      this.#terms.set(plus.symbol, { plus, minus: this.zero, offset: 0 });
      return plus;
    });
  }

  #symbolOf(term: Term): number {
    const { plus, minus, offset, format } = term;
    if (minus === this.zero && offset === 0 && format === undefined) return plus.symbol;
    return getOrMake(this.#symbols, `${plus.symbol} ${minus.symbol} ${offset} ${format}`, () => {
      const symbol = symbolAt(this.#terms.size);
      this.#terms.set(symbol, term);
      return symbol;
    });
  }

  /** What a number stands for: the term of a symbol, or a constant term for an ordinary number. */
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
   * Whether a symbol is in seconds or is an ISO text. Undefined for milliseconds, counters and values that aren't
   * symbols.
   */
  formatOf(value: unknown): Term['format'] {
    return this.#terms.get(value as number)?.format;
  }

  /** The symbol for the same time or duration in another format, by default in milliseconds. */
  inFormat(symbol: number, format?: Term['format']): number {
    return this.#symbolOf({ ...this.termOf(symbol), format });
  }

  /** Whether a value is a symbol for seconds that may not be whole. */
  isFractional(value: unknown): boolean {
    return this.formatOf(value) === 'seconds' && this.roundedDown(value as number) !== value;
  }

  /** The symbol for a time or a duration without the fraction of its last second, in the same format. */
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
   * Converts two operands from seconds to milliseconds. Refuses them if floating-point errors could change a result.
   */
  #inMilliseconds(...operands: [number, number]): [number, number] {
    if (operands.some((one) => isSymbol(one) && this.formatOf(one) !== 'seconds'))
      this.refuse('mixes seconds with', operands);
    // All times in seconds have the same binary exponent from 2004 to 2038, so they have the same error for the same
    // fraction.
    const isExact = operands.every(isSymbol)
      ? operands.every((one) => this.isTime(one)) || !operands.some((one) => this.isFractional(one))
      : !operands.some(hasInexactFraction);
    if (!isExact) this.refuse(inexactSeconds, operands);
    return operands.map((one) => (isSymbol(one) ? this.inFormat(one) : 1000 * one)) as [
      number,
      number,
    ];
  }

  /** The sum or the difference of two numbers, which may be symbols. */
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
   * Whether `one <= other`, for numbers that may be symbols. If the zone allows both answers, the running call
   * branches.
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
   * Whether `plus - minus <= most`, where a variable is rounded to seconds. The difference before rounding decides
   * that, except in a band of 999 ms, in which the answer is guessed.
   */
  #isRoundedAtMost(plus: ZoneVariable, minus: ZoneVariable, most: number): boolean {
    // A comparison and its negation must share one guess, so the variables are put in a fixed order, with zero last.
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

  /** Whether `one === other`: see {@link isAtMost}. */
  isEqual(one: number, other: number): boolean {
    return (
      (one === other && !this.isFractional(one)) ||
      (this.isAtMost(one, other) && this.isAtMost(other, one))
    );
  }

  /**
   * Computes the real value of a symbol from the values of the zone's variables. A time is in milliseconds, whatever
   * its format.
   */
  evaluate(symbol: number, valueOf: (variable: ZoneVariable) => number): number {
    const { plus, minus, offset } = this.termOf(symbol);
    const read = (one: ZoneVariable) =>
      one.rounds === undefined ? valueOf(one) : startOfSecond(this.evaluate(one.rounds, valueOf));
    return read(plus) - read(minus) + offset;
  }

  /** Makes a function that copies data with the values that its symbols have at a point. */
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
      if (isSymbolicDate(data)) return getOrMake(copies, data, () => replaceSymbols(data, valueOf));
      return isCollection(data) || isPlain(data) ? withParts(data, fill, copies) : data;
    };
    return fill as <Data>(data: Data) => Data;
  }

  /**
   * Aborts the running call as unsupported, because of what it does with the symbols in `data`.
   *
   * @param does - The start of the reason, such as "computes with". The words "a time" or "a counter" are appended.
   */
  refuse(does: string, ...data: readonly unknown[]): never {
    const variables = symbolsIn(data)
      .flatMap((symbol) => this.#terms.get(symbol) ?? [])
      .flatMap(({ plus, minus }) => [plus, minus].filter((one) => one !== this.zero));
    const kinds = [...new Set(variables.map(({ kind }) => `a ${kind}`))].join(' and ');
    return this.giveUp(`${does} ${kinds || 'a time or a counter'}`, variables);
  }

  /** Aborts the running call as unsupported. The call counts as failed even if the user's code catches the error. */
  giveUp(does: string, variables: readonly ZoneVariable[] = []): never {
    this.decider.refusal ??= new Unsupported(does, this.site, variables);
    throw this.decider.refusal;
  }
}
