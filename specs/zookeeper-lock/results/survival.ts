import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because:
    'The node of a crashed client is deleted with its session, and the next client takes over.',
};

const silent = {
  breaks: ['mutualExclusion'],
  because:
    'The session of a client ends while the client still believes that it holds the lock (Kleppmann 2016). The fencing token protects the resource.',
};

/**
 * What the ZooKeeper lock survives, according to Apache ZooKeeper 2022, "Recipes and Solutions".
 */
export const survival: Survival = {
  flags: '--size tiny --crashes 0',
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
      breaks: ['mutualExclusion', 'noLostWakeup', 'neverStarves', 'endsFree'],
      because:
        "A lost message can end the holder's session, or leave a client waiting for a notification or for the resource. The recipe assumes TCP connections.",
    },
    duplication: {
      breaks: ['neverStarves', 'endsFree'],
      because:
        'A repeated `create` makes a second node, which is never deleted and blocks the queue. ZooKeeper relies on TCP to prevent this.',
    },
    reordering: {
      breaks: ['noLostWakeup', 'neverStarves', 'endsFree'],
      because:
        'A notification overtakes the reply to `exists`, so the client waits for a node that is gone. ZooKeeper relies on TCP to prevent this.',
    },
    healedPartition: silent,
    lastingPartition: {
      breaks: ['mutualExclusion', 'endsFree'],
      because:
        'A holder that is cut off loses its session before it notices. It then waits forever to reconnect, while the other clients go on.',
    },
    drift: {
      title: 'clock drift, or slow messages',
      flags: '--size asynchronous --crashes 0',
      breaks: ['mutualExclusion', 'neverStarves'],
      because:
        'A session can end while its client still believes that it holds the lock. A client that keeps timing out too early gets no further.',
    },
  },
};
