import { alterChart, boolean, propertiesFor, strong, weak } from '#faultline';
import type { MutationsOf, ValuesOf } from '#faultline';
import { enqueueActions, type ContextFrom } from 'xstate';
import { rulesOf } from '../../helpers/rules-of.ts';
import { fair } from '../properties.ts';
import type { roles } from '../spec.ts';
import type { Charts } from './base.ts';

/**
 * A coordinator that repeats its decision to the participants that have not acknowledged it.
 * Otherwise, one lost acknowledgment makes it keep the transaction in its log forever.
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

/** The option. */
export const parameters = {
  resends: boolean({
    says: 'whether the coordinator repeats its decision until it is acknowledged',
    group: 'Resending the decision',
  }),
};

/** The charts for the value of the option. */
export const extend = (charts: Charts, { resends }: ValuesOf<typeof parameters>) =>
  resends ? withResending(charts) : charts;

/** The named models. */
export const sizes = {
  resending: { participants: 1, crashes: 1, resends: true, unreliable: true },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  resending: 'the coordinator repeats its decision until it is acknowledged',
} satisfies Record<keyof typeof sizes, string>;

const { leadsTo } = propertiesFor<typeof roles>();

/** What resending guarantees. */
export const properties = {
  forgets: leadsTo(
    'a coordinator that has decided can eventually forget the transaction, provided that crashed processes restart',
    {
      whenever: (view) => view.process('coordinator').hasTag('decided'),
      eventually: (view) => view.process('coordinator').matches('done'),
    },
    {
      harm: 'a log entry is kept forever',
      source: 'Mohan, Lindsay & Obermarck 1986',
      fairness: [...fair, strong({ kind: 'deliver', message: 'ack' }), weak('resume')],
      assumes: ['restart'],
      asked: ({ resends }) => resends,
    },
  ),
};

/** A bug in resending. */
export const mutations = {
  'decision-not-repeated': {
    says: 'the coordinator sends its decision only once, in a network that loses messages',
    group: 'Resending the decision',
    violates: 'forgets',
    steps: 5,
    parameters: { participants: 1, crashes: 0, resends: true, unreliable: true },
    charts: {
      coordinator: { states: { committed: { after: undefined }, aborted: { after: undefined } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
