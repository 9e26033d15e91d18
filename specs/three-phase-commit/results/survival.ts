import type { Survival } from '../../../model-tests/support/survival.ts';

/**
 * What three-phase commit survives, according to Skeen 1981, and Bernstein, Hadzilacos & Goodman
 * 1987, §7.5.
 */
export const survival: Survival = {
  flags: '--size tiny --crashes 0',
  rows: {
    none: { breaks: [] },
    crash: {
      breaks: [],
      because: 'The survivors run the termination protocol, and decide on their own (Skeen 1981).',
    },
    restart: {
      flags: '--crashes 1 --variant recovering --no-cut-broadcasts',
      breaks: [],
      because:
        'A restarted process asks the others for the decision. The plain variant has no recovery. If all processes crash, even this variant can block.',
    },
    cutBroadcast: {
      flags: '--crashes 1 --variant recovering',
      breaks: [],
      because: 'The termination protocol completes a half-sent `preCommit`.',
    },
    amnesia: {
      flags: '--crashes 1 --variant recovering --amnesia 1',
      breaks: [
        'agreement',
        'refinesAtomicCommit',
        'committedBesideWaiting',
        'abortedBesidePreCommitted',
        'stability',
        'termination',
        'neverBlocks',
      ],
      because:
        'Recovery relies on the log. A process without one starts over, so it can decide differently, or wait for a vote that was cast long ago.',
    },
    pause: {
      breaks: [
        'agreement',
        'refinesAtomicCommit',
        'committedBesideWaiting',
        'abortedBesidePreCommitted',
      ],
      because:
        'A paused coordinator is taken for crashed, so the participants abort. It resumes, times out on their acknowledgments, and commits.',
    },
    loss: {
      flags: '--loss 1 --participants 1',
      breaks: [
        'agreement',
        'refinesAtomicCommit',
        'committedBesideWaiting',
        'abortedBesidePreCommitted',
      ],
      because:
        'A lost message looks like a crash. If the `preCommit` is lost, the coordinator commits, and its only participant aborts. The protocol assumes a reliable network (Skeen 1981).',
    },
    duplication: { breaks: [], because: 'The coordinator counts voters, not messages.' },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: [
        'agreement',
        'refinesAtomicCommit',
        'committedBesideWaiting',
        'abortedBesidePreCommitted',
      ],
      because: 'Each side takes the other for crashed, and decides before the partition heals.',
    },
    lastingPartition: {
      breaks: [
        'agreement',
        'refinesAtomicCommit',
        'committedBesideWaiting',
        'abortedBesidePreCommitted',
      ],
      because:
        'The same: no process blocks, but the two sides can disagree. `--variant quorum` makes the opposite choice (Skeen 1982).',
    },
    drift: {
      flags: '--asynchronous',
      title: 'clock drift, or slow messages',
      breaks: [
        'agreement',
        'refinesAtomicCommit',
        'committedBesideWaiting',
        'abortedBesidePreCommitted',
        'abortValidity',
        'commits',
      ],
      because: 'A timer fires too early, so a running process is mistaken for a crashed one.',
    },
  },
};
