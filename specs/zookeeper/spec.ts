import {
  boolean,
  choice,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { losingSession, sessionNote } from '../helpers/sessions.ts';
import { looks, sentences } from './lab/looks.ts';
import type * as api from './messages.ts';
import { mutations } from './mutations.ts';
import { inTurn, serviceOf, sessionEndOf, type Client } from './queue.ts';
import { service } from './service.ts';
import { firstOf, isSame } from './tree.ts';

/** The directory in which the client creates its nodes. */
const directory = 'nodes';

/**
 * A client that creates nodes, deletes them and lists them, one request after another. It detects a
 * change that its watch should have reported first.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.2.
 * Left out: lost connections, which the specs of the recipes have.
 */
const client = setup({
  types: {
    // How many requests it sends.
    input: {} as Client & { readonly requests: number },
    context: {} as Client & {
      readonly requests: number;
      /** The last node it has created. */
      readonly node: api.Path | null;
      /** The list it has read and is watching; `null` if it may have changed. */
      readonly seen: readonly api.Path[] | null;
    },
    events: {} as
      | { type: 'make' | 'remove' | 'look' | 'leave' }
      | Received<
          | api.Created
          | api.Deleted
          | api.Children
          | api.Closed
          | api.SessionExpired
          | api.WatchEvent
        >,
    emitted: {} as Sent<api.Create | api.Delete | api.GetChildren | api.Close>,
  },
  guards: {
    hasRequestsLeft: ({ context }) => context.requests > 0,
    mayRemove: ({ context }) => context.requests > 0 && context.node !== null,
    isExpected: ({ context: { seen } }, { paths }: api.Children) =>
      seen === null ||
      (seen.length === paths.length &&
        seen.every((path) => paths.some((other) => isSame(path, other)))),
  },
  actions: {
    count: assign({ requests: ({ context }) => context.requests - 1 }),
    create: send(serviceOf, ({ context: { session } }) => ({
      type: 'create',
      session,
      directory,
      name: 'node',
      data: '',
      ephemeral: true,
      sequential: true,
    })),
    deleteNode: send(serviceOf, ({ context: { session, node } }) => {
      return { type: 'delete', session, path: node ?? { directory, name: '', sequence: null } };
    }),
    list: send(serviceOf, ({ context: { session } }) => ({
      type: 'getChildren',
      session,
      directory,
      watch: true,
    })),
    close: send(serviceOf, ({ context: { session } }) => ({ type: 'close', session })),
    storeNode: assign({ node: (_, { path }: api.Created) => path }),
    clearNode: assign({ node: null }),
    storeList: assign({ seen: (_, { paths }: api.Children) => inTurn(paths) }),
    clearList: assign({ seen: null }),
  },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ ...input, node: null, seen: null }),
  initial: 'idle',
  on: { nodeChildrenChanged: { actions: 'clearList' }, sessionExpired: '.expired' },
  states: {
    idle: {
      on: {
        make: { guard: 'hasRequestsLeft', target: 'making', actions: 'count' },
        remove: { guard: 'mayRemove', target: 'removing', actions: 'count' },
        look: { guard: 'hasRequestsLeft', target: 'looking', actions: 'count' },
        leave: 'closing',
      },
    },
    making: {
      entry: 'create',
      on: { created: { target: 'idle', actions: withEvent('storeNode') } },
    },
    removing: { entry: 'deleteNode', on: { deleted: { target: 'idle', actions: 'clearNode' } } },
    looking: {
      entry: 'list',
      on: {
        children: [
          { guard: withEvent('isExpected'), target: 'idle', actions: withEvent('storeList') },
          { target: 'surprised' },
        ],
      },
    },
    closing: { entry: 'close', on: { closed: 'closed' } },
    closed: {},
    surprised: {},
    expired: {},
  },
});

const crashable = losingSession(client, sessionEndOf);

