/**
 * Caches a function's result for each argument object. A result is garbage-collected with its
 * object.
 */
/* @__NO_SIDE_EFFECTS__ */
export function memoize<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return (key) => results.getOrInsertComputed(key, compute);
}
