import {
  boolean,
  defaultFairness,
  defineProtocol,
  integer,
  monitor,
  processIds,
  role,
  send,
  strong,
  weak,
  withEvent,
  withTag,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, emit, setup } from 'xstate';
import type * as api from '../servers/etcd/messages.ts';
import * as queue from '../servers/etcd/queue.ts';
import type { Newcomer, Queued } from '../servers/etcd/queue.ts';
import { serverOf, guarded, putsUnlessThere, reads } from '../servers/etcd/requests.ts';
import { server } from '../servers/etcd/server.ts';
import { isLive, keyOf, keysIn } from '../servers/etcd/store.ts';
import { losingSession, sessionNote } from '../helpers/sessions.ts';
import { file, looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** Observed: a client starts or stops to believe that it holds the lock. */
type Belief = { readonly type: 'acquired' } | { readonly type: 'released' };

/** The key that lock holders write. */
const data: api.Key = ['data'];

/** Each client that holds the lock or waits for it has a key under this path. */
const lock: api.Key = ['lock'];

/**
 * A client of the lock. It creates a key under the lock prefix, and holds the lock if no older key
 * exists. Otherwise it waits until the newest of the older keys is deleted, and checks again.
 *
 * Source: etcd 2024, `client/v3/concurrency`, `mutex.go` and `key.go`: Lock, tryAcquire,
 * waitDeletes, Unlock.
 * Differs: Unlock deletes the key only if the client created it for this lock, as issue 22082
 * suggests.
 * Left out: TryLock, a client that stops waiting, and a new session after a lost one.
 */
const client = setup({
  types: {
    input: {} as Newcomer,
    context: {} as Queued,
    events: {} as
      | { type: 'lock' | 'work' | 'unlock' }
      | Received<
          | api.TxnResponse
          | api.LeaseNotFound
          | api.WatchResponse
          | api.WatchCanceled
          | api.LeaseExpired
        >,
    emitted: {} as Sent<api.Txn | api.Watch> | Belief,
    tags: {} as 'holding',
  },
  guards: {
    ...queue.guards,
    isFirst: ({ context }, { call, succeeded, revision, found }: api.TxnResponse) =>
      call === context.calls &&
      found[1]?.[0]?.createRevision === (succeeded ? revision : found[0]?.[0]?.createRevision),
    findsOwn: ({ context }, { call, found }: api.TxnResponse) =>
      call === context.calls && found[0]?.[0]?.createRevision === context.revision,
  },
  actions: {
    // A client that already has a key in this session keeps using it.
    putKey: send(serverOf, ({ context: { lease, calls } }) =>
      putsUnlessThere(calls, { kind: 'put', key: queue.keyIn(lock, lease), value: 0, lease }),
    ),
    findOwn: send(serverOf, ({ context: { lease, calls } }) =>
      reads(calls, queue.keyIn(lock, lease)),
    ),
    write: send(serverOf, ({ context: { lease, calls, revision } }) =>
      guarded(calls, {
        key: queue.keyIn(lock, lease),
        createRevision: revision,
        operation: { kind: 'put', key: data, value: revision, lease: null },
      }),
    ),
    observeAcquired: emit({ type: 'acquired' }),
    observeReleased: emit({ type: 'released' }),
    ...queue.effects(lock),
  },
  delays: { retryTimeout: 1000 },
}).createMachine({
  id: 'client',
  meta: { faultline: { mainPath: ['acquiring', 'holding.written', 'releasing'] } },
  context: queue.notQueued,
  initial: 'idle',
  on: { leaseExpired: '.lost' },
  states: {
    idle: { on: { lock: { guard: 'mayBegin', target: 'acquiring', actions: 'beginRound' } } },
    acquiring: {
      entry: ['nextCall', 'putKey'],
      on: {
        txnResponse: [
          { guard: withEvent('isFirst'), target: 'holding', actions: withEvent('storeRevision') },
          { guard: withEvent('isAwaited'), target: 'waiting', actions: withEvent('storeRevision') },
        ],
        leaseNotFound: 'lost',
      },
    },
    waiting: {
      initial: 'finding',
      on: { watchCanceled: { guard: withEvent('isMine'), target: '.finding' } },
      states: {
        ...queue.waitingFor('confirming'),
        // The lease may have expired while the client was waiting, so its key may be gone.
        confirming: {
          entry: ['nextCall', 'findOwn'],
          on: {
            txnResponse: [
              { guard: withEvent('findsOwn'), target: '#client.holding' },
              { guard: withEvent('isAwaited'), target: '#client.lost' },
            ],
          },
        },
      },
    },
    holding: {
      tags: 'holding',
      entry: 'observeAcquired',
      exit: 'observeReleased',
      initial: 'fresh',
      states: {
        fresh: { on: { work: 'writing', unlock: '#client.releasing' } },
        writing: {
          entry: ['nextCall', 'write'],
          on: {
            txnResponse: [
              { guard: withEvent('hasSucceeded'), target: 'written' },
              { guard: withEvent('isAwaited'), target: '#client.lost' },
            ],
          },
        },
        written: { on: { unlock: '#client.releasing' } },
      },
    },
    releasing: queue.leaving,
    lost: {},
  },
});

type Heard = Received<api.Observation | Belief>;

/**
 * Detects a second lock holder, unless the lease of the client at the head of the queue has
 * expired.
 */
const exclusionChart = setup({
  types: {
    context: {} as {
      /** The leases of the lock keys, in the order in which the keys were created. */
      readonly queue: readonly api.LeaseId[];
      /** The client that believes that it holds the lock. */
      readonly holder: ProcessId | null;
    },
    events: {} as Heard,
    tags: {} as 'violation',
  },
  guards: {
    isFirst: ({ context }, { lease }: { readonly lease: api.LeaseId }) =>
      context.queue[0] === lease,
    isFree: ({ context }) => context.holder === null,
    isHolder: ({ context, event }) => context.holder === event.from,
  },
  actions: {
    recordQueue: assign({
      queue: ({ context }, { changes }: { readonly changes: readonly api.Change[] }) =>
        changes.reduce(withChange, context.queue),
    }),
    recordHolder: assign({ holder: ({ event }) => event.from }),
    clearHolder: assign({ holder: null }),
    clearAll: assign({ holder: null, queue: [] }),
  },
}).createMachine({
  id: 'exclusion',
  context: { queue: [], holder: null },
  initial: 'watching',
  states: {
    watching: {
      on: {
        changed: { actions: withEvent('recordQueue') },
        // The client at the head of the queue doesn't know that its lease has expired. From now on,
        // there is no guarantee.
        expired: { guard: withEvent('isFirst'), target: 'excused', actions: 'clearAll' },
        acquired: [{ guard: 'isFree', actions: 'recordHolder' }, { target: 'violated' }],
        released: { guard: 'isHolder', actions: 'clearHolder' },
      },
    },
    excused: {},
    violated: { tags: 'violation' },
  },
});

function withChange(queue: readonly api.LeaseId[], change: api.Change): readonly api.LeaseId[] {
  const [start, lease = ''] = keyOf(change);
  if (start !== lock[0]) return queue;
  return change.kind === 'put' ? [...queue, lease] : queue.filter((other) => other !== lease);
}

/** What clients can rely on, as long as the lease at the head of the queue doesn't expire. */
const monitors = {
  exclusion: monitor(
    'at most one client believes that it holds the lock, until the lease of a client at the head of the queue expires',
    exclusionChart,
    { harm: 'two clients hold the lock', source: 'Kingsbury 2020, "etcd 3.4.3"' },
  ),
};

const crashable = losingSession(client, () => ({ type: 'leaseExpired' }));

const parameters = {
  clients: integer({ min: 1, max: 4, default: 2, says: 'how many clients' }),
  rounds: integer({ min: 1, max: 3, says: 'how often each client acquires the lock' }),
  expiries: integer({ min: 0, max: 4, default: 1, says: 'how many leases may expire' }),
  retries: integer({ min: 0, max: 2, says: 'how often each client repeats its request to unlock' }),
  writes: boolean({ default: true, says: 'whether lock holders write to the protected resource' }),
  compactions: integer({ min: 0, max: 2, says: 'how many compactions' }),
};

/** etcd, and the clients, each with its own session. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { clients, rounds, retries, writes, expiries, compactions } = given;
  const leases = processIds('client', clients);
  return {
    server: role(server, {
      input: { leases, expiries, compactions, progress: 0 },
      stimuli: [...leases.map((lease) => ({ type: 'expire', lease }) as const), 'compact'],
    }),
    client: role(crashable, {
      count: clients,
      input: ({ id }) => ({ id, server: 'server', rounds, retries }),
      stimuli: ['lock', 'unlock', ...(writes ? ['work' as const] : [])],
      symmetric: true,
    }),
  };
};

type View = ViewOf<typeof roles>;

/** Messages arrive, pauses end, and locks are released. */
const fair = [weak('deliver'), weak('resume'), strong({ kind: 'stimulus', event: 'unlock' })];

/** The lock holders with a valid lease that had to wait for the deletion of another key. */
function holdersThatWaited(view: View) {
  const { history } = view.process('server').context.store;
  return withTag(view, 'client', 'holding').filter(
    ({ context: { calls, lease, revision } }) =>
      // A client that didn't have to wait makes at most two calls: one for the lock and one to
      // write.
      calls > 2 &&
      isLive(view, lease) &&
      // The first entry of the history contains the changes of revision 2.
      history.slice(revision - 1).some((changes) => changes.some(({ kind }) => kind === 'delete')),
  );
}

/** The lock revision under which the data was last written; 0 before that. */
function written(view: View): number {
  const { keys } = view.process('server').context.store;
  return keys.find(({ key }) => key[0] === data[0])?.value ?? 0;
}

const awaitsExpiry = (view: View) => queue.awaitsExpiry(keysIn(view, lock), view.all('client'));

function isSeeking(view: View): boolean {
  const client = view.process('client1');
  return client.matches('acquiring') || client.matches('waiting');
}

const clientsIn = (view: View) => view.all('client');

/** Whether no lease has expired. */
const isIntact = (view: View) =>
  clientsIn(view).every(({ context }) => isLive(view, context.lease));

/** The lock of the etcd client library: a queue of keys, each attached to a lease. */
export const etcdLock = defineProtocol({
  id: 'etcd-lock',
  title: 'etcd lock',
  about:
    'A lock lets only one client at a time change what several clients share. The client library of etcd has one. Each client joins a queue by writing a key, which is attached to the lease of its session. The client with the oldest key holds the lock. Every other client waits for the key just before its own to be deleted, then checks again whether it is first. Then it has to check that its own key still exists: its lease may have expired while it waited. etcd 3.4 lacked this check.',
  source: 'etcd 2024; Kingsbury 2020',
  parameters,
  sizes: {
    tiny: { clients: 2, expiries: 1, writes: false },
    small: { clients: 2, expiries: 1 },
    medium: { clients: 2, rounds: 2, expiries: 1, writes: false },
    large: { clients: 3, expiries: 1, writes: false },
    retrying: { clients: 2, rounds: 2, retries: 1, expiries: 0, writes: false },
  },
  sizeDescriptions: { retrying: 'a client repeats its unlock, and locks again' },
  roles,
  // Each call has its own stream, so messages can be reordered. A repeated request that is still in
  // flight is not added again.
  network: { order: 'set' },
  // The server stands for a cluster with a majority up, so it doesn't crash.
  faults: { crash: { roles: ['client'], max: 0, diskless: true } },
  faultNote: sessionNote,
  // What the lock guarantees, what it doesn't, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable, deadlockFree, leadsTo }) => ({
    // Not guaranteed: a client learns later that its lease has expired.
    mutualExclusion: invariant(
      'at most one client believes that it holds the lock',
      (view) => withTag(view, 'client', 'holding').length <= 1,
      { harm: 'two clients hold the lock', source: 'against Kingsbury 2020, "etcd 3.4.3"' },
    ),

    exclusionByKey: invariant(
      'a client that believes it holds the lock and has a valid lease has the oldest key',
      (view) => {
        const [first] = keysIn(view, lock);
        return withTag(view, 'client', 'holding').every(
          ({ context }) => !isLive(view, context.lease) || first?.lease === context.lease,
        );
      },
      { source: 'etcd 2024, `client/v3/concurrency`, `mutex.go`' },
    ),

    fencingSafety: stepInvariant(
      'a write of a lock holder is not overwritten by an earlier holder',
      (before, after) => written(before) <= written(after),
      {
        harm: 'a change is lost',
        source: 'etcd 2024, "etcd versus other key-value stores", notes on lock and lease',
      },
    ),

    neverStarves: leadsTo(
      'a client that asks for the lock gets it, or loses its session, provided that the leases of crashed clients expire',
      {
        whenever: (view) => isSeeking(view),
        eventually: (view) => !isSeeking(view) || awaitsExpiry(view),
      },
      {
        harm: 'a client waits forever',
        source: 'etcd 2024, `client/v3/concurrency`, `mutex.go`',
        fairness: fair,
      },
    ),

    noticesExpiry: leadsTo(
      'a client whose lease has expired eventually learns of it, whatever the others do, unless it crashes',
      {
        whenever: (view) => !isLive(view, view.process('client1').context.lease),
        eventually: (view) =>
          !view.process('client1').alive || view.process('client1').matches('lost'),
      },
      {
        harm: 'a client misses its expiry',
        source: 'etcd issue 19597',
        fairness: [...defaultFairness, weak('resume')],
      },
    ),

    endsFree: deadlockFree(
      'the protocol stops only when the lock is free and no client waits, provided that the leases of crashed clients expire',
      {
        ends: (view) =>
          awaitsExpiry(view) ||
          (keysIn(view, lock).length === 0 &&
            clientsIn(view).every(
              (client) => !client.alive || client.matches('idle') || client.matches('lost'),
            )),
      },
    ),

    canQueue: reachable(
      'a client holds the lock, and all others wait for a key to be deleted',
      (view) =>
        withTag(view, 'client', 'holding').length === 1 &&
        clientsIn(view).every(
          (one) => one.hasTag('holding') || one.matches({ waiting: 'watching' }),
        ),
    ),

    canHoldInTurn: reachable(
      'a client holds the lock after it has waited for another to unlock',
      (view) => isIntact(view) && holdersThatWaited(view).length > 0,
    ),

    canInherit: reachable(
      'a client holds the lock after it has waited for a lease to expire',
      (view) =>
        !isIntact(view) &&
        clientsIn(view).some((client) => client.matches('lost')) &&
        holdersThatWaited(view).length > 0,
    ),

    canFindItselfGone: reachable(
      'a client checks its own key after waiting, and the key is gone',
      (view) =>
        clientsIn(view).some(
          (one) => one.matches({ waiting: 'confirming' }) && !isLive(view, one.context.lease),
        ),
      { source: 'etcd issue 11456' },
    ),

    canBeRefused: reachable(
      "a write arrives so late that the transaction doesn't apply it",
      (view) =>
        clientsIn(view).some(
          (one) =>
            one.matches({ holding: 'writing' }) &&
            queue.isRefused(one, view.inFlight('txnResponse')),
        ),
    ),
  }),
  monitors,
  expectations: ({ clients, expiries, writes }) => ({
    // A client still believes that it holds the lock after its lease has expired.
    ...(clients > 1 && expiries > 0 && { mutualExclusion: 'violated' }),
    // A single client never waits.
    ...(clients === 1 && { canHoldInTurn: 'violated' }),
    ...((clients === 1 || expiries === 0) && {
      canInherit: 'violated',
      canFindItselfGone: 'violated',
    }),
    ...((expiries === 0 || !writes) && { canBeRefused: 'violated' }),
  }),
  promises: [{ properties: ['exclusion', 'exclusionByKey', 'fencingSafety'] }],
  mutations,
  looks,
  sentences,
  resource: file,
});