const parameters = {
  clients: integer({ min: 1, max: 4, default: 2, says: 'how many clients' }),
  requests: integer({ min: 1, max: 4, default: 2, says: 'how many requests each client sends' }),
  closes: boolean({ says: 'whether clients close their sessions' }),
  elections: integer({ min: 0, max: 2, says: 'how often the servers elect a new leader' }),
  expired: choice(['silent', 'notified'], {
    says: 'whether the watches of a session are silent when it expires, or report its own nodes',
    legacy: 'notified',
    onlyFor: 'old traces',
  }),
};

/** The service without the step that ends the watches of an expiring session first. */
const notifying = service.provide({ actions: { silenceWatches: assign({}) } });

/** The service, and its clients. */
export const roles = ({
  clients,
  requests,
  closes,
  elections,
  expired,
}: ValuesOf<typeof parameters>) => ({
  service: role(expired === 'silent' ? service : notifying, {
    input: { clients: processIds('client', clients) },
    stimuli: Array.from({ length: elections }, (_, before) => {
      return { type: 'elect', epoch: before + 1 };
    }),
  }),
  client: role(crashable, {
    count: clients,
    input: ({ index }) => ({ service: 'service', session: index + 1, requests }),
    stimuli: [...(['make', 'remove', 'look'] as const), ...(closes ? ['leave' as const] : [])],
  }),
});

type View = ViewOf<typeof roles>;

/** The number of watch notifications in flight to a client. */
const eventsTo = (view: View, client: ProcessId) =>
  view.inFlight('nodeChildrenChanged').filter(({ to }) => to === client).length;

const watches = (view: View, session: number) =>
  view.process('service').context.watches.some((watch) => watch.session === session);

const nodesOf = (view: View) => view.process('service').context.nodes;

/** The number of nodes and sessions. Every change affects one of them. */
const entriesOf = (view: View) =>
  nodesOf(view).length + view.process('service').context.sessions.length;

const zxidOf = (view: View) => view.process('service').context.zxid;

const requestsIn = (view: View) => view.messages.filter(({ to }) => to === 'service').length;

/**
 * Whether the service took a step. Otherwise a new notification is only a copy that the network has
 * made.
 */
const hasServed = (before: View, after: View) =>
  zxidOf(before) !== zxidOf(after) || requestsIn(after) < requestsIn(before);

