import type { Survival } from '../../../model-tests/support/survival.ts';

const included = {
  breaks: [],
  because:
    'The model always includes these faults: a message can arrive late, repeatedly or never, and a timeout can occur at any moment.',
};

const repeated = {
  breaks: [],
  because:
    'A restarted client repeats its call with the same number, so the call is executed once (Ongaro & Ousterhout 2014, §8).',
};

/** What the replicated store survives, according to Ongaro & Ousterhout 2014. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: {
      breaks: [],
      because:
        'This spec checks only safety, and this model has one leader. Raft has the elections and their progress.',
    },
    crash: { breaks: [] },
    restart: repeated,
    cutBroadcast: repeated,
    amnesia: {
      flags: '--size amnesic --servers 2',
      breaks: [],
      because:
        'Unlike in plain Raft, a server that has lost its log asks the others before it votes again. This needs the parameter `amnesias`.',
    },
    pause: { breaks: [] },
    loss: included,
    duplication: included,
    reordering: included,
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: [],
      because:
        "A client that can't reach a leader with a majority gets no answer, but never a wrong one.",
    },
    drift: included,
  },
};
