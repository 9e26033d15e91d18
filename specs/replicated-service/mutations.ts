import { reply, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { Request, roles, Stored } from './spec.ts';

interface Restarted {
  readonly context: Stored;
}

/**
 * Bugs in the replicated service.
 *
 * The parameters are the smallest that show each bug. An election, a request and a delivery are one
 * step each.
 */
export const mutations = {
  'no-fence': {
    says: 'a replica accepts writes of every leader, including old ones',
    violates: 'fencingSafety',
    steps: 9,
    charts: {
      replica: {
        guards: {
          isLate: () => false,
          isUnseen: ({ context }, { epoch, log }) =>
            epoch !== context.copy.epoch || log.length > context.copy.log.length,
        },
      },
    },
  },
  'epoch-not-incremented': {
    says: 'the election assigns the same epoch again',
    violates: 'electionSafety',
    steps: 8,
    charts: {
      election: { actions: { nextEpoch: assign({ epoch: 1 }) } },
    },
  },
  'acts-before-joined': {
    says: 'an elected replica leads immediately, with its own copy of the log',
    violates: 'leaderCompleteness',
    steps: 11,
    charts: { replica: { guards: { hasJoined: () => true } } },
  },
  'keeps-own-copy': {
    says: 'a new leader requests the copies of the others, but continues with its own',
    violates: 'leaderCompleteness',
    steps: 13,
    charts: {
      replica: { actions: { storeNewer: assign({ copy: ({ context }) => context.copy }) } },
    },
  },
  'joins-without-promise': {
    says: 'a replica sends its copy to a new leader, but still accepts writes of the old one',
    violates: 'leaderCompleteness',
    steps: 13,
    charts: {
      replica: {
        actions: {
          answerJoined: reply(({ context: { copy }, event }) => ({
            type: 'joined',
            epoch: 'epoch' in event ? event.epoch : 0,
            copy,
          })),
        },
        on: { join: [{ guard: 'isLate', actions: 'refuse' }, { actions: 'answerJoined' }] },
      },
    },
  },
  'commits-alone': {
    says: 'a leader commits an entry as soon as it has stored it itself',
    violates: 'leaderCompleteness',
    steps: 9,
    charts: {
      replica: {
        guards: { canCommit: ({ context: { committed, copy } }) => committed < copy.log.length },
      },
    },
  },
  'leads-under-their-epoch': {
    says: 'a leader that hears of a newer one adopts its epoch and continues to lead',
    violates: 'refinesLeadership',
    steps: 7,
    charts: {
      replica: {
        states: {
          leading: {
            on: { join: [{ guard: 'isAhead', actions: ['storeFence', 'answerJoined'] }] },
          },
        },
      },
    },
  },
  'writes-in-front': {
    says: 'a leader inserts new entries at the start of the log instead of the end',
    violates: 'stateMachineSafety',
    steps: 18,
    parameters: { replicas: 2, candidates: 1, entries: 2 },
    charts: {
      replica: {
        actions: {
          appendRequest: assign({
            copy: ({ context: { epoch, copy } }, { command }: Request) => ({
              epoch,
              log: [{ term: epoch, command }, ...copy.log],
            }),
          }),
        },
      },
    },
  },
  overtaken: {
    says: 'a replica lets an older message of the leader overwrite a newer one',
    violates: 'fencingSafety',
    steps: 7,
    parameters: { replicas: 2, entries: 2, ordered: false },
    charts: { replica: { guards: { isUnseen: () => true } } },
  },
  'deaf-leader': {
    says: 'a leader that is elected again continues under its old epoch',
    violates: 'newLeader',
    steps: 12,
    charts: {
      replica: { states: { leading: { on: { becomeLeader: { actions: [] } } } } },
    },
  },
  'waits-for-old-leader': {
    says: 'a restarted replica waits for its old leader and never joins a new one',
    violates: 'newLeader',
    steps: 9,
    parameters: { replicas: 2, crashes: 1 },
    charts: {
      replica: {
        initial: 'waking',
        states: {
          waking: {
            on: { join: {} },
            always: { guard: ({ context }: Restarted) => context.epoch === 0, target: 'follower' },
          },
        },
      },
    },
  },
  'steps-down-early': {
    says: 'a leader steps down when it receives a request',
    violates: 'stability',
    steps: 5,
    charts: {
      replica: { states: { leading: { on: { request: { target: 'follower' } } } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
