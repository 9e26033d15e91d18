/** What to expect of a variant: that its plain search finishes alone, that it needs help or a bound, or that it gives up. */
import { modesIn, takesTurns } from '../../searches/modes.ts';
import {
  claims,
  longWork,
  type Account,
  type CheckLedger,
  type WorkClaim,
  type Variant,
} from './accounts.ts';
import { hasWorkLeft } from './grids.ts';
import { claimByChance, isAhead, isEndInSight, isNearEnd, statesMinOf, workAtEnd } from './race.ts';

/**
 * The work for which the plain search runs alone: `work`, or up to `workMax` if its end is in sight. It gets more if
 * the caller has asked for its result.
 */
export const alone = {
  usual: { work: 1_000_000, workMax: 3_000_000 },
  asked: { work: 4_000_000, workMax: 40_000_000 },
};
/** With fewer states than this, the model may be small and only have slow steps, so helpers wait longer. */
const smallStatesMax = 100_000;
/** The share of the caller's time after which the other searches start. */
const lateShare = 1 / 3;
/**
 * The work after which a variant with clocks gives up, unless its end is in sight. `slight` applies if it has little
 * hope.
 */
const budgets = { usual: 2 * longWork, slight: 3_000_000 };
/**
 * Aging and the default horizon run side by side. The share of the one that is less likely to give the result is
 * multiplied by this.
 */
const secondShare = 0.25;

/** The claim of a search that may decide the open properties of its variant. */
export function claimOfProver(own: Account): WorkClaim | undefined {
  const { variant } = own;
  if (isSettled(variant) || isOutOfReach(variant)) return undefined;
  const byChance = claimByChance(own);
  if (byChance === claims.lead) return byChance;
  if (needsBound(variant) || isBesideBudgets(variant)) return claims.beside;
  const { share } = isFavored(variant)
    ? claims[own === variant.first ? 'favorite' : 'behind']
    : byChance;
  const { ledger, timing } = variant;
  const isSecond = outlastsHorizon(ledger)
    ? timing === 'horizon'
    : timing === 'aging' && ledger.options.agesFirst !== true;
  return { share: isSecond ? secondShare * share : share, isAwaited: true };
}

/** Whether a search up to the default horizon is only a second opinion, because budgets cover more time. */
function isBesideBudgets({ timing, ledger }: Variant): boolean {
  const hasBudgets = triesBudgets(ledger) || passesInBudgets(ledger);
  return timing === 'horizon' && hasBudgets && ledger.fact('growth') !== undefined;
}

/** Whether a variant needs no more work, or has had all the work that the caller allows. */
export function isSettled(variant: Variant): boolean {
  return variant.ledger.isFinal || variant.isOver || isSpent(variant);
}

/**
 * Whether a variant has used up the caller's `workMax`. The work of a plain search that was asked for and can finish
 * doesn't count.
 */
export function isSpent(variant: Variant): boolean {
  const { first, isAsked, isTicks, work, ledger } = variant;
  const isExempt = (isAsked || !isTicks) && !first?.standing.hasRepeats;
  const spent = work - (isExempt ? (first?.work ?? 0) : 0);
  return spent >= (ledger.settings.workMax ?? Infinity) && needsHelp(variant);
}

/** Whether the options allow other searches to join the first search of a variant. */
export function mayShare({ options, model, isTicks, ledger }: Variant): boolean {
  if (isTicks ? ledger.settings.first?.isNamed : model.clocks?.ages === undefined) return false;
  const modes = ['auto', ...modesIn(options)] as const;
  return options.search !== 'breadth-first' && takesTurns(modes, model.protocol);
}

/** Whether other searches should join the first search of a variant now. */
export function needsHelp(variant: Variant): boolean {
  const [plain, helper] = variant.accounts;
  if (plain === undefined || !mayShare(variant)) return false;
  if (helper !== undefined || choosesBound(variant) || plain.standing.hasRepeats) return true;
  if (variant.ledger.fact('growth')?.isOfMessages === true) return true;
  if (!variant.isTicks) return false;
  // If a limit has ended the plain search in its first second, there is no room for the tables of other searches.
  if (plain.state !== 'running') return plain.work >= alone.usual.work;
  if (isLate(plain, lateShare)) return true;
  const { work, workMax } = alone[variant.isAsked ? 'asked' : 'usual'];
  const isSmall = plain.standing.states < smallStatesMax && plain.work < alone.usual.workMax;
  // Early estimates are far too high, and help only slows down a search that has to finish anyway.
  const tolerance = variant.isAsked ? workMax / plain.work : 1;
  return plain.work >= work && !isSmall && workAtEnd(plain) >= tolerance * workMax;
}

