import { role } from '#faultline';
import { asServer, requireShape, shape } from '#faultline/internal';
import type { ProcessId, Sent } from '#faultline';
import type { Fixed, Role, ServerChart } from '#faultline/internal';
import { treeChangeTexts, zooKeeperCommand } from './commands.ts';
import type * as api from './messages.ts';
import { endingConnection } from './crashes.ts';
import { laggingRole } from './lag.ts';
import { writeTypes } from './proposals.ts';
import { withRestartingClients } from './restarts.ts';
import {
  droppingChildWatches,
  earlierService,
  rememberingService,
  service,
  type ServiceInput,
} from './service.ts';
import { directoryText, isSame, parsePath, type Tree, type Znode } from './tree.ts';

/** What a ZooKeeper ensemble contains in a model. */
export interface EnsembleOptions<Value = string> {
  /** The processes that have a session at the start. The first one has session 1. */
  readonly clients: readonly ProcessId[];
  /**
   * The nodes at the start; none by default. A node without other fields is persistent and has
   * empty data.
   */
  readonly nodes?: readonly (Pick<Znode, 'path'> & Partial<Znode<Value>>)[];
  /**
   * The directories at the start, besides the root and those of `nodes`. They are nodes, so clients
   * can create and delete directories. By default, every directory always exists.
   */
  readonly directories?: readonly string[];
  /** Whether nodes have versions, which replies show and writes can require. False by default. */
  readonly versions?: boolean;
  /**
   * How long a session outlasts the last heartbeat of its client, unless `open` says otherwise; 30
   * by default. A record gives the timeout of each first session, by client.
   */
  readonly sessionTimeoutMs?: number | Readonly<Record<ProcessId, number>>;
  /**
   * The least and the greatest timeout that the server grants to `open`, as `minSessionTimeout` and
   * `maxSessionTimeout` set them. By default, 4,000 and 40,000, widened to include a
   * `sessionTimeoutMs` that you set.
   */
  readonly timeoutLimitsMs?: {
    /** The least timeout, in milliseconds. */
    readonly min: number;
    /** The greatest timeout, in milliseconds. */
    readonly max: number;
  };
  /**
   * The time between two heartbeats of a client, in milliseconds; a third of its session's timeout
   * by default.
   */
  readonly heartbeatMs?: number;
  /**
   * How much later than its timeout a session can expire, in milliseconds. That is the server's
   * `tickTime`: by default 2,000, or half of a timeout below 4,000.
   */
  readonly expiryLagMs?: number;
  /** How many sessions are opened at most, including those at the start. By default, any number. */
  readonly sessionsMax?: number;
  /**
   * Whether children come in any order, as they do by default. If not, they come in the order of
   * their creation.
   */
  readonly shuffled?: boolean;
  /**
   * Whether a session's server can lag behind the leader, as it can by default. If not, there are
   * fewer states, and you assume that every read is current, that a write fires all its watches at
   * once and never commits after its loss, and that a session's ephemeral nodes are deleted from the oldest.
   */
  readonly staleReads?: boolean;
  /**
   * Whether a session can be served by a leader that has been replaced and doesn't know it yet, so
   * that a read can be stale even after `sync`; false by default.
   */
  readonly deposedLeader?: boolean;
  /**
   * Whether `connect` restores the watches on children, and remembers which removed watches were on
   * missing nodes, as it does by default. If not, there are fewer states, but `setWatch` needs
   * `existed: false` for a watch on a missing node.
   */
  readonly remembersWatches?: boolean;
  /**
   * Whether each connection keeps its order, as it does by default. If not, messages travel over
   * the protocol's network.
   */
  readonly ordered?: boolean;
  /**
   * Whether a client's library sends a request again if a crash has lost its reply; false by
   * default, as in ZooKeeper's own client.
   */
  readonly resends?: boolean;
}

/**
 * ZooKeeper, as a role of your protocol. Its processes send it requests such as `create`, `exists`
 * and `getChildren`, and it sends them replies and the notifications of their watches. `Value` is
 * the type of the nodes' data, as properties see it: `ensemble<number>({ clients })`.
 *
 * A read can be stale, unless it follows a `sync`. A session may expire at any moment, but it has
 * to only if its client has crashed, or stays paused or cut off.
 *
 * @throws FaultlineError `FL108` for an unknown or invalid option.
 */
