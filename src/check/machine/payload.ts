/** Records how a machine uses a value that isn't known yet, and makes examples of that value. */
import { outsideActor, outsideMark } from '../../engine/statechart/outside-actor.ts';
import { calledSuffix, exampleMember, isPlainData, numbered } from './payload-examples.ts';

type Kind = 'text' | 'number' | 'list' | 'record' | 'actor' | 'function';

/**
 * In a trial run, a machine gets proxies in place of values that aren't known yet. This maps each
 * proxy to the `Payload` that tracks how it is used.
 */
const payloads = new WeakMap<object, Payload>();

/**
 * The `Payload` that tracks how a proxy from {@link Payload.asValue} or {@link Payload.asEvent} is
 * used. Undefined for any other value.
 */
export function payloadOf(value: unknown): Payload | undefined {
  return payloads.get(value as object);
}

/**
 * Whether `prototype` has the member `name` and `other` doesn't. For example, strings have `trim`
 * and arrays don't, so a payload on which the machine calls `trim` is a string.
 */
function isOnlyIn(name: string, prototype: object, other: object): boolean {
  return name in prototype && !(name in other);
}

/**
 * Whether the name of a field suggests that it holds an id, such as `id`, `user_id` or `playerId`.
 */
export function isId(field: string): boolean {
  return /^(?:uu)?id$|_id$|[a-z]I[Dd]$/.test(field);
}

/**
 * The string that an unknown payload converts to, until its possible values are known. It also
 * works as an index of a list.
 */
export const unnamedKey = '0';

/**
 * The unknown values that the current step has used as a key, such as `event.field` in
 * `form[event.field]`.
 */
export const keysRead: Payload[] = [];

/** The payloads whose fields the current step has copied, as in `{ ...form, ...event.changes }`. */
export const spreadNow: Payload[] = [];

/**
 * The unknown payloads that were first treated as strings and then turned out to be lists. No guard
 * has seen them as lists, so the run that finds out what payloads the machine expects is repeated.
 */
export const lateLists = new Set<Payload>();

/**
 * The names of the fields that the machine has tried to call. From then on, the proxies for unknown
 * values have methods with these names.
 */
export const calledNames = new Set<string>();

/** The unknown values that the current step has read from a field called `type`. */
export const typesRead: Payload[] = [];

/** The payloads that were read since `tryValues` began to evaluate a guard. */
export const payloadsRead = new Set<Payload>();

/**
 * The prototype for the target of each proxy that stands for an unknown value. It keeps the proxy
 * from counting as a plain object, which would be frozen or copied before the machine uses it.
 */
const unknownValue = Object.create(Object.prototype) as object;

/**
 * The most fields that a payload takes over from an object into which it was spread, as in
 * `{ ...form, ...event.changes }`.
 */
const copiedMax = 12;

/** The maximum number of examples of one payload. */
const examplesMax = 16;

/**
 * A number in a guard that is below this may be the length of a string, so a string of that length
 * is tried.
 */
const textLengthLimit = 100;
/** How deep the fields of an example are nested at most. */
const depthMax = 12;

/** The keys by which XState recognizes actors and references to them. */
const marksOfActors: ReadonlySet<string | symbol> = new Set(['sessionId', 'xstate$$type']);

/**
 * Whether JavaScript itself looks this method up on any object, to await it or to write it as JSON.
 */
function isAskedByPrograms(name: string): boolean {
  return name === 'then' || name === 'toJSON';
}

/**
 * A value that isn't known yet, such as the payload of an event. Its proxy records how a machine
 * uses it, and it then makes examples that can be used in the same way.
 */
export class Payload {
  readonly #name: string;
  readonly #fields = new Map<string, Payload>();
  #kind: Kind | undefined;

  #isRead = false;
  /** Whether the machine has converted the value to a number. */
  #isNumeric = false;
  /** Whether the machine has converted the value to a string, for example to use it as a key. */
  #isKey = false;
  /**
   * The start and the end that the machine expects of the string. After `includes('@')`, the
   * example ends with `@`.
   */
  readonly #expected = { start: '', end: '' };

