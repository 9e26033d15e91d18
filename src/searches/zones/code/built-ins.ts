/**
 * How JavaScript's built-in functions handle placeholders for unknown times and counters. A
 * function that is missing here may only get data without such placeholders.
 */
import { withParts } from '../../../protocol/values/copies.ts';
import { isPlain, objectsIn } from '../../../protocol/values/object-kinds.ts';
import { isObject } from '../../../protocol/records.ts';
import {
  dateClass,
  isSymbolicDate,
  isSymbolicText,
  isSymbol,
  symbolInText,
  symbolsIn,
  timeInDate,
} from '../terms.ts';
import { isNumeral, mayHoldSymbols, type Operators } from './operators.ts';
import {
  hasIsoSymbol,
  isoTextOf,
  orderedTimes,
  primitiveOf,
  rounded,
  timeFrom,
  type Rounding,
} from './time-formats.ts';

/** Any function, with arguments and a result of unknown types. */
export type Code = (this: unknown, ...given: unknown[]) => unknown;

/**
 * One call of a built-in function such as `Array.prototype.map`. It is passed to the handler that
 * makes the function work with unknown times and counters.
 */
export interface BuiltInCall {
  readonly self: unknown;
  readonly given: readonly unknown[];
  readonly operators: Operators;
  /** Calls the built-in function itself. */
  readonly run: Code;
  /**
   * Wraps a callback so that its rewritten copy runs, which can compute with unknown times and
   * counters.
   */
  readonly follow: (callback: unknown) => Code;
  /**
   * Aborts the user's code as unsupported, because the result would depend on the value of an
   * unknown time or counter.
   */
  readonly refuse: () => never;
}

type Rule = (call: BuiltInCall) => unknown;

/**
 * Makes the handler for a built-in function that only moves values around, such as `concat`. The
 * arguments from `from` to before `until` are positions or options, so they must contain no unknown
 * time or counter.
 */
const moving =
  (from = 0, until = from): Rule =>
  ({ given, run, refuse }) =>
    mayHoldSymbols(given.slice(from, until)) ? refuse() : run(...given);

/**
 * Extends the handler for a mutating method, such as `push`: the call is unsupported if the object
 * lies outside the state, as a constant or a cache does.
 */
const changing =
  (rule: Rule): Rule =>
  (call) => {
    call.operators.requireOwn(call.self);
    return rule(call);
  };

const mapping: Rule = ({ given: [callback, ...rest], run, follow }) =>
  run(follow(callback), ...rest);

const testing: Rule = ({ given: [callback, self], run, follow, operators }) => {
  const test = follow(callback);
  return run((...item: unknown[]) => operators.isTruthy(test.apply(self, item)));
};

const sorting: Rule = ({ self, given: [callback], run, follow, operators, refuse }) => {
  if (callback === undefined)
    return (self as unknown[]).length > 1 && mayHoldSymbols(self) ? refuse() : run();
  const compare = follow(callback);
  return run((one: unknown, other: unknown) => signOf(operators, compare(one, other)));
};

function signOf(operators: Operators, value: unknown): number {
  const number = operators.number(value);
  if (!isSymbol(number)) return Math.sign(number);
  return operators.terms.isAtMost(0, number) ? Number(operators.isTruthy(number)) : -1;
}

/**
 * Makes the handler for a method that searches a list. Two different placeholders can stand for the
 * same unknown time or counter. So each item that equals the wanted value is first replaced by that
 * value, and then the native method finds it.
 */
const searching =
  (method: 'includes' | 'indexOf' | 'lastIndexOf'): Rule =>
  ({ self, given: [wanted, ...rest], operators, refuse }) => {
    if (mayHoldSymbols(rest)) refuse();
    const items = (self as unknown[]).map((item) =>
      operators.isSame(item, wanted) ? wanted : item,
    );
    return items[method](wanted, ...(rest as [number]));
  };

/**
 * Finds the key in a Map or a Set that equals `key`. Placeholders for unknown times and counters
 * are compared by what they stand for. Returns `key` if there is no such key.
 */
