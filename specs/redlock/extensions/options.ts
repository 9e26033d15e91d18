import { alterChart, withEvent, type ProcessId } from '#faultline';
import { and, assign, enqueueActions, type ContextFrom } from 'xstate';
import { extendChart } from '../../helpers/extend-chart.ts';
import { server } from '../../redis-lock/spec.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { actionsOf, transitionsIn } from '../../helpers/transitions.ts';
import { client } from './base.ts';

const { asking, granted, next } = client.config.states?.trying?.states ?? {};

/** The context of a client that asks in parallel, with the instances whose replies are missing. */
type Asking = ContextFrom<typeof client> & { readonly missing?: readonly ProcessId[] };

interface Step {
  readonly context: Asking;
  readonly event: { readonly type: string; readonly from: ProcessId };
}

/**
 * A client that sends its request to all instances at once. It counts the grants when all have replied, or when the
 * timeout is over.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "The Redlock Algorithm", step 2.
 */
export const parallelClient = (chart: typeof client) => {
  const sequential = rulesOf(chart);
  return alterChart(
    chart.provide({
      guards: {
        hasNextInstance: () => false,
        // The sequential client expects a reply only from the instance that it asked last. Here, that is any instance.
        isExpected: ({ context, event }, reply) => {
          const asked = context.nodes.indexOf(reply.from);
          return sequential.holds('isExpected', { context: { ...context, asked }, event }, reply);
        },
      },
      actions: {
        sendRequest: enqueueActions(({ context, enqueue }) => {
          const requests = context.nodes.flatMap((_, asked) =>
            sequential.sent('sendRequest', { context: { ...context, asked } }),
          );
          for (const request of requests) enqueue.emit(request);
        }),
      },
    }),
    {
      states: {
        'trying.asking': {
          entry: [
            asking?.entry ?? [],
            assign(({ context }: { readonly context: Asking }) => ({
              missing: context.nodes,
            })),
          ].flat(),
          exit: [asking?.exit ?? [], assign({ missing: [] })].flat(),
          on: {
            ok: onReply(asking?.on?.ok, granted?.always),
            nil: onReply(asking?.on?.nil),
            extended: onReply(asking?.on?.extended, granted?.always),
            notExtended: onReply(asking?.on?.notExtended),
          },
          always: { guard: ({ context }: Step) => context.missing?.length === 0, target: 'next' },
        },
        'trying.granted': undefined,
      },
    },
  );
};

/** Runs the actions of these transitions for the first reply of each instance. There is no target, so the timeout keeps running. */
function onReply(...transitions: readonly unknown[]) {
  const recordReply = assign(({ context: { missing = [] }, event }: Step) => ({
    missing: missing.filter((id) => id !== event.from),
  }));
  const isMissing = ({ context, event }: Step) => context.missing?.includes(event.from) === true;
  return {
    guard: and<Asking, Step['event'], [{ type: 'isExpected' }, typeof isMissing]>([
      withEvent('isExpected'),
      isMissing,
    ]),
    target: undefined,
    actions: [recordReply, ...transitions.flatMap(actionsOf)],
  };
}

/**
 * A client that stops asking as soon as a majority has granted the lock, as some libraries do. It sends fewer
 * requests, but the remaining instances have no key that could make up for one that expires early.
 */
export function majorityClient(chart: typeof client) {
  const [askNext, hold, ...rest] = transitionsIn(next?.always);
  return alterChart(chart, { states: { 'trying.next': { always: [hold, askNext, ...rest] } } });
}

/**
 * A server without persistence. After a restart it doesn't know whether its key was set, so it refuses all requests
 * until any such key has expired.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Performance, Crash Recovery and fsync" (delayed restarts).
 * Differs: it replies that the key is set instead of not replying.
 */
export const forgetfulServer = extendChart(server, {}, (context, { recovered }) =>
  recovered === undefined ? context : { key: { client: 'nobody', attempt: 0 }, fence: 0 },
);