  /**
   * The only values worth trying for this payload, such as the keys of the object that it indexes.
   * Empty if they aren't known.
   */
  #choices: readonly unknown[] = [];
  #chosen = 0;
  /**
   * Further values for this payload that change what a guard returns. An entry may be the proxy for
   * another unknown payload, and then stands for that payload's examples.
   */
  readonly #compared = new Set<unknown>();
  /** If the value is a list, further lengths that change what a guard returns. */
  readonly #lengths = new Set<number>();
  #isListing = false;
  #settled: unknown;
  /**
   * The candidate value that the machine gets in place of the proxy, while `tryValues` tries it.
   */
  #tried: { readonly value: unknown } | undefined;

  /**
   * Tracks how the machine uses the result of calling this value. Undefined unless the machine has
   * called the value.
   */
  #result: Payload | undefined;
  readonly #isCallable: boolean;

  /**
   * @param isCallable - Whether the value, or a field of it, may be a function. Its examples then
   *   aren't JSON.
   */
  constructor(name: string, isCallable = false) {
    this.#name = name.replace(calledSuffix, '');
    this.#isCallable = isCallable;
  }

  /** Whether the machine has read the value. */
  get isUsed(): boolean {
    return this.#isRead || this.#kind !== undefined;
  }

  /**
   * Adds this value to an event as the field `name`, with a getter that records when the machine
   * reads it.
   */
  asField(event: object, name: string): object {
    const get = () => {
      this.#isRead = true;
      return this.#value();
    };
    return Object.defineProperty(event, name, { get, enumerable: true });
  }

  /**
   * Records how XState itself uses the value: as the receiver of an event, as a delay, or as the id
   * of an actor.
   */
  useAs(kind: 'actor' | 'number' | 'text'): void {
    this.#kind = kind;
  }

