/** How a Redis server executes commands, transactions and scripts. */
import { runsLate } from '#faultline/internal';
import type { ProcessId, Received } from '#faultline';
import type { LateRequest } from '#faultline/internal';
import {
  blockedPop,
  popTimeoutMs,
  readyPops,
  requireUnblocked,
  type BlockedPop,
} from './blocking.ts';
import { Keyspace, type RedisValue, type RedisWatches } from './commands.ts';
import {
  changeDatasets,
  copiesAfterExpiry,
  datasetOf,
  freeExpiryTimer,
  redisAction,
} from './datasets.ts';
import type { RedisContext, RedisDataset, RedisExpiry, RedisStep } from './datasets.ts';
import type { RedisFailover } from './failover.ts';
import { isDisconnected } from './reconnects.ts';
import type { RedisCommand, RedisEval, RedisExec } from './role.ts';
import { runRedisScript, type RedisScript } from './scripts.ts';
import { lateWatchesIn, withFailed } from './watches.ts';

/** A request that isn't for the built-in lock. */
export type DataRequest = Received<RedisCommand | RedisExec | RedisEval>;
type KeyExpired = RedisExpiry & { readonly type: 'keyExpired' };

/**
 * The action that executes a request, an expiry or the end of a failover, and then serves the
 * blocked clients.
 */
export function serveAction(
  scripts: Readonly<Record<string, RedisScript>>,
  ordered: boolean | 'pool',
) {
  return redisAction<DataRequest | KeyExpired | RedisFailover>(({ context, event, enqueue }) => {
    const keys = new Keyspace(context.data ?? {}, (key) => freeExpiryTimer(context, key));
    let { watches = {}, blocked = [] } = context;
    let { lateWatches } = context;
    let expired: Partial<RedisContext> = {};
    const replies: ReturnType<typeof replyTo>[] = [];
    if (event.type === 'keyExpired') {
      keys.deleteByTimer(event.timer);
      expired = copiesAfterExpiry(context, event.timer);
    } else if (ordered !== false && isLateRequest(event)) {
      lateWatches = runLate(event, keys, scripts, lateWatches);
    } else if (event.type !== 'failover') {
      if (ordered === true) requireUnblocked(blocked, event.from);
      const value = resultOf(event, keys, watches, scripts);
      if (value === null && isBlockingPop(event)) {
        block({ enqueue }, blockedPop(event, blocked), blocked);
      } else replies.push(replyTo(event, value));
      watches = watchesAfter(event, watches);
    } else watches = watchesAfterFailover(event, watches);
    const restarted = keys.newTimers;
    const beforePops: RedisDataset[] = [];
    // After a failover, each blocked client sends its command again.
    for (const pop of event.type === 'failover' ? blocked : readyPops(keys, blocked)) {
      const before = datasetOf({ ...context, data: keys.entries });
      const value = keys.execute(pop.args);
      if (value === null) continue;
      beforePops.push(before);
      blocked = blocked.filter((other) => other !== pop);
      replies.push(replyTo(pop, value));
      if (pop.timer !== undefined) enqueue.cancel(pop.timer);
    }
    const isWritten = (key: string) => event.type === 'failover' || keys.written.has(key);
    const changes = {
      ...expired,
      ...(beforePops.length > 0 && { blocked }),
      ...(context.replicas?.[0] && { beforePops }),
      data: keys.entries,
      watches: withFailed(watches, isWritten),
      ...lateWatchesIn(
        context,
        lateWatches?.map((one) => withFailed(one, isWritten)),
      ),
    };
    changeDatasets({ context, enqueue }, changes, restarted);
    for (const reply of replies.filter(({ to }) => !isDisconnected(context, to)))
      enqueue.emit(reply);
  });
}

/**
 * Executes a late request, and returns the watches of closed connections after it. A late pop
 * needn't block, because it can also run later.
 */
function runLate(
  request: DataRequest & LateRequest,
  keys: Keyspace,
  scripts: Readonly<Record<string, RedisScript>>,
  all: readonly RedisWatches[] = [],
): readonly RedisWatches[] {
  const { lateConnection = 0 } = request;
  const watches = all[lateConnection] ?? {};
  resultOf(request, keys, watches, scripts);
  return Array.from({ length: Math.max(all.length, lateConnection + 1) }, (_, number) =>
    number === lateConnection ? watchesAfter(request, watches) : (all[number] ?? {}),
  );
}

function watchesAfterFailover(
  { endsWatches = false }: RedisFailover,
  watches: RedisWatches,
): RedisWatches {
  return endsWatches ? {} : watches;
}

function isLateRequest(
  event: DataRequest | RedisFailover,
): event is DataRequest & { readonly fromEarlierLife: ProcessId } {
  return runsLate(event);
}

/** Lets a client wait behind the others, until its timeout. */
function block(
  { enqueue }: Pick<RedisStep, 'enqueue'>,
  pop: BlockedPop,
  blocked: readonly BlockedPop[],
): void {
  enqueue.assign({ blocked: [...blocked, pop] });
  const { timer } = pop;
  if (timer !== undefined)
    enqueue.raise({ type: 'popTimedOut', timer }, { id: timer, delay: popTimeoutMs(pop) });
}

/** Whether a request waits if its lists are empty. */
export function isBlockingPop(
  request: DataRequest,
): request is DataRequest & { readonly type: 'command' } {
  return request.type === 'command' && /^B[LR]POP$/.test(nameIn(request));
}

/** The reply to a request. */
export function replyTo({ from: to, call }: Pick<BlockedPop, 'from' | 'call'>, value: RedisValue) {
  return { type: 'reply', to, ...(call !== undefined && { call }), value };
}

/** Executes a request on these keys. */
export function resultOf(
  request: DataRequest,
  keys: Keyspace,
  watches: RedisWatches,
  scripts: Readonly<Record<string, RedisScript>>,
): RedisValue {
  switch (request.type) {
    case 'command':
      return ['WATCH', 'UNWATCH'].includes(nameIn(request)) ? 'OK' : keys.execute(request.args);
    case 'exec':
      return watches[request.from] === null || watches[request.from]?.length === 0
        ? null
        : request.commands.map((args) => keys.execute(args));
    case 'eval':
      return runRedisScript(scripts, request, keys);
  }
}

function nameIn({ args }: RedisCommand): string {
  return String(args[0]).toUpperCase();
}

/** The watches after a request has started or ended those of its client. */
export function watchesAfter(request: DataRequest, watches: RedisWatches): RedisWatches {
  const { [request.from]: _own, ...others } = watches;
  if (request.type !== 'command') return request.type === 'exec' ? others : watches;
  if (nameIn(request) === 'UNWATCH') return others;
  const own = Object.hasOwn(watches, request.from) ? watches[request.from] : [];
  if (nameIn(request) !== 'WATCH' || own === null) return watches;
  const keys = [...(own ?? []), ...request.args.slice(1).map(String)];
  return { ...others, [request.from]: keys.filter((key, at) => keys.indexOf(key) === at) };
}
