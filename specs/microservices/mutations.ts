import type { MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { progressActions } from '../saga/progress.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in workers, services, the lock and the log.
 *
 * The parameters are the smallest that show each bug. A stimulus, a delivery, a timeout and the
 * expiry of the lock are one step each.
 */
export const mutations = {
  'without-lock': {
    says: 'the lock is granted to every worker that requests it, even while another holds it',
    violates: 'noDirtyRead',
    steps: 16,
    parameters: { sagas: 2, expires: false },
    charts: {
      lock: {
        states: {
          held: {
            on: {
              acquire: {
                actions: [
                  { type: 'grant', params: ({ event }: { event: { from: string } }) => event.from },
                  'answerGranted',
                ],
              },
            },
          },
        },
      },
    },
  },
  'unfenced-steps': {
    says: 'a service accepts every request, including those of a worker that has lost the lock',
    violates: 'fencingSafety',
    steps: 17,
    charts: { service: { guards: { isLate: () => false } } },
  },
  'log-without-cas': {
    says: 'the log accepts every write, including those of a worker that has lost the lock',
    violates: 'singleActiveOrchestrator',
    steps: 11,
    charts: { log: { guards: { isOwner: () => true } } },
  },
  'late-claim': {
    says: 'the log accepts a claim with any fencing token',
    violates: 'singleActiveOrchestrator',
    steps: 9,
    charts: { log: { guards: { isNewer: () => true } } },
  },
  'restart-from-zero': {
    says: 'a worker starts at the first step and ignores the log',
    violates: 'sagaAtomicity',
    steps: 23,
    charts: {
      worker: { actions: { storeEntry: assign({ mode: 'idle', position: 0 }) } },
    },
  },
  'release-before-final-log': {
    says: 'a worker releases the lock before the log records the end of the saga',
    violates: 'outcomeIsLogged',
    steps: 9,
    charts: {
      worker: {
        states: { 'running.done': { always: '#worker.finished' } },
      },
    },
  },
  'fence-not-renewed': {
    says: 'a worker that acquires the lock again keeps using its first fencing token',
    violates: 'actsUnderItsFence',
    steps: 13,
    charts: {
      worker: {
        actions: {
          storeFence: assign({ fence: ({ context }, { fence }) => context.fence || fence }),
          resetProgress: assign({ mode: 'idle', position: 0 }),
        },
      },
    },
  },
  'log-after-send': {
    says: 'a worker requests a step before the log has recorded it',
    violates: 'sagaAtomicity',
    steps: 24,
    parameters: { services: 2 },
    charts: {
      worker: {
        states: {
          'running.forward': { entry: ['sendExec', { type: 'log', params: 'forward' }] },
          'running.executing': { entry: undefined },
        },
      },
    },
  },
  'gives-up-before-logged': {
    says: 'a worker gives up on a step before the log has confirmed it, so an old entry can overwrite a newer one',
    violates: 'stability',
    steps: 12,
    charts: {
      worker: {
        states: {
          'running.forward': { after: { stepTimeout: 'compensating' } },
        },
      },
    },
  },
  'exec-not-idempotent': {
    says: 'a service executes its step again for every worker that requests it',
    violates: 'exactlyOnceEffect',
    steps: 17,
    charts: {
      service: {
        guards: {
          isNew: ({ context }, { saga }) =>
            context.ledger[saga] === undefined || context.ledger[saga] === 'executed',
        },
      },
    },
  },
  'forward-order': {
    says: 'a worker that takes over compensates the steps from first to last',
    violates: 'reverseOrder',
    steps: 25,
    parameters: { services: 2 },
    charts: {
      worker: {
        guards: {
          allCompensated: ({ context: { position, services } }) => position === services.length,
        },
        actions: {
          storeEntry: assign((_, { mode, position }) =>
            mode === 'compensating' ? { mode, position: 0 } : { mode, position },
          ),
          previousStep: progressActions.nextStep,
        },
      },
    },
  },
  'never-gives-up': {
    says: 'a worker waits forever for a service that is sold out',
    violates: 'finishes',
    steps: 21,
    charts: {
      worker: {
        states: {
          'running.executing': { after: undefined, on: { fail: undefined } },
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
