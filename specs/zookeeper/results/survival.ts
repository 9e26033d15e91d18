import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because: 'The nodes and watches of a crashed client end with its session.',
};

const unnotified = {
  breaks: ['watchBeforeData'],
  because:
    "The client sees a change although its notification hasn't arrived. ZooKeeper relies on TCP to prevent this.",
};

/** What the guarantees of ZooKeeper survive, according to Hunt et al. 2010. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: { breaks: [] },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Clients keep nothing on disk, and the ensemble doesn't crash in this model.",
    },
    pause: { breaks: [] },
    loss: unnotified,
    duplication: {
      breaks: [],
      because:
        'A repeated `create` makes a second node, which none of these properties forbids. ZooKeeper relies on TCP to prevent this.',
    },
    reordering: unnotified,
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: [],
      because:
        'A client that is cut off gets no replies, but none of these properties requires progress.',
    },
    drift: { breaks: [] },
  },
};