export function ensemble<Value = string>(
  options: EnsembleOptions<Fixed<Value>>,
): Role<EnsembleChart<Fixed<Value>>, undefined>;
/** ZooKeeper with text as data. `ReturnType<typeof ensemble>` takes this last signature. */
export function ensemble(options: EnsembleOptions): Role<EnsembleChart<string>, undefined>;
export function ensemble(options: EnsembleOptions): Role {
  requireShape('ensemble() is called', options, optionsShape);
  const { sessionsMax, versions = false, shuffled = true, ordered = true } = options;
  const { staleReads = true, deposedLeader = false, remembersWatches = true } = options;
  const chart = remembersWatches ? rememberingService : service;
  const declared = role(withSessionsMax(chart, sessionsMax), {
    input: inputFor(options),
    // The servers log nodes and sessions. In `faultline run` and in older traces, watches survive a
    // restart, too.
    durable: ['zxid', 'nodes', 'creates', 'sessions', 'opened', 'watches'],
    failures: ['session *'],
    awaits: { 'session *': ({ context, timer }) => ownersOf(context, timer) },
    // A frozen client sends no heartbeats.
    suspectsPaused: true,
    heartbeatMs: options.heartbeatMs,
    ...(shuffled && { anyOrder: { children: 'paths' } }),
  });
  return asServer(declared, {
    isOrdered: ordered,
    ...(staleReads && { withLag: (own) => laggingRole(own, deposedLeader) }),
    withoutIdealizations: ({ inputsOf }, { tick: tickMs = 1 }) => ({
      inputsOf: (process) =>
        inputsOf(process).map((input) => Object.assign(realisticInput(options, tickMs), input)),
    }),
    withRestarts: (own) => ({
      chart: withRestartingClients(own.chart),
      durable: [...own.durable, 'detached'],
    }),
    expiryLagMs: (timeoutMs) => options.expiryLagMs ?? Math.min(2000, timeoutMs / 2),
    renewedBy: ({ session }: Partial<api.InSession>) => `session ${session}`,
    lateRequests: {
      types: [...writeTypes, 'close'],
      events: endingConnection.watchEvents,
    },
    connection: {
      ...endingConnection,
      repeatsRequests: options.resends ?? false,
      ...(staleReads && { pendingTypes: writeTypes }),
    },
    requests: requestShapes(versions),
    messageText: zooKeeperCommand,
    changeTexts: treeChangeTexts,
    sentences: { 'session *': ({ event }: { event: { type: string } }) => `${event.type} expires` },
    options,
    asymmetricOptions,
    ...(options.remembersWatches === undefined && { earlier: earlierEnsembles(options) }),
    ...(remembersWatches && { chartBeforeLag: droppingChildWatches }),
  });
}

/** The input that makes the service skip zxids, limit timeouts, and delete nodes in any order. */
function realisticInput(options: EnsembleOptions, tickMs: number): Partial<Tree> {
  return {
    zxidStep: 1,
    timeoutLimitsMs: options.timeoutLimitsMs ?? defaultLimits(options, tickMs),
    ...(options.staleReads !== false && { closesInAnyOrder: true }),
  };
}

/**
 * ZooKeeper's default limits are 2 and 20 times its `tickTime` of 2 s. They are rounded inward to
 * whole ticks of the model, if one lies between them. A server that grants `sessionTimeoutMs` must
 * have limits that include it.
 */
function defaultLimits({ sessionTimeoutMs = {} }: EnsembleOptions, tickMs: number) {
  const grainMs = tickMs <= 40_000 ? tickMs : 1;
  const granted =
    typeof sessionTimeoutMs === 'number' ? [sessionTimeoutMs] : Object.values(sessionTimeoutMs);
  return {
    min: Math.min(Math.ceil(4000 / grainMs) * grainMs, ...granted),
    max: Math.max(Math.floor(40_000 / grainMs) * grainMs, ...granted),
  };
}

