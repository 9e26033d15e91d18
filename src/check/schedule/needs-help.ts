/**
 * Decides when other searches (helpers), such as the symbolic search, should join the plain
 * breadth-first search on the same model.
 */
import type { CheckLedger } from './check-ledger.ts';
import { bytesMaxOf, canVisitAll, isHalfDone, workAtEnd } from './estimates.ts';
import { growthIn, mayChooseBound } from './infinite-models.ts';
import type { ScheduledSearch } from './search-policy.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/**
 * While the plain search has fewer states than this, helpers start later: the model may be small
 * and only have slow steps.
 */
const smallStatesMax = 100_000;
/**
 * Helpers start once the caller has used this fraction of its time, such as the timeout of a test.
 */
const lateFraction = 1 / 3;
/**
 * A model only counts as too large if it is predicted to need this many times the available memory,
 * because the prediction from the states per depth is rough.
 */
const tooLargeFactor = 100;

/** Whether other searches should join the first search of a variant now. */
export function needsHelp(variant: Variant): boolean {
  const [plain, helper] = variant.searches;
  if (plain === undefined || !variant.allowsHelpers) return false;
  if (helper !== undefined) return true;
  // If something keeps growing, the plain search can't finish, so it needs help.
  // This rule changes the schedule of `check model-tests/designs/growing/election.ts`.
  if (mayChooseBound(variant)) return true;
  // If the plain search has found a loop that adds messages, it can't finish, so it needs help.
  // This rule changes the schedule of `check model-tests/designs/retries/slots.ts`.
  if (plain.knows('unbounded messages')) return true;
  // If random runs (the climb) have seen ever more messages in flight, the plain search can't
  // finish, so other searches should join it.
  if (variant.ledger.fact('growth')?.growth.isOfMessages === true) return true;
  // A search that covers all time by merging old timestamps (aging) gets no help just for being
  // slow: the searches that speed up a finite model, such as the symbolic search, don't support
  // aging. This rule changes the schedule of
  // `check model-tests/designs/durations/tikv-lease-ticks.js --fixed`.
  if (!variant.isPrimary) return false;
  // If a limit has ended the plain search within about a second of work, no helper starts: so low a
  // limit leaves no room for the tables of other searches. This rule changes the schedule in
  // `model-tests/searches/turns/every-caller.slow.test.ts`.
  if (plain.state !== 'running') return plain.work >= workLimits.plain.alone;
  // If the plain search may miss the caller's deadline, it needs help.
  // This rule changes the schedule in `model-tests/interfaces/stops.long.test.ts`.
  if (isLate(plain, lateFraction)) return true;
  return isSlow(plain);
}

/**
 * Whether the plain search has run alone for long enough to get helpers, and isn't expected to end
 * soon.
 */
function isSlow(plain: ScheduledSearch): boolean {
  const { alone, aloneUntilEnd, aloneIfWanted, aloneUntilEndIfWanted } = workLimits.plain;
  // A search with few states doesn't count as slow yet. Its time goes into the charts' steps, which
  // no helper speeds up. This rule changes the schedule of
  // `check model-tests/designs/thresholds/directory-offset-paging.js`.
  if (plain.status.states < smallStatesMax && plain.work < aloneUntilEnd) return false;
  if (!plain.variant.wantsPlainResult)
    return plain.work >= alone && workAtEnd(plain) >= aloneUntilEnd;
  // If the caller wants the plain search's result, that search has to finish anyway, so helpers
  // only join if it is expected to need very much work. Early estimates are far too high, so the
  // less work the search has done, the higher the estimate that it takes to start helpers.
  const tolerance = aloneUntilEndIfWanted / plain.work;
  return plain.work >= aloneIfWanted && workAtEnd(plain) >= tolerance * aloneUntilEndIfWanted;
}

/**
 * Whether the caller has used `fraction` of its time, such as a test's timeout, and the plain
 * search isn't half done.
 */
export function isLate(plain: ScheduledSearch, fraction: number): boolean {
  return (plain.variant.ledger.options.timeUsed?.() ?? 0) >= fraction && !isHalfDone(plain);
}

/** Whether the caller wants the result of the plain search, and that search may well finish. */
export function favorsPlain({ first, wantsPlainResult }: Variant): boolean {
  if (first?.state !== 'running' || !wantsPlainResult) return false;
  return canVisitAll(first) && !seemsTooLarge(first) && !isLate(first, lateFraction);
}

/**
 * Whether the model of a plain search seems infinite, or is predicted to have far more states than
 * fit into memory.
 */
export function seemsTooLarge(plain: ScheduledSearch): boolean {
  // A model that keeps growing is too large, whatever the estimate of its remaining states says.
  // This rule changes the schedule in `model-tests/specs/mutations.slow.test.ts`.
  if (seemsInfinite(plain)) return true;
  const { remaining: { min = 0 } = {}, bytes, distinct } = plain.progress;
  // An infinite estimate of the remaining states is ignored. It only means that the number of
  // states per depth still grows faster and faster.
  return min < Infinity && (min * bytes) / distinct > tooLargeFactor * bytesMaxOf(plain.variant);
}

/**
 * Whether a value keeps growing in the variant of a plain search, or that search has found a loop
 * that adds messages.
 */
export function seemsInfinite(plain: ScheduledSearch): boolean {
  return growthIn(plain.variant) !== undefined || plain.knows('unbounded messages');
}

/**
 * Whether the check has done so much work that a counterexample is welcome even if it isn't a
 * shortest one.
 */
export function wantsAnyCounterexample(ledger: CheckLedger): boolean {
  const canWait = favorsPlain(ledger.primary) && ledger.model.processes.length === 1;
  return ledger.work() >= (canWait ? workLimits.walks.lateStart : workLimits.walks.start);
}
