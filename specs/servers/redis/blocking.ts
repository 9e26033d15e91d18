import { alterChart, FaultlineError, type ProcessId } from '#faultline';
import type { Role } from '#faultline/internal';
import type { Keyspace, RedisArgs } from './commands.ts';
import { redisAction, withMoreFailures, type RedisContext, type RedisStep } from './datasets.ts';

/** A `BLPOP` or `BRPOP` that waits for a value. */
export interface BlockedPop {
  readonly call?: number;
  readonly from: ProcessId;
  readonly args: RedisArgs;
  /** The id of its timer, unless it waits without a limit. */
  readonly timer?: string;
}

/**
 * Redis would hold the request back on the same connection, and execute it on another. The role
 * can't tell which is meant.
 */
export function requireUnblocked(blocked: readonly BlockedPop[], client: ProcessId): void {
  const pop = blocked.find(({ from }) => from === client);
  if (pop === undefined) return;
  throw new FaultlineError(
    'FL203',
    `${pop.from} sends Redis a request while its "${pop.args.join(' ')}" is blocked, which is not supported on one connection.`,
    "wait for the reply first. If the client uses another connection, give redis() the option ordered: 'pool'.",
  );
}

/** A request as it waits behind the others. */
export function blockedPop(request: BlockedPop, others: readonly BlockedPop[]): BlockedPop {
  const { from, args, call } = request;
  const pop = { from, args, ...(call !== undefined && { call }) };
  if (popTimeoutMs(request) === 0) return pop;
  // The lowest free number keeps the states finite, and the names of symmetric clients out of the
  // timers.
  let number = 1;
  while (others.some(({ timer }) => timer === `blocked ${number}`)) number += 1;
  return { ...pop, timer: `blocked ${number}` };
}

/** The timeout of a blocking command in milliseconds; 0 for no limit. */
export function popTimeoutMs({ args }: BlockedPop): number {
  return Math.round(1000 * Number(args.at(-1)));
}

/**
 * The blocked commands that Redis executes again after a whole request: list by list, and first
 * come, first served. The caller executes each before it takes the next. A command pops from the
 * first of its own keys that has a value, which may be another list than the one that woke it.
 * Before version 7.2, Redis popped from the list that woke it.
 *
 * Source: Redis 2025, "BLPOP", "What key is served first? What client? What element?";
 * redis/redis#11012.
 */
export function* readyPops(keys: Keyspace, blocked: readonly BlockedPop[]): Iterable<BlockedPop> {
  const waiting = new Set(blocked);
  for (const key of keys.newLists) {
    for (const pop of waiting) {
      if (!keys.holdsList(key) || !pop.args.slice(1, -1).map(String).includes(key)) continue;
      waiting.delete(pop);
      yield pop;
    }
  }
}

/** Redis notices that the socket of a blocked client has closed. */
export interface RedisHangUp {
  readonly type: 'hangUp';
  readonly client: ProcessId;
}

/**
 * The changes to a role whose clients can crash. If only a client's process dies, Redis soon ends
 * its pop. If its machine dies, Redis goes on to pop a value for it. So `hangUp` need never occur.
 */
export function hangingUpRole(own: Role): Partial<Role> {
  const chart = alterChart(own.chart, { on: { hangUp: { actions: hangUp } } });
  return {
    ...withMoreFailures({ ...own, chart }, 'hangUp', hangUpsIn),
    ...(own.server && { server: { ...own.server, deadClientStimulus: 'hangUp' } }),
  };
}

function hangUpsIn({ blocked = [] }: Partial<RedisContext>): readonly RedisHangUp[] {
  const clients = new Set(blocked.map(({ from }) => from));
  return [...clients].map((client) => ({ type: 'hangUp', client }));
}

const hangUp = redisAction<RedisHangUp>((step) => endPops(step, step.event.client));

/** Ends the blocked pops of a client, without replies. */
export function endPops(
  { context: { blocked = [] }, enqueue }: RedisStep,
  client: ProcessId,
): void {
  const ended = blocked.filter(({ from }) => from === client);
  if (ended.length === 0) return;
  for (const { timer } of ended) if (timer !== undefined) enqueue.cancel(timer);
  enqueue.assign({ blocked: blocked.filter((pop) => !ended.includes(pop)) });
}
