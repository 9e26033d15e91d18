import { reply, role, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { assign, cancel, enqueueActions, setup } from 'xstate';
import type * as api from './messages.ts';
import {
  clientOf,
  ephemeralsOf,
  eventFor,
  firedBy,
  firstOf,
  newPath,
  nodeAt,
  withData,
  withNode,
  withoutNodes,
  withWatch,
} from './tree.ts';
import type { Change, Tree, Znode } from './tree.ts';

/** A request with its session and sender. */
type Asked = Received<Exclude<api.Request, api.Open>>;
/** A message about one node. */
type About = { readonly path: api.Path };

const isOpen = (tree: Tree, { from, session }: Asked) => clientOf(tree, session) === from;

/** The changes caused by the end of a session. */
const endOf = (tree: Tree, { session }: api.InSession): readonly Change[] =>
  ephemeralsOf(tree, session).map((path) => ({ type: 'nodeDeleted', path }));

/** The event that ends a session after a long silence, and its timer. */
const expiryOf = (session: number) =>
  [
    { type: 'expire', session },
    { id: `session ${session}`, delay: 'sessionTimeout' },
  ] as const;

/**
 * A ZooKeeper ensemble as its clients see it while a majority of its servers is up: one tree, and one transaction after
 * another.
 *
 * Each session has a timer. Every message of the client would restart it, so it fires only after a long silence.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2; Apache ZooKeeper 2022, "Programmer's Guide".
 * Differs: the tree has only two levels, directories and their nodes, and directories always exist. A client is
 * notified that its session has expired as soon as it can be reached, without having to ask.
 * Left out: versions of data, multi, access control, and servers that lag behind.
 */
export const service = setup({
  types: {
    input: {} as {
      /** Each client has a session at the start. The first client has session 1. */
      readonly clients: readonly ProcessId[];
      readonly nodes?: readonly Znode[];
    },
    context: {} as Tree,
    events: {} as
      | Received<api.Request>
      | { type: 'expire'; session: number }
      | { type: 'elect'; epoch: number },
    emitted: {} as Sent<api.Answer>,
  },
  guards: {
    isOpen: ({ context }, asked: Asked) => isOpen(context, asked),
    mayCreate: ({ context }, asked: Received<api.Create>) =>
      isOpen(context, asked) && nodeAt(context, newPath(context, asked)) === undefined,
    isThere: ({ context }, asked: Asked & About) =>
      isOpen(context, asked) && nodeAt(context, asked.path) !== undefined,
    hasChanged: ({ context }, asked: Received<api.SetWatch>) =>
      isOpen(context, asked) && (nodeAt(context, asked.path)?.mzxid ?? Infinity) > asked.zxid,
    isLater: ({ context }, epoch: number) => context.zxid < firstOf(epoch),
  },
  actions: {
    beginEpoch: assign({ zxid: (_, epoch: number) => firstOf(epoch) }),
    createNode: assign(({ context }, asked: api.Create) => withNode(context, asked)),
    deleteNode: assign(({ context }, { path }: About) => withoutNodes(context, [path])),
    setData: assign(({ context }, { path, data }: About & { readonly data: string }) =>
      withData(context, path, data),
    ),
    openSession: assign(({ context: { zxid, sessions, opened } }, client: ProcessId) => ({
      zxid: zxid + 1,
      sessions: [...sessions, { id: opened + 1, client }],
      opened: opened + 1,
    })),
    endSession: assign(({ context }, { session }: api.InSession) => ({
      ...withoutNodes(context, ephemeralsOf(context, session)),
      sessions: context.sessions.filter(({ id }) => id !== session),
      watches: context.watches.filter((watch) => watch.session !== session),
    })),
    watch: assign(
      ({ context }, asked: api.Exists | api.GetData | api.GetChildren | api.SetWatch) => ({
        watches: withWatch(context, asked),
      }),
    ),
    dropWatches: assign(({ context: { watches } }, { session }: api.InSession) => ({
      watches: watches.filter((watch) => watch.session !== session),
    })),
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
      for (const { id } of sessions) enqueue.raise(...expiryOf(id));
    }),
    startTimer: enqueueActions(({ context: { opened }, enqueue }) => {
      enqueue.raise(...expiryOf(opened));
    }),
    stopTimer: cancel((_, { session }: api.InSession) => `session ${session}`),
    answerCreated: reply(({ context }, asked: api.Create) => {
      return { type: 'created', path: newPath(context, asked) };
    }),
    answerDeleted: reply((_, { path }: About) => ({ type: 'deleted', path })),
    answerDataSet: reply(({ context: { zxid } }, { path }: About) => {
      return { type: 'dataSet', path, zxid };
    }),
    answerNoNode: reply((_, { path }: About) => ({ type: 'noNode', path })),
    answerStat: reply((_, { path }: About) => ({ type: 'stat', path })),
    answerData: reply(({ context }, { path }: About) => {
      const { data = '', mzxid = 0 } = nodeAt(context, path) ?? {};
      return { type: 'data', path, data, zxid: mzxid };
    }),
    answerChildren: reply(({ context }, { directory }: { readonly directory: string }) => {
      const paths = context.nodes.map(({ path }) => path);
      return { type: 'children', paths: paths.filter((path) => path.directory === directory) };
    }),
    answerOpened: reply(({ context }) => ({ type: 'opened', session: context.opened })),
    notifySessionEnd: send(
      ({ context }, { session }: api.InSession) => clientOf(context, session) ?? '',
      (_, { session }) => ({ type: 'sessionExpired', session }),
    ),
    notifyChanged: reply(({ context }, { path }: About) => ({
      type: nodeAt(context, path) === undefined ? 'nodeDeleted' : 'nodeDataChanged',
      path,
    })),
  },
  delays: { sessionTimeout: 30 },
}).createMachine({
  id: 'service',
  context: ({ input: { clients, nodes = [] } }) => ({
    zxid: 0,
    nodes,
    creates: {},
    sessions: clients.map((client, index) => ({ id: index + 1, client })),
    opened: clients.length,
    watches: [],
  }),
  entry: 'startTimers',
  initial: 'serving',
  states: {
    // Requests of a closed session are ignored, because the client is notified anyway.
    serving: {
      on: {
        create: [
          {
            guard: withEvent('mayCreate'),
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
          { guard: withEvent('isOpen'), actions: reply({ type: 'nodeExists' }) },
        ],
        delete: [
          {
            guard: withEvent('isThere'),
            actions: [
              {
                type: 'notifyWatchers',
                params: ({ event: { path } }) => [{ type: 'nodeDeleted', path }],
              },
              withEvent('deleteNode'),
              withEvent('answerDeleted'),
            ],
          },
          { guard: withEvent('isOpen'), actions: withEvent('answerNoNode') },
        ],
        setData: [
          {
            guard: withEvent('isThere'),
            actions: [
              {
                type: 'notifyWatchers',
                params: ({ event: { path } }) => [{ type: 'nodeDataChanged', path }],
              },
              withEvent('setData'),
              withEvent('answerDataSet'),
            ],
          },
          { guard: withEvent('isOpen'), actions: withEvent('answerNoNode') },
        ],
        exists: [
          { guard: withEvent('isThere'), actions: [withEvent('watch'), withEvent('answerStat')] },
          { guard: withEvent('isOpen'), actions: [withEvent('watch'), withEvent('answerNoNode')] },
        ],
        // A missing node has no data to watch.
        getData: [
          { guard: withEvent('isThere'), actions: [withEvent('watch'), withEvent('answerData')] },
          { guard: withEvent('isOpen'), actions: withEvent('answerNoNode') },
        ],
        getChildren: {
          guard: withEvent('isOpen'),
          actions: [withEvent('watch'), withEvent('answerChildren')],
        },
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
            { type: 'notifyWatchers', params: ({ context, event }) => endOf(context, event) },
            withEvent('endSession'),
            reply({ type: 'closed' }),
          ],
        },
        open: {
          actions: [
            { type: 'openSession', params: ({ event }) => event.from },
            'startTimer',
            'answerOpened',
          ],
        },
        expire: {
          actions: [
            withEvent('notifySessionEnd'),
            { type: 'notifyWatchers', params: ({ context, event }) => endOf(context, event) },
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

/** What a ZooKeeper ensemble contains in a model. */
export interface EnsembleOptions {
  /** The processes that have a session at the start. The first one has session 1. */
  readonly clients: readonly ProcessId[];
  /** The nodes at the start; none by default. */
  readonly nodes?: readonly Znode[];
  /** How many sessions are opened at most, including those at the start. By default, only those. */
  readonly sessionsMax?: number;
}

/**
 * ZooKeeper, as a role of your protocol. Its processes send it requests such as `create`, `exists` and `getChildren`,
 * and it sends them replies and the notifications of their watches.
 */
export function ensemble({ sessionsMax, ...input }: EnsembleOptions) {
  // The timer of each session waits for the client that owns it.
  const clientIn = (session: number) => (about: { readonly context: Tree }) =>
    [clientOf(about.context, session)].filter((client) => client !== undefined);
  const sessions = Array.from({ length: sessionsMax ?? input.clients.length }, (_, at) => at + 1);
  return role(service, {
    input,
    awaits: Object.fromEntries(sessions.map((id) => [`session ${id}`, clientIn(id)])),
    // A frozen client sends no heartbeats.
    suspectsPaused: true,
  });
}
