/** The ways to treat time. A model that reads the clock and declares no horizon needs several: see ADR 26. */
import { judges } from '../../engine/refinement.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { System } from '../../engine/system/system.ts';
import { AgesTooCoarse, CannotAge, firstAges } from '../../engine/system/time/ages.ts';
import { longWaitTicks, type Wait } from '../../engine/system/time/clock-reads.ts';
import { isOddDelay } from '../../engine/system/time/clock.ts';
import {
  fixHorizon,
  horizonAskedBy,
  withGrowingHorizon,
} from '../../engine/system/time/horizon.ts';
import { savedHorizon, withoutSaved } from '../../engine/verdict/checkpoint.ts';
import { premisesOf } from '../../engine/verdict/property-kinds.ts';
import { inRealTime, withRealTimes } from '../../engine/verdict/real-time.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { AsyncCheckOptions } from '../check.ts';
import type { Hindrance } from '../doubts.ts';
import type { EarlyEnding, SearchOutcome } from '../search.ts';
import { choosesBound, hasNoEnd, outlastsHorizon, whyEndless } from './chosen-bound.ts';
import { gridTiming, isRefutedInTime, sampledGridTiming } from './grids.ts';
import { isEndInSight, shares } from './shares.ts';
import type { Scheduler } from './scheduler.ts';
import { isExact, isUnviolated, Portfolio, portfolioOf } from './portfolio.ts';
import { isBeyondZones, isHopeless, zoneTiming } from './zone-timing.ts';

/** When searches treat time in one way, and for how long. Work is about microseconds: see `workOf`. */
export interface Timing {
  readonly name: 'declared' | 'aging' | 'horizon' | 'grid' | 'sampled grid' | 'zones';
  /** Whether it goes beyond the search that the options describe, so that only their limits apply. */
  readonly isFurther: boolean;
  /** The only search of its portfolios. By default, they begin with the plain search. */
  readonly only?: 'walks' | 'zones';
  /** The model of a portfolio to open now, if one is due. Asked before each turn. */
  readonly modelIfDue: (check: Scheduler) => Model | undefined;
  /** Whether an open portfolio ends without a decision. */
  readonly givesUp: (portfolio: Portfolio, check: Scheduler) => boolean;
  /** The share of all its searches together. Default: 1. */
  readonly share?: (check: Scheduler) => number;
}

/** What a portfolio has learned about time. It outlasts a restart. */
export interface TimeNotes {
  /** The default horizon that the model needs, because it reads the clock or has an error after so many ticks. */
  horizon?: number;
  /** Why times can't age, as a clause. */
  why?: string;
  /** Whether a step or property gives another result half a tick later. */
  tellsHalfTicks?: true;
  longestWait?: Wait;
  /** The durations with which the code has compared times, as zones report them. */
  thresholdsMs?: ReadonlySet<number>;
  /** Whether it has given up where more work might have found a bug. No grid may pass then. */
  isHopeless?: boolean;
  /** What has kept zones from a proof, if a change of the spec can remove it. */
  hindrance?: Hindrance | undefined;
  /** Whether zones have only collected thresholds, because a bound of the user may cut off runs. */
  isBounded?: boolean;
  /** The limit of the caller at which zones have withdrawn. */
  limit?: EarlyEnding;
}

const workFor = {
  /** Aging, before the default horizon joins it. */
  firstAging: 1_500_000,
  /** Aging in all, and the default horizon if it only adds its counts to a known result. */
  aging: 30_000_000,
  /** The default horizon, if it can't pass or has no end in sight. */
  hopelessHorizon: 6_000_000,
};
/** The default horizon also joins after this share of the caller's time. */
const firstTimeShare = 0.2;

