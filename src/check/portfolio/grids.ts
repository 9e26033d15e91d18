/**
 * The ladder of grids. If ticks may miss a run and zones can't prove that there is none, the check goes on with shorter
 * ticks and with longer times, in turn, while that is cheap. Each rung finds counterexamples, or gives a better scope.
 */
import { horizonFor } from '../../engine/system/time/horizon.ts';
import { withShorterTick } from '../../engine/system/time/tick-length.ts';
import { countsSteps } from '../../engine/verdict/obsolete-reduction.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { horizonMax } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import { missesMoments } from '../entries.ts';
import { confirmationsOf, isFullScope, ofKind, resultsFrom } from '../ledger.ts';
import type { SearchOutcome } from '../search.ts';
import { askingOnly } from '../searches/sliced-search.ts';
import { workOf } from '../searches/work.ts';
import { hasNoEnd, mayShare, outlastsHorizon } from './chosen-bound.ts';
import { portfolioOf, portfoliosOf, type Portfolio } from './portfolio.ts';
import { isRefutedBy, ledgerSoFar } from './reports.ts';
import type { Scheduler } from './scheduler.ts';
import { shares } from './shares.ts';
import type { Timing } from './timings.ts';
import { decisionOfZones, isLeftToZones } from './zone-timing.ts';

/** One way in which the rungs go on. */
interface Direction {
  /** The work of all its rungs together. */
  readonly work: number;
  /** The model of its next rung, with some of these properties. Undefined if there is none. */
  readonly next: (check: Scheduler, names: readonly string[]) => Model | undefined;
}

/** Of two directions that have had equal work, the earlier one goes first. */
const directions = {
  /** Doubles the horizon. */
  longer: { work: 1_200_000, next: longerModel },
  /** Shortens the tick. */
  finer: { work: 2_000_000, next: finerModel },
  /** Doubles the ages that aging keeps exact. That reaches far beyond any horizon, because the date is no part of a state. */
  older: { work: 1_500_000, next: olderModel },
} satisfies Record<string, Direction>;

type DirectionName = keyof typeof directions;

/** The work of the random runs on the top rung. */
const sampledWork = 2_000_000;
/** The lab, each mutant and a test with a short timeout get this share of the work for finer and older grids. */
const briefShare = 0.2;
/** If a step is known to tell half ticks apart, the first finer grid also gets a multiple of the work with whole ticks. */
const hinted = { work: 3_000_000, factor: 8, workMax: 30_000_000 };

/** The rungs that are searched completely. One is open at a time. */
export const gridTiming: Timing = {
  name: 'grid',
  isFurther: true,
  modelIfDue: (check) => {
    const isBusy = check.portfolios.some(({ isOpen, timing }) => isOpen && timing.name !== 'zones');
    if (isBusy || isLeftToZones(check) || isRefutedBy(check, check.portfolios)) return undefined;
    const names = unproved(check);
    const due = (Object.keys(directions) as DirectionName[])
      .filter((name) => mayGoOn(check, name))
      .sort((one, other) => costOf(rungsOf(check, one)) - costOf(rungsOf(check, other)));
    // With the declared tick, a violation that a finer grid has dismissed would only come back.
    const suspected = ofKind(ledgerSoFar(check), 'suspicion').filter(({ violation }) => violation);
    const unsuspected = names.filter(
      (name) => !suspected.some(({ property }) => property === name),
    );
    const models = due.flatMap((name) => {
      const asked = name === 'finer' ? names : unsuspected;
      return (asked.length === 0 ? undefined : directions[name].next(check, asked)) ?? [];
    });
    return models[0];
  },
  givesUp: (rung, check) =>
    isSpent(check, rung) || hasNoEnd(rung) || decisionOfZones(check) !== undefined,
};

/** The top rung outlasts the longest wait. It is too long for a complete search, so random runs sample it, beside the other searches. */
export const sampledGridTiming: Timing = {
  name: 'sampled grid',
  isFurther: true,
  only: 'walks',
  modelIfDue: (check) => {
    const { model, reached, options } = check;
    const portfolio = portfolioOf(check, 'horizon');
    if (portfolio === undefined || portfolioOf(check, 'sampled grid') || !mayShare(portfolio))
      return undefined;
    if (!outlastsHorizon(portfolio) || isSettled(check) || options.mutant !== undefined)
      return undefined;
    if (isLeftToZones(check)) return undefined;
    const horizon = Math.ceil(horizonFor(model, reached.longestWait!.ticks));
    return withHorizon(model, Math.min(horizon, horizonMax));
  },
  givesUp: ({ work, first }, check) =>
    isSettled(check) || (work >= sampledWork && first.standing.hasFinding !== true),
  share: (check) =>
    portfolioOf(check, 'sampled grid')!.first.standing.hasFinding
      ? 1 / shares.rest
      : shares.favorite,
};

function isSettled(check: Scheduler): boolean {
  return portfolioOf(check, 'aging')!.decided !== undefined || isRefutedInTime(check);
}

/** Whether the check ends at a counterexample that was found with clocks that advance. */
export function isRefutedInTime(check: Scheduler): boolean {
  return isRefutedBy(check, [
    ...portfoliosOf(check, 'horizon').slice(-1),
    ...portfoliosOf(check, 'sampled grid'),
  ]);
}

