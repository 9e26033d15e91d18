import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because:
    'The key of a crashed client is deleted when its lease expires, and the next client takes over.',
};

/** What the etcd lock survives, according to etcd 2024 and Kingsbury 2020. */
export const survival: Survival = {
  flags: '--size small',
  rows: {
    none: {
      title: 'only an expired lease',
      breaks: ['mutualExclusion'],
      because:
        'A client whose lease has expired still believes that it holds the lock (Kingsbury 2020). etcd refuses its writes.',
    },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Clients keep nothing on disk, and etcd doesn't crash in this model.",
    },
    pause: { breaks: [] },
    loss: {
      breaks: ['neverStarves', 'endsFree', 'noticesExpiry'],
      because:
        'The client waits forever for the lost message. The model relies on TCP, and leaves out the deadlines of real calls.',
    },
    duplication: {
      flags: '--duplication 1 --size tiny',
      breaks: ['neverStarves', 'endsFree'],
      because:
        'A late copy of a request creates the key again after the client has deleted it, and that key blocks the queue. etcd relies on TCP to prevent this.',
    },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: {
      breaks: ['neverStarves', 'endsFree', 'noticesExpiry'],
      because:
        'A client that is cut off waits for etcd forever. The model leaves out the timer by which a real client gives up its lease.',
    },
    drift: { breaks: [] },
  },
};
