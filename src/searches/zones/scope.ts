/** Which properties and which models zones can decide, as far as the declaration shows. */
import { hasActors } from '../../engine/statechart/chart.ts';
import { countsSteps } from '../../engine/verdict/obsolete-reduction.ts';
import type { FairProperty } from '../../engine/verdict/property-kinds.ts';
import { canFail } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { monitorRules } from '../../protocol/observer.ts';
import type { Property } from '../../protocol/property.ts';

/** A safety property that zones can decide. */
export type ZoneSafety = Extract<
  Property,
  { readonly kind: 'invariant' | 'stepInvariant' | 'reachable' | 'deadlockFree' }
>;

/** A property that zones can decide. */
export type ZoneProperty = ZoneSafety | FairProperty;

/**
 * Whether zones can decide a property. A formula with `next` is left out, because zones let time
 * pass without counting that as a definite number of steps.
 */
export function isZoneProperty(property: Property): property is ZoneProperty {
  return (
    property.kind !== 'refines' && property.kind !== 'alwaysReachable' && !countsSteps(property)
  );
}

/**
 * The reason to report if a bound of the user cuts off runs. Zones would ignore that bound, so they
 * decide nothing.
 */
export const hasBound = 'the check has a bound';

/**
 * Names the feature of a model that zones can't represent, as a clause for the report. Undefined if
 * the model's declaration has no such feature.
 */
export function whyNoZones(model: Model): string | undefined {
  const { monitors, time } = model;
  const invoking = monitors.find(({ chart }) => hasActors(chart));
  if (invoking !== undefined) return `the monitor ${invoking.id} has actors`;
  const recording = monitors.find(
    ({ chart }) => (monitorRules.get(chart.config)?.kind ?? 'observer') !== 'observer',
  );
  if (recording !== undefined) return `${recording.id} judges whole histories`;
  if (time.timeouts !== 'timed') return undefined;
  return Number.isInteger(time.tick ?? 1)
    ? undefined
    : 'the tick is no whole number of milliseconds';
}

/** The same model with exact clocks. */
export function withoutDrift(model: Model): Model {
  const { drift, ...faults } = model.faults;
  return drift === undefined || !model.processes.some((one) => canFail(model, 'drift', one))
    ? model
    : { ...model, faults };
}