/** The rungs of a direction so far. */
export function rungsOf(check: Scheduler, name: DirectionName): readonly Portfolio[] {
  return portfoliosOf(check, 'grid').filter((rung) => directionOf(rung) === name);
}

function directionOf({ isFiner, model }: Portfolio): DirectionName {
  if (isFiner) return 'finer';
  return model.time.horizon === undefined ? 'older' : 'longer';
}

/** The properties that have neither a run nor a proof. */
function unproved(check: Scheduler): readonly string[] {
  return resultsFrom(ledgerSoFar(check), check.model).flatMap(({ name, trace, scope }) =>
    trace !== undefined || (scope !== undefined && isFullScope(scope)) ? [] : name,
  );
}

/** The work of some rungs, with the search for cycles that each of their states needs in the end. */
function costOf(rungs: readonly Portfolio[]): number {
  return rungs.reduce((sum, { work, members, model }) => {
    const passes = 1 + Object.values(model.properties).filter(isLiveness).length;
    return sum + work + passes * workOf.livenessState * (members[0]?.standing.states ?? 0);
  }, 0);
}

function workMax({ settings, options }: Scheduler, name: DirectionName): number {
  const isBrief = !settings.zones || options.mutant !== undefined || options.isBrief === true;
  return directions[name].work * (isBrief && name !== 'longer' ? briefShare : 1);
}

function isSpent(check: Scheduler, rung: Portfolio): boolean {
  const name = directionOf(rung);
  const hinting = check.portfolios.find(({ notes }) => notes.tellsHalfTicks);
  if (hinting === undefined || rung !== rungsOf(check, 'finer')[0])
    return costOf(rungsOf(check, name)) >= workMax(check, name);
  // It has at least twice the states, so after a long search it can't finish.
  const more = 2 * hinting.work > hinted.workMax ? 0 : hinted.factor * hinting.work;
  return rung.work >= Math.min(hinted.workMax, hinted.work + more);
}

/** Whether the last rung of a direction has come to its end, and the next one is cheap. It takes at least twice as long. */
function mayGoOn(check: Scheduler, name: DirectionName): boolean {
  const rungs = rungsOf(check, name);
  const isCheap = costOf(rungs) + 2 * costOf(rungs.slice(-1)) < workMax(check, name);
  return isCheap && rungs.every(({ decided }) => decided !== undefined);
}

function finerModel(check: Scheduler, names: readonly string[]): Model | undefined {
  const [aging, horizon] = [portfolioOf(check, 'aging'), portfolioOf(check, 'horizon')];
  const coarsest = aging
    ? ([aging, horizon].find((one) => one?.decided) ?? (aging.outcome?.bound && aging))
    : portfolioOf(check, 'declared');
  const outcome = aging ? coarsest?.outcome : coarsest?.decided;
  if (!coarsest || !outcome || check.model.time.horizon !== undefined) return undefined;
  if (readsTicks(outcome)) return undefined;
  const { model } = rungsOf(check, 'finer').at(-1) ?? coarsest;
  const asked = names.filter((name) => {
    const property = check.model.properties[name]!;
    return missesMoments(model, [property]) && !countsSteps(property);
  });
  const finer = asked.length === 0 ? undefined : withShorterTick(model);
  return finer && { ...finer, properties: askingOnly(check.model, asked).properties };
}

/** Whether a property counts ticks, so that it would mean something else with shorter ones. */
function readsTicks({ model, knownSteps }: SearchOutcome): boolean {
  return knownSteps.some(
    ({ tables }) =>
      tables.isTimerRead || (tables.areFaultsRead && model.faults.drift !== undefined),
  );
}

function longerModel(check: Scheduler, names: readonly string[]): Model | undefined {
  const [aging, horizon] = [portfolioOf(check, 'aging'), portfolioOf(check, 'horizon')];
  const last = rungsOf(check, 'longer').at(-1) ?? (horizon?.decided ? horizon : aging);
  if (!last || !needsMoreTime(check, last)) return undefined;
  const ticks = 2 * (last.model.time.horizon ?? check.firstHorizon!);
  return ticks > horizonMax ? undefined : withHorizon(askingOnly(check.model, names), ticks);
}

function olderModel(check: Scheduler, names: readonly string[]): Model | undefined {
  const last = rungsOf(check, 'older').at(-1) ?? portfolioOf(check, 'aging');
  if (!last || !needsMoreTime(check, last)) return undefined;
  const [ages, { tick = 1 }] = [last.model.clocks!.ages!, check.model.time];
  const exactAgeMs = 2 * Math.max(ages.exactAgeMs, check.firstHorizon! * tick);
  if (exactAgeMs > horizonMax * tick) return undefined;
  return { ...askingOnly(check.model, names), clocks: { ages: { ...ages, exactAgeMs } } };
}

/** Whether later times could change the result of a search that has come to its end. */
function needsMoreTime(check: Scheduler, { decided }: Portfolio): boolean {
  // A bound on runs or on their depth keeps them from any later time.
  if (decided?.ending !== 'complete' || decided.bound || decided.frontier > 0) return false;
  // Only a finer grid can dismiss a violation.
  const suspected = confirmationsOf(ledgerSoFar(check));
  const isViolated = suspected.some(({ property }) => endsSearch(check.model, property));
  return !isViolated || check.options.keepGoing === true;
}

function withHorizon(model: Model, horizon: number): Model {
  return { ...model, time: { ...model.time, horizon } };
}
