import type { Survival } from '../../../model-tests/support/survival.ts';

const wholeGroup = {
  inapplicable:
    'One process stands for the whole group, without servers, messages or clocks. Raft shows what such a group survives.',
};

/** What a replicated group survives, according to Ongaro & Ousterhout 2014. */
export const survival: Survival = {
  flags: '--size small',
  rows: {
    none: {
      breaks: [],
      because: 'The group can lose its leader at any moment, even without a fault option.',
    },
    crash: wholeGroup,
    restart: wholeGroup,
    cutBroadcast: wholeGroup,
    amnesia: wholeGroup,
    pause: { breaks: [] },
    loss: wholeGroup,
    duplication: wholeGroup,
    reordering: wholeGroup,
    healedPartition: wholeGroup,
    lastingPartition: wholeGroup,
    drift: wholeGroup,
  },
};
