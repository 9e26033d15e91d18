/** When zones run, and how their results join those of the searches in ticks: see ADR 36. */
import { longWaitTicks } from '../../engine/system/time/clock-reads.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../errors.ts';
import type { Ages } from '../../protocol/model.ts';
import { verdictOnProperties } from '../conclude.ts';
import type { SearchOutcome } from '../search.ts';
import { agingReportOf, isExact, isUnviolated, portfolioOf } from './all-time.ts';
import { choosesBound, mayShare } from './chosen-bound.ts';
import type { SearchReport } from './evidence.ts';
import { isAsked, isFavored } from './plain-search.ts';
import type { Portfolio } from './portfolio.ts';
import type { Scheduler } from './scheduler.ts';
import { shares } from './shares.ts';
import type { Timing } from './timings.ts';

const workFor = {
  /** Aging, before zones join it. Most bugs of small models are found by then. */
  firstAging: 400_000,
  /** Zones go first for this long. That is about a tenth of what the other searches need for a bound. */
  headStart: { untimed: 1_000_000, timed: 3_000_000 },
  /** They keep the lead up to this, if they are promising or no other search can run. */
  promising: 20_000_000,
  /** After zones have decided, the others go on up to this, because they may have exact counts and a shortest trace. */
  others: { usual: 1_000_000, asked: 3_000_000 },
};

/** Zones look for a shorter counterexample if one has more ticks than this. */
const ticksMax = 50;

/** The last of the `timings`. */
export const zoneTiming: Timing = {
  name: 'zones',
  isFurther: true,
  only: 'zones',
  modelIfDue: (check) =>
    !portfolioOf(check, 'zones') && allowsZones(check) && needsZones(check)
      ? check.model
      : undefined,
  givesUp: (portfolio, check) =>
    isRefutedInTicks(check) ||
    hasAllStates(check) ||
    (!hasLead(portfolio) && !inTicks(check).some(({ isOpen }) => isOpen)),
  share: (check) => (hasLead(portfolioOf(check, 'zones')!) ? 1 / shares.rest : shares.rest),
};

/** Whether the caller can run zones, and hasn't asked for ticks up to a horizon. */
export function allowsZones({ settings, model }: Scheduler): boolean {
  return (
    settings.zones !== undefined && (model.protocol.machine ?? model.time.horizon) === undefined
  );
}

/** Whether the user has limited the runs. Zones would look beyond that limit. */
export function hasOwnBound({ model, options }: Scheduler): boolean {
  return (model.protocol.constraint ?? options.eventsMax ?? options.depthMax) !== undefined;
}

function needsZones(check: Scheduler): boolean {
  if (check.oddDelay !== undefined) return true;
  if (isRefutedInTicks(check)) return false;
  const [aging, declared] = [portfolioOf(check, 'aging'), check.portfolios[0]!];
  if (aging !== undefined) return !aging.isOpen || aging.work >= workFor.firstAging;
  if (
    !declared.isOpen ||
    hasOwnBound(check) ||
    !declared.evidence.needs(check.settings.zones!.decides)
  )
    return false;
  if (choosesBound(declared)) return !declared.growth!.isOfMessages;
  return (
    declared.isShared &&
    !isFavored(declared) &&
    (check.reached.longestWait?.ticks ?? 0) >= longWaitTicks
  );
}

function inTicks({ portfolios }: Scheduler): readonly Portfolio[] {
  return portfolios.filter(({ timing }) => timing !== zoneTiming);
}

function hasLead({ work, first, model, check }: Portfolio): boolean {
  if (first.standing.isPromising === true || check.oddDelay !== undefined)
    return work < workFor.promising;
  return work < workFor.headStart[model.time.timeouts === 'timed' ? 'timed' : 'untimed'];
}

/** Whether the check ends at a counterexample that zones can't improve. */
function isRefutedInTicks(check: Scheduler): boolean {
  const isFinal = ({ evidence, timing }: Portfolio) =>
    evidence.finalViolations.some((one) =>
      check.settings.zones!.decides(check.model.properties[one.name]!)
        ? !hasManyTicks(one)
        : timing.name !== 'horizon',
    );
  return check.options.keepGoing !== true && inTicks(check).some(isFinal);
}

function hasManyTicks({ trace }: PropertyResult): boolean {
  return (trace?.steps ?? []).filter(({ action }) => action.kind === 'tick').length > ticksMax;
}

/** Whether a search has visited every state of a model that reads no clock. */
function hasAllStates(check: Scheduler): boolean {
  const { decided } = portfolioOf(check, 'declared') ?? {};
  return decided?.isExplored === true && !decided.isBounded;
}

