import type { Survival } from '../../../model-tests/support/survival.ts';

const problemOnly = {
  inapplicable:
    'This spec states the problem, without servers, messages or clocks. Paxos and Raft solve it despite faults.',
};

/** What consensus survives: Lamport's Consensus.tla has no faults. */
export const survival: Survival = {
  flags: '--size small',
  rows: {
    none: { breaks: [] },
    crash: problemOnly,
    restart: problemOnly,
    cutBroadcast: problemOnly,
    amnesia: problemOnly,
    pause: problemOnly,
    loss: problemOnly,
    duplication: problemOnly,
    reordering: problemOnly,
    healedPartition: problemOnly,
    lastingPartition: problemOnly,
    drift: problemOnly,
  },
};
