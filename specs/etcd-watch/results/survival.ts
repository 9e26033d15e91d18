import type { Survival } from '../../../model-tests/support/survival.ts';

const restarted = {
  breaks: [],
  because: 'A restarted watcher reads all keys again, and watches from that revision.',
};

/** What an etcd watch survives, according to etcd 2024, "KV API guarantees". */
export const survival: Survival = {
  flags: '--size tiny --disconnects 0',
  rows: {
    none: { breaks: [] },
    crash: { breaks: [] },
    restart: restarted,
    cutBroadcast: restarted,
    amnesia: {
      inapplicable: "Watchers keep nothing on disk, and etcd doesn't crash in this model.",
    },
    pause: { breaks: [] },
    loss: {
      breaks: ['reliable', 'resumable', 'tellsPrevious', 'tellsCreation', 'catchesUp'],
      because:
        "A watcher can't notice a gap in a stream that stays open. etcd relies on TCP to prevent this. A watch does survive a broken connection (`disconnects`).",
    },
    duplication: {
      breaks: [
        'resumable',
        'tellsPrevious',
        'tellsCreation',
        'neverGoesBack',
        'ordered',
        'unique',
        'bookmarkable',
      ],
      because:
        'The watcher receives old changes again, and applies them. etcd relies on TCP to prevent this.',
    },
    reordering: {
      breaks: [
        'reliable',
        'tellsPrevious',
        'tellsCreation',
        'neverGoesBack',
        'catchesUp',
        'ordered',
        'bookmarkable',
      ],
      because:
        'The watcher applies an older change after a newer one. etcd relies on TCP to prevent this.',
    },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: {
      breaks: ['catchesUp'],
      because: 'A watcher that is cut off keeps its old copy.',
    },
    drift: { breaks: [] },
  },
};