/** The outcome of zones, if it has all verdicts that the check needs. */
function decisionOfZones(check: Scheduler): SearchOutcome | undefined {
  const { outcome, evidence } = portfolioOf(check, 'zones') ?? {};
  if (outcome === undefined || isContradicted(check, outcome)) return undefined;
  if (outcome.isExplored && outcome.properties.every(({ verdict }) => verdict !== 'unknown'))
    return outcome;
  return evidence!.finalViolations.length > 0 && check.options.keepGoing !== true
    ? { ...outcome, ending: 'stopped' }
    : undefined;
}

/** Whether another search has a run that zones have ruled out. The run counts. */
function isContradicted(check: Scheduler, { zones }: SearchOutcome): boolean {
  return inTicks(check).some(({ evidence }) =>
    zones!.proved.some((name) => evidence.resultOf(name).trace !== undefined),
  );
}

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

/** Whether the searches in ticks go on after zones have decided. Programs rely on their counts and their shortest traces. */
function awaitsOthers(check: Scheduler, { ending }: SearchOutcome): boolean {
  const [others, aging, { checkpoint, ignored }] = [
    inTicks(check),
    portfolioOf(check, 'aging'),
    check.options,
  ];
  const own = others.findLast(({ timing }) => !timing.isFurther);
  if (!others.some(({ isOpen }) => isOpen) || isRefutedInTicks(check)) return true;
  if ((own && !mayShare(own)) || checkpoint !== undefined || ignored === 'error') return true;
  const { mayBeFinite } = portfolioOf(check, 'zones')!.first.standing;
  if (ending === 'complete' && (aging ? isExact(aging) : own!.growth && mayBeFinite)) return true;
  const work = others.reduce((sum, one) => sum + one.work, 0);
  return work < workFor.others[own && isAsked(own) ? 'asked' : 'usual'];
}

/** Whether zones have made any further search for bugs pointless. */
export function isDecidedByZones(check: Scheduler): boolean {
  return decisionOfZones(check) !== undefined;
}

/** The outcome of zones, with a report on each search that has run. */
function withTurns(check: Scheduler, outcome: SearchOutcome): SearchOutcome {
  const members = inTicks(check)
    .flatMap((one) => one.members)
    .sort((one, other) => one.standing.states - other.standing.states);
  const tried = new Map(
    members.map(({ kind: { name }, standing: { states } }) => [
      name,
      { name, states, decided: [], maybeLonger: [] },
    ]),
  );
  const decided = outcome.properties.filter(({ verdict }) => verdict !== 'unknown');
  const aging = portfolioOf(check, 'aging');
  const verdict = verdictOnProperties(outcome);
  return {
    ...outcome,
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
  const { outcome } = portfolioOf(check, 'zones') ?? {};
  if (outcome === undefined || hasAllStates(check)) return found;
  const zones = outcome.zones!;
  if (
    isContradicted(check, outcome) ||
    found.properties.some(({ name, trace }) => trace && zones.proved.includes(name))
  )
    return found;
  const properties = found.properties.map((own, at) => better(own, outcome.properties[at]!));
  const taken = properties.filter((one, at) => one !== found.properties[at]);
  const isSettled = ({ name, trace }: PropertyResult) =>
    trace !== undefined || zones.proved.includes(name);
  const isProof =
    outcome.isExplored && properties.every(isSettled) && check.options.ignored !== 'error';
  const hasCounts = holdsWithAging(found);
  const decision = decisionOfZones(check);
  if (isProof && !hasCounts && found.ending !== 'stopped')
    return withTurns(check, { ...outcome, properties });
  if (decision?.ending === 'stopped' && isUnrefuted(found)) return withTurns(check, decision);
  const joined = withDecisions({ ...found, properties, zones }, reportOf(outcome, taken));
  if (isProof && hasCounts) return withoutBounds(joined);
  // Aging may only pass once zones have had their turn.
  const isCut = check.stop === 'interrupted' && zones.why !== undefined && isUnviolated(joined);
  return isCut ? { ...joined, ending: 'interrupted', isTooShort: true } : joined;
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

/** The counts of a search in ticks, without the doubts about what lies between and beyond them. */
function withoutBounds({ waits, doubts = [], ...outcome }: SearchOutcome): SearchOutcome {
  return {
    ...outcome,
    isBounded: false,
    isTooShort: false,
    doubts: doubts.filter(({ kind }) => kind !== 'unchecked half tick'),
    ...(waits && { waits: { ...waits, between: undefined } }),
  };
}

/** The ages with which aging has to start again, because zones have left it a property and have found a threshold beyond its tests. */
export function agesAfterZones(check: Scheduler): Ages | undefined {
  const [zones, aging] = [portfolioOf(check, 'zones'), portfolioOf(check, 'aging')];
  if (!zones || !aging || (zones.isOpen && hasLead(zones)) || check.stop || isDecidedByZones(check))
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