function withSessionsMax(chart: typeof service, sessionsMax: number | undefined): typeof service {
  if (sessionsMax === undefined) return chart;
  return chart.provide({ guards: { mayOpen: ({ context }) => context.opened < sessionsMax } });
}

/**
 * The earlier versions of the role. The oldest one lost its data in a crash, and counted from 0
 * despite initial nodes.
 */
function earlierEnsembles(options: EnsembleOptions) {
  const chart = withSessionsMax(earlierService, options.sessionsMax);
  const inputsOf = () => [{ ...inputFor(options), zxid: 0, creates: {} }];
  return {
    beforeRestoredWatches: { chart },
    ...(options.ordered === undefined && { beforeConnections: { chart, inputsOf, durable: [] } }),
  };
}

type EnsembleChart<Value> = ServerChart<
  typeof service,
  Tree<Value>,
  Sent<api.ZooKeeperResponse<Value>>
>;

const asymmetricOptions = {
  clients: {
    because: 'whose sessions are numbered in that order',
    fix: 'remove these names from "clients", and let each process send "open" and use the session of the reply "opened"',
  },
  sessionTimeoutMs: {
    because: 'whose initial sessions it sets',
    fix: 'remove these names from "sessionTimeoutMs", and send the timeout as "timeoutMs" in "open"',
  },
  nodes: {
    because: 'whose nodes are created in that order',
    fix: 'remove these nodes from "nodes", and let the processes create them',
  },
};

/** The client whose heartbeats the timer of a session waits for. */
function ownersOf({ sessions }: Tree, timer: string): readonly ProcessId[] {
  return sessions.filter(({ id }) => timer === `session ${id}`).map(({ client }) => client);
}

function inputFor(options: EnsembleOptions): ServiceInput {
  const { clients, nodes: given = [], directories, versions, sessionTimeoutMs: timeout } = options;
  const parents = directories && [...directories, ...given.map(({ path }) => path.directory)];
  const nodes = [...missingParents(parents ?? [], given), ...given].map(
    ({ path, data = '', czxid = 0, mzxid = czxid, ephemeralOwner = null, version = 0 }): Znode => {
      return { path, data, czxid, mzxid, ephemeralOwner, ...(versions === true && { version }) };
    },
  );
  // New nodes and transactions get greater numbers than those at the start.
  const counts = nodes
    .flatMap(({ path: { directory, sequence } }) =>
      typeof sequence === 'number' ? [[directory, sequence + 1] as const] : [],
    )
    .sort(([, left], [, right]) => left - right);
  return {
    clients,
    nodes,
    zxid: Math.max(0, ...nodes.flatMap(({ czxid, mzxid }) => [czxid, mzxid])),
    creates: Object.fromEntries(counts),
    ...(versions === true && { hasVersions: true }),
    ...(directories && { needsParents: true }),
    ...(typeof timeout === 'number' && { sessionTimeoutMs: timeout }),
    ...(typeof timeout === 'object' && { timeoutsMs: timeout }),
  };
}

type GivenNodes = NonNullable<EnsembleOptions['nodes']>;

/** The nodes of these directories and of their ancestors, unless they are given. */
function missingParents(directories: readonly string[], given: GivenNodes): GivenNodes {
  const texts = directories.flatMap((directory) => {
    const names = directoryText(directory).split('/').filter(Boolean);
    return names.map((_, index) => names.slice(0, index + 1).join('/'));
  });
  return [...new Set(texts)]
    .map((text) => ({ path: parsePath(text) }))
    .filter(({ path }) => !given.some((node) => isSame(node.path, path)));
}

const { optional, record, whole, flag } = shape;

const isName = (name: string) => !name.includes('/') && name !== '.' && name !== '..';

const name = shape.where(
  'a name without "/"',
  (value) => typeof value === 'string' && isName(value),
);

const directory = shape.where('a path such as "locks/orders"', (value) => {
  if (typeof value !== 'string') return false;
  const text = directoryText(value).slice(1);
  return text === '' || text.split('/').every((part) => part !== '' && isName(part));
});

const numberOrNull = (min: number) => optional(shape.either(whole(min), shape.oneOf(null)));

const path = record({ directory, name, sequence: numberOrNull(0) });