/** The variants on which a helper may start now. */
export function helpedVariants(ledger: CheckLedger): readonly Variant[] {
  if ((ledger.oddDelay ?? ledger.stop) !== undefined || ledger.hasLeader) return [];
  const some = new Set([ledger.ticks, ledger.last('aging') ?? [], ledger.variants.at(-1)!].flat());
  return [...some].filter(
    (one) => one.why === undefined && needsHelp(one) && !isSettled(one) && !isOutOfReach(one),
  );
}

/** Whether the caller has used this share of its time, and the plain search isn't half done. */
export function isLate(plain: Account, share: number): boolean {
  return (plain.variant.ledger.options.timeUsed?.() ?? 0) >= share && !isNearEnd(plain);
}

/** Whether the caller has asked for the plain search, and it may well finish. */
export function isFavored({ first, isAsked }: Variant): boolean {
  if (first?.state !== 'running' || !isAsked) return false;
  return canVisitAll(first) && !seemsTooLarge(first) && !isLate(first, lateShare);
}

/** The caller's limit on memory, or else 32 GiB. */
export function bytesMaxOf({ options }: Variant): number {
  return options.bytesMax ?? 2 ** 35;
}

/** False if the states of the plain search are proved to be infinitely many, or too many for the memory. */
export function canVisitAll({ standing, variant }: Account): boolean {
  const bytes = (standing.stateBytes ?? 0) * statesMinOf(variant);
  return standing.hasRepeats !== true && bytes <= bytesMaxOf(variant);
}

/**
 * Whether something keeps growing, or the trend of the breadth-first levels predicts 100 times more states than fit
 * into memory.
 */
export function seemsTooLarge({ standing, progress, variant }: Account): boolean {
  if (growthIn(variant) ?? standing.hasRepeats) return true;
  const { remaining: { min = 0 } = {}, bytes, distinct } = progress;
  // The trend is infinite while the levels grow faster and faster, which says little.
  return min < Infinity && (min * bytes) / distinct > 100 * bytesMaxOf(variant);
}

/**
 * The value that keeps growing in a variant, if any. A horizon ends most growth, so a search up to a horizon first gets
 * some work before the growth counts.
 */
export function growthIn({ ledger, timing, first }: Variant) {
  const isFar = first !== undefined && first.work >= budgets.slight / 2 && !isNearEnd(first);
  return timing === 'horizon' && !isFar ? undefined : ledger.fact('growth');
}

/**
 * Whether something keeps growing in a variant, so that Faultline chooses a bound on its runs. A mutant gets the bound
 * of its original instead.
 */
export function choosesBound(variant: Variant): boolean {
  const { options, isRung, timing, ledger } = variant;
  if (!growthIn(variant) || options.mutant !== undefined || isRung || !mayShare(variant))
    return false;
  const { running = [], outcomes = [] } = ledger.last('aging') ?? {};
  return timing !== 'horizon' || (running.length === 0 && !outcomes.some(({ bound }) => bound));
}

/** Whether a bound is the best result to expect. If only messages grow, a search that needn't store all their copies goes first. */
export function needsBound(variant: Variant): boolean {
  if (!choosesBound(variant)) return false;
  const mayFinish = variant.running.some(
    ({ attempt, standing }) =>
      attempt.stores === 'piles' ||
      (attempt.stateCost && attempt.dropsObsolete && !standing.hasRepeats),
  );
  return !(growthIn(variant)!.isOfMessages && mayFinish && variant.work < budgets.usual);
}

/**
 * Whether the user's limit on states has ended a search, so that no bound that Faultline chooses may pass. A caller that
 * sets `workMax`, such as `mutate`, has chosen that limit itself.
 */
export function isCutByStates({ accounts, ledger }: Variant): boolean {
  return accounts.some(({ limit }) => limit === 'statesMax') && !ledger.settings.workMax;
}

/** Whether the check is still looking for budgets that pass, or raises them. */
export function triesBudgets({ accounts }: CheckLedger): boolean {
  return accounts.some(
    ({ name, state, claim }) => name === 'budgets' && state === 'running' && claim?.isAwaited,
  );
}

/** Whether every open property holds within the budgets that the check has chosen. */
export function passesInBudgets(ledger: CheckLedger): boolean {
  return ledger.fact('budgeted')?.isPassing === true;
}

