import type { Survival } from '../../../model-tests/support/survival.ts';

const forgets = {
  breaks: ['mutex', 'inOrder', 'boundedNetwork', 'noStarvation', 'clockCondition'],
  because:
    'A restarted process has lost its clock and its queue, so it asks again and overtakes earlier requests. While it is down, the others wait.',
};

/** What Lamport's mutual exclusion survives, according to Lamport 1978. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: { breaks: [] },
    crash: {
      breaks: ['neverStuck', 'noStarvation'],
      because:
        'A process needs an acknowledgment from every other one, so one failure stops them all (Lamport 1978).',
    },
    restart: { ...forgets, flags: '--rounds 1 --crashes 1 --restart' },
    cutBroadcast: {
      flags: '--rounds 1 --crashes 1 --restart --cut-broadcasts',
      breaks: [
        'mutex',
        'inOrder',
        'boundedNetwork',
        'noStarvation',
        'clockCondition',
        'neverStuck',
      ],
      because:
        'A restarted process has lost its clock and its queue. The crash can also cut off an acknowledgment, which is never resent.',
    },
    amnesia: { ...forgets, flags: '--rounds 1 --crashes 1 --amnesia 1' },
    pause: { breaks: [] },
    loss: {
      breaks: ['inOrder', 'neverStuck', 'noStarvation'],
      because:
        'A lost request is overtaken, and its sender waits forever: Lamport 1978 assumes that every message arrives. `mutex` holds only because this model waits for acknowledgments, while the paper accepts any later message.',
    },
    duplication: {
      breaks: [],
      because:
        'A repeated acknowledgment is older than the next request, so rule 5 ignores it (Lamport 1978). The copy arrives right after the original: a request that arrived again after its release would block the queue.',
    },
    reordering: {
      breaks: ['mutex', 'inOrder', 'boundedNetwork'],
      because:
        'An acknowledgment overtakes an earlier request, or a request overtakes a release. Lamport 1978 assumes that messages arrive in order.',
    },
    healedPartition: {
      breaks: [],
      because:
        'This partition only delays messages. If it drops them, see the row for a lost message.',
    },
    lastingPartition: {
      breaks: ['neverStuck', 'noStarvation'],
      because: 'A process needs an acknowledgment from every other one.',
    },
    drift: { inapplicable: 'Logical clocks count events, not time.' },
  },
};