const optionsShape = shape.refined(
  record({
    clients: shape.list(shape.text),
    nodes: optional(
      shape.list(
        record({
          path,
          data: optional(shape.any),
          czxid: optional(whole(0)),
          mzxid: optional(whole(0)),
          ephemeralOwner: numberOrNull(1),
          version: optional(whole(0)),
        }),
      ),
    ),
    directories: optional(shape.list(directory)),
    versions: optional(flag),
    sessionTimeoutMs: optional(shape.either(whole(1), shape.dictionary(whole(1)))),
    timeoutLimitsMs: optional(record({ min: whole(1), max: whole(1) })),
    heartbeatMs: optional(whole(0)),
    expiryLagMs: optional(whole(0)),
    sessionsMax: optional(whole(0)),
    shuffled: optional(flag),
    staleReads: optional(flag),
    deposedLeader: optional(flag),
    remembersWatches: optional(flag),
    ordered: optional(flag),
    resends: optional(flag),
  } satisfies Record<keyof EnsembleOptions, unknown>),
  conflictIn,
);

const needsVersions = 'give ensemble() the option versions: true.';

/** The first option that contradicts another one. */
function conflictIn(options: EnsembleOptions) {
  const { clients, nodes = [], versions, sessionTimeoutMs = {}, sessionsMax = Infinity } = options;
  const stranger = Object.keys(sessionTimeoutMs).find((client) => !clients.includes(client));
  if (stranger !== undefined) {
    return { problem: `a "sessionTimeoutMs" for "${stranger}"`, fix: 'name only its "clients".' };
  }
  const { min = 0, max = Infinity } = options.timeoutLimitsMs ?? {};
  if (min > max) {
    return { problem: '"timeoutLimitsMs" whose "min" is above its "max"', fix: 'swap the two.' };
  }
  if (sessionsMax < clients.length) {
    return { problem: 'more "clients" than "sessionsMax"', fix: 'count their sessions in it.' };
  }
  if (nodes.some(({ ephemeralOwner }) => (ephemeralOwner ?? 0) > clients.length)) {
    const fix = 'the first of "clients" has session 1, so add the owner there.';
    return { problem: 'an "ephemeralOwner" that is no session', fix };
  }
  if (options.deposedLeader === true && options.staleReads === false) {
    return { problem: 'a "deposedLeader" without "staleReads"', fix: 'remove "staleReads".' };
  }
  if (versions !== true && nodes.some(({ version }) => version !== undefined)) {
    return { problem: 'the "version" of a node', fix: needsVersions };
  }
  return undefined;
}

/** The fields of each request. */
function requestShapes(hasVersions: boolean) {
  const session = whole(1);
  const data = optional(shape.any);
  const watch = optional(flag);
  type Fields = Parameters<typeof record>[0];
  const create = (fields: Fields) =>
    shape.refined(
      record({
        ...fields,
        directory,
        name,
        data,
        ephemeral: optional(flag),
        sequential: optional(flag),
      }),
      (given: api.Create) =>
        given.name === '' && !given.sequential
          ? { problem: 'an empty "name"', fix: 'give the node a name, or make it sequential.' }
          : undefined,
    );
  const conditional = (fields: Fields) =>
    shape.refined(record({ ...fields, path, version: optional(whole(-1)) }), (given: api.Delete) =>
      hasVersions || (given.version ?? -1) === -1
        ? undefined
        : { problem: 'a "version", although nodes have none', fix: needsVersions },
    );
  const operation = shape.tagged('type', {
    create: create({}),
    delete: conditional({}),
    setData: conditional({ data }),
    check: conditional({}),
  });
  return {
    create: create({ session }),
    delete: conditional({ session }),
    setData: conditional({ session, data }),
    multi: record({ session, operations: shape.list(operation) }),
    exists: record({ session, path, watch }),
    getData: record({ session, path, watch }),
    getChildren: record({ session, directory, watch }),
    sync: record({ session }),
    connect: record({ session }),
    setWatch: record({ session, path, zxid: whole(0), existed: optional(flag) }),
    close: record({ session }),
    open: record({ timeoutMs: optional(whole(1)) }),
  } satisfies Record<api.Request['type'], unknown>;
}
