/**
 * The outcome of a check whose searches have ended. Its verdicts come from the ledger alone. This file chooses the search whose
 * counts it has, and fills in the fields that describe single searches. Programs rely on these, but no property's verdict does.
 */
import { isCutShort, type SearchOutcome, type SearchReport } from '../search.ts';
import type { AgingResult, PropertyResult, Verdict } from '../../engine/verdict/verdict.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { FinishedClimb } from '../climbing.ts';
import { verdictOnProperties } from '../conclude.ts';
import { endlessWait, type Doubt } from '../doubts.ts';
import { missesMoments } from '../entries.ts';
import {
  confirmationsOf,
  isFullScope,
  judge,
  ofKind,
  resultsFrom,
  shortfallOf,
  wrongProofsIn,
  type Ledger,
} from '../ledger.ts';
import { whyEndless } from './chosen-bound.ts';
import { isRefutedInTime, rungsOf } from './grids.ts';
import { portfolioOf, type Portfolio } from './portfolio.ts';
import { hasRealDurations } from './real-durations.ts';
import { isRefutedBy, ledgerSoFar } from './reports.ts';
import type { Scheduler } from './scheduler.ts';
import {
  canAddMoments,
  decisionOfZones,
  hasAllStates,
  hasOwnBound,
  inTicks,
} from './zone-timing.ts';

/** What the ledger says about a check. */
interface Judged {
  readonly ledger: Ledger;
  readonly properties: readonly PropertyResult[];
  /** The worst verdict of the properties. */
  readonly verdict: Verdict;
}

/** The outcome of a check in which no portfolio is open. */
export function outcomeOf(check: Scheduler, climbed?: FinishedClimb): SearchOutcome {
  const counted = countedPortfolio(check, judged(check, []));
  // Of two traces that are equally good, the one that belongs to the counts is shown.
  const found = judged(check, counted.report);
  const { ledger, properties, verdict } = found;
  const { hasGivenUp, ...main } = counted.outcome!;
  const isOfZones = counted.timing.name === 'zones';
  const entries = properties.map(({ name, kind }) => judge(ledger, name, showsWitness(kind)).entry);
  const { knownSteps, measureCoverage } = exercisingOutcome(check, counted, properties);
  return {
    ...main,
    model: { ...main.model, properties: check.model.properties },
    ledger,
    properties,
    knownSteps,
    measureCoverage,
    isBounded: main.isBounded || hasOnlyGrids(check),
    ending: endingOf(check, counted, found),
    ...(hasGivenUp && verdict !== 'violated' && { hasGivenUp }),
    traces: entries.some((one) => one?.kind === 'run' && !one.isShortest) ? 'as found' : 'shortest',
    doubts: doubtsOf(check, counted, found),
    ...searchesOf(check, counted, found, climbed),
    ...(climbed?.isChosen && { climbed: climbed.climb.reach }),
    ...zonesOf(check, found, isOfZones),
    ...agingOf(check, counted, found),
  };
}

/** @param first - The entries to prefer. */
function judged(check: Scheduler, first: Ledger): Judged {
  const { model, portfolios, stop } = check;
  const all = [...new Set([...first, ...ledgerSoFar(check)])];
  // If the check has ended early, the search that might have dismissed a violation on a grid hasn't run.
  const isFinished = stop === undefined && !isRefutedBy(check, portfolios);
  const shown = ofKind(all, 'run').map(({ property }) => property);
  const confirmed = confirmationsOf(all).filter(
    (one) => isFinished || shown.includes(one.property),
  );
  const ledger = [...all, ...confirmed];
  const properties = resultsFrom(ledger, model);
  const verdict = verdictOnProperties({
    model,
    properties,
    isExplored: true,
    isBounded: hasOnlyGrids(check),
  });
  return { ledger, properties, verdict };
}

