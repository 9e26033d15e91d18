import {
  boolean,
  broadcast,
  choice,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf } from '#faultline';
import { assign, setup } from 'xstate';
import { isMajority } from '../consensus/majority.ts';
import { resource, type Write } from '../redis-lock/fencing.ts';
import {
  server,
  type CompareAndDelete,
  type CompareAndExpire,
  type Extended,
  type Nil,
  type NotExtended,
  type Ok,
  type Set,
  type Token,
} from '../redis-lock/spec.ts';
import { file, looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations/mutations.ts';
import { forgetfulServer, majorityClient, parallelClient } from './options/options.ts';
import { properties } from './properties.ts';
import { survivors } from './mutations/survivors.ts';

/** What a client asks each instance for: the lock, or more time for the lock that it holds. */
type Request = Set | CompareAndExpire;

type Reply = Received<Ok | Nil | Extended | NotExtended>;

/**
 * A Redlock client. It asks all instances for the lock, one after another. It holds the lock if a majority granted it
 * and the validity time, which starts before the first request, is not over. It extends the lock in the same way.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", sections "The Redlock Algorithm" and "Making the algorithm more
 * reliable: Extending the lock".
 * Differs: the source asks in parallel, as `parallelClient` does. The client doesn't use the lock while it extends it.
 * Left out: replies that arrive after the client has moved on to the next instance; replies of the resource.
 */
export const client = setup({
  types: {
    input: {} as {
      readonly id: ProcessId;
      readonly nodes: readonly ProcessId[];
      /** How often the client tries to acquire the lock. */
      readonly attempts: number;
      /** How often the client extends the lock, over all attempts. */
      readonly extensions: number;
      /** Whether the client derives a fencing token from the counters of the instances. */
      readonly fenced: boolean;
    },
    context: {} as {
      readonly nodes: readonly ProcessId[];
      readonly attempts: number;
      /** How many extensions are left. */
      readonly extensions: number;
      /** The random value of the current attempt, or of the last one. */
      readonly token: Token;
      /** The request that the instances get. After a failed extension it stays `compareAndExpire`. */
      readonly request: Request['type'];
      /** The index of the instance that is asked. */
      readonly asked: number;
      /** How many instances have granted the request. */
      readonly granted: number;
      readonly fenced: boolean;
      /** The greatest counter of the instances that granted the lock; 0 without fencing. */
      readonly counted: number;
      /** The fencing token of the current lock, or of the last one; 0 before the first. */
      readonly fence: number;
    },
    events: {} as { type: 'acquire' | 'extend' | 'work' | 'release' } | Reply,
    emitted: {} as Sent<Request | CompareAndDelete | Write>,
    tags: {} as 'holding',
  },
  guards: {
    hasAttemptsLeft: ({ context }) => context.token.attempt < context.attempts,
    hasExtensionsLeft: ({ context }) => context.extensions > 0,
    hasNextInstance: ({ context }) => context.asked + 1 < context.nodes.length,
    hasMajority: ({ context }) => isMajority(context.granted, context.nodes.length),
    isExpected: ({ context }, { type, from, token }: Reply) =>
      from === context.nodes[context.asked] &&
      token.attempt === context.token.attempt &&
      requestOf(type) === context.request,
  },
  actions: {
    startAttempt: assign({
      token: ({ context: { token } }) => ({ ...token, attempt: token.attempt + 1 }),
      request: 'set',
      counted: 0,
    }),
    startExtension: assign({
      extensions: ({ context }) => context.extensions - 1,
      request: 'compareAndExpire',
    }),
    finishExtension: assign({ request: 'set' }),
    sendRequest: send(
      ({ context: { nodes, asked } }) => nodes[asked] ?? '',
      ({ context: { token, request } }) => ({ type: request, token }),
    ),
    countGrant: assign({ granted: ({ context }) => context.granted + 1 }),
    selectNextInstance: assign({ asked: ({ context }) => context.asked + 1 }),
    resetRound: assign({ asked: 0, granted: 0 }),
    recordCounter: assign({
      counted: ({ context }, { fence }: { readonly fence: number }) =>
        context.fenced ? Math.max(context.counted, fence) : 0,
    }),
    setFencingToken: assign({ fence: ({ context }) => context.counted }),
    write: send('resource1', ({ context: { fence } }) => ({ type: 'write', fence })),
    unlockAll: broadcast(
      ({ context }) => context.nodes,
      ({ context: { token } }) => ({ type: 'compareAndDelete', token }),
    ),
  },
  delays: { nodeTimeout: 10, validity: 20 },
}).createMachine({
  id: 'client',
  meta: { faultline: { mainPath: ['trying.holding', 'trying.written', 'releasing'] } },
  context: ({ input: { id, nodes, attempts, extensions, fenced } }) => ({
    nodes,
    attempts,
    extensions,
    fenced,
    counted: 0,
    fence: 0,
    token: { client: id, attempt: 0 },
    request: 'set',
    asked: 0,
    granted: 0,
  }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        acquire: {
          guard: 'hasAttemptsLeft',
          target: 'trying',
          actions: ['startAttempt', 'sendRequest'],
        },
      },
    },
    trying: {
      // Steps 1, 3 and 4: the validity time starts before the first request, also for a lock that is held.
      after: { validity: 'releasing' },
      initial: 'asking',
      states: {
        // Step 2: ask all instances, one after another, each with a short timeout.
        asking: {
          on: {
            ok: {
              guard: withEvent('isExpected'),
              target: 'granted',
              actions: withEvent('recordCounter'),
            },
            extended: { guard: withEvent('isExpected'), target: 'granted' },
            nil: { guard: withEvent('isExpected'), target: 'next' },
            notExtended: { guard: withEvent('isExpected'), target: 'next' },
          },
          after: { nodeTimeout: 'next' },
        },
        granted: { always: { target: 'next', actions: 'countGrant' } },
        next: {
          always: [
            {
              guard: 'hasNextInstance',
              target: 'asking',
              actions: ['selectNextInstance', 'sendRequest'],
            },
            // Step 3: the lock is acquired if a majority granted it in time.
            { guard: 'hasMajority', target: 'holding' },
            // Step 5: otherwise unlock all instances.
            { target: '#client.releasing' },
          ],
        },
        holding: {
          tags: 'holding',
          entry: ['finishExtension', 'setFencingToken'],
          on: {
            release: '#client.releasing',
            extend: {
              guard: 'hasExtensionsLeft',
              target: '#client.extending',
              actions: 'startExtension',
            },
            work: { target: 'written', actions: 'write' },
          },
        },
        // The client may release the lock while its write is still in flight.
        written: { tags: 'holding', on: { release: '#client.releasing' } },
      },
    },
    // An extension starts a new validity time, again before the first request.
    extending: { entry: 'resetRound', always: { target: 'trying', actions: 'sendRequest' } },
    releasing: { entry: ['unlockAll', 'resetRound'], always: 'idle' },
  },
});

