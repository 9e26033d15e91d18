/**
 * Measures the effort of a search in work: a weighted count of its operations. The schedule uses
 * work instead of time, so that a check has the same result on a slow or busy computer.
 */
import type { SearchRun } from '../engine/verdict/search-run.ts';

/**
 * The work of each operation: about the microseconds that it takes on one core. The figures were
 * fitted to ten models, and are within a factor of two for most. Only the length of turns, and how
 * long a search may try, depend on them.
 */
export const workOf = {
  computedStep: 70,
  reusedStep: 4,
  successor: 0.06,
  tableEntry: 7,
  verifiedDelivery: 3,
  livenessState: 3,
  /**
   * The work of one slice of random runs or zones. A slice isn't counted in steps, because one step
   * can take from a microsecond to many milliseconds.
   */
  slice: 5000,
  /**
   * The work of evaluating a property once. It is multiplied by the number of processes in the
   * model.
   */
  propertyRun: 60,
  directPropertyRun: 2,
  excessItem: 0.2,
  queueFault: 3,
  agedSuccessor: 1.5,
  agedData: 70,
  agedImage: 4,
  repeatedCall: 70,
  timedLocalState: 100,
  /**
   * The least work that a slice counts as. Without it, a search whose slices add no work would keep
   * its turn forever.
   */
  emptySlice: 100,
} as const;

/**
 * The work of a search, counting each local step in full even if it was reused from another search.
 * So the figure doesn't depend on which other searches run.
 */
export function ownWorkOf({ work = 0, localSteps = 0 } = {}): number {
  return work + localSteps * workOf.computedStep;
}

/**
 * The work of a breadth-first search since its last start, not counting its local steps and
 * symmetry.
 */
export function workOfSearch({ system, search }: Pick<SearchRun, 'system' | 'search'>): number {
  const ofAging = system.stateSlots.aging === undefined ? 0 : workOf.agedSuccessor;
  return search.generated * (workOf.successor + ofAging) + workOfTables(system);
}

/**
 * The work that a search has spent on the tables of its compiled model, such as evaluating
 * properties, without its local steps.
 */
export function workOfTables({ stateSlots, computed }: SearchRun['system']): number {
  const { queries, obsolete, processes, inboxes, aging, probes } = stateSlots;
  const ofProperties = queries.reduce(
    (sum, { runCount, directRunCount: direct }) =>
      sum + (runCount - direct) * workOf.propertyRun + direct * workOf.directPropertyRun,
    0,
  );
  const timedLocals =
    probes === undefined ? 0 : processes.reduce((sum, { localCount }) => sum + localCount, 0);
  return (
    computed * workOf.tableEntry +
    inboxes.sizes.excessItems * workOf.excessItem +
    inboxes.sizes.queueFaults * workOf.queueFault +
    (obsolete?.followedCount ?? 0) * workOf.verifiedDelivery +
    ofProperties * processes.length +
    (probes?.tests.count ?? 0) * workOf.repeatedCall +
    timedLocals * workOf.timedLocalState +
    (aging?.imageCounts.data ?? 0) * workOf.agedData +
    (aging?.imageCounts.all ?? 0) * workOf.agedImage
  );
}
