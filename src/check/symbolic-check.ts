import type { SpecCoverage } from '../coverage/coverage.ts';
import { growthUntil, type Growth } from '../coverage/growth.ts';
import { symbolicCoverage } from '../coverage/symbolic-coverage.ts';
import { withAudit } from './audited.ts';
import { SymbolicRun, type SymbolicTuning } from '../engine/symbolic/symbolic-run.ts';
import type { SearchRun } from '../engine/verdict/search-run.ts';
import { runInSlices, type SliceOptions } from '../engine/verdict/slices.ts';
import type { CheckProgress, SearchOptions, SearchResult } from '../engine/verdict/verdict.ts';
import { notAskedIn } from '../protocol/model.ts';

/** The options of a check that a symbolic one uses. */
interface SymbolicOptions extends Omit<SearchOptions, 'search'>, SliceOptions<CheckProgress> {
  readonly isShortOfMemory?: (() => boolean) | undefined;
  readonly isOutOfTime?: (() => boolean) | undefined;
}

/**
 * Runs a symbolic check to its end in slices.
 *
 * @param explicit - The search that runs first.
 * @returns Undefined if that search has the result.
 */
export async function checkSymbolically(
  explicit: SearchRun,
  options: SymbolicOptions,
  tuning?: SymbolicTuning,
): Promise<ReturnType<typeof symbolicResult> | undefined> {
  const run = new SymbolicRun(explicit, options, tuning);
  const advance = () => {
    if (!run.advance()) return false;
    if (options.isShortOfMemory?.() === true) run.stop('bytesMax');
    else if (options.isOutOfTime?.() === true) run.stop('statesMax');
    return true;
  };
  await runInSlices({ advance, progress: () => run.progress() }, 1, options);
  return run.isExplicit ? undefined : symbolicResult(run, explicit);
}

/** The result of a symbolic search, with what the features add to it. */
export function symbolicResult(
  run: SymbolicRun,
  explicit: SearchRun,
): SearchResult & { growth: readonly Growth[]; coverage: SpecCoverage } {
  const { stateSlots } = explicit.system;
  const found = withAudit(run.result(), stateSlots);
  const { space } = run;
  // The protocol has properties, but none for these parameters.
  const isUnasked = found.properties.length === 0 && notAskedIn(found.model).length > 0;
  let coverage: SpecCoverage | undefined;
  return {
    ...found,
    ...(isUnasked && { verdict: 'unknown' as const }),
    growth: growthUntil(found.isExplored ? 'complete' : found.ending, stateSlots),
    get coverage() {
      if (space === undefined || !found.isExplored) return { complete: false, items: [] };
      return (coverage ??= symbolicCoverage(space, found.properties));
    },
  };
}
