/**
 * Tries further grids, which are the sets of moments at which steps can happen. If ticks may miss a run and zones can't
 * prove that there is none, the check goes on with shorter ticks and with longer times, in turn, while that is cheap.
 * Each such grid is a rung of a ladder, and either finds a counterexample or widens the scope of a pass.
 */
import { withShorterTick } from '../../engine/system/time/tick-length.ts';
import { countsSteps } from '../../engine/verdict/obsolete-reduction.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { horizonMax } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import { missesMoments } from '../entries.ts';
import { ofKind, standingViolationsIn } from '../ledger.ts';
import { askingOnly } from '../../searches/sliced-search.ts';
import { workOf } from '../../searches/work.ts';
import { mayProve, type CheckLedger, type Variant } from './accounts.ts';
import { furtherVariant } from './variants.ts';
import type { SearchOutcome } from '../../searches/outcome.ts';

/**
 * The directions in which a grid can improve. Each has a budget of work for all its rungs, and a function that makes
 * the model of the next rung. The direction with the least work so far goes first, and this order breaks a tie.
 */
const directions = {
  /** Doubles the horizon. */
  'longer grid': { work: 1_200_000, next: longerModel },
  /** Shortens the tick. */
  'finer grid': { work: 2_000_000, next: finerModel },
  /** Doubles the ages that aging keeps exact. That reaches far beyond any horizon, because the date is no part of a state. */
  'older grid': { work: 1_500_000, next: olderModel },
};

type Direction = keyof typeof directions;
const allDirections = Object.keys(directions) as Direction[];

/** The lab, each mutant and a test with a short timeout get this share of the work for finer and older grids. */
const briefShare = 0.2;
/**
 * The budget of the first finer grid if a step is known to give another result half a tick later: `work`, plus `factor`
 * times the work done with whole ticks, up to `workMax`.
 */
const hinted = { work: 3_000_000, factor: 8, workMax: 30_000_000 };

/** The rung to search now, if any. A new rung is due when all other searches that could prove something have ended. */
export function dueRungs(ledger: CheckLedger): readonly Variant[] {
  const last = ledger.last(...allDirections);
  if (last && last.first === undefined) return [last];
  if (ledger.accounts.some(mayProve) || ledger.isFinal || ledger.oddDelay) return [];
  if (ledger.fact('budgeted')?.isPassing === true) return [];
  if (ledger.passingScopes?.every(({ grid }) => grid === undefined)) return [];
  const names = ledger.unproved;
  // With the declared tick, a violation that a finer grid has dismissed would only come back.
  const suspected = ofKind(ledger.entries, 'suspicion').filter(({ violation }) => violation);
  const unsuspected = names.filter((name) => !suspected.some(({ property }) => property === name));
  const due = allDirections
    .filter((one) => mayGoOn(ledger, one))
    .sort((one, other) => costOf(ledger, one) - costOf(ledger, other));
  for (const direction of due) {
    const asked = direction === 'finer grid' ? names : unsuspected;
    // Even if all properties are decided, a chart may have an error at a moment that wasn't tried.
    const isNeedless = asked.length === 0 && names.length > 0;
    const model = isNeedless ? undefined : directions[direction].next(ledger, asked);
    if (model !== undefined) return [furtherVariant(ledger, direction, model)];
  }
  return [];
}

/** The rungs of a direction so far. */
export function rungsOf({ variants }: CheckLedger, direction: Direction): readonly Variant[] {
  return variants.filter(
    (one) => one.timing === direction && !variants.some(({ replaces }) => replaces === one),
  );
}

/**
 * The work of all rungs of a direction, or of one rung. It includes the search for cycles that each state needs in the
 * end.
 */
function costOf({ accounts }: CheckLedger, direction: Direction, rung?: Variant): number {
  return accounts
    .filter(({ variant }) => (rung ? variant === rung : variant.timing === direction))
    .reduce((sum, { work, standing, variant: { model } }) => {
      const passes = 1 + Object.values(model.properties).filter(isLiveness).length;
      return sum + work + passes * workOf.livenessState * standing.states;
    }, 0);
}

function workMax({ hasZones, options }: CheckLedger, direction: Direction): number {
  const isBrief = !hasZones || options.mutant !== undefined || options.isBrief === true;
  return directions[direction].work * (isBrief && direction !== 'longer grid' ? briefShare : 1);
}

