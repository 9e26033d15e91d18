/**
 * Makes the variants of a model, each of which treats time in another way. A model that reads the
 * clock and declares no horizon needs several variants: see ADR 26.
 */
import { AgesTooCoarse, CannotAge } from '../../engine/system/time/ages.ts';
import { isOddDelay } from '../../engine/system/time/clock.ts';
import { horizonAskedBy, withGrowingHorizon } from '../../engine/system/time/horizon.ts';
import { savedHorizon, withoutSaved } from '../../engine/verdict/checkpoint.ts';
import { withRealTimes } from '../../searches/aging/real-time.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../base/errors.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import { agesForThresholds, firstAgedModel, whyNotAging } from '../../searches/aging/adapter.ts';
import { askingOnly } from '../../searches/sliced-search.ts';
import type { CheckState } from './check-state.ts';
import { mayCutOffRuns } from './conditions.ts';
import { nextGridModel } from './grids.ts';
import { mayProve, type ScheduledSearch } from './scheduled-search.ts';
import type { VariantChoice } from './table.ts';
import { Variant, type GridDirection, type Timing } from './variant.ts';

/** The existing variants that a row of the table can join. Undefined if it needs its own. */
export function sharedVariants(
  check: CheckState,
  choice: VariantChoice,
): readonly Variant[] | undefined {
  const { primary, main, variants } = check;
  if (choice === 'primary') return [primary];
  if (choice === 'main') return [main];
  if (choice !== 'ticks') return undefined;
  const newest = variants.at(-1)!;
  return [...new Set([primary, main, newest.isFurtherGrid ? newest : main])];
}

/**
 * The variant on which a row with variants of its own should run next. Undefined if it needs no
 * further one.
 */
export function ownVariant(check: CheckState, choice: VariantChoice): Variant | undefined {
  const last = check.last(choice as Timing);
  // An error may have replaced the row's variant, as if aging has merged times that differ.
  if (last !== undefined && last.first === undefined) return last;
  if (choice === 'aging') return nextAged(check, last);
  if (choice === 'endless') return nextEndless(check, last);
  if (choice === 'zones') return nextForZones(check, last);
  if (choice === 'budgets') return last ? undefined : furtherVariant(check, choice, check.model);
  const model = nextGridModel(check, choice as GridDirection);
  return model && furtherVariant(check, choice as GridDirection, model);
}

/**
 * Aging starts again if the code compares times with a duration that it hasn't tested. That waits
 * until the trial of zones is over, since they may find more durations, or prove the model.
 */
function nextAged(check: CheckState, last: Variant | undefined): Variant | undefined {
  const { model, options } = check;
  if (last === undefined)
    return furtherVariant(check, 'aging', firstAgedModel(model, options.sampledAfterMs));
  if ((last.whyUnsearchable ?? check.stop) !== undefined || check.isFinal || check.hasTrial)
    return undefined;
  const durationsMs = check.fact('comparisons')?.durationsMs ?? [];
  const ages = agesForThresholds(last.model.clocks!.ages!, durationsMs);
  return ages && furtherVariant(check, 'aging', { ...model, clocks: { ages } }, last);
}

/** The climb starts again if the code has turned out to read the clock. */
function nextEndless(check: CheckState, last: Variant | undefined): Variant | undefined {
  const { model, readsClock } = check;
  if (last !== undefined && (hasClocks(last.model) || !readsClock)) return undefined;
  return furtherVariant(check, 'endless', readsClock ? { ...model, clocks: {} } : model, last);
}

/**
 * Zones prove nothing while a bound of the user may cut off runs, so they start again once it is
 * known to cut off none. With the user's horizon, they only check the properties that later times
 * may change.
 */
function nextForZones(check: CheckState, last: Variant | undefined): Variant | undefined {
  if (last !== undefined) {
    const wasHeldBack = last.first!.fact('no proof by zones')?.isBoundTheCause === true;
    if (!wasHeldBack || mayProve(last.first!) || mayCutOffRuns(check)) return undefined;
  }
  const { horizon, ...time } = check.model.time;
  const model =
    horizon === undefined
      ? check.model
      : { ...askingOnly(check.model, check.doubtfulAtHorizon), time };
  return furtherVariant(check, 'zones', model, last);
}

/**
 * The variant with which a check begins. A check that resumes from a checkpoint uses the horizon
 * saved there.
 */
export function firstVariant(check: CheckState): Variant {
  const { model, options, settings } = check;
  const saved = options.checkpoint?.saved;
  const horizon = settings.horizon ?? (saved && savedHorizon(saved));
  if (horizon && model.time.timeouts === 'timed' && model.time.horizon === undefined)
    return withHorizon(check, horizon);
  return new Variant(check, { timing: 'declared', model, options });
}

/**
 * Makes a version of the model that stops the clock at a time limit (a horizon) of `ticks`. If the
 * user has set `eventsMax`, the horizon is raised so that no run within that bound reaches it.
 */
function withHorizon(check: CheckState, ticks: number, replaces?: Variant): Variant {
  const { model, options } = check;
  const { checkpoint, eventsMax = 0 } = options;
  const horizon = Math.max(ticks, eventsMax + 2);
  const hasGrown = checkpoint?.saved && savedHorizon(checkpoint.saved) !== horizon;
  return new Variant(check, {
    timing: 'horizon',
    model: withGrowingHorizon(model, horizon),
    options: hasGrown ? { ...options, checkpoint: withoutSaved(checkpoint) } : options,
    replaces,
  });
}

/**
 * A variant that the schedule adds to the one that the options describe. It keeps the caller's
 * limits, but not the options that choose a search.
 */
