import type { Survival } from '../../../model-tests/support/survival.ts';

const givesUp = { breaks: [], because: 'The pinger gives up after its last try.' };

const repeats = { breaks: [], because: 'The pinger repeats its ping.' };

/** What a failure detector with timeouts survives, according to Chandra & Toueg 1996. */
export const survival: Survival = {
  flags: '--size tiny --losses 0',
  rows: {
    none: {
      breaks: ['suspectsOnlyCrashed'],
      because: "A timeout can't tell a slow process from a crashed one (Chandra & Toueg 1996).",
    },
    crash: givesUp,
    restart: { breaks: [] },
    cutBroadcast: repeats,
    amnesia: {
      breaks: [],
      because: 'The ponger forgets which pings it has received, but keeps answering.',
    },
    pause: { breaks: [] },
    loss: repeats,
    duplication: { breaks: [], because: 'A reply carries the number of its round.' },
    reordering: { breaks: [] },
    healedPartition: { breaks: [] },
    lastingPartition: givesUp,
    drift: { breaks: [] },
  },
};
