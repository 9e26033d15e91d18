/**
 * The policy of the plain search, with which every check begins. Programs rely on its counts and its shortest traces, so
 * every caller wants its result unless it passes `search: 'auto'`. It then goes on after other searches have decided
 * the verdicts, as long as it can finish.
 */
import type { FaultlineError } from '../../../base/errors.ts';
import { SpecError } from '../../../engine/verdict/trace.ts';
import type { Model } from '../../../protocol/model.ts';
import { isLiveness } from '../../../protocol/property.ts';
import type { AidedOptions } from '../../../searches/options.ts';
import { unknownCoverage } from '../../../searches/outcome.ts';
import { ExplicitSearch } from '../../../searches/plain/adapter.ts';
import { CheapestSearch } from '../../../searches/plain/cheapest.ts';
import { finishedSearch, type SlicedSearch } from '../../../searches/sliced-search.ts';
import { withAids } from '../../aids.ts';
import { leastBound } from '../../ledger.ts';
import { failedStart } from '../../machine/findings.ts';
import { isFailedStart } from '../../machine/thrown-errors.ts';
import type { CheckLedger } from '../check-ledger.ts';
import {
  bytesMaxOf,
  canVisitAll,
  isEndInSight,
  isHalfDone,
  levelsOf,
  willReachLimit,
} from '../estimates.ts';
import {
  givesUp,
  hasHadItsWork,
  hasTooManyTicks,
  isSettled,
  mayGiveUpEarly,
} from '../giving-up.ts';
import { growthIn, mayHaveCeiling, needsBound } from '../infinite-models.ts';
import { isLate, needsHelp, seemsInfinite, seemsTooLarge } from '../needs-help.ts';
import { shareOfProver } from '../provers.ts';
import { shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import type { Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';

/** Aging goes before the default horizon for at most this fraction of the caller's time. */
const agingTimeFraction = 0.2;
/** After this fraction of the caller's time, the check takes the result of the other searches. */
const giveUpTimeFraction = 0.7;
/** In a model that seems too large, the plain search gives up at this much memory: 512 MiB. */
const tooLargeBytes = 2 ** 29;

/** The plain search on the variant that the options describe. With the user's `eventsMax`, it visits the cheapest states first. */
export const plainPolicy: SearchPolicy = {
  name: 'plain',
  proves: 'all states',
  decides: () => true,
  stateCost: 1,
  nameOn: ({ options }) => (options.eventsMax === undefined ? 'plain' : 'cheapest'),
  dueOn: (ledger) => (waitsForAging(ledger) ? [] : [ledger.primary]),
  start: ({ model, options }) =>
    options.eventsMax === undefined
      ? startExplicit(model, withAids(options))
      : new CheapestSearch(model, withAids(options)),
  share: (search) => {
    if (isSettled(search.variant)) return shares.full;
    const share = shareOfProver(search);
    return mayFindMutation(search) ? { ...share, isAwaited: true } : share;
  },
  ends: (search) => {
    const { variant } = search;
    if (isSettled(variant)) return !goesOnAfterVerdicts(search);
    // A reduced search has reached a limit with no more states.
    if (!variant.wantsPlainResult && willReachLimit(search)) return true;
    return givesUp(variant);
  },
  givesUpOn: (variant) => {
    if (variant.timing === 'declared') return hasHadItsWork(variant, () => Infinity);
    return isHorizonUseless(variant) || hasHadItsWork(variant, workMaxUpToHorizon);
  },
  // Helpers should start as soon as the plain search is known to have no end.
  endsTurn: (search, sliced) =>
    search.variant.searches.length === 1 &&
    sliced.run?.isEndless() === true &&
    !search.knows('unbounded messages'),
  keepsMemory: ({ name, variant }) => name === 'plain' && variant.wantsPlainResult,
  // The result needs some counts, even if the check ends before this search starts again.
  evict: ({ name }, sliced) =>
    name === 'plain' ? { outcome: sliced.outcome('bytesMax'), state: 'postponed' } : undefined,
};

/** Starts the plain search that the options describe. A machine that throws an error when it starts has no states. */
function startExplicit(model: Model, options: AidedOptions): SlicedSearch {
  try {
    return new ExplicitSearch(model, options);
  } catch (error) {
    if (!isFailedStart(error, model)) throw error;
    const failed = failedStart(model, error);
    return finishedSearch({ ...failed, knownSteps: [], measureCoverage: unknownCoverage });
  }
}

/** Whether the search up to the default horizon has to wait, because aging has just begun or gives the result. */
function waitsForAging(ledger: CheckLedger): boolean {
  const { agesFirst, eventsMax, timeUsed } = ledger.options;
  const aged = ledger.last('aging');
  if (!ledger.readsClock || aged?.whyUnsearchable !== undefined) return false;
  if (aged?.first === undefined) return !ledger.isFinal;
  // Within a bound on events, aging covers every run that a horizon would.
  if (eventsMax !== undefined) return true;
  // The command reports the counts of aging.
  if (agesFirst === true && ledger.isDecidedByAging) return true;
  const isEarly =
    aged.work < workLimits.clocks.agingBeforeHorizon && (timeUsed?.() ?? 0) <= agingTimeFraction;
  return isEarly && aged.running.length > 0 && !ledger.isFinal;
}

/**
 * Whether the model is a mutation that would end as `unknown` before the caller's limit on states. A mutation declares
 * a bug, so the plain search goes on to that limit.
 */
function mayFindMutation({ variant }: ScheduledSearch): boolean {
  const { model, options, settings } = variant.ledger;
  const bound = variant.ledger.fact('completed bound')?.bound;
  const hasRoom = options.statesMax !== undefined && !settings.workMax;
  const isShort = bound !== undefined && bound.max < leastBound(bound.counts);
  return model.mutation !== undefined && hasRoom && isShort && needsBound(variant);
}

/** Whether the search up to the default horizon can add nothing to what other searches have found. */
function isHorizonUseless(variant: Variant): boolean {
  const { ledger, running } = variant;
  // Aging has decided the model for all time, and the command reports its counts.
  if (ledger.options.agesFirst === true && ledger.isDecidedByAging) return true;
  if (!ledger.outlastsHorizon || !mayGiveUpEarly(variant) || running.some(isHalfDone)) return false;
  // The horizon is too short to pass, and zones have covered the short runs at every moment.
  return ledger.passingScopes?.every(({ grid }) => grid === undefined) === true;
}

/** The work after which the searches up to the default horizon give up. */
function workMaxUpToHorizon(variant: Variant): number {
  const { ledger } = variant;
  const { likely, unlikely } = workLimits.clocks;
  const { checkpoint, workers, statesMax } = ledger.options;
  const growth = growthIn(variant);
  // Aging has the verdicts, so only counts are missing. A caller that sets one of these options waits for them.
  if (ledger.last('aging')?.isDecided === true)
    return (checkpoint ?? workers ?? statesMax) === undefined ? likely : Infinity;
  // An option has named the search.
  if (!variant.allowsHelpers) return Infinity;
  // The horizon is too short to pass.
  if (ledger.outlastsHorizon) return unlikely;
  // No horizon is long enough to dismiss a livelock.
  if (ledger.fact('followed waits')?.areAllLivelocks === true) return unlikely;
  // The states up to the horizon are far too many.
  if (hasTooManyTicks(ledger) || growth?.isOfMessages === false) return unlikely;
  // The model is finite up to the horizon, and no other search is better at it.
  if (growth === undefined && !ledger.reached.hasLongWait) return Infinity;
  return isEndInSight(variant) ? likely : workLimits.long;
}

/** Whether the plain search goes on for its counts or its shortest traces, although its variant is settled. */
function goesOnAfterVerdicts(search: ScheduledSearch): boolean {
  const { variant, work } = search;
  const { ledger, timing } = variant;
  const { agesFirst, checkpoint } = ledger.options;
  const { prefersZones, hasChosenBudgets } = ledger.settings;
  const isProved = ledger.knows('all runs covered');
  // Nobody reads the counts of a mutant, or of a check with chosen budgets.
  if (isProved && (prefersZones === true || hasChosenBudgets === true)) return false;
  if (ledger.error !== undefined) return maySoonReachError(search, ledger.error);
  const isOvertaken = ledger.isFinal && !variant.isOver;
  const isNamed = variant.isPrimary && (!variant.allowsHelpers || checkpoint !== undefined);
  // An option has asked for this very search.
  if (isOvertaken && isNamed && (timing === 'declared' || !agesFirst)) return !givesUp(variant);
  // The model reads the clock.
  if (isOvertaken && timing !== 'declared') return goesOnWithClocks(search);
  // Zones have proved a model that the plain search can't finish.
  if (isProved && !mayBeFinite(search)) return false;
  // The caller is the library or `--json`.
  if (variant.wantsPlainResult) return mayGiveWantedResult(search);
  // Exact counts are worth some seconds.
  if (isProved) return work < workLimits.long || isHalfDone(search);
  return maySoonShortenTrace(search);
}

/**
 * Whether the plain search can soon get as deep as an error that another search has met. It then reports the error with
 * a shortest trace, unless it first stops at a violation.
 */
function maySoonReachError(search: ScheduledSearch, error: FaultlineError): boolean {
  const { alone, towardError } = workLimits.plain;
  const depth = error instanceof SpecError ? error.trace.steps.length + 1 : 0;
  return search.work < alone || search.work * growthToDepth(search, depth) < towardError;
}

/** Whether the plain search goes on with aging or up to the default horizon, after other searches have decided the model. */
function goesOnWithClocks(search: ScheduledSearch): boolean {
  const { variant, work } = search;
  const { ledger, isPrimary } = variant;
  const { agesFirst, endsAtProof } = ledger.options;
  const { forCounts, forCountsInTest } = workLimits.plain;
  // The command needs no counts up to a horizon, but aging may find a shorter trace.
  if (agesFirst) return !isPrimary && maySoonShortenTrace(search);
  // After a proof by zones, these counts are only worth it if they come quickly.
  if (ledger.knows('all runs covered') && (endsAtProof || !isPrimary)) {
    const isHuge = ledger.fact('comparisons')?.hasCounters === true || ledger.reached.waitsLong;
    return !isHuge && work < (endsAtProof ? forCountsInTest : forCounts);
  }
  // Aging has finished, so the search up to the horizon is likely to finish, too.
  if (ledger.isDecidedByAging) return !givesUp(variant);
  return work < forCounts;
}

/**
 * Whether the plain search may finish a model that zones have proved: no value rises forever, and no long wait
 * multiplies the states.
 */
function mayBeFinite({ variant }: ScheduledSearch): boolean {
  const { ledger } = variant;
  if (ledger.knows('likely growth')) return mayHaveCeiling(ledger);
  return !ledger.reached.hasLongWait || (variant.wantsPlainResult && !needsHelp(variant));
}

/** Whether the plain search can soon replace a counterexample that may not be a shortest one. */
function maySoonShortenTrace(search: ScheduledSearch): boolean {
  const { violations, reached } = search.variant.ledger;
  const { alone, towardShorterTrace } = workLimits.plain;
  const shortest = violations.flatMap(({ property, isShortest }) => (isShortest ? property : []));
  if (violations.every(({ property }) => shortest.includes(property))) return false;
  const isEarly = search.work < alone;
  // A trace of zones waits in one step, so it says nothing about the depth in ticks. It is also easier to read than
  // many ticks.
  if (violations.some(({ by }) => by === 'zones')) return isEarly && !reached.hasRealDurations;
  return isEarly || search.work * (growthToViolation(search) ?? Infinity) < towardShorterTrace;
}

/** Whether the plain search may still visit all states or reach a known violation, for a caller that wants its result. */
function mayGiveWantedResult(search: ScheduledSearch): boolean {
  const { variant, work, progress } = search;
  const { ledger } = variant;
  const factor = growthToViolation(search);
  const isRefuted = ledger.violations.length > 0;
  // Going on could lose the verdicts to the caller's timeout.
  if (isLate(search, giveUpTimeFraction)) return false;
  const isTooLarge = factor === undefined ? seemsTooLarge(search) : seemsInfinite(search);
  // Going on would fill the memory in vain.
  if (isTooLarge && progress.bytes > tooLargeBytes) return false;
  // The model is infinite, so only a violation that is near can end the search.
  if (needsBound(variant) && (isRefuted || !mayHaveCeiling(ledger)))
    return work * (factor ?? Infinity) < workLimits.long || work < workLimits.plain.alone;
  // A long wait multiplies the states.
  if (!variant.isOver && ledger.reached.waitsLong && needsHelp(variant)) return false;
  const mayFinish = canVisitAll(search);
  if (mayFinish && !(growthIn(variant) && isRefuted)) return true;
  // The search wouldn't stop at any known violation, so it has to find one by luck.
  if (factor === undefined) return mayFinish && work < workLimits.long;
  return work < workLimits.long || progress.bytes * factor < bytesMaxOf(variant);
}

/**
 * The factor by which the states of the plain search will grow until it reaches a known violation. Undefined if it
 * wouldn't stop there.
 */
function growthToViolation(search: ScheduledSearch): number | undefined {
  const { ledger } = search.variant;
  const depths = ledger.violations.flatMap(({ property, trace }) =>
    ledger.options.keepGoing === true || isLiveness(ledger.model.properties[property]!)
      ? []
      : trace!.steps.length + 1,
  );
  return depths.length === 0 ? undefined : growthToDepth(search, Math.min(...depths));
}

/** The factor by which the states of a breadth-first search will grow until a depth, if its levels go on as now. */
function growthToDepth(search: ScheduledSearch, depth: number): number {
  const levels = levelsOf(search);
  const perLevel = Math.max(1, levels.at(-1) ?? 1) / Math.max(1, levels.at(-2) ?? 1);
  return perLevel ** Math.max(0, depth - levels.length);
}
