/** Decides when the plain search needs help. A helper is a search that joins it on the same variant, such as covering. */
import type { CheckLedger } from './check-ledger.ts';
import { bytesMaxOf, canVisitAll, isHalfDone, workAtEnd } from './estimates.ts';
import { growthIn, mayChooseBound } from './infinite-models.ts';
import type { ScheduledSearch } from './search-policy.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/** With fewer states than this, the model may be small and only have slow steps, so helpers wait longer. */
const smallStatesMax = 100_000;
/** Helpers start once the caller has used this fraction of its time, such as the timeout of a test. */
const lateFraction = 1 / 3;
/** The trend of the levels is rough, so a model only seems too large if it is predicted to need this many times the memory. */
const tooLargeFactor = 100;

/** Whether other searches should join the first search of a variant now. */
export function needsHelp(variant: Variant): boolean {
  const [plain, helper] = variant.searches;
  if (plain === undefined || !variant.allowsHelpers) return false;
  if (helper !== undefined) return true;
  // Something keeps growing, so the plain search can't finish.
  if (mayChooseBound(variant)) return true;
  // The plain search has found a loop that adds messages.
  if (plain.knows('unbounded messages')) return true;
  // The climb has seen ever more messages in flight.
  if (variant.ledger.fact('growth')?.growth.isOfMessages === true) return true;
  // The helpers for a finite model can't let stored times age.
  if (!variant.isPrimary) return false;
  // If a limit has ended the plain search in its first second, there is no room for the tables of other searches.
  if (plain.state !== 'running') return plain.work >= workLimits.plain.alone;
  // The plain search may miss the caller's deadline.
  if (isLate(plain, lateFraction)) return true;
  return isSlow(plain);
}

/** Whether the plain search has had its time alone, and isn't expected to end soon. */
function isSlow(plain: ScheduledSearch): boolean {
  const { alone, aloneUntilEnd, aloneIfWanted, aloneUntilEndIfWanted } = workLimits.plain;
  // No helper makes the steps of a chart faster.
  if (plain.status.states < smallStatesMax && plain.work < aloneUntilEnd) return false;
  if (!plain.variant.wantsPlainResult)
    return plain.work >= alone && workAtEnd(plain) >= aloneUntilEnd;
  // Early estimates are far too high, and help only slows down a search that has to finish anyway.
  const tolerance = aloneUntilEndIfWanted / plain.work;
  return plain.work >= aloneIfWanted && workAtEnd(plain) >= tolerance * aloneUntilEndIfWanted;
}

/** Whether the caller has used this fraction of its time, and the plain search isn't half done. */
export function isLate(plain: ScheduledSearch, fraction: number): boolean {
  return (plain.variant.ledger.options.timeUsed?.() ?? 0) >= fraction && !isHalfDone(plain);
}

/** Whether the caller wants the result of the plain search, and that search may well finish. */
export function favorsPlain({ first, wantsPlainResult }: Variant): boolean {
  if (first?.state !== 'running' || !wantsPlainResult) return false;
  return canVisitAll(first) && !seemsTooLarge(first) && !isLate(first, lateFraction);
}

/** Whether the model of a plain search seems infinite, or the trend of its levels predicts far more states than fit into memory. */
export function seemsTooLarge(plain: ScheduledSearch): boolean {
  if (seemsInfinite(plain)) return true;
  const { remaining: { min = 0 } = {}, bytes, distinct } = plain.progress;
  // The trend is infinite while the levels grow faster and faster, which says little.
  return min < Infinity && (min * bytes) / distinct > tooLargeFactor * bytesMaxOf(plain.variant);
}

/** Whether a value keeps growing in the variant of a plain search, or that search has found a loop that adds messages. */
export function seemsInfinite(plain: ScheduledSearch): boolean {
  return growthIn(plain.variant) !== undefined || plain.knows('unbounded messages');
}

/** Whether the check has done so much work that a counterexample is welcome even if it isn't a shortest one. */
export function wantsAnyCounterexample(ledger: CheckLedger): boolean {
  const canWait = favorsPlain(ledger.primary) && ledger.model.processes.length === 1;
  return ledger.work() >= (canWait ? workLimits.walks.lateStart : workLimits.walks.start);
}
