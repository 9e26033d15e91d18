/**
 * Symbols stand for times and counters whose values are open. A symbol is a reserved number near 7e300, so XState, the value
 * tables and the reference interpreter carry it like any other data. In a text, it appears as the digits of that number.
 */
import { getOrMake } from '../maps.ts';
import { startTime } from '../protocol/clock-time.ts';
import { isCollection, isPlain, membersOf, withParts } from '../protocol/plain-data.ts';
import { isObject } from '../protocol/records.ts';
import { timeRangeMs } from '../protocol/stored-times.ts';
import { Decider, Unsupported, type CodeSite, type ZoneVariable } from './cases.ts';

/** What a symbol stands for: `plus - minus + offset`. An absent variable is zero. */
export interface Term {
  readonly plus: ZoneVariable;
  readonly minus: ZoneVariable;
  readonly offset: number;
}

/** Matches each symbol in a text. */
export const symbolInText = /7\.\d{8}1e\+300/g;

/** Whether a value is a symbol. */
export function isSymbol(value: unknown): boolean {
  return typeof value === 'number' && value > 7e300 && value < 7.4e300;
}

/** Whether a value is a text with a symbol in it. */
export function isOpenText(value: unknown): boolean {
  return typeof value === 'string' && value.length > 15 && value.search(symbolInText) >= 0;
}

/** Whether a value is a symbol, or a text with one. */
export function isOpen(value: unknown): boolean {
  return isSymbol(value) || isOpenText(value);
}

/** The symbols in some data. */
export function symbolsIn(data: unknown, seen = new Set<object>()): readonly number[] {
  if (isObject(data))
    return seen.has(data) ? [] : membersOf(data).flatMap((part) => symbolsIn(part, seen.add(data)));
  return isOpen(data) ? String(data).match(symbolInText)!.map(Number) : [];
}

/** A simple value with other numbers in place of its symbols. */
export function replaceSymbols(value: unknown, replace: (symbol: number) => number): unknown {
  if (isSymbol(value)) return replace(value as number);
  if (!isOpenText(value)) return value;
  return (value as string).replace(symbolInText, (digits) => String(replace(Number(digits))));
}

/** No time or counter is assumed to get this large, so all sums are exact. As a time, it is in the year 5138. */
export const valueMax = 1e14;

/** Times are taken to be later than this. `Fields.requireRecentTimes` verifies it. */
export const timeMin = startTime / 2;

/** A call that compares one difference with more constants is probably a loop. */
const constantsMax = 24;

/** The symbols of one search, and their arithmetic. */
export class Terms {
  readonly #terms = new Map<number, Term>();
  readonly #symbols = new Map<string, number>();
  readonly #variables = new Map<string, ZoneVariable>();
  readonly zero: ZoneVariable = { kind: 'counter', field: '', symbol: 0 };
  readonly now = this.variable('now', 'time', '');
  readonly decider = new Decider();
  /** The code that is running. */
  site: CodeSite | undefined;
  /** Whether a comparison has relied on {@link timeMin}. */
  needsRecentTimes = false;
  /** Called with each test of counters, `plus - minus + offset <= 0`. */
  onCounterTest: ((test: Term) => void) | undefined;

  /** The variable with a name. Later variables have higher symbols. */
  variable(name: string, kind: ZoneVariable['kind'], field: string): ZoneVariable {
    return getOrMake(this.#variables, `${name} ${kind} ${field}`, () => {
      const plus = { kind, field, symbol: this.#nextSymbol() };
      this.#terms.set(plus.symbol, { plus, minus: this.zero, offset: 0 });
      return plus;
    });
  }

