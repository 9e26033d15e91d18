import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because:
    'If the writer crashes halfway, `ready` is missing, so no reader uses the partial configuration (Hunt et al. 2010, §2.3).',
};

const silent = {
  breaks: [],
  because: 'The reader reconnects and reads again, or its session ends and it keeps an old copy.',
};

/** What a configuration in ZooKeeper survives, according to Hunt et al. 2010, §2.3 and §2.4. */
export const survival: Survival = {
  flags: '--size parts --partitions 0',
  rows: {
    none: { breaks: [] },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Clients keep nothing on disk, and the ensemble doesn't crash in this model.",
    },
    pause: silent,
    loss: {
      breaks: ['quiescentFresh', 'neverMixed', 'fifoClientOrder'],
      because:
        "If the deletion of `ready` is lost, readers aren't notified, and can read a partial change. ZooKeeper relies on TCP to prevent this.",
    },
    duplication: {
      breaks: [],
      because:
        'This holds only because all parts have the same value here: a reader can mistake a repeated reply for the next part. ZooKeeper relies on TCP to prevent this.',
    },
    reordering: {
      breaks: ['quiescentFresh', 'neverMixed', 'fifoClientOrder', 'catchesUp'],
      because:
        'A write overtakes the deletion of `ready`, or a notification overtakes a reply. The recipe assumes FIFO order (Hunt et al. 2010, §2.3).',
    },
    healedPartition: silent,
    lastingPartition: silent,
    drift: {
      inapplicable:
        'The model has no clocks. In the size `asynchronous`, a session can end at any moment.',
    },
  },
};
