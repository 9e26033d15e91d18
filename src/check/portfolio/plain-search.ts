/**
 * The search with which each portfolio begins. Programs rely on its counts and its shortest traces, so every caller asks for it
 * unless it passes `search: 'auto'`. The result of a search that was asked for stands whenever the search can finish.
 */
import { isLiveness } from '../../protocol/property.ts';
import { startExplicit } from '../searches/explicit.ts';
import type { SearchKind } from './search-kinds.ts';
import { choosesBound, hasShortBound, mayShare, needsBound } from './chosen-bound.ts';
import { longWork, workAtEnd } from './shares.ts';
import type { Portfolio } from './portfolio.ts';

/** The first of the `searchKinds`. It is apart from the others, because the lab loads those only if it needs them. */
export const plainSearch: SearchKind = {
  name: 'plain',
  proves: 'all states',
  decides: () => true,
  ages: true,
  stateCost: 1,
  isDue: () => true,
  start: ({ model, options }) => startExplicit(model, options),
};

/** It is alone for `work`, or for up to `workMax` if its end is in sight. */
const alone = {
  usual: { work: 1_000_000, workMax: 3_000_000 },
  asked: { work: 4_000_000, workMax: 40_000_000 },
};
/** With fewer states, the model may be small, and only have slow steps. */
const smallStatesMax = 100_000;
/** The shares of the caller's time after which the other searches start, and after which their result is taken. */
const late = { help: 1 / 3, giveUp: 0.7 };
/** In a model that seems too large, it gives up at this much memory. */
const patienceBytes = 2 ** 29;
/** Stands in for the memory of a caller that has no limit. */
export const usualBytesMax = 2 ** 35;

/** Whether the caller wants the result of the plain search. A limit on states is about the states of that search. */
export function isAsked({ options }: Portfolio): boolean {
  return options.search !== 'auto' || options.statesMax !== undefined;
}

/** Whether the outcome of a plain search that has finished is reported as it is, without a word about the others. */
export function standsAlone(portfolio: Portfolio): boolean {
  return (
    isAsked(portfolio) ||
    !portfolio.isShared ||
    (portfolio.first.standing.hasRepeats === true && portfolio.first.work < alone.usual.work)
  );
}

/** Whether the other searches should join the first one now. */
export function needsHelp(portfolio: Portfolio): boolean {
  const { first, timing, growth } = portfolio;
  if (!mayShare(portfolio)) return false;
  if (choosesBound(portfolio)) return true;
  if (first.standing.hasRepeats === true || growth?.isOfMessages === true) return true;
  if (timing.isFurther) return false;
  // A limit that ends the first second leaves no room for the tables of other searches.
  if (first.search === undefined) return first.work >= alone.usual.work;
  if (isLate(portfolio, late.help)) return true;
  const { work, workMax } = alone[isAsked(portfolio) ? 'asked' : 'usual'];
  const isSmall = first.standing.states < smallStatesMax && first.work < alone.usual.workMax;
  // Early estimates are far too high, and help only slows down a search that has to finish anyway.
  const tolerance = isAsked(portfolio) ? workMax / first.work : 1;
  return first.work >= work && !isSmall && workAtEnd(first) >= tolerance * workMax;
}

/** Whether the plain search goes on although the others have ended the portfolio, with verdicts, an error or their limit on work. */
export function isAwaited(portfolio: Portfolio): boolean {
  const { first, growth, options } = portfolio;
  if (first.search === undefined || portfolio.timing.only) return false;
  const factor = growthToViolation(portfolio);
  if (!isAsked(portfolio)) {
    const isCheap =
      first.work < alone.usual.work || first.work * (factor ?? Infinity) < longWork / 2;
    return portfolio.hasLongCounterexample && isCheap;
  }
  if (isLate(portfolio, late.giveUp)) return false;
  const { bytes } = first.search.progress();
  if (seemsTooLarge(portfolio, factor) && bytes > patienceBytes) return false;
  if (needsBound(portfolio))
    return first.work * (factor ?? Infinity) < longWork || first.work < alone.usual.work;
  const mayEnd = canVisitAll(portfolio);
  if (mayEnd && (growth === undefined || portfolio.finalViolations.length === 0)) return true;
  // Only a violation can stop it.
  if (factor === undefined) return mayEnd && first.work < longWork;
  return first.work < longWork || bytes * factor < (options.bytesMax ?? usualBytesMax);
}

/** Whether a mutation would end as `unknown` before the caller's limit on states. It declares a bug, so the search goes on to that limit. */
export function mayFindMutation(portfolio: Portfolio): boolean {
  const { first, model, error, check, options } = portfolio;
  const isOpen =
    model.mutation !== undefined && portfolio.finalViolations.length === 0 && error === undefined;
  const hasRoom =
    first.search !== undefined && options.statesMax !== undefined && !check.settings.workMax;
  return isOpen && hasRoom && hasShortBound(portfolio);
}

/** Whether something keeps growing, or the trend of its levels is far beyond the memory and no violation is known to stop it. */
function seemsTooLarge({ first, growth, options }: Portfolio, factor?: number): boolean {
  if (growth ?? first.standing.hasRepeats) return true;
  const { remaining: { min = 0 } = {}, bytes, distinct } = first.search!.progress();
  // The trend is infinite while the levels grow faster and faster, which says little.
  const bytesLeft = min === Infinity ? 0 : (min * bytes) / distinct;
  return factor === undefined && bytesLeft > 100 * (options.bytesMax ?? usualBytesMax);
}

/** False if its states are proved to be infinitely many, or too many for the memory. */
function canVisitAll({ first: { search, standing }, statesMin, options }: Portfolio): boolean {
  const {
    system,
    search: { store },
  } = search!.run!;
  // The lower bound counts the states with obsolete messages, too.
  const count = system.stateSlots.obsolete === undefined ? statesMin : 0;
  // Each state has a parent and an entry in the hash table.
  const bytes = 4 * (store.layout.wordCount + 2) * count;
  return standing.hasRepeats !== true && bytes <= (options.bytesMax ?? usualBytesMax);
}

/** By what factor its states will grow until it stops at a known violation or error. Undefined if it wouldn't stop there. */
function growthToViolation({
  first,
  finalViolations,
  options,
  model,
  error,
}: Portfolio): number | undefined {
  if (error !== undefined) return 1;
  const depths = finalViolations.flatMap(({ name, trace }) =>
    options.keepGoing === true || isLiveness(model.properties[name]!)
      ? []
      : trace!.steps.length + 1,
  );
  const { statesBefore: levels = [] } = first.standing;
  const perLevel = Math.max(1, levels.at(-1) ?? 1) / Math.max(1, levels.at(-2) ?? 1);
  return depths.length === 0 ? undefined : perLevel ** (Math.min(...depths) - levels.length);
}

/** Whether the caller has asked for the plain search, and it may well finish. */
export function isFavored(portfolio: Portfolio): boolean {
  if (!portfolio.isShared || portfolio.first.search === undefined) return false;
  return (
    isAsked(portfolio) &&
    canVisitAll(portfolio) &&
    !seemsTooLarge(portfolio) &&
    !isLate(portfolio, late.help)
  );
}

/** Whether the caller has used this share of its time, and the plain search isn't half done. */
function isLate({ options, first }: Portfolio, share: number): boolean {
  return (options.timeUsed?.() ?? 0) >= share && workAtEnd(first) >= 2 * first.work;
}