/** Whether ticks miss some moments, and zones haven't covered them. */
function hasOnlyGrids(check: Scheduler): boolean {
  const hasGrid = portfolioOf(check, 'aging') !== undefined || missesMoments(check.model);
  return hasGrid && portfolioOf(check, 'zones')?.outcome?.isExplored !== true;
}

/** The portfolio whose counts the check reports. */
function countedPortfolio(check: Scheduler, found: Judged): Portfolio {
  const [zones, ticks] = [portfolioOf(check, 'zones'), countedTicks(check, found)];
  if (ticks === undefined) return zones!;
  if (zones?.outcome === undefined || hasAllStates(check)) return ticks;
  if (found.verdict === 'violated' && verdictOnProperties(ticks.outcome!) !== 'violated')
    if (decisionOfZones(check)?.ending === 'stopped') return zones;
  const { isExplored, zones: own } = zones.outcome;
  const settlesAll =
    isExplored && found.properties.every(({ name, trace }) => trace ?? own!.proved.includes(name));
  const isTrusted = settlesAll && wrongProofsIn(found.ledger).length === 0;
  return isTrusted && !keepsCounts(ticks, found) ? zones : ticks;
}

/** Whether a search in ticks keeps its counts beside a proof: it has counted all states, has met a violation, or reports ignored messages. */
function keepsCounts({ check, outcome }: Portfolio, { verdict }: Judged): boolean {
  const { ending, bound } = outcome!;
  const aged = portfolioOf(check, 'aging')?.decided;
  const hasCountedAll =
    ending === 'complete' && !bound && aged?.isExplored === true && !aged.isBounded;
  const hasStopped = ending === 'stopped' && verdict === 'violated';
  return hasCountedAll || hasStopped || check.options.ignored === 'error';
}

/** The first search in ticks that agrees with the verdict. Undefined if zones have ended the check before any of them. */
function countedTicks(check: Scheduler, { verdict, properties }: Judged): Portfolio | undefined {
  if (check.isDecidedByZones) return undefined;
  const [aging, horizon] = [portfolioOf(check, 'aging'), portfolioOf(check, 'horizon')];
  const hasHorizon = properties.some(({ scope }) => scope?.grid?.untilMs !== undefined);
  const isBound = aging?.outcome?.bound?.isChosen === true;
  if (isBound && !hasHorizon && verdict !== 'violated') return aging;
  const longest = rungsOf(check, 'longer').findLast(({ decided }) => decided);
  const forAllTime = [aging?.decided && aging, longest, horizon, aging];
  const candidates = [
    ...(aging ? [] : [check.portfolios[0]]),
    ...(check.options.agesFirst === true || !horizon?.decided ? [] : [horizon]),
    ...forAllTime,
    rungsOf(check, 'older').findLast(({ decided }) => decided),
    rungsOf(check, 'finer').findLast(({ decided }) => decided),
  ].filter((one): one is Portfolio => one?.outcome !== undefined);
  // A violation that a finer grid has dismissed is no reason to report other counts, unless it has stopped the search.
  const agrees = ({ outcome, isFiner }: Portfolio) =>
    verdict === 'violated'
      ? !isFiner && verdictOnProperties(outcome!) === 'violated'
      : outcome!.ending !== 'stopped';
  return candidates.find(agrees) ?? candidates[0];
}

/** The outcome whose steps show which parts of the charts were exercised. A run between two ticks may pass further parts. */
function exercisingOutcome(
  check: Scheduler,
  counted: Portfolio,
  properties: readonly PropertyResult[],
): SearchOutcome {
  const own = counted.outcome!;
  const missed = properties.flatMap(({ name, trace }) =>
    trace && !own.properties.some((one) => one.name === name && one.trace) ? trace : [],
  );
  const finder = check.portfolios.find(
    ({ outcome, timing }) =>
      ['zones', 'grid'].includes(timing.name) &&
      outcome?.properties.some(({ trace }) => trace && missed.includes(trace)),
  );
  return own.isExplored && finder ? finder.outcome! : own;
}

