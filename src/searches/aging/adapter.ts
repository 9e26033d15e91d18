/**
 * Aging: the clock stands still, and each tick makes the stored times older. Times that are older
 * than every threshold of the code are merged, so time alone no longer makes the states endless.
 * The plain, covering, bounded and cheapest searches can run on a model with aging. The symbolic,
 * symmetric and reduced searches can't.
 *
 * Proves: that no run in whole ticks, of any length, violates a property, within any bound of the
 * search that runs. It says nothing about the moments between ticks, so the property only holds in
 * bounds unless zones confirm it.
 * Rests on: tests that no step or property can tell the merged times apart. They use samples of
 * dates and of old times, so they can miss a narrow window or a rare date. See ADR 26.
 *
 * The merging of times and its tests are part of the compiled system, in `engine/system/aging.ts`,
 * because a saved run needs them too. Their work is counted with that of the tables, in
 * `searches/work.ts`.
 */
import type { Ages, Model } from '../../protocol/model.ts';
import type { SearchOutcome } from '../outcome.ts';
import { System } from '../../engine/system/system.ts';
import { firstAges } from '../../engine/system/time/ages.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { inRealTime } from './real-time.ts';
import { judges } from '../../engine/refinement.ts';
import { premisesOf } from '../../engine/verdict/property-kinds.ts';

/**
 * The model with which the aging search begins. It merges old timestamps as far as possible, and
 * keeps little more than their order. Searching it throws `AgesTooCoarse` if a step or a property
 * can tell merged timestamps apart.
 *
 * @param sampledAfterMs - The user's bound, up to which ages must be exact.
 */
export function firstAgedModel(model: Model, sampledAfterMs = 0): Model {
  const ages = firstAges(model);
  const { tick = 1 } = model.time;
  const exactAgeMs = Math.max(ages.exactAgeMs, tick * Math.ceil(sampledAfterMs / tick));
  return { ...model, clocks: { ages: { ...ages, exactAgeMs } } };
}

/**
 * Adds the durations with which the code compares times, such as the length of a lease, to the
 * settings of the aging search. That search merges old timestamps, and tests that the code can't
 * tell them apart. It then also tests timestamps that are exactly this old.
 *
 * @returns Undefined if the settings already have such durations, or keep gaps between times exact
 *   beyond all of them.
 */
export function agesForThresholds(ages: Ages, allMs: Iterable<number>): Ages | undefined {
  const thresholdsMs = [...allMs].filter((ms) => ms > ages.exactGapMs + ages.unitMs);
  return ages.thresholdsMs === undefined && thresholdsMs.length > 0
    ? { ...ages, thresholdsMs }
    : undefined;
}

/**
 * Why aging with these settings can't decide the properties of a model, as a clause. Undefined if
 * it can.
 */
export function whyNotAging({ time, properties }: Model, ages: Ages): string | undefined {
  // If a chart rounds times to a unit longer than a tick, such as seconds, the state also holds how
  // much of that unit has passed. Each tick then changes the state, so the search could never see a
  // deadlock.
  const isRounded = ages.unitMs > (time.tick ?? 1);
  return isRounded && Object.values(properties).some((one) => hasTrait(one, 'readsDeadlocks'))
    ? 'a chart rounds the time to seconds, and a deadlock needs ticks of whole seconds'
    : undefined;
}

/**
 * Prepares the outcome of the aging search, in which the clock stands still, for the report: its
 * traces get real clock times. This function also turns off that search's tests for wrongly merged
 * timestamps, so that the audits and explanations that follow can't throw `AgesTooCoarse`.
 */
export function outcomeInRealTime(aged: Model, outcome: SearchOutcome): SearchOutcome {
  const { clocks, ...model } = aged;
  if (clocks?.ages === undefined || outcome.zones !== undefined) return outcome;
  const system = outcome.run?.system ?? new System(aged);
  const properties = outcome.properties.map((property) => inRealTime(system, property, judges));
  // Measuring coverage evaluates the premises of the properties. Do that now, while aging still
  // tests for wrongly merged times: a premise may tell two times apart although its property
  // doesn't.
  const hasPremises = Object.values(model.properties).some((one) => premisesOf(one).length > 0);
  if (hasPremises && outcome.isExplored) outcome.measureCoverage();
  for (const { tables } of outcome.knownSteps) tables.probes!.isOn = false;
  return { ...outcome, model, properties };
}
