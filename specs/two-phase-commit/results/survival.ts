import type { Survival } from '../../../model-tests/support/survival.ts';

/** What two-phase commit survives, according to Bernstein, Hadzilacos & Goodman 1987, §7.4. */
export const survival: Survival = {
  flags: '--size tiny --crashes 0',
  rows: {
    none: { breaks: [] },
    crash: {
      breaks: ['neverBlocks'],
      because:
        'A participant that has voted yes waits forever for a dead coordinator (Skeen 1981).',
    },
    restart: {
      breaks: ['neverBlocks'],
      because:
        "Participants that have voted yes are blocked while the coordinator is down, and `neverBlocks` doesn't assume that it returns. If it does, all decide (`decides`).",
    },
    cutBroadcast: {
      breaks: ['neverBlocks'],
      because: 'The same. Each process logs before it sends, so a half-sent decision does no harm.',
    },
    amnesia: {
      breaks: ['agreement', 'stability', 'refinesAtomicCommit', 'decides', 'neverBlocks'],
      because:
        'The protocol relies on its logs. A process that forgets its vote or its decision can decide differently, or wait for a coordinator that has already finished.',
    },
    pause: {
      breaks: ['neverBlocks'],
      because:
        'Participants are blocked for as long as the coordinator is paused. Afterward, all decide.',
    },
    loss: {
      breaks: [],
      because:
        'A missing vote leads to an abort, and a participant asks again for a missing decision.',
    },
    duplication: { breaks: [], because: 'The coordinator counts voters, not messages.' },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: [],
      because:
        'A participant that has voted yes and is cut off is blocked until the partition heals. `neverBlocks` holds only because it must heal.',
    },
    lastingPartition: {
      breaks: ['decides', 'neverBlocks'],
      because:
        'A participant that has voted yes and is cut off never learns the decision. No commit protocol avoids that (Bernstein, Hadzilacos & Goodman 1987).',
    },
    drift: { breaks: [] },
  },
};
