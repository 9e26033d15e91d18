/** When zones run, and how long the searches in ticks go on beside them: see ADR 36. */
import { longWaitTicks } from '../../engine/system/time/clock-reads.ts';
import { hasLeftConstraint } from '../../engine/system/time/horizon.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../errors.ts';
import type { Ages } from '../../protocol/model.ts';
import { missesMoments } from '../entries.ts';
import { hasManyTicks } from '../ledger.ts';
import type { SearchOutcome } from '../search.ts';
import { choosesBound, mayShare } from './chosen-bound.ts';
import { isAsked, isFavored, usualBytesMax } from './plain-search.ts';
import { isExact, portfolioOf, type Portfolio } from './portfolio.ts';
import { realRunsOf } from './reports.ts';
import { hasRealDurations, statesAfterWait, waitsLong } from './real-durations.ts';
import type { Scheduler } from './scheduler.ts';
import { isAhead, isEndInSight, shares, workAtEnd } from './shares.ts';
import type { Timing } from './timings.ts';

const workFor = {
  /** Aging, before zones join it. That is one turn, in which a tiny model finishes. */
  firstAging: 100_000,
  /** Zones go first for this long. That is about a tenth of what the other searches need for a bound. */
  headStart: { untimed: 1_000_000, timed: 3_000_000 },
  /** In a finite model, they only gain by long waits. Their head start is this much for each tick of the longest one. */
  tickOfWait: 200,
  /** Zones that can't prove a finite model only look for a run between its ticks, for this long. */
  betweenTicks: 300_000,
  /** Their head start if real durations leave the other searches little hope. */
  realDurations: 8_000_000,
  /** With real durations, the other searches get this much work before they may give up. */
  hopelessTicks: 3_000_000,
  /** They keep the lead up to this, if they are promising or no other search can run. */
  promising: 20_000_000,
  /** After zones have decided, the others go on up to this, because they may have exact counts and a shortest trace. */
  others: { usual: 1_000_000, asked: 2_000_000 },
};

/** Time that passes in stretches of any length. */
export const zoneTiming: Timing = {
  name: 'zones',
  isFurther: true,
  only: 'zones',
  modelIfDue: (check) => (areZonesDue(check) ? check.model : undefined),
  givesUp: (portfolio, check) =>
    isRefutedInTicks(check) ||
    (hasAllStates(check) && !canAddMoments(check)) ||
    (!hasLead(portfolio) && !inTicks(check).some(({ isOpen }) => isOpen)),
  share: (check) => {
    const zones = portfolioOf(check, 'zones')!;
    if (hasLead(zones)) return 1 / shares.rest;
    // The head start counts toward their share.
    return zones.work < shares.rest * workInTicks(check) ? shares.favorite : shares.rest ** 2;
  },
};

/** Whether the caller can run zones, and hasn't asked for ticks up to a horizon. */
export function allowsZones({ settings, model }: Scheduler): boolean {
  return (
    settings.zones !== undefined && (model.protocol.machine ?? model.time.horizon) === undefined
  );
}

/**
 * Whether a bound of the user may cut off runs. Zones would look beyond that bound. A bound is none once the searches in ticks
 * have ended without meeting it.
 */
export function hasOwnBound(check: Scheduler): boolean {
  const { model, options, settings, portfolios } = check;
  const limitsLength = (options.eventsMax ?? options.depthMax) !== undefined;
  if (settings.prefersZones === true || !(model.protocol.constraint ?? limitsLength)) return false;
  const { isOpen, outcome } = portfolioOf(check, 'aging') ?? portfolios[0]!;
  const horizon = outcome ? undefined : portfolioOf(check, 'horizon');
  if (isOpen || (outcome?.constrainedStates ?? 0) > 0) return true;
  if (horizon && hasLeftConstraint(horizon.model)) return true;
  const hasAllRuns = outcome?.ending === 'complete' && !outcome.bound && outcome.frontier === 0;
  return limitsLength && !hasAllRuns;
}

/** Zones run once, or again if the bound that has held them back has turned out to be none. */
function areZonesDue(check: Scheduler): boolean {
  const last = portfolioOf(check, 'zones');
  const isNew = !last || (!last.isOpen && last.notes.isBounded === true && !hasOwnBound(check));
  return isNew && allowsZones(check) && needsZones(check);
}

function needsZones(check: Scheduler): boolean {
  if (check.oddDelay !== undefined || check.settings.prefersZones === true) return true;
  if (isRefutedInTicks(check)) return false;
  const [aging, declared] = [portfolioOf(check, 'aging'), check.portfolios[0]!];
  if (aging !== undefined) return !aging.isOpen || aging.work >= workFor.firstAging;
  if (hasOwnBound(check)) return false;
  if (!declared.isOpen) return needsZonesAfter(declared);
  if (!declared.needs(check.settings.zones!.decides)) return false;
  if (choosesBound(declared)) return !declared.growth!.isOfMessages;
  if (mayShare(declared) && waitsLong(check)) return true;
  return declared.isShared && !isFavored(declared) && hasLongWait(check);
}

