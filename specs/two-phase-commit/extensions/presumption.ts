import { alterChart, choice, type MutationsOf, type ValuesOf } from '#faultline';
import { assign, enqueueActions } from 'xstate';
import { extendChart } from '../../helpers/extend-chart.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf } from '../../helpers/transitions.ts';
import { loggedDecisions, safetyOf } from '../properties.ts';
import type { roles } from '../spec.ts';
import type { Charts } from './base.ts';

/**
 * Presumed abort and presumed commit. A coordinator without a log entry replies with the presumed
 * decision. So this decision needs no acknowledgment, and the coordinator forgets the transaction
 * as soon as every participant knows the decision or would get the right reply.
 *
 * Source: Mohan, Lindsay & Obermarck 1986, §3 and §4.
 */
function withPresumption(charts: Charts, outcome: 'abort' | 'commit'): Charts {
  const ofCoordinator = rulesOf(charts.coordinator);
  const ofParticipant = rulesOf(charts.participant);
  const presuming = extendChart(
    charts.coordinator,
    {},
    ({ decision, ...context }, { recovered }) => {
      const forgotten = recovered?.decision === null && !recovered.begun;
      return {
        ...context,
        presumption: outcome,
        begun: recovered?.begun ?? false,
        forgotten,
        decision: forgotten ? null : decision,
      };
    },
  );
  const settling = presuming.provide({
    guards: {
      isSettled: (step) =>
        ofCoordinator.holds('isSettled', step) || step.context.decision === outcome,
    },
  });
  const { starting, init, done } = settling.config.states ?? {};
  const answer = outcome === 'commit' ? 'answerCommit' : 'answerAbort';
  return {
    coordinator: alterChart(settling, {
      states: {
        starting: {
          always: [
            {
              guard: ({ context }: { readonly context: { readonly forgotten: boolean } }) =>
                context.forgotten,
              target: 'done',
            },
            starting?.always,
          ].flat(),
        },
        // With presumed commit, the start has to be logged, because no record means commit.
        init: {
          on: {
            begin: {
              actions: [assign({ begun: outcome === 'commit' }), ...actionsOf(init?.on?.begin)],
            },
          },
        },
        done: {
          entry: [
            done?.entry ?? [],
            assign({ forgotten: true, begun: false, decision: null, acknowledged: [] }),
          ].flat(),
          on: {
            decisionRequest: { actions: [...actionsOf(done?.on?.decisionRequest), answer] },
          },
        },
      },
    }),
    participant: charts.participant.provide({
      actions: {
        acknowledge: enqueueActions(({ context, event, enqueue }) => {
          if (event.type === outcome) return;
          for (const ack of ofParticipant.sent('acknowledge', { context })) enqueue.emit(ack);
        }),
      },
    }),
  };
}

/** The option. */
export const parameters = {
  presumes: choice(['nothing', 'abort', 'commit'], {
    says: 'the presumed outcome of a transaction without a log entry at the coordinator',
    group: 'Presumed abort and presumed commit',
  }),
};

/** The charts for the value of the option. */
export const extend = (charts: Charts, { presumes }: ValuesOf<typeof parameters>) =>
  presumes === 'nothing' ? charts : withPresumption(charts, presumes);

/** The named models. */
export const sizes = {
  'presumed-abort': { participants: 2, crashes: 2, cooperative: true, presumes: 'abort' },
  'presumed-commit': { participants: 2, crashes: 2, cooperative: true, presumes: 'commit' },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  'presumed-abort': 'a transaction without a log entry counts as aborted',
  'presumed-commit': 'a transaction without a log entry counts as committed',
} satisfies Record<keyof typeof sizes, string>;

/** Whether the coordinator keeps its decision in its log forever. */
export const keepsDecision = (given: object) =>
  !('presumes' in given) || given.presumes === 'nothing';

/**
 * The guarantees of the model. If the coordinator can forget its decision, they apply only to the
 * participants.
 */
export const safety = safetyOf((view) =>
  keepsDecision(view.parameters)
    ? loggedDecisions(view)
    : view.all('participant').map(({ context }) => context.decision),
);

/** Bugs in presumptions. */
export const mutations = {
  'forgets-too-soon': {
    says: 'with presumed abort, the coordinator forgets a commit before all participants have acknowledged it',
    group: 'Presumed abort and presumed commit',
    violates: 'agreement',
    steps: 11,
    parameters: { participants: 2, crashes: 0, presumes: 'abort' },
    charts: { coordinator: { guards: { isSettled: () => true } } },
  },
  'begin-not-logged': {
    says: 'with presumed commit, the coordinator requests votes without logging the start of the transaction',
    group: 'Presumed abort and presumed commit',
    violates: 'commitValidity',
    steps: 8,
    parameters: { participants: 2, crashes: 1, presumes: 'commit' },
    charts: { coordinator: { states: { init: { on: { begin: { actions: 'requestVotes' } } } } } },
  },
} as const satisfies MutationsOf<typeof roles>;
