/**
 * The time that a failover takes. After a failover, the requests of each client wait in its library
 * until the client has found the new primary. In an untimed model, any request can wait anyway.
 *
 * The failure `findPrimary` ends the wait of one client, and need never occur. The promise `outage`
 * ends it for all clients. Default fairness covers a promise, but no clock limits it.
 *
 * Source: ioredis 5, the option `enableOfflineQueue`.
 */
import { alterChart, type ProcessId } from '#faultline';
import type { Role } from '#faultline/internal';
import { fromPromise, spawnChild, stopChild } from 'xstate';
import { redisAction, withMoreFailures, type RedisContext, type RedisStep } from './datasets.ts';
import { setUnanswered } from './reconnects.ts';

/** A client's library connects to the new primary. */
export interface RedisFindPrimary {
  readonly type: 'findPrimary';
  readonly client: ProcessId;
}

/** The changes to a role whose failovers take time. */
export function outageRole(own: Role): Partial<Role> {
  const provided = own.chart.provide({
    actions: { startOutage },
    actors: { outage: fromPromise(() => Promise.resolve()) },
  });
  const chart = alterChart(provided, {
    entry: [own.chart.config.entry ?? [], resumeOutage].flat(),
    on: {
      findPrimary: { actions: findPrimary },
      'xstate.done.actor.outage': { actions: [stopChild('outage'), endOutage] },
    },
  });
  return {
    ...withMoreFailures({ ...own, chart }, 'findPrimary', reconnectsIn),
    durable: [...own.durable, 'reconnected'],
    actors: { ...own.actors, outage: { done: [undefined], error: [] } },
  };
}

function reconnectsIn({ unanswered = [] }: Partial<RedisContext>): readonly RedisFindPrimary[] {
  return unanswered
    .filter(({ isOffline }) => isOffline)
    .map(({ from: client }) => ({ type: 'findPrimary', client }));
}

const startOutage = redisAction((step) => {
  const { reconnected, unanswered = [] } = step.context;
  if (reconnected === undefined) awaitEnd(step);
  step.enqueue.assign({ reconnected: {} });
  if (unanswered.length === 0) return;
  const offline = unanswered.map((one) => ({ ...one, isOffline: true }) as const);
  setUnanswered(step, offline);
});

/** A crash of the server stops the promise. */
const resumeOutage = redisAction((step) => {
  if (step.context.reconnected !== undefined) awaitEnd(step);
});

const spawnOutage = spawnChild('outage', { id: 'outage' });

function awaitEnd({ enqueue }: RedisStep): void {
  // oxlint-disable-next-line faultline/no-cast -- The type of `redisAction` knows no actors.
  enqueue(spawnOutage as never);
}

const findPrimary = redisAction<RedisFindPrimary>((step) => {
  const { client } = step.event;
  step.enqueue.assign({ reconnected: { ...step.context.reconnected, [client]: true } });
  goOnline(step, (one) => one === client);
});

const endOutage = redisAction((step) => {
  step.enqueue.assign({ reconnected: undefined });
  goOnline(step, () => true);
});

function goOnline(step: RedisStep, isBack: (client: ProcessId) => boolean): void {
  const { unanswered = [] } = step.context;
  if (unanswered.length === 0) return;
  const changed = unanswered.map((connection) => {
    const { isOffline: _isOffline, ...online } = connection;
    return isBack(connection.from) ? online : connection;
  });
  setUnanswered(step, changed);
}
