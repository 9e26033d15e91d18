import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because:
    'The key of a crashed candidate is deleted when its lease expires, and the next candidate takes over.',
};

/** What the etcd election survives, according to etcd 2024 and Kingsbury 2020. */
export const survival: Survival = {
  flags: '--size small',
  rows: {
    none: {
      title: 'only an expired lease',
      breaks: ['oneLeader'],
      because:
        'A candidate whose lease has expired still believes that it leads (Kingsbury 2020). etcd refuses its writes.',
    },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Candidates keep nothing on disk, and etcd doesn't crash in this model.",
    },
    pause: { breaks: [] },
    loss: {
      breaks: ['neverStarves', 'endsFree'],
      because:
        'The candidate waits forever for the lost message. The model relies on TCP, and leaves out the deadlines of real calls.',
    },
    duplication: {
      flags: '--duplication 1 --size tiny',
      breaks: ['neverStarves', 'endsFree'],
      because:
        'A late copy of a request creates the key again after the candidate has deleted it, and that key blocks the queue. etcd relies on TCP to prevent this.',
    },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: {
      breaks: ['neverStarves', 'endsFree'],
      because: 'A candidate that is cut off waits for etcd forever.',
    },
    drift: { breaks: [] },
  },
};
