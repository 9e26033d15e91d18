/**
 * The policy of further grids. A grid is the set of moments at which steps can happen. If ticks may
 * miss a run, and zones can't prove that there is none, the plain search runs again with shorter
 * ticks and with longer times, in turn, while that is cheap. Each such grid either shows a
 * counterexample or widens the scope of a pass.
 */
import { withShorterTick } from '../../../engine/system/time/tick-length.ts';
import { countsSteps } from '../../../engine/verdict/obsolete-reduction.ts';
import { endsSearch } from '../../../engine/verdict/verdict.ts';
import { horizonMax } from '../../../protocol/faults.ts';
import type { Model } from '../../../protocol/model.ts';
import { isLiveness } from '../../../protocol/property.ts';
import type { SearchOutcome } from '../../../searches/outcome.ts';
import { askingOnly } from '../../../searches/sliced-search.ts';
import { workOf } from '../../../searches/work.ts';
import { missesMoments } from '../../outcome-entries.ts';
import { ofKind, undismissedViolationsIn } from '../../ledger.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { furtherVariant } from '../create-variants.ts';
import { isSettled } from '../giving-up.ts';
import { mayProve, type SearchPolicy } from '../search-policy.ts';
import type { GridDirection, Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';
import { plainPolicy } from './plain.ts';

/**
 * For each way to try more moments in time, such as a shorter tick or a later time limit, the
 * function that makes the next model to search. The way that has had the least work goes first, and
 * in a tie the one listed first.
 */
const nextModels = {
  'longer grid': withLongerHorizon,
  'finer grid': withFinerTick,
  'older grid': withOlderAges,
} satisfies Record<GridDirection, unknown>;

const directions = Object.keys(nextModels) as GridDirection[];

/**
 * In the lab, for each mutant, and in a test with a short timeout, further grids only get this
 * fraction of their usual work. Grids with a longer horizon are exempt.
 */
const briefFraction = 0.2;
/**
 * If a step is known to give another result half a tick later, the first grid with a shorter tick
 * gets extra work: this many times the work of the search in whole ticks.
 */
const hintedFactor = 8;

/**
 * The searches with shorter ticks or more time (further grids) run one at a time, once all other
 * searches that can give a proof have ended. Each gets the same share of the work as a plain
 * search, but ends as soon as the verdicts are known, because no caller needs its number of states.
 */
export const gridsPolicy: SearchPolicy = {
  ...plainPolicy,
  dueOn: (ledger) => {
    const last = ledger.last(...directions);
    // If the search of the last grid has failed and a new variant replaces it, start that variant
    // now. That happens, for example, if aging has treated stored times as equal that the code can
    // tell apart. This rule changes the schedule in
    // `model-tests/searches/zones/combined.long.test.ts`.
    if (last !== undefined && last.first === undefined) return [last];
    if (ledger.searches.some(mayProve) || ledger.isFinal || ledger.oddDelay) return [];
    // If the properties hold within budgets that Faultline has chosen, start no search with shorter
    // ticks or more time here: each check with budgets has run such searches itself.
    if (ledger.isCoveredInBudgets) return [];
    // If all properties hold in scopes that cover every moment, a further grid would add nothing.
    if (ledger.coveredScopes?.every(({ grid }) => grid === undefined)) return [];
    const next = nextGrid(ledger);
    return next === undefined ? [] : [next];
  },
  ends: (search) => isSettled(search.variant) || plainPolicy.ends(search),
  givesUpOn: (grid) => !hasWorkLeft(grid),
};

/**
 * The next grid to search, if any. Of the directions that can still improve the result, such as a
 * shorter tick or a longer horizon, it takes the one that has had the least work.
 */
function nextGrid(ledger: CheckLedger): Variant | undefined {
  const names = ledger.unproved;
  // A property that was violated in whole ticks is only checked again with a shorter tick. A search
  // with more time keeps the declared tick, so it would just find the same violation, even if a
  // shorter tick has already dismissed it.
  const suspected = ofKind(ledger.entries, 'suspicion').filter(({ violation }) => violation);
  const unsuspected = names.filter((name) => !suspected.some(({ property }) => property === name));
  const due = directions
    .filter((direction) => hasRoomForNext(ledger, direction))
    .sort((one, other) => costOf(ledger, one) - costOf(ledger, other));
  for (const direction of due) {
    const asked = direction === 'finer grid' ? names : unsuspected;
    // Skip this search if some properties are unproved, but it would check none of them. If all
    // properties are decided, the search still runs, because a chart may have an error at a moment
    // that wasn't tried.
    const isNeedless = asked.length === 0 && names.length > 0;
    const model = isNeedless ? undefined : nextModels[direction](ledger, asked);
    if (model !== undefined) return furtherVariant(ledger, direction, model);
  }
  return undefined;
}

/**
 * The work of all grids of a direction, or of the grid `only`. It includes an estimate for the
 * search for cycles, which runs on all states at the end.
 */
function costOf({ searches }: CheckLedger, direction: GridDirection, only?: Variant): number {
  return searches
    .filter(({ variant }) => (only ? variant === only : variant.timing === direction))
    .reduce((sum, { work, status, variant: { model } }) => {
      const passes = 1 + Object.values(model.properties).filter(isLiveness).length;
      return sum + work + passes * workOf.livenessState * status.states;
    }, 0);
}

function workMaxOf({ hasZones, options }: CheckLedger, direction: GridDirection): number {
  const isBrief = !hasZones || options.mutant !== undefined || options.isBrief === true;
  const fraction = isBrief && direction !== 'longer grid' ? briefFraction : 1;
  return workLimits.grids[direction] * fraction;
}

/** Whether the search of a grid is still within its limit on work. */
function hasWorkLeft(grid: Variant): boolean {
  const { ledger } = grid;
  const { hintedMin, hintedMax } = workLimits.grids;
  const direction = grid.timing as GridDirection;
  const hinting = ledger.variants.find(({ tellsHalfTicks }) => tellsHalfTicks);
  if (hinting === undefined || grid !== ledger.gridsOf('finer grid')[0])
    return costOf(ledger, direction) < workMaxOf(ledger, direction);
  // A shorter tick gives at least twice the states. So if the search in whole ticks took long, the
  // search with the shorter tick can't finish, and gets no extra work.
  const extraWork = 2 * hinting.work > hintedMax ? 0 : hintedFactor * hinting.work;
  return grid.work < Math.min(hintedMax, hintedMin + extraWork);
}

/**
 * Whether another grid of a direction may start: the last one is decided, and the direction has
 * enough work left for a grid that takes twice as long.
 */
function hasRoomForNext(ledger: CheckLedger, direction: GridDirection): boolean {
  const last = ledger.gridsOf(direction).at(-1);
  if (last === undefined) return true;
  const cost = costOf(ledger, direction) + 2 * costOf(ledger, direction, last);
  return cost < workMaxOf(ledger, direction) && last.isDecided;
}

/**
 * The model with the next shorter tick, and with the properties for which the moments between ticks
 * matter.
 */
function withFinerTick(ledger: CheckLedger, names: readonly string[]): Model | undefined {
  const { primary } = ledger;
  const aged = ledger.last('aging');
  const coarsest =
    [aged, primary].find((one) => one?.isDecided) ?? [aged ?? primary].find((one) => one.isOver);
  if (coarsest === undefined || ledger.model.time.horizon !== undefined) return undefined;
  if (coarsest.outcomes.some(readsTicks)) return undefined;
  const { model } = ledger.gridsOf('finer grid').at(-1) ?? coarsest;
  const asked = names.filter((name) => {
    const property = ledger.model.properties[name]!;
    return missesMoments(model, [property]) && !countsSteps(property);
  });
  const isNeeded = names.length === 0 ? missesMoments(model, []) : asked.length > 0;
  const finer = isNeeded ? withShorterTick(model) : undefined;
  if (finer === undefined) return undefined;
  // With a shorter tick, the aging search merges timestamps at a younger age, perhaps below a
  // duration that the code compares them with. So pass it these durations, to test that the merging
  // is harmless.
  const thresholdsMs = [...(ledger.fact('comparisons')?.durationsMs ?? [])];
  const ages = finer.clocks?.ages;
  return {
    ...finer,
    ...(ages && { clocks: { ages: { ...ages, thresholdsMs } } }),
    properties: askingOnly(ledger.model, asked).properties,
  };
}

/**
 * Whether a property reads a timer or the clock drift, which are both counted in ticks. With a
 * shorter tick, that property would mean something else.
 */
function readsTicks({ model, knownSteps }: SearchOutcome): boolean {
  return knownSteps.some(
    ({ tables }) =>
      tables.isTimerRead || (tables.areFaultsRead && model.faults.drift !== undefined),
  );
}

/**
 * The model with twice the time limit (horizon) of the last search. Undefined if more time wouldn't
 * help, or the horizon would be too long.
 */
function withLongerHorizon(ledger: CheckLedger, names: readonly string[]): Model | undefined {
  const { primary } = ledger;
  const aged = ledger.last('aging');
  const last = ledger.gridsOf('longer grid').at(-1) ?? (primary.isDecided ? primary : aged);
  if (aged === undefined || !needsMoreTime(ledger, last)) return undefined;
  const horizon = 2 * (last!.model.time.horizon ?? primary.model.time.horizon!);
  const model = askingOnly(ledger.model, names);
  return horizon > horizonMax ? undefined : { ...model, time: { ...model.time, horizon } };
}

/**
 * The model in which aging keeps stored times exact twice as far into the past as before. Such a
 * search reaches far beyond any horizon, because the current date is no part of its states.
 */
function withOlderAges(ledger: CheckLedger, names: readonly string[]): Model | undefined {
  const last = ledger.gridsOf('older grid').at(-1) ?? ledger.last('aging');
  if (!needsMoreTime(ledger, last)) return undefined;
  const ages = last!.model.clocks!.ages!;
  const { tick = 1, horizon } = ledger.primary.model.time;
  const exactAgeMs = 2 * Math.max(ages.exactAgeMs, horizon! * tick);
  // Stop once timestamps would have to be kept exact for more than `horizonMax` ticks, the longest
  // time limit that a model may have. This rule changes the schedule in
  // `model-tests/semantics/failures/premises.long.test.ts`.
  if (exactAgeMs > horizonMax * tick) return undefined;
  return { ...askingOnly(ledger.model, names), clocks: { ages: { ...ages, exactAgeMs } } };
}

/** Whether later times could change the result of a variant that has come to its end. */
function needsMoreTime(ledger: CheckLedger, variant: Variant | undefined): boolean {
  // More time only helps a decided variant whose runs weren't cut short. A bound on events or on
  // the depth would keep the runs from reaching any later time.
  if (variant?.isDecided !== true || !variant.hasUncutRuns) return false;
  // If a violation in whole ticks is still standing, more time doesn't help: only a shorter tick
  // can dismiss it.
  const suspected = undismissedViolationsIn(ledger.entries);
  const isViolated = suspected.some(({ property }) => endsSearch(ledger.model, property));
  return !isViolated || ledger.options.keepGoing === true;
}
