import type { Survival } from '../../../model-tests/support/survival.ts';

/** What a choreographed saga survives, according to Richardson 2018. */
export const survival: Survival = {
  flags: '--size tiny --crashes 0 --duplication 0',
  rows: {
    none: {
      breaks: ['isolation'],
      because: 'A saga gives up isolation by design (Garcia-Molina & Salem 1987).',
    },
    crash: {
      breaks: [],
      because:
        'A saga stays half done if a service never returns. Its message waits in the broker.',
    },
    restart: { breaks: [], because: 'The broker keeps the messages until the service is back.' },
    cutBroadcast: {
      breaks: ['sagaAtomicity', 'finishes', 'exactlyOnceEffect'],
      because:
        'A step, its record and its message must be one transaction. Without a transactional outbox, a crash can keep one and lose the others (Richardson 2018).',
    },
    amnesia: {
      breaks: ['sagaAtomicity', 'finishes', 'exactlyOnceEffect', 'reverseOrder'],
      because:
        'A service that forgets its step neither compensates it nor recognizes a repeated request.',
    },
    pause: { breaks: [] },
    loss: {
      breaks: ['sagaAtomicity', 'finishes'],
      because:
        'No service repeats a message: the broker must deliver at least once (Richardson 2018).',
    },
    duplication: { breaks: [], because: 'Steps and compensations are idempotent.' },
    reordering: { breaks: [] },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: { breaks: ['finishes'], because: 'The next service never gets its message.' },
    drift: { inapplicable: 'The spec has no timers.' },
  },
};