  #nextSymbol(): number {
    return Number(`7.${String(this.#terms.size).padStart(8, '0')}1e300`);
  }

  /** The term for a symbol or an ordinary number. */
  termOf(value: number): Term {
    if (!isSymbol(value)) return { plus: this.zero, minus: this.zero, offset: value };
    return this.#terms.get(value) ?? this.refuse('uses a number that is reserved for');
  }

  /** Whether a value stands for a point in time, and not for a duration or a counter. */
  isTime(value: number): boolean {
    const { plus, minus } = this.termOf(value);
    return plus.kind === 'time' && minus === this.zero;
  }

  /** The sum or the difference of two numbers, which may be symbols. */
  add(one: number, other: number, sign: 1 | -1 = 1): number {
    if (!Number.isFinite(one) || !Number.isFinite(other)) return one + sign * other;
    const term = this.#combine(one, other, sign);
    const { plus, minus, offset } = term;
    if (plus === minus) return offset;
    if (!Number.isInteger(one) || !Number.isInteger(other))
      this.refuse('adds a fraction to', one, other);
    if (Math.abs(offset) > timeRangeMs) this.refuse('adds a huge number to', one, other);
    if (minus === this.zero && offset === 0) return plus.symbol;
    return getOrMake(this.#symbols, `${plus.symbol} ${minus.symbol} ${offset}`, () => {
      const symbol = this.#nextSymbol();
      this.#terms.set(symbol, term);
      return symbol;
    });
  }

  #combine(one: number, other: number, sign: 1 | -1): Term {
    const { zero } = this;
    const [left, right] = [this.termOf(one), this.termOf(other)];
    let { plus, minus } = left;
    let added = sign > 0 ? right.plus : right.minus;
    let taken = sign > 0 ? right.minus : right.plus;
    if (plus === taken) plus = taken = zero;
    if (minus === added) minus = added = zero;
    if ((plus !== zero && added !== zero) || (minus !== zero && taken !== zero))
      this.refuse('adds more than a constant to', one, other);
    if (plus === zero) plus = added;
    if (minus === zero) minus = taken;
    if (plus !== zero && minus !== zero && plus.kind !== minus.kind)
      this.refuse('mixes', one, other);
    return { plus, minus, offset: left.offset + sign * right.offset };
  }

  /** Whether `one <= other`. If that depends on the point, the running call branches. */
  isAtMost(one: number, other: number): boolean {
    if (!isSymbol(one) && !isSymbol(other)) return one <= other;
    const test = this.#combine(Math.ceil(one), Math.floor(other), -1);
    const { plus, minus, offset } = test;
    if (plus === minus || !(Math.abs(offset) < valueMax)) return offset <= 0;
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

  /** Whether `one === other`: see {@link isAtMost}. */
  isEqual(one: number, other: number): boolean {
    return one === other || (this.isAtMost(one, other) && this.isAtMost(other, one));
  }

  /** Makes a function that copies data with the values that its symbols have at a point. */
  filling(
    variables: readonly ZoneVariable[],
    point: readonly number[],
  ): <Data>(data: Data) => Data {
    const valueOf = (symbol: number) => {
      const { plus, minus, offset } = this.termOf(symbol);
      return point[variables.indexOf(plus)]! - point[variables.indexOf(minus)]! + offset;
    };
    const copies = new Map<object, unknown>();
    const fill = (data: unknown): unknown =>
      isObject(data) && (isCollection(data) || isPlain(data))
        ? withParts(data, fill, copies)
        : replaceSymbols(data, valueOf);
    return fill as <Data>(data: Data) => Data;
  }

  /**
   * Ends the running call, because of what it does with some symbols.
   *
   * @param does - The words before "a time" or "a counter".
   */
  refuse(does: string, ...data: readonly unknown[]): never {
    const variables = symbolsIn(data)
      .flatMap((symbol) => this.#terms.get(symbol) ?? [])
      .flatMap(({ plus, minus }) => [plus, minus].filter((one) => one !== this.zero));
    const kinds = [...new Set(variables.map(({ kind }) => `a ${kind}`))].join(' and ');
    return this.giveUp(`${does} ${kinds || 'a time or a counter'}`, variables);
  }

  /** Ends the running call, even if the user's code catches the error. */
  giveUp(does: string, variables: readonly ZoneVariable[] = []): never {
    throw (this.decider.refusal ??= new Unsupported(does, this.site, variables));
  }
}
