import { broadcast, type MutationsOf, type ProcessId } from '#faultline';
import { assign } from 'xstate';
import { clockJumps } from '../redis-lock/mutations.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in a Redlock client or server, and faults that Redlock doesn't tolerate.
 *
 * The parameters are the smallest that show each bug. A stimulus, a delivery, a tick, the expiry of
 * a key, a crash, a restart, a pause and a resumption are one step each.
 */
export const mutations = {
  minority: {
    says: 'a client takes the lock if a single server has granted it',
    violates: 'mutualExclusion',
    steps: 14,
    charts: {
      client: { guards: { hasMajority: ({ context }) => context.granted > 0 } },
    },
  },
  'no-expiry': {
    says: 'keys never expire, so a key stays set when the request to delete it is lost',
    violates: 'deadlockFreedom',
    steps: 11,
    network: { order: 'unordered', loss: { max: 2 } },
    charts: { node: { states: { present: { after: undefined } } } },
  },
  'no-elapsed-check': {
    says: 'a client ignores how long it took to get a majority, and starts the validity time afterwards',
    violates: 'mutualExclusion',
    steps: 17,
    parameters: { delay: 1 },
    charts: {
      client: {
        states: {
          trying: { after: undefined },
          'trying.holding': { after: { validity: '#client.releasing' } },
        },
      },
    },
  },
  'ignore-validity': {
    says: 'a client that holds the lock ignores the end of the validity time',
    violates: 'mutualExclusion',
    steps: 17,
    parameters: { delay: 1 },
    charts: {
      client: {
        states: {
          trying: { after: undefined },
          'trying.asking': { after: { validity: '#client.releasing' } },
        },
      },
    },
  },
  'del-without-token': {
    says: 'a client releases the lock with DEL, even if the key belongs to another client',
    violates: 'mutualExclusion',
    steps: 22,
    parameters: { clients: 3 },
    charts: { node: { guards: { ownsKey: () => true } } },
  },
  'unlock-only-granted': {
    says: 'a client unlocks only the servers whose grant it has received',
    violates: 'givesBack',
    steps: 6,
    parameters: { delay: 1 },
    charts: {
      client: {
        actions: {
          countGrant: assign(({ context, event }) => ({
            granted: context.granted + 1,
            givers: [...grantersIn(context), ...('from' in event ? [event.from] : [])],
          })),
          unlockAll: broadcast(
            ({ context }) => grantersIn(context),
            ({ context: { token } }) => ({ type: 'compareAndDelete', token }),
          ),
        },
        states: {
          releasing: { exit: assign({ givers: [] }) },
        },
      },
    },
  },
  'restart-no-persistence': {
    says: 'a server restarts immediately, without its key',
    violates: 'mutualExclusion',
    steps: 16,
    faults: { crash: { roles: ['node'], max: 1, restart: true, amnesia: 1 } },
  },
  'clock-jump': {
    says: 'the clock of a server jumps by a whole time to live, which no margin covers',
    violates: 'mutualExclusion',
    steps: 15,
    parameters: { margin: 2 },
    charts: { node: clockJumps },
  },
} as const satisfies MutationsOf<typeof roles>;

function grantersIn(context: object): readonly ProcessId[] {
  return 'givers' in context && areProcesses(context.givers) ? context.givers : [];
}

function areProcesses(value: unknown): value is readonly ProcessId[] {
  return Array.isArray(value) && value.every((id) => typeof id === 'string');
}