function requestOf(reply: Reply['type']): Request['type'] {
  return reply === 'ok' || reply === 'nil' ? 'set' : 'compareAndExpire';
}

/** The size of the model, and its faults. */
const parameters = {
  nodes: integer({ min: 1, max: 5, default: 3, says: 'how many Redis servers' }),
  asks: choice(['all', 'majority', 'parallel'], {
    says: 'whether a client asks all servers in turn, stops at a majority, or asks all in parallel, as published',
    legacy: 'majority',
  }),
  clients: integer({ min: 1, max: 3, default: 2, says: 'how many clients' }),
  attempts: integer({ min: 1, max: 2, says: 'how often each client tries to acquire the lock' }),
  extensions: integer({ min: 0, max: 1, says: 'how often each client extends the lock' }),
  delay: integer({ min: 0, max: 3, says: 'how many ticks a message may take' }),
  pauses: integer({ min: 0, max: 1, says: 'how many pauses of clients in total' }),
  crashes: integer({ min: 0, max: 1, says: 'how many crashes of servers in total' }),
  amnesias: integer({ min: 0, max: 1, says: 'how many restarts lose the key' }),
  delayed: boolean({
    says: 'whether servers have no persistence, and grant no key for a whole time to live after a restart',
  }),
  drifts: integer({ min: 0, max: 1, says: 'how many times a server clock drifts by a tick' }),
  margin: integer({
    min: 1,
    max: 2,
    says: 'how many ticks clients stop before their first key can expire',
  }),
  fenced: boolean({
    says: 'whether clients derive fencing tokens from the counters of the servers',
  }),
  writes: boolean({ says: 'whether lock holders write to the protected resource' }),
};

