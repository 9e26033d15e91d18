import type { Survival } from '../../../model-tests/support/survival.ts';

/** What the replicated service survives, according to Kleppmann 2016 and Lamport 2001. */
export const survival: Survival = {
  flags: '--size tiny',
  rows: {
    none: {
      breaks: [],
      breaksLarger: ['singleLeader'],
      because:
        'With three replicas and two candidates, an old leader may not know that it was replaced.',
    },
    crash: {
      flags: '--replicas 3 --candidates 1 --entries 1 --crashes 1 --no-restart',
      breaks: [],
      because: 'Two of three replicas are a majority.',
    },
    restart: { breaks: [] },
    cutBroadcast: {
      flags: '--replicas 3 --candidates 1 --entries 1 --crashes 1 --restart --cut-broadcasts',
      breaks: [],
      because: 'Two of three replicas are a majority.',
    },
    amnesia: {
      title: 'lost disks',
      flags: '--entries 1 --crashes 2 --amnesia 2',
      breaks: ['fencingSafety', 'leaderCompleteness', 'stateMachineSafety'],
      because:
        'Both replicas forget a committed entry, so the next leader lacks it. With three replicas, one lost disk is enough.',
    },
    pause: {
      breaks: [],
      because:
        'The epoch is a fencing token: replicas refuse a leader that was replaced during its pause (Kleppmann 2016).',
    },
    loss: {
      breaks: ['newLeader'],
      because: 'The model resends nothing, so the new leader waits until the next election.',
    },
    duplication: { breaks: [] },
    reordering: { breaks: [] },
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: ['newLeader'],
      because:
        'An elected replica that is cut off from the election or from a majority never leads.',
    },
    drift: {
      inapplicable: 'No process has a timer. The election can replace a leader at any moment.',
    },
  },
};
