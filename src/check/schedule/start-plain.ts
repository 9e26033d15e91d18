/**
 * Starts the plain search, with which every check begins. It is a module of its own, so that the
 * lab loads no other search until a model needs one.
 */
import { unknownCoverage } from '../../searches/outcome.ts';
import { ExplicitSearch } from '../../searches/plain/adapter.ts';
import { CheapestSearch } from '../../searches/plain/cheapest.ts';
import { finishedSearch, type SlicedSearch } from '../../searches/sliced-search.ts';
import { withAids } from '../aids.ts';
import { failedStart } from '../machine/findings.ts';
import { isFailedStart } from '../machine/thrown-errors.ts';
import type { Variant } from './variant.ts';

/**
 * Starts the plain search on a variant. With the user's `eventsMax`, it visits the cheapest states
 * first. A machine that throws an error when it starts has no states.
 */
export function startPlain({ model, options }: Variant): SlicedSearch {
  if (options.eventsMax !== undefined) return new CheapestSearch(model, withAids(options));
  try {
    return new ExplicitSearch(model, withAids(options));
  } catch (error) {
    if (!isFailedStart(error, model)) throw error;
    const failed = failedStart(model, error);
    return finishedSearch({ ...failed, knownSteps: [], measureCoverage: unknownCoverage });
  }
}
