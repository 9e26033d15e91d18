import { alterChart, role, withEvent } from '#faultline';
import { asServer, requireShape, shape } from '#faultline/internal';
import type { Received, Sent } from '#faultline';
import type { LateClosing, Role, ServerChart } from '#faultline/internal';
import type { AnyStateMachine, EmittedFrom, EventObject } from 'xstate';
import { endPops, hangingUpRole } from './blocking.ts';
import { dataCommand, redisWords, singleCommand } from './commands.ts';
import type { RedisArgs, RedisValue } from './commands.ts';
import { changeDatasets, datasetOf, expiriesIn, redisAction } from './datasets.ts';
import type { RedisContext } from './datasets.ts';
import { failoverStimuli, withAgingLock, withFailovers, withPlainFailovers } from './failover.ts';
import type { RedisCatchUp, RedisFailover } from './failover.ts';
import { forgetAtOldPrimary, type RedisUseOldPrimary } from './old-primary.ts';
import { outageRole } from './outages.ts';
import {
  disconnectedIn,
  forgetUnanswered,
  isDisconnected,
  type RedisDisconnect,
} from './reconnects.ts';
import {
  redisChangeTexts,
  redisCopySentences,
  redisMessageText,
  redisTimerSentences,
} from './role-texts.ts';
import type { RedisScript } from './scripts.ts';
import { replyTo, serveAction, type DataRequest } from './serving.ts';
import { snapshotStimuli, withSnapshots } from './snapshots.ts';
import { afterLateClosing, withFailed } from './watches.ts';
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

/**
 * Every request that a Redis server accepts. Declare a client's messages as `Sent<RedisRequest>`.
 */
export type RedisRequest =
  RedisCommand | RedisExec | RedisEval | lock.Set | lock.CompareAndDelete | lock.CompareAndExpire;

/**
 * Every reply that a Redis server sends. Declare a client's events as `Received<RedisResponse>`.
 * `Value` narrows a `reply`.
 */
export type RedisResponse<Value = RedisValue> =
  RedisReply<Value> | lock.Ok | lock.Nil | lock.Extended | lock.NotExtended;

/** A request can have a number, which its reply repeats. */
type Numbered = { readonly call?: number };

/** Client to server: execute one command. */
export type RedisCommand = Numbered & { readonly type: 'command'; readonly args: RedisArgs };

/**
 * Client to server: `MULTI`, these commands, `EXEC`. The result is `null` if a watched key has
 * changed.
 */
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
   * What a crash keeps. True keeps every write (`appendfsync always`), and false keeps nothing. By
   * default, it keeps the last snapshot, and so loses any suffix of the writes.
   */
  readonly persistent?: boolean;
  /**
   * How often each server can fail over to a replica, which loses any suffix of the writes and
   * breaks the connections; 0 by default.
   */
  readonly failovers?: number;
  /**
   * Whether the old primary can still serve some clients after a failover; true by default. False
   * assumes that it has stopped.
   */
  readonly splitBrain?: boolean;
  /** The time to live of the lock if a `set` has no `px`, in milliseconds; 30 by default. */
  readonly ttl?: number;
  /** The scripts that clients can run with `eval`, by name. */
  readonly scripts?: Readonly<Record<string, RedisScript>>;
  /**
   * Whether each client has one connection, which keeps its order; true by default. With `'pool'`,
   * its concurrent requests can overtake each other. False assumes that no connection breaks in a
   * crash, and messages travel over the protocol's network.
   */
  readonly ordered?: boolean | 'pool';
  /**
   * Whether a client's library sends a request again if a crash or a failover has lost its reply;
   * true by default, as in ioredis.
   */
  readonly resends?: boolean;
}

const { optional, record } = shape;

const options = record({
  count: optional(shape.whole(0)),
  persistent: optional(shape.flag),
  failovers: optional(shape.whole(0)),
  splitBrain: optional(shape.flag),
  ttl: optional(shape.whole(1)),
  scripts: optional(
    shape.dictionary(shape.where('a function', (one) => typeof one === 'function')),
  ),
  ordered: optional(shape.oneOf(true, false, 'pool')),
  resends: optional(shape.flag),
});

