/**
 * The public `check`, `checkSync` and `CheckRun`. They read the options, choose the searches, and
 * let `plan.ts` run the check.
 */
import { FaultlineError } from '../base/errors.ts';
import { withBudgets } from '../engine/system/sources.ts';
import type { Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { modelToCheck } from './model-to-check.ts';
import { readOptions, withPauses } from './given-options.ts';
import { runCheck } from './plan.ts';
import { runSchedule } from './schedule/schedule.ts';
import { allStarts, symbolicAlone } from './schedule/all-starts.ts';
import { ignoredModes, modesIn, searchModes } from '../searches/modes.ts';
import { PlainRun, type PlainRunOptions } from '../searches/plain/plain-run.ts';
import { finishedSearch } from '../searches/sliced-search.ts';
import { withAids } from './aids.ts';
import { perform, wait, type Waiting } from './maybe-async.ts';
import type { CheckOutcome, Search, CheckResult } from './result.ts';
import type { AsyncCheckOptions, CheckOptions } from '../searches/options.ts';

/**
 * Checks every property of a protocol in every reachable state, and finds shortest counterexamples.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - Size, parameters, mutation, faults, limits.
 * @throws FaultlineError `FL1xx` for an invalid option; SpecError for an error in a chart (`FL2xx`)
 * or a property (`FL3xx`), with the trace that leads to it.
 *
 * @example
 * const result = checkSync(twoPhaseCommit, { size: 'tiny' });
 */
export function checkSync(protocol: Protocol, options: CheckOptions = {}): CheckResult {
  const read = readOptions(options);
  return runCheck(modelToCheck(protocol, read), read, { search: searchAtOnce }) as CheckResult;
}

/**
 * Like {@link checkSync}, but lets timers and other tasks run, reports progress and can be
 * interrupted.
 *
 * @returns The result. If `options.signal` interrupts the check, the result so far.
 */
export async function check(
  protocol: Protocol,
  options: AsyncCheckOptions = {},
): Promise<CheckResult> {
  const read = withPauses(readOptions(options));
  return runCheck(modelToCheck(protocol, read), read, { search: searchAsChosen });
}

/** A check whose plain search advances in slices. */
export class CheckRun extends PlainRun {
  readonly #given: Model;
  readonly #options: AsyncCheckOptions;

  /**
   * @throws FaultlineError `FL303` or `FL305` for an invalid liveness property, `FL403` for a
   *   checkpoint of a search that can't save one, `FL404` for processes that are not
   *   interchangeable, `FL406` for a checkpoint of another model.
   */
  constructor(
    model: Model,
    options: Omit<CheckOptions, 'only' | 'timeMax'> & PlainRunOptions = {},
  ) {
    super(withBudgets(model, options.budgets), withAids(options));
    this.#given = model;
    this.#options = options;
  }

  /**
   * The result, derived as in `check` with `search: 'breadth-first'`. If the search has not ended,
   * the result so far.
   */
  result(): CheckResult {
    const outcome = this.outcome();
    const named = { name: 'plain', start: () => finishedSearch(outcome) } as const;
    const signal = { aborted: outcome.ending === 'interrupted' };
    // A check may search a second time, to watch for calls of the computer's clock.
    const searches: Search[] = [
      (_, options) =>
        runSchedule(
          outcome.model,
          { ...options, budgets: undefined },
          { starts: allStarts, named },
        ),
    ];
    const search: Search = (model, options) => (searches.pop() ?? searchAtOnce)(model, options);
    const options = { ...this.#options, search: 'breadth-first', symbolic: false, signal } as const;
    return runCheck(this.#given, options, { search }) as CheckResult;
  }
}

/** Runs the search that the options choose. @internal */
export const searchAsChosen: Search = (model, options) => perform(chosenSearch(model, options));

/**
 * {@link searchAsChosen} for a caller that can't wait.
 *
 * @throws FaultlineError `FL403` for the option `symbolic`.
 * @internal
 */
export const searchAtOnce: Search = (model, options) => {
  if (options.symbolic === true) {
    throw new FaultlineError(
      'FL403',
      'checkSync has no option "symbolic".',
      'write `await check(protocol, { symbolic: true })`.',
    );
  }
  return searchAsChosen(model, { ...options, pause: undefined, profile: undefined });
};

function* chosenSearch(model: Model, options: AsyncCheckOptions): Waiting<CheckOutcome> {
  const modes = modesIn(options);
  const named = options.symbolic === true ? symbolicAlone : undefined;
  const found = yield* wait(runSchedule(model, options, { starts: allStarts, named }));
  const unusedOptions = ignoredModes(modes).map(({ mode }) => searchModes[mode].option!);
  const outcome = unusedOptions.length === 0 ? found : { ...found, unusedOptions };
  if (options.profile !== true || outcome.run === undefined) return outcome;
  const { stateProfile } = yield* wait(import('./coverage/state-profile.ts'));
  const isComplete = outcome.isExplored && !outcome.run.search.depthCut && !outcome.bound;
  return { ...outcome, profile: stateProfile(outcome.run.system, isComplete) };
}
