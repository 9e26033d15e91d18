import {
  alterChart,
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  weak,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, enqueueActions, setup } from 'xstate';
import { allowsAny, hasRestarted, losingSession, sessionNote } from '../helpers/sessions.ts';
import type * as api from '../zookeeper/messages.ts';
import {
  connectAgain,
  hasExpiredUnaware,
  serviceOf,
  sessionEndOf,
  type Client,
} from '../zookeeper/queue.ts';
import { ensemble } from '../zookeeper/role.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

const directory = 'config';

/** The node which says that a configuration of several nodes is complete. */
const ready: api.Path = { directory, name: 'ready', sequence: null };

/** The nodes of the configuration: one or two. */
function configurationOf(parts: number): readonly [api.Path, ...api.Path[]] {
  const value = { directory, name: 'value', sequence: null };
  return parts === 1 ? [value] : [value, { directory, name: 'limit', sequence: null }];
}

/** The context of a writer. */
export interface Writer extends Client {
  readonly paths: readonly api.Path[];
  /** The values that are left to write, in order. The first one may be in progress. */
  readonly values: readonly string[];
}

/**
 * A client that changes the configuration.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.4, "Configuration Management".
 */
const writer = setup({
  types: {
    input: {} as Writer,
    context: {} as Writer,
    events: {} as { type: 'change' } | Received<api.DataSet | api.Created>,
    emitted: {} as Sent<api.SetData | api.Delete | api.Create>,
  },
  guards: { hasMore: ({ context }) => context.values.length > 0 && !hasRestarted(context) },
  actions: {
    setData: enqueueActions(({ context: { service, session, paths, values }, enqueue }) => {
      for (const path of paths) {
        enqueue.emit({ type: 'setData', session, path, data: values[0] ?? '', to: service });
      }
    }),
    deleteReady: send(serviceOf, ({ context: { session } }) => {
      return { type: 'delete', session, path: ready };
    }),
    createReady: send(serviceOf, ({ context: { session } }) => ({
      type: 'create',
      session,
      directory,
      name: ready.name,
      data: '',
      ephemeral: false,
      sequential: false,
    })),
    advance: assign({ values: ({ context: { values } }) => values.slice(1) }),
  },
}).createMachine({
  id: 'writer',
  context: ({ input }) => input,
  initial: 'idle',
  states: {
    idle: { on: { change: { guard: 'hasMore', target: 'writing' } } },
    writing: { entry: 'setData', on: { dataSet: { target: 'idle', actions: 'advance' } } },
  },
});

/**
 * The same writer, for a configuration of several nodes. It deletes `ready` while it changes them.
 * It can send all requests at once, because the service executes the requests of a client in order.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.3.
 */
const writerOfParts = alterChart(writer, {
  states: {
    writing: {
      entry: ['deleteReady', 'setData', 'createReady'],
      on: { dataSet: undefined, created: { target: 'idle', actions: 'advance' } },
    },
  },
});

/** The constant part of a reader's context. */
export interface Reader extends Client {
  /** The nodes of the configuration. */
  readonly paths: readonly [api.Path, ...api.Path[]];
}

/**
 * A client that keeps a copy of the configuration, and reads it again after a change.
 *
 * A single request reads the data and sets the watch, so no change can happen in between. After it
 * has reconnected, the reader sets the watch again, and sends the last zxid it has seen.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.4, "Configuration Management".
 * Left out: a new session after an expired one, in which the reader would start again.
 */
