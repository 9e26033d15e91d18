import { alterChart, role, withEvent } from '#faultline';
import { asServer, runsLate, requireShape, shape } from '#faultline/internal';
import type { ProcessId, Received, Sent } from '#faultline';
import type { LateClosing, LateRequest, Role, ServerChart } from '#faultline/internal';
import type { AnyStateMachine, EmittedFrom, EventObject } from 'xstate';
import {
  blockedPop,
  isPopTimer,
  popTimeoutMs,
  readyPops,
  requireUnblocked,
  type BlockedPop,
} from './blocking.ts';
import { dataCommand, Keyspace, redisWords, singleCommand } from './commands.ts';
import type { RedisArgs, RedisValue, RedisWatches } from './commands.ts';
import {
  changeDatasets,
  datasetOf,
  expiriesIn,
  freeExpiryTimer,
  redisAction,
  copiesAfterExpiry,
} from './datasets.ts';
import type { RedisContext, RedisDataset, RedisExpiry } from './datasets.ts';
import { replicationStimuli, withAgingLock, withFailovers } from './failover.ts';
import type { RedisCatchUp, RedisFailover } from './failover.ts';
import {
  redisChangeTexts,
  redisCopySentences,
  redisMessageText,
  redisTimerSentences,
} from './role-texts.ts';
import { runRedisScript, type RedisScript } from './scripts.ts';
import { snapshotStimuli, withSnapshots } from './snapshots.ts';
import { afterLateClosing, lateWatchesIn, withFailed } from './watches.ts';
import { server } from '../../redis-lock/spec.ts';
import type * as lock from '../../redis-lock/spec.ts';

export type {
  CompareAndDelete,
  CompareAndExpire,
  Extended,
  Nil,
  NotExtended,
  Ok,
  Set,
  Token,
} from '../../redis-lock/spec.ts';
export type { RedisArgs, RedisValue } from './commands.ts';
export type { RedisContext } from './datasets.ts';
export type { Ack, Stale, Write } from '../../redis-lock/fencing.ts';
export type {
  Copy,
  Replicate,
  Replicated,
  TakeOver,
  Taken,
} from '../../redis-lock/options/options.ts';
export type { RedisScript, RedisScriptResult } from './scripts.ts';

/** Every request that a Redis server accepts. Declare a client's messages as `Sent<RedisRequest>`. */
export type RedisRequest =
  RedisCommand | RedisExec | RedisEval | lock.Set | lock.CompareAndDelete | lock.CompareAndExpire;

/** Every reply that a Redis server sends. Declare a client's events as `Received<RedisResponse>`. `Value` narrows a `reply`. */
export type RedisResponse<Value = RedisValue> =
  RedisReply<Value> | lock.Ok | lock.Nil | lock.Extended | lock.NotExtended;

/** A request can have a number, which its reply repeats. */
type Numbered = { readonly call?: number };

/** Client to server: execute one command. */
export type RedisCommand = Numbered & { readonly type: 'command'; readonly args: RedisArgs };

/** Client to server: `MULTI`, these commands, `EXEC`. The result is `null` if a watched key has changed. */
export type RedisExec = Numbered & {
  readonly type: 'exec';
  readonly commands: readonly RedisArgs[];
};

/** Client to server: run one of the role's `scripts`, atomically. */
export type RedisEval = Numbered & {
  readonly type: 'eval';
  readonly script: string;
  /** Lua's `KEYS`, which the script reads as `call.keys`. */
  readonly keys?: RedisArgs;
  readonly args?: RedisArgs;
};

/** The result of a command, a transaction or a script. */
export type RedisReply<Value = RedisValue> = Numbered & {
  readonly type: 'reply';
  readonly value: Value;
};

/** How a Redis server behaves in a model. */
export interface RedisOptions<Count extends number | undefined> {
  /** How many independent servers there are, as for `role`. */
  readonly count?: Count;
  /**
   * What a crash keeps. True keeps every write (`appendfsync always`), and false keeps nothing. By default, it keeps the last
   * snapshot, and so loses any suffix of the writes.
   */
  readonly persistent?: boolean;
  /** How often each server can fail over to a replica, which loses any suffix of the writes; 0 by default. */
  readonly failovers?: number;
  /** The time to live of the lock if a `set` has no `px`, in milliseconds; 30 by default. */
  readonly ttl?: number;
  /** The scripts that clients can run with `eval`, by name. */
  readonly scripts?: Readonly<Record<string, RedisScript>>;
  /** Whether each client's connection keeps its order; true by default. If false, messages travel over the protocol's network. */
  readonly ordered?: boolean;
  /** Whether a client's library sends a request again if a crash has lost its reply; true by default, as in ioredis. */
  readonly resends?: boolean;
}

