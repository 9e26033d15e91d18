import type { Survival } from '../../../model-tests/support/survival.ts';

/** What Redlock survives, according to Redis 2024, Kleppmann 2016 and Sanfilippo 2016. */
export const survival: Survival = {
  flags: '--size tiny',
  moreFlags: '--clients 1',
  rows: {
    none: { breaks: [] },
    crash: { breaks: [], because: 'Two of three servers are a majority (Redis 2024).' },
    restart: { breaks: [], because: 'The server has its key on disk.' },
    cutBroadcast: { breaks: [], because: 'The server has its key on disk.' },
    amnesia: {
      breaks: ['mutualExclusion', 'exclusionInTime'],
      because:
        'A server that restarts without its key joins a second majority. A delayed restart (`--delayed`) prevents that (Redis 2024).',
    },
    pause: {
      breaks: ['mutualExclusion', 'servesLone'],
      because:
        'The keys of a paused holder expire (Kleppmann 2016). A client that is paused earlier runs out of time, and notices it (Sanfilippo 2016).',
    },
    loss: {
      breaks: [],
      because: 'The other two servers are a majority, and a key that is left behind expires.',
    },
    duplication: { breaks: [], because: 'A client counts one reply of each server.' },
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
        "A server's clock is fast by the whole margin, so its key expires early (Kleppmann 2016). With more drift (`--drift 1`), even the clock of the first holder shows time left.",
    },
  },
};
