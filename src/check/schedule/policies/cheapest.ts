/**
 * The policy of the search `cheapest`, which checks all runs with at most k timeouts and stimuli, and raises k. A timed
 * model counts ticks instead of timeouts. The search finds bugs in runs that are longer than the budgets allow. In an
 * untimed model, its bound also becomes the scope of the verdict if the checks with budgets give no result. See ADR 31.
 */
import type { CompletedBound } from '../../../searches/model-facts.ts';
import { CheapestSearch } from '../../../searches/plain/cheapest.ts';
import { withAids } from '../../aids.ts';
import { leastBound } from '../../ledger.ts';
import { isSettledOrGivesUp } from '../giving-up.ts';
import { endsAtBound, mayChooseBound, needsBound, triesBudgets } from '../infinite-models.ts';
import { wantsAnyCounterexample } from '../needs-help.ts';
import { variantsNeedingHelp } from '../provers.ts';
import { shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import { overrunFactor, workLimits } from '../work-limits.ts';

/** A bound on runs gets little further work once it is this many times the minimum for `holds in bounds`. */
const ampleFactor = 3;
/**
 * A bound on runs is nearly high enough for `holds in bounds` if adding 1, or multiplying by this factor, makes it so.
 */
const nearFactor = 1.2;
/**
 * `cheapest` gets no extra work for a next bound that seems to have more states than this, which take about 500 MiB.
 */
const statesMax = 8_000_000;

/**
 * `cheapest` starts on a variant in which something keeps growing, once the checks with budgets are no longer at work.
 */
export const cheapestPolicy: SearchPolicy = {
  name: 'cheapest',
  proves: 'within a bound',
  decides: () => true,
  dropsObsolete: true,
  dueOn: (ledger) => {
    // While the checks with budgets are at work, `cheapest` waits: their result is stronger, and may make it needless.
    // This rule changes the schedule of `check specs/examples/growing/election.ts`.
    if (triesBudgets(ledger)) return [];
    return variantsNeedingHelp(ledger).filter(
      (variant) =>
        needsBound(variant) || (mayChooseBound(variant) && wantsAnyCounterexample(ledger)),
    );
  },
  start: (variant) => {
    const { model, options, ledger } = variant;
    // The bound of `cheapest` may only become the scope of a pass in an untimed model for which no budgets suffice. In
    // a timed model, each tick counts toward the bound, so the bound could end all runs before a timeout fires.
    const mayPass = () =>
      model.time.timeouts !== 'timed' && endsAtBound(variant) && !ledger.passesInBudgets;
    return new CheapestSearch(model, withAids({ ...options, workers: undefined }), mayPass);
  },
  share: (search) => {
    const { variant, status } = search;
    // While `cheapest` is shortening a counterexample, it gets a full share.
    if (status.hasFinding === true) return shares.full;
    // If its bound won't be the scope of the verdict, `cheapest` only looks for bugs, and pauses after some work.
    // This rule changes the schedule of `check specs/examples/durations/rpcx-dead-lease.js --fixed`.
    if (hasLookedForBugs(search)) return shares.paused;
    // In an untimed model, `cheapest` pauses once its bound is as high as it will get.
    // This rule changes the schedule of `check specs/examples/growing/abp.ts --fixed`.
    if (variant.model.time.timeouts !== 'timed' && hasFinalBound(search)) return shares.paused;
    return endsAtBound(variant) ? shares.full : shares.background;
  },
  ends: ({ variant }) => isSettledOrGivesUp(variant),
};

/**
 * Whether `cheapest` has looked for bugs long enough in a model whose verdict won't rest on its bound: a timed model,
 * or one whose properties hold within budgets.
 */
function hasLookedForBugs({ variant: { ledger }, status }: ScheduledSearch): boolean {
  const { ample, passing, tooLow } = workLimits.cheapest;
  const { ownWork = 0 } = status;
  // In an untimed model, `cheapest` only counts as a mere search for bugs once budgets have given a pass. Until then,
  // its bound may become the scope of the verdict.
  // This rule changes the schedule of `check specs/examples/growing/topup.ts --fixed`.
  if (ledger.model.time.timeouts !== 'timed') return ledger.passesInBudgets && ownWork >= tooLow;
  return ownWork >= (ledger.passesInBudgets || ledger.passingScopes ? ample : passing);
}

/**
 * Whether `cheapest` should stop raising its bound on runs. This depends on work and not on a test's timeout, because a
 * lower bound on a slow computer could hide a bug.
 */
function hasFinalBound(search: ScheduledSearch): boolean {
  const { ledger, open } = search.variant;
  const { ample, passing, tooLow } = workLimits.cheapest;
  const { ownWork = 0 } = search.status;
  const completed = search.fact('completed bound');
  const hasOtherPass = ledger.passingScopes !== undefined;
  // If `cheapest` hasn't completed any bound, it stops after a fixed amount of work.
  // This rule changes the schedule of `check specs/examples/growing/abp.ts --fixed`.
  if (completed === undefined) return ownWork >= (hasOtherPass ? ample : tooLow);
  // If every property looks like a livelock in random runs, no bound would give a pass, so `cheapest` stops early.
  if (ledger.fact('followed waits')?.areAllLivelocks === true && ownWork >= passing) return true;
  const { bound, outcome } = completed;
  const least = leastBound(bound.counts);
  const leavesOpen = outcome.properties.some(
    ({ name, verdict }) => verdict === 'unknown' && open.includes(name),
  );
  // If the verdict would be `unknown` with this bound, `cheapest` goes on until a better verdict is out of reach.
  // This rule changes the schedule of `check specs/examples/growing/stale-promise.ts`.
  if ((bound.max < least || leavesOpen) && !hasOtherPass) return givesUpOnPass(search, completed);
  // If the next bound would have more states than a caller such as `mutate` allows, `cheapest` stops at this one.
  const callersStatesMax = ledger.options.statesMax ?? Infinity;
  if (ledger.settings.workMax && nextStates(search, completed) >= callersStatesMax) return true;
  const isAmple = hasOtherPass || bound.max >= ampleFactor * least;
  return nextBoundExceeds(isAmple ? ample : passing, search, completed);
}

/**
 * Whether `cheapest` should stop raising a bound with which the verdict is still `unknown`, because a bound that gives
 * `holds in bounds` would take too much work. It gets the most work if the next bound would be high enough.
 */
function givesUpOnPass(search: ScheduledSearch, completed: CompletedBound): boolean {
  const { tooLow, nearlyPassing } = workLimits.cheapest;
  const { ownWork = 0 } = search.status;
  const { max, counts } = completed.bound;
  const least = leastBound(counts);
  // `cheapest` always gets some work to reach a bound that is high enough for a pass.
  // This rule changes the schedule of `check specs/examples/growing/abp.ts --fixed`.
  if (ownWork < tooLow) return false;
  const isNear =
    Math.max(max + 1, nearFactor * max) >= least && nextStates(search, completed) < statesMax;
  return !isNear || nextBoundExceeds(nearlyPassing, search, completed);
}

/** The number of states that `cheapest` is expected to have at its next bound. */
function nextStates({ status }: ScheduledSearch, { bound, factor }: CompletedBound): number {
  return Math.max(status.states, bound.states * factor);
}

/** Whether the next bound of `cheapest` is expected to take `workMax` or more, or has already taken clearly more. */
function nextBoundExceeds(
  workMax: number,
  { status: { ownWork = 0 } }: ScheduledSearch,
  { work, factor }: CompletedBound,
): boolean {
  return work * factor >= workMax || ownWork >= overrunFactor * workMax;
}
