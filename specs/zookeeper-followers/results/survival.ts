import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because: 'Only clients crash here. The model leaves out elections and the recovery of a server.',
};

/** What reads from followers survive, according to Hunt et al. 2010, §4. */
export const survival: Survival = {
  flags: '--size histories',
  rows: {
    none: { breaks: [] },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Clients keep nothing on disk, and servers don't crash in this model.",
    },
    pause: { breaks: [] },
    loss: {
      breaks: ['inOrder', 'allAnswered', 'freshAfterSync'],
      because:
        'A server misses a transaction, or a client gets no reply. ZooKeeper relies on TCP to prevent this.',
    },
    duplication: {
      flags: '--duplication 1 --requests 3',
      breaks: ['freshAfterSync'],
      because:
        'A client mistakes a repeated reply for the answer to its next sync. ZooKeeper relies on TCP to prevent this.',
    },
    reordering: {
      breaks: ['inOrder', 'freshAfterSync'],
      because:
        'A later transaction or the reply to a sync overtakes a transaction. ZooKeeper relies on TCP to prevent this.',
    },
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: ['allAnswered'],
      because:
        "A client gets no reply if it can't reach its server, or if its server can't reach the leader.",
    },
    drift: { breaks: [] },
  },
};