/** Whether the default horizon can't pass, because some wait is longer. */
export function outlastsHorizon({ readsClock, reached, ticks }: CheckLedger): boolean {
  return readsClock && (reached.longestWait?.ticks ?? 0) >= ticks.model.time.horizon!;
}

/** Whether a variant should give up: it has used its budget of work, and no end is in sight. */
export function isOutOfReach(variant: Variant): boolean {
  const { first, running, work, ledger } = variant;
  if (running.some(({ standing }) => standing.hasFinding)) return false;
  if (variant.isRung) return !hasWorkLeft(variant);
  if (variant.timing === 'horizon' && isOutdone(variant)) return true;
  if (first!.state === 'left' && running.length === 0) return true;
  if (choosesBound(variant) || work < budgets.slight || running.some(isNearEnd)) return false;
  const budget = budgetOf(variant);
  if (work >= budget) return true;
  return mayGiveUpEarly(variant) && ledger.reached.waitsLong && isWaitTooLong(variant, budget);
}

/** Whether a search wouldn't get through the longest wait, even if its levels stopped growing now. */
function isWaitTooLong(variant: Variant, budget: number): boolean {
  const { first, running, ledger } = variant;
  const { states, statesBefore: levels = [] } = first!.standing;
  const ticksLeft = Math.max(0, ledger.reached.longestWait!.ticks - levels.length);
  const factor = 1 + (ticksLeft * ((levels.at(-1) ?? 0) - (levels.at(-2) ?? 0))) / states;
  if (budget < Infinity) return running.length === 1 && factor * first!.work > 2 * budget;
  const fits = factor * first!.progress.bytes < bytesMaxOf(variant);
  const hasRival = !isAhead(first!) && isEndInSight(variant);
  return ledger.fact('hasManyZones') === true && !fits && !hasRival;
}

/**
 * Whether the search up to the default horizon adds nothing: either aging gives the result, or the horizon is too short
 * to pass and zones have covered the short runs.
 */
function isOutdone(variant: Variant): boolean {
  const { ledger, running } = variant;
  if (ledger.options.agesFirst === true && ledger.isAged) return true;
  if (!outlastsHorizon(ledger) || !mayGiveUpEarly(variant) || running.some(isNearEnd)) return false;
  return ledger.passingScopes?.every(({ grid }) => grid === undefined) === true;
}

/**
 * Whether a variant may give up before its budget is used. It may not if `statesMax` or a constraint limits its search,
 * or if an option has named that search.
 */
function mayGiveUpEarly(variant: Variant): boolean {
  const { options, model } = variant.ledger;
  const isNamed = options.search === 'breadth-first' || !mayShare(variant);
  return !isNamed && (options.statesMax ?? model.protocol.constraint) === undefined;
}

function budgetOf(variant: Variant): number {
  if (variant.timing === 'declared') return Infinity;
  return variant.timing === 'aging' ? budgetOfAging(variant) : budgetOfHorizon(variant);
}

/** Whether a search in ticks would have millions of states, because there are many zones and a long wait. */
function isVast(ledger: CheckLedger): boolean {
  return ledger.fact('hasManyZones') === true && ledger.reached.hasLongWait;
}

function budgetOfAging(variant: Variant): number {
  const { ledger, running } = variant;
  const growth = growthIn(variant);
  const { agesFirst, search, eventsMax } = ledger.options;
  if (growth && (!growth.isOfMessages || running.length === 1)) return 0;
  if (agesFirst && (search === 'breadth-first' || eventsMax !== undefined)) return Infinity;
  return budgets[isVast(ledger) && mayGiveUpEarly(variant) ? 'slight' : 'usual'];
}

function budgetOfHorizon(variant: Variant): number {
  const { ledger } = variant;
  const growth = growthIn(variant);
  const { checkpoint, workers, statesMax } = ledger.options;
  // These options only matter if the search up to the horizon goes on.
  if (ledger.last('aging')?.isDecided === true)
    return (checkpoint ?? workers ?? statesMax) === undefined ? budgets.usual : Infinity;
  if (!mayShare(variant)) return Infinity;
  // No horizon is long enough to dismiss a livelock.
  const cannotPass = outlastsHorizon(ledger) || ledger.fact('hasOnlyLivelocks') === true;
  if (cannotPass || isVast(ledger) || growth?.isOfMessages === false) return budgets.slight;
  if (!growth && !ledger.reached.hasLongWait) return Infinity;
  return isEndInSight(variant) ? budgets.usual : longWork;
}
