/** Combines what zones have found with the outcome of the searches in ticks. Nothing here starts a search. */
import { SpecError } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../errors.ts';
import { verdictOnProperties } from '../conclude.ts';
import type { SearchOutcome } from '../search.ts';
import { agingReportOf, isUnviolated, portfolioOf } from './all-time.ts';
import type { SearchReport } from './evidence.ts';
import { hasRealDurations } from './real-durations.ts';
import type { Scheduler } from './scheduler.ts';
import {
  awaitsOthers,
  decisionOfZones,
  hasAllStates,
  hasManyTicks,
  hasOwnBound,
  hasStronglyFairTimers,
  inTicks,
  isContradicted,
} from './zone-timing.ts';

/**
 * The outcome of the check, if zones have decided it and the other searches aren't worth waiting for.
 *
 * @throws FaultlineError `FL213` if only zones could have decided it, and they have failed.
 */
export function outcomeOfZones(check: Scheduler): SearchOutcome | undefined {
  const [decision, zones, { oddDelay, stop }] = [
    decisionOfZones(check),
    portfolioOf(check, 'zones'),
    check,
  ];
  if (oddDelay !== undefined && zones?.isOpen === false) {
    const outcome = decision ?? (stop && zones.outcome && { ...zones.outcome, ending: stop });
    if (outcome !== undefined) return withTurns(check, outcome);
    const why =
      zones.outcome?.zones!.why ?? zones.first.standing.unsuited ?? 'they only decide safety';
    const error = new FaultlineError(
      oddDelay.code,
      `${oddDelay.problem} Zones need no tick, but ${why}.`,
      oddDelay.fix,
    );
    throw oddDelay instanceof SpecError ? new SpecError(error, oddDelay.trace) : error;
  }
  return decision && !awaitsOthers(check, decision) ? withTurns(check, decision) : undefined;
}

/** The outcome of zones, with a report on each search that has run. */
function withTurns(check: Scheduler, ofZones: SearchOutcome): SearchOutcome {
  const { evidence } = portfolioOf(check, 'declared') ?? {};
  const shortest = (evidence?.shortestTraces ?? []).map(({ name }) => evidence!.resultOf(name));
  const properties = ofZones.properties.map((one) =>
    better(shortest.find(({ name }) => name === one.name) ?? one, one),
  );
  const kept = shortest.filter((one) => properties.includes(one));
  const outcome = { ...ofZones, properties };
  const members = inTicks(check)
    .flatMap((one) => one.members)
    .sort((one, other) => one.standing.states - other.standing.states);
  const tried = new Map(
    members.map(({ kind: { name }, standing: { states } }) => [
      name,
      {
        name,
        states,
        decided: name === 'plain' ? kept.map((one) => one.name) : [],
        maybeLonger: [],
      },
    ]),
  );
  const decided = properties.filter((one) => one.verdict !== 'unknown' && !kept.includes(one));
  const aging = portfolioOf(check, 'aging');
  const verdict = verdictOnProperties(outcome);
  return {
    ...outcome,
    traces: decided.some(({ trace }) => trace) ? 'as found' : 'shortest',
    searches: [...tried.values(), reportOf(outcome, decided)].filter(
      ({ states, name }) => states > 0 || name === 'zones',
    ),
    ...(aging && { aging: { ...agingReportOf(aging), verdict } }),
  };
}

function reportOf(
  { distinctStates }: SearchOutcome,
  decided: readonly PropertyResult[],
): SearchReport {
  return {
    name: 'zones',
    states: distinctStates,
    decided: decided.map(({ name }) => name),
    maybeLonger: decided.flatMap(({ name, trace }) => (trace === undefined ? [] : name)),
  };
}