/** Whether the search of a rung is still within its budget of work. */
export function hasWorkLeft(rung: Variant): boolean {
  const { ledger } = rung;
  const direction = rung.timing as Direction;
  const hinting = ledger.variants.find(({ tellsHalfTicks }) => tellsHalfTicks);
  if (hinting === undefined || rung !== rungsOf(ledger, 'finer grid')[0])
    return costOf(ledger, direction) < workMax(ledger, direction);
  // The finer grid has at least twice the states, so it can't finish if the search in whole ticks was long.
  const before = hinting.work;
  const more = 2 * before > hinted.workMax ? 0 : hinted.factor * before;
  return rung.work < Math.min(hinted.workMax, hinted.work + more);
}

/**
 * Whether the last rung of a direction is decided, and the budget has room for the next, which takes at least twice as
 * long.
 */
function mayGoOn(ledger: CheckLedger, direction: Direction): boolean {
  const last = rungsOf(ledger, direction).at(-1);
  if (last === undefined) return true;
  const cost = costOf(ledger, direction) + 2 * costOf(ledger, direction, last);
  return cost < workMax(ledger, direction) && last.isDecided;
}

function finerModel(ledger: CheckLedger, names: readonly string[]): Model | undefined {
  const aged = ledger.last('aging');
  const ticks = ledger.ticks;
  const coarsest =
    [aged, ticks].find((one) => one?.isDecided) ?? [aged ?? ticks].find((one) => one.isOver);
  if (coarsest === undefined || ledger.model.time.horizon !== undefined) return undefined;
  if (coarsest.outcomes.some(readsTicks)) return undefined;
  const { model } = rungsOf(ledger, 'finer grid').at(-1) ?? coarsest;
  const asked = names.filter((name) => {
    const property = ledger.model.properties[name]!;
    return missesMoments(model, [property]) && !countsSteps(property);
  });
  const isNeeded = names.length === 0 ? missesMoments(model, []) : asked.length > 0;
  const finer = isNeeded ? withShorterTick(model) : undefined;
  return finer && { ...finer, properties: askingOnly(ledger.model, asked).properties };
}

/** Whether a property counts ticks, so that it would mean something else with shorter ones. */
function readsTicks({ model, knownSteps }: SearchOutcome): boolean {
  return knownSteps.some(
    ({ tables }) =>
      tables.isTimerRead || (tables.areFaultsRead && model.faults.drift !== undefined),
  );
}

function longerModel(ledger: CheckLedger, names: readonly string[]): Model | undefined {
  const aged = ledger.last('aging');
  const ticks = ledger.ticks;
  const last = rungsOf(ledger, 'longer grid').at(-1) ?? (ticks.isDecided ? ticks : aged);
  if (aged === undefined || !needsMoreTime(ledger, last)) return undefined;
  const horizon = 2 * (last!.model.time.horizon ?? ticks.model.time.horizon!);
  const model = askingOnly(ledger.model, names);
  return horizon > horizonMax ? undefined : { ...model, time: { ...model.time, horizon } };
}

function olderModel(ledger: CheckLedger, names: readonly string[]): Model | undefined {
  const last = rungsOf(ledger, 'older grid').at(-1) ?? ledger.last('aging');
  if (!needsMoreTime(ledger, last)) return undefined;
  const ages = last!.model.clocks!.ages!;
  const { tick = 1, horizon } = ledger.ticks.model.time;
  const exactAgeMs = 2 * Math.max(ages.exactAgeMs, horizon! * tick);
  if (exactAgeMs > horizonMax * tick) return undefined;
  return { ...askingOnly(ledger.model, names), clocks: { ages: { ...ages, exactAgeMs } } };
}

/** Whether later times could change the result of a variant that has come to its end. */
function needsMoreTime(ledger: CheckLedger, variant: Variant | undefined): boolean {
  if (variant?.isDecided !== true) return false;
  // A bound on events or on the depth keeps the runs from reaching any later time.
  const hasAllRuns = variant.outcomes.some(
    ({ ending, bound, frontier }) => ending === 'complete' && !bound && frontier === 0,
  );
  // Only a finer grid can dismiss a violation.
  const suspected = standingViolationsIn(ledger.entries);
  const isViolated = suspected.some(({ property }) => endsSearch(ledger.model, property));
  return hasAllRuns && (!isViolated || ledger.options.keepGoing === true);
}
