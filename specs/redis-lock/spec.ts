import { boolean, choice, defineProtocol, integer, role, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf } from '#faultline';
import { assign, setup } from 'xstate';
import { extendChart } from '../helpers/extend-chart.ts';
import { resource, type Ack, type Stale, type Write } from './fencing.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { primary, replica } from './options/options.ts';
import { properties } from './properties.ts';
import { expiringReplica, extendingPrimary } from './options/replicated-expiry.ts';
import { survivors } from './survivors.ts';
import * as redis from '../redlock/server.ts';
import type { CompareAndDelete, Extended, Nil, NotExtended, Ok, Token } from '../redlock/server.ts';

export type {
  CompareAndDelete,
  Extended,
  Nil,
  NotExtended,
  Ok,
  Stored,
  Token,
} from '../redlock/server.ts';

/** Client to server: SET key token NX PX, and INCR fence if the key was absent, in one script. */
export type Set = redis.Set & Lifetime;

/** Client to server: reset the time to live of the key if it has this value (a script). */
export type CompareAndExpire = redis.CompareAndExpire & Lifetime;

/** The time to live in milliseconds. Only the ready-made role lets a client choose it. */
type Lifetime = { readonly px?: number };

/**
 * The Redis server of `server.ts`. Its requests can also name a time to live, for the ready-made
 * role.
 */
export const server = extendChart(
  redis.server,
  { events: {} as Received<Set | CompareAndDelete | CompareAndExpire> },
  (context) => context,
);

/**
 * A client. It acquires the lock, writes while it holds it, and stops using it when the validity
 * time is over.
 *
 * Source: Redis 2024, "Distributed Locks with Redis"; Kleppmann 2016, "How to do distributed
 * locking".
 * Differs: the client doesn't use the lock while it waits for an extension, although the old
 * validity time may not be over.
 * Left out: the reply to a release.
 */
