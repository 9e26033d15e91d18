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
    restart: { breaks: [], because: 'The server has its key on disk.' },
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
      because: 'A repeated command has no further effect, and the holder ignores a second `ok`.',
    },
    reordering: { breaks: [] },
    healedPartition: { breaks: [] },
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
