import { FaultlineError, reply, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { assign, cancel, enqueueActions, setup } from 'xstate';
import type * as api from './messages.ts';
import {
  afterMulti,
  awaitedBy,
  childrenIn,
  clientOf,
  counterFor,
  ephemeralsOf,
  eventFor,
  firedBy,
  firstOf,
  hasDirectory,
  isSame,
  missedEvent,
  newPath,
  nodeAt,
  parsePath,
  refusalFor,
  statAt,
  withAwaited,
  withData,
  withNextZxid,
  withNode,
  withoutNodes,
  withWatch,
  withZxidGap,
  znodeText,
} from './tree.ts';
import type { Change, Session, Tree } from './tree.ts';

/** A request with its session and sender. */
type Asked = Received<Exclude<api.Request, api.Open>>;
/** A message about one node. */
type About = { readonly path: api.Path };

/** A request that changes one node. */
type Write = Received<api.Create | api.Delete | api.SetData>;

/** The data with which the service starts. */
export type ServiceInput = Partial<Omit<Tree, 'sessions' | 'opened' | 'watches'>> & {
  /** Each client has a session at the start. The first client has session 1. */
  readonly clients: readonly ProcessId[];
  /** The timeouts of these sessions, by client, where they differ from `sessionTimeoutMs`. */
  readonly timeoutsMs?: Readonly<Record<ProcessId, number>>;
  readonly recovered?: Partial<Tree>;
};

/**
 * Whether the session of a request is still open.
 *
 * @throws For a request that the model can't answer as ZooKeeper would.
 */
export function isOpen(tree: Tree, asked: Asked): boolean {
  const { from, session, type } = asked;
  const client = clientOf(tree, session);
  if (session > tree.opened || (client !== undefined && client !== from)) {
    const owner = client === undefined ? 'was never opened' : `belongs to ${client}`;
    const own = tree.sessions.findLast((one) => one.client === from);
    throw new FaultlineError(
      'FL203',
      `${from} sends ZooKeeper "${type}" in session ${session}, which ${owner}.`,
      own === undefined
        ? `let ${from} send "open" first, and use the session of the reply "opened".`
        : `use session ${own.id}, which belongs to ${from}. The first of "clients" has session 1, and "open" returns a new one.`,
    );
  }
  const operations = type === 'multi' ? asked.operations : [asked];
  for (const operation of operations) requireNoDirectory(tree, operation);
  return client === from;
}

/**
 * Without the option `directories`, every directory exists. Then none can be deleted, or be a
 * missing node.
 */
function requireNoDirectory(tree: Tree, operation: Asked | api.ZnodeOperation): void {
  if (tree.needsParents === true || !('path' in operation || operation.type === 'create')) return;
  const path = 'path' in operation ? operation.path : newPath(tree, operation);
  const text = znodeText(path);
  const isDirectory = counterFor(tree, text) !== undefined || childrenIn(tree, text).length > 0;
  if (!isDirectory || (operation.type !== 'delete' && nodeAt(tree, path) !== undefined)) return;
  throw new FaultlineError(
    'FL203',
    `"${operation.type}" of the directory ${text} needs the option "directories" of ensemble().`,
    'list the directories that exist at the start in this option, or write directories: [] for none.',
  );
}

const sessionFor = (id: number, client: ProcessId, timeoutMs: number | undefined): Session =>
  timeoutMs === undefined ? { id, client } : { id, client, timeoutMs };

/** Source: `ZooKeeperServer.processConnectRequest` in ZooKeeper 3.8. */
function newSession(tree: Tree, client: ProcessId, askedMs: number | undefined): Session {
  const id = tree.opened + 1;
  if (askedMs === undefined) return sessionFor(id, client, tree.sessionTimeoutMs);
  const { min = 0, max = Infinity } = tree.timeoutLimitsMs ?? {};
  const timeoutMs = Math.min(Math.max(askedMs, min), max);
  return { id, client, timeoutMs, ...(timeoutMs !== askedMs && { isLimited: true }) };
}

const withoutWatches = ({ watches }: Tree, { session }: api.InSession) => ({
  watches: watches.filter((watch) => watch.session !== session),
});

/** The sessions after a client has set or restored its watch on a node. */
const rewatched = (tree: Tree, { session, path }: api.InSession & About) =>
  withAwaited(tree, session, (paths) => paths.filter((other) => !isSame(other, path)));

/** Adds the watch that a request sets, if any. */
export function withWatchOf(
  tree: Tree,
  asked: api.Exists | api.GetData | api.GetChildren | api.SetWatch,
): Partial<Tree> {
  const setsWatch = asked.type === 'setWatch' || asked.watch;
  return {
    watches: withWatch(tree, asked),
    ...('path' in asked && setsWatch && { sessions: rewatched(tree, asked) }),
  };
}

/** The changes caused by the end of a session. */
export const deletionsAtEnd = (tree: Tree, { session }: api.InSession): readonly Change[] =>
  ephemeralsOf(tree, session).map((path) => ({ type: 'nodeDeleted', path }));

/** The event that ends a session after a long silence, and its timer. */
const expiryOf = ({ id, timeoutMs }: Session) =>
  [
    { type: 'expire', session: id },
    { id: `session ${id}`, delay: timeoutMs ?? 'sessionTimeout' },
  ] as const;

/**
 * A ZooKeeper ensemble as its clients see it while a majority of its servers is up: one tree, and
 * one transaction after another.
 *
 * Each session has a timer. Heartbeats would restart it, and the role says what that means: see
 * `ensemble`.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2; Apache ZooKeeper 2022, "Programmer's Guide".
 * Differs: a client is notified that its session has expired as soon as it can be reached, without
 * having to ask. Unless the input has `zxidStep`, a refused write gets no zxid.
 * Left out: access control, containers, nodes with a TTL, and persistent watches. `lag.ts` adds
 * servers that lag behind.
 */
export const service = setup({
  types: {
    input: {} as ServiceInput,
    context: {} as Tree,
    events: {} as
      | Received<api.Request>
      | { type: 'expire'; session: number }
      | { type: 'elect'; epoch: number },
    emitted: {} as Sent<api.Answer>,
  },
  guards: {
    isOpen: ({ context }, asked: Asked) => isOpen(context, asked),
    mayWrite: ({ context }, asked: Write) =>
      isOpen(context, asked) && refusalFor(context, asked) === undefined,
    mayList: ({ context }, asked: Received<api.GetChildren>) =>
      isOpen(context, asked) && hasDirectory(context, asked.directory),
    // `ensemble` replaces this guard for the option `sessionsMax`.
    mayOpen: ({ context }) => context.opened < Infinity,
    isThere: ({ context }, asked: Asked & About) =>
      isOpen(context, asked) && nodeAt(context, asked.path) !== undefined,
    hasChanged: ({ context }, asked: Received<api.SetWatch>) =>
      isOpen(context, asked) && missedEvent(context, asked) !== undefined,
    isLater: ({ context }, epoch: number) => context.zxid < firstOf(epoch),
  },
  actions: {
    beginEpoch: assign({ zxid: (_, epoch: number) => firstOf(epoch) }),
    createNode: assign(({ context }, asked: api.Create) => withNode(context, asked)),
    deleteNode: assign(({ context }, { path }: About) => withoutNodes(context, [path])),
    setData: assign(({ context }, asked: api.SetData) => withData(context, asked)),
    executeMulti: assign(({ context }, asked: api.Multi) => afterMulti(context, asked).tree),
    openSession: assign(({ context }, { from, timeoutMs }: Received<api.Open>) => {
      const session = newSession(context, from, timeoutMs);
      const sessions = [...context.sessions, session];
      return { ...withNextZxid(context), sessions, opened: session.id };
    }),
    endSession: assign(({ context }, { session }: api.InSession) => ({
      ...withoutNodes(context, ephemeralsOf(context, session)),
      sessions: context.sessions.filter(({ id }) => id !== session),
      ...withoutWatches(context, { session }),
    })),
    watch: assign(({ context }, asked: api.Exists | api.GetData | api.GetChildren | api.SetWatch) =>
      withWatchOf(context, asked),
    ),
    dropWatches: assign(({ context }, asked: api.InSession) => withoutWatches(context, asked)),
    silenceWatches: assign(({ context }, asked: api.InSession) => withoutWatches(context, asked)),
    // A watch fires once. Its notification is sent before any reply that shows the change.
    notifyWatchers: enqueueActions(({ context, enqueue }, changes: readonly Change[]) => {
      for (const { watch, event } of firedBy(context, changes)) {
        const to = clientOf(context, watch.session);
        if (to !== undefined) enqueue.emit({ ...event, to });
      }
      enqueue.assign({
        watches: context.watches.filter((watch) => eventFor(watch, changes) === undefined),
      });
    }),
    startTimers: enqueueActions(({ context: { sessions }, enqueue }) => {
      for (const session of sessions) enqueue.raise(...expiryOf(session));
    }),
    startTimer: enqueueActions(({ context: { sessions }, enqueue }) => {
      for (const session of sessions.slice(-1)) enqueue.raise(...expiryOf(session));
    }),
    stopTimer: cancel((_, { session }: api.InSession) => `session ${session}`),
    answerCreated: reply(({ context }, asked: api.Create) => {
      return { type: 'created', path: newPath(context, asked) };
    }),
    answerDeleted: reply((_, { path }: About) => ({ type: 'deleted', path })),
    answerDataSet: reply(({ context }, { path }: About) => {
      return { type: 'dataSet', path, zxid: context.zxid, ...statAt(context, path) };
    }),
    answerRefusal: enqueueActions(({ context, enqueue }, asked: Write) => {
      const refusal = refusalFor(context, asked);
      if (refusal !== undefined) enqueue.emit({ ...refusal, to: asked.from });
      const gap = withZxidGap(context);
      if (gap !== undefined) enqueue.assign(gap);
    }),
    answerMulti: reply(({ context }, asked: api.Multi) => afterMulti(context, asked).answer),
    answerNoDirectory: reply((_, { directory }: api.GetChildren) => {
      return { type: 'noNode', path: parsePath(directory) };
    }),
    answerNoNode: reply((_, { path }: About) => ({ type: 'noNode', path })),
    answerStat: reply(({ context }, { path }: About) => {
      return { type: 'stat', path, ...statAt(context, path) };
    }),
    answerData: reply(({ context }, { path }: About) => {
      const { data = '', mzxid = 0 } = nodeAt(context, path) ?? {};
      return { type: 'data', path, data, zxid: mzxid, ...statAt(context, path) };
    }),
    answerChildren: reply(({ context }, { directory }: { readonly directory: string }) => {
      return { type: 'children', paths: childrenIn(context, directory) };
    }),
    answerOpened: reply(({ context }) => ({ type: 'opened', session: context.opened })),
    notifySessionEnd: send(
      ({ context }, { session }: api.InSession) => clientOf(context, session) ?? '',
      (_, { session }) => ({ type: 'sessionExpired', session }),
    ),
    notifyChanged: enqueueActions(({ context, enqueue }, asked: Received<api.SetWatch>) => {
      const event = missedEvent(context, asked);
      if (event !== undefined) enqueue.emit({ ...event, to: asked.from });
      enqueue.assign({ sessions: rewatched(context, asked) });
    }),
  },
  delays: { sessionTimeout: 30 },
}).createMachine({
  id: 'service',
  context: ({ input: { clients, timeoutsMs = {}, recovered, ...given } }) => ({
    zxid: 0,
    nodes: [],
    creates: {},
    sessions: clients.map((client, index) =>
      sessionFor(index + 1, client, timeoutsMs[client] ?? given.sessionTimeoutMs),
    ),
    opened: clients.length,
    watches: [],
    ...given,
    ...recovered,
    ...(recovered && withZxidGap(given)),
  }),
  entry: 'startTimers',
  initial: 'serving',
  states: {
    // Requests of a closed session are ignored, because the client is notified anyway.
    serving: {
      on: {
        create: [
          {
            guard: withEvent('mayWrite'),
            actions: [
              {
                type: 'notifyWatchers',
                params: ({ context, event }) => [
                  { type: 'nodeCreated', path: newPath(context, event) },
                ],
              },
              withEvent('answerCreated'),
              withEvent('createNode'),
            ],
          },
          { guard: withEvent('isOpen'), actions: withEvent('answerRefusal') },
        ],
        delete: [
          {
            guard: withEvent('mayWrite'),
            actions: [
              {
                type: 'notifyWatchers',
                params: ({ event: { path } }) => [{ type: 'nodeDeleted', path }],
              },
              withEvent('deleteNode'),
              withEvent('answerDeleted'),
            ],
          },
          { guard: withEvent('isOpen'), actions: withEvent('answerRefusal') },
        ],
        setData: [
          {
            guard: withEvent('mayWrite'),
            actions: [
              {
                type: 'notifyWatchers',
                params: ({ event: { path } }) => [{ type: 'nodeDataChanged', path }],
              },
              withEvent('setData'),
              withEvent('answerDataSet'),
            ],
          },
          { guard: withEvent('isOpen'), actions: withEvent('answerRefusal') },
        ],
        multi: {
          guard: withEvent('isOpen'),
          actions: [
            {
              type: 'notifyWatchers',
              params: ({ context, event }) => afterMulti(context, event).changes,
            },
            withEvent('answerMulti'),
            withEvent('executeMulti'),
          ],
        },
        exists: [
          { guard: withEvent('isThere'), actions: [withEvent('watch'), withEvent('answerStat')] },
          { guard: withEvent('isOpen'), actions: [withEvent('watch'), withEvent('answerNoNode')] },
        ],
        // A missing node has no data to watch.
        getData: [
          { guard: withEvent('isThere'), actions: [withEvent('watch'), withEvent('answerData')] },
          { guard: withEvent('isOpen'), actions: withEvent('answerNoNode') },
        ],
        getChildren: [
          {
            guard: withEvent('mayList'),
            actions: [withEvent('watch'), withEvent('answerChildren')],
          },
          { guard: withEvent('isOpen'), actions: withEvent('answerNoDirectory') },
        ],
        sync: { guard: withEvent('isOpen'), actions: reply({ type: 'synced' }) },
        connect: {
          guard: withEvent('isOpen'),
          actions: [withEvent('dropWatches'), reply({ type: 'connected' })],
        },
        setWatch: [
          { guard: withEvent('hasChanged'), actions: withEvent('notifyChanged') },
          { guard: withEvent('isOpen'), actions: withEvent('watch') },
        ],
        close: {
          guard: withEvent('isOpen'),
          actions: [
            withEvent('stopTimer'),
            {
              type: 'notifyWatchers',
              params: ({ context, event }) => deletionsAtEnd(context, event),
            },
            withEvent('endSession'),
            reply({ type: 'closed' }),
          ],
        },
        open: [
          { guard: 'mayOpen', actions: [withEvent('openSession'), 'startTimer', 'answerOpened'] },
          { actions: reply({ type: 'connectionRefused' }) },
        ],
        // The client has no connection, so its own watches don't fire.
        expire: {
          actions: [
            withEvent('notifySessionEnd'),
            withEvent('silenceWatches'),
            {
              type: 'notifyWatchers',
              params: ({ context, event }) => deletionsAtEnd(context, event),
            },
            withEvent('endSession'),
          ],
        },
        // The servers have elected a new leader. Sessions and nodes stay the same.
        elect: {
          guard: { type: 'isLater', params: ({ event }) => event.epoch },
          actions: { type: 'beginEpoch', params: ({ event }) => event.epoch },
        },
      },
    },
  },
});

/**
 * The same service, which remembers watches as a client library does. `connect` keeps the watches
 * on children, and notes which of the removed watches were on missing nodes.
 */
export const rememberingService = service.provide({
  actions: {
    dropWatches: assign(({ context }, { session }: api.InSession) => ({
      watches: context.watches.filter((one) => one.session !== session || one.kind === 'child'),
      sessions: withAwaited(context, session, () => awaitedBy(context, session)),
    })),
  },
});

/**
 * A remembering service as older traces have it: `connect` removes the watches on children, too.
 */
export function droppingChildWatches(chart: typeof service): typeof service {
  return chart.provide({
    actions: {
      dropWatches: assign(({ context }, asked: api.InSession) => ({
        ...withoutWatches(context, asked),
        sessions: withAwaited(context, asked.session, () => awaitedBy(context, asked.session)),
      })),
    },
  });
}

/** The service of older traces, whose `setWatch` assumes that the node existed. */
export const earlierService = service.provide({
  guards: {
    hasChanged: ({ context }, asked) =>
      isOpen(context, asked) && missedEvent(context, { existed: true, ...asked }) !== undefined,
  },
  actions: {
    notifyChanged: reply(({ context }, { path }) => ({
      type: nodeAt(context, path) === undefined ? 'nodeDeleted' : 'nodeDataChanged',
      path,
    })),
  },
});