const reader = setup({
  types: {
    input: {} as Reader,
    context: {} as Reader & {
      /** The parts it has read of the next copy; empty if the copy is a single node. */
      readonly parts: readonly string[];
      /** The copy, one entry per node; empty before the first. */
      readonly copy: readonly string[];
      /** The transaction that set the last node of the copy. */
      readonly zxid: number;
    },
    events: {} as Received<
      api.Data | api.Stat | api.NoNode | api.WatchEvent | api.Connected | api.SessionExpired
    >,
    emitted: {} as Sent<api.GetData | api.Exists | api.Connect | api.SetWatch>,
  },
  guards: {
    hasCopy: ({ context }) => context.copy.length > 0,
    hasMore: ({ context: { parts, paths } }) => parts.length + 1 < paths.length,
  },
  actions: {
    readAndWatch: send(serviceOf, ({ context: { session, paths } }) => {
      return { type: 'getData', session, path: paths[0], watch: true };
    }),
    storeCopy: assign({
      parts: [],
      copy: ({ context: { parts } }, { data }: api.Data) => [...parts, data],
      zxid: (_, { zxid }: api.Data) => zxid,
    }),
    connect: send(serviceOf, connectAgain),
    watchAgain: send(serviceOf, ({ context: { session, paths, zxid } }) => {
      return { type: 'setWatch', session, path: paths[0], zxid };
    }),
    watchReady: send(serviceOf, ({ context: { session } }) => {
      return { type: 'exists', session, path: ready, watch: true };
    }),
    readPart: send(serviceOf, ({ context: { session, paths, parts } }) => {
      return { type: 'getData', session, path: paths[parts.length] ?? paths[0], watch: false };
    }),
    storePart: assign({ parts: ({ context: { parts } }, { data }: api.Data) => [...parts, data] }),
    clearParts: assign({ parts: [] }),
  },
  delays: { noPong: 20 },
}).createMachine({
  id: 'reader',
  meta: { faultline: { mainPath: ['connected.reading', 'connected.watching'] } },
  context: ({ input }) => ({ ...input, parts: [], copy: [], zxid: 0 }),
  initial: 'connected',
  on: { sessionExpired: '.expired' },
  states: {
    connected: {
      initial: 'reading',
      after: { noPong: 'disconnected' },
      states: {
        reading: {
          entry: 'readAndWatch',
          on: { data: { target: 'watching', actions: withEvent('storeCopy') } },
        },
        watching: { on: { nodeDataChanged: 'reading' } },
      },
    },
    // An event of the old connection is lost with it.
    disconnected: {
      entry: 'connect',
      on: {
        connected: [
          { guard: 'hasCopy', target: 'connected.watching', actions: 'watchAgain' },
          { target: 'connected' },
        ],
      },
    },
    expired: {},
  },
});

/**
 * The same reader, for a configuration of several nodes. The configuration is complete while
 * `ready` exists. The reader watches this node, reads the others, and starts again when it is
 * deleted. The notification arrives before any changed data.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.3.
 */
const readerOfParts = alterChart(reader, {
  states: {
    connected: {
      initial: 'checking',
      states: {
        checking: {
          entry: ['clearParts', 'watchReady'],
          on: { stat: 'reading', noNode: 'waiting' },
        },
        waiting: { on: { nodeCreated: 'checking' } },
        reading: {
          entry: 'readPart',
          on: {
            data: [
              {
                guard: 'hasMore',
                target: 'reading',
                reenter: true,
                actions: withEvent('storePart'),
              },
              { target: 'watching', actions: withEvent('storeCopy') },
            ],
            nodeDeleted: 'checking',
          },
        },
        watching: { on: { nodeDataChanged: undefined, nodeDeleted: 'checking' } },
      },
    },
    disconnected: { on: { connected: 'connected' } },
  },
});

const crashable = losingSession(reader, sessionEndOf);
const crashableOfParts = losingSession(readerOfParts, sessionEndOf);

const parameters = {
  readers: integer({ min: 1, max: 4, says: 'how many readers' }),
  writes: integer({ min: 1, max: 5, default: 3, says: 'how often the configuration changes' }),
  parts: integer({ min: 1, max: 2, says: 'how many nodes the configuration has' }),
  accurate: boolean({
    default: true,
    says: 'whether sessions end only for readers that are paused or partitioned',
  }),
  partitions: integer({ min: 0, max: 2, default: 1, says: 'how often a reader is partitioned' }),
};

/** The service, a writer, and the readers. */
export const roles = ({ readers, writes, parts }: ValuesOf<typeof parameters>) => {
  const values = Array.from({ length: writes + 1 }, (_, index) => `version ${index + 1}`);
  const [data = '', ...others] = values;
  const paths = configurationOf(parts);
  const nodes = parts === 1 ? paths : [...paths, ready];
  return {
    service: ensemble({
      clients: ['writer', ...processIds('reader', readers)],
      // The network below is the connection, so that a check can show what happens without its
      // order.
      ordered: false,
      // No client restores a watch on a missing node.
      remembersWatches: false,
      // `quiescentFresh` expects a write to send its notifications at once. Lag would also multiply
      // the states.
      staleReads: false,
      nodes: nodes.map((path) => ({ path, data, czxid: 0, mzxid: 0, ephemeralOwner: null })),
    }),
    writer: role(parts === 1 ? writer : writerOfParts, {
      input: { service: 'service', session: 1, paths, values: others },
      stimuli: ['change'],
    }),
    reader: role(parts === 1 ? crashable : crashableOfParts, {
      count: readers,
      input: ({ index }) => ({ service: 'service', session: index + 2, paths }),
      awaits: { noPong: () => ['service'] },
      suspectsPaused: true,
    }),
  };
};

