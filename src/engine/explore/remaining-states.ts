/** An estimate of how many states are still to be found. */
export interface RemainingStates {
  readonly min: number;
  /** Infinity while the levels of the search grow faster and faster. */
  readonly max: number;
}

/**
 * A trend is computed for each of these numbers of recent levels. The spread of the trends gives
 * the uncertainty of the estimate.
 */
const windows = [2, 3, 4, 6];
/** The number of recent levels that an estimate uses. */
export const trendLevels = 8;
/** The least assumed decline, per level, of the logarithm of the growth factor. */
const declineMin = 0.02;
const levelsMax = 10_000;
/**
 * Levels with fewer states show no trend. For example, an unbounded counter has one state in each
 * level, forever.
 */
const levelSizeMin = 10;

/**
 * Estimates how many states the following levels of a breadth-first search have.
 *
 * The factor from each level to the next usually declines steadily, so that the logarithms of the
 * sizes form a parabola. Trends over several numbers of levels give a range, which is doubled in
 * both directions: this contained the true number in the bundled protocols that were tried.
 *
 * @param sizes - The number of states in each level so far.
 * @returns Undefined for a search with few or very small levels.
 */
export function remainingStates(sizes: readonly number[]): RemainingStates | undefined {
  if (sizes.length < trendLevels || sizes.at(-1)! < levelSizeMin) return undefined;
  const trends = windows.map((window) => continued(sizes.slice(-window - 2).map(Math.log)));
  return { min: Math.min(...trends) / 2, max: 2 * Math.max(...trends) };
}

/**
 * Extrapolates the total size of all later levels from the logarithms of the recent levels' sizes.
 */
function continued(logarithms: readonly number[]): number {
  const factors = logarithms.slice(1).map((size, at) => size - logarithms[at]!);
  const last = factors.at(-1)!;
  const decline = (factors[0]! - last) / (factors.length - 1);
  if (decline < 0) return Infinity;
  let sum = 0;
  let factor = last;
  let size = logarithms.at(-1)!;
  for (let level = 0; level < levelsMax; level += 1) {
    factor -= Math.max(decline, declineMin);
    size += factor;
    if (size < 0) break;
    sum += Math.exp(size);
  }
  return sum;
}