export function knownKey(operators: Operators, collection: unknown, key: unknown): unknown {
  return [...(collection as Set<unknown>).keys()].find((one) => operators.isSame(one, key)) ?? key;
}

const keyed: Rule = ({ self, given: [key, ...rest], run, operators }) =>
  run(knownKey(operators, self, key), ...rest);

const extreme =
  (operator: '<=' | '>='): Rule =>
  ({ given, run, operators }) => {
    const numbers = given.map((one) => operators.number(one));
    if (!numbers.some(isSymbol) || numbers.includes(NaN)) return run(...numbers);
    return numbers.reduce((best, one) => (operators.binary(best, operator, one) ? best : one));
  };

/**
 * The handler for `Number`, `isFinite` and `isNaN`. They treat all finite numbers alike, so they
 * also work on the reserved number that stands for an unknown time or counter.
 */
const numeric: Rule = ({ given: [value], run, operators }) => run(operators.number(value));

const rounding =
  (method: Rounding): Rule =>
  ({ given: [value], operators }) =>
    rounded(operators.terms, operators.number(value), method);

const testingWhole: Rule = ({ given: [value], run, operators, refuse }) =>
  operators.terms.isFractional(value) ? refuse() : isSymbol(value) || run(value);

const takingApart: Rule = ({ given, run, operators }) =>
  run(...given.map((one) => operators.whole(one)));

/**
 * Uses a handler only if the call may involve a placeholder for an unknown time or counter.
 * Otherwise the built-in function runs as it is.
 */
const ifSymbolic =
  (rule: Rule): Rule =>
  (call) =>
    isSymbolicText(call.self) || mayHoldSymbols(call.given) ? rule(call) : call.run(...call.given);

const parsingNumber = ifSymbolic(({ given: [text, radix = 10], operators, refuse }) =>
  radix === 10 && isNumeral(operators.text(text)) ? Number(text) : refuse(),
);

/**
 * Makes the handler for a search in a string, such as `startsWith`. The wanted string must have no
 * digits, so that it can't match the digits of a placeholder for an unknown time or counter.
 */
const scanning =
  (scan: (text: string, wanted: string) => boolean | readonly string[]): Rule =>
  ({ self, given, operators, refuse }) => {
    const text = self as string;
    const [wanted, ...rest] = given;
    if (
      typeof wanted !== 'string' ||
      rest.length > 0 ||
      /^$|[\d\0]/.test(wanted) ||
      text.includes('\0')
    )
      return refuse();
    const symbols = operators.piecesOf(text).filter(isSymbolicText);
    const found = scan(text.replace(symbolInText, '\0'), wanted);
    return typeof found === 'boolean'
      ? found
      : found.map((part) => part.replaceAll('\0', () => symbols.shift()!));
  };

function isoText(operators: Operators, date: unknown): string {
  operators.hasSymbolicTexts = true;
  return isoTextOf(operators.terms, operators.number(date));
}

const stringifying = ifSymbolic(({ given, run, operators, refuse }) => {
  const isData = (object: object) =>
    isPlain(object) ? !('toJSON' in object) : primitiveOf(object) !== object;
  if (mayHoldSymbols(given.slice(1)) || ![...objectsIn(given[0])].every(isData)) refuse();
  operators.hasSymbolicTexts = true;
  const withTexts = (data: unknown): unknown => {
    if (isSymbolicDate(data)) return isoText(operators, data);
    return isObject(data) ? withParts(data, withTexts) : data;
  };
  return run(withTexts(given[0]), ...given.slice(1));
});

/**
 * The handler for `JSON.parse`. Each placeholder for an unknown time or counter must come out
 * unchanged, and not as a part of a key or of another number.
 */
const parsingJson = ifSymbolic(({ given, run, refuse }) => {
  const data = given.length === 1 && typeof given[0] === 'string' ? run(...given) : refuse();
  const isExact =
    JSON.stringify(data) === given[0] && symbolsIn(data).length === symbolsIn(given).length;
  return isExact ? data : refuse();
});

/**
 * For each built-in object, the handlers that make its methods work with unknown times and
 * counters. A key lists the methods that share a handler.
 */
