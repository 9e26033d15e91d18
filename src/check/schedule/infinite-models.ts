/**
 * The rules that several policies share about a model in which something keeps growing, such as a
 * counter or a queue.
 */
import type { ConfirmedGrowth } from '../../searches/growth.ts';
import type { CheckLedger } from './check-ledger.ts';
import { isHalfDone } from './estimates.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/**
 * The value that keeps growing in a version of the model (a variant), if random runs that try to
 * raise it (the climb) have confirmed the growth.
 */
export function growthIn({ ledger, timing, first }: Variant): ConfirmedGrowth | undefined {
  const isFarFromEnd =
    first !== undefined &&
    first.work >= workLimits.clocks.horizonBeforeGrowth &&
    !isHalfDone(first);
  // Stopping the clock at a time limit (the horizon) ends most growth. So for a search with a
  // horizon, growth is ignored until that search has run for a while and is still far from its end.
  // This rule changes the schedule of `check model-tests/designs/thresholds/backup-retention.js`.
  if (timing === 'horizon' && !isFarFromEnd) return undefined;
  return ledger.fact('growth')?.growth;
}

/**
 * Whether something keeps growing in a variant, and Faultline may limit its runs by budgets or by a
 * bound.
 */
export function mayChooseBound(variant: Variant): boolean {
  const { options, timing, ledger } = variant;
  if (growthIn(variant) === undefined || variant.isFurtherGrid || !variant.allowsHelpers)
    return false;
  // Faultline chooses no bound for a mutant, because a mutant is checked within the bound of the
  // original protocol.
  if (options.mutant !== undefined) return false;
  if (timing !== 'horizon') return true;
  // This search stops the clock at a time limit (the horizon), whereas the aging search covers all
  // time, and so gives the stronger result. So choose no bound here if the aging search is still
  // running, or already has a result within a bound.
  const aged = ledger.last('aging');
  return (
    aged === undefined || (aged.running.length === 0 && !aged.outcomes.some((one) => one.bound))
  );
}

/**
 * Whether budgets or a bound are the best result to expect from a variant, because no search is
 * likely to prove it.
 */
export function needsBound(variant: Variant): boolean {
  if (!mayChooseBound(variant)) return false;
  // If only the messages in flight grow, a search that needn't store all their copies may still
  // give a proof. So don't settle for a bound while such a search runs, unless it has taken too
  // long.
  const mayFinish = variant.running.some(
    (search) =>
      search.policy.stores === 'any number of copies' ||
      (search.policy.stateCost &&
        search.policy.dropsObsolete &&
        !search.knows('unbounded messages')),
  );
  const isEarly = variant.work < workLimits.provers.beforeBound;
  return !(growthIn(variant)!.isOfMessages && mayFinish && isEarly);
}

/**
 * Whether the result of a variant will rest on budgets or on a bound that Faultline has chosen,
 * unless it is unknown.
 */
export function endsAtBound(variant: Variant): boolean {
  return needsBound(variant) && !isCutByStates(variant);
}

/**
 * Whether the user's `statesMax` has ended a search of a variant. The verdict is then `unknown`,
 * even if a property holds within a bound that Faultline has chosen. If the caller sets `workMax`,
 * as `mutate` does, `statesMax` comes from that caller and not from the user, so the result is
 * false.
 */
export function isCutByStates({ searches, ledger }: Variant): boolean {
  return searches.some(({ limit }) => limit === 'statesMax') && !ledger.settings.workMax;
}

/**
 * Whether the check is still trying budgets of its own choice: looking for some within which the
 * properties hold, or raising them.
 */
export function triesBudgets({ searches }: CheckLedger): boolean {
  return searches.some(
    ({ name, state, share }) => name === 'budgets' && state === 'running' && share?.isAwaited,
  );
}

/**
 * Whether random runs (the climb) are still raising a value that may turn out to have a maximum, so
 * that the model may be finite after all.
 */
export function mayHaveCeiling(ledger: CheckLedger): boolean {
  const trend = ledger.fact('trend');
  if (trend === undefined || !(trend.isRising || trend.seeksCeiling)) return false;
  const highest = Math.abs(ledger.fact('likely growth')?.growth.most ?? Infinity);
  const counterMax = ledger.fact('comparisons')?.counterMax ?? 0;
  // The value may still have a maximum while it is at most twice the highest constant with which
  // the code compares a counter. A number that rises in large steps can overshoot the constant that
  // stops it. This rule changes the schedule of
  // `check model-tests/designs/thresholds/lock-escalation.js --fixed`.
  if (highest <= 2 * counterMax) return true;
  // A number can also be limited by another one, as when `done` only rises while `left` falls. The
  // check only waits to find that out if the caller wants the plain search's exact number of
  // states.
  const wantsCounts =
    ledger.primary.wantsPlainResult && !ledger.readsClock && !ledger.options.endsAtProof;
  return wantsCounts && (trend.isRising || ledger.work('endless') < workLimits.climb.forCeiling);
}
