import { role, type ProcessId } from '#faultline';
import type { Role } from '#faultline/internal';
import {
  enqueueActions,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type { BlockedPop } from './blocking.ts';
import { keyTimer, type RedisEntry, type RedisWatches } from './commands.ts';
import type { OldPrimary } from './old-primary.ts';
import type { BrokenConnection } from './reconnects.ts';
import { withFailed } from './watches.ts';
import type { Stored } from '../../redis-lock/spec.ts';

/** The data that a Redis server copies to its replicas: the built-in lock and the keys. */
export interface RedisDataset extends Stored {
  /** The time to live of the lock, if its client has chosen one. */
  readonly px?: number | undefined;
  /** The id of the lock's timer. Only a server with replicas or snapshots has one. */
  readonly timer?: string | undefined;
  /** The keys that commands have written. */
  readonly data?: Readonly<Record<string, RedisEntry>>;
}

/** The context of a Redis server. The optional fields are missing until they are used. */
export interface RedisContext extends RedisDataset {
  readonly watches?: RedisWatches;
  /**
   * The watches of closed connections whose transactions are still in flight, by `lateConnection`.
   */
  readonly lateWatches?: readonly RedisWatches[];
  /**
   * The last snapshot. Only a server that can crash, and that has the default persistence, takes
   * snapshots.
   */
  readonly saved?: RedisDataset;
  /** The clients that wait in `BLPOP` or `BRPOP`, in the order of their arrival. */
  readonly blocked?: readonly BlockedPop[];
  /**
   * One replica for each remaining failover, in the order of their promotion. None is ahead of an
   * earlier one.
   */
  readonly replicas?: readonly RedisDataset[];
  /**
   * The data before each pop that the last request has unblocked, oldest first. Each pop is a write
   * of its own, so a replica can have the push without the pop.
   */
  readonly beforePops?: readonly RedisDataset[];
  /** The server that the last failover has replaced, if it still serves some clients. */
  readonly oldPrimary?: OldPrimary;
  /** The connections that a failover breaks while they have requests without a reply. */
  readonly unanswered?: readonly BrokenConnection[];
  /** During the outage of a failover, the clients that have found the new primary. */
  readonly reconnected?: Readonly<Record<ProcessId, true>> | undefined;
  /**
   * The failure that hits the next request. A stimulus can't name its client, because a server
   * doesn't know its clients.
   */
  readonly nextFailure?: 'disconnect' | 'useOldPrimary' | undefined;
}

/** A time to live is over. */
export interface RedisExpiry {
  readonly type: 'keyExpired' | 'lockExpired';
  readonly timer: string;
}

type Collect<Event extends EventObject> = Parameters<
  typeof enqueueActions<
    RedisContext,
    Event,
    undefined,
    AnyEventObject,
    never,
    never,
    never,
    never,
    AnyEventObject
  >
>[0];

/** The part of an action's arguments that changes the server. */
export type RedisStep = Pick<Parameters<Collect<EventObject>>[0], 'context' | 'enqueue'>;

/**
 * An action that the role adds. It has more data and events than the types of the lock's server
 * know.
 */
export function redisAction<Event extends EventObject = EventObject>(collect: Collect<Event>) {
  return enqueueActions(collect);
}

/** The changes to a role that also has the failures `type`, which depend on its context. */
export function withMoreFailures(
  own: Role,
  type: string,
  failuresIn: (context: Partial<RedisContext>) => readonly EventObject[],
): Partial<Role> {
  const { chart, stimuliOf, chooseStimuli } = role<AnyStateMachine>(own.chart, {
    // A check warns if `stimuli` reads a field that the context never has, so the optional fields
    // are read from a copy.
    stimuli: (process) => [...own.stimuliOf(process), ...failuresIn({ ...process.context })],
  });
  return { chart, stimuliOf, chooseStimuli, failures: [...(own.failures ?? []), type] };
}

/**
 * Changes the context, and keeps one timer running for each time to live that the server or a
 * replica has.
 *
 * Redis stores the time at which a key expires, but a chart can't read how long a timer has left.
 * So the timer of a deleted or extended key keeps running while a failover or a crash can bring the
 * key back.
 *
 * @param restarted - The timers that start again even if they are running.
 */
export function changeDatasets(
  { context, enqueue }: RedisStep,
  changes: Partial<RedisContext>,
  restarted: readonly string[] = [],
): void {
  const was = expiriesIn(context);
  const is = expiriesIn({ ...context, ...changes });
  enqueue.assign(changes);
  for (const timer of was.keys()) if (!is.has(timer)) enqueue.cancel(timer);
  for (const timer of restarted) {
    const expiry = is.get(timer);
    if (expiry === undefined) continue;
    enqueue.cancel(timer);
    enqueue.raise({ type: expiry.type, timer }, { id: timer, delay: expiry.px });
  }
}

/** Every time to live of a server and its replicas, by the id of its timer. */
export function expiriesIn(context: RedisContext) {
  const expiries = new Map<string, { readonly type: RedisExpiry['type']; readonly px: number }>();
  for (const { timer, px, data = {} } of [context, ...copiesIn(context)]) {
    if (timer !== undefined && px !== undefined) expiries.set(timer, { type: 'lockExpired', px });
    for (const [key, entry] of Object.entries(data)) {
      const id = keyTimer(key, entry);
      if (id !== undefined && entry.px !== undefined)
        expiries.set(id, { type: 'keyExpired', px: entry.px });
    }
  }
  return expiries;
}

/** The earlier data that a failover or a crash can bring back, and the data of an old primary. */
function copiesIn({
  replicas = [],
  beforePops = [],
  saved,
  oldPrimary,
}: RedisContext): readonly RedisDataset[] {
  return [
    ...replicas,
    ...beforePops,
    ...(saved ? [saved] : []),
    ...(oldPrimary ? [oldPrimary.dataset] : []),
  ];
}

/**
 * The first of `ttl key`, `ttl2 key`, … that no copy of the data uses. The timers of the built-in
 * lock have no key.
 */
export function freeExpiryTimer(context: RedisContext, key?: string) {
  const taken = expiriesIn({ key: null, fence: 0, replicas: copiesIn(context) });
  for (let number = 1; ; number += 1) {
    const timer = `ttl${number === 1 ? '' : number}${key === undefined ? '' : ` ${key}`}`;
    if (!taken.has(timer)) return timer;
  }
}

/** The copies of the data after a timer has fired. A key expires everywhere at the same time. */
export function copiesAfterExpiry(
  { replicas, beforePops = [], saved, oldPrimary }: RedisContext,
  timer: string,
): Partial<RedisContext> {
  const expire = ({ data = {}, ...lock }: RedisDataset): RedisDataset => ({
    ...(lock.timer === timer ? { key: null, fence: lock.fence } : lock),
    data: Object.fromEntries(
      Object.entries(data).filter(([key, entry]) => keyTimer(key, entry) !== timer),
    ),
  });
  return {
    ...(replicas && { replicas: replicas.map(expire), beforePops: beforePops.map(expire) }),
    ...(saved && { saved: expire(saved) }),
    ...(oldPrimary && {
      oldPrimary: {
        ...oldPrimary,
        dataset: expire(oldPrimary.dataset),
        watches: withFailed(
          oldPrimary.watches,
          (key) => keyTimer(key, oldPrimary.dataset.data?.[key]) === timer,
        ),
      },
    }),
  };
}

/** The part of a context that a replica gets. */
export function datasetOf({ key, fence, px, timer, data = {} }: RedisContext): RedisDataset {
  return { key, fence, ...(key !== null && { px, timer }), data };
}