  /**
   * Records the only values that are worth trying for this payload. Each call returns the next of
   * them, in rotation.
   */
  choose(choices: readonly unknown[]): unknown {
    this.#choices = choices;
    this.#chosen += 1;
    return choices[this.#chosen % choices.length];
  }

  /**
   * Fixes the possible values of the payload, such as the name of a state. From now on, the machine
   * gets the first of them in place of a proxy.
   */
  settle(...values: readonly unknown[]): void {
    this.#choices = values;
    this.#settled = values[0];
  }

  /**
   * Gives the payload the fields of the object into which the machine has spread it, with values of
   * the same types.
   */
  copyFields(record: object): void {
    if (this.#kind !== 'record' || this.#fields.size > 0) return;
    for (const [name, value] of Object.entries(record).slice(0, copiedMax)) {
      const field = this.#child(name);
      if (typeof value === 'string') field.useAs('text');
      if (typeof value === 'number') field.useAs('number');
      if (typeof value === 'boolean') field.choose([true, false]);
    }
  }

  /** Records that the value has a field, although the machine has not read it by name. */
  addField(name: string): void {
    this.#child(name);
  }

  /**
   * Adds a field with the given possible values to the payload, such as `isOnline()` with true and
   * false. Each call returns the next of these values, in rotation. Undefined if the payload is
   * known not to be an object with fields.
   */
  say(name: string, choices: readonly unknown[]): unknown {
    if (this.#kind !== undefined && this.#kind !== 'record') return undefined;
    return this.#child(name).choose(choices);
  }

  /**
   * A proxy that records how the machine uses it. After {@link settle}, the fixed value instead.
   */
  asValue(): unknown {
    if (this.#settled !== undefined) return this.#settled;
    const target = this.#isCallable ? () => undefined : (Object.create(unknownValue) as object);
    const value = new Proxy<object>(target, {
      apply: () => {
        this.#kind = 'function';
        this.#result ??= new Payload(this.#name, true);
        return this.#result.#value();
      },
      get: (_, key) => (typeof key === 'symbol' ? this.#symbol(key) : this.#field(key)),
      has: (target, key) => key in target || this.#has(key),
      ownKeys: () => this.#keys(),
      getOwnPropertyDescriptor: (_, key) => this.#descriptor(key),
    });
    payloads.set(value, this);
    return value;
  }

  /**
   * A proxy for an event that has the fields of `known`, and records how the machine uses any other
   * field.
   */
  asEvent<Event extends object>(known: Event): Event {
    const event = new Proxy(known, {
      get: (target, key) =>
        typeof key === 'symbol' || Object.hasOwn(target, key) || isAskedByPrograms(key)
          ? (Reflect.get(target, key) as unknown)
          : this.#member(key),
      has: (target, key) => key in target || this.#has(key),
      ownKeys: (target) => [...new Set([...Reflect.ownKeys(target), ...this.#keys()])],
      getOwnPropertyDescriptor: (target, key) =>
        Reflect.getOwnPropertyDescriptor(target, key) ?? this.#descriptor(key),
    });
    payloads.set(event, this);
    return event;
  }

  /** Examples of the value, with all choices of its fields. The first one is the simplest. */
  examples(depth = 0): readonly unknown[] {
    // The depth is limited, because a loop in the machine may have followed a field such as
    // `parent` thousands of times.
    if (depth > depthMax) return [null];
    // A deeply nested list, such as the `children` in a tree, gets an empty example. That ends the
    // nesting with a value that any code can handle.
    if (this.#kind === 'list' && depth > depthMax / 2) return [[]];
    if (this.#choices.length > 0) return this.#choices;
    // Listing a payload's examples also lists those of the payloads that it is compared with. Two
    // payloads may be compared with each other, so stop before the recursion becomes endless.
    if (this.#isListing) return [];
    this.#isListing = true;
    const compared = [...this.#compared].flatMap((value) => {
      const payload = payloadOf(value);
      // If a guard compares two unknown fields with the same name, such as two `id`s, both get the
      // example `'id'`. Add `'id2'`, so that they can also differ.
      const other = payload !== undefined && payload.#name === this.#name ? [`${this.#name}2`] : [];
      const values = [...(payload?.examples(depth + 1) ?? [value]), ...other];
      return values.filter((one) => this.#fits(one));
    });
    const examples = [...this.#simplest(depth), ...compared].slice(0, examplesMax);
    this.#isListing = false;
    return [...new Map(examples.map((one) => [JSON.stringify(one), one])).values()];
  }

  /**
   * Whether a candidate value has the type, such as string or list, that the machine expects of
   * this payload.
   */
  #fits(value: unknown): boolean {
    switch (this.#kind) {
      case undefined:
        return true;
      case 'text':
        return typeof value === 'string';
      case 'number':
        return typeof value === 'number';
      case 'list':
        return Array.isArray(value);
      default:
        return false;
    }
  }

  #simplest(depth: number): readonly unknown[] {
    switch (this.#kind) {
      case 'actor':
        return [outsideMark(outsideActor(this.#name))];
      case 'function': {
        const [result] = this.#result?.examples(depth + 1) ?? [];
        return [() => result];
      }
      case 'number':
        return [1];
      case 'list':
        return [undefined, ...this.#lengths].map((length) => this.#items(depth, length));
      case 'record':
        return [...this.#fields].reduce<readonly object[]>(
          (records, [field, payload]) =>
            records
              .flatMap((record) =>
                payload
                  .examples(depth + 1)
                  .map((one) => ({ ...record, ...exampleMember(field, one) })),
              )
              .slice(0, examplesMax),
          [{}],
        );
      case 'text':
        return [this.#isNumeric ? '1' : this.#expected.start + this.#name + this.#expected.end];
      default:
        // A value that is only used as a key gets the example 0, which works both in a string and
        // as an index of a list.
        if (this.#isKey) return [0];
        return [this.#compared.has(false) ? true : this.#name];
    }
  }

  /** Examples of the items of a list, which differ from one another. */
  #items(depth: number, length = this.#fields.size): readonly unknown[] {
    const items = [...this.#fields.values()].map((item) => item.examples(depth + 1)[0]);
    return Array.from({ length }, (_, index) => items[index] ?? numbered(items[0], index));
  }

  /**
   * Tries candidate values for this payload, until a guard does something new: it returns another
   * result, or reads more payloads. The guard keeps getting that value until {@link forget}.
   *
   * @param known - The descriptions of what the guard has done so far.
   * @param evaluate - Runs the guard, and describes what it does.
   * @returns Whether such a value was found.
   */
  tryEach({ texts, numbers, others }: Literals, known: Set<string>, evaluate: () => string) {
    const candidates = {
      text: [
        '',
        ...texts,
        ...numbers.filter((size) => size < textLengthLimit).map((size) => 'x'.repeat(size)),
        ...others.filter((one) => payloadOf(one) !== undefined),
      ],
      number: [
        0,
        ...numbers.flatMap((number) => [number, number + 1, number - 1]),
        // If the context holds a 1, also try 2 for the payload: the 1 may be a counter, as in
        // `event.id > context.count`.
        ...others.flatMap((one) => (one === 1 ? [2] : [])),
      ],
      list: [[], ...(this.#kind === 'list' ? this.#listsOf(lengthsIn(numbers)) : [])],
      record: [],
      actor: [],
      function: [],
      // The candidates for a payload of unknown type. A field that is named like an id first gets
      // its own name, such as `'userId'`, because its generated example will be that string.
      unknown: [
        ...(isId(this.#name) ? [this.#name] : []),
        false,
        ...texts,
        ...numbers,
        ...others,
        true,
      ],
    }[this.#kind ?? 'unknown'];
    const found = candidates.map((value) => {
      this.#tried = { value };
      return { value, did: evaluate() };
    });
    // Prefer a value that changes the guard's result to one that only makes the guard read more
    // fields.
    const resultIn = (did: string) => did.split(' ')[0];
    const results = new Set([...known].map(resultIn));
    const changing = found.filter(({ did }) => !results.has(resultIn(did)));
    // If the guard's result changes when this payload is set to another unknown payload, the guard
    // compares the two payloads. Record that comparison, even if a different candidate value is
    // chosen below.
    for (const { value } of changing) if (payloadOf(value) !== undefined) this.#compared.add(value);
    const best = changing[0] ?? found.find(({ did }) => !known.has(did));
    if (best !== undefined) {
      const { value, did } = best;
      this.#tried = { value };
      known.add(did);
      // Evaluate once more, so that `payloadsRead` holds the payloads that the guard reads with
      // this value. The caller tries those next.
      evaluate();
      if (Array.isArray(value) && value.length > 0) this.#lengths.add(value.length);
      else this.#compared.add(value);
      return true;
    }
    this.#tried = undefined;
    return false;
  }

  /**
   * Discards the candidate value from {@link tryEach}, so that the machine gets the proxy again.
   */
  forget(): void {
    this.#tried = undefined;
  }

  /**
   * A copy of a value, such as a context, in which each payload that is being tried is replaced by
   * its candidate value.
   */
  static triedIn(value: unknown, depth = 3): unknown {
    const payload = payloadOf(value);
    if (payload !== undefined) return payload.#tried === undefined ? value : payload.#tried.value;
    if (!isPlainData(value) || depth === 0) return value;
    const parts = Object.entries(value).map(([key, part]) => {
      return [key, Payload.triedIn(part, depth - 1)] as const;
    });
    return Array.isArray(value) ? parts.map(([, part]) => part) : Object.fromEntries(parts);
  }

  /**
   * Answers the operator `in`: the value claims to have any field, except those by which XState
   * recognizes actors.
   */
  #has(key: string | symbol): boolean {
    if (marksOfActors.has(key)) return false;
    if (typeof key === 'string') payloadsRead.add(this.#child(key));
    return true;
  }

  #keys(): string[] {
    this.#kind ??= 'record';
    if (this.#kind !== 'record') return [];
    spreadNow.push(this);
    return [...this.#fields.keys()];
  }

  #descriptor(key: string | symbol): PropertyDescriptor | undefined {
    if (typeof key !== 'string' || this.#kind !== 'record' || !this.#fields.has(key))
      return undefined;
    return { value: this.#child(key).#value(), enumerable: true, configurable: true };
  }

  /**
   * The value that the machine gets when it reads this payload: the candidate that is being tried,
   * or else the proxy.
   */
  #value(): unknown {
    payloadsRead.add(this);
    return this.#tried === undefined ? this.asValue() : this.#tried.value;
  }

  #field(name: string): unknown {
    if (isAskedByPrograms(name)) return undefined;
    if (name === 'getSnapshot') {
      this.useAs('actor');
      return () => new Payload('snapshot').asValue();
    }
    const isLengthOfList = name === 'length' && this.#kind === 'list';
    if (isOnlyIn(name, Array.prototype, String.prototype) || isLengthOfList)
      return this.#list(name);
    if (name === 'startsWith') return this.#expect('start');
    if (name === 'endsWith') return this.#expect('end');
    if (isOnlyIn(name, String.prototype, Array.prototype)) return this.#as('text', 'text', name);
    if (isOnlyIn(name, Number.prototype, Object.prototype)) return this.#as('number', 1, name);
    if (name in Object.prototype) return Reflect.get({}, name) as unknown;
    if (name === 'includes') return this.#expect('end');
    // The members that get here, such as `length` and `slice`, exist on both arrays and strings.
    // Assume that the payload is a string.
    if (name in Array.prototype) return this.#as('text', 'text', name);
    return this.#member(name);
  }

  /**
   * Reads a field or a method of the unknown value, with a name that no built-in type has. The
   * result of a method `accepts` is stored as the field `accepts ()`.
   */
  #member(name: string): unknown {
    if (calledNames.has(name)) {
      this.#fields.delete(name);
      const method = this.#child(`${name}${calledSuffix}`);
      return () => method.#value();
    }
    const field = this.#child(name);
    if (name === 'type') typesRead.push(field);
    return field.#value();
  }

  /**
   * Stands in for `startsWith`, `endsWith` or `includes`: it returns true, and records the argument
   * so that the example string contains it.
   */
  #expect(place: 'start' | 'end'): (part: unknown) => boolean {
    this.#as('text', 'text', 'length');
    return (part) => {
      if (typeof part === 'string') this.#expected[place] = part;
      return true;
    };
  }

  #list(name: string): unknown {
    if (this.#kind !== 'list') this.#fields.clear();
    if (this.#kind === 'text') lateLists.add(this);
    this.#kind = 'list';
    const [items] = this.#listsOf([1]) as [readonly unknown[]];
    const member = Reflect.get(items, name) as unknown;
    return typeof member === 'function' ? (member.bind(items) as unknown) : member;
  }

  #listsOf(lengths: readonly number[]): readonly (readonly unknown[])[] {
    const item = this.#fields.get('0') ?? new Payload('item');
    this.#fields.set('0', item);
    return lengths.map((length) => Array.from({ length }, () => item.#value()));
  }

  #child(name: string): Payload {
    const isItem = /^\d+$/.test(name);
    if (this.#kind === 'list' && !isItem) this.#fields.clear();
    if (this.#kind !== 'actor') this.#kind = isItem ? 'list' : 'record';
    const payload = this.#fields.get(name) ?? new Payload(isItem ? 'item' : name, this.#isCallable);
    this.#fields.set(name, payload);
    return payload;
  }

  /**
   * Records that the value is a string or a number, and returns the member `name` of an example,
   * such as the method `trim`.
   */
  #as(kind: Kind, example: string | number, name: string): unknown {
    if (this.#kind === undefined || this.#kind === 'number') this.#kind = kind;
    const member = Reflect.get(Object(example) as object, name) as unknown;
    return typeof member === 'function' ? (member.bind(example) as unknown) : member;
  }

  #symbol(key: symbol): unknown {
    if (key === Symbol.iterator) return this.#list('values');
    // `list.concat(payload)` asks whether to spread the payload. Treat the payload as a list: if
    // the machine expects a single item, a list of one item gives the same result.
    if (key === Symbol.isConcatSpreadable && this.#kind !== 'record') {
      return this.#list('length') === 1;
    }
    if (key !== Symbol.toPrimitive) return undefined;
    return (hint: string) => {
      payloadsRead.add(this);
      this.#isRead = true;
      if (hint === 'number') {
        this.#isNumeric = true;
        this.#kind ??= 'number';
        return 1;
      }
      if (hint !== 'string') return unnamedKey;
      this.#isKey = true;
      keysRead.push(this);
      return this.#choices.length > 0 ? this.choose(this.#choices) : unnamedKey;
    };
  }
}

/** Values that a guard may compare a payload with. */
export interface Literals {
  readonly texts: readonly string[];
  readonly numbers: readonly number[];
  readonly others: readonly unknown[];
}

/**
 * The lengths to try for a payload that is a list: 2, and each number in a guard's code and that
 * number plus 1. For `items.length > 3`, these are 2, 3 and 4.
 */
function lengthsIn(numbers: readonly number[]): readonly number[] {
  const lengths = [2, ...numbers.flatMap((number) => [number, number + 1])];
  return [...new Set(lengths)].filter((length) => length > 1 && length <= listMax);
}

/** The longest list that is tried as the value of a payload. */
const listMax = 12;
