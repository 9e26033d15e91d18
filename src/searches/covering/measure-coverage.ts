import type { CoveringRun } from './covering-run.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { marksIn } from '../coverage-log.ts';
import { coverageOfSearch, type SpecCoverage } from '../exercised-parts.ts';

/**
 * Measures which parts of the spec the states of a covering search exercise. The search need not be
 * complete.
 */
export function coveringCoverage(
  run: CoveringRun,
  results: readonly PropertyResult[],
): SpecCoverage {
  const { system, moves } = run.controls;
  return coverageOfSearch(system, {
    complete: run.hasAllTransitions,
    results,
    markMoves: (log) => {
      for (const { slot, value, action, isEnabled } of moves) {
        if (!isEnabled) continue;
        for (const mark of marksIn(system, { slot, value, id: action })) log.mark(mark);
      }
    },
    isEver: (name, holds) => run.isEver(name, holds),
  });
}
