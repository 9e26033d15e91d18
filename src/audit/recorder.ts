import { getOrMake } from '../maps.ts';
import { isObject, isPlainObject } from '../protocol/records.ts';
import type { View } from '../protocol/view.ts';

/** The keys that lead to a value, such as `['context', 'log', null, 'term']`. Null stands for any item of a list, a Set or a Map. */
export type Path = readonly (string | null)[];

/** A value that a function has asked for. */
export interface Read {
  /** One recorder gives the same array for the same path. */
  readonly path: Path;
  readonly value: unknown;
  /** False if the key didn't exist. Without types, such a key is just undefined. */
  readonly found: boolean;
  /** `get` reads the value, `has` only tests for its key, and `list` lists the keys of the value, as `Object.keys` does. */
  readonly how: 'get' | 'has' | 'list';
}

/**
 * Wraps the arguments of a user's function, and reports what the function reads from them. Records become proxies. Lists,
 * Sets and Maps become copies with wrapped items, so they are reported as a whole. Instances of classes aren't wrapped.
 *
 * A read takes about ten times as long as usual, so a search never uses a recorder.
 */
export class Recorder {
  readonly #note: (read: Read) => void;
  readonly #top = new Place([]);
  readonly #shared: Map<object, unknown> | undefined;

  /**
   * @param keepsIdentity - Whether an object that occurs in two places stays one object. Its reads are then reported for the
   * place in which the function has first reached it.
   */
  constructor(note: (read: Read) => void, { keepsIdentity = false } = {}) {
    this.#note = note;
    this.#shared = keepsIdentity ? new Map() : undefined;
  }

  /** Wraps data whose paths begin with a name, such as `event`. */
  watch<Value>(root: string, value: Value): Value {
    return this.#data(value, this.#top.child(root)) as Value;
  }

  /**
   * Wraps the argument of a property. The paths of processes and monitors begin with their ids, and a call is one key:
   * `['server1', 'matches(leader)']`, `['server1', 'context', 'term']`, `['parameters', 'max']`.
   */
  watchView(view: View): View {
    const watched = this.#methods(view, this.#top, {
      // The test has to get watched processes.
      count: ((role, test) => watched.all(role).filter(test).length) satisfies View['count'],
    }) as View;
    return watched;
  }

  /** Wraps the view of a state, a process or a monitor. */
  #methods(view: object, place: Place, replaced: object = {}): object {
    const read = (key: string, value: unknown) => {
      const child = place.child(key);
      this.#note({ path: child.path, value, found: true, how: 'get' });
      return key === 'context' ? this.#data(value, child) : this.#partOfView(value, child);
    };
    return proxyOf(view, (key) => {
      if (Object.hasOwn(replaced, key)) return Reflect.get(replaced, key);
      const value: unknown = Reflect.get(view, key);
      if (typeof value !== 'function') return read(key, value);
      return (...given: unknown[]) =>
        read(`${key}(${given.map(String).join(', ')})`, Reflect.apply(value, view, given));
    });
  }

  #partOfView(value: unknown, place: Place): unknown {
    if (Array.isArray(value)) return value.map((item) => this.#partOfView(item, place.child(null)));
    if (!isObject(value) || typeof value.matches !== 'function') return this.#data(value, place);
    const own = this.#top.child(String(value.id));
    return getOrMake(own.wrappers, value, () => this.#methods(value, own));
  }

  #data(value: unknown, place: Place): unknown {
    if (!isObject(value)) return value;
    const wrappers = this.#shared ?? place.wrappers;
    let wrapper = wrappers.get(value);
    if (wrapper === undefined) {
      if (place.wrappers.size > wrappersMax) place.wrappers.clear();
      wrappers.set(value, (wrapper = this.#wrapper(value, place)));
    }
    return wrapper;
  }

  #wrapper(data: object, place: Place): object {
    const item = (part: unknown) => this.#data(part, place.child(null));
    const miss = (key: string) =>
      this.#note({ path: place.child(key).path, value: undefined, found: false, how: 'has' });
    // Lists have a length, and Sets and Maps have a size.
    const lacking = (copy: object, key: 'length' | 'size') =>
      Object.defineProperty(copy, key, { get: () => miss(key) });
    if (Array.isArray(data)) return lacking([...(data as unknown[])].map(item), 'size');
    if (data instanceof Set) return lacking(new Set([...data].map(item)), 'length');
    if (data instanceof Map) {
      const copy = new Map([...data].map(([key, value]) => [key, item(value)]));
      for (const method of ['get', 'has'] as const) {
        const value = (key: unknown): unknown => {
          if (typeof key === 'string' && !data.has(key)) miss(key);
          return Map.prototype[method].call(copy, key);
        };
        Object.defineProperty(copy, method, { value });
      }
      return lacking(copy, 'length');
    }
    if (!isPlainObject(data)) return data;
    const get = (key: string) => {
      const [value, child] = [data[key], place.child(key)];
      this.#note({
        path: child.path,
        value,
        found: value !== undefined || key in data,
        how: 'get',
      });
      return this.#data(value, child);
    };
    const list = () => this.#note({ path: place.path, value: data, found: true, how: 'list' });
    return proxyOf(data, get, { miss, list });
  }
}

/** Consecutive states share most of their data, so a place keeps this many recent wrappers. */
const wrappersMax = 200;

/** The end of a path. */
class Place {
  readonly path: Path;
  readonly wrappers = new Map<object, unknown>();
  readonly #children = new Map<string | null, Place>();

  constructor(path: Path) {
    this.path = path;
  }

  child(key: string | null): Place {
    let child = this.#children.get(key);
    if (child === undefined) this.#children.set(key, (child = new Place([...this.path, key])));
    return child;
  }
}

/** A proxy of a frozen object would have to return the original values, so this one has an empty target. */
function proxyOf(
  original: object,
  get: (key: string) => unknown,
  { miss, list }: { miss?: (key: string) => void; list?: () => void } = {},
): object {
  const has = (key: string | symbol) => {
    if (key in original) return true;
    if (typeof key === 'string') miss?.(key);
    return false;
  };
  return new Proxy(
    {},
    {
      get: (_, key): unknown => (typeof key === 'string' ? get(key) : Reflect.get(original, key)),
      has: (_, key) => has(key),
      ownKeys: () => {
        list?.();
        return Reflect.ownKeys(original);
      },
      getOwnPropertyDescriptor: (_, key) => {
        const field = has(key) ? Reflect.getOwnPropertyDescriptor(original, key) : undefined;
        return field && { ...field, configurable: true };
      },
    },
  );
}
