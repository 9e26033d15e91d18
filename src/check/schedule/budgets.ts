/**
 * Schedules the checks with budgets that Faultline chooses if something keeps growing. `budgeted-checks.ts` runs them.
 * See ADR 40.
 */
import { claims, mayProve, type Account, type Attempt, type CheckLedger } from './accounts.ts';
import { BudgetedChecks } from './budgeted-checks.ts';
import { isCutByStates, mayShare, needsBound } from './outlook.ts';
import { furtherVariant } from './variants.ts';

/** The work that all checks with chosen budgets get together. */
const workMax = {
  /** Until some budgets pass. */
  failing: 10_000_000,
  /** While longer runs are known to take transitions that no run within the budgets takes. */
  lacking: 5_000_000,
  /** To raise budgets that pass. */
  passing: 2_000_000,
};

/** Checks the model with budgets of 1, 2, 3 and so on for the fewest sources that stop the growth. */
export const budgetsAttempt: Attempt = {
  name: 'budgets',
  proves: 'within a bound',
  decides: () => true,
  dueOn: (ledger, own) => {
    const isFree = own.length === 0 && !ledger.hasLeader && ledger.stop === undefined;
    const isDue = isFree && !ledger.isFinal && needsBudgets(ledger);
    return isDue ? [furtherVariant(ledger, 'budgets', ledger.model)] : [];
  },
  claim: (own) => {
    const { ledger } = own.variant;
    if (ledger.isFinal) return undefined;
    return needsBudgets(ledger) && hasWorkLeft(own) ? claims.favorite : claims.resting;
  },
  start: ({ ledger }) => new BudgetedChecks(ledger, () => needsBudgets(ledger)),
};

/**
 * Whether budgets are the best result to expect: the climb has shown growth, or zones have met a growing list and no
 * other search has come to a result.
 */
function needsBudgets(ledger: CheckLedger): boolean {
  const { ticks, options, oddDelay } = ledger;
  const variants = [ticks, ledger.last('aging') ?? ticks];
  if (options.mutant !== undefined || variants.some(isCutByStates)) return false;
  if (ledger.hasAllRuns || ledger.isAged) return false;
  // A bound on copies leaves retries unlimited, which a budget for their timer wouldn't.
  if (ticks.timing === 'declared' && ticks.isDecided) return false;
  if (variants.some(needsBound)) return true;
  const isSearching = variants.some(({ accounts }) =>
    accounts.some((one) => mayProve(one) && one.claim?.isAwaited === true),
  );
  const hasList = ledger.fact('growingList') !== undefined && mayShare(ticks);
  return hasList && (oddDelay !== undefined || !(isSearching || ticks.isDecided));
}

function hasWorkLeft({ standing, variant: { ledger } }: Account): boolean {
  const { budgeted, ownWork = 0 } = standing;
  const callerMax = ledger.settings.workMax ?? Infinity;
  if (budgeted?.isPassing !== true) return ownWork < Math.min(workMax.failing, callerMax);
  const fits = (max: number) =>
    budgeted.nextWork < Math.min(max, callerMax) && ownWork < overrunFactor * max;
  if (fits(workMax.passing)) return true;
  const lacks = (name: string) => !budgeted.reached().has(name);
  return fits(workMax.lacking) && [...ledger.reached.transitions].some(lacks);
}

/** A check that was expected to fit may take this much more work before it is given up. */
const overrunFactor = 1.3;