/** Every timing. See `docs/how-it-works/12-choosing-searches.md`. */
export const timings: readonly Timing[] = [
  {
    name: 'declared',
    isFurther: false,
    modelIfDue: (check) =>
      check.portfolios.length > 0 || check.firstHorizon ? undefined : check.model,
    givesUp: (portfolio) => isHopeless(portfolio),
  },
  {
    name: 'aging',
    isFurther: true,
    modelIfDue: (check) =>
      portfolioOf(check, 'aging') || !check.firstHorizon ? undefined : aged(check.model),
    givesUp: (portfolio, check) => {
      const { agesFirst = false, search, eventsMax } = check.options;
      const isNamed = search === 'breadth-first' || eventsMax !== undefined;
      const workMax = agesFirst && isNamed ? Infinity : workFor.aging;
      portfolio.notes.isHopeless =
        !isNamed &&
        (isBeyondZones(portfolio) ||
          (outlastsHorizon(portfolio) && isHopeless(portfolio, workMax)));
      if (portfolio.notes.isHopeless) return true;
      return hasNoEnd(portfolio) || portfolio.work >= workMax || isRefutedInTime(check);
    },
    share: (check) =>
      check.options.agesFirst === true || outlastsHorizon(portfolioOf(check, 'aging')!)
        ? shares.favorite
        : shares.walks,
  },
  {
    name: 'horizon',
    isFurther: false,
    modelIfDue: (check) => {
      const aging = portfolioOf(check, 'aging');
      if (
        aging === undefined ||
        isProved(check) ||
        (aging.cutBy === 'interrupted' && aging.outcome)
      )
        return undefined;
      const { eventsMax, timeUsed } = check.options;
      if (eventsMax !== undefined && (aging.isOpen || aging.outcome)) return undefined;
      const isEarly = aging.work < workFor.firstAging && (timeUsed?.() ?? 0) <= firstTimeShare;
      // It reports an error that aging has met, with real times. No run within a bound that was set gets there.
      const horizon = Math.max(aging.notes.horizon ?? check.firstHorizon!, (eventsMax ?? 0) + 2);
      const isNew = horizon > (portfolioOf(check, 'horizon')?.model.time.horizon ?? 0);
      return isNew && !(aging.isOpen && isEarly)
        ? withGrowingHorizon(check.model, horizon)
        : undefined;
    },
    givesUp: (portfolio, check) => {
      const { decided, work } = portfolioOf(check, 'aging')!;
      const { checkpoint, workers, statesMax } = check.options;
      if (portfolio !== portfolioOf(check, 'horizon') || isRefutedInTime(check)) return true;
      if (decided === undefined) return isOutOfReach(portfolio) || isBeyondZones(portfolio);
      if (refutes(portfolio.results, decided)) return false;
      // These options only matter if this portfolio goes on.
      const isWanted = (checkpoint ?? workers ?? statesMax) !== undefined;
      return (
        isProved(check) ||
        (!isWanted && portfolio.work > workFor.aging * Math.max(1, work / workFor.firstAging))
      );
    },
    share: (check) =>
      outlastsHorizon(portfolioOf(check, 'horizon')!) ? shares.walks : shares.favorite,
  },
  sampledGridTiming,
  gridTiming,
  zoneTiming,
];

function aged(model: Model): Model {
  return { ...model, clocks: { ages: firstAges(model) } };
}

/** Whether the default horizon gives up after aging has: it can't pass, or it is far from its end in a model that grows or waits long. */
function isOutOfReach(portfolio: Portfolio): boolean {
  const { check, work, reached, running, isShared } = portfolio;
  const { isOpen, growth } = portfolioOf(check, 'aging')!;
  const isBusy = running.some(({ standing }) => standing.hasFinding) || choosesBound(portfolio);
  if (isOpen || !isShared || isBusy || work < workFor.hopelessHorizon) return false;
  const isLarge = growth !== undefined || (reached.longestWait?.ticks ?? 0) >= longWaitTicks;
  const isFar =
    work > workFor.aging || (work > 2 * workFor.hopelessHorizon && !isEndInSight(portfolio));
  return outlastsHorizon(portfolio) || (isLarge && isFar);
}

/** Whether the caller takes the decision of aging as it is. */
function isProved(check: Scheduler): boolean {
  return check.options.agesFirst === true && isExact(portfolioOf(check, 'aging')!);
}

/** Whether a search up to a horizon has a trace that aging has missed, through a wrong assumption or its bound on copies. */
function refutes(bounded: readonly PropertyResult[], aged: SearchOutcome): boolean {
  return bounded.some((own, at) => {
    const other = aged.properties[at]!;
    const isReal =
      hasTrait(own, 'isAssertion') || showsWitness(own.kind) || other.copiesMax !== undefined;
    const isReached = own.trace !== undefined && isReal;
    return isReached && other.trace === undefined && other.verdict !== 'unknown';
  });
}

/** Opens a portfolio. */
export function newPortfolio(
  check: Scheduler,
  timing: Timing,
  model: Model,
  notes: TimeNotes = {},
): Portfolio {
  const { options } = check;
  if (!timing.isFurther) {
    const { checkpoint } = options;
    const hasGrown =
      timing.name === 'horizon' &&
      checkpoint?.saved &&
      savedHorizon(checkpoint.saved) !== model.time.horizon;
    const own = hasGrown ? { ...options, checkpoint: withoutSaved(checkpoint) } : options;
    return new Portfolio(check, { timing, model, options: own, notes });
  }
  const { depthMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue, mutant } = options;
  const limits: AsyncCheckOptions = {
    search: options.agesFirst === true ? 'auto' : undefined,
    // The other portfolios end within seconds anyway. A limit on their states would only keep the check from passing.
    statesMax: timing.name === 'aging' ? options.statesMax : undefined,
    eventsMax: options.eventsMax,
    ...{ depthMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue, mutant },
  };
  const clocks = timing.only ? undefined : clocksFor(check, timing, model, notes);
  const searched = clocks ? { ...model, clocks } : model;
  return new Portfolio(check, { timing, model: searched, options: limits, notes });
}

