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
import type { Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import { whyNotAging } from '../../searches/aging/adapter.ts';
import type { CheckLedger } from './check-ledger.ts';
import type { ScheduledSearch } from './search-policy.ts';
import { Variant, type Timing } from './variant.ts';

/**
 * The variant with which a check begins. A check that resumes from a checkpoint uses the horizon
 * saved there.
 */
export function firstVariant(ledger: CheckLedger): Variant {
  const { model, options, settings } = ledger;
  const saved = options.checkpoint?.saved;
  const horizon = settings.horizon ?? (saved && savedHorizon(saved));
  if (horizon && model.time.timeouts === 'timed' && model.time.horizon === undefined)
    return withHorizon(ledger, horizon);
  return new Variant(ledger, { timing: 'declared', model, options });
}

/**
 * Makes a version of the model that stops the clock at a time limit (a horizon) of `ticks`. If the
 * user has set `eventsMax`, the horizon is raised so that no run within that bound reaches it.
 */
function withHorizon(ledger: CheckLedger, ticks: number, replaces?: Variant): Variant {
  const { model, options } = ledger;
  const { checkpoint, eventsMax = 0 } = options;
  const horizon = Math.max(ticks, eventsMax + 2);
  const hasGrown = checkpoint?.saved && savedHorizon(checkpoint.saved) !== horizon;
  return new Variant(ledger, {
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
export function furtherVariant(
  ledger: CheckLedger,
  timing: Timing,
  model: Model,
  replaces?: Variant,
): Variant {
  const { statesMax, eventsMax, depthMax, bytesMax, agesFirst } = ledger.options;
  const { keepGoing, compareAll, ignored, isPauseDue, mutant } = ledger.options;
  const options: AsyncCheckOptions = {
    search: agesFirst === true ? 'auto' : undefined,
    // Of the versions of the model that the schedule adds, only the one for all time (aging) gets
    // the caller's `statesMax`. Those with shorter ticks or more time end within seconds anyway,
    // and a limit on their states would only turn a pass into `unknown`.
    statesMax: timing === 'aging' ? statesMax : undefined,
    copiesMax: ledger.options.copiesMax,
    ...{ eventsMax, depthMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue, mutant },
  };
  const onBetweenTicks = () => void (variant.tellsHalfTicks = true);
  const clocks = clocksFor(ledger, timing, model, onBetweenTicks);
  const own = { timing, model: clocks ? { ...model, clocks } : model, options, replaces };
  const variant = new Variant(ledger, own);
  return variant;
}

/**
 * The clock settings of a variant that the schedule adds. `onBetweenTicks` is called if a step
 * gives another result when it is repeated half a tick later.
 */
function clocksFor(
  ledger: CheckLedger,
  timing: Timing,
  { clocks: { ages } = {} }: Model,
  onBetweenTicks: () => void,
): Model['clocks'] {
  if (timing === 'aging') return { ages, onBetweenTicks };
  if (ages !== undefined) return { ages, skipsWaits: ledger.options.eventsMax === undefined };
  // A search with a longer time limit repeats each step half a tick later, to see if the moments
  // between ticks matter. It skips that test if the search for all time (aging) has decided the
  // model, because that search has made the same test.
  return timing === 'longer grid' && !ledger.isDecidedByAging ? { onBetweenTicks } : undefined;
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
  const { model, timing, ledger } = variant;
  const asked = horizonAskedBy(error);
  const { primary } = ledger;
  const longer = (horizon = 0) =>
    horizon > (primary.model.time.horizon ?? 0) ? [withHorizon(ledger, horizon, primary)] : [];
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
  return isOddDelay(error) && allowsZones(ledger) ? leaveToZones(ledger, error) : undefined;
}

/**
 * Leaves the check to the zone search, which needs no ticks, because a delay isn't a multiple of
 * the tick. If the zone search has already given up at a limit, that limit now ends the check.
 */
function leaveToZones(ledger: CheckLedger, error: FaultlineError): readonly Variant[] {
  ledger.oddDelay = error;
  const zones = ledger.last('zones')?.first;
  if (zones !== undefined) zones.limit ??= zones.fact('too many zones')?.limit;
  return [];
}

function withFinerAges(variant: Variant, { ages }: AgesTooCoarse): readonly Variant[] {
  const { model, timing, ledger } = variant;
  const why = whyNotAging(model, ages);
  if (why !== undefined) return giveUp(variant, why);
  return [furtherVariant(ledger, timing, { ...model, clocks: { ages } }, variant)];
}

function giveUp(variant: Variant, why: string): readonly Variant[] {
  variant.whyUnsearchable = why;
  return [];
}

/**
 * Whether the zone search may run: the caller supports it, and the model declares no time limit
 * (horizon).
 */
export function allowsZones({ hasZones, model }: CheckLedger): boolean {
  return hasZones && (model.protocol.machine ?? model.time.horizon) === undefined;
}
