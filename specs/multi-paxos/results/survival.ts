import type { Survival } from '../../../model-tests/support/survival.ts';

const included = {
  breaks: [],
  because:
    'The model always includes these faults, and no rule reads a clock. Termination assumes that lost messages are resent.',
};

const stored = {
  breaks: [],
  because: 'A replica stores its promise and its votes before it replies (Lamport 2001, §2.5).',
};

/** What Multi-Paxos survives, according to Lamport 2001. */
export const survival: Survival = {
  flags: '--size tiny --crashes 0',
  rows: {
    none: { breaks: [] },
    crash: { breaks: [], because: 'Two of three replicas are a majority.' },
    restart: stored,
    cutBroadcast: stored,
    amnesia: {
      breaks: ['logsChosen', 'prefixes', 'refinesConsensus', 'agreement'],
      because:
        'A replica forgets its promise and its votes, and reuses its ballot. Paxos needs stable storage (Lamport 2001, §2.5).',
    },
    pause: { breaks: [] },
    loss: included,
    duplication: included,
    reordering: included,
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: ['termination'],
      because:
        "A replica that is cut off can't lead, even with the highest ballot. The other two can still choose commands.",
    },
    drift: included,
  },
};
