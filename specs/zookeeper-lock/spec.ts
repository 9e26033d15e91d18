import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  strong,
  weak,
  withEvent,
  withTag,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { areFenced, comesLate, resource } from '../redis-lock/fencing.ts';
import type { Ack, Stale, Write } from '../redis-lock/fencing.ts';
import { allowsAny, losingSession, sessionNote } from '../helpers/sessions.ts';
import * as queue from '../zookeeper/queue.ts';
import type { Client, QueueAnswer, Queued, QueueRequest } from '../zookeeper/queue.ts';
import { ensemble } from '../zookeeper/role.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** The nodes of the lock. */
const directory = 'lock';

/**
 * A client of the lock. It creates a node, and holds the lock when its node is the first.
 *
 * Each node has a unique name (`guid`). With this name, the client can find its node if the
 * connection and the reply to `create` were lost. The number of the node is the fencing token.
 *
 * Source: Apache ZooKeeper 2022, "Recipes and Solutions", section "Locks".
 * Left out: concurrent requests of one client, and requests that are lost with the connection.
 */
const client = setup({
  types: {
    input: {} as Client & {
      readonly resource: ProcessId;
      /** One name for each attempt. */
      readonly guids: readonly string[];
    },
    context: {} as Queued & {
      readonly resource: ProcessId;
      /** Whether a reply of the resource is missing. */
      readonly isWriting: boolean;
    },
    events: {} as { type: 'acquire' | 'work' | 'release' } | Received<QueueAnswer | Ack | Stale>,
    emitted: {} as Sent<QueueRequest | Write>,
    tags: {} as 'queued' | 'holding',
  },
  guards: { ...queue.guards, isAnswered: ({ context }) => !context.isWriting },
  actions: {
    beginWrite: assign({ isWriting: true }),
    write: send(
      ({ context }) => context.resource,
      ({ context: { node } }) => ({ type: 'write', fence: node?.sequence ?? 0 }),
    ),
    endWrite: assign({ isWriting: false }),
    clearNode: assign({ node: null, predecessor: null }),
    ...queue.effects(directory),
  },
  delays: { noPong: 20 },
}).createMachine({
  id: 'client',
  meta: {
    faultline: { mainPath: ['connected.listing', 'connected.holding', 'releasing.deleting'] },
  },
  context: ({ input }) => ({ ...input, ...queue.notQueued, isWriting: false }),
  initial: 'idle',
  on: {
    sessionExpired: { guard: withEvent('isCurrent'), target: '.lost' },
    ack: { actions: 'endWrite' },
    stale: { actions: 'endWrite' },
  },
  states: {
    idle: {
      on: { acquire: { guard: 'hasAttemptsLeft', target: 'connected', actions: 'takeGuid' } },
    },
    connected: {
      initial: 'creating',
      // There was no message from the service for a while, so a lock holder can't rely on the lock
      // now.
      after: { noPong: 'disconnected' },
      states: {
        ...queue.waitingFor('holding'),
        holding: {
          tags: 'holding',
          on: {
            work: { guard: 'isAnswered', actions: ['write', 'beginWrite'] },
            release: { guard: 'isAnswered', target: '#client.releasing' },
          },
        },
      },
    },
    ...queue.comingBack,
    releasing: { ...queue.leavingFor('#client.idle'), exit: 'clearNode' },
    // The node was deleted with the session, so there is nothing to recover.
    lost: {
      entry: 'clearNode',
      on: { acquire: { guard: 'hasAttemptsLeft', target: 'reopening', actions: 'takeGuid' } },
    },
  },
});

const crashable = losingSession(client, queue.sessionEndOf);

const parameters = {
  clients: integer({ min: 1, max: 4, default: 2, says: 'how many clients' }),
  attempts: integer({ min: 1, max: 3, says: 'how often each client tries to acquire the lock' }),
  accurate: boolean({
    default: true,
    says: 'whether sessions end only for clients that are down, paused or partitioned',
  }),
  crashes: integer({ min: 0, max: 4, default: 1, says: 'how many clients crash' }),
  partitions: integer({ min: 0, max: 1, says: 'whether a client can be partitioned' }),
};

