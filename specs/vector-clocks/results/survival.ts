import type { Survival } from '../../../model-tests/support/survival.ts';

const stored = { breaks: [], because: 'A process stores its clock before it sends a message.' };

const anyNetwork = {
  breaks: [],
  because: 'Each message carries a whole clock, and no process waits for a message.',
};

/** What vector clocks survive, according to Mattern 1989 and Fidge 1988. */
export const survival: Survival = {
  flags: '--size tiny --crashes 0',
  rows: {
    none: { breaks: [] },
    crash: { breaks: [] },
    restart: stored,
    cutBroadcast: stored,
    amnesia: {
      flags: '--crashes 1 --restart --mutation restart-reuses-id',
      breaks: ['clockCondition', 'strongClockCondition', 'distinctClocks', 'neverBack'],
      because:
        'A process counts from zero again, so it reuses timestamps. The mutation erases the clock, but keeps the events for the properties to compare.',
    },
    pause: { breaks: [] },
    loss: anyNetwork,
    duplication: anyNetwork,
    reordering: anyNetwork,
    healedPartition: anyNetwork,
    lastingPartition: anyNetwork,
    drift: { inapplicable: 'Logical clocks count events, not time.' },
  },
};
