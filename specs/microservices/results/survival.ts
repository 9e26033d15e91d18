import type { Survival } from '../../../model-tests/support/survival.ts';

/**
 * What a saga under a lock with fencing tokens survives, according to Garcia-Molina & Salem 1987,
 * and Kleppmann 2016.
 */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: {
      breaks: ['oneAtWork'],
      breaksLarger: ['noDirtyRead'],
      because:
        'A lock can expire while its holder is still working (Kleppmann 2016). A second saga can then build on its unfinished work.',
    },
    crash: {
      breaks: ['finishes'],
      because:
        'Another worker takes over from a dead worker, but nothing replaces a dead service. The lock and the log never crash.',
    },
    restart: {
      breaks: [],
      because: 'A worker continues from the log, and a service keeps its ledger.',
    },
    cutBroadcast: {
      flags: '--crashes 1 --cut-broadcasts --workers 1',
      breaks: ['exactlyOnceEffect', 'finishes'],
      because:
        'The crash divides the local transaction of a service, which a saga assumes to be atomic. It also loses a request, which the worker never repeats.',
    },
    amnesia: {
      flags: '--crashes 1 --amnesia 1',
      breaks: ['sagaAtomicity', 'fencingSafety', 'exactlyOnceEffect'],
      because:
        'A service forgets its ledger and the highest token, so it executes late and repeated requests.',
    },
    pause: {
      breaks: [],
      because: 'The log and the services refuse the old token of a paused worker (Kleppmann 2016).',
    },
    loss: {
      flags: '--loss 1 --workers 1',
      breaks: ['finishes'],
      because:
        'A worker never repeats a request. The saga goes on only if another worker takes over.',
    },
    duplication: {
      breaks: ['sagaAtomicity', 'stability', 'outcomeIsLogged'],
      because:
        'A token orders workers, but not the messages of one worker. So a late copy of an old write overwrites the log.',
    },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: ['finishes'],
      because: 'This partition loses messages, and a worker never repeats a request.',
    },
    lastingPartition: {
      breaks: ['finishes'],
      because: 'No worker reaches the log or the service any more.',
    },
    drift: { breaks: [] },
  },
};
