import { alterChart, send, withEvent } from '#faultline';
import type { Received, Sent } from '#faultline';
import { assign, enqueueActions, type ContextFrom, type InputFrom } from 'xstate';
import { extendChart } from '../../helpers/extend-chart.ts';
import type { Write } from '../../redis-lock/fencing.ts';
import type {
  CompareAndDelete,
  CompareAndExpire,
  Extended,
  Nil,
  NotExtended,
  Ok,
  Set,
} from '../../redis-lock/spec.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf } from '../../helpers/transitions.ts';
import * as core from '../chart.ts';

// The data and messages of a client that can extend the lock and write with a fencing token.
const withData = extendChart(
  core.client,
  {
    input: {} as InputFrom<typeof core.client> & {
      /** How often the client extends the lock, over all attempts. */
      readonly extensions: number;
      /** Whether the client derives a fencing token from the counters of the instances. */
      readonly fenced: boolean;
    },
    context: {} as ContextFrom<typeof core.client> & {
      /** How many extensions are left. */
      readonly extensions: number;
      /** The request that the instances get. After a failed extension it stays `compareAndExpire`. */
      readonly request: Request['type'];
      readonly fenced: boolean;
      /** The greatest counter of the instances that granted the lock; 0 without fencing. */
      readonly counted: number;
      /** The fencing token of the current lock, or of the last one; 0 before the first. */
      readonly fence: number;
    },
    events: {} as { type: 'acquire' | 'extend' | 'work' | 'release' } | Reply,
    emitted: {} as Sent<Request | CompareAndDelete | Write>,
    guards: {} as
      { type: 'hasExtensionsLeft'; params: unknown } | { type: 'isExpected'; params: Reply },
    actions: {} as
      | { type: 'startExtension'; params: unknown }
      | { type: 'finishExtension'; params: unknown }
      | { type: 'recordCounter'; params: { readonly fence: number } }
      | { type: 'setFencingToken'; params: unknown }
      | { type: 'write'; params: unknown },
    states: {} as { extending: object; trying: { states: { written: object } } },
  },
  ({ nodes, attempts, token, ...round }, { extensions, fenced }) => ({
    nodes,
    attempts,
    extensions,
    fenced,
    counted: 0,
    fence: 0,
    token,
    request: 'set' as const,
    ...round,
  }),
);

const rules = rulesOf(core.client);

const { asking, holding } = core.client.config.states?.trying?.states ?? {};

const withActions = withData.provide({
  guards: {
    hasExtensionsLeft: ({ context }) => context.extensions > 0,
    isExpected: (step, reply) =>
      rules.holds('isExpected', step, reply) && requestOf(reply.type) === step.context.request,
  },
  actions: {
    startAttempt: assign((step) => ({
      ...rules.assigned('startAttempt', step),
      request: 'set',
      counted: 0,
    })),
    startExtension: assign({
      extensions: ({ context }) => context.extensions - 1,
      request: 'compareAndExpire',
    }),
    finishExtension: assign({ request: 'set' }),
    sendRequest: enqueueActions(({ context, enqueue }) => {
      for (const set of rules.sent('sendRequest', { context })) {
        enqueue.emit(context.request === 'set' ? set : { ...set, type: context.request });
      }
    }),
    recordCounter: assign({
      counted: ({ context }, { fence }) => (context.fenced ? Math.max(context.counted, fence) : 0),
    }),
    setFencingToken: assign({ fence: ({ context }) => context.counted }),
    write: send('resource1', ({ context: { fence } }) => ({ type: 'write', fence })),
  },
});

/**
 * The client of `chart.ts`, with extensions of the lock and with fencing tokens. Its input switches them on. It extends
 * the lock in the same way as it acquires it.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Making the algorithm more reliable: Extending the lock";
 * Kleppmann 2016, "Making the lock safe with fencing".
 * Differs: the client doesn't use the lock while it extends it.
 * Left out: replies of the resource.
 */
export const client = alterChart(withActions, {
  meta: { faultline: { mainPath: ['trying.holding', 'trying.written', 'releasing'] } },
  states: {
    'trying.asking': {
      on: {
        ok: { actions: [...actionsOf(asking?.on?.ok), withEvent('recordCounter')] },
        extended: { guard: withEvent('isExpected'), target: 'granted' },
        notExtended: { guard: withEvent('isExpected'), target: 'next' },
      },
    },
    'trying.holding': {
      entry: [holding?.entry ?? [], 'finishExtension', 'setFencingToken'].flat(),
      on: {
        extend: {
          guard: 'hasExtensionsLeft',
          target: '#client.extending',
          actions: 'startExtension',
        },
        work: { target: 'written', actions: 'write' },
      },
    },
    // The client may release the lock while its write is still in flight.
    'trying.written': { tags: 'holding', on: { release: '#client.releasing' } },
    // An extension starts a new validity time, again before the first request.
    extending: { entry: 'resetRound', always: { target: 'trying', actions: 'sendRequest' } },
  },
});

/** What a client asks each instance for: the lock, or more time for the lock that it holds. */
type Request = Set | CompareAndExpire;

type Reply = Received<Ok | Nil | Extended | NotExtended>;

function requestOf(reply: Reply['type']): Request['type'] {
  return reply === 'ok' || reply === 'nil' ? 'set' : 'compareAndExpire';
}
