/**
 * The policy of the search `cheapest`, which checks all runs with at most k timeouts and stimuli,
 * and raises k. A timed model counts ticks instead of timeouts. The search finds bugs in runs that
 * are longer than the budgets allow. In an untimed model, the check also offers its bound if the
 * checks with budgets give no result. See ADR 31.
 */
import { CheapestSearch } from '../../../searches/plain/cheapest.ts';
import { withAids } from '../../aids.ts';
import { isSettledOrGivesUp } from '../giving-up.ts';
import { endsAtBound, mayChooseBound, needsBound, triesBudgets } from '../infinite-models.ts';
import { wantsAnyCounterexample } from '../needs-help.ts';
import { variantsNeedingHelp } from '../provers.ts';
import { shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import { overrunFactor, workLimits } from '../work-limits.ts';

/**
 * Once the search `cheapest` has covered all runs with this many timeouts and stimuli (`events`) or
 * this many `steps`, it gets little further work, because few bugs need longer runs.
 */
const highBound = { events: 12, steps: 48 };

/**
 * `cheapest` starts on a variant in which something keeps growing, once the checks with budgets are
 * no longer at work.
 */
export const cheapestPolicy: SearchPolicy = {
  name: 'cheapest',
  proves: 'within a bound',
  decides: () => true,
  dropsObsolete: true,
  dueOn: (ledger) => {
    // While the checks with budgets are at work, `cheapest` waits: their result is stronger, and
    // may make it needless. This rule changes the schedule of
    // `check model-tests/designs/growing/election.ts`.
    if (triesBudgets(ledger)) return [];
    return variantsNeedingHelp(ledger).filter(
      (variant) =>
        needsBound(variant) || (mayChooseBound(variant) && wantsAnyCounterexample(ledger)),
    );
  },
  start: (variant) => {
    const { model, options, ledger } = variant;
    // The search `cheapest` bounds the number of timeouts and stimuli in a run. Suggest that bound
    // to the user only in an untimed model for which no budgets suffice. In a timed model, each
    // tick counts toward the bound, so the bound could end all runs before a timeout fires.
    const mayOffer = () =>
      model.time.timeouts !== 'timed' && endsAtBound(variant) && !ledger.isCoveredInBudgets;
    return new CheapestSearch(model, withAids({ ...options, workers: undefined }), mayOffer);
  },
  share: (search) => {
    const { variant, status } = search;
    // While `cheapest` is shortening a counterexample, it gets a full share.
    if (status.hasFinding === true) return shares.full;
    if (hasHadItsWork(search)) return shares.paused;
    return endsAtBound(variant) ? shares.full : shares.background;
  },
  ends: ({ variant }) => isSettledOrGivesUp(variant),
};

/**
 * Whether the search `cheapest` has used up its work, and should stop raising its bound. A test's
 * timeout plays no part, because a slow computer would then stop at a lower bound and could miss a
 * bug.
 */
function hasHadItsWork(search: ScheduledSearch): boolean {
  const { ledger } = search.variant;
  const { ample, timed, usual } = workLimits.cheapest;
  const { ownWork = 0, states } = search.status;
  const hasOtherOffer = ledger.isCoveredInBudgets || ledger.coveredScopes !== undefined;
  if (ledger.model.time.timeouts === 'timed') return ownWork >= (hasOtherOffer ? ample : timed);
  const completed = search.fact('completed bound');
  if (completed === undefined) return ownWork >= (ledger.coveredScopes ? ample : usual);
  const { bound, factor, work, outcome } = completed;
  // If the next bound would have more states than a caller such as `mutate` allows, `cheapest`
  // stops at this one.
  const nextStates = Math.max(states, bound.states * factor);
  if (ledger.settings.workMax && nextStates >= (ledger.options.statesMax ?? Infinity)) return true;
  const isDecided = outcome.properties.every(({ verdict }) => verdict !== 'unknown');
  const isHigh = bound.max >= highBound[bound.counts === 'steps' ? 'steps' : 'events'];
  const isAmple = ledger.coveredScopes !== undefined || (isDecided && isHigh);
  return isAmple ? work * factor >= ample || ownWork >= overrunFactor * ample : ownWork >= usual;
}