type View = ViewOf<typeof roles>;

const readersOf = (view: View) => view.all('reader');

type ReaderView = ReturnType<typeof readersOf>[number];

function isFresh(view: View, { context }: ReaderView): boolean {
  const { nodes } = view.process('service').context;
  return context.paths.every((_, index) => context.copy[index] === nodes[index]?.data);
}

/** Returns 2 for `version 2`. */
const numberOf = (data: string) => Number(data.replace('version ', ''));

/** The messages in flight that notify a reader of a change. */
function eventsTo(view: View, reader: ProcessId) {
  const events = [...view.inFlight('nodeDataChanged'), ...view.inFlight('nodeDeleted')];
  return events.filter(({ to }) => to === reader);
}

/** Whether a reader is idle, and no message is in flight to it. */
const isQuiet = (view: View, reader: ReaderView) =>
  reader.matches({ connected: 'watching' }) &&
  view.messages.every(({ from, to }) => from !== reader.id && to !== reader.id);

/** A configuration in ZooKeeper, and readers that watch it. */
export const zookeeperConfiguration = defineProtocol({
  id: 'zookeeper-configuration',
  title: 'ZooKeeper configuration',
  about:
    "The programs of a system need the same configuration, and have to notice when it changes. A ZooKeeper node can hold it. Each program reads the node and watches it with the same request. ZooKeeper notifies it once when the node changes. The program then reads and watches again. So it doesn't have to poll, and never misses the last change. It may skip changes in between, since a notification doesn't contain the new value.",
  source: 'Hunt et al. 2010',
  parameters,
  sizes: {
    tiny: { readers: 1, writes: 3, partitions: 1 },
    small: { readers: 2, writes: 3, partitions: 1 },
    asynchronous: { readers: 2, writes: 2, partitions: 0, accurate: false },
    parts: { readers: 1, writes: 2, parts: 2, partitions: 1 },
    medium: { readers: 3, writes: 3, partitions: 1 },
    large: { readers: 3, writes: 4, partitions: 1 },
  },
  sizeDescriptions: {
    asynchronous: 'a session can end although its client is alive',
    parts: 'the configuration has two nodes',
  },
  roles,
  // A connection delivers messages in order.
  network: { order: 'fifo' },
  faults: ({ partitions }) => ({
    // The service stands for an ensemble with a majority up, so it doesn't crash.
    crash: { roles: ['writer', 'reader'], max: 0, diskless: true },
    ...(partitions > 0 && { partition: { max: partitions, shapes: [[['reader1'], ['service']]] } }),
  }),
  faultNote: sessionNote,
  time: ({ accurate }) => ({ timeouts: accurate ? 'accurate' : 'nondeterministic' }),
  // What a reader can rely on, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable, leadsTo }) => ({
    quiescentFresh: invariant(
      'a reader that is watching and has no messages in flight to it has the current configuration',
      (view) => readersOf(view).every((reader) => !isQuiet(view, reader) || isFresh(view, reader)),
      {
        harm: 'a reader misses a change',
        source: 'Hunt et al. 2010, §2.4, "Configuration Management"',
      },
    ),

    neverMixed: invariant(
      'no reader has a configuration that mixes old and new parts',
      (view) => readersOf(view).every(({ context }) => new Set(context.copy).size <= 1),
      {
        harm: 'a reader mixes old and new',
        source: 'Hunt et al. 2010, §2.3',
        asked: ({ parts }) => parts > 1,
      },
    ),

    fifoClientOrder: invariant(
      'the requests of the writer are executed in order: no part is newer than another while `ready` exists',
      (view) => {
        const { nodes } = view.process('service').context;
        const parts = nodes.filter(({ path }) => path.name !== ready.name);
        return parts.length === nodes.length || new Set(parts.map(({ data }) => data)).size === 1;
      },
      {
        harm: 'writes run out of order',
        source: 'Hunt et al. 2010, §2.3',
        asked: ({ parts }) => parts > 1,
      },
    ),

    neverGoesBack: stepInvariant(
      'a reader never returns to an older configuration while it runs',
      (before, after) =>
        readersOf(after).every(
          ({ alive, context }, index) =>
            !alive || (readersOf(before)[index]?.context.zxid ?? 0) <= context.zxid,
        ),
      { source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Consistency Guarantees"' },
    ),

    catchesUp: leadsTo(
      'every reader eventually has the last change, unless it crashes or its session ends',
      {
        whenever: (view) => view.process('writer').context.values.length === 0,
        eventually: (view) =>
          readersOf(view).every(
            (reader) =>
              !reader.alive ||
              reader.matches('expired') ||
              hasExpiredUnaware(view, reader) ||
              (reader.matches({ connected: 'watching' }) && isFresh(view, reader)),
          ),
      },
      {
        harm: 'a reader never catches up',
        source: 'Hunt et al. 2010, §2.4, "Configuration Management"',
        // Messages arrive, timers fire when they can, and pauses and partitions end.
        fairness: [weak('deliver'), weak('timeout'), weak('resume'), weak('heal')],
      },
    ),

    canFollow: reachable(
      'all changes are done, and every reader has the last one',
      (view) =>
        view.process('writer').context.values.length === 0 &&
        readersOf(view).every((reader) => isFresh(view, reader)),
    ),

    // Not a violation: the reader was notified of a change, and then reads the newest version.
    canSkip: reachable(
      'a reader skips a version of the configuration',
      (view) =>
        view.inFlight('data').some(({ to, data }) => {
          const [known] = readersOf(view).find(({ id }) => id === to)?.context.copy ?? [];
          return known !== undefined && numberOf(data) - numberOf(known) >= 2;
        }),
      { asked: ({ parts }) => parts === 1 },
    ),

    canBeginAgain: reachable(
      'a reader that has read one part is notified of a change of the configuration',
      (view) =>
        readersOf(view).some(
          ({ id, context }) => context.parts.length > 0 && eventsTo(view, id).length > 0,
        ),
      { source: 'Hunt et al. 2010, §2.3', asked: ({ parts }) => parts > 1 },
    ),

    canMissEvent: reachable('a notification is lost because the reader is disconnected', (view) =>
      readersOf(view).some(
        (reader) => reader.matches('disconnected') && eventsTo(view, reader.id).length > 0,
      ),
    ),

    // A watch for a missing node reports nothing if the node was created and deleted while the
    // reader was disconnected.
    canMissReady: reachable(
      '`ready` is created and deleted while a reader waiting for it is disconnected, and the reader never learns of it',
      (view) =>
        readersOf(view).some(
          (reader) =>
            reader.matches('disconnected') &&
            view.inFlight('nodeCreated').some(({ to }) => to === reader.id),
        ) && view.process('service').context.nodes.every(({ path }) => path.name !== ready.name),
      {
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Things to Remember about Watches"',
        asked: ({ parts, writes, partitions }) => parts > 1 && writes > 1 && partitions > 0,
      },
    ),

    canExpire: reachable(
      'a session ends, and its reader is left with an old configuration',
      (view) =>
        readersOf(view).some(
          (reader) =>
            reader.matches('expired') && reader.context.copy.length > 0 && !isFresh(view, reader),
        ),
    ),
  }),
  expectations: ({ writes, accurate }, allowed) => ({
    ...(writes === 1 && { canSkip: 'violated' }),
    // A reader that times out too early, again and again, never gets further.
    ...(!accurate && { catchesUp: 'violated' }),
    // No connection is lost.
    ...(accurate &&
      !allowsAny(allowed, 'partition', 'pause', 'loss') && {
        canMissEvent: 'violated',
        canMissReady: 'violated',
        canExpire: 'violated',
      }),
    // A reader learns that its session has ended only when it reconnects.
    ...(accurate &&
      allowed.faults.partition?.heal === false &&
      !allowsAny(allowed, 'pause', 'loss') && { canExpire: 'violated' }),
  }),
  promises: [
    { properties: ['neverMixed', 'neverGoesBack', 'quiescentFresh'] },
    { asLongAs: 'readers stop timing out', properties: ['catchesUp'] },
  ],
  mutations,
  looks,
  sentences,
});
