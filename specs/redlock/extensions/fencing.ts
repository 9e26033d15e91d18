import { alterChart, boolean, propertiesFor, send, withEvent } from '#faultline';
import type { MutationsOf, ProcessId, ViewOf } from '#faultline';
import { assign } from 'xstate';
import { isMajority } from '../../helpers/majority.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf } from '../../helpers/transitions.ts';
import { isSame } from '../server.ts';
import type { roles } from '../spec.ts';
import type { Client } from './base.ts';

/**
 * A client that writes to a resource while it holds the lock. If its input says so, it derives a
 * fencing token from the counters of the instances.
 *
 * Source: Kleppmann 2016, "Making the lock safe with fencing".
 * Left out: replies of the resource.
 */
export function withFencing(chart: Client): Client {
  const unfenced = rulesOf(chart);
  const { asking, holding } = chart.config.states?.trying?.states ?? {};
  const withRules = chart.provide({
    actions: {
      startAttempt: assign((step) => ({ ...unfenced.assigned('startAttempt', step), counted: 0 })),
      recordCounter: assign({
        counted: ({ context }, { fence }) =>
          context.fenced ? Math.max(context.counted, fence) : 0,
      }),
      setFencingToken: assign({ fence: ({ context }) => context.counted }),
      write: send('resource1', ({ context: { fence } }) => ({ type: 'write', fence })),
    },
  });
  return alterChart(withRules, {
    meta: { faultline: { mainPath: ['trying.holding', 'trying.written', 'releasing'] } },
    states: {
      'trying.asking': {
        on: { ok: { actions: [...actionsOf(asking?.on?.ok), withEvent('recordCounter')] } },
      },
      'trying.holding': {
        entry: [holding?.entry ?? [], 'setFencingToken'].flat(),
        on: { work: { target: 'written', actions: 'write' } },
      },
      // The client may release the lock while its write is still in flight.
      'trying.written': { tags: 'holding', on: { release: '#client.releasing' } },
    },
  });
}

/** The options. */
export const parameters = {
  fenced: boolean({
    says: 'whether clients derive fencing tokens from the counters of the servers',
    group: 'Fencing tokens',
  }),
  writes: boolean({
    says: 'whether lock holders write to the protected resource',
    group: 'Fencing tokens',
  }),
};

/** The named models. */
export const sizes = {
  fenced: { nodes: 3, delay: 0, clients: 3, fenced: true },
  written: { nodes: 3, delay: 0, fenced: true, writes: true },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  fenced: 'three clients derive fencing tokens from counters',
  written: 'holders write to the file with fencing tokens',
} satisfies Record<keyof typeof sizes, string>;

type View = ViewOf<typeof roles>;

const { stepInvariant } = propertiesFor<typeof roles>();

/** What fencing tokens should guarantee. */
export const properties = {
  // Violated in size `fenced`, since each server has its own counter.
  fencesGrow: stepInvariant(
    'a client that acquires the lock gets a greater fencing token than all earlier holders',
    (before, after) =>
      after
        .all('client')
        .filter(
          (client, index) =>
            client.hasTag('holding') && !before.all('client')[index]?.hasTag('holding'),
        )
        .every(({ id, context }) =>
          after
            .all('client')
            .every((other) => other.id === id || other.context.fence < context.fence),
        ),
    {
      harm: 'a fencing token doesn’t grow',
      asked: ({ fenced }) => fenced,
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  fencingSafety: stepInvariant(
    'once a write of the lock holder has arrived, no write of another client is applied',
    (before, after) =>
      before
        .all('client')
        .filter((client) => client.matches({ trying: 'written' }) && hasWritten(before, client.id))
        .filter(({ context: { token } }) =>
          isMajority(
            before.all('node').filter((node) => isSame(node.context.key, token)).length,
            before.parameters.nodes,
          ),
        )
        .every(({ id }) => acksOfOthers(after, id) <= acksOfOthers(before, id)),
    {
      harm: 'a change is lost',
      asked: ({ writes }) => writes,
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),
};

/** Whether no write of the client is in flight. */
function hasWritten(view: View, client: ProcessId): boolean {
  return view.inFlight('write').every(({ from }) => from !== client);
}

function acksOfOthers(view: View, client: ProcessId): number {
  return view.inFlight('ack').filter(({ to }) => to !== client).length;
}

/** A bug in fencing tokens. */
export const mutations = {
  'random-fences': {
    says: 'a client uses its random value as fencing token, so the next holder may have a smaller one',
    group: 'Fencing tokens',
    violates: 'fencingSafety',
    steps: 20,
    parameters: { fenced: true, writes: true },
    charts: {
      client: {
        actions: { setFencingToken: assign({ fence: ({ context }) => 9 - context.counted }) },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