const { optional, record } = shape;

const options = record({
  count: optional(shape.whole(0)),
  persistent: optional(shape.flag),
  failovers: optional(shape.whole(0)),
  ttl: optional(shape.whole(1)),
  scripts: optional(
    shape.dictionary(shape.where('a function', (one) => typeof one === 'function')),
  ),
  ordered: optional(shape.flag),
  resends: optional(shape.flag),
});

/**
 * Redis servers, as a role of your protocol. Its processes send a `command`, a transaction (`exec`) or a script (`eval`).
 * Each server also has a built-in lock with fencing tokens, for `set`, `compareAndDelete` and `compareAndExpire`.
 *
 * @throws FaultlineError `FL108` for an unknown or invalid option.
 *
 * @example
 * redis({
 *   scripts: { unlock: (call, id) => (call('GET', 'lock') === id ? call('DEL', 'lock') : 0) },
 * });
 */
export function redis<const Count extends number | undefined = undefined>(
  given: RedisOptions<Count> = {},
) {
  requireShape('redis() is called', given, options);
  const { count, persistent = true, failovers = 0, ttl = 30, scripts = {}, ordered = true } = given;
  const serve = serveAction(scripts, ordered);
  const alone = withCommands(withLifetimes(server, ttl), serve, failovers);
  const chart = failovers === 0 ? alone : withFailovers(alone, ttl, serve);
  const durable: (keyof RedisContext)[] = persistent
    ? ['key', 'fence', 'px', 'data', 'watches']
    : ['watches'];
  // Replicas are other machines, so they outlast a crash even without persistence.
  if (failovers > 0)
    durable.push('replicas', 'beforePops', ...(persistent ? ['timer' as const] : []));
  // oxlint-disable-next-line faultline/no-cast -- `alterChart` keeps a chart's type, and properties need the added keys.
  const declared = role<RedisChart, Count>(chart as unknown as RedisChart, {
    ...(count !== undefined && { count }),
    input: {},
    // Without connections, no library reports that a crash has ended a watch.
    durable: ordered ? durable : durable.filter((key) => key !== 'watches'),
    ...(failovers > 0 && {
      stimuli: ({ context }) => replicationStimuli(context),
      failures: ['failover', 'catchUp'],
    }),
  });
  return asServer(declared, {
    isOrdered: ordered,
    earlier: {
      ...(!ordered && { beforeCrashes: { durable } }),
      ...(given.ordered === undefined && { beforeConnections: {} }),
    },
    withRestarts: (own) => ({
      chart: alterChart(own.chart, { on: { connectionClosed: { actions: forgetClient } } }),
    }),
    ...(given.persistent === undefined && {
      withCrashes: (own: Role<typeof server>) => savingRole(own, ttl, failovers),
    }),
    lateRequests: {
      types: ['command', 'exec', 'eval', 'set', 'compareAndDelete', 'compareAndExpire'],
      // A late push can end a blocked pop. `serveAction` itself doesn't answer a late request.
      events: ['reply'],
    },
    connection: { ...connection, repeatsRequests: given.resends ?? true },
    // Redis stores the time at which a key expires, and tests it whenever a command uses the key.
    storesTimers: true,
    expiresOnRequest: (timer) => !isPopTimer(timer),
    requests: requestsFor(scripts),
    asymmetricRequests: {
      eval: {
        because: 'The script, from the option "scripts", treats their names differently',
        fix: 'let the script only compare and store these names, and keep them out of keys that expire',
      },
    },
    messageText: redisMessageText,
    changeTexts: redisChangeTexts,
    // Its states `absent` and `present` are only about the built-in lock.
    hidesState: true,
    sentences: failovers === 0 ? redisTimerSentences : redisCopySentences,
  });
}

/** The changes to a role that can crash, and that only keeps its last snapshot. */
function savingRole(own: Role<typeof server>, ttl: number, failovers: number): Partial<Role> {
  const saving = withSnapshots(failovers === 0 ? withAgingLock(own.chart, ttl) : own.chart);
  const starting = alterChart(saving, { context: contextFor(failovers, true) });
  const { chart, durable, stimuliOf, chooseStimuli, failures } = role<AnyStateMachine>(starting, {
    durable: ['saved', ...own.durable.filter((key) => !datasetKeys.includes(key))],
    stimuli: ({ context }) => stimuliOfCopies({ key: null, fence: 0, ...context }),
    failures: [...(own.failures ?? []), 'save'],
  });
  const traits = own.server && { ...own.server, sentences: redisCopySentences };
  return { chart, durable, stimuliOf, chooseStimuli, failures, ...(traits && { server: traits }) };
}

