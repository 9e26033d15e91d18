import type { Survival } from '../../../model-tests/support/survival.ts';

const crashed = {
  breaks: [],
  because:
    'The lease of a crashed leader expires, and another candidate acquires it (Gray & Cheriton 1989, §5).',
};

/** What a leader lease survives, according to Gray & Cheriton 1989, §5. */
export const survival: Survival = {
  flags: '--size tiny --diligent --writes',
  rows: {
    none: { breaks: [] },
    crash: crashed,
    restart: crashed,
    cutBroadcast: crashed,
    amnesia: {
      inapplicable: "Candidates keep nothing on disk, and the store doesn't crash in this model.",
    },
    pause: {
      breaks: ['singleLeader', 'stability'],
      because:
        'A paused leader misses its deadline, and still leads after its lease has expired. The epoch protects the resource (Kleppmann 2016).',
    },
    loss: {
      breaks: ['stability', 'newLeader', 'endsFree'],
      because:
        'A leader whose renewal is lost stops in time. It then waits for the reply forever, because the model never repeats a request.',
    },
    duplication: {
      flags: '--duplication 1 --no-diligent --no-writes',
      title: 'a duplicate, with slow messages',
      breaks: ['singleLeader', 'stability'],
      because:
        "Replies don't name their request, because the model assumes TCP. So a candidate mistakes an old reply for a new one, and leads for too long. The delay alone can cost a leader its lease.",
    },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: ['stability'],
      because:
        "A leader that is cut off can't renew its lease, and stops in time (Gray & Cheriton 1989, §5).",
    },
    lastingPartition: {
      breaks: ['stability', 'newLeader', 'endsFree'],
      because:
        "Candidates that can't reach the store can neither renew nor acquire the lease, and wait forever.",
    },
    drift: {
      flags: '--drifts 2 --no-diligent --no-writes',
      title: 'clock drift beyond the margin',
      breaks: ['singleLeader', 'stability'],
      because:
        'The margin covers an error of one tick. With two, the store grants the lease again while the old leader still leads (Gray & Cheriton 1989, §5).',
    },
  },
};
