import type { Survival } from '../../../model-tests/support/survival.ts';

/** What the service with leases survives, according to Gray & Cheriton 1989 and Kleppmann 2016. */
export const survival: Survival = {
  flags: '--size timed',
  rows: {
    none: {
      breaks: [],
      breaksLarger: ['singleLeader'],
      because:
        'With three replicas and two candidates, an old leader may not know that it was replaced.',
    },
    crash: {
      flags: '--replicas 3 --candidates 1 --crashes 1 --no-restart',
      breaks: [],
      because: 'Two of three replicas are a majority.',
    },
    restart: { breaks: [] },
    cutBroadcast: {
      flags: '--replicas 3 --candidates 1 --crashes 1 --restart --cut-broadcasts',
      breaks: [],
      because: 'Two of three replicas are a majority.',
    },
    amnesia: {
      title: 'lost disks',
      flags: '--candidates 1 --terms 2 --crashes 2 --amnesia 2',
      breaks: ['fencingSafety', 'leaderCompleteness', 'stateMachineSafety'],
      because:
        'Both replicas forget a committed entry, so the next leader lacks it. With three replicas, one lost disk is enough.',
    },
    pause: {
      breaks: ['oneLease'],
      because:
        "A paused candidate doesn't notice that its lease has expired. The epoch still protects the log (Kleppmann 2016).",
    },
    loss: {
      breaks: ['newLeader'],
      because: 'The model resends nothing, so the new leader waits until the next election.',
    },
    duplication: {
      title: 'a duplicate, with clock drift',
      flags: '--size tiny --duplication 1',
      breaks: ['oneLease'],
      because:
        'Even without drift, a duplicate request gets two replies, and a candidate takes the old grant for a new one. The epoch still protects the log.',
    },
    reordering: { breaks: [] },
    healedPartition: { flags: '--candidates 1 --partitions 1 --must-heal', breaks: [] },
    lastingPartition: {
      flags: '--candidates 1 --partitions 1 --no-heal',
      breaks: ['newLeader'],
      because:
        'An elected replica that is cut off from the election or from a majority never leads.',
    },
    drift: {
      flags: '--size tiny --drift 1',
      breaks: ['oneLease'],
      because:
        'If clocks run at any rate, the lease can expire at the store first (Gray & Cheriton 1989, §5). The epoch still protects the log.',
    },
  },
};
