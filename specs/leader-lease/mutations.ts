import type { MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { roles } from './spec.ts';

/**
 * Bugs in an election with leases.
 *
 * The parameters are the smallest that show each bug. A stimulus (`stand`, `renew`, `act`), a
 * delivery, a tick, a timeout and a clock drift are one step each.
 */
export const mutations = {
  'ignores-deadline': {
    says: 'a leader never checks its clock',
    violates: 'singleLeader',
    steps: 12,
    charts: {
      candidate: {
        states: {
          'leader.resting': { on: { deadline: undefined } },
          'leader.renewing': { on: { deadline: undefined } },
        },
      },
    },
  },
  'deadline-from-reply': {
    says: 'a leader measures the lease time from the reply instead of its request',
    violates: 'singleLeader',
    steps: 11,
    charts: {
      candidate: {
        states: { leader: { entry: ['clearAlarm', 'setAlarm', 'observeElected'] } },
      },
    },
  },
  'no-expiry': {
    says: 'a lease never expires, so a crashed leader is never replaced',
    violates: 'newLeader',
    steps: 15,
    charts: { store: { states: { leased: { after: undefined } } } },
  },
  'no-margin': {
    says: 'a leader leads until the exact instant its lease expires, without a safety margin',
    violates: 'singleLeader',
    steps: 11,
    charts: { candidate: { delays: { validity: 40 } } },
  },
  'clock-lag-no-margin': {
    says: "a leader's margin covers events at the same instant, but not a slow clock",
    violates: 'singleLeader',
    steps: 10,
    parameters: { drifts: 1 },
    charts: { candidate: { delays: { validity: 30 } } },
  },
  'no-fence': {
    says: 'the resource accepts every write, including those of a leader whose lease has expired',
    violates: 'fencingSafety',
    steps: 16,
    parameters: { writes: true },
    charts: { resource: { guards: { isFresh: () => true } } },
  },
  'epoch-not-incremented': {
    says: 'the store grants the lease again under the same epoch',
    violates: 'epochUnique',
    steps: 12,
    charts: {
      store: { actions: { assignLease: assign({ owner: (_, { from }) => from, epoch: 1 }) } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