const rulesByOwner = (): readonly (readonly [object, Readonly<Record<string, Rule>>])[] => [
  [
    Array.prototype,
    {
      'concat toReversed keys values entries': moving(),
      'at slice flat': moving(0, Infinity),
      with: moving(0, 1),
      toSpliced: moving(0, 2),
      'push unshift pop shift reverse': changing(moving()),
      splice: changing(moving(0, 2)),
      copyWithin: changing(moving(0, Infinity)),
      fill: changing(moving(1, Infinity)),
      'map flatMap forEach reduce reduceRight': mapping,
      'filter find findIndex findLast findLastIndex some every': testing,
      sort: changing(sorting),
      toSorted: sorting,
      includes: searching('includes'),
      indexOf: searching('indexOf'),
      lastIndexOf: searching('lastIndexOf'),
      join: ({ self, given: [separator = ','], operators }) =>
        (self as unknown[])
          .map((item) => operators.text(item ?? ''))
          .join(operators.text(separator)),
    },
  ],
  [
    Array,
    {
      'isArray of': moving(),
      from: ({ given: [items, callback, self], run, follow, operators }) => {
        operators.key(operators.member(items, 'length'));
        return run(items, callback === undefined ? undefined : follow(callback), self);
      },
    },
  ],
  [
    Map.prototype,
    {
      'get has': keyed,
      'set delete': changing(keyed),
      clear: changing(moving()),
      'keys values entries': moving(),
      forEach: mapping,
    },
  ],
  [
    Set.prototype,
    {
      has: keyed,
      'add delete': changing(keyed),
      clear: changing(moving()),
      'values entries': moving(),
      forEach: mapping,
    },
  ],
  [Object.getPrototypeOf(new Map().keys()) as object, { next: moving() }],
  [Object.getPrototypeOf(new Set().keys()) as object, { next: moving() }],
  [
    Object,
    {
      'keys values entries freeze getPrototypeOf': takingApart,
      // Only `Object.create(null)` is supported. Any other prototype could have getters, which
      // would read unknown times and counters without being rewritten.
      create: ({ given, run, operators }) =>
        given.length === 1 && given[0] === null ? run(null) : operators.unknownSyntax(),
      'setPrototypeOf defineProperties getOwnPropertyDescriptor getOwnPropertyDescriptors': ({
        operators,
      }) => operators.unknownSyntax(),
      hasOwn: ({ given: [object, key], run, operators }) =>
        run(operators.whole(object), operators.keyIn(object, key)),
      assign: ({ given: [target, ...sources], run, operators }) => {
        const fields = run({}, ...sources.map((one) => operators.whole(one))) as Record<
          PropertyKey,
          unknown
        >;
        for (const key of Reflect.ownKeys(fields))
          operators.place(target as never, key).value = fields[key];
        return target;
      },
      fromEntries: ({ given: [entries], run, operators }) =>
        run(
          [...(entries as Iterable<unknown[]>)].map((entry) => [operators.key(entry[0]), entry[1]]),
        ),
      // Compilers use `defineProperty` to set the names of functions and the fields of classes, so
      // plain values are allowed.
      defineProperty: ({ given: [object, key, field], run, operators, refuse }) => {
        if (
          !isObject(field) ||
          !('value' in field) ||
          Array.isArray(object) ||
          ArrayBuffer.isView(object)
        )
          return refuse();
        operators.requireOwn(object);
        return run(object, operators.key(key), field);
      },
      is: ({ given: [one, other], run, operators, refuse }) =>
        isSymbol(one) || isSymbol(other)
          ? refuse()
          : typeof one === 'number'
            ? run(one, other)
            : operators.isSame(one, other),
    },
  ],
  [
    Object.prototype,
    {
      hasOwnProperty: (call: BuiltInCall) =>
        call.run(call.operators.keyIn(call.operators.whole(call.self), call.given[0])),
    },
  ],
  [
    Function.prototype,
    {
      call: ({ self, given: [object, ...rest], follow }) => follow(self).apply(object, rest),
      apply: ({ self, given: [object, list], follow, operators }) => {
        operators.key(operators.member(list ?? [], 'length'));
        return follow(self).apply(object, list as unknown[]);
      },
    },
  ],
  [
    Math,
    {
      min: extreme('<='),
      max: extreme('>='),
      floor: rounding('floor'),
      ceil: rounding('ceil'),
      round: rounding('round'),
      trunc: rounding('trunc'),
      sign: ({ given: [value], operators }) => signOf(operators, value),
      abs: ifSymbolic(({ given: [value], operators }) =>
        operators.unary(operators.binary(value, '<', 0) ? '-' : '+', value),
      ),
    },
  ],
  [
    Number,
    {
      'isFinite isNaN': moving(),
      'isInteger isSafeInteger': testingWhole,
      parseFloat: parsingNumber,
      parseInt: (call) => rounded(call.operators.terms, parsingNumber(call) as number, 'trunc'),
    },
  ],
  [
    Number.prototype,
    {
      toString: ({ self, given, run, operators, refuse }: BuiltInCall) =>
        given.length === 0
          ? operators.text(self)
          : mayHoldSymbols([self, given])
            ? refuse()
            : run(...given),
    },
  ],
  [
    String.prototype,
    {
      'toString trim': moving(),
      toLowerCase: ({ self, run, operators, refuse }) =>
        hasIsoSymbol(operators.terms, self) ? refuse() : run(),
      localeCompare: ifSymbolic(({ self, given, operators: { terms }, refuse }) => {
        const [one, other] = given.length === 1 ? orderedTimes(terms, self, given[0]) : refuse();
        return terms.isAtMost(other, one) ? Number(!terms.isAtMost(one, other)) : -1;
      }),
      split: ifSymbolic(scanning((text, wanted) => text.split(wanted))),
      startsWith: ifSymbolic(scanning((text, wanted) => text.startsWith(wanted))),
      endsWith: ifSymbolic(scanning((text, wanted) => text.endsWith(wanted))),
      includes: ifSymbolic(scanning((text, wanted) => text.includes(wanted))),
    },
  ],
  [
    Reflect,
    {
      'setPrototypeOf set defineProperty deleteProperty': ({ operators }) =>
        operators.unknownSyntax(),
    },
  ],
  [
    dateClass,
    {
      parse: ifSymbolic(({ given: [text], operators }) =>
        timeFrom(operators.terms, operators.text(text)),
      ),
    },
  ],
  [
    dateClass.prototype,
    {
      'getTime valueOf': ({ self, run }) =>
        isSymbolicDate(self) ? timeInDate(self as Date) : run(),
      'toISOString toJSON': ({ self, run, operators, refuse }) =>
        isSymbolicDate(self) ? isoText(operators, self) : mayHoldSymbols(self) ? refuse() : run(),
    },
  ],
  [JSON, { stringify: stringifying, parse: parsingJson }],
  [
    { Boolean, Number, String, isFinite, isNaN, structuredClone },
    {
      Boolean: ({ given: [value], operators }) => operators.isTruthy(value),
      'Number isFinite isNaN': ifSymbolic(numeric),
      String: ifSymbolic(({ given: [value], operators }) => operators.text(value)),
      structuredClone: moving(1, Infinity),
    },
  ],
];

/**
 * Makes a map from each supported built-in function to the handler that makes it work with unknown
 * times and counters.
 */
export function builtInRules(): ReadonlyMap<unknown, Rule> {
  const rules = new Map<unknown, Rule>();
  for (const [owner, byNames] of rulesByOwner()) {
    // A method of arrays or strings converts a `this` of any other type. That conversion could take
    // a placeholder for an unknown time or counter for a real length or for text.
    const suits = (self: unknown) =>
      owner === Array.prototype
        ? Array.isArray(self)
        : owner !== String.prototype || typeof self === 'string';
    for (const [names, rule] of Object.entries(byNames))
      for (const name of names.split(' '))
        rules.set(Reflect.get(owner, name), (call) =>
          suits(call.self) ? rule(call) : call.refuse(),
        );
  }
  return rules;
}
