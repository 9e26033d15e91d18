import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  weak,
  withEvent,
} from '#faultline';
import type { Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { allowsAny, hasRestarted, losingSession, sessionNote } from '../helpers/sessions.ts';
import type * as api from '../zookeeper/messages.ts';
import { connectAgain, listIn, serviceOf, sessionEndOf, type Client } from '../zookeeper/queue.ts';
import { ensemble } from '../zookeeper/role.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** The constant part of an instance's context. */
export interface Instance extends Client {
  /** The address of the instance. */
  readonly address: string;
  /** How many new sessions it can open. */
  readonly reopenings: number;
}

/**
 * An instance of a service. When it is ready, it creates an ephemeral node with its address. It
 * creates a new one for each session.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.4, "Group Membership".
 * Left out: an instance that shuts down on its own.
 */
const provider = setup({
  types: {
    input: {} as Instance,
    // Whether it can serve clients.
    context: {} as Instance & { readonly isReady: boolean },
    events: {} as
      | { type: 'ready' }
      | Received<api.Created | api.Children | api.Connected | api.Opened | api.SessionExpired>,
    emitted: {} as Sent<api.Create | api.GetChildren | api.Connect | api.Open>,
  },
  guards: {
    mayReopen: ({ context }) => context.reopenings > 0 && !hasRestarted(context),
    isReady: ({ context }) => context.isReady,
    isListed: ({ context: { address } }, { paths }: api.Children) =>
      paths.some(({ name }) => name === address),
  },
  actions: {
    setReady: assign({ isReady: true }),
    register: send(serviceOf, ({ context: { session, address } }) => ({
      type: 'create',
      session,
      directory: 'instances',
      name: address,
      data: address,
      ephemeral: true,
      sequential: true,
    })),
    list: send(serviceOf, listIn('instances')),
    connect: send(serviceOf, connectAgain),
    openSession: send(serviceOf, { type: 'open' }),
    countReopening: assign({ reopenings: ({ context }) => context.reopenings - 1 }),
    storeSession: assign({ session: (_, { session }: api.Opened) => session }),
  },
  delays: { noPong: 20 },
}).createMachine({
  id: 'provider',
  meta: { faultline: { mainPath: ['connected.registered'] } },
  context: ({ input }) => ({ ...input, isReady: false }),
  initial: 'starting',
  on: {
    sessionExpired: [
      { guard: 'mayReopen', target: '.reopening', actions: 'countReopening' },
      { target: '.gone' },
    ],
  },
  states: {
    starting: { on: { ready: { target: 'connected', actions: 'setReady' } } },
    connected: {
      initial: 'registering',
      after: { noPong: 'disconnected' },
      states: { registering: { entry: 'register', on: { created: 'registered' } }, registered: {} },
    },
    disconnected: { entry: 'connect', on: { connected: 'recovering' } },
    // The node may exist, even if the reply was lost with the connection.
    recovering: {
      entry: 'list',
      after: { noPong: 'disconnected' },
      on: {
        children: [
          { guard: withEvent('isListed'), target: 'connected.registered' },
          { target: 'connected' },
        ],
      },
    },
    reopening: {
      entry: 'openSession',
      on: {
        opened: [
          { guard: 'isReady', target: 'connected', actions: withEvent('storeSession') },
          { target: 'starting', actions: withEvent('storeSession') },
        ],
      },
    },
    gone: {},
  },
});

/**
 * A client that looks for the instances of a service. One request lists their nodes and watches the
 * list. Then it reads the address in each node.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.4, "Group Membership".
 * Left out: a new session after an expired one, in which the consumer would start again.
 */
const consumer = setup({
  types: {
    input: {} as Client,
    context: {} as Client & {
      /** The known addresses of the instances. */
      readonly addresses: readonly string[];
      /** For the current list: the nodes that are left to read, and the addresses found so far. */
      readonly missing: readonly api.Path[];
      readonly found: readonly string[];
    },
    events: {} as Received<
      api.Children | api.Data | api.WatchEvent | api.Connected | api.SessionExpired
    >,
    emitted: {} as Sent<api.GetChildren | api.GetData | api.Connect>,
  },
  guards: { hasAll: ({ context }) => context.missing.length === 0 },
  actions: {
    listAndWatch: send(serviceOf, ({ context: { session } }) => {
      return { type: 'getChildren', session, directory: 'instances', watch: true };
    }),
    readAddress: send(serviceOf, ({ context: { session, missing } }) => ({
      type: 'getData',
      session,
      path: missing[0] ?? { directory: 'instances', name: '', sequence: null },
      watch: false,
    })),
    connect: send(serviceOf, connectAgain),
    startList: assign((_, { paths }: api.Children) => ({ missing: paths, found: [] })),
    storeAddress: assign({
      found: ({ context: { found } }, { data }: api.Data) => [...found, data],
    }),
    advance: assign({ missing: ({ context: { missing } }) => missing.slice(1) }),
    clearList: assign({ missing: [], found: [] }),
    publishList: assign(({ context: { found } }) => ({ addresses: found, found: [] })),
  },
  delays: { noPong: 20 },
}).createMachine({
  id: 'consumer',
  meta: { faultline: { mainPath: ['connected.listing', 'connected.asking', 'connected.settled'] } },
  context: ({ input }) => ({ ...input, addresses: [], missing: [], found: [] }),
  initial: 'connected',
  on: { sessionExpired: '.expired' },
  states: {
    connected: {
      initial: 'listing',
      after: { noPong: 'disconnected' },
      // The list has changed, so the current reads are useless. This notification arrives before
      // any reply that shows the change, so the consumer never waits for the address of a deleted
      // node.
      on: { nodeChildrenChanged: '.listing' },
      states: {
        listing: {
          entry: ['clearList', 'listAndWatch'],
          on: { children: { target: 'asking', actions: withEvent('startList') } },
        },
        asking: {
          initial: 'next',
          states: {
            next: {
              always: [
                { guard: 'hasAll', target: '#consumer.connected.settled' },
                { target: 'waiting' },
              ],
            },
            waiting: {
              entry: 'readAddress',
              on: { data: { target: 'next', actions: [withEvent('storeAddress'), 'advance'] } },
            },
          },
        },
        settled: { entry: 'publishList' },
      },
    },
    // The known addresses may be outdated, but they are better than none.
    disconnected: { entry: 'connect', on: { connected: 'connected' } },
    expired: {},
  },
});

const crashable = losingSession(provider, sessionEndOf);

const parameters = {
  providers: integer({ min: 1, max: 4, default: 2, says: 'how many instances' }),
  reopenings: integer({ min: 0, max: 2, default: 1, says: 'how many new sessions each may open' }),
  accurate: boolean({
    default: true,
    says: 'whether sessions end only for processes that are down, paused or partitioned',
  }),
  crashes: integer({ min: 0, max: 4, default: 1, says: 'how many instances crash' }),
  partitions: integer({
    min: 0,
    max: 2,
    default: 1,
    says: 'how often an instance or the consumer is partitioned',
  }),
};

/** ZooKeeper, the instances, and the consumer. */
export const roles = ({ providers, reopenings }: ValuesOf<typeof parameters>) => {
  const ids = processIds('provider', providers);
  return {
    service: ensemble({
      clients: ['consumer', ...ids],
      // The network below is the connection, so that a check can show what happens without its
      // order.
      ordered: false,
      // The consumer lists the instances again after `connect`, so it needs no restored watch.
      remembersWatches: false,
      // `settledAccurate` expects a write to send its notifications at once. Lag would also
      // multiply the states.
      staleReads: false,
    }),
    provider: role(crashable, {
      count: providers,
      input: ({ id, index }) => {
        return { service: 'service', session: index + 2, address: id, reopenings };
      },
      stimuli: ['ready'],
      awaits: { noPong: () => ['service'] },
      suspectsPaused: true,
    }),
    consumer: role(consumer, {
      input: { service: 'service', session: 1 },
      awaits: { noPong: () => ['service'] },
      suspectsPaused: true,
    }),
  };
};

type View = ViewOf<typeof roles>;

/** Messages arrive, timers fire when they can, and pauses end. */
const fair = [weak('deliver'), weak('timeout'), weak('resume')];

const knows = (view: View, address: string) =>
  view.process('consumer').context.addresses.includes(address);

const registered = (view: View) => view.process('service').context.nodes.map(({ data }) => data);

function isAccurate(view: View): boolean {
  const { addresses } = view.process('consumer').context;
  const there = registered(view);
  return addresses.length === there.length && there.every((address) => addresses.includes(address));
}

const isQuiet = (view: View) =>
  view.process('consumer').matches({ connected: 'settled' }) &&
  view.messages.every(({ from, to }) => from !== 'consumer' && to !== 'consumer');

/** Whether the first instance or the consumer is down or disconnected. */
function isOutOfPlay(view: View): boolean {
  const provider = view.process('provider1');
  const hasNoSessionLeft = provider.matches('gone') && provider.context.reopenings === 0;
  return !provider.alive || hasNoSessionLeft || view.process('consumer').matches('expired');
}

/** Instances of a service that register with ZooKeeper, and a consumer that finds them there. */
export const zookeeperDiscovery = defineProtocol({
  id: 'zookeeper-discovery',
  title: 'ZooKeeper service discovery',
  about:
    "Service discovery tells clients which instances of a service are running. An instance creates a ZooKeeper node with its address when it is ready. The node is deleted with the instance's session, so an instance that crashes disappears from the list when its session ends. A consumer lists the nodes and watches the list with one request, then reads the address in each node. When the list changes, it starts over.",
  source: 'Hunt et al. 2010',
  parameters,
  sizes: {
    tiny: { providers: 1, crashes: 1, partitions: 1 },
    small: { providers: 1, crashes: 1, partitions: 2 },
    asynchronous: { providers: 1, crashes: 1, partitions: 0, accurate: false },
    medium: { providers: 2, crashes: 1, partitions: 1 },
    large: { providers: 2, crashes: 1, partitions: 2 },
  },
  sizeDescriptions: { asynchronous: 'a session can end although its client is alive' },
  roles,
  // A connection delivers messages in order.
  network: { order: 'fifo' },
  faults: ({ crashes, partitions }) => ({
    crash: { roles: ['provider'], max: crashes, diskless: true },
    ...(partitions > 0 && {
      partition: {
        max: partitions,
        shapes: [
          [['provider1'], ['service']],
          [['consumer'], ['service']],
        ],
      },
    }),
  }),
  faultNote: sessionNote,
  time: ({ accurate }) => ({ timeouts: accurate ? 'accurate' : 'nondeterministic' }),
  // What a consumer can rely on, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable, leadsTo }) => ({
    noGhost: invariant(
      'an instance that has no session has no node',
      (view) => {
        const { sessions } = view.process('service').context;
        return registered(view).every((address) =>
          sessions.some(({ client }) => client === address),
        );
      },
      {
        harm: 'a dead instance stays listed',
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Ephemeral Nodes"',
      },
    ),

    listedIsReady: invariant(
      'an instance that has a node is ready, unless it has crashed',
      (view) =>
        view
          .all('provider')
          .filter(
            ({ alive, context }) =>
              alive && !hasRestarted(context) && registered(view).includes(context.address),
          )
          .every(({ context }) => context.isReady),
      { harm: 'an instance is listed too early' },
    ),

    settledAccurate: invariant(
      'the consumer knows exactly the existing nodes when it is idle and no message is in flight to it',
      (view) => !isQuiet(view) || isAccurate(view),
      {
        harm: 'the consumer’s list is stale',
        source: 'Hunt et al. 2010, §2.4, "Group Membership"',
      },
    ),

    keepsWhatItKnows: stepInvariant(
      'the consumer keeps its list of instances when it loses its connection',
      (before, after) =>
        !after.process('consumer').matches('disconnected') ||
        before.process('consumer').context.addresses.length ===
          after.process('consumer').context.addresses.length,
      { harm: 'the consumer loses its list' },
    ),

    readyIsListed: leadsTo(
      'an instance that is ready is eventually discovered, unless it crashes, provided that partitions heal',
      {
        whenever: (view) => view.process('provider1').context.isReady,
        eventually: (view) => isOutOfPlay(view) || knows(view, 'provider1'),
      },
      {
        harm: 'an instance is never found',
        source: 'Hunt et al. 2010, §2.4, "Group Membership"',
        fairness: fair,
        assumes: ['heal'],
      },
    ),

    deadIsDropped: leadsTo(
      'an instance that has crashed is eventually removed from the list, provided that partitions heal',
      {
        whenever: (view) => !view.process('provider1').alive,
        eventually: (view) =>
          view.process('consumer').matches('expired') || !knows(view, 'provider1'),
      },
      {
        harm: 'a dead instance is never removed',
        source: 'Hunt et al. 2010, §2.4, "Group Membership"',
        fairness: fair,
        assumes: ['heal'],
      },
    ),

    canKnowAll: reachable(
      'the consumer knows every instance',
      (view) => view.process('consumer').context.addresses.length === view.all('provider').length,
    ),

    canKnowDead: reachable(
      'the consumer lists a crashed instance, and no notification is in flight yet',
      (view) => isQuiet(view) && !view.process('provider1').alive && knows(view, 'provider1'),
    ),

    canVanish: reachable(
      'an instance disappears after it was listed, but before its address was read',
      (view) => view.inFlight('noNode').length > 0,
    ),

    canComeBack: reachable(
      'an instance that was partitioned for too long has created another node, and is listed again',
      (view) =>
        (view.process('service').context.creates.instances ?? 0) > view.all('provider').length &&
        knows(view, 'provider1') &&
        isQuiet(view),
    ),

    canBeOld: reachable(
      'the consumer continues to use a crashed instance while it is partitioned',
      (view) =>
        view.process('consumer').matches('disconnected') &&
        !view.process('provider1').alive &&
        knows(view, 'provider1'),
    ),
  }),
  expectations: ({ reopenings, accurate }, allowed) => {
    const { partition, total = Infinity } = allowed.faults;
    const crashes = allowsAny(allowed, 'crash');
    const disconnects = !accurate || allowsAny(allowed, 'partition', 'pause', 'loss');
    const reconnects =
      disconnects &&
      (!accurate || partition?.heal !== false || allowsAny(allowed, 'pause', 'loss'));
    return {
      // A client that times out too early, again and again, never gets further.
      ...(!accurate && { readyIsListed: 'violated' }),
      ...(!accurate && crashes && { deadIsDropped: 'violated' }),
      ...(!crashes && { canKnowDead: 'violated' }),
      ...((!crashes || !disconnects || (accurate && total < 2)) && { canBeOld: 'violated' }),
      ...(!crashes && !disconnects && { canVanish: 'violated' }),
      ...((reopenings === 0 || !reconnects) && { canComeBack: 'violated' }),
    };
  },
  promises: [
    { asLongAs: 'clients stop timing out', properties: ['readyIsListed', 'deadIsDropped'] },
    { properties: ['settledAccurate', 'listedIsReady'] },
  ],
  mutations,
  looks,
  sentences,
});
