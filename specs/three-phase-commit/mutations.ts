import type { MutationsOf } from '#faultline';
import type { roles } from './spec.ts';

/** The popular description of the protocol, without its termination protocol. */
const withoutTermination = {
  states: {
    'following.waiting': { after: { leaderTimeout: '#participant.aborted' } },
    'following.preCommitted': { after: { leaderTimeout: '#participant.committed' } },
  },
};

/**
 * Bugs in three-phase commit, and violated assumptions.
 *
 * The parameters are the smallest that show each bug, unless a comment says otherwise. `steps` is
 * the length of a shortest counterexample: a stimulus, a delivery, a timeout, a crash and a
 * partition are one step each. If a process crashes in the middle of a step, the crash and the step
 * count as one.
 */
export const mutations = {
  'naive-timeouts': {
    says: 'after a timeout, a participant aborts if it has no preCommit, and commits otherwise, without asking others',
    violates: 'agreement',
    steps: 10,
    parameters: { participants: 2, crashes: 1 },
    charts: { participant: withoutTermination },
  },
  'naive-partition': {
    says: 'a participant decides after a timeout without asking others, and the network is partitioned',
    violates: 'agreement',
    steps: 7,
    parameters: { participants: 1, crashes: 0 },
    faults: { partition: { max: 1, heal: false } },
    charts: { participant: withoutTermination },
  },
  partition: {
    says: 'the network is partitioned, and each side assumes that the other has crashed',
    violates: 'agreement',
    steps: 19,
    // One participant is enough for the bug. With three, each side is a group, as in the textbook.
    parameters: { participants: 3, crashes: 0 },
    legacyParameters: { participants: 1 },
    faults: { partition: { max: 1, heal: false } },
  },
  'inaccurate-timeouts': {
    says: 'a timeout fires although the other process is up',
    violates: 'agreement',
    steps: 11,
    parameters: { participants: 2, crashes: 0 },
    time: { timeouts: 'nondeterministic' },
  },
  'silence-is-consent': {
    says: 'the coordinator continues without the vote of a crashed participant',
    violates: 'commitValidity',
    steps: 4,
    parameters: { participants: 1, crashes: 1 },
    charts: {
      coordinator: { states: { waiting: { after: { voteTimeout: 'preCommitted' } } } },
    },
  },
  'tr4-skip-precommit': {
    says: 'a backup coordinator that finds a precommitted process commits without sending a preCommit to the others',
    violates: 'agreement',
    steps: 13,
    parameters: { participants: 2, crashes: 2 },
    charts: {
      participant: {
        states: {
          'leading.preCommitting': { entry: undefined, always: '#participant.committed.leading' },
        },
      },
    },
  },
  'answers-early': {
    says: 'a participant replies to a backup coordinator, but still obeys earlier messages of the old one',
    violates: 'agreement',
    steps: 13,
    parameters: { participants: 2, crashes: 2 },
    charts: {
      participant: { guards: { isAskedByLeader: ({ context }) => context.asker !== null } },
    },
  },
  'ack-any': {
    says: 'the coordinator commits after a single acknowledgment, in a network that loses messages',
    violates: 'committedBesideWaiting',
    steps: 9,
    parameters: { participants: 2, crashes: 2 },
    network: { order: 'unordered', loss: { max: 1 } },
    charts: {
      coordinator: {
        states: {
          'preCommitted.counting': { on: { ack: '#coordinator.committed' } },
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
