import type { Survival } from '../../../model-tests/support/survival.ts';

const restarted = {
  breaks: [],
  because:
    'The server stores each change before it replies, and a restart gives each lease its full time again.',
};

/** What the keys and leases of etcd survive, according to etcd 2024. */
export const survival: Survival = {
  flags: '--size tiny --crashes 0 --requests 2',
  rows: {
    none: { breaks: [] },
    crash: {
      breaks: [],
      because:
        'The server stands for the whole cluster. While it is down, it answers no request and ends no lease.',
    },
    restart: restarted,
    cutBroadcast: restarted,
    amnesia: {
      breaks: ['oneRevisionEach', 'knownAlive', 'strictSerializability'],
      because:
        'The server stands for the whole cluster, so all keys, leases and revisions are lost.',
    },
    pause: {
      breaks: ['knownAlive'],
      because:
        'A paused keeper misses its deadline, and still relies on the expired lease (Kingsbury 2020).',
    },
    loss: {
      breaks: [],
      because:
        'A keeper that gets no reply stops relying on its lease in time. No property requires a reply to a transaction.',
    },
    duplication: {
      flags: '--duplication 1 --requests 1',
      breaks: ['knownAlive', 'strictSerializability'],
      because:
        'A transaction is executed twice, or the keeper mistakes an old reply for a new one. etcd relies on TCP to prevent this.',
    },
    reordering: { breaks: [] },
    healedPartition: { breaks: [] },
    lastingPartition: { breaks: [] },
    drift: {
      flags: '--drifts 1',
      breaks: ['knownAlive'],
      because:
        "The lease expires by the server's clock while it is still valid by the keeper's (Gray & Cheriton 1989, §5).",
    },
  },
};