/** Adds what zones have found to the outcome of the searches in ticks. */
export function withZones(check: Scheduler, found: SearchOutcome): SearchOutcome {
  const { outcome, notes } = portfolioOf(check, 'zones') ?? {};
  if (outcome === undefined) return found;
  const joined = withoutUnreplayed(combinedWith(check, outcome, found), notes!.unreplayed);
  // Ticks that can miss a run may only pass once zones have had their turn.
  const isNeeded = !hasAllStates(check) || hasStronglyFairTimers(check.model);
  const isCut =
    notes!.wasStopped === true && isNeeded && !settlesAll(outcome, joined) && isUnviolated(joined);
  return isCut ? { ...joined, ending: check.stop!, isTooShort: true } : joined;
}

/** Whether zones have ended, and each property has a proof or a trace. */
function settlesAll({ isExplored, zones }: SearchOutcome, { properties }: SearchOutcome): boolean {
  return (
    isExplored &&
    properties.every(({ name, trace }) => trace !== undefined || zones!.proved.includes(name))
  );
}

/** A run that wasn't replayed is no counterexample, but it rules out a pass. */
function withoutUnreplayed(
  outcome: SearchOutcome,
  names: ReadonlySet<string> | undefined,
): SearchOutcome {
  const why =
    'zones have found a run with too much drift to replay; let fewer clocks drift, or by less';
  const properties = outcome.properties.map((one): PropertyResult =>
    names?.has(one.name) === true && !one.trace ? { ...one, verdict: 'unknown', why } : one,
  );
  if (properties.every((one, at) => one === outcome.properties[at])) return outcome;
  const { aging } = outcome;
  return { ...outcome, properties, ...(aging && { aging: { ...aging, verdict: 'unknown' } }) };
}

/** @param outcome - That of zones. */
function combinedWith(
  check: Scheduler,
  outcome: SearchOutcome,
  found: SearchOutcome,
): SearchOutcome {
  const zones = outcome.zones!;
  const isDisputed =
    isContradicted(check, outcome) ||
    found.properties.some(({ name, trace }) => trace && zones.proved.includes(name));
  if (isDisputed) return withRunsOf(outcome, found);
  if (hasAllStates(check)) {
    const isOpen = zones.why !== undefined && hasStronglyFairTimers(check.model);
    return withRunsOf(outcome, isOpen ? { ...found, zones } : found);
  }
  const decision = decisionOfZones(check);
  if (decision?.ending === 'stopped' && isUnrefuted(found)) return withTurns(check, decision);
  const joined = joinedWith(outcome, found);
  if (
    !settlesAll(outcome, joined) ||
    check.options.ignored === 'error' ||
    found.ending === 'stopped'
  )
    return joined;
  return holdsWithAging(found) ? withoutDoubts(joined) : withCountsOf(outcome, joined);
}

/** If neither zones nor ticks can cover a long wait, one doubt about zones replaces those about the bounds on ticks. */
export function withNextStep(check: Scheduler, outcome: SearchOutcome): SearchOutcome {
  const { zones, isTooShort, hasGivenUp, doubts = [] } = outcome;
  const isCut = check.stop !== undefined || check.portfolios.some(({ cutBy }) => cutBy);
  if (zones?.why === undefined || isCut || hasOwnBound(check) || !isUnrefuted(outcome))
    return outcome;
  // A higher bound is no help if ticks have too many states already.
  const isTooLarge =
    hasRealDurations(check) ||
    inTicks(check).some(
      ({ timing, outcome: own }) => ['aging', 'horizon'].includes(timing.name) && own?.hasGivenUp,
    );
  if (!isTooLarge || !(hasGivenUp ?? isTooShort)) return outcome;
  const { hindrance } = portfolioOf(check, 'zones')!.notes;
  return {
    ...outcome,
    doubts: [
      ...doubts.filter(
        ({ kind }) => !['endless wait', 'short bound', 'unchecked half tick'].includes(kind),
      ),
      { kind: 'undecided', why: zones.why, hindrance },
    ],
  };
}

