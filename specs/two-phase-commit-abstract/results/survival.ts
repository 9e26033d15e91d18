import type { Survival } from '../../../model-tests/support/survival.ts';

const stable = {
  inapplicable:
    'The spec assumes that every state is on stable storage. A crash is then the same as a pause (Gray & Lamport 2006).',
};

const delay = {
  breaks: [],
  because: 'The fault can only delay a decision, and this spec checks no liveness.',
};

/** What `TwoPhase.tla` survives, according to Gray & Lamport 2006. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: { breaks: [] },
    crash: stable,
    restart: stable,
    cutBroadcast: stable,
    amnesia: stable,
    pause: delay,
    loss: delay,
    duplication: { breaks: [] },
    reordering: { breaks: [] },
    healedPartition: delay,
    lastingPartition: delay,
    drift: { inapplicable: 'The spec has no timers.' },
  },
};