function stimuliOfCopies(context: RedisContext) {
  return [...replicationStimuli(context), ...snapshotStimuli(context)];
}

const datasetKeys = ['key', 'fence', 'px', 'timer', 'data'];

/** The type of the lock's server, with the context and the messages that the role adds. */
type RedisChart = ServerChart<
  typeof server,
  RedisContext,
  EmittedFrom<typeof server> | Sent<RedisReply>,
  DataRequest | RedisFailover | RedisCatchUp
>;

function requestsFor(scripts: Readonly<Record<string, RedisScript>>) {
  const scalar = shape.where('a string or a number', (one) =>
    ['string', 'number'].includes(typeof one),
  );
  const token = record({ client: scalar, attempt: optional(scalar) });
  const px = optional(shape.whole(1));
  const call = optional(shape.any);
  const ex = (seconds: unknown) =>
    `write px: ${1000 * Number(seconds)} in its place, in milliseconds.`;
  const evaluation = record({ call, keys: optional(redisWords), args: optional(redisWords) });
  const names = Object.keys(scripts);
  const withoutScripts = shape.refined(shape.any, ({ script }: RedisEval) => ({
    problem: `the script "${script}", which the role doesn't have`,
    fix: `declare it: redis({ scripts: { ${script}: (call, ...args) => … } }).`,
  }));
  return {
    command: record({ call, args: singleCommand }),
    exec: record({ call, commands: shape.list(dataCommand) }),
    eval:
      names.length === 0
        ? withoutScripts
        : shape.tagged('script', Object.fromEntries(names.map((name) => [name, evaluation]))),
    set: record({ token, px }, { ex }),
    compareAndDelete: record({ token }),
    compareAndExpire: record({ token, px }, { ex }),
  };
}

/** A server whose clients choose the time to live of the lock. */
function withLifetimes(chart: typeof server, ttl: number): typeof server {
  const notePx = redisAction<lock.Set | lock.CompareAndExpire>(({ context, event, enqueue }) => {
    const px = event.px ?? (event.type === 'compareAndExpire' ? context.px : undefined);
    if (px !== context.px) enqueue.assign({ px });
  });
  const timed = chart.provide({
    delays: { ttl: ({ context }: { readonly context: RedisContext }) => context.px ?? ttl },
  });
  return alterChart(timed, {
    states: {
      absent: {
        entry: redisAction(({ context, enqueue }) => {
          if (context.px !== undefined) enqueue.assign({ px: undefined });
        }),
        on: {
          set: { target: 'present', actions: [notePx, withEvent('setKey'), withEvent('answerOk')] },
        },
      },
      present: {
        on: {
          compareAndExpire: [
            {
              guard: withEvent('ownsKey'),
              target: 'present',
              reenter: true,
              actions: [notePx, withEvent('answerExtended')],
            },
            { actions: withEvent('answerNotExtended') },
          ],
        },
      },
    },
  });
}

type DataRequest = Received<RedisCommand | RedisExec | RedisEval>;
type KeyExpired = RedisExpiry & { readonly type: 'keyExpired' };
type PopTimedOut = { readonly type: 'popTimedOut'; readonly timer: string };

type Closing = Received<EventObject> & LateClosing;

/** A watch and a blocked pop end with their connection. */
const forgetClient = redisAction<Closing>(({ context, event, enqueue }) => {
  const { from, lateConnections } = event;
  const { watches = {}, blocked = [] } = context;
  const { [from]: watched, ...others } = watches;
  if (watched !== undefined) enqueue.assign({ watches: others });
  if (lateConnections) enqueue.assign(afterLateClosing(context, from, lateConnections));
  const pop = blocked.find((one) => one.from === from);
  if (pop === undefined) return;
  enqueue.assign({ blocked: blocked.filter((other) => other !== pop) });
  if (pop.timer !== undefined) enqueue.cancel(pop.timer);
});

/**
 * A crash ends all watches and blocked pops. A library may send a blocked pop again. It can't restore a watch, but it may
 * refuse the next transaction, as node-redis does. ioredis sends that transaction without its guard.
 */
const connection = {
  keys: ['watches'],
  resends: ({ watches = {}, blocked = [] }: RedisContext) => [
    ...Object.keys(watches).map((from) => ({ type: 'restoreWatches', from })),
    ...blocked.map(({ timer: _timer, ...pop }) => ({ type: 'command', ...pop })),
  ],
  withRestoring: (chart: AnyStateMachine) =>
    alterChart(chart, { on: { restoreWatches: { actions: noteLostWatch } } }),
};

const noteLostWatch = redisAction<Received<EventObject>>(({ context, event, enqueue }) => {
  enqueue.assign({ watches: { ...context.watches, [event.from]: [] } });
});