/** Ignores the proofs of zones. Their runs still count, because each was replayed. */
function withRunsOf(ofZones: SearchOutcome, found: SearchOutcome): SearchOutcome {
  const properties = found.properties.map((own, at) => {
    const other = ofZones.properties[at]!;
    return other.trace && !own.trace ? other : own;
  });
  if (properties.every((one, at) => one === found.properties[at])) return found;
  return joinedWith({ ...ofZones, properties, zones: { ...ofZones.zones!, proved: [] } }, found);
}

/** The outcome of the searches in ticks, with the better result for each property. */
function joinedWith(ofZones: SearchOutcome, found: SearchOutcome): SearchOutcome {
  const best = found.properties.map((own, at) => better(own, ofZones.properties[at]!));
  const taken = best.filter((one, at) => one !== found.properties[at]);
  const isComplete = found.isExplored && found.aging !== undefined && found.aging.why === undefined;
  const hasMissed =
    isComplete && best.some(({ trace }, at) => trace && !found.properties[at]!.trace);
  const why =
    'zones have found a run that the search in ticks has missed; check again with a shorter time.tick';
  const properties = best.map((one): PropertyResult =>
    hasMissed && !one.trace && !taken.includes(one) ? { ...one, verdict: 'unknown', why } : one,
  );
  const { knownSteps, measureCoverage } = hasMissed ? ofZones : found;
  return withDecisions(
    { ...found, properties, zones: ofZones.zones, knownSteps, measureCoverage },
    reportOf(ofZones, taken),
  );
}

/** The outcome of zones, with the verdicts and the traces of all searches. */
function withCountsOf(
  ofZones: SearchOutcome,
  { properties, traces, searches, aging }: SearchOutcome,
): SearchOutcome {
  const outcome = { ...ofZones, properties, traces, ...(searches && { searches }) };
  if (aging === undefined) return outcome;
  const { why: _, horizon: __, ...counts } = aging;
  return { ...outcome, aging: { ...counts, verdict: verdictOnProperties(outcome) } };
}

function holdsWithAging({ ending, bound, aging }: SearchOutcome): boolean {
  return ending === 'complete' && bound === undefined && aging?.verdict === 'holds';
}

function isUnrefuted(outcome: SearchOutcome): boolean {
  return verdictOnProperties(outcome) !== 'violated';
}

/** A run counts more than its absence, and a proof more than a bound. */
function better(own: PropertyResult, ofZones: PropertyResult): PropertyResult {
  if (own.trace === undefined) return ofZones.verdict === 'unknown' ? own : ofZones;
  return hasManyTicks(own) && (ofZones.trace?.steps.length ?? Infinity) < own.trace.steps.length
    ? ofZones
    : own;
}

/** Credits zones with the properties in their report. */
function withDecisions(outcome: SearchOutcome, report: SearchReport): SearchOutcome {
  const { searches, aging, traces } = outcome;
  const isOwn = (name: string) => !report.decided.includes(name);
  const others = searches?.map((one) => ({
    ...one,
    decided: one.decided.filter(isOwn),
    maybeLonger: one.maybeLonger.filter(isOwn),
  }));
  const hasTrace = report.maybeLonger.length > 0;
  return {
    ...outcome,
    traces: hasTrace ? 'as found' : traces,
    ...(others && report.decided.length > 0 && { searches: [...others, report] }),
    ...(aging &&
      aging.verdict !== 'unknown' &&
      hasTrace && {
        aging: { ...aging, verdict: verdictOnProperties({ ...outcome, isBounded: false }) },
      }),
  };
}

/** A search in ticks, without the doubts about what lies between and beyond them. Programs rely on its counts and its overall verdict. */
function withoutDoubts({ waits, doubts = [], ...outcome }: SearchOutcome): SearchOutcome {
  return {
    ...outcome,
    isTooShort: false,
    doubts: doubts.filter(({ kind }) => kind !== 'unchecked half tick'),
    ...(waits && { waits: { ...waits, between: undefined } }),
  };
}
