/**
 * Schedules the plain search, with which each variant begins. Programs rely on its counts and its shortest traces, so
 * every caller asks for it unless it passes `search: 'auto'`. If it was asked for, it goes on after other searches have
 * decided the verdicts, as long as it can finish.
 */
import type { FaultlineError } from '../../base/errors.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { isLiveness } from '../../protocol/property.ts';
import { leastBound } from '../ledger.ts';
import { ExplicitSearch } from '../../searches/plain/adapter.ts';
import { CheapestSearch } from '../../searches/plain/cheapest.ts';
import { claims, longWork, type Account, type Attempt, type CheckLedger } from './accounts.ts';
import {
  alone,
  bytesMaxOf,
  canVisitAll,
  claimOfProver,
  growthIn,
  isLate,
  isOutOfReach,
  isSettled,
  mayShare,
  needsBound,
  needsHelp,
  seemsTooLarge,
} from './outlook.ts';
import { isDoomed, isNearEnd } from './race.ts';
import type { AidedOptions } from '../../searches/options.ts';
import type { Model } from '../../protocol/model.ts';
import { finishedSearch, type SlicedSearch } from '../../searches/sliced-search.ts';
import { failedStart } from '../machine/findings.ts';
import { isFailedStart } from '../machine/thrown-errors.ts';
import { unknownCoverage } from '../../searches/outcome.ts';
import { withAids } from '../aids.ts';

/**
 * The first row of the table of attempts. It has its own file, because the lab loads the other rows only if it needs
 * them.
 */
export const plainAttempt: Attempt = {
  name: 'plain',
  proves: 'all states',
  decides: () => true,
  stateCost: 1,
  dueOn: (ledger) => (waitsForAging(ledger) ? [] : [ledger.ticks]),
  claim: (own) => {
    const { variant } = own;
    if (isSettled(variant)) return goesOnForCounts(own) ? claims.favorite : undefined;
    const claim = !variant.isAsked && isDoomed(own) ? undefined : claimOfProver(own);
    return claim && mayFindMutation(own) ? { ...claim, isAwaited: true } : claim;
  },
  start: ({ model, options }) =>
    options.eventsMax === undefined
      ? startExplicit(model, withAids(options))
      : new CheapestSearch(model, withAids(options)),
};

/** Aging goes before the default horizon for this much work, and for this share of the caller's time. */
const firstAging = { work: 1_500_000, timeShare: 0.2 };
/**
 * In a model with clocks, the work for which the plain search goes on only to get exact counts. `test` applies to a
 * test that ends with a proof.
 */
const countsWork = { test: 300_000, usual: 2_000_000 };
/** The work of the climb after which a number without a known limit counts as endless. */
const ceilingWork = 1_000_000;
/** After this share of the caller's time, the result of the other searches is taken. */
const giveUpShare = 0.7;
/** In a model that seems too large, the plain search gives up at this much memory. */
const patienceBytes = 2 ** 29;

/** Whether the search up to the default horizon has to wait, because aging has just begun or gives the result. */
function waitsForAging(ledger: CheckLedger): boolean {
  const { agesFirst, eventsMax, timeUsed } = ledger.options;
  const aged = ledger.last('aging');
  if (!ledger.readsClock || aged?.why !== undefined) return false;
  if (aged?.first === undefined) return !ledger.isFinal;
  if (eventsMax !== undefined || (agesFirst === true && ledger.isAged)) return true;
  const isEarly = aged.work < firstAging.work && (timeUsed?.() ?? 0) <= firstAging.timeShare;
  return isEarly && aged.running.length > 0 && !ledger.isFinal;
}

/**
 * Whether the plain search goes on for its counts and its shortest traces, although the check needs no more verdicts
 * from it.
 */
function goesOnForCounts(own: Account): boolean {
  const { variant, work } = own;
  const { ledger, timing, isTicks } = variant;
  const { agesFirst, checkpoint } = ledger.options;
  const isProved = ledger.fact('isProved') === true;
  const { prefersZones, hasChosenBudgets } = ledger.settings;
  if (variant.isRung || (isProved && (prefersZones === true || hasChosenBudgets))) return false;
  if (ledger.error !== undefined) return mayStopBeforeError(own, ledger.error);
  const isOvertaken = ledger.isFinal && !variant.isOver;
  const isNamed = isTicks && (!mayShare(variant) || checkpoint !== undefined);
  if (isOvertaken && isNamed && (timing === 'declared' || !agesFirst))
    return !isOutOfReach(variant);
  if (isOvertaken && timing !== 'declared') return goesOnWithClocks(own);
  if (isProved && !mayBeFinite(own)) return false;
  if (variant.isAsked) return mayEndAsAsked(own);
  return isProved ? work < longWork || isNearEnd(own) : needsShorterTrace(own);
}

/**
 * Whether the plain search can soon get as deep as an error that another search has met. It then reports the error with
 * a shortest trace, unless it first stops at a violation.
 */
function mayStopBeforeError(own: Account, error: FaultlineError): boolean {
  const depth = error instanceof SpecError ? error.trace.steps.length + 1 : 0;
  return own.work < alone.usual.work || own.work * growthToDepth(own, depth) < longWork / 3;
}

