import type { Survival } from '../../../model-tests/support/survival.ts';

/** What two-phase commit over replicated groups survives, according to Gray & Lamport 2006. */
export const survival: Survival = {
  flags: '--size reading --leader-changes 0',
  rows: {
    none: { breaks: [] },
    crash: {
      flags: '--leader-changes 1 --no-restart',
      title: 'a group loses its majority for good',
      breaks: ['neverBlocksWithoutMajority'],
      because:
        'A group without a majority elects no leader, and blocks like two-phase commit (Gray & Lamport 2006).',
    },
    restart: {
      flags: '--leader-changes 1 --no-cut-broadcasts',
      title: 'a group loses its leader',
      breaks: ['neverBlocksWithoutMajority'],
      because:
        'Shards wait for as long as the group has no leader. The new leader has the log, and ends the transaction (`neverBlocks`).',
    },
    cutBroadcast: {
      flags: '--leader-changes 1',
      title: 'a group loses its leader within a step',
      breaks: ['neverBlocksWithoutMajority'],
      because: 'The same. A leader replicates before it sends.',
    },
    amnesia: {
      flags: '--leader-changes 1 --amnesia 1',
      title: 'a whole group loses its log',
      breaks: [
        'agreement',
        'stability',
        'refinesAtomicCommit',
        'strictSerializability',
        'freshReads',
        'neverBlocksWithoutMajority',
      ],
      breaksLarger: ['voteStability'],
      because:
        'A group that forgets its vote or its decision can vote or decide differently, and a read can miss a committed write.',
    },
    pause: { breaks: [] },
    loss: {
      breaks: [],
      because: 'A missing vote leads to an abort, and a shard asks again for a missing decision.',
    },
    duplication: { breaks: [] },
    reordering: { breaks: [] },
    healedPartition: { breaks: [] },
    lastingPartition: {
      breaks: ['neverBlocks', 'neverBlocksWithoutMajority'],
      because:
        'A shard that has voted yes and is cut off from the whole coordinator group keeps its lock.',
    },
    drift: {
      breaks: [],
      because:
        "This model uses locks, not timestamps. Spanner's timestamps do need a bound on the clock error (Corbett et al. 2012).",
    },
  },
};
