/**
 * A primary that keeps running after a failover has replaced it. It serves the clients that haven't
 * used the new primary yet: their reads are stale, and their writes never reach the new primary.
 *
 * Source: Redis 2025, "High availability with Redis Sentinel", "Consistency under partitions".
 * Differs: a client that would block at the old primary moves to the new one.
 */
import type { ProcessId, Received } from '#faultline';
import type { EventObject } from 'xstate';
import { Keyspace, type RedisWatches } from './commands.ts';
import { changeDatasets, datasetOf, freeExpiryTimer, redisAction } from './datasets.ts';
import type { RedisContext, RedisDataset, RedisStep } from './datasets.ts';
import type { RedisFailover } from './failover.ts';
import type { RedisRequest } from './role.ts';
import type { RedisScript } from './scripts.ts';
import { isBlockingPop, replyTo, resultOf, watchesAfter, type DataRequest } from './serving.ts';
import { withFailed } from './watches.ts';
import { isSame } from '../../redlock/server.ts';

/** The state of a primary that a failover has replaced. */
export interface OldPrimary {
  readonly dataset: RedisDataset;
  readonly watches: RedisWatches;
  /** The clients that have moved to the new primary. A client only comes back after a restart. */
  readonly left: Readonly<Record<ProcessId, true>>;
}

/** The next request goes to the old primary, unless its client has left. */
export interface RedisUseOldPrimary {
  readonly type: 'useOldPrimary';
}

/** The action that copies the server, and then starts the failover. */
export const keepOldPrimary = redisAction<RedisFailover>((step) => {
  const { watches = {}, blocked = [], unanswered = [] } = step.context;
  const left = Object.fromEntries(
    [...blocked, ...unanswered].map(({ from }) => [from, true] as const),
  );
  changeDatasets(step, { oldPrimary: { dataset: datasetOf(step.context), watches, left } });
  step.enqueue.raise({ type: 'failover', endsWatches: true });
});

/** Whether a client can only reach the current primary. */
export function hasLeft({ oldPrimary }: RedisContext, client: ProcessId): boolean {
  return oldPrimary === undefined || Object.hasOwn(oldPrimary.left, client);
}

/** Moves a client to the new primary. */
export function leaveOldPrimary(
  { context: { oldPrimary }, enqueue }: RedisStep,
  client: ProcessId,
): void {
  if (oldPrimary === undefined) return;
  const { [client]: _ended, ...watches } = oldPrimary.watches;
  enqueue.assign({
    oldPrimary: { ...oldPrimary, watches, left: { ...oldPrimary.left, [client]: true } },
  });
}

/**
 * The action for a client that has restarted. It may connect to the old primary again, with an
 * outdated address.
 */
export const forgetAtOldPrimary = redisAction<Received<EventObject>>(
  ({ context, event, enqueue }) => {
    const { oldPrimary } = context;
    if (oldPrimary === undefined) return;
    const { [event.from]: _ended, ...watches } = oldPrimary.watches;
    const { [event.from]: _left, ...left } = oldPrimary.left;
    enqueue.assign({ oldPrimary: { ...oldPrimary, watches, left } });
  },
);

/**
 * Executes a request at the old primary. Returns false, and does nothing, if the request has to go
 * to the new one.
 */
export function serveAtOldPrimary(
  step: RedisStep,
  request: Received<RedisRequest>,
  options: { readonly ttl: number; readonly scripts: Readonly<Record<string, RedisScript>> },
): boolean {
  const { context, enqueue } = step;
  const { oldPrimary } = context;
  if (oldPrimary === undefined || hasLeft(context, request.from)) return false;
  // A new time to live must not restart a timer of the new primary.
  const others = { ...context, oldPrimary: { ...oldPrimary, dataset: datasetOf(context) } };
  const freeTimer = (key?: string) => freeExpiryTimer(others, key);
  const outcome =
    'token' in request
      ? afterLockRequest(oldPrimary, request, options.ttl, freeTimer())
      : afterDataRequest(oldPrimary, request, options.scripts, freeTimer);
  if (outcome === undefined) return false;
  const { reply, timers = [], ...changes } = outcome;
  changeDatasets(step, { oldPrimary: { ...oldPrimary, ...changes } }, timers);
  if (reply !== undefined) enqueue.emit(reply);
  return true;
}

/** The changes of an old primary, with its reply and the timers that start. */
interface Outcome extends Partial<OldPrimary> {
  readonly reply?: EventObject;
  readonly timers?: readonly string[];
}

/** Undefined if the request would block. */
function afterDataRequest(
  { dataset, watches }: OldPrimary,
  request: DataRequest,
  scripts: Readonly<Record<string, RedisScript>>,
  freeTimer: (key: string) => string,
): Outcome | undefined {
  const keys = new Keyspace(dataset.data ?? {}, freeTimer);
  const value = resultOf(request, keys, watches, scripts);
  if (value === null && isBlockingPop(request)) return undefined;
  return {
    dataset: { ...dataset, data: keys.entries },
    watches: withFailed(watchesAfter(request, watches), (key) => keys.written.has(key)),
    reply: replyTo(request, value),
    timers: keys.newTimers,
  };
}

/** The built-in lock as a function, because the states of the chart belong to the new primary. */
function afterLockRequest(
  { dataset }: OldPrimary,
  request: Exclude<Received<RedisRequest>, DataRequest>,
  ttl: number,
  timer: string,
): Outcome {
  const { from: to, token } = request;
  const { key, fence, px = ttl } = dataset;
  const isOwner = isSame(key, token);
  const reply = (type: string, fields = {}) => ({ type, to, token, ...fields });
  switch (request.type) {
    case 'set':
      if (key !== null) return { reply: reply('nil') };
      return {
        dataset: { ...dataset, key: token, fence: fence + 1, px: request.px ?? ttl, timer },
        reply: reply('ok', { fence: fence + 1 }),
        timers: [timer],
      };
    case 'compareAndExpire':
      if (!isOwner) return { reply: reply('notExtended') };
      return {
        dataset: { ...dataset, px: request.px ?? px, timer },
        reply: reply('extended'),
        timers: [timer],
      };
    case 'compareAndDelete':
      return isOwner ? { dataset: datasetOf({ ...dataset, key: null }) } : {};
  }
}
