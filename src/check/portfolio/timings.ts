/** The ways to treat time. A model that reads the clock and declares no horizon needs several: see ADR 26. */
import { judges } from '../../engine/refinement.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { System } from '../../engine/system/system.ts';
import { AgesTooCoarse, CannotAge, firstAges } from '../../engine/system/time/ages.ts';
import { longWaitTicks, type Wait } from '../../engine/system/time/clock-reads.ts';
import { halfTickModel } from '../../engine/system/time/half-tick.ts';
import {
  fixHorizon,
  horizonAskedBy,
  horizonFor,
  horizonMax,
  withGrowingHorizon,
} from '../../engine/system/time/horizon.ts';
import { savedHorizon, withoutSaved } from '../../engine/verdict/checkpoint.ts';
import { countsSteps } from '../../engine/verdict/obsolete-reduction.ts';
import { premisesOf } from '../../engine/verdict/property-kinds.ts';
import { inRealTime } from '../../engine/verdict/real-time.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../errors.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { AsyncCheckOptions } from '../check.ts';
import type { Hindrance } from '../doubts.ts';
import type { SearchOutcome } from '../search.ts';
import {
  betweenTicks,
  isExact,
  isRefutedInTime,
  isUnviolated,
  refutes,
  portfolioOf,
  portfoliosOf,
  whyEndless,
} from './all-time.ts';
import { choosesBound, mayShare, outlastsHorizon } from './chosen-bound.ts';
import { isEndInSight, shares } from './shares.ts';
import type { Scheduler } from './scheduler.ts';
import { Portfolio } from './portfolio.ts';
import { isBeyondZones, isHopeless, isLeftToZones, zoneTiming } from './zone-timing.ts';

/** When searches treat time in one way, and for how long. Work is about microseconds: see `workOf`. */
export interface Timing {
  readonly name:
    'declared' | 'aging' | 'horizon' | 'longer horizon' | 'long walks' | 'half tick' | 'zones';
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
  /** The first step or property that gives another result half a tick later. */
  betweenTicks?: string;
  longestWait?: Wait;
  /** The durations with which the code has compared times, as zones report them. */
  thresholdsMs?: ReadonlySet<number>;
  /** Whether aging has given up early. No horizon may pass then, because more work might have found a bug. */
  isHopeless?: boolean;
  /** What has kept zones from a proof, if a change of the spec can remove it. */
  hindrance?: Hindrance | undefined;
  /** Whether the caller has stopped the check before zones had ended. */
  wasStopped?: boolean;
  /** The properties for which zones have a run that they couldn't replay. */
  unreplayed?: ReadonlySet<string>;
}

const workFor = {
  /** Aging, before the default horizon joins it. */
  firstAging: 1_500_000,
  /** Aging in all, and the default horizon if it only adds its counts to a known result. */
  aging: 30_000_000,
  /** The default horizon, if it can't pass or has no end in sight. */
  hopelessHorizon: 6_000_000,
  /** Walks beyond the horizon. */
  longWalks: 2_000_000,
  /** All doubled horizons together. */
  doubling: 1_200_000,
  /** Half the tick, beyond eight times the work with whole ticks. */
  halfTick: 3_000_000,
};
/** The default horizon also joins after this share of the caller's time. */
const firstTimeShare = 0.2;

/** Every timing. See `docs/how-it-works/12-choosing-searches.md`. */
export const timings: readonly Timing[] = [
  {
    name: 'declared',
    isFurther: false,
    modelIfDue: (check) =>
      check.portfolios.length > 0 || firstHorizon(check) ? undefined : check.model,
    givesUp: (portfolio) => isHopeless(portfolio),
  },
  {
    name: 'aging',
    isFurther: true,
    modelIfDue: (check) =>
      portfolioOf(check, 'aging') || !firstHorizon(check) ? undefined : aged(check.model),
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
      const horizon = Math.max(aging.notes.horizon ?? firstHorizon(check)!, (eventsMax ?? 0) + 2);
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
      if (refutes(portfolio.evidence.results, decided)) return false;
      // These options only matter if this portfolio goes on.
      const isWanted = (checkpoint ?? workers ?? statesMax) !== undefined;
      return (
        isProved(check) ||
        (!isWanted && portfolio.work > workFor.aging * Math.max(1, work / workFor.firstAging))
      );
    },
    share: (check) => {
      if (portfolioOf(check, 'half tick')?.isOpen === true) return shares.rest;
      return outlastsHorizon(portfolioOf(check, 'horizon')!) ? shares.walks : shares.favorite;
    },
  },
  {
    name: 'longer horizon',
    isFurther: true,
    modelIfDue: (check) => {
      const [aging, last] = [portfolioOf(check, 'aging'), portfolioOf(check, 'longer horizon')];
      const { model, decided } = last ?? portfolioOf(check, 'horizon') ?? {};
      if (
        aging?.isOpen !== false ||
        isExact(aging) ||
        !model ||
        !isUnviolated(decided) ||
        decided?.bound
      )
        return undefined;
      if (isRefutedInTime(check) || isLeftToZones(check)) return undefined;
      const horizon = 2 * model.time.horizon!;
      // The next search takes at least twice as long.
      const isCheap =
        horizon <= horizonMax && doublingWork(check) + 2 * (last?.work ?? 0) < workFor.doubling;
      return isCheap ? { ...model, time: { ...model.time, horizon } } : undefined;
    },
    givesUp: (_, check) => doublingWork(check) >= workFor.doubling,
  },
  {
    name: 'long walks',
    isFurther: true,
    only: 'walks',
    modelIfDue: (check) => {
      const { model, reached, options } = check;
      const portfolio = portfolioOf(check, 'horizon');
      if (portfolio === undefined || portfolioOf(check, 'long walks') || !mayShare(portfolio))
        return undefined;
      if (!outlastsHorizon(portfolio) || isSettled(check) || options.mutant !== undefined)
        return undefined;
      if (isLeftToZones(check)) return undefined;
      const horizon = Math.ceil(horizonFor(model, reached.longestWait!.ticks));
      return { ...model, time: { ...model.time, horizon: Math.min(horizon, horizonMax) } };
    },
    givesUp: ({ work, first }, check) =>
      isSettled(check) || (work >= workFor.longWalks && first.standing.hasFinding !== true),
    share: (check) =>
      portfolioOf(check, 'long walks')!.first.standing.hasFinding
        ? 1 / shares.rest
        : shares.favorite,
  },
  {
    name: 'half tick',
    isFurther: true,
    modelIfDue: (check) => {
      const { portfolio, found } =
        (portfolioOf(check, 'half tick') ? undefined : betweenTicks(check)) ?? {};
      if (found === undefined || readsTicks(found) || isLeftToZones(check)) return undefined;
      if (portfolio?.timing.name !== 'aging')
        return halfTickModel(portfolioOf(check, 'horizon')!.model);
      const halved = halfTickModel(check.model);
      return halved && aged(halved);
    },
    givesUp: (portfolio, check) => {
      const whole = betweenTicks(check)?.portfolio.work ?? 0;
      // It has at least twice the states, so after a long search it can't finish.
      const more = 2 * whole > workFor.aging ? 0 : 8 * whole;
      return (
        hasNoEnd(portfolio) || portfolio.work >= Math.min(workFor.aging, workFor.halfTick + more)
      );
    },
  },
  zoneTiming,
];

