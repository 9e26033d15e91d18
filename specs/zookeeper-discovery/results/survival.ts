import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because: 'A crashed instance stays listed only until its session ends (Hunt et al. 2010, §2.4).',
};

const silent = {
  breaks: [],
  because: 'An instance that has lost its session opens a new one, and registers again.',
};

/** What service discovery survives, according to Hunt et al. 2010, §2.4. */
export const survival: Survival = {
  flags: '--providers 2 --crashes 0 --partitions 0',
  rows: {
    none: { breaks: [] },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Instances keep nothing on disk, and the ensemble doesn't crash in this model.",
    },
    pause: silent,
    loss: {
      breaks: ['settledAccurate'],
      because:
        'The consumer misses a notification, and keeps an old list until it reconnects. ZooKeeper relies on TCP to prevent this.',
    },
    duplication: {
      breaks: ['settledAccurate', 'readyIsListed'],
      because:
        'The consumer mistakes a repeated reply for the address of the next instance. ZooKeeper relies on TCP to prevent this.',
    },
    reordering: {
      breaks: ['settledAccurate', 'readyIsListed'],
      because:
        'A notification overtakes an older list, which the consumer then keeps. ZooKeeper relies on TCP to prevent this.',
    },
    healedPartition: silent,
    lastingPartition: {
      breaks: [],
      because:
        "An instance that is cut off isn't listed, and a consumer that is cut off keeps its old list.",
    },
    drift: {
      inapplicable:
        'The model has no clocks. In the size `asynchronous`, a session can end at any moment.',
    },
  },
};