function furtherVariant(
  check: CheckState,
  timing: Timing,
  model: Model,
  replaces?: Variant,
): Variant {
  const { statesMax, eventsMax, depthMax, bytesMax } = check.options;
  const { keepGoing, compareAll, ignored, isPauseDue, mutant } = check.options;
  const options: AsyncCheckOptions = {
    // Of the versions of the model that the schedule adds, only the one for all time (aging) gets
    // the caller's `statesMax`. Those with shorter ticks or more time end within seconds anyway,
    // and a limit on their states would only turn a pass into `unknown`.
    statesMax: timing === 'aging' ? statesMax : undefined,
    copiesMax: check.options.copiesMax,
    ...{ eventsMax, depthMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue, mutant },
  };
  const onBetweenTicks = () => void (variant.tellsHalfTicks = true);
  const clocks = clocksFor(check, timing, model, onBetweenTicks);
  const own = { timing, model: clocks ? { ...model, clocks } : model, options, replaces };
  const variant = new Variant(check, own);
  return variant;
}

/**
 * The clock settings of a variant that the schedule adds. `onBetweenTicks` is called if a step
 * gives another result when it is repeated half a tick later.
 */
function clocksFor(
  check: CheckState,
  timing: Timing,
  { clocks: { ages } = {} }: Model,
  onBetweenTicks: () => void,
): Model['clocks'] {
  if (timing === 'aging') return { ages, onBetweenTicks };
  if (ages !== undefined) return { ages, skipsWaits: check.options.eventsMax === undefined };
  // A search with a longer time limit repeats each step half a tick later, to see if the moments
  // between ticks matter. It skips that test if the search for all time (aging) has decided the
  // model, because that search has made the same test.
  return timing === 'longer grid' && !check.isDecidedByAging ? { onBetweenTicks } : undefined;
}

/**
 * Handles an error that only shows that a search needs another treatment of time, such as a longer
 * horizon.
 *
 * @returns The variants to go on with. Undefined for any other error.
 */
export function variantsAfter(
  search: ScheduledSearch,
  error: unknown,
): readonly Variant[] | undefined {
  const { variant } = search;
  if (variant.timing === 'budgets') return isOddDelay(error) ? [] : undefined;
  if (error instanceof AgesTooCoarse) return withFinerAges(variant, error);
  if (error instanceof CannotAge) return giveUp(variant, error.message);
  const isInTicks = error instanceof FaultlineError && variant.timing !== 'zones';
  return isInTicks ? variantsAfterErrorInTicks(search, error) : undefined;
}

function variantsAfterErrorInTicks(
  search: ScheduledSearch,
  error: FaultlineError,
): readonly Variant[] | undefined {
  const { variant } = search;
  const { model, timing, check } = variant;
  const asked = horizonAskedBy(error);
  const { primary } = check;
  const longer = (horizon = 0) =>
    horizon > (primary.model.time.horizon ?? 0) ? [withHorizon(check, horizon, primary)] : [];
  // These errors only show that an added search with shorter ticks or more time doesn't suit the
  // model: the model then needs a time limit, has a delay that isn't a multiple of the tick, or has
  // too many cases to check, such as too many initial states.
  const isUnfit = asked !== undefined || isOddDelay(error) || error.code === 'FL109';
  const why = `the search for all time has met an error (${error.problem.replace(/\.$/, '')})`;
  if (timing === 'aging') {
    // In the search for all time (aging), the clock stands still, so the trace to this error has no
    // real times and can't be reported. So that search gives up, and a search with a long enough
    // time limit finds the error again.
    const steps = error instanceof SpecError ? error.trace.steps : [];
    const tickCount = steps.filter(({ action }) => action.kind === 'tick').length;
    return [...giveUp(variant, why), ...longer(tickCount + 1)];
  }
  if (variant.isFurtherGrid) {
    if (isUnfit) return giveUp(variant, why);
    if (model.clocks?.ages === undefined) return undefined;
    const trace = error instanceof SpecError ? withRealTimes(error.trace) : undefined;
    if (trace !== undefined) throw new SpecError(error, trace);
    if (error instanceof SpecError) search.entries = [{ kind: 'stopped', by: 'work' }];
    return giveUp(variant, why);
  }
  const isTimed = model.time.timeouts === 'timed';
  if (isTimed && longer(asked).length > 0) return longer(asked);
  return isOddDelay(error) && allowsZones(check) ? leaveToZones(check, error) : undefined;
}

/**
 * Leaves the check to the zone search, which needs no ticks, because a delay isn't a multiple of
 * the tick. If the zone search has already given up at a limit, that limit now ends the check.
 */
function leaveToZones(check: CheckState, error: FaultlineError): readonly Variant[] {
  check.oddDelay = error;
  const zones = check.last('zones')?.first;
  if (zones !== undefined) zones.limit ??= zones.fact('too many zones')?.limit;
  return [];
}

function withFinerAges(variant: Variant, { ages }: AgesTooCoarse): readonly Variant[] {
  const { model, timing, check } = variant;
  const why = whyNotAging(model, ages);
  if (why !== undefined) return giveUp(variant, why);
  return [furtherVariant(check, timing, { ...model, clocks: { ages } }, variant)];
}

function giveUp(variant: Variant, why: string): readonly Variant[] {
  variant.whyUnsearchable = why;
  return [];
}

/**
 * Whether the zone search may run: the caller supports it, and the model declares no time limit
 * (horizon).
 */
function allowsZones({ starts, model }: CheckState): boolean {
  return (
    starts?.zones !== undefined && (model.protocol.machine ?? model.time.horizon) === undefined
  );
}
