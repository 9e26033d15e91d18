import { reply, type ChartChange, type MutationsOf } from '#faultline';
import { assign, enqueueActions } from 'xstate';
import type { LeaseId, Txn } from '../servers/etcd/messages.ts';
import { execute, resultOf, withChange, withoutLease } from '../servers/etcd/store.ts';
import type { Result, Store } from '../servers/etcd/store.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in the handling of keys and leases.
 *
 * A stimulus (`put`, `get`, `revoke`), a delivery, a tick, a timeout, a crash and a restart are one
 * step each.
 */
export const mutations = {
  'stale-read': {
    says: 'the server answers read-only transactions from a copy that lacks the last revision',
    violates: 'strictSerializability',
    steps: 7,
    charts: { server: readsFrom(withoutLast) },
  },
  'torn-read': {
    says: 'the server answers a read-only transaction after writing only one of two keys',
    violates: 'strictSerializability',
    steps: 6,
    charts: { server: readsFrom((store) => ({ ...store, keys: store.keys.slice(0, 1) })) },
  },
  'put-under-dead-lease': {
    says: "the server attaches a key to a lease that doesn't exist",
    violates: 'leaseSemantics',
    steps: 2,
    charts: { server: { guards: { lacksLease: () => false } } },
  },
  'expiry-in-two-revisions': {
    says: 'the keys of an ended lease are deleted one by one, each at its own revision',
    violates: 'oneRevisionEach',
    steps: 6,
    charts: {
      server: {
        actions: {
          dropLease: enqueueActions(({ context: { store }, enqueue }, { lease }) => {
            enqueue.assign({ store: withoutLease(withoutKeys(store, lease), lease) });
            enqueue.emit({ type: 'expired', lease });
          }),
        },
      },
    },
  },
  'lease-outlives-keys': {
    says: 'the end of a lease deletes its keys, but not the lease itself',
    violates: 'keysStay',
    steps: 6,
    charts: {
      server: {
        actions: {
          dropLease: assign(({ context: { store } }, { lease }) => ({
            store: { ...withoutLease(store, lease), leases: store.leases },
          })),
        },
      },
    },
  },
  'deadline-from-reply': {
    says: 'a lease keeper measures the time to live from the reply instead of its request',
    violates: 'knownAlive',
    steps: 6,
    parameters: { requests: 0 },
    charts: { keeper: { states: { keeping: { entry: ['clearAlarm', 'setAlarm'] } } } },
  },
  'no-margin': {
    says: 'a lease keeper relies on its lease until the exact instant it expires, without a safety margin',
    violates: 'knownAlive',
    steps: 6,
    parameters: { requests: 0 },
    charts: { keeper: { delays: { validity: 30 } } },
  },
  'downtime-counts': {
    says: 'leases expire when the server restarts, because no keep-alive arrived while it was down',
    violates: 'knownAlive',
    steps: 4,
    parameters: { requests: 0, crashes: 1 },
    charts: {
      server: {
        actions: {
          startTimers: enqueueActions(({ context: { store }, enqueue }) => {
            for (const lease of Object.keys(store.leases)) {
              enqueue.raise({ type: 'leaseOver', lease });
            }
          }),
        },
      },
    },
  },
  'restart-without-timers': {
    says: "a restarted server keeps its leases, but doesn't restart their timers",
    violates: 'expires',
    steps: 5,
    parameters: { requests: 0, crashes: 1 },
    charts: { server: { entry: undefined } },
  },
} as const satisfies MutationsOf<typeof roles>;

type BrokenServer = ChartChange<ReturnType<typeof roles>['server']['chart']>;

/** A server that answers read-only transactions from another copy. */
function readsFrom(copyOf: (store: Store) => Store): BrokenServer {
  const answerOf = (store: Store, txn: Txn): Result =>
    execute(store, txn).store === store ? resultOf(copyOf(store), txn) : resultOf(store, txn);
  return {
    actions: {
      answer: reply(({ context: { store } }, txn) => {
        return { type: 'txnResponse', call: txn.call, ...answerOf(store, txn) };
      }),
    },
  };
}

/** The store as it was one revision earlier. */
function withoutLast(store: Store): Store {
  const history = store.history.slice(0, -1);
  return {
    ...store,
    history,
    revision: history.length + 1,
    keys: history.flat().reduce(withChange, []),
  };
}

/** The store after the keys of a lease were deleted one by one. */
function withoutKeys(store: Store, lease: LeaseId): Store {
  return store.keys
    .filter((one) => one.lease === lease)
    .map(({ key }) => ({ compare: [], success: [{ kind: 'delete', key } as const], failure: [] }))
    .reduce((before, txn) => execute(before, txn).store, store);
}
