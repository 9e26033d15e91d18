import type { Survival } from '../../../model-tests/support/survival.ts';

const forgets = {
  breaks: ['allDeliver', 'endsClear', 'causalDelivery'],
  because:
    'A restarted process has lost its clock, so it reuses numbers and omits the causes of its messages. It would have to join as a new member.',
};

const missing = {
  breaks: ['allDeliver', 'endsClear'],
  because:
    'A message never arrives, so the replies to it stay buffered. The protocol needs reliable channels (Birman, Schiper & Stephenson 1991).',
};

/** What causal broadcast survives, according to Birman, Schiper & Stephenson 1991. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: { breaks: [] },
    crash: {
      breaks: ['allDeliver', 'endsClear'],
      because:
        'A sender crashes during its broadcast, and no process forwards the message. That takes a reliable broadcast (Cachin, Guerraoui & Rodrigues 2011, §3.3).',
    },
    restart: forgets,
    cutBroadcast: forgets,
    amnesia: forgets,
    pause: { breaks: [] },
    loss: missing,
    duplication: { breaks: [], because: 'The clock shows that a message was delivered before.' },
    reordering: { breaks: [], because: 'An early message waits in the buffer.' },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: missing,
    drift: { inapplicable: 'Logical clocks count events, not time.' },
  },
};