/** {@link goesOnForCounts} for a model with clocks, once other searches have decided it. */
function goesOnWithClocks(own: Account): boolean {
  const { variant, work } = own;
  const { ledger, isTicks } = own.variant;
  const { agesFirst, endsAtProof } = ledger.options;
  if (agesFirst) return !isTicks && needsShorterTrace(own);
  const isEndless = ledger.fact('hasCounters') === true || ledger.reached.waitsLong;
  if (ledger.fact('isProved') === true && (endsAtProof || !isTicks))
    return !isEndless && work < countsWork[endsAtProof ? 'test' : 'usual'];
  return ledger.isAged ? !isOutOfReach(variant) : work < countsWork.usual;
}

/**
 * Whether the plain search may finish a model that zones have proved: no value rises forever, and no long wait
 * multiplies the states.
 */
function mayBeFinite({ variant }: Account): boolean {
  const { ledger, isAsked } = variant;
  if (ledger.fact('risen') !== undefined) return mayHaveCeiling(ledger);
  return !ledger.reached.hasLongWait || (isAsked && !needsHelp(variant));
}

/** Whether the climb still follows a rising value that may stop, either at a constant of the code or soon. */
export function mayHaveCeiling(ledger: CheckLedger): boolean {
  const risen = ledger.fact('risen');
  const isRising = ledger.fact('isRising') === true;
  if (!isRising && ledger.fact('followsGrowth') !== true) return false;
  // A number that rises in large steps may end beyond its limit.
  if (Math.abs(risen?.most ?? Infinity) <= 2 * (ledger.fact('ceiling') ?? 0)) return true;
  // A number can also be bounded by another one, such as `done` by `left`.
  const wantsCounts = ledger.ticks.isAsked && !ledger.readsClock && !ledger.options.endsAtProof;
  return wantsCounts && (isRising || ledger.work('endless') < ceilingWork);
}

/** Whether the plain search can soon replace a counterexample that may not be a shortest one. */
function needsShorterTrace(own: Account): boolean {
  const { violations, reached } = own.variant.ledger;
  const shortest = violations.flatMap(({ property, isShortest }) => (isShortest ? property : []));
  if (violations.every(({ property }) => shortest.includes(property))) return false;
  const isEarly = own.work < alone.usual.work;
  // A trace of zones waits in one step, so it says nothing about the depth in ticks. It is also easier to read than
  // many ticks.
  if (violations.some(({ by }) => by === 'zones')) return isEarly && !reached.hasRealDurations;
  return isEarly || own.work * (growthToViolation(own) ?? Infinity) < longWork / 2;
}

function mayEndAsAsked(own: Account): boolean {
  const { variant, work, progress } = own;
  const factor = growthToViolation(own);
  const { ledger } = variant;
  const growth = growthIn(variant);
  const isTooLarge =
    factor === undefined ? seemsTooLarge(own) : (growth ?? own.standing.hasRepeats);
  if (isLate(own, giveUpShare) || (isTooLarge && progress.bytes > patienceBytes)) return false;
  const isRefuted = ledger.violations.length > 0;
  if (needsBound(variant) && (isRefuted || !mayHaveCeiling(ledger)))
    return work * (factor ?? Infinity) < longWork || work < alone.usual.work;
  if (!variant.isOver && ledger.reached.waitsLong && needsHelp(variant)) return false;
  const mayEnd = canVisitAll(own);
  if (mayEnd && !(growth && isRefuted)) return true;
  // From here on, the search can only end by reaching a violation.
  if (factor === undefined) return mayEnd && work < longWork;
  return work < longWork || progress.bytes * factor < bytesMaxOf(variant);
}

/**
 * The factor by which the states of the plain search will grow until it reaches a known violation. Undefined if it
 * wouldn't stop there.
 */
function growthToViolation(own: Account): number | undefined {
  const { ledger } = own.variant;
  const depths = ledger.violations.flatMap(({ property, trace }) =>
    ledger.options.keepGoing === true || isLiveness(ledger.model.properties[property]!)
      ? []
      : trace!.steps.length + 1,
  );
  return depths.length === 0 ? undefined : growthToDepth(own, Math.min(...depths));
}

/** The factor by which the states of a breadth-first search will grow until a depth, if its levels go on as now. */
function growthToDepth({ standing }: Account, depth: number): number {
  const { statesBefore: levels = [] } = standing;
  const perLevel = Math.max(1, levels.at(-1) ?? 1) / Math.max(1, levels.at(-2) ?? 1);
  return perLevel ** Math.max(0, depth - levels.length);
}

/**
 * Whether the model is a mutation that would end as `unknown` before the caller's limit on states. A mutation declares
 * a bug, so the plain search goes on to that limit.
 */
function mayFindMutation({ variant }: Account): boolean {
  const { model, options, settings } = variant.ledger;
  const { bound } = variant.ledger.fact('completed') ?? {};
  const hasRoom = options.statesMax !== undefined && !settings.workMax;
  const isShort = bound !== undefined && bound.max < leastBound(bound.counts);
  return model.mutation !== undefined && hasRoom && isShort && needsBound(variant);
}

/** Starts the explicit search that the options describe. A machine that throws an error when it starts has no states. */
function startExplicit(model: Model, options: AidedOptions): SlicedSearch {
  try {
    return new ExplicitSearch(model, options);
  } catch (error) {
    if (!isFailedStart(error, model)) throw error;
    const failed = failedStart(model, error);
    return finishedSearch({ ...failed, knownSteps: [], measureCoverage: unknownCoverage });
  }
}
