import { broadcast, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in two-phase commit.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a stimulus, a delivery, a timeout, a crash and a restart are one step each.
 */
export const mutations = {
  'unilateral-abort-after-yes': {
    says: 'a participant that has voted yes aborts after a timeout',
    violates: 'agreement',
    steps: 5,
    parameters: { participants: 1, crashes: 0 },
    charts: {
      participant: { states: { prepared: { after: { decisionTimeout: 'aborted' } } } },
    },
  },
  'vote-not-logged': {
    says: 'a participant sends its yes vote without logging it',
    violates: 'agreement',
    steps: 6,
    parameters: { participants: 1, crashes: 1 },
    charts: { participant: { actions: { logYes: assign({}) } } },
  },
  'send-before-log': {
    says: 'the coordinator sends the commit before it logs it',
    violates: 'agreement',
    steps: 7,
    parameters: { participants: 1, crashes: 1 },
    charts: {
      coordinator: {
        delays: { logging: 10 },
        states: {
          // Logging takes time here, so the coordinator can crash before it is done.
          waiting: { always: { target: 'writing' } },
          writing: { entry: 'sendCommit', after: { logging: 'committed' } },
        },
      },
    },
  },
  'majority-commit': {
    says: 'the coordinator commits when a majority of participants has voted yes',
    violates: 'commitValidity',
    steps: 7,
    parameters: { participants: 3, crashes: 0 },
    charts: {
      coordinator: {
        guards: {
          allVotedYes: ({ context }) => isMajority(context.yes.length, context.participants.length),
        },
      },
    },
  },
  'count-duplicates': {
    says: 'the coordinator counts yes messages instead of voters, in a network that duplicates messages',
    violates: 'commitValidity',
    steps: 5,
    parameters: { participants: 2, crashes: 0 },
    network: { order: 'set', duplication: { max: 1 } },
    charts: {
      coordinator: {
        actions: {
          recordYes: assign({ yes: ({ context }, { from }) => [...context.yes, from] }),
        },
      },
    },
  },
  'uncertain-peer-aborts': {
    says: "a participant that has voted yes but doesn't know the decision answers a peer with abort",
    violates: 'agreement',
    steps: 10,
    parameters: { participants: 2, crashes: 0, cooperative: true },
    charts: {
      participant: {
        states: { prepared: { on: { decisionRequest: { actions: 'answerAbort' } } } },
      },
    },
  },
  'restart-aborts': {
    says: 'a restarted participant aborts although its log contains its yes vote',
    violates: 'abortValidity',
    steps: 5,
    parameters: { participants: 1, crashes: 1 },
    charts: {
      participant: {
        guards: {
          hasLoggedAbort: ({ context: { vote, decision } }) =>
            decision === 'abort' || vote === 'yes',
        },
      },
    },
  },
  'log-not-read': {
    says: 'a restarted coordinator aborts and ignores its log',
    violates: 'stability',
    steps: 6,
    parameters: { participants: 1, crashes: 1 },
    charts: {
      coordinator: {
        guards: {
          hasLoggedCommit: () => false,
          hasLoggedAbort: ({ context }) => context.decision !== null,
        },
      },
    },
  },
  'unilateral-commit-after-yes': {
    says: 'a participant that has voted yes commits after a timeout',
    violates: 'refinesAtomicCommit',
    steps: 5,
    parameters: { participants: 1, crashes: 0 },
    charts: {
      participant: { states: { prepared: { after: { decisionTimeout: 'committed' } } } },
    },
  },
  'decision-not-requested': {
    says: 'a participant that has voted yes never asks for the decision, in a network that loses messages',
    violates: 'termination',
    steps: 5,
    parameters: { participants: 1, crashes: 0 },
    network: { order: 'set', loss: { max: 1 } },
    charts: {
      participant: { states: { prepared: { after: undefined } } },
    },
  },
  'coordinator-not-asked': {
    says: 'a participant that has voted yes asks only its peers for the decision, in a network that loses messages',
    violates: 'decides',
    steps: 6,
    parameters: { participants: 1, crashes: 0 },
    network: { order: 'set', loss: { max: 1 } },
    charts: {
      participant: {
        actions: {
          requestDecision: broadcast(({ context }) => context.peers, { type: 'decisionRequest' }),
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