/** The ending of the counted search, unless a limit has kept a later search from its work. */
function endingOf(check: Scheduler, counted: Portfolio, { ledger, verdict }: Judged) {
  const { ending, hasGivenUp } = counted.outcome!;
  const zones = portfolioOf(check, 'zones')?.outcome;
  if (verdict === 'violated') return hasGivenUp ? 'stopped' : ending;
  const limits = ofKind(ledger, 'stopped').flatMap(({ by }) =>
    by === 'work' || by === 'violation' ? [] : by,
  );
  const lastStop = verdict === 'unknown' ? check.stop : undefined;
  const limit = limits.includes('interrupted') ? 'interrupted' : (limits[0] ?? lastStop);
  // Unless some search has covered all runs, the one that was stopped might have found an error in a chart.
  const isCovered =
    verdict !== 'unknown' && (hasAllStates(check) ? !hasOnlyGrids(check) : zones?.isExplored);
  if (limit === undefined || isCovered === true) return ending;
  return !isCutShort(ending) || limit === 'interrupted' ? limit : ending;
}

function doubtsOf(check: Scheduler, counted: Portfolio, found: Judged): readonly Doubt[] {
  const { ledger, properties, verdict } = found;
  const { doubts = [], bound, model } = counted.outcome!;
  const shortfalls = ofKind(verdict === 'unknown' ? counted.report : [], 'no run').flatMap(
    (one) => shortfallOf(ledger, one) ?? [],
  );
  const ofLimits = shortfalls
    .slice(0, 1)
    .map((one): Doubt =>
      one.kind === 'short bound' ? { ...one, bound: bound! } : endlessWait(model, one.wait),
    );
  const finer = rungsOf(check, 'finer').find(({ outcome }) =>
    outcome?.properties.some(
      ({ trace }) =>
        trace && properties.some((one) => one.trace === trace && one.verdict === 'violated'),
    ),
  );
  const [wrong, { tick: tickMs = 1 }] = [wrongProofsIn(ledger), check.model.time];
  return [
    ...doubts,
    ...(verdict === 'unknown' ? (undecidedDoubt(check, counted, ofLimits) ?? ofLimits) : []),
    ...(finer ? [{ kind: 'finer grid', tickMs, finerMs: finer.model.time.tick! } as const] : []),
    ...(wrong.length === 0
      ? []
      : [{ kind: 'wrong proof', properties: wrong.map(({ property }) => property) } as const]),
  ];
}

/** If neither zones nor ticks can cover a long wait, one doubt about zones replaces those about the limits on ticks. */
function undecidedDoubt(
  check: Scheduler,
  counted: Portfolio,
  ofLimits: readonly Doubt[],
): readonly Doubt[] | undefined {
  const zones = portfolioOf(check, 'zones');
  const why = zones?.outcome?.zones!.why;
  const isCut = check.stop !== undefined || check.portfolios.some(({ cutBy }) => cutBy);
  if (why === undefined || isCut || hasOwnBound(check)) return undefined;
  // A higher bound is no help if ticks have too many states already.
  const isTooLarge =
    hasRealDurations(check) ||
    (['aging', 'horizon'] as const).some((name) => portfolioOf(check, name)?.outcome?.hasGivenUp);
  const hasFailed =
    counted.outcome!.hasGivenUp ??
    (ofLimits.length > 0 || portfolioOf(check, 'aging')?.notes.isHopeless === true);
  return isTooLarge && hasFailed
    ? [{ kind: 'undecided', why, hindrance: zones!.notes.hindrance }]
    : undefined;
}

