import { alterChart, type Received } from '#faultline';
import { runsLate } from '#faultline/internal';
import type { AnyStateMachine } from 'xstate';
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
import {
  hasLeft,
  keepOldPrimary,
  leaveOldPrimary,
  serveAtOldPrimary,
  type RedisUseOldPrimary,
} from './old-primary.ts';
import {
  breakConnections,
  disconnectStimuli,
  hasUnanswered,
  isCutOff,
  sendToPrimary,
  withReconnects,
  type RedisDisconnect,
} from './reconnects.ts';
import type { RedisRequest } from './role.ts';
import type { RedisScript } from './scripts.ts';
import type { server } from '../../redis-lock/spec.ts';

/**
 * The next `count` replicas receive all writes so far, except the last `popsBehind` pops of
 * unblocked clients.
 */
export interface RedisCatchUp {
  readonly type: 'catchUp';
  readonly count: number;
  readonly popsBehind: number;
}

/**
 * The next replica replaces the server. `keys` and `lock` only tell the reader of a trace which
 * writes are lost.
 */
export interface RedisFailover {
  readonly type: 'failover';
  readonly keys: Readonly<Record<string, 'write' | 'deletion'>>;
  readonly lock: boolean;
  /**
   * Whether the next `exec` of a watching client runs unguarded, as with ioredis. Otherwise it
   * fails, as with node-redis.
   */
  readonly endsWatches?: boolean;
  /** Whether the old primary keeps running. The watches stay there, so the new primary has none. */
  readonly keepsOldPrimary?: boolean;
}

interface FailoverOptions {
  readonly ttl: number;
  readonly scripts: Readonly<Record<string, RedisScript>>;
  readonly resends: boolean;
}

/**
 * A server that a replica can replace. A replica has the data of some earlier moment, so a failover
 * loses any suffix of the writes. Unlike a list of all writes, these copies keep the number of
 * states finite.
 *
 * Source: Redis 2025, "Redis replication".
 * Left out: `WAIT`. In a timed model, `outages.ts` adds the time that a failover takes.
 *
 * @param serve - The action that handles watches and blocked clients after a failover.
 */
export function withFailovers(chart: typeof server, serve: unknown, options: FailoverOptions) {
  const replicated = alterChart(withReconnects(withAgingLock(chart, options.ttl)), {
    on: {
      catchUp: { actions: catchUp },
      failover: [
        // Leaving the state `present` releases the lock's timer, so the old primary takes its copy
        // in a transition of its own.
        { guard: keepsOldPrimary, actions: keepOldPrimary },
        {
          target: '.starting',
          actions: [promoteReplica, breakConnections(options.resends), 'startOutage', serve],
        },
      ],
      useOldPrimary: {
        actions: redisAction(({ enqueue }) => enqueue.assign({ nextFailure: 'useOldPrimary' })),
      },
    },
  });
  const instant = replicated.provide({ actions: { startOutage: redisAction(() => undefined) } });
  return withRouting(instant, options);
}

/** A server whose failovers only lose writes, for the links of earlier versions. */
export function withPlainFailovers(chart: typeof server): typeof server {
  const isPlain = ({ event }: { readonly event: RedisFailover }) =>
    (event.endsWatches ?? event.keepsOldPrimary) === undefined;
  return alterChart(chart, {
    on: { disconnect: { guard: () => false }, failover: { 0: undefined, 1: { guard: isPlain } } },
  });
}

function keepsOldPrimary({ event }: { readonly event: RedisFailover }): boolean {
  return event.keepsOldPrimary === true;
}

/**
 * A server that first decides whether a request goes to the old primary or over a broken
 * connection.
 */
