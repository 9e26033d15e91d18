import { savedHorizon, type Checkpoint } from '../engine/verdict/checkpoint.ts';
import { failedStart } from '../machine/findings.ts';
import { isFailedStart } from '../machine/thrown-errors.ts';
import type { Model } from '../protocol/model.ts';
import { CheckRun, inSlices } from './check-run.ts';
import { searchInSlices } from './search-in-time.ts';
import { unknownCoverage, type Search, type SearchOutcome, type SlicedSearch } from './search.ts';

/** The explicit search alone. A saved search continues with its horizon, unless that has to grow. */
export const searchExplicitly: Search = (given, options) => {
  const { checkpoint } = options;
  const saved = checkpoint?.saved && savedHorizon(checkpoint.saved);
  const start = (model: Model) => {
    const hasGrown = model !== given && model.time.horizon !== saved;
    const own = { ...options, checkpoint: checkpoint && hasGrown ? anew(checkpoint) : checkpoint };
    try {
      return inSlices(new CheckRun(model, own), own);
    } catch (error) {
      if (!isFailedStart(error, model)) throw error;
      // A machine that throws an error when it starts has no states.
      return ended({
        ...failedStart(model, error),
        knownSteps: [],
        measureCoverage: unknownCoverage,
      });
    }
  };
  return searchInSlices(given, options, start, saved);
};

/** A checkpoint that is overwritten instead of continued. */
function anew(checkpoint: Checkpoint): Checkpoint {
  return {
    code: checkpoint.code,
    saved: undefined,
    isDue: () => checkpoint.isDue(),
    save: (snapshot) => checkpoint.save(snapshot),
    remove: () => checkpoint.remove(),
  };
}

/** A search whose outcome is known from the start. */
function ended(outcome: SearchOutcome): SlicedSearch {
  const progress = {
    distinct: 0,
    generated: 0,
    frontier: 0,
    depth: 0,
    bytes: 0,
    liveness: undefined,
  };
  return { advance: () => false, progress: () => progress, stop: () => {}, outcome: () => outcome };
}
