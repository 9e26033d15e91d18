import { isPlainObject } from '../../protocol/records.ts';

const list = ['find', 'findIndex', 'findLast', 'some', 'every', 'filter', 'includes', 'indexOf'];
const searches: readonly (readonly [prototype: object, names: readonly string[]])[] = [
  [Array.prototype, list],
  [Map.prototype, ['get', 'has']],
  [Set.prototype, ['has']],
];

/** The most values that {@link searchedBy} collects. */
const valuesMax = 50;

/**
 * Calls a function, and lists the texts and numbers among which it looks for something:
 * `roles.find(({ id }) => id === event.role)`, `codes.has(event.code)`.
 *
 * @param onKey - Gets each key that the function looks up with `Map.get`.
 */
export function searchedBy(
  call: () => void,
  onKey?: (key: unknown) => void,
): readonly (string | number)[] {
  const values = new Set<string | number>();
  const note = (value: unknown, depth: number): void => {
    if (values.size >= valuesMax) return;
    if (typeof value === 'string' || typeof value === 'number') values.add(value);
    if (depth === 0 || !isPlainObject(value)) return;
    for (const part of Object.values(value)) note(part, depth - 1);
  };
  const originals = searches.flatMap(([prototype, names]) =>
    names.map((name) => {
      const original = Object.getOwnPropertyDescriptor(prototype, name)!;
      const search = original.value as (...given: unknown[]) => unknown;
      const value = function (this: Iterable<unknown>, ...given: unknown[]): unknown {
        for (const one of this instanceof Map ? this.keys() : this) {
          if (values.size >= valuesMax) break;
          note(one, 1);
        }
        if (name === 'get') onKey?.(given[0]);
        return search.apply(this, given);
      };
      Object.defineProperty(prototype, name, { ...original, value });
      return () => Object.defineProperty(prototype, name, original);
    }),
  );
  try {
    call();
  } finally {
    originals.forEach((restore) => restore());
  }
  return [...values];
}