function withRouting(chart: AnyStateMachine, options: FailoverOptions): AnyStateMachine {
  const route = redisAction<Received<RedisRequest>>((step) => {
    const { context, event, enqueue } = step;
    const isStale = context.nextFailure === 'useOldPrimary';
    if (isStale) enqueue.assign({ nextFailure: undefined });
    if (isStale && serveAtOldPrimary(step, event, options)) return;
    leaveOldPrimary(step, event.from);
    sendToPrimary(step, event.from, [event]);
  });
  const routed = (types: readonly string[], on: object = {}) => {
    const own = new Map<string, unknown>(Object.entries(on));
    const first = { guard: needsRouting, actions: route };
    return Object.fromEntries(types.map((type) => [type, [first, own.get(type) ?? []].flat()]));
  };
  const { on, states } = chart.config;
  const lockTypes = ['set', 'compareAndDelete', 'compareAndExpire'];
  return alterChart(chart, {
    on: routed(['command', 'exec', 'eval'], on),
    states: {
      absent: { on: routed(lockTypes, states?.absent?.on) },
      present: { on: routed(lockTypes, states?.present?.on) },
    },
  });
}

function needsRouting(step: {
  readonly context: RedisContext;
  readonly event: Received<RedisRequest>;
}): boolean {
  const { context, event } = step;
  if (
    context.nextFailure === undefined &&
    !hasUnanswered(context, event.from) &&
    !isCutOff(context, event.from) &&
    hasLeft(context, event.from)
  )
    return false;
  return !('isRouted' in event) && !runsLate(event);
}

/**
 * A server whose lock keeps aging in the copies of its data. A timer of `after` would end with its
 * state.
 */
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

/** The failures before, in and after a failover that are possible now. */
export function failoverStimuli(
  given: RedisContext,
  splitBrain: boolean,
): readonly (RedisFailover | RedisCatchUp | RedisDisconnect | RedisUseOldPrimary)[] {
  // A check warns if `stimuli` reads a field that the context never has, so the optional fields are
  // read from a copy.
  const context = { ...given };
  const mayStray = context.oldPrimary !== undefined && context.nextFailure === undefined;
  return [
    ...replicationStimuli(context, splitBrain),
    ...disconnectStimuli(context),
    ...(mayStray ? [{ type: 'useOldPrimary' } as const] : []),
  ];
}

/** Each kind of failover, and each way to catch up that changes a replica. */
function replicationStimuli(
  context: RedisContext,
  splitBrain: boolean,
): readonly (RedisFailover | RedisCatchUp)[] {
  const { replicas = [], beforePops = [], watches = {} } = context;
  if (replicas[0] === undefined) return [];
  const catchUps = [context, ...beforePops.toReversed()].flatMap((dataset, popsBehind) =>
    replicas.flatMap((replica, index): RedisCatchUp[] =>
      differs(dataset, replica) ? [{ type: 'catchUp', count: index + 1, popsBehind }] : [],
    ),
  );
  const failover = { type: 'failover', ...lostWrites(context, replicas[0]) } as const;
  return [
    failover,
    ...(Object.keys(watches).length > 0 ? [{ ...failover, endsWatches: true }] : []),
    ...(splitBrain ? [{ ...failover, keepsOldPrimary: true }] : []),
    ...catchUps,
  ];
}

/** Whether a copy of the data lacks a write. */
export function differs(dataset: RedisDataset, copy: RedisDataset): boolean {
  const { keys, lock } = lostWrites(dataset, copy);
  return lock || Object.keys(keys).length > 0;
}

function lostWrites(
  primary: RedisDataset,
  replica: RedisDataset,
): Pick<RedisFailover, 'keys' | 'lock'> {
  const own = textsOf(primary);
  const copied = textsOf(replica);
  const keys = [...own.keys.keys(), ...copied.keys.keys()]
    .filter((key) => own.keys.get(key) !== copied.keys.get(key))
    .map((key) => [key, own.keys.has(key) ? 'write' : 'deletion'] as const);
  return { keys: Object.fromEntries(keys), lock: own.lock !== copied.lock };
}

function textsOf(dataset: RedisDataset) {
  // A check warns if `stimuli` reads a field that the context never has, so the optional fields are
  // read from a copy.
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
