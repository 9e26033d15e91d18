import type { Model } from '../../../protocol/model.ts';

/** The same durations and faults in ticks of half the length. Undefined if they can't be expressed in these. */
export function halfTickModel(model: Model): Model | undefined {
  const { time, faults } = model;
  const { tick = 1, delayMax, horizon } = time;
  const { drift, total } = faults;
  if (tick % 2 !== 0 || (total !== undefined && drift !== undefined)) return undefined;
  return {
    ...model,
    time: {
      ...time,
      tick: tick / 2,
      ...(delayMax !== undefined && { delayMax: 2 * delayMax }),
      ...(horizon !== undefined && { horizon: 2 * horizon }),
    },
    faults: {
      ...faults,
      ...(drift && {
        drift: {
          ...drift,
          ticks: 2 * drift.ticks,
          ...(typeof drift.max === 'number' && { max: 2 * drift.max }),
        },
      }),
    },
  };
}
