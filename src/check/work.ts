import type { SearchRun } from '../engine/verdict/search-run.ts';

/**
 * The work of each operation: about the microseconds that it takes on one core. They were fitted to ten models, and are
 * within a factor of two for most. Only the length of turns, and how long a search may try, depend on them.
 */
export const workOf = {
  computedStep: 70,
  reusedStep: 4,
  successor: 0.06,
  tableEntry: 7,
  verifiedDelivery: 3,
  diagramLookup: 0.2,
  symbolicMove: 30,
  /** The rest is for each process. */
  propertyRun: 60,
  representative: 0.12,
  tableImage: 3,
  walkStep: 3,
  piledItem: 0.2,
  coveringStep: 2,
  bagComparison: 0.01,
  agedSuccessor: 1.5,
  agedData: 70,
  agedImage: 4,
  repeatedCall: 70,
  timedLocalState: 100,
} as const;

/** The work of an explicit search since its last start, with its local steps. */
export function workOfRun(run: Pick<SearchRun, 'system' | 'search'>): number {
  return workOfSearch(run) + run.system.localSteps * workOf.computedStep;
}

/**
 * The same without its local steps.
 *
 * @param sorted - The number of processes that symmetry sorts.
 */
export function workOfSearch(
  { system, search }: Pick<SearchRun, 'system' | 'search'>,
  sorted = 0,
): number {
  const { queries, obsolete, processes, inboxes, aging, probes } = system.stateSlots;
  const propertyRuns = queries.reduce((sum, { runCount }) => sum + runCount, 0);
  const ofAging =
    aging === undefined
      ? 0
      : search.generated * workOf.agedSuccessor +
        aging.imageCounts.data * workOf.agedData +
        aging.imageCounts.all * workOf.agedImage;
  const timedLocals =
    probes === undefined ? 0 : processes.reduce((sum, { localCount }) => sum + localCount, 0);
  return (
    search.generated * (workOf.successor + sorted * workOf.representative) +
    system.computed * (workOf.tableEntry + sorted * workOf.tableImage) +
    inboxes.piledItems * workOf.piledItem +
    (obsolete?.followedCount ?? 0) * workOf.verifiedDelivery +
    propertyRuns * processes.length * workOf.propertyRun +
    (probes?.tests.count ?? 0) * workOf.repeatedCall +
    timedLocals * workOf.timedLocalState +
    ofAging
  );
}
