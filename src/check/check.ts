/**
 * The public functions `check` and `checkSync`. They read the options, choose the searches, and let
 * `plan.ts` run the check.
 */
import { FaultlineError } from '../base/errors.ts';
import type { Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { CheckRun, modelToCheck } from './check-run.ts';
import { readOptions, withPauses } from './given-options.ts';
import { runCheck } from './plan.ts';
import { symbolicAlonePolicy } from './schedule/policies/symbolic.ts';
import { runSchedule } from './schedule/schedule.ts';
import { allPolicies } from './schedule/all-policies.ts';
import { ignoredModes, modesIn, searchModes } from '../searches/modes.ts';
import { perform, wait, type Waiting } from './maybe-async.ts';
import type { CheckOutcome, Search, CheckResult } from './result.ts';
import type { AsyncCheckOptions, CheckOptions } from '../searches/options.ts';

export { CheckRun };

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
  const first = options.symbolic === true ? symbolicAlonePolicy : undefined;
  const found = yield* wait(runSchedule(model, options, { policies: () => allPolicies, first }));
  const unusedOptions = ignoredModes(modes).map(({ mode }) => searchModes[mode].option!);
  const outcome = unusedOptions.length === 0 ? found : { ...found, unusedOptions };
  if (options.profile !== true || outcome.run === undefined) return outcome;
  const { stateProfile } = yield* wait(import('./coverage/state-profile.ts'));
  const isComplete = outcome.isExplored && !outcome.run.search.depthCut && !outcome.bound;
  return { ...outcome, profile: stateProfile(outcome.run.system, isComplete) };
}