/** Whether zones follow a search in ticks that has ended: it has missed moments, or only a constraint has held them back. */
function needsZonesAfter({ check, outcome, cutBy, decided, growth }: Portfolio): boolean {
  if (outcome === undefined || cutBy !== undefined) return false;
  if (decided !== undefined && canAddMoments(check)) return true;
  const wasHeldBack = check.model.protocol.constraint !== undefined && !hasAllStates(check);
  return wasHeldBack && (growth?.isOfMessages === false || hasLongWait(check));
}

/** Whether zones cover moments that matter in a model that reads no clock. */
export function canAddMoments({ model, settings }: Scheduler): boolean {
  return missesMoments(model, Object.values(model.properties).filter(settings.zones!.decides));
}

function hasLongWait({ reached }: Scheduler): boolean {
  return (reached.longestWait?.ticks ?? 0) >= longWaitTicks;
}

/** The portfolios of all other timings. */
export function inTicks({ portfolios }: Scheduler): readonly Portfolio[] {
  return portfolios.filter(({ timing }) => timing !== zoneTiming);
}

function workInTicks(check: Scheduler): number {
  return inTicks(check).reduce((sum, { work }) => sum + work, 0);
}

function hasLead({ work, first, model, check }: Portfolio): boolean {
  if (first.standing.isBlocked === true && hasAllStates(check)) return work < workFor.betweenTicks;
  if (first.standing.isPromising === true || check.oddDelay !== undefined)
    return work < workFor.promising;
  if (first.standing.isBlocked !== true && waitsLong(check)) return work < workFor.realDurations;
  const { isOpen, growth } = portfolioOf(check, 'declared') ?? {};
  if (isOpen === true && growth === undefined && check.settings.prefersZones !== true)
    return (
      work <
      Math.min(workFor.promising, workFor.tickOfWait * (check.reached.longestWait?.ticks ?? 0))
    );
  return work < workFor.headStart[model.time.timeouts === 'timed' ? 'timed' : 'untimed'];
}

/** Whether zones have decided the check, or still go first. The searches that only stand in for zones then don't start. */
export function isLeftToZones(check: Scheduler): boolean {
  const zones = portfolioOf(check, 'zones');
  if (check.options.ignored === 'error') return false;
  if (areZonesDue(check)) return true;
  if (zones === undefined) return false;
  return zones.isOpen ? hasLead(zones) : decisionOfZones(check) !== undefined;
}

/** Zones are too many from this number on. Ticks then have millions of states. */
const manyZones = 10_000;

/**
 * Whether zones have failed, and real durations keep the searches in ticks from finishing.
 *
 * @param workMax - The work after which the portfolio gives up anyway.
 */
export function isHopeless(portfolio: Portfolio, workMax = Infinity): boolean {
  const { check, first, work, running } = portfolio;
  const zones = portfolioOf(check, 'zones')?.members[0]?.standing;
  if (!zones || work < workFor.hopelessTicks || !first.search) return false;
  if (mustGoOn(portfolio) || !waitsLong(check)) return false;
  const isLarge = zones.states >= manyZones;
  const factor = statesAfterWait(first) / first.standing.states;
  if (workMax === Infinity) {
    const fits = factor * first.search.progress().bytes < (check.options.bytesMax ?? usualBytesMax);
    return isLarge && !fits && (isAhead(first) || !isEndInSight(portfolio));
  }
  // The first states cost most, also after aging has started again.
  if (running.length > 1 || first.work < workFor.hopelessTicks) return false;
  if (factor === 1 && workAtEnd(first) < 2 * first.work) return false;
  return isLarge || zones.isEndless === true || factor * first.work > 2 * workMax;
}

/** Whether even zones are too many, so that a long wait gives ticks more states than a model with clocks may take. */
export function isBeyondZones(portfolio: Portfolio): boolean {
  const { check, first } = portfolio;
  const zones = portfolioOf(check, 'zones');
  if (zones?.isOpen !== true || first.work < workFor.hopelessTicks || !first.search) return false;
  const { states = 0, isBlocked = false } = zones.members[0]?.standing ?? {};
  if (isBlocked || states < manyZones || !hasLongWait(check)) return false;
  return !mustGoOn(portfolio) && workAtEnd(first) >= 2 * first.work;
}

/** Whether a portfolio is about to have a result, has its own limit, was asked for, or still waits for zones. */
function mustGoOn(portfolio: Portfolio): boolean {
  const { check, running } = portfolio;
  const isBusy = running.some(
    ({ standing }) => standing.hasFinding === true || standing.hasVerdicts,
  );
  const isLimited =
    check.options.statesMax !== undefined || hasOwnBound(check) || choosesBound(portfolio);
  return isBusy || isLimited || !mayShare(portfolio) || isLeftToZones(check);
}

/** Whether the check ends at a counterexample that zones can't improve. */
function isRefutedInTicks(check: Scheduler): boolean {
  const { model, options, settings } = check;
  return (
    options.keepGoing !== true &&
    realRunsOf(inTicks(check)).some(
      ({ property, trace }) =>
        endsSearch(model, property) &&
        !(settings.zones!.decides(model.properties[property]!) && hasManyTicks(trace!)),
    )
  );
}

