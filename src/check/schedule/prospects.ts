/** Judges whether the provers of a variant can finish, or whether its result needs a bound. */
import type { ConfirmedGrowth } from '../../searches/growth.ts';
import { isHalfDone, workToOutlastDelay } from './estimates.ts';
import { mayProve } from './scheduled-search.ts';
import { workLimits } from './table.ts';
import type { Variant } from './variant.ts';

/** Whether the check waits for a search of this variant that may give a proof. */
export function hasProver({ searches }: Variant): boolean {
  return searches.some((search) => mayProve(search) && search.share?.isAwaited === true);
}

/** Whether the provers of a variant in ticks may still finish within the work that it may have. */
export function canFinish(variant: Variant): boolean {
  if (needsBound(variant)) return false;
  return variant.work < workMaxOf(variant) || variant.running.some(isHalfDone);
}

/**
 * The work after which the provers of a variant give up. A model that reads no clock only has a
 * limit if its ticks are too many, since its provers otherwise end with the memory.
 */
function workMaxOf(variant: Variant): number {
  const { check, timing } = variant;
  const growth = growthIn(variant);
  // A bound that the check may choose has its own limits.
  if (mayChooseBound(variant)) return Infinity;
  if (timing === 'aging' && growth !== undefined) return workLimits.attempt;
  if (check.hasNamedSearch || check.options.eventsMax !== undefined) return Infinity;
  if (hasTooManyTicks(variant)) return workLimits.attempt;
  if (timing === 'declared') return Infinity;
  if (timing === 'aging') return workLimits.prove;
  if (!variant.allowsHelpers) return Infinity;
  if (check.outlastsHorizon) return workLimits.attempt;
  return check.reached.hasLongWait ? workLimits.prove : Infinity;
}

/**
 * Whether a long delay gives a search in ticks far too many states. With `statesMax` or a
 * constraint, the user has limited these states already.
 */
function hasTooManyTicks({ check, first, allowsHelpers }: Variant): boolean {
  const { reached, options, model } = check;
  const isLimited = (options.statesMax ?? model.protocol.constraint) !== undefined;
  if (!reached.hasLongWait || isLimited || !allowsHelpers) return false;
  const hasManyZones = check.fact('zone count')?.isHigh === true;
  const isTooFar =
    reached.waitsLong && workToOutlastDelay(first!, reached.longestWait!.ticks) > workLimits.prove;
  return check.readsClock ? hasManyZones || isTooFar : hasManyZones && isTooFar;
}

/** Whether a search that stores every state can't finish a variant that other searches may join. */
export function isInfinite(variant: Variant): boolean {
  const { first, check } = variant;
  if (first === undefined || !variant.allowsHelpers) return false;
  const hasEverMoreMessages = check.fact('growth')?.growth.isOfMessages === true;
  return first.knows('unbounded messages') || hasEverMoreMessages || mayChooseBound(variant);
}

/**
 * The value that keeps growing in a variant, if random runs have confirmed that. A horizon ends most
 * growth. So with a horizon, growth only counts once an attempt to finish has failed, or budgets
 * promise a result for all time.
 */
export function growthIn({ check, timing, first }: Variant): ConfirmedGrowth | undefined {
  const hasFailed = first !== undefined && first.work >= workLimits.attempt && !isHalfDone(first);
  const isSurpassed = check.triesBudgets || check.isCoveredInBudgets;
  if (timing === 'horizon' && !hasFailed && !isSurpassed) return undefined;
  return check.fact('growth')?.growth;
}

/**
 * Whether something keeps growing in a variant, and the check may limit its runs by budgets or by a
 * bound. It may not for a mutant, which is checked within the bounds of its original.
 */
export function mayChooseBound(variant: Variant): boolean {
  const { options, isFurtherGrid, allowsHelpers } = variant;
  if (isFurtherGrid || !allowsHelpers || options.mutant !== undefined) return false;
  return growthIn(variant) !== undefined;
}

/**
 * Whether no prover of a variant is expected to finish, because something keeps growing. If only
 * the messages in flight grow, a prover that needn't store all their copies still gets its work.
 */
export function needsBound(variant: Variant): boolean {
  if (!mayChooseBound(variant)) return false;
  const copesWithCopies = variant.running.some(
    (search) =>
      search.row.stores === 'any number of copies' ||
      (search.row.stateCost && search.row.dropsObsolete && !search.knows('unbounded messages')),
  );
  const hasWorkLeft = variant.work < workLimits.prove;
  return !(growthIn(variant)!.isOfMessages && copesWithCopies && hasWorkLeft);
}

/**
 * Whether the user's `statesMax` has ended a search of a variant. The verdict is then `unknown`,
 * and no bound is offered. With `workMax`, that limit comes from Faultline and not from the user.
 */
export function isCutByStates({ searches, check }: Variant): boolean {
  return searches.some(({ limit }) => limit === 'statesMax') && !check.settings.workMax;
}

/** Few bugs need more than six terms or ballots, and fewer than three are not worth an offer. */
const roundCounts = { few: 3, many: 6 };

/** Whether a search has covered all runs of a variant for many terms, ballots or epochs. */
export function hasManyRounds({ check }: Variant): boolean {
  return (check.fact('completed rounds')?.count ?? 0) > roundCounts.many;
}

/**
 * Whether the search by rounds should end, and offer its completed rounds as a bound. It goes on for
 * as many rounds as are cheap.
 */
export function hasEnoughRounds(variant: Variant): boolean {
  const { check, options, searches } = variant;
  if (options.roundsMax !== undefined || check.settings.hasChosenBudgets === true) return false;
  const { status } = searches.find(({ row }) => row.stores === 'rounds')!;
  if ((check.fact('completed rounds')?.count ?? 0) <= roundCounts.few) return false;
  // If only messages pile up, the rounds may still end.
  const isEndless = mayChooseBound(variant) && !growthIn(variant)!.isOfMessages;
  const workMax = hasManyRounds(variant) ? workLimits.widen : workLimits.offer;
  return isEndless && (status.ownWork ?? 0) >= workMax;
}