/** Independent servers, clients, and the resource that the lock protects. */
export const roles = ({
  nodes,
  asks,
  clients,
  attempts,
  extensions,
  delayed,
  margin,
  fenced,
  writes,
}: ValuesOf<typeof parameters>) => {
  const asking = {
    all: client,
    majority: majorityClient(client),
    parallel: parallelClient(client),
  }[asks];
  const chart = margin === 2 ? asking.provide({ delays: { validity: 10 } }) : asking;
  return {
    node: role(delayed ? forgetfulServer : server, {
      count: nodes,
      input: {},
      durable: delayed ? [] : ['key', 'fence'],
    }),
    client: role(chart, {
      count: clients,
      input: ({ id }) => ({ id, nodes: processIds('node', nodes), attempts, extensions, fenced }),
      stimuli: ['acquire', 'extend', 'release', ...(writes ? ['work' as const] : [])],
      symmetric: true,
    }),
    resource: role(resource, { count: writes ? 1 : 0, input: {}, durable: ['last'] }),
  };
};

const violated = 'violated' as const;

/** A lock on several independent Redis servers. A client holds it when a majority has granted it in time. */
export const redlock = defineProtocol({
  id: 'redlock',
  title: 'Redlock',
  about:
    "Redlock is a lock that several Redis servers grant together, so it stays available while a minority of them is down. The servers don't know of each other. A client asks all servers to set a key with its random value and a time to live. It holds the lock if a majority set the key before the validity time is over. Otherwise, and when it is done, it deletes its key on all servers. A holder that needs more time extends its keys in the same way.",
  source: 'Redis 2024; Kleppmann 2016',
  parameters,
  sizes: {
    tiny: { nodes: 3, delay: 0 },
    small: { nodes: 3, delay: 0, crashes: 1 },
    medium: { nodes: 3, delay: 0, pauses: 1, crashes: 1 },
    extended: { nodes: 3, delay: 0, extensions: 1, crashes: 1 },
    fenced: { nodes: 3, delay: 0, clients: 3, fenced: true },
    written: { nodes: 3, delay: 0, fenced: true, writes: true },
    alone: { nodes: 3, delay: 0, clients: 1, crashes: 1 },
    large: { nodes: 3, delay: 1 },
    parallel: { nodes: 3, delay: 0, asks: 'parallel' },
    'parallel-delay': { nodes: 3, delay: 1, asks: 'parallel' },
    majority: { nodes: 3, delay: 0, extensions: 1, asks: 'majority' },
  },
  sizeDescriptions: {
    extended: 'clients extend the lock',
    fenced: 'three clients derive fencing tokens from counters',
    written: 'holders write to the file with fencing tokens',
    alone: 'a single client, and a server crashes',
    parallel: 'clients ask all servers at once',
    'parallel-delay': 'clients ask all servers at once, and messages take time',
    majority: 'clients stop asking at a majority',
  },
  roles,
  network: { order: 'unordered' },
  faults: ({ pauses, crashes, amnesias, delayed, drifts }) => ({
    ...(pauses > 0 && { pause: { roles: ['client'], max: pauses } }),
    ...(crashes > 0 && {
      // A delayed server keeps nothing on disk, so it has nothing to lose.
      crash: { roles: ['node'], max: crashes, restart: true, amnesia: delayed ? 0 : amnesias },
    }),
    ...(drifts > 0 && { drift: { roles: ['node'], ticks: 1, max: drifts } }),
  }),
  time: ({ delay }) => ({ timeouts: 'timed', tick: 10, delayMax: delay }),
  properties,
  expectations: (chosen) => ({
    ...brokenIn(chosen),
    ...misfencedIn(chosen),
    ...outOfReachIn(chosen),
  }),
  promises: [
    {
      asLongAs:
        'no client is paused, clocks drift by less than the margin, and no server loses a key that is still valid',
      properties: ['mutualExclusion'],
    },
    {
      asLongAs:
        'clocks drift by less than the margin, and no server loses a key that is still valid',
      properties: ['exclusionInTime'],
    },
    { properties: ['deadlockFreedom', 'ownerOnlyRelease'] },
    {
      asLongAs:
        'a majority is up and replies within the validity time, and the client is not paused',
      properties: ['servesLone'],
    },
  ],
  mutations,
  survivors,
  looks,
  sentences,
  resource: file,
  situations: {
    'client1 has two of three nodes': [
      'stimulus acquire at client1',
      'deliver set* client1 → node1',
      'deliver ok* node1 → client1',
      'deliver set* client1 → node2',
      'deliver ok* node2 → client1',
    ],
  },
});

