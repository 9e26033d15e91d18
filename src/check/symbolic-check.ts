import { growthUntil } from '../coverage/growth.ts';
import { symbolicCoverage } from '../coverage/symbolic-coverage.ts';
import { SymbolicRun, type SymbolicTuning } from '../engine/symbolic/symbolic-run.ts';
import type { Model } from '../protocol/model.ts';
import { CheckRun } from './check-run.ts';
import type { AsyncCheckOptions } from './check.ts';
import { searchInSlices } from './search-in-time.ts';
import { knownStepsOf, once, unknownCoverage, type SearchOutcome } from './search.ts';

/**
 * The symbolic search alone, after a moment of the explicit one.
 *
 * @param tuning - For tests.
 */
export function searchSymbolically(
  model: Model,
  options: AsyncCheckOptions,
  tuning?: SymbolicTuning,
): SearchOutcome | Promise<SearchOutcome> {
  return searchInSlices(model, options, (timed) => {
    const explicit = new CheckRun(timed, { ...options, symbolic: true });
    const run = new SymbolicRun(explicit, { ...options, search: undefined }, tuning);
    return {
      advance: () => run.advance(),
      progress: () => run.progress(),
      stop: (ending) => run.stop(ending),
      outcome: () => symbolicOutcome(run, explicit),
    };
  });
}

/** What a symbolic search has found, or the explicit search that ran first, if that one has ended. */
export function symbolicOutcome(run: SymbolicRun, explicit: CheckRun): SearchOutcome {
  if (run.isExplicit) return explicit.outcome();
  const { stateSlots } = explicit.system;
  const found = run.found();
  const { space } = run;
  return {
    ...found,
    growth: growthUntil(found.isExplored ? 'complete' : found.ending, stateSlots),
    knownSteps: knownStepsOf(found, stateSlots),
    measureCoverage:
      space === undefined || !found.isExplored
        ? unknownCoverage
        : once(() => symbolicCoverage(space, found.properties)),
  };
}
