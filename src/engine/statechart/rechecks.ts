/**
 * The number of initial calls of a user's function that are all repeated, to test that it is pure.
 * That covers a small model completely.
 */
export const firstRechecks = 1000;

/**
 * Whether a call is repeated: the first 1000, and then one in 16. A verdict depends on pure
 * functions, so this sample doesn't get thinner in a large model.
 *
 * @param count - The number of calls so far, including this one.
 */
export function isRechecked(count: number, first = firstRechecks, every = 16): boolean {
  return count <= first || count % every === 0;
}
