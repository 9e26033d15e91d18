import type { Survival } from '../../../model-tests/support/survival.ts';

/** What a saga survives, according to Garcia-Molina & Salem 1987. */
export const survival: Survival = {
  flags: '--size tiny --loss 0 --duplication 0',
  rows: {
    none: {
      breaks: ['isolation'],
      breaksLarger: ['noDirtyRead', 'noLostUpdate'],
      because:
        'A saga gives up isolation by design (Garcia-Molina & Salem 1987). A second saga (`--sagas 2`) can read or overwrite its unfinished work.',
    },
    crash: {
      breaks: [],
      because:
        'A saga stays half done if its orchestrator or a service never returns. It never reports a wrong outcome.',
    },
    restart: { breaks: [], because: 'The orchestrator continues from its log.' },
    cutBroadcast: {
      flags: '--crashes 1 --interrupts',
      title: 'a crash of the orchestrator within a step',
      breaks: [],
      because:
        'The orchestrator logs before it sends. The step of a service must be one local transaction.',
    },
    amnesia: {
      breaks: ['sagaAtomicity', 'stability', 'writesAhead', 'exactlyOnceEffect', 'reverseOrder'],
      because:
        'A service without its ledger executes a late or repeated request. An orchestrator without its log forgets the saga.',
    },
    pause: { breaks: [] },
    loss: { breaks: [], because: 'The orchestrator repeats its requests.' },
    duplication: { breaks: [], because: 'The ledger makes steps and compensations idempotent.' },
    reordering: { breaks: [] },
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: ['finishes'],
      because: 'A compensation never reaches its service.',
    },
    drift: { breaks: [] },
  },
};