/** ZooKeeper as its clients see it: sessions, ephemeral and sequential nodes, watches. */
export const zookeeper = defineProtocol({
  id: 'zookeeper',
  title: 'ZooKeeper',
  about:
    'ZooKeeper keeps a small tree of nodes for programs that have to agree on something, such as the leader, the configuration, or the running instances. Several servers keep copies of the tree, and a client talks to one of them. To clients it looks like one service that executes one transaction after another and numbers them (zxid).',
  source: 'Hunt et al. 2010; Apache ZooKeeper 2022',
  parameters,
  sizes: {
    tiny: { clients: 2, requests: 2 },
    small: { clients: 2, requests: 3 },
    medium: { clients: 2, requests: 2, closes: true, elections: 1 },
    large: { clients: 2, requests: 4 },
  },
  roles,
  // A connection delivers messages in order. A session can end at any time.
  network: { order: 'fifo' },
  // The service stands for an ensemble with a majority up, so it doesn't crash.
  faults: { crash: { roles: ['client'], max: 0, diskless: true } },
  faultNote: sessionNote,
  // What ZooKeeper guarantees to its clients, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable }) => ({
    numbersDiffer: invariant(
      'no two sequential nodes of a directory have the same number',
      (view) => {
        const numbers = nodesOf(view).map(({ path }) => path.sequence);
        return new Set(numbers).size === numbers.length;
      },
      {
        harm: 'two nodes share a number',
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Sequence Nodes"',
      },
    ),

    ephemeralLifetime: invariant(
      'an ephemeral node exists only while the session that created it is alive',
      (view) => {
        const { sessions } = view.process('service').context;
        return nodesOf(view).every(({ ephemeralOwner }) =>
          sessions.some(({ id }) => id === ephemeralOwner),
        );
      },
      {
        harm: 'a node outlives its session',
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Ephemeral Nodes"',
      },
    ),

    watchBeforeData: invariant(
      'no client sees a change before the notification of its watch',
      (view) => view.all('client').every((client) => !client.matches('surprised')),
      {
        harm: 'a change overtakes its watch',
        source:
          'Apache ZooKeeper 2022, "Programmer\'s Guide", "What ZooKeeper Guarantees about Watches"',
      },
    ),

    watchAtMostOnce: stepInvariant(
      'a watch fires at most once',
      (before, after) =>
        after.all('client').every(({ id, context: { session } }) => {
          const told = eventsTo(after, id) - eventsTo(before, id);
          if (told <= 0 || !hasServed(before, after)) return true;
          return told === 1 && watches(before, session) && !watches(after, session);
        }),
      {
        harm: 'a watch fires twice',
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "ZooKeeper Watches"',
      },
    ),

    zxidOrder: stepInvariant(
      'each change of nodes or sessions gets the next zxid, and a new leader starts with a greater one',
      (before, after) => {
        const last = zxidOf(before);
        const zxid = zxidOf(after);
        if (entriesOf(before) !== entriesOf(after)) return zxid === last + 1;
        return zxid === last || (zxid > last && zxid % firstOf(1) === 0);
      },
      {
        harm: 'a zxid is out of order',
        source:
          'Apache ZooKeeper 2022, "Programmer\'s Guide", "Time in ZooKeeper"; "ZooKeeper Internals"',
      },
    ),

    canSkipNumber: reachable(
      'a number is not reused after its node was deleted',
      (view) => nodesOf(view).length === 1 && nodesOf(view)[0]?.path.sequence === 1,
    ),

    canEndAtOnce: reachable(
      'the end of a session deletes two nodes at once',
      (view) =>
        (view.process('service').context.creates.nodes ?? 0) >= 2 &&
        zxidOf(view) === 3 &&
        nodesOf(view).length === 0,
    ),

    canClose: reachable(
      'a client closes its session, and its node is deleted immediately',
      (view) =>
        view.inFlight('closed').length > 0 &&
        view.process('service').context.creates.nodes === 1 &&
        zxidOf(view) === 2 &&
        nodesOf(view).length === 0,
      { asked: ({ closes }) => closes },
    ),

    canOutlive: reachable(
      'a session and its node survive a change of leader',
      (view) => nodesOf(view).some(({ czxid }) => czxid < firstOf(1) && firstOf(1) <= zxidOf(view)),
      { asked: ({ elections }) => elections > 0 },
    ),

    canBeTold: reachable(
      'a watch notifies a client of a change while the client requests the list',
      (view) =>
        view
          .all('client')
          .some(
            (client) =>
              client.matches('looking') &&
              view.inFlight('nodeChildrenChanged').some(({ to }) => to === client.id),
          ),
    ),
  }),
  expectations: ({ clients, requests, expired }) => ({
    // A client creates a node, deletes it and creates another one. Or another client does, after
    // the session has ended.
    ...(clients === 1 && requests < 3 && { canSkipNumber: 'violated' }),
    ...(requests === 1 && { canEndAtOnce: 'violated' }),
    // A client is notified of its own change before the reply.
    ...(clients === 1 && (requests === 1 || expired === 'silent') && { canBeTold: 'violated' }),
  }),
  promises: [
    {
      properties: [
        'zxidOrder',
        'ephemeralLifetime',
        'watchBeforeData',
        'watchAtMostOnce',
        'numbersDiffer',
      ],
    },
  ],
  mutations,
  looks,
  sentences,
});

export type * from './messages.ts';
export { ensemble, type EnsembleOptions } from './role.ts';