/** What each search has done, if several have taken turns or a random run has decided a property. */
function searchesOf(
  check: Scheduler,
  counted: Portfolio,
  { ledger, properties }: Judged,
  climbed: FinishedClimb | undefined,
): Pick<SearchOutcome, 'searches'> {
  const entries = properties.flatMap(({ name, kind }) => {
    const { entry } = judge(ledger, name, showsWitness(kind));
    return entry?.kind === 'run' || entry?.kind === 'no run' ? entry : [];
  });
  const statesOf = new Map(
    check.portfolios
      .flatMap(({ members }) => members)
      .sort((one, other) => one.standing.states - other.standing.states)
      .map(({ kind, standing }) => [kind.name, standing.states]),
  );
  if (climbed) statesOf.set('climb', climbed.climb.runs.stepCount);
  const isOfZones = counted.timing.name === 'zones';
  if (isOfZones) statesOf.set('zones', counted.outcome!.distinctStates);
  const known = counted.outcome!.searches ?? [];
  const tried = isOfZones ? inTicks(check).flatMap(({ members }) => members) : [];
  const deciders = entries.map(({ by }) => by);
  const names = new Set([
    ...known.map(({ name }) => name),
    ...tried.flatMap(({ kind, standing }) => (standing.states > 0 ? kind.name : [])),
    ...(isOfZones ? (['zones'] as const) : []),
  ]);
  const isSampled = deciders.includes('climb') || deciders.includes('walks');
  if (names.size === 0 && !isSampled) return {};
  const searches = [...new Set([...names, ...deciders])].map((name): SearchReport => {
    const own = entries.filter(({ by }) => by === name);
    return {
      name,
      states: statesOf.get(name) ?? 0,
      ...known.find((one) => one.name === name),
      decided: own.map(({ property }) => property),
      maybeLonger: own.flatMap((one) =>
        one.kind === 'run' && !one.isShortest ? one.property : [],
      ),
    };
  });
  return { searches };
}

/** What zones have found, unless ticks have covered everything without them. */
function zonesOf(
  check: Scheduler,
  { ledger }: Judged,
  isOfZones: boolean,
): Pick<SearchOutcome, 'zones'> {
  const { outcome, notes } = portfolioOf(check, 'zones') ?? {};
  if (outcome === undefined || (!isOfZones && hasAllStates(check) && !canAddMoments(check)))
    return {};
  const isWrong = wrongProofsIn(ledger).some(({ by }) => by === 'zones');
  const { hindrance } = notes!;
  return {
    zones: { ...outcome.zones!, ...(isWrong && { proved: [] }) },
    ...(hindrance && { hindrance }),
  };
}

/** What is known about all time, if the model reads the clock. */
function agingOf(check: Scheduler, counted: Portfolio, found: Judged): { aging?: AgingResult } {
  const aging = portfolioOf(check, 'aging');
  if (aging === undefined || (counted === aging && !aging.decided)) return {};
  const { decided, outcome, model, notes, growth, cutBy } = aging;
  const { exactAgeMs, exactGapMs } = model.clocks!.ages!;
  const counts = { states: outcome?.distinctStates ?? 0, exactAgeMs, exactGapMs };
  const isProved =
    counted.timing.name === 'zones' ||
    found.properties.every(({ scope }) => scope !== undefined && isFullScope(scope));
  if (
    decided !== undefined ||
    (isProved && found.properties.length > 0) ||
    !counted.outcome!.model.time.horizon
  )
    return { aging: { ...counts, verdict: found.verdict } };
  if (isRefutedInTime(check) && (notes.why ?? growth ?? cutBy) === undefined) return {};
  const longest = rungsOf(check, 'longer').findLast((one) => one.decided) ?? counted;
  const horizon = longest.model.time.horizon!;
  return { aging: { ...counts, verdict: 'unknown', why: whyUndecided(aging), horizon } };
}

function whyUndecided({ notes, growth, cutBy }: Portfolio): string {
  const cut = cutBy === 'interrupted' ? 'was interrupted' : 'was stopped by a limit';
  if (cutBy !== undefined) return notes.why ?? `the search for all time ${cut}`;
  return notes.why ?? (growth ? whyEndless(growth) : 'the search for all time has too many states');
}
