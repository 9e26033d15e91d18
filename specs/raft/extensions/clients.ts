import { alterChart, boolean, historyIn, propertiesFor, type MutationsOf } from '#faultline';
import { enqueueActions } from 'xstate';
import { insertAction } from '../../helpers/transitions.ts';
import { answerFor, callOf, clients as linearizable, hasRead } from '../../multi-paxos/clients.ts';
import type { Given, Sizes } from '../parameters.ts';
import type { roles } from '../spec.ts';
import type { FullChart } from './server.ts';
import { fullTypes, withoutStates, type FullLog } from './state.ts';

/**
 * A leader that responds to its client. The monitor `linearizable` sees the request and the
 * response.
 *
 * Source: Ongaro & Ousterhout 2014, figure 2, "Leaders", and §8.
 */
export function withClients(chart: FullChart): FullChart {
  const { on, always } = chart.config.states?.leader ?? {};
  return alterChart(chart, {
    states: {
      leader: {
        on: {
          clientRequest: { actions: insertAction(on?.clientRequest, 'observeCall', 'replicate') },
        },
        always: { 0: { actions: insertAction(always, 'answerClient', 'replicate') } },
      },
    },
  });
}

/** The new actions. */
export const rules = fullTypes
  .extend({
    actions: {
      observeCall: enqueueActions(({ context: { client }, enqueue }) => {
        if (client) enqueue.emit({ type: 'called', call: callOf(client) });
      }),
      answerClient: enqueueActions(({ context: { client, log, commitIndex }, enqueue }) => {
        const answer = client && answerFor(client, commandsIn(log.slice(0, commitIndex)));
        if (answer !== undefined) enqueue.emit({ type: 'answered', answer });
      }),
    },
  })
  .createMachine(withoutStates);

/** The commands of a log; `null` for membership changes. */
function commandsIn(log: FullLog): readonly (string | null)[] {
  return log.map(({ command, members }) => (members === undefined ? command : null));
}

/** The option. */
export const parameters = {
  clients: boolean({
    says: 'whether clients get a reply when their command is committed',
    group: 'Reads and clients',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ clients }: Given) => [clients && withClients];

/** The client of a server. That of the first server writes, and the others read. */
export const inputFor = ({ clients }: Given, command: string) =>
  clients && { client: { command, written: 'v1' } };

/** The named models. */
export const sizes = {
  answering: { candidates: 2, entries: 2, clients: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  answering: 'clients get replies to their commands',
} satisfies Record<keyof typeof sizes, string>;

const { reachable } = propertiesFor<typeof roles>();

/** A situation that clients can reach. */
export const properties = {
  canTell: reachable(
    'a client reads what another one has written',
    (view) => hasRead(historyIn(view.monitor('linearizable'))),
    {
      source: 'Herlihy & Wing 1990, §2',
      asked: ({ clients, entries, timed }) => clients && entries > 1 && !timed,
    },
  ),
};

/** What clients can rely on. */
export const monitors = { linearizable };

/** A bug that confirms a command which can still be lost. */
export const mutations = {
  'answers-before-commit': {
    says: 'a leader replies to its client as soon as the command is in its own log',
    group: 'Reads and clients',
    violates: 'linearizable',
    steps: 8,
    parameters: { terms: 2, candidates: 2, clients: true },
    charts: {
      server: {
        actions: {
          observeCall: enqueueActions(({ context: { client, log }, enqueue }) => {
            if (!client) return;
            const answer = answerFor(client, commandsIn(log)) ?? null;
            enqueue.emit({ type: 'called', call: callOf(client) });
            enqueue.emit({ type: 'answered', answer });
          }),
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
