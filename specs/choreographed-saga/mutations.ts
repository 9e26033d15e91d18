import { broadcast, processIds, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { roles } from './spec.ts';

/**
 * Bugs in a choreographed saga. The parameters are the smallest that show each bug. A stimulus, a
 * delivery and a crash are one step each.
 */
export const mutations = {
  'no-outbox': {
    says: 'a service crashes after it commits its step, but before it sends the next event',
    violates: 'sagaAtomicity',
    steps: 1,
    parameters: { services: 2, crashes: 1 },
    faults: { crash: { max: 1, restart: true, cutsBroadcast: true } },
  },
  'not-passed-back': {
    says: 'a service that has compensated its step does not notify the previous service',
    violates: 'sagaAtomicity',
    steps: 5,
    parameters: { services: 3, crashes: 0 },
    charts: {
      service: { actions: { answerCompOk: assign({}) } },
    },
  },
  'told-all-at-once': {
    says: 'a service that fails makes all previous services compensate at the same time',
    violates: 'reverseOrder',
    steps: 6,
    parameters: { services: 3, crashes: 0 },
    charts: {
      service: { actions: { answerFail: broadcast(processIds('service', 2), { type: 'comp' }) } },
    },
  },
  'exec-not-idempotent': {
    says: 'a service executes its step again for every duplicate request',
    violates: 'exactlyOnceEffect',
    steps: 2,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: {
        guards: {
          isNew: ({ context }) => context.entry === null || context.entry === 'executed',
        },
      },
    },
  },
  'asks-again': {
    says: 'a service that fails asks the previous service to execute its step again, forever',
    violates: 'finishes',
    steps: 5,
    parameters: { services: 2, crashes: 0 },
    charts: {
      service: {
        actions: { answerFail: broadcast(({ context }) => context.previous, { type: 'exec' }) },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
