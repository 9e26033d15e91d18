import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because:
    'The node of a crashed candidate is deleted with its session, and the next candidate takes over.',
};

const silent = {
  breaks: ['oneLeader'],
  because:
    'The session of a candidate ends while the candidate still believes that it leads. The new leader has a higher epoch.',
};

/**
 * What the ZooKeeper election survives, according to Apache ZooKeeper 2022, "Recipes and
 * Solutions".
 */
export const survival: Survival = {
  flags: '--size tiny --crashes 0',
  rows: {
    none: { breaks: [] },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable:
        "Candidates keep nothing on disk, and the ensemble doesn't crash in this model.",
    },
    pause: silent,
    loss: {
      breaks: ['oneLeader', 'noLostWakeup'],
      because:
        "A lost message can end the leader's session, or a candidate misses its notification until it reconnects. The recipe assumes TCP connections.",
    },
    duplication: {
      breaks: ['newLeader'],
      because:
        'A repeated `create` makes a second node, which is never deleted and blocks the queue. ZooKeeper relies on TCP to prevent this.',
    },
    reordering: {
      breaks: ['noLostWakeup', 'newLeader'],
      because:
        'A notification overtakes the reply to `exists`, so the candidate waits for a node that is gone. ZooKeeper relies on TCP to prevent this.',
    },
    healedPartition: silent,
    lastingPartition: silent,
    drift: {
      title: 'clock drift, or slow messages',
      flags: '--size asynchronous --crashes 0',
      breaks: ['oneLeader', 'newLeader'],
      because:
        'A session can end while its client still believes that it leads. A client that keeps timing out too early gets no further.',
    },
  },
};
