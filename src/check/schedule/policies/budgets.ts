/**
 * The policy of the checks with budgets that Faultline chooses if something keeps growing. These
 * checks give a budget of 1 to the fewest stimuli and timers that stop the growth, and then raise
 * it. `budgeted-checks.ts` runs them. See ADR 40.
 */
import { BudgetedChecks } from '../budgeted-checks.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { furtherVariant } from '../create-variants.ts';
import { isCutByStates, needsBound } from '../infinite-models.ts';
import {
  isAwaitedProver,
  shares,
  type ScheduledSearch,
  type SearchPolicy,
} from '../search-policy.ts';
import { overrunFactor, workLimits } from '../work-limits.ts';

/**
 * The checks with budgets that Faultline chooses start at most once. They start when no proof is
 * expected any more, and no other search is getting nearly all the work.
 */
export const budgetsPolicy: SearchPolicy = {
  name: 'budgets',
  proves: 'within a bound',
  decides: () => true,
  needsNoTick: true,
  dueOn: (ledger, earlier) => {
    if (earlier.length > 0 || ledger.stop !== undefined || ledger.isFinal) return [];
    // While zones or a new prover get nearly all the work, budgets wait: that search may still give
    // a proof without them.
    if (ledger.hasLeader) return [];
    return needsBudgets(ledger) ? [furtherVariant(ledger, 'budgets', ledger.model)] : [];
  },
  start: ({ ledger }) => new BudgetedChecks(ledger, () => needsBudgets(ledger)),
  share: (search) =>
    needsBudgets(search.variant.ledger) && hasWorkLeft(search) ? shares.full : shares.paused,
  ends: ({ variant }) => variant.ledger.isFinal,
  // If another search needs their memory, the checks with budgets end. Their result is then that of
  // the highest budgets that they have completed.
  evict: (_, sliced) => ({ outcome: sliced.outcome(), state: 'abandoned' }),
};

/**
 * Whether no proof is expected, so that the best result is a pass within budgets that Faultline
 * chooses and suggests to the user.
 */
function needsBudgets(ledger: CheckLedger): boolean {
  const { primary, options, oddDelay } = ledger;
  const variants = [primary, ledger.last('aging') ?? primary];
  // Faultline chooses no budgets for a mutant, because a mutant is checked with the budgets of the
  // original protocol.
  if (options.mutant !== undefined) return false;
  // If the user's `statesMax` has ended a search, no budgets are chosen: that limit asks for
  // `unknown`, and not for a smaller model. This rule changes the schedule in
  // `model-tests/searches/turns/every-caller.slow.test.ts`.
  if (variants.some(isCutByStates)) return false;
  // If a search has covered all runs, or aging has decided the model, no budgets are needed.
  // This rule changes the schedule of `check model-tests/designs/thresholds/lock-escalation.js`.
  if (ledger.hasAllRuns || ledger.isDecidedByAging) return false;
  // No budgets are needed if the model is decided, even if only for a limited number of copies of
  // each message. That result covers any number of retries, which a budget for the retry timer
  // wouldn't.
  if (primary.timing === 'declared' && primary.isDecided) return false;
  // If the climb has shown that a value keeps growing, and no proof is expected, budgets are
  // needed. This rule changes the schedule of `check model-tests/designs/growing/election.ts`.
  if (variants.some(needsBound)) return true;
  if (!ledger.knows('growing list') || !primary.allowsHelpers) return false;
  // If zones have met a growing list, budgets are needed when no search in ticks can run, or when
  // those searches have ended without a result.
  const isProving = variants.some(({ searches }) => searches.some(isAwaitedProver));
  return oddDelay !== undefined || !(isProving || primary.isDecided);
}

/** Whether the checks with budgets should go on: to find budgets to offer, or to raise them. */
function hasWorkLeft(search: ScheduledSearch): boolean {
  const { ledger } = search.variant;
  const { untilCovered, usual, whileIncomplete } = workLimits.budgets;
  const { ownWork = 0 } = search.status;
  const completed = search.fact('completed budgets');
  const callersMax = ledger.settings.workMax ?? Infinity;
  // The checks get their highest limit on work until they have decided all properties with a budget
  // above 1. Many bugs need two jobs that overlap, which a budget of 1 may not allow. This rule
  // changes the schedule of `check model-tests/designs/growing/election.ts`.
  if (completed?.coversAll !== true || completed.max === 1)
    return ownWork < Math.min(untilCovered, callersMax);
  const nextFits = (workMax: number) =>
    completed.nextWork < Math.min(workMax, callersMax) && ownWork < overrunFactor * workMax;
  // Once a budget above 1 has been checked, the budgets rise only while the next check is expected
  // to be cheap.
  if (nextFits(usual)) return true;
  const isMissed = (name: string) => !completed.reached().has(name);
  // If another search has taken a transition that no run within the budgets takes, a higher budget
  // may show a bug, so the checks get more work.
  return nextFits(whileIncomplete) && [...ledger.reached.transitions].some(isMissed);
}
