/**
 * Caches the last result of a function for each first argument (the key). The result is reused as
 * long as the second argument (the companion) is the same.
 *
 * For a step-by-step computation, pass the result of the previous step as the companion. Then each
 * new step costs only one computation, and branches share their common part.
 *
 * @param workOut - A pure function of the key and the companion.
 */
export function memoizeLast<Key extends object, Value, Companion = void>(
  workOut: (key: Key, companion: Companion) => Value,
): (key: Key, companion: Companion) => Value {
  const known = new WeakMap<Key, { readonly companion: Companion; readonly value: Value }>();
  return (key, companion) => {
    const last = known.get(key);
    if (last !== undefined && last.companion === companion) return last.value;
    const value = workOut(key, companion);
    known.set(key, { companion, value });
    return value;
  };
}
