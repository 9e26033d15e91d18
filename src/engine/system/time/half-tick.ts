import type { Model } from '../../../protocol/model.ts';

/** The same durations and faults in ticks of half the length. Undefined if they can't be expressed in these. */
export function halfTickModel(model: Model): Model | undefined {
  const { tick = 1 } = model.time;
  const { drift, total } = model.faults;
  if (tick % 2 !== 0 || (total !== undefined && drift !== undefined)) return undefined;
  return withTick(model, tick / 2);
}

/** The same durations in shorter ticks. `tick` is in milliseconds, and must divide the model's tick. */
export function withTick(model: Model, tick: number): Model {
  const { time, faults } = model;
  const { delayMax, horizon } = time;
  const { drift } = faults;
  const factor = (time.tick ?? 1) / tick;
  return {
    ...model,
    time: {
      ...time,
      tick,
      ...(delayMax !== undefined && { delayMax: factor * delayMax }),
      ...(horizon !== undefined && { horizon: factor * horizon }),
    },
    faults: {
      ...faults,
      ...(drift && {
        drift: {
          ...drift,
          ticks: factor * drift.ticks,
          ...(typeof drift.max === 'number' && { max: factor * drift.max }),
        },
      }),
    },
  };
}
