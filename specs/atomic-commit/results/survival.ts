import type { Survival } from '../../../model-tests/support/survival.ts';

const abstract = {
  inapplicable:
    'This spec only states the problem. It has one process, and no messages, logs or timers.',
};

/** Atomic commit states the problem without failures (Babaoglu & Toueg 1993). */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: { breaks: [] },
    crash: abstract,
    restart: abstract,
    cutBroadcast: abstract,
    amnesia: abstract,
    pause: abstract,
    loss: abstract,
    duplication: abstract,
    reordering: abstract,
    healedPartition: abstract,
    lastingPartition: abstract,
    drift: abstract,
  },
};
