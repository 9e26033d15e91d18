import { WritableCopies } from '../engine/statechart/repeated-step.ts';
import { nearest } from '../protocol/nearest.ts';
import { isPlain, setKey } from '../protocol/plain-data.ts';
import { isObject } from '../protocol/records.ts';

/** A key that a function has read, and that didn't exist. */
export interface MissedKey {
  /** What the function was given: `context` or `event`. */
  readonly root: string;
  /** The keys from there to the record that lacks the key. Null stands for any item of a list. */
  readonly path: readonly (string | null)[];
  readonly name: string;
}

/** Gives a function copies of its data that note the keys that it reads in vain. Without types, such a key is just undefined. */
export class WatchedCopies extends WritableCopies {
  readonly #missed = new Map<string, MissedKey>();

  /** Each key once, in the order in which they were first read. */
  get missed(): readonly MissedKey[] {
    return [...this.#missed.values()];
  }

  override read<Values extends Readonly<Record<string, unknown>>>(values: Values): Values {
    const watched = Object.entries(values).map(([root, data]) => [root, this.#of(data, root, [])]);
    return Object.fromEntries(watched) as Values;
  }

  #of(data: unknown, root: string, path: MissedKey['path']): unknown {
    if (!isObject(data) || !isPlain(data) || path.length > depthMax) return data;
    if (Array.isArray(data)) return data.map((item) => this.#of(item, root, [...path, null]));
    const copy = {};
    for (const [key, part] of Object.entries(data)) {
      setKey(copy, key, this.#of(part, root, [...path, key]));
    }
    return new Proxy(copy, {
      get: (target, name) => {
        if (typeof name === 'string' && !(name in target) && !isProbe.test(name)) {
          this.#missed.set(JSON.stringify([root, path, name]), { root, path, name });
        }
        return Reflect.get(target, name) as unknown;
      },
    });
  }
}

const depthMax = 4;

/** The keys that JavaScript and XState ask any object for, and the indices of records that serve as lists. */
const isProbe = /^(?:toJSON|then|xstate\$\$type|-?\d+)$/;

/** A key that never exists. All names have their path: `disk.term`. */
export interface AbsentKey {
  readonly name: string;
  /** The keys that exist in its place. */
  readonly known: readonly string[];
  /** The one of them that looks like it, if any. */
  readonly similar: string | undefined;
}

/**
 * Decides whether a missed key is a mistake: none of the values has it, and its record isn't a table whose keys come and go.
 *
 * @param values - All that the root of the key has ever been.
 * @returns Undefined if it isn't.
 */
export function confirmAbsent(
  { path, name }: MissedKey,
  values: Iterable<unknown>,
): AbsentKey | undefined {
  const known = new Set<string>();
  let fewest = Infinity;
  for (const value of values) {
    for (const record of recordsAt(value, path)) {
      if (Object.hasOwn(record, name)) return undefined;
      const keys = Object.keys(record);
      for (const key of keys) known.add(key);
      fewest = Math.min(fewest, keys.length);
    }
  }
  const hasFixedKeys = fewest > 0 && fewest === known.size;
  const similar = nearest(name, [...known]);
  if (path.length > 0 && !hasFixedKeys && similar === undefined) return undefined;
  const prefix = path.map((key) => (key === null ? '[]' : `.${key}`)).join('');
  const withPath = (key: string) => `${prefix}.${key}`.slice(1);
  return {
    name: withPath(name),
    known: [...known].map(withPath),
    similar: similar && withPath(similar),
  };
}

function recordsAt(value: unknown, [key, ...rest]: MissedKey['path']): readonly object[] {
  if (!isObject(value)) return [];
  if (key === undefined) return [value];
  return (key === null ? Object.values(value) : [value[key]]).flatMap((part) =>
    recordsAt(part, rest),
  );
}

/** At most `count` items: the first half of that number, and the others spread evenly over the rest. */
export function spreadSample<Item>(items: readonly Item[], count: number): readonly Item[] {
  if (items.length <= count) return items;
  const half = count >> 1;
  const gap = (items.length - half) / half;
  const spread = Array.from({ length: half }, (_, at) => items.at(-1 - Math.floor(at * gap))!);
  return [...items.slice(0, half), ...spread];
}