/** The context of a server that starts or restarts. */
function contextFor(failovers: number, hasSnapshots: boolean) {
  return ({ input }: { readonly input: { readonly recovered?: Partial<RedisContext> } }) => {
    const { recovered = {} } = input;
    // Only `faultline run` and older traces recover watches. A transaction that relies on one fails.
    const watches = recovered.watches && { watches: withFailed(recovered.watches, () => true) };
    const empty = { key: null, fence: 0 };
    const replicas = Array.from({ length: failovers }, () => datasetOf(empty));
    return {
      ...empty,
      ...(failovers > 0 && { replicas, beforePops: [] }),
      ...(hasSnapshots && { saved: datasetOf(empty), ...recovered.saved }),
      ...recovered,
      ...watches,
    };
  };
}

/** A server that also executes commands on any keys. */
function withCommands(chart: typeof server, serve: unknown, failovers: number): typeof server {
  const timeOut = redisAction<PopTimedOut>(({ context: { blocked = [] }, event, enqueue }) => {
    for (const pop of blocked) if (pop.timer === event.timer) enqueue.emit(replyTo(pop, null));
    enqueue.assign({ blocked: blocked.filter(({ timer }) => timer !== event.timer) });
  });
  return alterChart(chart, {
    context: contextFor(failovers, false),
    entry: redisAction((step) => changeDatasets(step, {}, [...expiriesIn(step.context).keys()])),
    on: {
      command: { actions: serve },
      exec: { actions: serve },
      eval: { actions: serve },
      keyExpired: { actions: serve },
      popTimedOut: { actions: timeOut },
    },
  });
}

/** The action that executes a request, an expiry or the end of a failover, and then serves the blocked clients. */
function serveAction(scripts: Readonly<Record<string, RedisScript>>, isOrdered: boolean) {
  return redisAction<DataRequest | KeyExpired | RedisFailover>(({ context, event, enqueue }) => {
    const keys = new Keyspace(context.data ?? {}, (key) => freeExpiryTimer(context, key));
    let { watches = {}, blocked = [] } = context;
    let { lateWatches } = context;
    let expired: Partial<RedisContext> = {};
    const replies: ReturnType<typeof replyTo>[] = [];
    if (event.type === 'keyExpired') {
      keys.deleteByTimer(event.timer);
      expired = copiesAfterExpiry(context, event.timer);
    } else if (isOrdered && isLateRequest(event)) {
      lateWatches = runLate(event, keys, scripts, lateWatches);
    } else if (event.type !== 'failover') {
      if (isOrdered) requireUnblocked(blocked, event.from);
      const value = resultOf(event, keys, watches, scripts);
      if (value === null && isBlockingPop(event)) {
        block({ enqueue }, blockedPop(event, blocked), blocked);
      } else replies.push(replyTo(event, value));
      watches = watchesAfter(event, watches);
    }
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
    for (const reply of replies) enqueue.emit(reply);
  });
}

/**
 * Executes a late request, and returns the watches of closed connections after it. A late pop needn't block, because it can
 * also run later.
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

function isLateRequest(
  event: DataRequest | RedisFailover,
): event is DataRequest & { readonly fromEarlierLife: ProcessId } {
  return runsLate(event);
}

/** Lets a client wait behind the others, until its timeout. */
function block(
  { enqueue }: Pick<Parameters<typeof changeDatasets>[0], 'enqueue'>,
  pop: BlockedPop,
  blocked: readonly BlockedPop[],
): void {
  enqueue.assign({ blocked: [...blocked, pop] });
  const { timer } = pop;
  if (timer !== undefined)
    enqueue.raise({ type: 'popTimedOut', timer }, { id: timer, delay: popTimeoutMs(pop) });
}

function isBlockingPop(
  request: DataRequest,
): request is DataRequest & { readonly type: 'command' } {
  return request.type === 'command' && /^B[LR]POP$/.test(nameIn(request));
}

function replyTo({ from: to, call }: Pick<BlockedPop, 'from' | 'call'>, value: RedisValue) {
  return { type: 'reply', to, ...(call !== undefined && { call }), value };
}

function resultOf(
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

function watchesAfter(request: DataRequest, watches: RedisWatches): RedisWatches {
  const { [request.from]: _own, ...others } = watches;
  if (request.type !== 'command') return request.type === 'exec' ? others : watches;
  if (nameIn(request) === 'UNWATCH') return others;
  const own = Object.hasOwn(watches, request.from) ? watches[request.from] : [];
  if (nameIn(request) !== 'WATCH' || own === null) return watches;
  const keys = [...(own ?? []), ...request.args.slice(1).map(String)];
  return { ...others, [request.from]: keys.filter((key, at) => keys.indexOf(key) === at) };
}
