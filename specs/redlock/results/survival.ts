import type { Survival } from '../../../model-tests/support/survival.ts';

const stored = {
  breaks: [],
  because:
    "The server writes its key to disk before it replies (`appendfsync always`). With Redis's default settings, a crash can lose the key, like a lost disk.",
};

/** What Redlock survives, according to Redis 2024, Kleppmann 2016 and Sanfilippo 2016. */
export const survival: Survival = {
  flags: '--size tiny',
  moreFlags: '--clients 1',
  rows: {
    none: { breaks: [] },
    crash: { breaks: [], because: 'Two of three servers are a majority (Redis 2024).' },
    restart: { ...stored, title: 'a crash and a restart, with the key on disk' },
    cutBroadcast: { ...stored, title: 'a crash within a step, with the key on disk' },
    amnesia: {
      breaks: ['mutualExclusion', 'exclusionInTime'],
      because:
        'A server that restarts without its key joins a second majority. A delayed restart (`--delayed`) prevents that (Redis 2024).',
    },
    pause: {
      breaks: ['mutualExclusion', 'servesLone'],
      because:
        'The keys of a paused holder expire (Kleppmann 2016). A client that is paused while it acquires the lock notices that its time is over, and gives up (Sanfilippo 2016).',
    },
    loss: {
      breaks: [],
      because: 'The other two servers are a majority, and a key that is left behind expires.',
    },
    duplication: { breaks: [], because: 'A client counts only one reply from each server.' },
    reordering: { breaks: [] },
    healedPartition: {
      flags: '--partitions 1 --must-heal --margin 2',
      breaks: ['servesLone'],
      because: 'An attempt fails while the client reaches no majority.',
    },
    lastingPartition: {
      breaks: ['servesLone'],
      because: 'A client that reaches no majority never gets the lock.',
    },
    drift: {
      breaksLarger: ['exclusionInTime'],
      flags: '--drifts 1 --crashes 1',
      title: 'clock drift, while a server is down',
      breaks: ['mutualExclusion'],
      because:
        "A server's clock runs fast, so its key expires early, and it joins a second majority (Kleppmann 2016). With repeated clock errors (`--drift 1`), no server needs to be down.",
    },
  },
};