/**
 * Redis servers, as a role of your protocol. Its processes send a `command`, a transaction (`exec`)
 * or a script (`eval`). Each server also has a built-in lock with fencing tokens, for `set`,
 * `compareAndDelete` and `compareAndExpire`.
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
  const { splitBrain = true, resends = true } = given;
  const serve = serveAction(scripts, ordered);
  const alone = withCommands(withLifetimes(server, ttl), serve, failovers);
  const chart = failovers === 0 ? alone : withFailovers(alone, serve, { ttl, scripts, resends });
  const durable = durableKeys(persistent, failovers);
  // oxlint-disable-next-line faultline/no-cast -- `alterChart` keeps a chart's type, and properties need the added keys.
  const declared = role<RedisChart, Count>(chart as unknown as RedisChart, {
    ...(count !== undefined && { count }),
    input: {},
    // Without connections, no library reports that a crash has ended a watch.
    durable: ordered ? durable : durable.filter((key) => key !== 'watches'),
    ...(failovers > 0 && {
      stimuli: ({ context }) => failoverStimuli(context, splitBrain),
      failures: ['failover', 'catchUp', 'disconnect', 'useOldPrimary'],
    }),
  });
  return asServer(declared, {
    isOrdered: ordered !== false,
    ...(ordered === 'pool' && { overtakes: () => true }),
    earlier: {
      ...(!ordered && { beforeCrashes: { durable } }),
      ...(given.ordered === undefined && { beforeConnections: {} }),
    },
    ...(failovers > 0 && {
      recoveryTimers: ['promotion', 'reconnect *'],
      chartBeforeLag: withPlainFailovers,
      withOutages: outageRole,
      ...(!resends && { unansweredIn: disconnectedIn }),
    }),
    withDeadClients: hangingUpRole,
    withRestarts: (own) => ({
      chart: alterChart(own.chart, {
        on: {
          connectionClosed: {
            actions: [
              forgetClient,
              ...(failovers > 0 ? [forgetUnanswered, forgetAtOldPrimary] : []),
            ],
          },
        },
      }),
    }),
    ...(given.persistent === undefined && {
      withCrashes: (own: Role<typeof server>) => savingRole(own, ttl, failovers, splitBrain),
    }),
    lateRequests: {
      types: ['command', 'exec', 'eval', 'set', 'compareAndDelete', 'compareAndExpire'],
      // A late push can end a blocked pop. `serveAction` itself doesn't answer a late request.
      events: ['reply'],
    },
    connection: { ...connection, repeatsRequests: resends },
    // Redis stores the time at which a key expires, and tests it whenever a command uses the key.
    storesTimers: true,
    expiresOnRequest: (timer) => timer.startsWith('ttl'),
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

function durableKeys(persistent: boolean, failovers: number): (keyof RedisContext)[] {
  const durable: (keyof RedisContext)[] = persistent
    ? ['key', 'fence', 'px', 'data', 'watches']
    : ['watches'];
  // Replicas are other machines, so they outlast a crash even without persistence.
  if (failovers > 0)
    durable.push(
      'replicas',
      'beforePops',
      'oldPrimary',
      'unanswered',
      ...(persistent ? ['timer' as const] : []),
    );
  return durable;
}

/** The changes to a role that can crash, and that only keeps its last snapshot. */
function savingRole(
  own: Role<typeof server>,
  ttl: number,
  failovers: number,
  splitBrain: boolean,
): Partial<Role> {
  const saving = withSnapshots(failovers === 0 ? withAgingLock(own.chart, ttl) : own.chart);
  const starting = alterChart(saving, { context: contextFor(failovers, true) });
  const { chart, durable, stimuliOf, chooseStimuli, failures } = role<AnyStateMachine>(starting, {
    durable: ['saved', ...own.durable.filter((key) => !datasetKeys.includes(key))],
    stimuli: ({ context }) => stimuliOfCopies({ key: null, fence: 0, ...context }, splitBrain),
    failures: [...(own.failures ?? []), 'save'],
  });
  const traits = own.server && { ...own.server, sentences: redisCopySentences };
  return { chart, durable, stimuliOf, chooseStimuli, failures, ...(traits && { server: traits }) };
}

function stimuliOfCopies(context: RedisContext, splitBrain: boolean) {
  return [...failoverStimuli(context, splitBrain), ...snapshotStimuli(context)];
}

const datasetKeys = ['key', 'fence', 'px', 'timer', 'data'];

/** The type of the lock's server, with the context and the messages that the role adds. */
type RedisChart = ServerChart<
  typeof server,
  RedisContext,
  EmittedFrom<typeof server> | Sent<RedisReply>,
  DataRequest | RedisFailover | RedisCatchUp | RedisDisconnect | RedisUseOldPrimary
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

type PopTimedOut = { readonly type: 'popTimedOut'; readonly timer: string };

type Closing = Received<EventObject> & LateClosing;

/** A watch and a blocked pop end with their connection. */
const forgetClient = redisAction<Closing>(({ context, event, enqueue }) => {
  const { from, lateConnections } = event;
  const { watches = {} } = context;
  const { [from]: watched, ...others } = watches;
  if (watched !== undefined) enqueue.assign({ watches: others });
  if (lateConnections) enqueue.assign(afterLateClosing(context, from, lateConnections));
  endPops({ context, enqueue }, from);
});

/**
 * A crash ends all watches and blocked pops. A library may send a blocked pop again. It can't
 * restore a watch, but it may refuse the next transaction, as node-redis does. ioredis sends that
 * transaction without its guard.
 */
const connection = {
  keys: ['watches'],
  resends: ({ watches = {}, blocked = [], unanswered = [] }: RedisContext) => [
    ...Object.keys(watches).map((from) => ({ type: 'restoreWatches', from })),
    ...blocked
      .filter(({ from }) => !isDisconnected({ unanswered }, from))
      .map(({ timer: _timer, ...pop }) => ({ type: 'command', ...pop })),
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
    // Only `faultline run` and older traces recover watches. A transaction that relies on one
    // fails.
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
  const timeOut = redisAction<PopTimedOut>(({ context, event, enqueue }) => {
    const { blocked = [] } = context;
    const pop = blocked.find(({ timer }) => timer === event.timer);
    if (pop !== undefined && !isDisconnected(context, pop.from)) enqueue.emit(replyTo(pop, null));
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