const client = setup({
  types: {
    input: {} as {
      readonly id: ProcessId;
      readonly server: ProcessId;
      readonly resource: ProcessId;
      /** How often the client tries to acquire the lock. */
      readonly attempts: number;
      /** How often the client extends its key, in total. */
      readonly extensions: number;
      /** A token is never used twice, even after a crash. */
      readonly recovered?: { readonly token: Token };
    },
    context: {} as {
      readonly server: ProcessId;
      readonly resource: ProcessId;
      readonly attempts: number;
      /** How many extensions are left. */
      readonly extensions: number;
      /** The token of the current attempt, or of the last one. */
      readonly token: Token;
      /** The fencing token of the lock; `null` while the client doesn't hold it. */
      readonly fence: number | null;
    },
    events: {} as
      | { type: 'acquire' | 'work' | 'extend' | 'release' }
      | Received<Ok | Nil | Extended | NotExtended | Ack | Stale>,
    emitted: {} as Sent<Set | CompareAndDelete | CompareAndExpire | Write>,
    tags: {} as 'holding',
  },
  guards: {
    hasAttemptsLeft: ({ context }) => context.token.attempt < context.attempts,
    hasExtensionsLeft: ({ context }) => context.extensions > 0,
    isCurrent: ({ context }, { token }: { readonly token: Token }) =>
      token.attempt === context.token.attempt,
    hasLock: ({ context }) => context.fence !== null,
    isMine: ({ context }, { fence }: { readonly fence: number }) => fence === context.fence,
  },
  actions: {
    startAttempt: assign({
      token: ({ context: { token } }) => ({ ...token, attempt: token.attempt + 1 }),
    }),
    requestLock: send(
      ({ context }) => context.server,
      ({ context: { token } }) => ({ type: 'set', token }),
    ),
    countExtension: assign({ extensions: ({ context }) => context.extensions - 1 }),
    requestExtension: send(
      ({ context }) => context.server,
      ({ context: { token } }) => ({ type: 'compareAndExpire', token }),
    ),
    storeFence: assign({ fence: (_, { fence }: { readonly fence: number }) => fence }),
    clearFence: assign({ fence: null }),
    releaseLock: send(
      ({ context }) => context.server,
      ({ context: { token } }) => ({ type: 'compareAndDelete', token }),
    ),
    releaseLateGrant: send(
      ({ context }) => context.server,
      (_, { token }: { readonly token: Token }) => ({ type: 'compareAndDelete', token }),
    ),
    write: send(
      ({ context }) => context.resource,
      ({ context: { fence } }) => ({ type: 'write', fence: fence ?? 0 }),
    ),
  },
  delays: { validity: 20 },
}).createMachine({
  id: 'client',
  meta: { faultline: { mainPath: ['trying.acquiring', 'trying.holding.writing'] } },
  context: ({ input: { id, server, resource, attempts, extensions, recovered } }) => ({
    server,
    resource,
    attempts,
    extensions,
    token: recovered?.token ?? { client: id, attempt: 0 },
    fence: null,
  }),
  initial: 'idle',
  // The lock is granted after the client has given up. Its release may have arrived before the
  // request.
  on: { ok: { actions: withEvent('releaseLateGrant') } },
  states: {
    idle: {
      entry: 'clearFence',
      on: {
        acquire: {
          guard: 'hasAttemptsLeft',
          target: 'trying',
          actions: ['startAttempt', 'requestLock'],
        },
      },
    },
    // The validity time starts with the request, not with the reply.
    trying: {
      initial: 'acquiring',
      // A second copy of the grant isn't a late grant: the client still uses that key.
      on: { ok: { guard: withEvent('isCurrent') } },
      after: {
        validity: [
          // The client lets the lock expire instead of releasing it, so that no other client gets
          // it before the last write has arrived.
          { guard: 'hasLock', target: 'idle' },
          { target: 'idle', actions: 'releaseLock' },
        ],
      },
      states: {
        acquiring: {
          on: {
            ok: {
              guard: withEvent('isCurrent'),
              target: 'holding',
              actions: withEvent('storeFence'),
            },
            nil: { guard: withEvent('isCurrent'), target: '#client.idle' },
          },
        },
        holding: {
          tags: 'holding',
          initial: 'resting',
          states: {
            resting: {
              on: {
                work: { target: 'writing', actions: 'write' },
                extend: {
                  guard: 'hasExtensionsLeft',
                  target: '#client.renewing',
                  actions: ['countExtension', 'requestExtension'],
                },
                release: { target: '#client.idle', actions: 'releaseLock' },
              },
            },
            // The client waits for the reply, because a lock doesn't order messages in flight.
            writing: {
              on: {
                ack: { guard: withEvent('isMine'), target: 'resting' },
                stale: { guard: withEvent('isMine'), target: '#client.idle' },
              },
            },
          },
        },
        // The client doesn't know yet whether the key still existed, or when the server extended
        // it.
        extending: {
          on: {
            extended: { guard: withEvent('isCurrent'), target: 'holding' },
            notExtended: { guard: withEvent('isCurrent'), target: '#client.idle' },
          },
        },
      },
    },
    // Restarts the validity time with this request.
    renewing: { always: 'trying.extending' },
  },
});