/** The clocks of a further search, with the probes that it needs. Probes look for long waits and for the effect of half a tick. */
function clocksFor(
  check: Scheduler,
  timing: Timing,
  { time, clocks: { ages } = {} }: Model,
  notes: TimeNotes,
): Model['clocks'] {
  const onBetweenTicks = () => void (notes.tellsHalfTicks = true);
  if (timing.name === 'aging') return { ages, onBetweenTicks };
  if (ages !== undefined) return { ages, skipsWaits: check.options.eventsMax === undefined };
  // Aging has probed every step already, if it has come to its end.
  const needsProbes = time.tick === check.model.time.tick && !isExact(portfolioOf(check, 'aging')!);
  return needsProbes ? { onBetweenTicks } : undefined;
}

/** Whether an error only shows that a portfolio has to treat time in another way. */
export function isAboutTime(
  { model: { time, clocks }, timing }: Portfolio,
  error: unknown,
): error is Error {
  if (error instanceof AgesTooCoarse || error instanceof CannotAge) return true;
  if (timing.name === 'grid' && isUnfit(error)) return true;
  if (timing.isFurther) return clocks?.ages !== undefined && error instanceof FaultlineError;
  return time.timeouts === 'timed' && (horizonAskedBy(error) ?? 0) > (time.horizon ?? 0);
}

/** The moments between two ticks may need a clock, a delay or a number of initial states that a grid doesn't have. */
function isUnfit(error: unknown): boolean {
  const hasManyStarts = error instanceof FaultlineError && error.code === 'FL109';
  return hasManyStarts || horizonAskedBy(error) !== undefined || isOddDelay(error);
}

/** What follows such an error: a new portfolio with more exact ages or a longer horizon, or the same portfolio with a note. */
export function portfolioAfter(check: Scheduler, portfolio: Portfolio, error: Error): Portfolio {
  const { model, timing, notes, work, climb } = portfolio;
  if (timing.name === 'horizon')
    return newPortfolio(check, timing, withGrowingHorizon(model, horizonAskedBy(error)!));
  if (timing.name === 'declared') notes.horizon = horizonAskedBy(error)!;
  else if (error instanceof AgesTooCoarse) {
    const { ages } = error;
    // The clock then moves within each second, so time never stands still.
    const isRounded = ages.unitMs > (model.time.tick ?? 1);
    if (
      !isRounded ||
      !Object.values(model.properties).some((one) => hasTrait(one, 'readsDeadlocks'))
    )
      return Object.assign(newPortfolio(check, timing, { ...model, clocks: { ages } }, notes), {
        work,
        climb,
      });
    notes.why = 'a chart rounds the time to seconds, and a deadlock needs ticks of whole seconds';
  } else if (error instanceof FaultlineError) {
    const steps = error instanceof SpecError ? error.trace.steps : [];
    notes.horizon = Math.max(8, steps.filter(({ action }) => action.kind === 'tick').length + 1);
    // No horizon follows a rung. Its error is reported with real times, or at least keeps the check from passing.
    if (timing.name === 'grid' && error instanceof SpecError && !isUnfit(error)) {
      const trace = withRealTimes(error.trace);
      if (trace !== undefined) throw new SpecError(error, trace);
      notes.isHopeless = true;
    }
    notes.why = `the search for all time has met an error (${error.problem.replace(/\.$/, '')})`;
  } else notes.why = error.message;
  return portfolio;
}

/** Notes the longest wait in the tables of a search, before these are freed. */
export function noteWaits({ notes }: Portfolio, stateSlots: StateSlots): void {
  const wait = longestWaitIn(stateSlots);
  if (wait !== undefined && wait.ticks > (notes.longestWait?.ticks ?? 0)) notes.longestWait = wait;
}

/** The outcome of a portfolio, with real times in its traces. What explains it later can no longer change the timing. */
export function finishedInTime(portfolio: Portfolio, outcome: SearchOutcome): SearchOutcome {
  const { clocks, ...model } = portfolio.model;
  fixHorizon(model);
  if (clocks?.ages === undefined) return outcome;
  const open = portfolio.withinBound.find(({ verdict }) => verdict === 'unknown');
  if (outcome.bound?.isChosen === true && isUnviolated(outcome))
    portfolio.notes.why = whyEndless(portfolio.growth!);
  else if (open && isUnviolated(outcome))
    portfolio.notes.why = `a bound on copies can't decide ${open.name} for all time`;
  const system = outcome.run?.system ?? new System(portfolio.model);
  const properties = outcome.properties.map((property) => inRealTime(system, property, judges));
  // The premises may need more exact ages than their properties.
  const hasPremises = Object.values(model.properties).some((one) => premisesOf(one).length > 0);
  if (hasPremises && outcome.isExplored) outcome.measureCoverage();
  for (const { tables } of outcome.knownSteps) tables.probes!.isOn = false;
  return { ...outcome, model, properties };
}
