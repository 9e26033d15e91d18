/** When zones run, and how long the searches in ticks go on beside them: see ADR 36. */
import { longWaitTicks } from '../../engine/system/time/clock-reads.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import type { Ages } from '../../protocol/model.ts';
import type { SearchOutcome } from '../search.ts';
import { isExact, portfolioOf } from './all-time.ts';
import { choosesBound, mayShare } from './chosen-bound.ts';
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
  /** In a finite model, they only gain by long waits. Their head start is this much for each tick of the longest one. */
  tickOfWait: 200,
  /** They keep the lead up to this, if they are promising or no other search can run. */
  promising: 20_000_000,
  /** After zones have decided, the others go on up to this, because they may have exact counts and a shortest trace. */
  others: { usual: 1_000_000, asked: 2_000_000 },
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

/** Whether the user has limited the runs. Zones would look beyond that limit. */
export function hasOwnBound({ model, options, settings }: Scheduler): boolean {
  if (settings.prefersZones === true) return false;
  return (model.protocol.constraint ?? options.eventsMax ?? options.depthMax) !== undefined;
}

function needsZones(check: Scheduler): boolean {
  if (check.oddDelay !== undefined || check.settings.prefersZones === true) return true;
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
  return declared.isShared && !isFavored(declared) && hasLongWait(check);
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
  if (first.standing.isPromising === true || check.oddDelay !== undefined)
    return work < workFor.promising;
  const { isOpen, growth } = portfolioOf(check, 'declared') ?? {};
  if (isOpen === true && growth === undefined && check.settings.prefersZones !== true)
    return (
      work <
      Math.min(workFor.promising, workFor.tickOfWait * (check.reached.longestWait?.ticks ?? 0))
    );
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

/** Whether stretches of time would make a trace much shorter. */
export function hasManyTicks({ trace }: PropertyResult): boolean {
  return (trace?.steps ?? []).filter(({ action }) => action.kind === 'tick').length > ticksMax;
}

/** Whether a search has visited every state of a model that reads no clock. */
export function hasAllStates(check: Scheduler): boolean {
  const { decided } = portfolioOf(check, 'declared') ?? {};
  return decided?.isExplored === true && !decided.isBounded;
}

/** The outcome of zones, if it has all verdicts that the check needs. */
export function decisionOfZones(check: Scheduler): SearchOutcome | undefined {
  const { outcome, evidence } = portfolioOf(check, 'zones') ?? {};
  if (outcome === undefined || isContradicted(check, outcome)) return undefined;
  if (outcome.isExplored && outcome.properties.every(({ verdict }) => verdict !== 'unknown'))
    return outcome;
  const goesOn = check.options.keepGoing === true && check.oddDelay === undefined;
  return evidence!.finalViolations.length > 0 && !goesOn
    ? { ...outcome, ending: 'stopped' }
    : undefined;
}

/** Whether another search has a run that zones have ruled out. The run counts. */
export function isContradicted(check: Scheduler, { zones }: SearchOutcome): boolean {
  return inTicks(check).some(({ evidence }) =>
    zones!.proved.some((name) => evidence.resultOf(name).trace !== undefined),
  );
}

/** Whether the searches in ticks go on after zones have decided. Programs rely on their counts and their shortest traces. */
export function awaitsOthers(check: Scheduler, { ending }: SearchOutcome): boolean {
  const [others, aging, { checkpoint, ignored }] = [
    inTicks(check),
    portfolioOf(check, 'aging'),
    check.options,
  ];
  const own = others.findLast(({ timing }) => !timing.isFurther);
  if (!others.some(({ isOpen }) => isOpen) || isRefutedInTicks(check)) return true;
  if (check.settings.prefersZones === true) return false;
  if ((own && !mayShare(own)) || checkpoint !== undefined || ignored === 'error') return true;
  if (ending === 'complete' && (aging ? isExact(aging) : mayCountAll(own!))) return true;
  return workInTicks(check) < workFor.others[own && isAsked(own) ? 'asked' : 'usual'];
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
