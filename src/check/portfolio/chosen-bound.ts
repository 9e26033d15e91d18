/** When a model that keeps growing ends at a bound that Faultline chooses, and when that bound may pass: see ADR 31. */
import type { ConfirmedGrowth } from '../../climb/climb.ts';
import { growthOf, setsWithEqualItems, type Growth } from '../../coverage/growth.ts';
import { leastBound } from '../ledger.ts';
import { modesIn, takesTurns } from '../search-modes.ts';
import { isCutShort, type SearchOutcome } from '../search.ts';
import { ownWorkOf } from '../searches/work.ts';
import { isUnviolated, portfolioOf, type Member, type Portfolio } from './portfolio.ts';
import { longWork } from './shares.ts';

/** The work for raising a bound that has passed long ago, that passes, that doesn't pass, and that is about to pass. */
const raisingWork = { ample: 500_000, passing: 3_000_000, short: 5_000_000, near: 20_000_000 };
/** A bound has passed long ago at this multiple of the lowest one that passes. */
const ampleFactor = 3;
/** No bound is tried that seems to have more states than this. They take about 500 MiB. */
const statesMax = 8_000_000;

/** Whether other searches may join the first one. */
export function mayShare({ options, model, check, timing }: Portfolio): boolean {
  if (timing.isFurther ? model.clocks?.ages === undefined : check.settings.named) return false;
  return (
    options.search !== 'breadth-first' && takesTurns(['auto', ...modesIn(options)], model.protocol)
  );
}

/** Whether a portfolio has shown growth, and answers that with a bound. A mutant gets the bound of its original instead. */
export function choosesBound(portfolio: Portfolio): boolean {
  const { growth, options, timing, check } = portfolio;
  if (growth === undefined || options.mutant !== undefined || !mayShare(portfolio)) return false;
  if (timing.name !== 'horizon') return timing.name !== 'grid';
  const { isOpen, outcome } = portfolioOf(check, 'aging')!;
  return !isOpen && outcome?.bound === undefined;
}

/** Whether a bound is the best result to expect. If only messages grow, a search that needn't store all their copies goes first. */
export function needsBound(portfolio: Portfolio): boolean {
  if (!choosesBound(portfolio)) return false;
  const reduced = portfolio.member('reduced');
  const isFinite = reduced !== undefined && reduced.standing.hasRepeats !== true;
  const mayProve = isFinite || (portfolio.member('covering') ?? portfolio.member('bounded'));
  return !(portfolio.growth!.isOfMessages && mayProve && portfolio.work < 2 * longWork);
}

/** Whether the bound on runs is as high as it will get. A test's timeout has no say, because a lower bound could hide a bug. */
export function hasFinalBound({ portfolio, standing, search }: Member): boolean {
  if (search === undefined) return true;
  const [{ check, options, open }, work] = [portfolio, ownWorkOf(search)];
  if (standing.completed === undefined) return work >= raisingWork.short;
  if (portfolio.climb?.hasOnlyLivelocks && work >= raisingWork.passing) return true;
  const { bound, factor, outcome, work: workAtBound } = standing.completed;
  const least = leastBound(bound.counts, portfolio.reached.longestWait);
  const states = Math.max(standing.states, bound.states * factor);
  const exceeds = (workMax: number) => workAtBound * factor >= workMax || work >= 1.3 * workMax;
  const hasHorizon =
    isUnviolated(portfolioOf(check, 'horizon')?.decided) && !outlastsHorizon(portfolio);
  const isOpen = outcome.properties.some(
    ({ name, verdict }) => verdict === 'unknown' && open.includes(name),
  );
  if ((bound.max < least || isOpen) && !hasHorizon) {
    const isNear = Math.max(bound.max + 1, 1.2 * bound.max) >= least && states < statesMax;
    return work >= raisingWork.short && (!isNear || exceeds(raisingWork.near));
  }
  // A caller that limits the work has chosen the limit on states itself.
  if (check.settings.workMax && states >= (options.statesMax ?? Infinity)) return true;
  return exceeds(raisingWork[hasHorizon || bound.max >= ampleFactor * least ? 'ample' : 'passing']);
}