/** The service, the clients, and the resource that the lock protects. */
export const roles = ({ clients, attempts }: ValuesOf<typeof parameters>) => {
  const ids = processIds('client', clients);
  return {
    service: ensemble({
      clients: ids,
      // The network below is the connection, so that a check can show what happens without its
      // order.
      ordered: false,
      // No client restores a watch on a missing node.
      remembersWatches: false,
      // `noLostWakeup` expects a write to send its notifications at once. Lag would also multiply
      // the states.
      staleReads: false,
    }),
    client: role(crashable, {
      count: clients,
      input: ({ id, index }) => ({
        service: 'service',
        resource: 'resource',
        session: index + 1,
        guids: Array.from({ length: attempts }, (_, attempt) => `${id}-${attempt + 1}`),
      }),
      stimuli: ['acquire', 'work', 'release'],
      awaits: { noPong: () => ['service'] },
      suspectsPaused: true,
    }),
    resource: role(resource, { input: {}, durable: ['last'] }),
  };
};

type View = ViewOf<typeof roles>;

const clientsIn = (view: View) => view.all('client');

const liveHolders = (view: View) => queue.inSessions(view, withTag(view, 'client', 'holding'));

const isSecond = ({ context }: ReturnType<typeof liveHolders>[number]) =>
  context.node?.sequence === 1;

/**
 * The lock of the ZooKeeper recipes: a queue of nodes, in which each client watches its
 * predecessor's node.
 */
