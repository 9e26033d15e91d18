import type { Growth } from '../searches/growth.ts';
import type { ValueCount } from '../searches/value-counts.ts';

/** Watches for parts of the state that keep growing during a check. */
export interface GrowthHint {
  /** @param findGrowth - Takes time, so it is called only if the check has run long enough. */
  readonly look: (findGrowth: () => readonly Growth[]) => void;
  /** Whether something was growing at the last call of `look`. */
  readonly isGrowing: () => boolean;
}

/**
 * Reports the parts of the state that keep growing, once, if the check takes long.
 *
 * @param afterMs - The processor time after which it tells.
 */
export function growthHint(
  tell: (growth: readonly Growth[]) => void,
  afterMs: number,
  usedMs = processorMs,
): GrowthHint {
  let before: ReadonlyMap<string, number> = new Map();
  const first = new Map<string, number>();
  let isTold = false;
  return {
    isGrowing: () => before.size > 0,
    look: (findGrowth) => {
      const passedMs = usedMs();
      if (isTold || passedMs < afterMs / 3) return;
      const growth = findGrowth();
      const grownSince = (then: ReadonlyMap<string, number>) =>
        growth.filter(({ what, most }) => most > (then.get(what) ?? most));
      // Only warn if something has grown since the last look. If all growth has stopped, the search
      // will end.
      const goesOn = grownSince(before).length > 0;
      before = new Map(growth.map(({ what, most }) => [what, most]));
      for (const { what, most } of growth) if (!first.has(what)) first.set(what, most);
      if (passedMs < afterMs || !goesOn) return;
      isTold = true;
      // Report everything that has grown since the start. The cause may be a counter that last grew
      // earlier than the messages that contain it.
      tell(grownSince(first));
    },
  };
}

/** Reports the parts of the state with the most distinct values, once, if the check takes long. */
export function largestHint(
  tell: (largest: readonly ValueCount[]) => void,
  hasTakenLong: () => boolean,
): (findLargest: () => readonly ValueCount[]) => void {
  let isTold = false;
  return (findLargest) => {
    if (isTold || !hasTakenLong()) return;
    isTold = true;
    tell(findLargest());
  };
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
