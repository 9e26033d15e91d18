/**
 * Lets the user's code compute with placeholders for unknown times and counters. Rewritten code
 * calls these functions in place of JavaScript's operators. A comparison of such placeholders
 * splits the zone into a part for each answer.
 */
import { isProxy } from '../../../engine/functions/function-internals.ts';
import { isCollection, isDate, isPlain, membersOf } from '../../../protocol/values/object-kinds.ts';
import { isObject } from '../../../protocol/records.ts';
import {
  isSymbolic,
  isSymbolicDate,
  isSymbolicText,
  isSymbol,
  symbolInText,
  timeInDate,
  type Terms,
} from '../terms.ts';
import { hasIsoSymbol, orderedTimes, primitiveOf, scaled, timeInIsoText } from './time-formats.ts';

/**
 * JavaScript's own operators, for values that contain no placeholder for an unknown time or
 * counter.
 */
const plainOperators: Readonly<Record<string, (left: number, right: number) => unknown>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
  '**': (left, right) => left ** right,
  '&': (left, right) => left & right,
  '|': (left, right) => left | right,
  '^': (left, right) => left ^ right,
  '<<': (left, right) => left << right,
  '>>': (left, right) => left >> right,
  '>>>': (left, right) => left >>> right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
  // oxlint-disable-next-line eqeqeq -- The user's code has this operator.
  '==': (left, right) => left == right,
};

/**
 * Whether code could reach a function or a placeholder for an unknown time or counter through a
 * value. True for any instance of a class, which may hide both.
 */
export function mayHoldSymbols(value: unknown, seen?: Set<object>): boolean {
  if (!isObject(value)) return typeof value === 'function' || isSymbolic(value);
  if (seen?.has(value) === true || value instanceof RegExp || ArrayBuffer.isView(value))
    return false;
  if ((!isCollection(value) && !isPlain(value)) || isSymbolicDate(value)) return true;
  const visited = (seen ?? new Set<object>()).add(value);
  return (
    Object.getOwnPropertySymbols(value).length > 0 ||
    membersOf(value).some((part) => mayHoldSymbols(part, visited))
  );
}

/**
 * JavaScript's operators for values that may be placeholders for unknown times and counters. Each
 * method is exact whatever the placeholders stand for, or else aborts the user's code as
 * unsupported.
 */
export class Operators {
  readonly terms: Terms;
  /**
   * The objects that outlast a call of the user's code and aren't part of a state: constants,
   * caches and modules. Code may not change them.
   */
  readonly outside = new WeakSet<object>();
  /**
   * Maps each class and its prototype to their rewritten copies, and back. An original and its copy
   * count as the same object.
   */
  readonly classCopies = new WeakMap<object, object>();
  /** The tables in which a coverage tool counts the lines that have run. */
  readonly coverageCounts = new WeakSet<object>();
  /**
   * The operand of the last {@link isTruthy}. Rewritten code reads it as the result of `&&` and
   * `||`.
   */
  tested: unknown;
  /**
   * The operand of the last {@link increment}. Rewritten code reads it as the result of `x++` and
   * `x--`.
   */
  beforeIncrement: unknown;
  /**
   * Whether a placeholder for an unknown time or counter has ever been converted to a string. From
   * then on, any string may contain the digits of a placeholder.
   */
  hasSymbolicTexts = false;

  constructor(terms: Terms) {
    this.terms = terms;
  }

  same(value: unknown): unknown {
    return value;
  }

  isTruthy(value: unknown): boolean {
    this.tested = value;
    return isSymbol(value) ? !this.terms.isEqual(value as number, 0) : Boolean(value);
  }

  unary(operator: '!' | '+' | '-' | '~', value: unknown): unknown {
    if (operator === '!') return !this.isTruthy(value);
    if (operator === '+') return this.binary(value, '-', 0);
    if (!mayHoldSymbols(value)) return operator === '-' ? -(value as number) : ~(value as number);
    return operator === '-'
      ? this.binary(0, '-', value)
      : this.terms.refuse('computes with', value);
  }

  increment(value: unknown, by: 1 | -1): unknown {
    if (typeof value === 'bigint') {
      this.beforeIncrement = value;
      return value + BigInt(by);
    }
    const before = this.number(value);
    this.beforeIncrement = before;
    return this.terms.add(before, by);
  }