/** Whether random walks have done their part for a bound. Many bugs of order lie just beyond a low one. */
export function hasWalkedEnough({ portfolio, search }: Member): boolean {
  const { bound } = runBoundOf(portfolio)?.standing.completed ?? {};
  const isLow =
    bound === undefined || bound.max < 2 * leastBound(bound.counts, portfolio.reached.longestWait);
  return needsBound(portfolio) && ownWorkOf(search) >= raisingWork[isLow ? 'passing' : 'ample'];
}

/** Whether the default horizon can't pass, because some wait is longer. */
export function outlastsHorizon({ check, reached }: Portfolio): boolean {
  const horizon = portfolioOf(check, 'horizon')?.model.time.horizon ?? Infinity;
  return (reached.longestWait?.ticks ?? 0) >= horizon;
}

/** Whether a portfolio that keeps growing has done enough. */
export function endsAtBound(portfolio: Portfolio): boolean {
  if (runBoundOf(portfolio) === undefined || !needsBound(portfolio)) return false;
  const isBusy = (one: Member) =>
    one.standing.hasFinding === true || one.kind.isDone?.(one) === false;
  return portfolio.climb!.isDone && !portfolio.running.some(isBusy);
}

/** The member that raises the bound, also after it has left. */
export function runBoundOf({ members }: Portfolio): Member | undefined {
  return members.find(({ kind }) => kind.name === 'cheapest');
}

/** Whether the best result to expect is a bound that is too short to pass. */
export function hasShortBound(portfolio: Portfolio): boolean {
  const { bound } = runBoundOf(portfolio)?.standing.completed ?? {};
  return (
    needsBound(portfolio) &&
    bound !== undefined &&
    bound.max < leastBound(bound.counts, portfolio.reached.longestWait)
  );
}

/** Adds the doubt that some transitions were only taken beyond a chosen bound. */
export function withBeyondBound(portfolio: Portfolio, outcome: SearchOutcome): SearchOutcome {
  const { reached } = runBoundOf(portfolio)?.standing.completed ?? {};
  if (!reached || !outcome.bound?.isChosen || outcome.ending !== 'complete') return outcome;
  const names = [...portfolio.reached.transitions].filter((name) => !reached.has(name));
  if (names.length === 0) return outcome;
  return { ...outcome, doubts: [...(outcome.doubts ?? []), { kind: 'beyond bound', names }] };
}

/** Whether data keeps growing, or messages do and no search is left that can handle them. */
export function hasNoEnd(portfolio: Portfolio): boolean {
  const { growth, running, first } = portfolio;
  return (
    growth !== undefined &&
    !choosesBound(portfolio) &&
    (!growth.isOfMessages || running.every((one) => one === first))
  );
}

/** Why aging can't decide a model for all time, as a clause. */
export function whyEndless({ what, most }: ConfirmedGrowth): string {
  return `the search for all time has no end in sight (${what} reached ${most})`;
}

/** Adds what keeps growing to the outcome of a portfolio, and the bound that was completed. */
export function withChosenBound(portfolio: Portfolio, outcome: SearchOutcome): SearchOutcome {
  const { bound, outcome: within } = runBoundOf(portfolio)?.standing.completed ?? {};
  const main = growthOf(portfolio.growth!, portfolio.reached.longestWait, bound);
  const known = isCutShort(outcome.ending)
    ? outcome.growth
    : setsWithEqualItems(within!.knownSteps[0]!.tables);
  const isMain = ({ what }: Growth) => what === main.what;
  return {
    ...outcome,
    growth: [known.find(isMain) ?? main, ...known.filter((one) => !isMain(one))],
    ...(bound && { bound: { ...bound, isChosen: true } }),
  };
}
