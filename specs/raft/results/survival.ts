import type { Survival } from '../../../model-tests/support/survival.ts';

const included = {
  breaks: [],
  because:
    'The model always includes these faults: a message can arrive late, repeatedly or never, and a timeout can occur at any moment. This row checks only safety: progress needs timely messages.',
};

const stored = {
  breaks: [],
  because:
    'A server stores its term, its vote and its log before it replies (Ongaro & Ousterhout 2014, figure 2).',
};

/** A model with realistic timeouts, which checks that the cluster recovers. */
const timed = '--timed --candidates 1 --entries 0 --noop --terms 3';

/** What Raft survives, according to Ongaro & Ousterhout 2014. */
export const survival: Survival = {
  flags: '--candidates 2 --prunes',
  rows: {
    none: { breaks: [] },
    crash: {
      flags: `${timed} --crashes 1 --no-restart`,
      breaks: [],
      because:
        'Two of three servers are a majority. With timely messages, they elect a leader and commit.',
    },
    restart: stored,
    cutBroadcast: stored,
    amnesia: {
      flags: '--terms 1 --no-prunes --crashes 1 --amnesias 1',
      breaks: [
        'logMatching',
        'committedIsStored',
        'refinesConsensus',
        'electionSafety',
        'stateMachineSafety',
      ],
      breaksLarger: ['leaderCompleteness'],
      because:
        'A server votes twice in a term, and forgets entries that it has acknowledged. In a second term, the new leader can lack them.',
    },
    pause: {
      breaks: [],
      because: 'A paused leader may be replaced. It steps down when it learns of the newer term.',
    },
    loss: included,
    duplication: included,
    reordering: included,
    healedPartition: {
      flags: `${timed} --servers 2 --prevote --partitions 1 --must-heal`,
      breaks: [],
      because:
        'This row has only two servers, so neither side has a majority. They elect a leader once the partition heals.',
    },
    lastingPartition: {
      flags: `${timed} --no-noop --prevote --partitions 1 --no-heal`,
      breaks: [],
      because:
        "The majority elects a leader and keeps it. The server that is cut off can't commit.",
    },
    drift: included,
  },
};