export const zookeeperLock = defineProtocol({
  id: 'zookeeper-lock',
  title: 'ZooKeeper lock',
  about:
    'A lock lets only one client at a time change what several clients share. This one is a recipe of ZooKeeper. Clients queue by creating nodes in one directory. Each node gets the next number (it is sequential), and is deleted when the session of its client ends (it is ephemeral). The client with the lowest number holds the lock. Each of the others watches only the node just before its own, so one client wakes up when a node is deleted, and not the whole herd. It then lists the nodes again, since the deleted node may have belonged to another waiting client.',
  source: 'Apache ZooKeeper 2022; Hunt et al. 2010',
  parameters,
  sizes: {
    tiny: { clients: 2, crashes: 1 },
    small: { clients: 2, crashes: 1, partitions: 1 },
    asynchronous: { clients: 2, crashes: 0, accurate: false },
    medium: { clients: 3, crashes: 1 },
    large: { clients: 3, crashes: 2 },
  },
  sizeDescriptions: { asynchronous: 'a session can end although its client is alive' },
  roles,
  // A connection delivers messages in order, and loses none while it lasts.
  network: { order: 'fifo' },
  faults: ({ crashes, partitions }) => ({
    crash: { roles: ['client'], max: crashes, diskless: true },
    ...(partitions > 0 && { partition: { max: partitions, shapes: [[['client1'], ['service']]] } }),
  }),
  faultNote: sessionNote,
  time: ({ accurate }) => ({ timeouts: accurate ? 'accurate' : 'nondeterministic' }),
  // What the lock guarantees, and situations that can occur.
  //
  // "A client holds the lock" means that the client believes so. It may not know that its session
  // has ended.
  properties: ({ invariant, stepInvariant, reachable, deadlockFree, leadsTo }) => ({
    // Holds only if no live client is considered dead.
    mutualExclusion: invariant(
      'at most one client believes that it holds the lock',
      (view) => withTag(view, 'client', 'holding').length <= 1,
      { harm: 'two clients hold the lock', source: 'Apache ZooKeeper 2022, "Recipes", "Locks"' },
    ),

    exclusionInSessions: invariant(
      'among the clients with a live session, at most one believes that it holds the lock',
      (view) => liveHolders(view).length <= 1,
      {
        harm: 'two live clients hold the lock',
        source: 'Apache ZooKeeper 2022, "Recipes", "Locks"',
      },
    ),

    grantedInOrder: invariant(
      'a lock holder with a live session has the node with the lowest number',
      (view) => queue.haveFirstNode(view, directory, liveHolders(view)),
      { source: 'Hunt et al. 2010, §2.4' },
    ),

    fencingSafety: stepInvariant(
      'the fencing tokens of applied writes never decrease',
      (before, after) => areFenced(before.all('resource'), after.all('resource')),
      {
        harm: 'a former holder writes',
        source: 'Kleppmann 2016, "Making the lock safe with fencing"',
      },
    ),

    noLostWakeup: invariant(
      'a waiting client with a live session watches an existing node, or a notification of its deletion is in flight',
      (view) => queue.areWoken(view, view.all('client')),
      { harm: 'a client misses its turn', source: 'Hunt et al. 2010, §2.4' },
    ),

    noHerd: stepInvariant(
      'at most one client is notified when a node is deleted',
      queue.wakesOneAtMost,
      {
        harm: 'all clients wake at once',
        source: 'Hunt et al. 2010, §2.4, "Simple Locks without Herd Effect"',
      },
    ),

    neverWaitsForItself: invariant(
      'no client waits for a node that it created itself in the same attempt',
      (view) => view.all('client').every(({ context }) => !queue.waitsForItself(context)),
      {
        harm: 'a client waits for itself',
        source: 'Apache ZooKeeper 2022, "Recipes", "Recoverable Errors and the GUID"',
      },
    ),

    neverStarves: leadsTo(
      'a client that requests the lock eventually gets it, unless it crashes or its session ends',
      {
        whenever: (view) => view.process('client1').hasTag('queued'),
        eventually: (view) =>
          !view.process('client1').alive ||
          !view.process('client1').hasTag('queued') ||
          queue.hasExpiredUnaware(view, view.process('client1')),
      },
      {
        harm: 'a client waits forever',
        source: 'Hunt et al. 2010, §2.4',
        // Messages arrive, timers fire when they can, pauses and partitions end, and locks are
        // released.
        fairness: [
          weak('deliver'),
          weak('timeout'),
          weak('resume'),
          weak('heal'),
          strong({ kind: 'stimulus', event: 'release' }),
        ],
      },
    ),

    endsFree: deadlockFree('the protocol stops only when the lock is free and no client waits', {
      ends: (view) =>
        view.process('service').context.nodes.length === 0 &&
        clientsIn(view).every((one) => !one.alive || one.matches('idle') || one.matches('lost')),
    }),

    canQueue: reachable(
      'a client holds the lock, and all others wait',
      (view) =>
        withTag(view, 'client', 'holding').length === 1 &&
        clientsIn(view).every(
          (one) => one.hasTag('holding') || one.matches({ connected: 'waiting' }),
        ),
    ),

    canHoldInTurn: reachable(
      'the owner of the second node holds the lock after the first node was deleted',
      (view) => view.faults.crashes === 0 && liveHolders(view).some(isSecond),
      { asked: (_, counted) => counted.crashes },
    ),

    canInherit: reachable(
      'the owner of the second node holds the lock after the client of the first has crashed',
      (view) => view.faults.crashes > 0 && liveHolders(view).some(isSecond),
      { asked: (_, counted) => counted.crashes },
    ),

    canMissPredecessor: reachable(
      "a client finds that its predecessor's node was deleted after it listed the nodes",
      (view) =>
        clientsIn(view).some(
          ({ id, context }) =>
            context.predecessor !== null && view.inFlight('noNode').some(({ to }) => to === id),
        ),
    ),

    // Only if a client that is alive is considered dead.
    canComeLate: reachable(...comesLate),
  }),
  expectations: ({ clients, attempts, accurate, partitions }, allowed) => {
    const isNeverLate = accurate && !allowsAny(allowed, 'crash', 'pause', 'partition', 'loss');
    const isCutOff = partitions > 0 && allowsAny(allowed, 'partition');
    return {
      // A client that is considered dead still believes that it holds the lock.
      ...(clients > 1 && (!accurate || isCutOff) && { mutualExclusion: 'violated' }),
      // A client that times out too early, again and again, never gets further.
      ...(!accurate && { neverStarves: 'violated' }),
      ...(clients * attempts === 1 && { canHoldInTurn: 'violated' }),
      ...((clients === 1 || !allowsAny(allowed, 'crash')) && { canInherit: 'violated' }),
      ...(clients === 1 && { canMissPredecessor: 'violated' }),
      ...((clients === 1 || isNeverLate) && { canComeLate: 'violated' }),
    };
  },
  promises: [
    {
      asLongAs: 'no client is paused or cut off for so long that its session expires',
      properties: ['mutualExclusion'],
    },
    { properties: ['exclusionInSessions', 'fencingSafety', 'grantedInOrder'] },
    {
      asLongAs: 'holders release the lock, pauses and partitions end, and clients stop timing out',
      properties: ['neverStarves'],
    },
  ],
  mutations,
  looks,
  sentences,
});
