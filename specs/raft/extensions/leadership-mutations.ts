import type { MutationsOf } from '#faultline';
import { assertEvent, assign } from 'xstate';
import { isUpToDate } from '../election.ts';
import type { roles } from '../spec.ts';

/** Bugs that show only in real time: a cluster doesn't recover, or a lease outlives its leader's term. */
export const leadershipMutations = {
  'retry-restarts-timer': {
    says: 'a candidate restarts its election timer whenever it asks for votes again',
    group: 'Timing',
    violates: 'recovers',
    steps: 15,
    parameters: { servers: 2, timed: true, entries: 0 },
    charts: {
      server: {
        states: {
          candidate: {
            after: { retry: { target: 'candidate', reenter: true, actions: 'requestVotes' } },
          },
        },
      },
    },
  },
  'no-noop': {
    says: 'a new leader appends no empty entry, so older entries wait for the next command',
    group: 'Leadership',
    violates: 'recovers',
    steps: 27,
    parameters: { servers: 2, timed: true, noop: true, crashes: 1 },
    charts: { server: { actions: { appendNoop: assign({}) } } },
  },
  // Source: etcd-io/etcd#8243.
  'pre-vote-in-old-term': {
    says: 'a server that has missed a term grants pre-votes in its old term, so they are ignored',
    group: 'Pre-votes',
    violates: 'recovers',
    steps: 32,
    parameters: {
      candidates: 1,
      timed: true,
      prevote: true,
      entries: 0,
      crashes: 1,
      restarts: false,
      isolations: 1,
    },
    charts: {
      server: {
        on: { preVote: undefined },
        guards: {
          mayPreVote: ({ context, event }) => {
            assertEvent(event, 'preVote');
            return event.term >= context.currentTerm && isUpToDate(event, context.log);
          },
        },
      },
    },
  },
  'pre-vote-repeated-once': {
    says: 'a server repeats its request for pre-votes only once',
    group: 'Pre-votes',
    violates: 'recovers',
    steps: 15,
    parameters: { servers: 2, timed: true, prevote: true, entries: 0, isolations: 1 },
    charts: { server: { actions: { restartPreVoteRetry: assign({}) } } },
  },
  'old-replies-count': {
    says: 'a leader counts a server for its quorum forever, once that server has replied',
    group: 'Leadership',
    violates: 'stepsDown',
    steps: 22,
    parameters: { servers: 2, timed: true, checkQuorum: true, entries: 0, crashes: 1 },
    charts: {
      server: { states: { leader: { on: { quorumCheck: { 0: { actions: { 0: undefined } } } } } } },
    },
  },
  'transfer-never-ends': {
    says: "a leader doesn't give up a transfer, and refuses commands forever",
    group: 'Leadership',
    violates: 'transferEnds',
    steps: 12,
    parameters: { servers: 2, timed: true, transfers: true, entries: 0, crashes: 1 },
    charts: { server: { actions: { startTransferTimer: assign({}) } } },
  },
  // Source: tikv/raft-rs#234.
  'lease-after-transfer': {
    says: 'a leader that has given up a transfer takes a new lease, although its timeoutNow can still arrive',
    group: 'Leases',
    violates: 'freshReads',
    steps: 24,
    parameters: { candidates: 2, entries: 0, leases: true, noop: true, transfers: true },
    charts: {
      server: {
        states: {
          leader: { on: { transferTimeout: { actions: ['endTransfer', 'expireLease'] } } },
        },
      },
    },
  },
  // Source: tikv/tikv#1593.
  'lease-during-transfer': {
    says: 'a leader keeps its lease when it tells another server to start an election',
    group: 'Leases',
    violates: 'freshReads',
    steps: 20,
    parameters: { candidates: 2, entries: 0, leases: true, noop: true, transfers: true },
    charts: { server: { actions: { revokeLease: assign({}) } } },
  },
  'votes-during-lease': {
    says: 'a follower votes although it has just confirmed the lease of its leader',
    group: 'Leases',
    violates: 'freshReads',
    steps: 22,
    parameters: { candidates: 2, entries: 0, leases: true, noop: true },
    charts: { server: { guards: { hearsLeader: () => false } } },
  },
} as const satisfies MutationsOf<typeof roles>;
