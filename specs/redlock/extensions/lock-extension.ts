import { alterChart, integer, propertiesFor, withTag, type MutationsOf } from '#faultline';
import { assertEvent, assign, enqueueActions } from 'xstate';
import { isMajority } from '../../helpers/majority.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import type { roles } from '../spec.ts';
import type { Client, Reply, Request } from './base.ts';

/**
 * A client that can extend the lock, as often as its input allows. It extends the lock in the same
 * way as it acquires it.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Making the algorithm more reliable:
 * Extending the lock".
 * Differs: the client doesn't use the lock while it extends it.
 */
export function extendingLock(chart: Client): Client {
  const acquiring = rulesOf(chart);
  const { asking, holding } = chart.config.states?.trying?.states ?? {};
  const withRules = chart.provide({
    guards: {
      hasExtensionsLeft: ({ context }) => context.extensions > 0,
      isExpected: (step, reply) =>
        acquiring.holds('isExpected', step, reply) &&
        requestOf(reply.type) === step.context.request,
    },
    actions: {
      startAttempt: assign((step) => ({
        ...acquiring.assigned('startAttempt', step),
        request: 'set',
      })),
      startExtension: assign({
        extensions: ({ context }) => context.extensions - 1,
        request: 'compareAndExpire',
      }),
      finishExtension: assign({ request: 'set' }),
      sendRequest: enqueueActions(({ context, enqueue }) => {
        for (const set of acquiring.sent('sendRequest', { context })) {
          assertEvent(set, 'set');
          enqueue.emit(context.request === 'set' ? set : { ...set, type: context.request });
        }
      }),
    },
  });
  return alterChart(withRules, {
    states: {
      'trying.asking': { on: { extended: asking?.on?.ok, notExtended: asking?.on?.nil } },
      'trying.holding': {
        entry: [holding?.entry ?? [], 'finishExtension'].flat(),
        on: {
          extend: {
            guard: 'hasExtensionsLeft',
            target: '#client.extending',
            actions: 'startExtension',
          },
        },
      },
      // An extension starts a new validity time, again before the first request.
      extending: { entry: 'resetRound', always: { target: 'trying', actions: 'sendRequest' } },
    },
  });
}

function requestOf(reply: Reply['type']): Request['type'] {
  return reply === 'ok' || reply === 'nil' ? 'set' : 'compareAndExpire';
}

/** The option. */
export const parameters = {
  extensions: integer({
    min: 0,
    max: 1,
    says: 'how often each client extends the lock',
    group: 'Extending the lock',
  }),
};

/** The named models. */
export const sizes = {
  extended: { nodes: 3, delay: 0, extensions: 1, crashes: 1 },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  extended: 'clients extend the lock',
} satisfies Record<keyof typeof sizes, string>;

const { reachable } = propertiesFor<typeof roles>();

/** Situations that an extension of the lock can reach. */
export const properties = {
  canHoldOn: reachable(
    'a client holds the lock for longer because a majority extended its keys',
    (view) =>
      withTag(view, 'client', 'holding').some(
        ({ context }) => context.extensions < view.parameters.extensions,
      ),
    { source: 'Redis 2024, "Making the algorithm more reliable: Extending the lock"' },
  ),

  canFailToHoldOn: reachable(
    'a client has given up the lock because too few servers extended its key',
    (view) =>
      view
        .all('client')
        .some((client) => client.matches('idle') && client.context.request === 'compareAndExpire'),
    { source: 'Redis 2024, "Making the algorithm more reliable: Extending the lock"' },
  ),
};

/** Bugs in extending the lock. */
export const mutations = {
  'extends-by-minority': {
    says: 'a client keeps the lock if a single server extends its key',
    group: 'Extending the lock',
    violates: 'mutualExclusion',
    steps: 19,
    parameters: { extensions: 1, asks: 'majority' },
    charts: {
      client: {
        guards: {
          hasMajority: ({ context: { request, granted, nodes } }) =>
            request === 'compareAndExpire' ? granted > 0 : isMajority(granted, nodes.length),
        },
      },
    },
  },
  'extends-from-reply': {
    says: 'the new validity time of an extension starts with the reply that completes the majority',
    group: 'Extending the lock',
    violates: 'mutualExclusion',
    steps: 26,
    parameters: { extensions: 1, crashes: 1 },
    charts: {
      client: {
        states: {
          'trying.holding': {
            entry: undefined,
            always: {
              guard: ({ context }: { context: { request: string } }) =>
                context.request === 'compareAndExpire',
              target: '#client.counting',
              actions: 'finishExtension',
            },
          },
          counting: { always: 'trying.holding' },
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