/** Whether a search has visited every state of a model that reads no clock. */
export function hasAllStates(check: Scheduler): boolean {
  const { decided } = portfolioOf(check, 'declared') ?? {};
  return decided?.isExplored === true && !decided.isBounded;
}

/** The outcome of zones, if it has all verdicts that the check needs. */
export function decisionOfZones(check: Scheduler): SearchOutcome | undefined {
  const { outcome, finalViolations = [] } = portfolioOf(check, 'zones') ?? {};
  if (outcome === undefined || isContradicted(check, outcome)) return undefined;
  if (outcome.isExplored && outcome.properties.every(({ verdict }) => verdict !== 'unknown'))
    return outcome;
  const goesOn = check.options.keepGoing === true && check.oddDelay === undefined;
  return finalViolations.length > 0 && !goesOn ? { ...outcome, ending: 'stopped' } : undefined;
}

/** Whether another search has a run that zones have ruled out. The run counts. */
function isContradicted(check: Scheduler, { zones }: SearchOutcome): boolean {
  return realRunsOf(inTicks(check)).some(({ property }) => zones!.proved.includes(property));
}

/**
 * Whether the check ends with zones, because they have decided it and the other searches aren't worth waiting for, or because
 * no other search can run.
 *
 * @throws FaultlineError `FL213` if only zones could have decided it, and they have failed for another reason than a limit.
 */
export function endsWithZones(check: Scheduler): boolean {
  const [decision, zones] = [decisionOfZones(check), portfolioOf(check, 'zones')];
  const { oddDelay } = check;
  if (oddDelay === undefined || zones?.isOpen !== false)
    return decision !== undefined && !awaitsOthers(check, decision);
  if (zones.outcome && (decision ?? check.stop ?? zones.notes.limit)) return true;
  const why =
    zones.outcome?.zones!.why ?? zones.first.standing.unsuited ?? 'some properties need ticks';
  const error = new FaultlineError(
    oddDelay.code,
    `${oddDelay.problem} A proof needs no tick, but ${why}.`,
    oddDelay.fix,
  );
  throw oddDelay instanceof SpecError ? new SpecError(error, oddDelay.trace) : error;
}

/** Whether the searches in ticks go on after zones have decided. Programs rely on their counts and their shortest traces. */
function awaitsOthers(check: Scheduler, decision: SearchOutcome): boolean {
  const [others, aging, { checkpoint, ignored }] = [
    inTicks(check),
    portfolioOf(check, 'aging'),
    check.options,
  ];
  const own = others.findLast(({ timing }) => !timing.isFurther);
  if (!others.some(({ isOpen }) => isOpen) || isRefutedInTicks(check)) return true;
  if (check.settings.prefersZones === true) return false;
  if ((own && !mayShare(own)) || checkpoint !== undefined || ignored === 'error') return true;
  if (decision.ending === 'complete' && (aging ? isExact(aging) : mayCountAll(own!))) return true;
  return mayFinishSoon(check, own, decision);
}

/** @param own - The portfolio that the caller's options describe. */
function mayFinishSoon(
  check: Scheduler,
  own: Portfolio | undefined,
  { ending, zones }: SearchOutcome,
): boolean {
  const aging = portfolioOf(check, 'aging');
  if (own && isAsked(own) && !(aging && check.options.agesFirst === true))
    return (
      workInTicks(check) < workFor.others.asked ||
      (!aging && hasRealDurations(check) && !own.isShared)
    );
  const isEndless = aging !== undefined && zones!.counters.length > 0;
  if (ending === 'complete' && (isEndless || waitsLong(check))) return false;
  return workInTicks(check) < workFor.others.usual;
}

/** Whether the model may be finite, and isn't just large because of its ticks. */
function mayCountAll({ growth, check }: Portfolio): boolean {
  return growth === undefined
    ? !hasLongWait(check)
    : portfolioOf(check, 'zones')!.first.standing.mayBeFinite === true;
}

/** The ages with which aging has to start again, because zones have left it a property and have found a threshold beyond its tests. */
export function agesAfterZones(check: Scheduler): Ages | undefined {
  const [zones, aging] = [portfolioOf(check, 'zones'), portfolioOf(check, 'aging')];
  if (!zones || !aging || (zones.isOpen && hasLead(zones)) || check.stop || decisionOfZones(check))
    return undefined;
  if (!aging.isOpen && (aging.outcome?.ending !== 'complete' || isRefutedInTicks(check)))
    return undefined;
  const ages = aging.model.clocks!.ages!;
  const thresholdsMs = [...(zones.notes.thresholdsMs ?? [])].filter(
    (ms) => ms > ages.exactGapMs + ages.unitMs,
  );
  return ages.thresholdsMs === undefined && thresholdsMs.length > 0
    ? { ...ages, thresholdsMs }
    : undefined;
}
