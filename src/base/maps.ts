/**
 * A function that computes its result once for each object. It forgets the result with the object.
 */
/* @__NO_SIDE_EFFECTS__ */
export function memoize<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return (key) => results.getOrInsertComputed(key, compute);
}