type Parameters = ValuesOf<typeof parameters>;

/** What the faults of a model break. */
function brokenIn({
  nodes,
  asks,
  clients,
  attempts,
  delay,
  pauses,
  crashes,
  ...failing
}: Parameters) {
  const { amnesias, delayed, drifts, margin } = failing;
  const forgets = crashes > 0 && amnesias > 0 && !delayed;
  // Two majorities share a server. With an odd number of servers it may be a single one, and that one may be faulty.
  const isShared = clients > 1 && nodes % 2 === 1;
  // A client that has asked all servers has a key to spare, unless one was down, late, or still had an older key.
  const canLackSpare =
    asks === 'majority' || nodes === 1 || crashes > 0 || delay > 0 || clients * attempts > 2;
  return {
    ...(clients > 1 && pauses > 0 && { mutualExclusion: violated }),
    ...(isShared && canLackSpare && drifts >= margin && { mutualExclusion: violated }),
    ...(isShared && forgets && { mutualExclusion: violated, exclusionInTime: violated }),
    // The validity time ends before a majority has replied, or no majority is up.
    ...((delay > 0 || pauses > 0 || (crashes > 0 && (nodes < 3 || margin === 2))) && {
      servesLone: violated,
    }),
  };
}

/** What is wrong with the fencing tokens, if clients take any. */
function misfencedIn({ nodes, clients, attempts, fenced, pauses, ...failing }: Parameters) {
  const { crashes, amnesias, delayed } = failing;
  const forgets = crashes > 0 && amnesias > 0 && !delayed && nodes % 2 === 1;
  // The greatest counter of a majority may be that of another majority, or lost.
  const isMiscounted = (nodes > 2 && (clients * attempts > 2 || pauses > 0)) || forgets;
  return {
    // A paused client may learn its own counter when another client holds the lock.
    ...(clients > 1 && (isMiscounted || pauses > 0) && { fencesGrow: violated }),
    // A delayed restart protects the key, but not the counter.
    ...(clients > 1 && nodes === 1 && crashes > 0 && delayed && { fencesGrow: violated }),
    ...(clients > 1 && (!fenced || isMiscounted) && { fencingSafety: violated }),
  };
}

/** Witnesses that are unreachable because the model is small or has no faults. */
function outOfReachIn({ nodes, clients, attempts, extensions, delay, ...failing }: Parameters) {
  const { pauses, crashes, delayed, drifts, margin, asks } = failing;
  const turns = clients * attempts;
  const hasSpare = turns === 1 && nodes > 2 && asks !== 'majority';
  const survivesDrift = drifts < margin || hasSpare;
  return {
    ...(crashes === 0 && { canHoldWithoutOne: violated }),
    // It takes enough clients to hold all servers that are up, each without a majority, and at least two.
    ...(clients * Math.floor(nodes / 2) < Math.max(2, nodes - crashes) && { canSplit: violated }),
    ...(turns === 1 && { canHoldInTurn: violated }),
    // A delayed server refuses all requests after a restart.
    ...(turns === 1 && !(delayed && crashes > 0) && { canBeRefused: violated }),
    ...(extensions === 0 && { canHoldOn: violated }),
    // Keys outlive the validity time, so this takes a server that is down or slow, or a wrong clock.
    ...((extensions === 0 || (delay + pauses + crashes === 0 && survivesDrift)) && {
      canFailToHoldOn: violated,
    }),
  };
}
