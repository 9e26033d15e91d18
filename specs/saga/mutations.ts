import { withEvent, type ChartChange, type MutationsOf } from '#faultline';
import { assign, enqueueActions } from 'xstate';
import type { Entry, roles, service } from './spec.ts';

/**
 * Bugs in sagas.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a stimulus, a delivery, a timeout, a crash and a restart are one step each.
 */
export const mutations = {
  'exec-not-idempotent': {
    says: 'a service executes its step again for every duplicate request',
    violates: 'exactlyOnceEffect',
    steps: 3,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: {
        guards: {
          isNew: ({ context }, { from }) =>
            context.ledger[from] === undefined || context.ledger[from] === 'executed',
        },
      },
    },
  },
  'comp-not-idempotent': {
    says: 'a service compensates its step again for every duplicate request',
    violates: 'exactlyOnceEffect',
    steps: 5,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: {
        guards: {
          isInEffect: ({ context }, { from }) =>
            context.ledger[from] === 'executed' || context.ledger[from] === 'compensated',
        },
      },
    },
  },
  'blind-compensation': {
    says: 'a service compensates a step that it never executed',
    violates: 'exactlyOnceEffect',
    steps: 3,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: {
        guards: {
          isInEffect: ({ context }, { from }) =>
            context.ledger[from] === 'executed' || context.ledger[from] === undefined,
        },
      },
    },
  },
  'no-tombstone': {
    says: "a service doesn't remember a compensation that arrived before the step itself",
    violates: 'sagaAtomicity',
    steps: 5,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: forgets('tombstone'),
    },
  },
  'skip-unknown': {
    says: 'an orchestrator assumes after a timeout that the step was not executed',
    violates: 'sagaAtomicity',
    steps: 3,
    parameters: { services: 1, crashes: 0 },
    charts: {
      orchestrator: {
        states: {
          forward: { after: { stepTimeout: { target: 'stepUndone', actions: 'previousStep' } } },
        },
      },
    },
  },
  'forward-order': {
    says: 'an orchestrator compensates the steps from first to last',
    violates: 'reverseOrder',
    steps: 8,
    parameters: { services: 2, crashes: 0 },
    charts: {
      orchestrator: {
        guards: {
          allCompensated: ({ context: { position, services } }) =>
            position < 0 || position === services.length,
        },
        actions: {
          log: assign(({ context }, mode) =>
            context.mode === 'forward' && mode === 'compensating'
              ? { mode, position: 0 }
              : { mode },
          ),
          previousStep: assign({
            position: ({ context: { mode, position } }) =>
              mode === 'compensating' ? position + 1 : position - 1,
          }),
        },
      },
    },
  },
  'fail-not-recorded': {
    says: "a service doesn't record a failed step, and executes it when the request is repeated",
    violates: 'sagaAtomicity',
    steps: 6,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: forgets('failed'),
    },
  },
  'restart-from-zero': {
    says: 'a restarted orchestrator starts again at the first step and ignores its log',
    violates: 'stability',
    steps: 5,
    parameters: { services: 1, crashes: 1 },
    charts: {
      orchestrator: {
        states: {
          starting: {
            always: [
              { guard: { type: 'isIn', params: 'idle' }, target: 'idle' },
              { target: 'forward', actions: assign({ position: 0 }) },
            ],
          },
        },
      },
    },
  },
  'send-before-log': {
    says: 'an orchestrator requests the next step before it logs it, and crashes in between',
    violates: 'sagaAtomicity',
    steps: 8,
    parameters: { services: 2, crashes: 1 },
    faults: { crash: { roles: ['orchestrator'], max: 1, restart: true, cutsBroadcast: true } },
    charts: {
      orchestrator: {
        actions: {
          nextStep: enqueueActions(({ context, enqueue }) => {
            const next = context.services[context.position + 1];
            if (next !== undefined) enqueue.emit({ type: 'exec', to: next });
            enqueue.assign({ position: context.position + 1 });
          }),
        },
      },
    },
  },
  'compensation-fails': {
    says: "a service that is sold out can't compensate its step, and the orchestrator skips it",
    violates: 'sagaAtomicity',
    steps: 6,
    parameters: { services: 1, crashes: 0 },
    charts: {
      service: {
        states: {
          soldOut: {
            on: {
              comp: { guard: withEvent('isInEffect'), actions: 'answerFail' },
            },
          },
        },
      },
      orchestrator: {
        states: {
          compensating: { on: { fail: { target: 'stepUndone', actions: 'previousStep' } } },
        },
      },
    },
  },
  'undoes-after-pivot': {
    says: 'an orchestrator starts to compensate after a timeout, even if the step is the pivot',
    violates: 'onlyForward',
    steps: 3,
    parameters: { services: 1, crashes: 0, pivot: 1 },
    charts: {
      orchestrator: { states: { forward: { after: { stepTimeout: 'compensating' } } } },
    },
  },
  'compensation-not-retried': {
    says: 'an orchestrator requests each compensation only once, in a network that loses messages',
    violates: 'finishes',
    steps: 3,
    parameters: { services: 1, crashes: 0 },
    charts: {
      orchestrator: { states: { compensating: { after: undefined } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;

/** A service that doesn't record one kind of entry. */
function forgets(forgotten: Entry): ChartChange<typeof service> {
  return {
    actions: {
      record: assign({
        ledger: ({ context, event }, entry) =>
          'from' in event && entry !== forgotten
            ? { ...context.ledger, [event.from]: entry }
            : context.ledger,
      }),
    },
  };
}
