/** Decides when all searches of a variant end together: because it is settled, or because it gives up. */
import { bytesMaxOf, isAhead, isEndInSight, isHalfDone, levelsOf } from './estimates.ts';
import { mayChooseBound } from './infinite-models.ts';
import { needsHelp } from './needs-help.ts';
import type { CheckLedger } from './check-ledger.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/** Whether a variant is settled or gives up, so that its verdicts get no more work. */
export function isClosed(variant: Variant): boolean {
  return isSettled(variant) || givesUp(variant);
}

/** Whether a variant needs no more work, or has had all the work that the caller allows. */
export function isSettled(variant: Variant): boolean {
  return variant.ledger.isFinal || variant.isOver || exceedsCallersWork(variant);
}

/** Whether a variant has used up the caller's `workMax`. The work of a plain search that is wanted and can finish doesn't count. */
export function exceedsCallersWork(variant: Variant): boolean {
  const { first, ledger } = variant;
  const isWanted = variant.wantsPlainResult || !variant.isPrimary;
  const exemptWork = isWanted && !first?.knows('unbounded messages') ? (first?.work ?? 0) : 0;
  return variant.work - exemptWork >= (ledger.settings.workMax ?? Infinity) && needsHelp(variant);
}

/** Whether the searches of an undecided variant give up. The policy of its first search decides that. */
export function givesUp(variant: Variant): boolean {
  // A search is still shortening a counterexample, which must not be lost.
  if (variant.running.some(({ status }) => status.hasFinding)) return false;
  return variant.first!.policy.givesUpOn!(variant);
}

/**
 * Whether a variant has had its work, and no end is in sight.
 *
 * @param workMaxOf - Gives the work that the variant may have.
 */
export function hasHadItsWork(variant: Variant, workMaxOf: (variant: Variant) => number): boolean {
  const { first, running, work, ledger } = variant;
  if (first!.state === 'abandoned' && running.length === 0) return true;
  // The search with a bound has its own limits on work.
  if (mayChooseBound(variant)) return false;
  if (work < workLimits.clocks.unlikely) return false;
  // Giving up now would waste more work than it saves.
  if (running.some(isHalfDone)) return false;
  const workMax = workMaxOf(variant);
  if (work >= workMax) return true;
  // Each tick of a long wait is a level of the search, so the trend shows early that the search won't get through.
  return mayGiveUpEarly(variant) && ledger.reached.waitsLong && isWaitTooLong(variant, workMax);
}

/** Whether the plain search wouldn't get through the longest wait, even if its levels stopped growing now. */
function isWaitTooLong(variant: Variant, workMax: number): boolean {
  const { running, ledger } = variant;
  const plain = variant.first!;
  const levels = levelsOf(plain);
  const ticksLeft = Math.max(0, ledger.reached.longestWait!.ticks - levels.length);
  const statesPerTick = (levels.at(-1) ?? 0) - (levels.at(-2) ?? 0);
  const factor = 1 + (ticksLeft * statesPerTick) / plain.status.states;
  if (workMax < Infinity) return running.length === 1 && factor * plain.work > 2 * workMax;
  const fits = factor * plain.progress.bytes < bytesMaxOf(variant);
  const hasRival = !isAhead(plain) && isEndInSight(variant);
  return ledger.fact('zone count')?.isHigh === true && !fits && !hasRival;
}

/**
 * Whether a variant may give up before it has had its work. It may not if `statesMax` or a constraint limits its
 * search, or if an option has named that search.
 */
export function mayGiveUpEarly(variant: Variant): boolean {
  const { options, model } = variant.ledger;
  const isNamed = options.search === 'breadth-first' || !variant.allowsHelpers;
  return !isNamed && (options.statesMax ?? model.protocol.constraint) === undefined;
}

/** Whether a search in ticks would have millions of states, because the model has many zones and a long wait. */
export function hasTooManyTicks(ledger: CheckLedger): boolean {
  return ledger.fact('zone count')?.isHigh === true && ledger.reached.hasLongWait;
}