/** The size of the model, its timing and its faults. */
const parameters = {
  clients: integer({ min: 1, max: 4, default: 2, says: 'how many clients' }),
  attempts: integer({ min: 1, max: 3, says: 'how often each client tries to acquire the lock' }),
  extensions: integer({ min: 0, max: 2, says: 'how often each client extends its key' }),
  timed: boolean({ default: true, says: 'whether all clocks run at the same rate' }),
  pauses: integer({ min: 0, max: 2, says: 'how many pauses of clients in total' }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes in total' }),
  replicated: boolean({
    says: 'whether the server has a replica; then only the server crashes, and a new server takes over',
  }),
  copies: choice(['async', 'sync', 'never'], {
    says: 'how an extension reaches the replica: after the reply, as in Redis; before it (WAIT); or never, but a failover renews the key',
    legacy: 'never',
  }),
};

/** A server, an optional replica, the clients, and the resource that the lock protects. */
export const roles = ({
  clients,
  attempts,
  extensions,
  replicated,
  copies,
}: ValuesOf<typeof parameters>) => {
  // Without extensions, a failover can't make a key expire early, so the replica needs no timer.
  const copiesExpiry = extensions > 0 && copies !== 'never';
  const waits = copies === 'sync';
  return {
    // After a failover, the new server only knows the data of the replica.
    server: replicated
      ? role(copiesExpiry ? extendingPrimary(primary(server), waits) : primary(server), {
          input: {},
          durable: [],
        })
      : role(server, { input: {}, durable: ['key', 'fence'] }),
    ...(replicated && {
      replica: role(copiesExpiry ? expiringReplica(replica, waits) : replica, { input: {} }),
    }),
    client: role(client, {
      count: clients,
      input: ({ id }) => ({ id, server: 'server', resource: 'resource', attempts, extensions }),
      durable: ['token'],
      stimuli: ['acquire', 'work', 'extend', 'release'],
      symmetric: true,
    }),
    resource: role(resource, { input: {}, durable: ['last'] }),
  };
};

/** A lock on one Redis server: a key that is set only if absent, and expires. */
export const redisLock = defineProtocol({
  id: 'redis-lock',
  title: 'Redis lock',
  about:
    "A key on a Redis server is a simple lock for several clients. The client that sets the key while it is absent (SET key value NX PX ttl) holds the lock. It releases the lock by deleting the key, if the value is still its own. The key expires, so that a crashed client can't keep the lock. A client must therefore stop using the lock before the key expires. It measures the time from the moment it sent its request, and keeps a safety margin.",
  source: 'Redis 2024; Kleppmann 2016',
  parameters,
  sizes: {
    tiny: { clients: 2, attempts: 1 },
    small: { clients: 2, attempts: 1, pauses: 1, crashes: 1 },
    medium: { clients: 2, attempts: 2 },
    extended: { clients: 2, attempts: 1, extensions: 1 },
    replicated: { clients: 2, attempts: 1, crashes: 1, replicated: true },
    large: { clients: 3, attempts: 1, pauses: 1 },
    untimed: { clients: 2, attempts: 1, timed: false },
    synchronous: { extensions: 1, crashes: 1, replicated: true, copies: 'sync' },
  },
  sizeDescriptions: {
    extended: 'clients extend their keys',
    replicated: 'a replica takes over when the server crashes',
    untimed: 'timers fire at any moment',
    synchronous: 'extensions wait for the replica',
  },
  roles,
  network: { order: 'unordered' },
  faults: ({ pauses, crashes, replicated }) => ({
    ...(pauses > 0 && { pause: { roles: ['client'], max: pauses } }),
    ...(crashes > 0 && {
      crash: { max: crashes, restart: true, ...(replicated && { roles: ['server'] }) },
    }),
  }),
  time: ({ timed }) => (timed ? { timeouts: 'timed', tick: 10 } : { timeouts: 'nondeterministic' }),
  properties,
  expectations: ({
    clients,
    attempts,
    timed,
    pauses,
    crashes,
    extensions,
    replicated,
    copies,
  }) => ({
    // This takes a second attempt, by another client or the same one.
    ...(clients * attempts === 1
      ? { canHoldInTurn: 'violated', canBeRefused: 'violated', canComeLate: 'violated' }
      : { neverStarves: 'violated' }),
    ...(extensions === 0 && { canHoldOn: 'violated' }),
    // A request that arrives before the new server has the data of the replica is lost.
    ...(replicated && crashes > 0 && { progress: 'violated' }),
    ...(clients > 1 && (!timed || pauses > 0) && { mutualExclusion: 'violated' }),
    // A failover loses an extension that the client relies on.
    ...(clients > 1 &&
      replicated &&
      crashes > 0 &&
      extensions > 0 &&
      copies === 'async' && { mutualExclusion: 'violated' }),
  }),
  promises: [
    {
      asLongAs:
        'no client is paused, clocks run at the same rate, and no restart or failover loses the key or an extension',
      properties: ['mutualExclusion'],
    },
    {
      asLongAs:
        'the resource remembers the highest token that it has seen, and the server never loses its counter',
      properties: ['fencingSafety'],
    },
    { properties: ['ownerOnlyRelease', 'deadlockFreedom'] },
    { asLongAs: 'no request is lost in a failover', properties: ['progress'] },
  ],
  mutations,
  survivors,
  looks,
  sentences,
  situations: {
    'The lock expires while it is held': [
      'stimulus acquire at client1',
      'deliver set* client1 → server',
      'deliver ok* server → client1',
      'tick',
      'tick',
    ],
  },
});
