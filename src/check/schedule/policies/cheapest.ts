/**
 * The policy of the search `cheapest`, which checks all runs with at most k timeouts and stimuli, and raises k. It finds
 * bugs that need more work than the budgets allow, and is the fallback of an untimed model in which no budgets pass.
 * See ADR 31.
 */
import type { CompletedBound } from '../../../searches/model-facts.ts';
import { CheapestSearch } from '../../../searches/plain/cheapest.ts';
import { withAids } from '../../aids.ts';
import { leastBound } from '../../ledger.ts';
import { isClosed } from '../giving-up.ts';
import { endsAtBound, mayChooseBound, needsBound, triesBudgets } from '../infinite-models.ts';
import { wantsAnyCounterexample } from '../needs-help.ts';
import { variantsNeedingHelp } from '../provers.ts';
import { shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import { overrunFactor, workLimits } from '../work-limits.ts';

/** A bound is ample at this multiple of the lowest bound that passes, and hopelessly low at the inverse. */
const ampleFactor = 3;
/** A bound nearly passes if one more event, or this factor, would make it pass. */
const nearFactor = 1.2;
/** No bound is tried that seems to have more states than this. They take about 500 MiB. */
const statesMax = 8_000_000;

/** `cheapest` starts on a variant that keeps growing, once the checks with budgets have had their work. */
export const cheapestPolicy: SearchPolicy = {
  name: 'cheapest',
  proves: 'within a bound',
  decides: () => true,
  dropsObsolete: true,
  dueOn: (ledger) => {
    // Budgets give a stronger result, and may make this search needless.
    if (triesBudgets(ledger)) return [];
    return variantsNeedingHelp(ledger).filter(
      (variant) =>
        needsBound(variant) || (mayChooseBound(variant) && wantsAnyCounterexample(ledger)),
    );
  },
  start: (variant) => {
    const { model, options, ledger } = variant;
    // In a timed model, each tick would count, so a bound could end all runs before a wait is over.
    const mayPass = () =>
      model.time.timeouts !== 'timed' && endsAtBound(variant) && !ledger.passesInBudgets;
    return new CheapestSearch(model, withAids({ ...options, workers: undefined }), mayPass);
  },
  share: (search) => {
    const { variant, status } = search;
    // The search is shortening a counterexample.
    if (status.hasFinding === true) return shares.full;
    // The bound won't be the result, so the search only looks for bugs.
    if (hasLookedForBugs(search)) return shares.paused;
    // The bound will be the result.
    if (variant.model.time.timeouts !== 'timed' && hasFinalBound(search)) return shares.paused;
    return endsAtBound(variant) ? shares.full : shares.background;
  },
  ends: ({ variant }) => isClosed(variant),
};

/** Whether the search has had its work in a model that is timed or passes within budgets. */
function hasLookedForBugs({ variant: { ledger }, status }: ScheduledSearch): boolean {
  const { ample, passing, tooLow } = workLimits.cheapest;
  const { ownWork = 0 } = status;
  if (ledger.model.time.timeouts !== 'timed') return ledger.passesInBudgets && ownWork >= tooLow;
  return ownWork >= (ledger.passesInBudgets || ledger.passingScopes ? ample : passing);
}

/** Whether the bound on runs is as high as it will get. A test's timeout has no say, because a lower bound could hide a bug. */
function hasFinalBound(search: ScheduledSearch): boolean {
  const { ledger, open } = search.variant;
  const { ample, passing, tooLow } = workLimits.cheapest;
  const { ownWork = 0 } = search.status;
  const completed = search.fact('completed bound');
  const hasOtherPass = ledger.passingScopes !== undefined;
  if (completed === undefined) return ownWork >= (hasOtherPass ? ample : tooLow);
  // No bound is high enough to dismiss a livelock.
  if (ledger.fact('followed waits')?.areAllLivelocks === true && ownWork >= passing) return true;
  const { bound, outcome } = completed;
  const least = leastBound(bound.counts);
  const leavesOpen = outcome.properties.some(
    ({ name, verdict }) => verdict === 'unknown' && open.includes(name),
  );
  // The verdict would be unknown with this bound.
  if ((bound.max < least || leavesOpen) && !hasOtherPass) return givesUpOnPass(search, completed);
  // The next bound would exceed the states that a caller such as `mutate` allows.
  const callersStatesMax = ledger.options.statesMax ?? Infinity;
  if (ledger.settings.workMax && nextStates(search, completed) >= callersStatesMax) return true;
  const isAmple = hasOtherPass || bound.max >= ampleFactor * least;
  return nextBoundExceeds(isAmple ? ample : passing, search, completed);
}

/** Whether a search whose completed bound doesn't pass has had the work that a higher bound is worth. */
function givesUpOnPass(search: ScheduledSearch, completed: CompletedBound): boolean {
  const { passing, tooLow, nearlyPassing } = workLimits.cheapest;
  const { ownWork = 0, isPromising } = search.status;
  const { max, counts } = completed.bound;
  const least = leastBound(counts);
  // The bound is hopelessly low. But if all states of the next bound are found, only their verdicts are missing.
  if (max * ampleFactor < least && isPromising !== true && ownWork >= passing) return true;
  if (ownWork < tooLow) return false;
  const isNear =
    Math.max(max + 1, nearFactor * max) >= least && nextStates(search, completed) < statesMax;
  return !isNear || nextBoundExceeds(nearlyPassing, search, completed);
}

/** The states that the next bound is expected to have. */
function nextStates({ status }: ScheduledSearch, { bound, factor }: CompletedBound): number {
  return Math.max(status.states, bound.states * factor);
}

/** Whether the next bound is expected to take more than some work, or has taken clearly more already. */
function nextBoundExceeds(
  workMax: number,
  { status: { ownWork = 0 } }: ScheduledSearch,
  { work, factor }: CompletedBound,
): boolean {
  return work * factor >= workMax || ownWork >= overrunFactor * workMax;
}