/** The default horizon to begin with. Undefined unless the model is known to need one. A saved search continues with its own. */
function firstHorizon({
  model: { time },
  options: { checkpoint },
  settings,
  portfolios,
}: Scheduler): number | undefined {
  if (time.timeouts !== 'timed' || time.horizon !== undefined) return undefined;
  return (
    settings.horizon ??
    (checkpoint?.saved && savedHorizon(checkpoint.saved)) ??
    portfolios[0]?.notes.horizon
  );
}

function aged(model: Model): Model {
  return { ...model, clocks: { ages: firstAges(model) } };
}

/** Whether data keeps growing, or messages do and no search is left that can handle them. */
function hasNoEnd(portfolio: Portfolio): boolean {
  const { growth, running, first } = portfolio;
  return (
    growth !== undefined &&
    !choosesBound(portfolio) &&
    (!growth.isOfMessages || running.every((one) => one === first))
  );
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

function isSettled(check: Scheduler): boolean {
  return portfolioOf(check, 'aging')!.decided !== undefined || isRefutedInTime(check);
}

/** Whether the caller takes the decision of aging as it is. */
function isProved(check: Scheduler): boolean {
  return check.options.agesFirst === true && isExact(portfolioOf(check, 'aging')!);
}

function doublingWork(check: Scheduler): number {
  return portfoliosOf(check, 'longer horizon').reduce((sum, { work }) => sum + work, 0);
}

/** Whether a property counts ticks or steps, so that it would mean something else with shorter ticks. */
function readsTicks({ model, knownSteps }: SearchOutcome): boolean {
  const countsTicks = knownSteps.some(
    ({ tables }) =>
      tables.isTimerRead || (tables.areFaultsRead && model.faults.drift !== undefined),
  );
  return countsTicks || Object.values(model.properties).some(countsSteps);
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
  const ages = model.clocks?.ages;
  const limits: AsyncCheckOptions = {
    search: options.agesFirst === true ? 'auto' : undefined,
    // The other portfolios end within seconds anyway. A limit on their states would only keep the check from passing.
    statesMax: ages && options.statesMax,
    eventsMax: options.eventsMax,
    ...{ depthMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue, mutant },
  };
  if (timing.only) return new Portfolio(check, { timing, model, options: limits, notes });
  const onBetweenTicks = (what: string) => void (notes.betweenTicks ??= what);
  // Only its counterexamples are reported, and no search with a quarter of the tick follows.
  const clocks =
    timing.name === 'half tick'
      ? { ages, skipsWaits: options.eventsMax === undefined }
      : { ages, onBetweenTicks };
  return new Portfolio(check, {
    timing,
    model: { ...model, clocks },
    options: limits,
    notes,
  });
}

/** Whether an error only shows that a portfolio has to treat time in another way. */
export function isAboutTime(
  { model: { time, clocks }, timing }: Portfolio,
  error: unknown,
): error is Error {
  if (error instanceof AgesTooCoarse || error instanceof CannotAge) return true;
  if (timing.isFurther) return clocks?.ages !== undefined && error instanceof FaultlineError;
  return time.timeouts === 'timed' && (horizonAskedBy(error) ?? 0) > (time.horizon ?? 0);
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
  const open = portfolio.evidence.withinBound.find(({ verdict }) => verdict === 'unknown');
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
