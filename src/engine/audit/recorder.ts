import { isObject, isPlainObject } from '../../protocol/records.ts';
import type { View } from '../../protocol/view.ts';

/**
 * The keys that lead to a value, such as `['context', 'log', null, 'term']`. Null stands for any
 * item of a list, a Set or a Map.
 */
export type KeyPath = readonly (string | null)[];

/** A value that a function has asked for. */
export interface RecordedRead {
  /**
   * The keys that lead to the value. A recorder always returns the same array for the same path.
   */
  readonly path: KeyPath;
  readonly value: unknown;
  /**
   * False if the key didn't exist. In code without type checks, such a read silently gives
   * undefined.
   */
  readonly found: boolean;
  /**
   * `get` reads the value, `has` only tests for its key, and `list` lists the keys of the value, as
   * `Object.keys` does.
   */
  readonly how: 'get' | 'has' | 'list';
}

/** The options of a {@link Recorder}. */
export interface RecorderOptions {
  /**
   * Whether an object that occurs in two places gets a single wrapper, so that `===` still works.
   * Its reads are reported under the path by which it was first reached.
   */
  readonly keepsIdentity?: boolean;
  /** Whether reads of data are reported only if the key is missing, which is faster. */
  readonly onlyMisses?: boolean;
  /** Whether a test for a key is also reported if the key exists. */
  readonly withHits?: boolean;
}

/**
 * Wraps the arguments of a user's function, and reports what the function reads from them. Records
 * become proxies. Lists, Sets and Maps become copies with wrapped items, so they are reported as a
 * whole. Instances of classes aren't wrapped.
 *
 * Proxies are slow, so a search never uses a recorder.
 */
export class Recorder {
  readonly #note: (read: RecordedRead) => void;
  readonly #onlyMisses: boolean;
  readonly #withHits: boolean;
  readonly #top = new Place([]);
  readonly #shared: Map<object, unknown> | undefined;

  constructor(
    note: (read: RecordedRead) => void,
    { keepsIdentity, onlyMisses, withHits }: RecorderOptions = {},
  ) {
    this.#note = note;
    this.#shared = keepsIdentity === true ? new Map() : undefined;
    this.#onlyMisses = onlyMisses === true;
    this.#withHits = withHits === true;
  }

  /** Wraps data whose paths begin with a name, such as `event`. */
  watch<Value>(root: string, value: Value): Value {
    return this.#data(value, this.#top.child(root)) as Value;
  }

