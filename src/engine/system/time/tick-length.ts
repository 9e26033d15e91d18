/**
 * Expresses a timed model in ticks of another length, so that a search or a replay can reach the
 * moments between the declared ticks.
 */
import { isCounted } from '../../../protocol/faults.ts';
import type { Model } from '../../../protocol/model.ts';

/**
 * The same model with the next shorter tick, as in the sequence 1000, 500, 250, 125, 25, 5, 1 ms.
 * Durations and faults stay the same. Undefined if the tick can't be divided.
 */
export function withShorterTick(model: Model): Model | undefined {
  const { tick = 1 } = model.time;
  if (!Number.isInteger(tick) || tick <= 1) return undefined;
  let parts = 2;
  while (tick % parts !== 0) parts += 1;
  const ages = model.clocks?.ages;
  const unitMs = ages?.unitMs === tick ? tick / parts : ages?.unitMs;
  return {
    ...withTick(model, tick / parts),
    ...(ages && { clocks: { ages: { ...ages, unitMs: unitMs! } } }),
  };
}

/**
 * The same model with another tick length, and all durations converted. `tick` is in milliseconds,
 * and must divide these durations.
 */
export function withTick(model: Model, tick: number): Model {
  const { time, faults } = model;
  const { delayMax, horizon } = time;
  const { drift } = faults;
  const scaled = (ticks: number) => (ticks * (time.tick ?? 1)) / tick;
  return {
    ...model,
    ...(drift &&
      isCounted(model, 'drift') && {
        ticksPerError: Math.max(1, scaled(model.ticksPerError ?? 1)),
      }),
    time: {
      ...time,
      tick,
      ...(delayMax !== undefined && { delayMax: scaled(delayMax) }),
      ...(horizon !== undefined && { horizon: scaled(horizon) }),
    },
    faults: {
      ...faults,
      ...(drift && {
        drift: {
          ...drift,
          ticks: scaled(drift.ticks),
          ...(typeof drift.max === 'number' && { max: scaled(drift.max) }),
        },
      }),
    },
  };
}

/**
 * The number of the model's ticks in one tick that its protocol declares. 1 if that isn't a whole
 * number.
 */
export function tickDivisor({ protocol, parameters, mutation = '', time }: Model): number {
  if (time.tick === undefined) return 1;
  const { tick = 1 } = protocol.mutations[mutation]?.time ?? protocol.timeFor(parameters);
  return Number.isInteger(tick / time.tick) ? tick / time.tick : 1;
}

/**
 * Whether the ticks of a model are shorter than half the declared tick. Readers then see durations
 * instead of ticks.
 */
export function hasFineTicks(model: Model): boolean {
  return tickDivisor(model) > 2;
}

/** Undoes {@link withTick}. */
export function withDeclaredTick(model: Model): Model {
  const divisor = tickDivisor(model);
  return divisor === 1 ? model : withTick(model, divisor * model.time.tick!);
}
