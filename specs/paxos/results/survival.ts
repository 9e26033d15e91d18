import type { Survival } from '../../../model-tests/support/survival.ts';

const included = {
  breaks: [],
  because:
    'The model always includes these faults, and no rule reads a clock. Termination assumes that lost messages are resent.',
};

/** What Paxos survives, according to Lamport 2001. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: { breaks: [] },
    crash: {
      breaks: [],
      because:
        "Two of three acceptors are a majority. If a proposer crashes, another one must start a higher ballot, which `termination` doesn't require.",
    },
    restart: {
      breaks: [],
      because:
        'An acceptor stores its promise and its vote before it replies (Lamport 2001, §2.5).',
    },
    cutBroadcast: {
      flags: '--proposers 1 --crashes 1 --restart --cut-broadcasts',
      breaks: [],
      because:
        'A half-sent broadcast is the same as lost messages. This row has only one proposer.',
    },
    amnesia: {
      flags: '--crashes 1 --amnesias 1',
      breaks: ['learnsOnce', 'refinesConsensus', 'agreement', 'safeProposals'],
      because:
        'An acceptor forgets its promise and its vote, so a second value can be chosen. Paxos needs stable storage (Lamport 2001, §2.5).',
    },
    pause: { breaks: [] },
    loss: included,
    duplication: included,
    reordering: included,
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: ['termination'],
      because:
        'A proposer or learner that is cut off from a majority of the acceptors waits forever. Safety never depends on the network.',
    },
    drift: included,
  },
};
