import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';

/** The progress of one step of a saga. */
type StepState = 'pending' | 'done' | 'compensated';

interface Saga {
  /** `step`: the three steps, first to last. */
  readonly steps: readonly StepState[];
  /** `saga_progress`: the index of the next step, or of the last one when all are done. */
  readonly progress: number;
}

/**
 * A saga of three steps. Each takes effect at once, without messages to a service.
 *
 * Source: saga.specl. Events are named after the actions there, and states after the values of
 * `saga_pc`.
 */
const sagaOfThreeSteps = setup({
  types: {
    context: {} as Saga,
    events: {} as {
      readonly type: 'start' | 'forwardStep' | 'commit' | 'fail' | 'compensate' | 'abort';
    },
  },
  guards: {
    nextIsPending: ({ context: { steps, progress } }) => steps[progress] === 'pending',
    allDone: ({ context: { steps } }) => steps.every((step) => step === 'done'),
    hasProgress: ({ context: { progress } }) => progress > 0,
    someDone: ({ context: { steps } }) => steps.includes('done'),
    noneDone: ({ context: { steps } }) => !steps.includes('done'),
  },
  actions: {
    doNext: assign(({ context: { steps, progress } }) => ({
      steps: steps.with(progress, 'done'),
      progress: Math.min(progress + 1, steps.length - 1),
    })),
    undoLast: assign(({ context: { steps } }) => {
      return { steps: steps.with(steps.lastIndexOf('done'), 'compensated') };
    }),
  },
}).createMachine({
  id: 'saga',
  context: { steps: ['pending', 'pending', 'pending'], progress: 0 },
  initial: 'idle',
  states: {
    idle: { on: { start: 'forward' } },
    forward: {
      on: {
        forwardStep: { guard: 'nextIsPending', actions: 'doNext' },
        commit: { guard: 'allDone', target: 'committed' },
        fail: { guard: 'hasProgress', target: 'compensating' },
      },
    },
    compensating: {
      on: {
        compensate: { guard: 'someDone', actions: 'undoLast' },
        abort: { guard: 'noneDone', target: 'aborted' },
      },
    },
    committed: {},
    aborted: {},
  },
});

/** Independent sagas: each has 18 states. */
export const independentSagas = defineProtocol({
  id: 'published-sagas',
  title: 'Independent sagas (saga.specl)',
  source: 'Specl, examples/other/saga.specl; Garcia-Molina & Salem 1987',
  parameters: { sagas: integer({ min: 1, max: 3, default: 3 }) },
  roles: ({ sagas }) => ({
    saga: role(sagaOfThreeSteps, {
      count: sagas,
      stimuli: (['start', 'forwardStep', 'commit', 'fail', 'compensate', 'abort'] as const).map(
        (type) => ({ type }),
      ),
    }),
  }),
  properties: ({ invariant, reachable }) => ({
    committedComplete: invariant(
      'a committed saga has completed all its steps',
      (view) =>
        view
          .all('saga')
          .every((saga) => !saga.matches('committed') || saga.context.steps.every(isDone)),
      { source: 'saga.specl, CommittedComplete' },
    ),
    abortedClean: invariant(
      'an aborted saga has compensated every completed step',
      (view) =>
        view
          .all('saga')
          .every((saga) => !saga.matches('aborted') || !saga.context.steps.some(isDone)),
      { source: 'saga.specl, AbortedClean' },
    ),
    canDiffer: reachable(
      'one saga commits and another aborts',
      (view) =>
        view.all('saga').some((saga) => saga.matches('committed')) &&
        view.all('saga').some((saga) => saga.matches('aborted')),
    ),
  }),
});

function isDone(step: StepState): boolean {
  return step === 'done';
}