  binary(left: unknown, operator: string, right: unknown): unknown {
    if (operator === '===' || operator === '!==')
      return this.isSame(left, right) === (operator === '===');
    if (operator === '==' || operator === '!=')
      return this.#isLooselySame(left, right) === (operator === '==');
    if (operator === 'in') return this.keyIn(right, left) in (right as object);
    if (operator === 'instanceof') return this.#isInstance(left, right as ObjectConstructor);
    if (!mayHoldSymbols(left) && !mayHoldSymbols(right))
      return plainOperators[operator]!(left as number, right as number);
    return operator === '+'
      ? this.#combine(left, operator, right)
      : this.#combine(primitiveOf(left), operator, primitiveOf(right));
  }

  #combine(left: unknown, operator: string, right: unknown): unknown {
    const [isLeftText, isRightText] = [left, right].map((one) => typeof one === 'string');
    if (isObject(left) || isObject(right))
      return this.terms.refuse('combines an object with', left, right);
    if (operator === '+' && (isLeftText || isRightText)) return this.text(left) + this.text(right);
    const [one, other] =
      isLeftText && isRightText && /^[<>]=?$/.test(operator)
        ? orderedTimes(this.terms, left, right)
        : [this.number(left), this.number(right)];
    return this.#numeric(one, operator, other);
  }

  #numeric(left: number, operator: string, right: number): unknown {
    const { terms } = this;
    if (operator === '+' || operator === '-')
      return terms.add(left, right, operator === '+' ? 1 : -1);
    if (!/^[<>]=?$/.test(operator))
      return scaled(terms, left, operator, right) ?? terms.refuse('computes with', left, right);
    if (Number.isNaN(left) || Number.isNaN(right)) return false;
    const [low, high] = operator.startsWith('<') ? [left, right] : [right, left];
    return operator.endsWith('=') ? terms.isAtMost(low, high) : !terms.isAtMost(high, low);
  }

  #isInstance(value: unknown, type: ObjectConstructor): boolean {
    if (type[Symbol.hasInstance] !== Function.prototype[Symbol.hasInstance]) this.unknownSyntax();
    return [type, this.classCopies.get(type) ?? type].some(
      (one) => value instanceof (one as ObjectConstructor),
    );
  }

  /**
   * The operator `===`, for values that may be or contain placeholders for unknown times and
   * counters.
   */
  isSame(one: unknown, other: unknown): boolean {
    if (typeof one !== typeof other) return false;
    if (typeof one === 'number') return this.terms.isEqual(one, other as number);
    if (isSymbolicText(one) || isSymbolicText(other))
      return this.#isSameText(one as string, other as string);
    if (other !== undefined && this.classCopies.get(one as object) === other) return true;
    if (!isObject(one) || !isObject(other)) return one === other;
    // A stored state remembers which of its own objects are identical. But if it contains a
    // constant object of the user's code, it stores a copy. So `===` between such a constant and
    // equal data has no reliable answer.
    const isData = isCollection(one) || (isPlain(one) && !Object.hasOwn(one, 'constructor'));
    if (isData && (one === other ? this.outside.has(one) : this.isSameData(one, other)))
      this.terms.giveUp('asks whether two equal objects are the same one');
    return one === other;
  }

  #isLooselySame(one: unknown, other: unknown): boolean {
    if ((one ?? null) === null || (other ?? null) === null)
      return (one ?? null) === (other ?? null);
    if (typeof one === typeof other) return this.isSame(one, other);
    if (!mayHoldSymbols([one, other]))
      return plainOperators['==']!(one as number, other as number) as boolean;
    if (isObject(one) || isObject(other)) this.terms.refuse('combines an object with', one, other);
    return this.terms.isEqual(this.number(one), this.number(other));
  }

  /**
   * Whether two values are equal as JSON, in any order of keys. Sets and Maps of the same size
   * count as equal.
   */
  isSameData(one: unknown, other: unknown): boolean {
    if (Object.is(one, other)) return true;
    if (!isObject(one) || !isObject(other)) return this.isSame(one, other);
    if (isDate(one) && isDate(other)) return this.terms.isEqual(timeInDate(one), timeInDate(other));
    if (isCollection(one) || isCollection(other)) return one.size === other.size;
    const keys = [...new Set([...Object.keys(one), ...Object.keys(other)])];
    return (
      Array.isArray(one) === Array.isArray(other) &&
      keys.every((key) => this.isSameData(one[key], other[key]))
    );
  }

  /**
   * Compares two strings that may contain placeholders for unknown times and counters, such as
   * `job-${id}` and `job-7`. They are equal if their numbers are equal, and all other characters
   * are the same.
   */
  #isSameText(one: string, other: string): boolean {
    if (one === other) return true;
    if (isNumeral(one) && isNumeral(other)) return this.terms.isEqual(Number(one), Number(other));
    const times = [one, other].map((text) => timeInIsoText(this.terms, text));
    if (times.some(isSymbol) && !times.includes(undefined))
      return this.terms.isEqual(times[0]!, times[1]!);
    const isWord = (text: string) => /[^\d.e+-]/.test(text);
    if (isWord(one) !== isWord(other)) return false;
    const mine = this.piecesOf(one);
    const theirs = this.piecesOf(other);
    const differing = mine.flatMap((piece, at) =>
      piece === theirs[at] ? [] : [[piece, theirs[at] ?? '']],
    );
    return (
      mine.length === theirs.length &&
      differing.every((pair) => pair.some(isSymbolicText) && pair.every(isNumeral)) &&
      differing.every(([left, right]) => this.terms.isEqual(Number(left), Number(right)))
    );
  }

  /**
   * Divides a string into runs of digits and the runs between them. Each placeholder for an unknown
   * time or counter counts as one whole run of digits.
   */
  piecesOf(text: string): readonly string[] {
    const symbols = text.match(symbolInText) ?? [];
    if (
      hasIsoSymbol(this.terms, text) ||
      symbols.some((one) => this.terms.isFractional(Number(one)))
    )
      this.terms.refuse('reads the characters of a text with', text);
    const between = text.split(symbolInText);
    if (/\d\0|\0[\d\0]/.test(between.join('\0')))
      this.terms.refuse('reads a text in which digits touch', text);
    if (!symbols.every((one) => this.terms.isAtMost(0, Number(one))))
      this.terms.refuse('reads a text with a negative value of', text);
    return between.flatMap((part, at) => [...part.split(/(\d+)/), ...symbols.slice(at, at + 1)]);
  }

  /**
   * Converts a value to a number, like `Number`. A placeholder for an unknown time or counter stays
   * as it is. Other data that may contain a placeholder aborts the user's code as unsupported.
   */
  number(given: unknown): number {
    const value = primitiveOf(given);
    const isExact = isSymbol(value) || (typeof value === 'string' && isNumeral(value));
    if (typeof value === 'bigint' || (!isExact && mayHoldSymbols(value)))
      this.terms.refuse('converts data with', value);
    return Number(value);
  }

  /**
   * Converts a value to a string, like `String`. A placeholder for an unknown time or counter
   * appears as the digits of its reserved number. An object that may contain a placeholder aborts
   * the user's code as unsupported.
   */
  text(value: unknown): string {
    if (Array.isArray(value)) return value.map((item) => this.text(item ?? '')).join();
    if (!isSymbolic(value) && mayHoldSymbols(value))
      this.terms.refuse('converts an object that may hold', value);
    this.hasSymbolicTexts ||= isSymbol(value);
    return String(value);
  }

  /**
   * Returns a value whose keys or items are about to be read. A string that contains an unknown
   * time or counter aborts the user's code as unsupported, because its characters are unknown.
   */
  whole<Value>(value: Value): Value {
    if (isObject(value) && Object.hasOwn(value, Symbol.iterator) && this.outside.has(value))
      this.unknownSyntax();
    return isSymbolicText(value)
      ? this.terms.refuse('reads the characters of a text with', value)
      : value;
  }

  member(object: unknown, key: unknown): unknown {
    return (this.whole(object) as Record<PropertyKey, unknown>)[this.keyIn(object, key)];
  }

  /**
   * The key with which to read `object[key]`. If `key` contains a placeholder for an unknown time
   * or counter, this is the object's own key that equals it in the current zone, or else a key that
   * the object lacks.
   */
  keyIn(object: unknown, key: unknown): PropertyKey {
    if (!isSymbolic(key) || !isObject(object) || !isPlain(object) || isProxy(object))
      return this.methodKey(key);
    const text = String(key);
    return Object.getOwnPropertyNames(object).find((own) => this.#isSameText(own, text)) ?? text;
  }

  /**
   * Checks a key that is about to be written. It must not contain a time or a counter: objects sort
   * their integer keys, so such a key would have no definite position.
   */
  key(key: unknown): PropertyKey {
    // A JavaScript Symbol as the key is unsupported: the engine itself calls the function under a
    // key such as `Symbol.iterator`, and would bypass the rewritten version of that function.
    return typeof key === 'symbol' ? this.unknownSyntax() : this.methodKey(key);
  }

  /**
   * Checks that the computed key of a method contains no unknown time or counter. Unlike
   * {@link key}, it allows `Symbol.iterator` and the like, because the method is rewritten along
   * with the code around it.
   */
  methodKey(key: unknown): PropertyKey {
    return mayHoldSymbols(key) ? this.terms.refuse('makes a key from', key) : (key as PropertyKey);
  }

  /**
   * Checks a key in a destructuring pattern. The destructured value isn't known here. So `length`
   * and indices are unsupported once any string may contain an unknown time or counter, because
   * they could read its characters.
   */
  patternKey(key: unknown): PropertyKey {
    if (/^(?:length|\d+)$/.test(String(this.key(key))) && this.hasSymbolicTexts)
      this.terms.refuse('may read the characters of a text with');
    return key as PropertyKey;
  }

  /**
   * The target of an assignment to `object[written]`. Setting its `value` checks that zones can
   * represent the write, and then performs the write.
   */
  place(object: Record<PropertyKey, unknown>, written: unknown): { value: unknown } {
    const key = this.key(written);
    if (this.coverageCounts.has(object)) return { value: 0 };
    const set = (value: unknown) => {
      if (key === '__proto__') this.unknownSyntax();
      if (Array.isArray(object) ? key === 'length' : !mayKeepSymbols(object)) this.key(value);
      this.requireOwn(object);
      object[key] = value;
    };
    return Object.defineProperty({} as { value: unknown }, 'value', {
      get: () => object[key],
      set,
    });
  }

  remove(object: Record<PropertyKey, unknown>, key: unknown): boolean {
    this.requireOwn(object);
    return delete object[this.keyIn(object, key)];
  }

  /**
   * Aborts the user's code if it is about to change an object outside the state, such as a constant
   * or a cache.
   */
  requireOwn(object: unknown): void {
    if (this.outside.has(object as object)) this.changeOutside();
  }

  /**
   * Passes on an error that a `catch` or a `finally` is about to get, but aborts the user's code
   * for a `TypeError`, `ReferenceError` or `RangeError`. JavaScript may have thrown such an error
   * only because the code was rewritten: for example, for a private field of the original class, or
   * for a write that fails silently outside strict mode.
   */
  catchable(error: unknown): unknown {
    const isOfEngine =
      isObject(error) && /^(?:Type|Reference|Range)Error$/.test(String(error.name));
    return isOfEngine ? this.terms.giveUp(`catches a ${String(error.name)}`) : error;
  }

  changeOutside(): never {
    return this.terms.giveUp('changes a variable outside the state');
  }

  unknownSyntax(): never {
    return this.terms.giveUp("can't be followed");
  }
}

/** Whether a text is exactly what `String` makes of a number. */
export function isNumeral(text: string): boolean {
  const number = Number(text);
  return String(number) === text && isSymbol(number) === isSymbolicText(text);
}

/**
 * Whether it is safe to store a placeholder for an unknown time or counter in a field of this
 * object. A placeholder is a huge reserved number. A typed array would round that number, and a
 * regular expression would use it as a real position if it is stored in `lastIndex`.
 */
function mayKeepSymbols(object: object): boolean {
  return !ArrayBuffer.isView(object) && !(object instanceof RegExp);
}
