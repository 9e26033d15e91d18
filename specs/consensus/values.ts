import { processIds } from '#faultline';

/**
 * The names of the values that can be chosen: `v1`, `v2` and so on.
 *
 * @param count - The number of values, at least 1.
 */
export function valueNames(count: number): readonly string[] {
  return processIds('v', count);
}
