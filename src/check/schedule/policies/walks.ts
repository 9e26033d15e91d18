/**
 * The policy of random walks. They prove nothing, but many bugs in the order of events lie just
 * beyond a low bound.
 */
import { showsWitness } from '../../../protocol/property-scopes.ts';
import { WalkSearch } from '../../../searches/walks/adapter.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { isEndInSight } from '../estimates.ts';
import { isSettledOrGivesUp } from '../giving-up.ts';
import { endsAtBound, needsBound, triesBudgets } from '../infinite-models.ts';
import { favorsPlain, wantsAnyCounterexample } from '../needs-help.ts';
import { variantsNeedingHelp } from '../provers.ts';
import { mayProve, shares, type SearchPolicy } from '../search-policy.ts';
import type { Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';

/**
 * The weight of the walks' share of the work while no prover is likely to finish, so that a bug is
 * the only result to hope for.
 */
const weightWithoutHope = 0.25;
/**
 * If limits have ended all provers, random walks go on until their work is the variant's work
 * divided by this number.
 */
const lastResortParts = 10;

/**
 * Walks join a plain search that needs help, once the check has taken some time or no proof is
 * expected.
 */
export const walksPolicy: SearchPolicy = {
  name: 'walks',
  proves: 'nothing',
  decides: () => true,
  dueOn: (ledger) =>
    variantsNeedingHelp(ledger).filter(
      (variant) =>
        variant.isPrimary &&
        (variant.running.length === 0 || needsBound(variant) || wantsAnyCounterexample(ledger)),
    ),
  start: (variant) => {
    const { ledger } = variant;
    // Until the check has run for long, walks skip the `reachable` properties, because other
    // searches find shorter witnesses.
    const isWalked = (name: string) =>
      ledger.work() >= workLimits.long || !showsWitness(ledger.model.properties[name]!.kind);
    const open = () => variant.open.filter(isWalked);
    return new WalkSearch(variant.model, open, ledger.reached);
  },
  share: ({ variant, status }) => {
    // While the walks are shortening a counterexample, they get a full share.
    if (status.hasFinding === true) return shares.full;
    // If the result will rest on budgets or a bound, the check waits until the walks have looked
    // beyond that limit. This rule changes the schedule of
    // `check model-tests/designs/growing/election.ts`.
    if (endsAtBound(variant))
      return (status.ownWork ?? 0) < workBeyondBound(variant.ledger) ? shares.full : shares.paused;
    // If no prover is left, only the walks can still find a bug, so the check waits for them.
    // This rule changes the schedule in `src/check/plan.long.test.ts`.
    if (areLastResort(variant)) return shares.full;
    // If a prover will probably finish, the walks only run in the background.
    if (favorsPlain(variant) || isEndInSight(variant)) return shares.background;
    return { weight: weightWithoutHope, isAwaited: false };
  },
  ends: ({ variant, status, work }) => {
    if (isSettledOrGivesUp(variant)) return true;
    if (status.hasFinding === true || endsAtBound(variant)) return false;
    return areLastResort(variant) && work >= variant.work / lastResortParts;
  },
};

/**
 * Whether every prover of a variant has ended without a decision, usually at one of the caller's
 * limits.
 */
function areLastResort(variant: Variant): boolean {
  return !variant.searches.some(mayProve);
}

/** The work that walks get in a model whose result rests on budgets or on a bound. */
function workBeyondBound(ledger: CheckLedger): number {
  const hasBudgets = triesBudgets(ledger) || ledger.isCoveredInBudgets;
  return workLimits.walks[hasBudgets ? 'beyondBudgets' : 'beyondBound'];
}
