/**
 * Decides when all searches of a variant end together: because the variant needs no more work, or
 * because further work is unlikely to give a result.
 */
import { bytesMaxOf, isAhead, isEndInSight, isHalfDone, levelsOf } from './estimates.ts';
import { mayChooseBound } from './infinite-models.ts';
import { needsHelp } from './needs-help.ts';
import type { CheckLedger } from './check-ledger.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './work-limits.ts';

/**
 * Whether the searches of a variant should stop working on its verdicts: they are done, out of
 * work, or giving up.
 */
export function isSettledOrGivesUp(variant: Variant): boolean {
  return isSettled(variant) || givesUp(variant);
}

/** Whether a variant needs no more work, or has had all the work that the caller allows. */
export function isSettled(variant: Variant): boolean {
  return variant.ledger.isFinal || variant.isOver || exceedsCallersWork(variant);
}

/**
 * Whether a variant has used up the caller's `workMax`. The work of the plain search is exempt if
 * the caller wants its result, and it isn't known to have unbounded messages.
 */
export function exceedsCallersWork(variant: Variant): boolean {
  const { first, ledger } = variant;
  const isWanted = variant.wantsPlainResult || !variant.isPrimary;
  const exemptWork = isWanted && !first?.knows('unbounded messages') ? (first?.work ?? 0) : 0;
  return variant.work - exemptWork >= (ledger.settings.workMax ?? Infinity) && needsHelp(variant);
}

/**
 * Whether the searches of an undecided variant give up. The policy of its first search decides
 * that.
 */
export function givesUp(variant: Variant): boolean {
  // No variant gives up while one of its searches is shortening a counterexample, which would be
  // lost.
  if (variant.running.some(({ status }) => status.hasFinding)) return false;
  return variant.first!.policy.givesUpOn!(variant);
}

/**
 * Whether the searches of a variant should give up, because they have used up their work and none
 * is half done.
 *
 * @param workMaxOf - Gives the work that the variant may have.
 */
export function hasHadItsWork(variant: Variant, workMaxOf: (variant: Variant) => number): boolean {
  const { first, running, work, ledger } = variant;
  if (first!.state === 'abandoned' && running.length === 0) return true;
  // If the model keeps growing and Faultline may bound the length of its runs, don't give up here.
  // Giving up ends all searches of this variant, including the one within that bound, which has its
  // own limits on work.
  if (mayChooseBound(variant)) return false;
  // Even a variant with little hope of a result gets some work, in which it may find a bug. This
  // rule changes the schedule of
  // `check model-tests/designs/thresholds/session-denylist-eviction.js`.
  if (work < workLimits.clocks.unlikely) return false;
  // If a search is half done, the variant goes on, because giving up now would waste more work than
  // it saves. This rule changes the schedule in
  // `model-tests/searches/turns/giving-up.slow.test.ts`.
  if (running.some(isHalfDone)) return false;
  const workMax = workMaxOf(variant);
  if (work >= workMax) return true;
  // A variant may give up early if the model has a very long delay. Each tick of that delay adds a
  // level to the breadth-first search, so it is soon clear whether the search can reach the delay's
  // end.
  return mayGiveUpEarly(variant) && ledger.reached.waitsLong && isWaitTooLong(variant, workMax);
}

/**
 * Whether the plain search would run out of work or memory before the model's longest delay has
 * passed, even if each further tick added no more states than the last one.
 */
function isWaitTooLong(variant: Variant, workMax: number): boolean {
  const { running, ledger } = variant;
  const plain = variant.first!;
  const levels = levelsOf(plain);
  const ticksLeft = Math.max(0, ledger.reached.longestWait!.ticks - levels.length);
  const statesPerTick = (levels.at(-1) ?? 0) - (levels.at(-2) ?? 0);
  const factor = 1 + (ticksLeft * statesPerTick) / plain.status.states;
  // With a limit on work, the plain search gives up if it runs alone, and would need over twice
  // that limit to get past the model's longest delay. This rule changes the schedule in
  // `model-tests/searches/zones/undecided.long.test.ts`.
  if (workMax < Infinity) return running.length === 1 && factor * plain.work > 2 * workMax;
  const fits = factor * plain.progress.bytes < bytesMaxOf(variant);
  const hasRival = !isAhead(plain) && isEndInSight(variant);
  return ledger.fact('zone count')?.isHigh === true && !fits && !hasRival;
}

/**
 * Whether the searches of a variant may give up before they reach their limit on work. They may not
 * if `statesMax` or a constraint limits them, or if an option has asked for a particular search.
 */
export function mayGiveUpEarly(variant: Variant): boolean {
  const { options, model } = variant.ledger;
  const isNamed = options.search === 'breadth-first' || !variant.allowsHelpers;
  return !isNamed && (options.statesMax ?? model.protocol.constraint) === undefined;
}

/**
 * Whether a search in ticks would have millions of states, because the model has many zones and a
 * delay of many ticks.
 */
export function hasTooManyTicks(ledger: CheckLedger): boolean {
  return ledger.fact('zone count')?.isHigh === true && ledger.reached.hasLongWait;
}
