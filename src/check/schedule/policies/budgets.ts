/**
 * The policy of the checks with budgets that Faultline chooses if something keeps growing. They limit the fewest
 * sources that stop the growth to 1, 2, 3 and so on. `budgeted-checks.ts` runs them. See ADR 40.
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

/** The checks with budgets start once, when budgets are the best result to expect and no prover leads. */
export const budgetsPolicy: SearchPolicy = {
  name: 'budgets',
  proves: 'within a bound',
  decides: () => true,
  needsNoTick: true,
  dueOn: (ledger, earlier) => {
    if (earlier.length > 0 || ledger.stop !== undefined || ledger.isFinal) return [];
    // Zones or a new prover may still give a proof without budgets.
    if (ledger.hasLeader) return [];
    return needsBudgets(ledger) ? [furtherVariant(ledger, 'budgets', ledger.model)] : [];
  },
  start: ({ ledger }) => new BudgetedChecks(ledger, () => needsBudgets(ledger)),
  share: (search) =>
    needsBudgets(search.variant.ledger) && hasWorkLeft(search) ? shares.full : shares.paused,
  ends: ({ variant }) => variant.ledger.isFinal,
  // The budgets that are completed remain as the result.
  evict: (_, sliced) => ({ outcome: sliced.outcome(), state: 'abandoned' }),
};

/** Whether budgets are the best result to expect. */
function needsBudgets(ledger: CheckLedger): boolean {
  const { primary, options, oddDelay } = ledger;
  const variants = [primary, ledger.last('aging') ?? primary];
  // A mutant gets the budgets of its original.
  if (options.mutant !== undefined) return false;
  // The user's limit on states asks for `unknown`, and not for a smaller model.
  if (variants.some(isCutByStates)) return false;
  // The model is decided without budgets.
  if (ledger.hasAllRuns || ledger.isDecidedByAging) return false;
  // A bound on copies leaves retries unlimited, which a budget for their timer wouldn't.
  if (primary.timing === 'declared' && primary.isDecided) return false;
  // The climb has shown growth.
  if (variants.some(needsBound)) return true;
  if (!ledger.knows('growing list') || !primary.allowsHelpers) return false;
  // Zones have met a growing list, and no search in ticks can run, or none has come to a result.
  const isProving = variants.some(({ searches }) => searches.some(isAwaitedProver));
  return oddDelay !== undefined || !(isProving || primary.isDecided);
}

/** Whether the checks should go on, to find budgets that pass or to raise them. */
function hasWorkLeft(search: ScheduledSearch): boolean {
  const { ledger } = search.variant;
  const { untilPass, afterPass, whileIncomplete } = workLimits.budgets;
  const { ownWork = 0 } = search.status;
  const completed = search.fact('completed budgets');
  const callersMax = ledger.settings.workMax ?? Infinity;
  if (completed?.isPassing !== true) return ownWork < Math.min(untilPass, callersMax);
  const nextFits = (workMax: number) =>
    completed.nextWork < Math.min(workMax, callersMax) && ownWork < overrunFactor * workMax;
  if (nextFits(afterPass)) return true;
  const isMissed = (name: string) => !completed.reached().has(name);
  // Random runs have taken a transition that the budgets rule out, so a higher budget may show a bug.
  return nextFits(whileIncomplete) && [...ledger.reached.transitions].some(isMissed);
}
