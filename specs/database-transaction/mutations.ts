import { reply, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { roles } from './spec.ts';

/**
 * Bugs in the distributed transaction.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a stimulus, a delivery, the replication of an entry, a timeout, and the loss and
 * election of a leader are one step each.
 */
export const mutations = {
  'decision-before-replication': {
    says: 'a coordinator sends the commit to the shards before its group has stored it',
    violates: 'agreement',
    steps: 10,
    parameters: { transactions: 1, shards: 1, leaderChanges: 1 },
    charts: {
      coordinator: { states: { committing: { entry: 'sendCommit' } } },
    },
  },
  'yes-before-replication': {
    says: 'a shard votes yes before its group has stored the vote and the lock',
    violates: 'commitValidity',
    steps: 4,
    parameters: { transactions: 1, shards: 1, leaderChanges: 0 },
    charts: {
      shard: { states: { replicating: { entry: 'answerYes' } } },
    },
  },
  'recover-by-absence': {
    says: 'a coordinator without a decision answers queries with abort, but does not log the abort',
    violates: 'agreement',
    steps: 8,
    parameters: { transactions: 1, shards: 1, leaderChanges: 0 },
    charts: {
      coordinator: {
        states: {
          init: { on: { decisionRequest: { actions: 'answerAbort' } } },
          waiting: { on: { decisionRequest: { actions: 'answerAbort' } } },
        },
      },
    },
  },
  'decision-not-requested': {
    says: 'a shard that holds a lock never asks for the decision, even if the coordinator has lost its leader',
    violates: 'neverBlocks',
    steps: 6,
    parameters: { transactions: 1, shards: 1, leaderChanges: 1 },
    charts: { shard: { states: { prepared: { after: undefined } } } },
  },
  'lock-released-at-prepare': {
    says: 'a shard releases its lock when it votes yes, before it knows the decision',
    violates: 'strictSerializability',
    steps: 10,
    parameters: { transactions: 2, shards: 1, leaderChanges: 0 },
    charts: {
      shard: { states: { replicating: { after: { logging: { target: 'free' } } } } },
    },
  },
  'reads-not-locked': {
    says: 'a transaction takes no lock at shards where it only reads',
    violates: 'strictSerializability',
    steps: 16,
    parameters: { transactions: 2, shards: 2, leaderChanges: 0, skew: true },
    charts: {
      shard: {
        states: {
          replicating: {
            after: {
              logging: [
                {
                  guard: 'isOnlyRead',
                  target: 'free',
                  actions: ['logYes', 'voteYes', 'clearProposal'],
                },
                { target: 'prepared', actions: ['logYes', 'voteYes', 'clearProposal'] },
              ],
            },
          },
        },
      },
    },
  },
  'reads-old-version': {
    says: 'a shard returns the second-newest version to transactions that only read there',
    violates: 'strictSerializability',
    steps: 11,
    parameters: { transactions: 2, shards: 1, leaderChanges: 0, skew: true },
    charts: {
      shard: {
        actions: {
          logYes: assign({
            branches: ({ context: { branches, proposed, versions, writers } }) => {
              const newest = writers.includes(proposed ?? '') ? -1 : -2;
              const read = versions.at(newest) ?? null;
              return { ...branches, [proposed ?? '']: { vote: 'yes', decision: null, read } };
            },
          }),
        },
      },
    },
  },
  'stale-leader-read': {
    says: 'a leader that was replaced without knowing it answers a read',
    violates: 'freshReads',
    steps: 11,
    parameters: { transactions: 1, shards: 1, leaderChanges: 1, reader: true },
    charts: {
      shard: {
        actions: {
          answerRead: reply(({ context: { formerly, versions } }) => {
            return { type: 'value', versions: formerly ?? versions };
          }),
        },
        context: ({ input: { writers, recovered } }) => ({
          writers,
          branches: recovered?.branches ?? {},
          versions: recovered?.versions ?? [],
          proposed: null,
          ...(recovered && { formerly: recovered.versions }),
        }),
      },
    },
  },
  'non-idempotent-prepare': {
    says: 'a shard refuses a repeated request of a new leader because the same transaction already holds the lock',
    violates: 'voteStability',
    steps: 7,
    parameters: { transactions: 1, shards: 1, leaderChanges: 1 },
    charts: {
      shard: { on: { prepare: { guard: 'isPrepared', actions: 'answerNo' } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
