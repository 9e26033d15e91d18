/**
 * Tells dead parts of a chart from parts that the chosen parameters have only turned off, so that a
 * report doesn't warn about an optional feature.
 */
import type { SearchResult } from '../engine/verdict/verdict.ts';
import { FaultlineError } from '../base/errors.ts';
import { partKey, type CoverageItem } from '../searches/coverage-log.ts';
import { neighborsOf } from '../protocol/model-variants.ts';
import type { Model } from '../protocol/model.ts';
import { PlainRun } from '../searches/plain/plain-run.ts';
import { withBudgets } from '../engine/system/sources.ts';
import { withAids } from './aids.ts';
import { withDefaultHorizon } from '../engine/system/time/horizon.ts';

/**
 * The unexercised parts of the charts that short searches with other parameters haven't exercised
 * either.
 */
export interface UnexplainedParts {
  readonly parts: readonly CoverageItem[];
  /**
   * False if the searches with other parameters were cut short or failed. Some of `parts` may then
   * only be turned off by the chosen parameters.
   */
  readonly isCertain: boolean;
}

/**
 * A search with other parameters stops at this many states. Together with the limits on local
 * steps, this keeps all these searches below about half a second.
 */
const statesMax = 20_000;

/** A search with other parameters stops once it has computed this many local steps. */
const localStepsMax = 1500;

/**
 * No further search with other parameters starts once all of them together have computed this many
 * local steps.
 */
const totalStepsMax = 6000;

/** A search's limits are tested after expanding this many states. */
const statesPerAdvance = 50;

/**
 * Leaves out the unexercised parts that a short search exercises with another value of one
 * parameter.
 *
 * @param parts - The parts that a complete search of the model has not exercised.
 */
export function withoutTurnedOff(
  { model, localSteps, zones }: Pick<SearchResult, 'model' | 'localSteps' | 'zones'>,
  parts: readonly CoverageItem[],
): UnexplainedParts {
  // Skip the searches with other parameters if they would only hit their limits. They still run if
  // a durable key is unexercised, because a summary names such keys even if the result is
  // uncertain.
  const isEndless = (zones?.counters.length ?? 0) > 0 && Object.keys(model.parameters).length > 0;
  if ((isEndless || localSteps > localStepsMax) && parts.every(({ kind }) => kind !== 'durable'))
    return { parts, isCertain: false };
  let left = parts;
  let isCertain = true;
  let steps = 0;
  for (const neighbor of neighborsOf(model)) {
    if (left.length === 0) break;
    if (steps >= totalStepsMax) return { parts: left, isCertain: false };
    const found = search(neighbor);
    const exercised = new Set(found.items.filter((item) => item.exercised).map(partKey));
    left = left.filter((part) => !exercised.has(partKey(part)));
    isCertain &&= found.isExplored;
    steps += found.localSteps;
  }
  return { parts: left, isCertain };
}

function search(model: Model) {
  let run: PlainRun | undefined;
  try {
    return withDefaultHorizon({ ...model, properties: {} }, (tried) => {
      run = new PlainRun(withBudgets(tried), withAids({}));
      const isShort = ({ search, system }: PlainRun) =>
        search.store.count < statesMax && system.localSteps < localStepsMax;
      while (run.search.ending === undefined && isShort(run)) run.advance(statesPerAdvance);
      // Stop the search here instead of giving it a `statesMax`. A search that reaches `statesMax`
      // spends time on finding out which values keep growing, and that isn't needed here.
      run.stop('stopped');
      const { measureCoverage, isExplored, localSteps } = run.outcome();
      return { items: measureCoverage().items, isExplored, localSteps };
    });
  } catch (error) {
    // An error in the spec with other parameters is ignored here. Only a check that the user runs
    // with them should report it.
    if (!(error instanceof FaultlineError)) throw error;
    return { items: [], isExplored: false, localSteps: run?.system.localSteps ?? 0 };
  }
}
