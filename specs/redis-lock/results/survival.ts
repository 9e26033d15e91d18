import type { Survival } from '../../../model-tests/support/survival.ts';

/** What a lock on one server survives, according to Redis 2024 and Kleppmann 2016. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: {
      breaks: ['neverStarves'],
      because: 'There is no queue, so a client can be refused every time.',
    },
    crash: {
      breaks: ['holderWrites', 'releaseFrees', 'progress', 'deadlockFreedom', 'endsFree'],
      because:
        'The key of a dead client expires. But the server is a single point of failure (Redis 2024), and so is the resource.',
    },
    restart: {
      breaks: [],
      because:
        "The server writes its key to disk before it replies (`appendfsync always`). With Redis's default settings, a crash can lose the key, like a lost disk.",
    },
    cutBroadcast: {
      breaks: ['holderWrites', 'releaseFrees', 'progress'],
      because: 'The crash loses a request, and no client repeats one. The key still expires.',
    },
    amnesia: {
      breaks: ['mutualExclusion', 'fencingSafety'],
      because:
        'A server without its key grants the lock again (Redis 2024). A resource without its highest token accepts an older one.',
    },
    pause: {
      breaks: ['mutualExclusion'],
      because:
        'The key of a paused holder expires. The fencing token still protects the resource (Kleppmann 2016).',
    },
    loss: {
      breaks: ['holderWrites', 'releaseFrees', 'progress'],
      because: 'No client repeats a request. The key still expires.',
    },
    duplication: {
      breaks: [],
      breaksLarger: ['mutualExclusion'],
      because:
        'The holder ignores a second `ok`. But with `--extensions 2`, it can mistake an old reply for a new one, and hold the lock too long. Redis relies on TCP to prevent that.',
    },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: {
      breaks: ['holderWrites', 'releaseFrees', 'progress'],
      because: 'Requests across the cut never arrive. The key still expires.',
    },
    drift: {
      breaks: ['mutualExclusion'],
      because:
        "If the server's clock is fast by the whole margin, the key expires while its holder still uses it (Kleppmann 2016).",
    },
  },
};