  /**
   * Wraps the argument of a property. The paths of processes and monitors begin with their ids, and
   * a call is one key: `['server1', 'matches(leader)']`, `['server1', 'context', 'term']`,
   * `['parameters', 'max']`.
   */
  watchView(view: View): View {
    const watched = this.#methods(view, this.#top, {
      // Implement `count` with `all`, so that its test gets processes that record reads.
      count: ((role, test) => watched.all(role).filter(test).length) satisfies View['count'],
    }) as View;
    return watched;
  }

  /** Wraps the view of a state, a process or a monitor. */
  #methods(view: object, place: Place, replaced: object = {}): object {
    const read = (key: string, value: unknown, found = true) => {
      const child = place.child(key);
      this.#note({ path: child.path, value, found, how: 'get' });
      return key === 'context' ? this.#data(value, child) : this.#partOfView(value, child);
    };
    const get = (_: object, key: string): unknown => {
      if (Object.hasOwn(replaced, key)) return Reflect.get(replaced, key);
      const value: unknown = Reflect.get(view, key);
      if (typeof value !== 'function') return read(key, value, value !== undefined || key in view);
      return (...given: unknown[]) =>
        read(`${key}(${given.map(String).join(', ')})`, Reflect.apply(value, view, given));
    };
    return new Proxy({}, new Forwarding(view, { get }));
  }

  #partOfView(value: unknown, place: Place): unknown {
    if (Array.isArray(value)) return value.map((item) => this.#partOfView(item, place.child(null)));
    if (!isObject(value) || typeof value.matches !== 'function') return this.#data(value, place);
    const own = this.#top.child(String(value.id));
    return own.wrappers.getOrInsertComputed(value, () => this.#methods(value, own));
  }

  #data(value: unknown, place: Place): unknown {
    if (!isObject(value)) return value;
    const wrappers = this.#shared ?? place.wrappers;
    let wrapper = wrappers.get(value);
    if (wrapper === undefined) {
      wrappers.set(value, (wrapper = this.#wrapper(value, place)));
      // Replace the Map instead of clearing it. In V8, `clear()` links the old table to the new
      // one, so all wrappers would outlive the young generation.
      if (place.wrappers.size > wrappersMax) place.wrappers = new Map();
    }
    return wrapper;
  }

  #wrapper(data: object, place: Place): object {
    if (isPlainObject(data))
      return new Proxy({}, new Forwarding(data, (place.traps ??= this.#trapsAt(place))));
    const items = place.child(null);
    const item = (part: unknown) => this.#data(part, items);
    // Detect a read of `size` from a list, or of `length` from a Set or a Map.
    const lacking = (copy: object, key: 'length' | 'size') =>
      Object.defineProperty(
        copy,
        key,
        (place.lacks[key] ??= { get: () => this.#miss(place, key) }),
      );
    if (Array.isArray(data)) return lacking([...(data as unknown[])].map(item), 'size');
    if (data instanceof Set) return lacking(new Set([...data].map(item)), 'length');
    if (data instanceof Map) {
      const copy = new Map([...data].map(([key, value]) => [key, item(value)]));
      for (const method of ['get', 'has'] as const) {
        const value = (key: unknown): unknown => {
          if (typeof key === 'string' && !data.has(key)) this.#miss(place, key);
          return Map.prototype[method].call(copy, key);
        };
        Object.defineProperty(copy, method, { value });
      }
      return lacking(copy, 'length');
    }
    return data;
  }

  #trapsAt(place: Place): Traps {
    return {
      get: (record, key) => {
        const value = (record as Readonly<Record<string, unknown>>)[key];
        const found = value !== undefined || key in record;
        if (!found || !this.#onlyMisses)
          this.#note({ path: place.child(key).path, value, found, how: 'get' });
        return isObject(value) ? this.#data(value, place.child(key)) : value;
      },
      miss: (key) => this.#miss(place, key),
      hit: (key) => {
        if (this.#withHits)
          this.#note({ path: place.child(key).path, value: undefined, found: true, how: 'has' });
      },
      list: (value) => {
        if (!this.#onlyMisses) this.#note({ path: place.path, value, found: true, how: 'list' });
      },
    };
  }

  #miss(place: Place, key: string): void {
    this.#note({ path: place.child(key).path, value: undefined, found: false, how: 'has' });
  }
}

/**
 * A symbol that identifies the spread copies of a watched record, because spreading an object
 * copies its symbols.
 */
const copyMark = Symbol('copy');
let areCopiesMarked = false;

/** Runs `call`, and marks each copy that it makes of a watched record, such as `{ ...event }`. */
export function markingCopies(call: () => void): void {
  areCopiesMarked = true;
  try {
    call();
  } finally {
    areCopiesMarked = false;
  }
}

/** Whether a value was made from a watched record during {@link markingCopies}. */
export function isMarkedCopy(value: unknown): value is object {
  return isObject(value) && Object.hasOwn(value, copyMark);
}

/**
 * The number of recent wrappers that are cached for each path. Consecutive states share most of
 * their data, so these are often reused.
 */
const wrappersMax = 200;

/**
 * A node in the tree of the paths that have been read, with the wrappers for the values at that
 * path.
 */
class Place {
  readonly path: KeyPath;
  wrappers = new Map<object, unknown>();
  /** The proxy traps that all wrappers at this path share, so that a new wrapper is cheap. */
  traps: Traps | undefined;
  readonly lacks: { length?: PropertyDescriptor; size?: PropertyDescriptor } = {};
  readonly #children = new Map<string | null, Place>();

  constructor(path: KeyPath) {
    this.path = path;
  }

  child(key: string | null): Place {
    let child = this.#children.get(key);
    if (child === undefined) this.#children.set(key, (child = new Place([...this.path, key])));
    return child;
  }
}

/**
 * The callbacks of a recording proxy: for reading a key, for an `in` test that fails or succeeds,
 * and for listing all keys.
 */
interface Traps {
  readonly get: (original: object, key: string) => unknown;
  readonly miss?: (key: string) => void;
  readonly hit?: (key: string) => void;
  readonly list?: (original: object) => void;
}

/**
 * A proxy handler that forwards to the original object, but has an empty target. A proxy whose
 * target is frozen would have to return the original values instead of wrappers.
 */
class Forwarding implements ProxyHandler<object> {
  readonly #original: object;
  readonly #traps: Traps;

  constructor(original: object, traps: Traps) {
    this.#original = original;
    this.#traps = traps;
  }

  get(_: object, key: string | symbol): unknown {
    const original = this.#original;
    return typeof key === 'string' ? this.#traps.get(original, key) : Reflect.get(original, key);
  }

  has(_: object, key: string | symbol): boolean {
    const isFound = key in this.#original;
    if (typeof key === 'string') (isFound ? this.#traps.hit : this.#traps.miss)?.(key);
    return isFound;
  }

  ownKeys(): (string | symbol)[] {
    this.#traps.list?.(this.#original);
    const keys = Reflect.ownKeys(this.#original);
    return areCopiesMarked && !keys.includes(copyMark) ? [...keys, copyMark] : keys;
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (key === copyMark) return { configurable: true, enumerable: true };
    const field = this.has(target, key) && Reflect.getOwnPropertyDescriptor(this.#original, key);
    return field ? { ...field, configurable: true } : undefined;
  }
}
