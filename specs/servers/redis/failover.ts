import { alterChart } from '#faultline';
import {
  changeDatasets,
  datasetOf,
  freeExpiryTimer,
  redisAction,
  copiesAfterExpiry,
  type RedisContext,
  type RedisDataset,
  type RedisExpiry,
} from './datasets.ts';
import type { server } from '../../redis-lock/spec.ts';

/** The next `count` replicas receive all writes so far, except the last `popsBehind` pops of unblocked clients. */
export interface RedisCatchUp {
  readonly type: 'catchUp';
  readonly count: number;
  readonly popsBehind: number;
}

/** The next replica replaces the server. The fields only tell the reader of a trace which writes are lost. */
export interface RedisFailover {
  readonly type: 'failover';
  readonly keys: Readonly<Record<string, 'write' | 'deletion'>>;
  readonly lock: boolean;
}

/**
 * A server that a replica can replace. A replica has the data of some earlier moment, so a failover loses any suffix of
 * the writes. Unlike a list of all writes, these copies keep the number of states finite.
 *
 * Source: Redis 2025, "Redis replication".
 * Left out: an old primary that still accepts writes, and `WAIT`.
 *
 * @param reconnect - The action that handles watches and blocked clients after a failover.
 */
export function withFailovers(chart: typeof server, ttl: number, reconnect: unknown) {
  return alterChart(withAgingLock(chart, ttl), {
    on: {
      catchUp: { actions: catchUp },
      failover: { target: '.starting', actions: [promoteReplica, reconnect] },
    },
  });
}

/** A server whose lock keeps aging in the copies of its data. A timer of `after` would end with its state. */
export function withAgingLock(chart: typeof server, ttl: number) {
  const startLockTimer = redisAction((step) => {
    const { context } = step;
    if (context.timer !== undefined) return;
    const timer = freeExpiryTimer(context);
    changeDatasets(step, { timer, px: context.px ?? ttl }, [timer]);
  });
  const releaseLockTimer = redisAction((step) => changeDatasets(step, { timer: undefined }));
  return alterChart(chart, {
    states: { present: { after: undefined, entry: startLockTimer, exit: releaseLockTimer } },
    on: {
      lockExpired: [
        { guard: isOwnLock, target: '.absent', actions: ['deleteKey', expireInCopies] },
        { actions: expireInCopies },
      ],
    },
  });
}

const catchUp = redisAction<RedisCatchUp>((step) => {
  const { replicas = [], beforePops = [] } = step.context;
  const { count, popsBehind } = step.event;
  const reached = beforePops.length - popsBehind;
  const dataset = beforePops[reached] ?? datasetOf(step.context);
  changeDatasets(step, {
    replicas: replicas.map((replica, index) => (index < count ? dataset : replica)),
    // A later replica must not overtake an earlier one, so no replica goes back.
    beforePops: beforePops.slice(reached),
  });
});

const promoteReplica = redisAction((step) => {
  const [promoted, ...replicas] = step.context.replicas ?? [];
  const disk = step.context.saved && promoted && { saved: promoted };
  changeDatasets(step, { px: undefined, ...promoted, replicas, beforePops: [], ...disk });
});

const expireInCopies = redisAction<RedisExpiry>((step) =>
  changeDatasets(step, copiesAfterExpiry(step.context, step.event.timer)),
);

function isOwnLock(step: { readonly context: RedisContext; readonly event: RedisExpiry }) {
  return step.context.timer === step.event.timer;
}

/** The steps of replication that are possible now: a failover, and each way to catch up that changes a replica. */
export function replicationStimuli(
  context: RedisContext,
): readonly (RedisFailover | RedisCatchUp)[] {
  const { replicas = [], beforePops = [] } = context;
  if (replicas[0] === undefined) return [];
  const catchUps = [context, ...beforePops.toReversed()].flatMap((dataset, popsBehind) =>
    replicas.flatMap((replica, index): RedisCatchUp[] =>
      differs(dataset, replica) ? [{ type: 'catchUp', count: index + 1, popsBehind }] : [],
    ),
  );
  return [{ type: 'failover', ...lostWrites(context, replicas[0]) }, ...catchUps];
}

/** Whether a copy of the data lacks a write. */
export function differs(dataset: RedisDataset, copy: RedisDataset): boolean {
  const { keys, lock } = lostWrites(dataset, copy);
  return lock || Object.keys(keys).length > 0;
}

function lostWrites(primary: RedisDataset, replica: RedisDataset): Omit<RedisFailover, 'type'> {
  const own = textsOf(primary);
  const copied = textsOf(replica);
  const keys = [...own.keys.keys(), ...copied.keys.keys()]
    .filter((key) => own.keys.get(key) !== copied.keys.get(key))
    .map((key) => [key, own.keys.has(key) ? 'write' : 'deletion'] as const);
  return { keys: Object.fromEntries(keys), lock: own.lock !== copied.lock };
}

function textsOf(dataset: RedisDataset) {
  // A check warns if `stimuli` reads a field that the context never has, so the optional fields are read from a copy.
  const { data = {}, ...lock } = datasetOf({ ...dataset });
  const keys = new Map(Object.entries(data).map(([key, entry]) => [key, sortedText(entry)]));
  return { keys, lock: sortedText(lock) };
}

/** Equal values get equal texts, whatever the order of their fields. */
function sortedText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(sortedText).join()}]`;
  return `{${Object.entries(value).map(sortedText).sort().join()}}`;
}
