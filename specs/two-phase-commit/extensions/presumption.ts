import { alterChart } from '#faultline';
import { assign, enqueueActions, type ContextFrom } from 'xstate';
import { extendChart } from '../../helpers/extend-chart.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf } from '../../helpers/transitions.ts';
import type { coordinator, participant } from './base.ts';

interface Charts {
  readonly coordinator: typeof coordinator;
  readonly participant: typeof participant;
}

/** Changes the charts for these options. */
export function withOptions(
  charts: Charts,
  {
    presumes,
    patient,
    resends,
  }: {
    readonly presumes: 'nothing' | 'abort' | 'commit';
    readonly patient: boolean;
    readonly resends: boolean;
  },
): Charts {
  const presuming = presumes === 'nothing' ? charts : withPresumption(charts, presumes);
  const resending = resends ? withResending(presuming) : presuming;
  return patient ? withoutSuspicion(resending) : resending;
}

/**
 * Presumed abort and presumed commit. A coordinator without a log entry replies with the presumed decision. So this
 * decision needs no acknowledgment, and the coordinator forgets the transaction as soon as every participant knows the
 * decision or would get the right reply.
 *
 * Source: Mohan, Lindsay & Obermarck 1986, §3 and §4.
 */
function withPresumption(charts: Charts, outcome: 'abort' | 'commit'): Charts {
  const [ofCoordinator, ofParticipant] = [rulesOf(charts.coordinator), rulesOf(charts.participant)];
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

/**
 * A coordinator that repeats its decision to the participants that have not acknowledged it. Otherwise, one lost
 * acknowledgment makes it keep the transaction in its log forever.
 *
 * Source: Mohan, Lindsay & Obermarck 1986, the recovery process.
 */
function withResending({ coordinator, participant }: Charts): Charts {
  const core = rulesOf(coordinator);
  const toMissing = (
    action: 'sendCommit' | 'sendAbort',
    context: ContextFrom<typeof coordinator>,
  ) => core.sent(action, { context }).filter(({ to }) => !context.acknowledged.includes(to));
  const selective = coordinator.provide({
    actions: {
      sendCommit: enqueueActions(({ context, enqueue }) => {
        for (const commit of toMissing('sendCommit', context)) enqueue.emit(commit);
      }),
      sendAbort: enqueueActions(({ context, enqueue }) => {
        for (const abort of toMissing('sendAbort', context)) enqueue.emit(abort);
      }),
    },
  });
  // Reentering the state sends the decision and restarts the timer.
  const states = {
    committed: { after: { ackTimeout: { target: 'committed', reenter: true } } },
    aborted: { after: { ackTimeout: { target: 'aborted', reenter: true } } },
  };
  return { coordinator: alterChart(selective, { states }), participant };
}

/** The charts without the timeouts that cause an abort. */
function withoutSuspicion(charts: Charts): Charts {
  return {
    coordinator: alterChart(charts.coordinator, { states: { waiting: { after: undefined } } }),
    participant: alterChart(charts.participant, {
      states: { 'working.waiting': { after: undefined } },
    }),
  };
}

/** What goes wrong if no process mistakes a slow reply for a failure. */
export function expectedIfPatient({
  participants,
  crashes,
  cooperative,
  presumes,
}: {
  readonly participants: number;
  readonly crashes: number;
  readonly cooperative: boolean;
  readonly presumes: string;
}) {
  const violated = 'violated' as const;
  return {
    // The coordinator commits if all votes are yes. But it waits forever for a crashed participant.
    canAbortAfterYes: violated,
    ...(crashes > 0 && { decides: violated }),
    // A restarted coordinator with an empty log doesn't start the transaction again, so participants wait for it
    // forever. The coordinator also waits forever if no participant is left that asks.
    ...(crashes > 0 &&
      (presumes !== 'nothing' || crashes >= participants) && { termination: violated }),
    // A participant that is asked for the decision before its vote aborts. Then the coordinator waits forever for its
    // vote.
    ...(cooperative &&
      participants > 1 && { termination: violated, decides: violated, neverBlocks: violated }),
  };
}
