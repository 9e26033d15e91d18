/**
 * Makes the further grids. A grid is the set of moments at which steps can happen. If ticks may
 * miss a run, and zones can't prove that there is none, the plain search runs again with shorter
 * ticks or longer times. Each such grid either shows a counterexample or widens the scope.
 */
import { withShorterTick } from '../../engine/system/time/tick-length.ts';
import { countsSteps } from '../../engine/verdict/obsolete-reduction.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { horizonMax } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { SearchOutcome } from '../../searches/outcome.ts';
import { askingOnly } from '../../searches/sliced-search.ts';
import { ofKind, undismissedViolationsIn } from '../ledger.ts';
import { missesMoments } from '../outcome-entries.ts';
import type { CheckState } from './check-state.ts';
import { rowOf, workIn } from './conditions.ts';
import type { GridDirection, Variant } from './variant.ts';

const nextModels = {
  'finer grid': withFinerTick,
  'longer grid': withLongerHorizon,
  'older grid': withOlderAges,
} satisfies Record<GridDirection, unknown>;

/** The model for the next grid of a direction. Undefined if it couldn't improve the result. */
export function nextGridModel(check: CheckState, direction: GridDirection): Model | undefined {
  if (!hasRoomForNext(check, direction)) return undefined;
  const names = check.unproved;
  // A property that was violated in whole ticks is only checked again with a shorter tick. A search
  // with more time keeps the declared tick, so it would just find the same violation, even if a
  // shorter tick has already dismissed it.
  const suspected = ofKind(check.ledger, 'suspicion').filter(({ violation }) => violation);
  const unsuspected = names.filter((name) => !suspected.some(({ property }) => property === name));
  const asked = direction === 'finer grid' ? names : unsuspected;
  // If all properties are decided, the search still runs, because a chart may have an error at a
  // moment that wasn't tried.
  return asked.length === 0 && names.length > 0 ? undefined : nextModels[direction](check, asked);
}

/**
 * Whether another grid of a direction may start: the last one is decided, and the direction has
 * enough work left for a grid that takes twice as long.
 */
function hasRoomForNext(check: CheckState, direction: GridDirection): boolean {
  const last = check.gridsOf(direction).at(-1);
  if (last === undefined) return true;
  const cost = check.costOfGrids(direction) + 2 * check.costOfGrids(direction, last);
  return last.isDecided && cost < workIn(rowOf(direction).work!, last);
}

/**
 * The model with the next shorter tick, and with the properties for which the moments between ticks
 * matter.
 */
function withFinerTick(check: CheckState, names: readonly string[]): Model | undefined {
  const { primary } = check;
  const aged = check.last('aging');
  const coarsest =
    [aged, primary].find((one) => one?.isDecided) ?? [aged ?? primary].find((one) => one.isOver);
  if (coarsest === undefined || check.model.time.horizon !== undefined) return undefined;
  if (coarsest.outcomes.some(readsTicks)) return undefined;
  const { model } = check.gridsOf('finer grid').at(-1) ?? coarsest;
  const asked = names.filter((name) => {
    const property = check.model.properties[name]!;
    return missesMoments(model, [property]) && !countsSteps(property);
  });
  const isNeeded = names.length === 0 ? missesMoments(model, []) : asked.length > 0;
  const finer = isNeeded ? withShorterTick(model) : undefined;
  if (finer === undefined) return undefined;
  // With a shorter tick, the aging search merges timestamps at a younger age, perhaps below a
  // duration that the code compares them with. So pass it these durations, to test that the merging
  // is harmless.
  const thresholdsMs = [...(check.fact('comparisons')?.durationsMs ?? [])];
  const ages = finer.clocks?.ages;
  return {
    ...finer,
    ...(ages && { clocks: { ages: { ...ages, thresholdsMs } } }),
    properties: askingOnly(check.model, asked).properties,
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
function withLongerHorizon(check: CheckState, names: readonly string[]): Model | undefined {
  const { primary } = check;
  const aged = check.last('aging');
  const last = check.gridsOf('longer grid').at(-1) ?? (primary.isDecided ? primary : aged);
  if (aged === undefined || !needsMoreTime(check, last)) return undefined;
  const horizon = 2 * (last!.model.time.horizon ?? primary.model.time.horizon!);
  const model = askingOnly(check.model, names);
  return horizon > horizonMax ? undefined : { ...model, time: { ...model.time, horizon } };
}

/**
 * The model in which aging keeps stored times exact twice as far into the past as before. Such a
 * search reaches far beyond any horizon, because the current date is no part of its states.
 */
function withOlderAges(check: CheckState, names: readonly string[]): Model | undefined {
  const last = check.gridsOf('older grid').at(-1) ?? check.last('aging');
  if (!needsMoreTime(check, last)) return undefined;
  const ages = last!.model.clocks!.ages!;
  const { tick = 1, horizon } = check.primary.model.time;
  const exactAgeMs = 2 * Math.max(ages.exactAgeMs, horizon! * tick);
  // Stop once timestamps would have to be kept exact for more than `horizonMax` ticks, the longest
  // time limit that a model may have.
  if (exactAgeMs > horizonMax * tick) return undefined;
  return { ...askingOnly(check.model, names), clocks: { ages: { ...ages, exactAgeMs } } };
}

/** Whether later times could change the result of a variant that has come to its end. */
function needsMoreTime(check: CheckState, variant: Variant | undefined): boolean {
  // More time only helps a decided variant whose runs weren't cut short. A bound on events or on
  // the depth would keep the runs from reaching any later time.
  if (variant?.isDecided !== true || !variant.hasUncutRuns) return false;
  // If a violation in whole ticks is still standing, more time doesn't help: only a shorter tick
  // can dismiss it.
  const suspected = undismissedViolationsIn(check.ledger);
  const isViolated = suspected.some(({ property }) => endsSearch(check.model, property));
  return !isViolated || check.options.keepGoing === true;
}
