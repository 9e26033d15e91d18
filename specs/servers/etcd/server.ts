import { reply, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { assign, cancel, enqueueActions, raise, setup } from 'xstate';
import type {
  Answer,
  Key,
  LeaseGrant,
  LeaseId,
  Observation,
  Request,
  Txn,
  Watch,
} from './messages.ts';
import {
  changesAt,
  compacted,
  execute,
  hasLease,
  lacksLease,
  newStore,
  resultOf,
  withLease,
  withoutLease,
  type Store,
} from './store.ts';

/** An open watch. */
export interface Watcher {
  readonly watch: number;
  readonly under: Key;
}

/** An event that concerns a lease. */
export interface Lease {
  readonly lease: LeaseId;
}

/** An event that concerns a slow watcher. */
export interface Slow {
  readonly watcher: ProcessId;
}

/** The context of the server. */
export interface Context {
  readonly store: Store;
  /** The open watches, by client. */
  readonly watchers: Readonly<Record<ProcessId, Watcher>>;
  /** The watches of slow watchers, each as the request that will resume it. */
  readonly behind: Readonly<Record<ProcessId, Received<Watch>>>;
  readonly expiriesLeft: number;
  readonly compactionsLeft: number;
  readonly progressLeft: number;
  readonly lagsLeft: number;
}

/** The request that resumes a watch at the next revision. */
function goingOn({ store, watchers }: Context, watcher: ProcessId): Context['behind'] {
  const { [watcher]: open } = watchers;
  if (open === undefined) return {};
  const startRevision = store.revision + 1;
  return { [watcher]: { type: 'watch', from: watcher, ...open, startRevision } };
}

function without<Value>(
  record: Readonly<Record<ProcessId, Value>>,
  id: ProcessId,
): Readonly<Record<ProcessId, Value>> {
  const { [id]: _gone, ...others } = record;
  return others;
}

/**
 * etcd as its clients see it: one store that executes one request after another.
 *
 * Source: etcd 2024, "KV API guarantees" and "etcd API".
 * Left out: the members of the cluster and their consensus protocol, and reads of old revisions.
 * Differs: a watch sends all changes immediately, unless the watcher is marked as slow. A client
 * has one watch, which its next one replaces. A request for a lease that exists gets no reply. A
 * range lists the keys of one transaction in the order in which they were written, not by name.
 * `role.ts` has none of the last three differences.
 */
export const server = setup({
  types: {
    input: {} as {
      readonly recovered: Partial<Context> | undefined;
      /** The leases that exist at the start. */
      readonly leases: readonly LeaseId[];
      /** How many leases can expire. */
      readonly expiries: number;
      /** How many compactions there are. */
      readonly compactions: number;
      /** How many progress notifications there are. */
      readonly progress: number;
      /** How often the server stops sending changes to a slow watcher. */
      readonly lags?: number;
    },
    context: {} as Context,
    events: {} as
      | Received<Request>
      | { type: 'leaseOver'; lease: LeaseId }
      | { type: 'expire'; lease: LeaseId }
      | { type: 'fallBehind'; watcher: ProcessId }
      | { type: 'catchUp'; watcher: ProcessId }
      | { type: 'compact' }
      | { type: 'tellProgress' },
    emitted: {} as Sent<Answer> | Observation,
  },
  guards: {
    lacksLease: ({ context }, txn: Txn) => lacksLease(context.store, txn),
    changesNothing: ({ context }, txn: Txn) =>
      execute(context.store, txn).store.revision === context.store.revision,
    isCompacted: ({ context }, { startRevision }: Watch) =>
      startRevision > 0 && startRevision < context.store.compactRevision,
    hasLease: ({ context: { store } }, { lease }: Lease) => hasLease(store, lease),
    isNewLease: ({ context: { store } }, { lease }: Lease) => !hasLease(store, lease),
    hasKeys: ({ context: { store } }, { lease }: Lease) =>
      store.keys.some((one) => one.lease === lease),
    mayExpire: ({ context: { store, expiriesLeft } }, { lease }: Lease) =>
      expiriesLeft > 0 && hasLease(store, lease),
    mayFallBehind: ({ context: { watchers, lagsLeft } }, { watcher }: Slow) =>
      lagsLeft > 0 && watcher in watchers,
    isBehind: ({ context: { behind } }, { watcher }: Slow) => watcher in behind,
    mayCompact: ({ context }) =>
      context.compactionsLeft > 0 && context.store.compactRevision < context.store.revision,
    mayTellProgress: ({ context }) =>
      context.progressLeft > 0 && Object.keys(context.watchers).length > 0,
  },
  actions: {
    answer: reply(({ context: { store } }, txn: Txn) => {
      return { type: 'txnResponse', call: txn.call, ...resultOf(store, txn) };
    }),
    refuse: reply((_, { call }: Txn) => ({ type: 'leaseNotFound', call })),
    commit: assign({ store: ({ context }, txn: Txn) => execute(context.store, txn).store }),
    grantLease: enqueueActions(({ context, enqueue }, { lease }: Received<LeaseGrant>) => {
      enqueue.assign({ store: withLease(context.store, lease) });
      enqueue.emit({ type: 'granted', lease });
    }),
    startTimer: enqueueActions(({ enqueue }, { lease }: Lease) => {
      enqueue.raise({ type: 'leaseOver', lease }, { id: `lease ${lease}`, delay: 'ttl' });
    }),
    stopTimer: cancel((_, { lease }: Lease) => `lease ${lease}`),
    startTimers: enqueueActions(({ context: { store }, enqueue }) => {
      for (const lease of Object.keys(store.leases)) {
        enqueue.raise({ type: 'leaseOver', lease }, { id: `lease ${lease}`, delay: 'ttl' });
      }
    }),
    countExpiry: assign({ expiriesLeft: ({ context }) => context.expiriesLeft - 1 }),
    endLease: raise((_, { lease }: Lease) => ({ type: 'leaseOver', lease })),
    // The holder of a lease sends keep-alives, so it learns from the next reply that the lease has
    // expired.
    notifyHolder: send((_, { lease }: Lease) => lease, { type: 'leaseExpired' }),
    dropLease: enqueueActions(({ context, enqueue }, { lease }: Lease) => {
      enqueue.assign({ store: withoutLease(context.store, lease) });
      enqueue.emit({ type: 'expired', lease });
    }),
    openWatch: enqueueActions(
      ({ context: { store, watchers, behind }, enqueue }, event: Received<Watch>) => {
        const { from, watch, under, startRevision } = event;
        enqueue.assign({
          watchers: { ...watchers, [from]: { watch, under } },
          behind: without(behind, from),
        });
        const first = startRevision === 0 ? store.revision + 1 : startRevision;
        for (let revision = first; revision <= store.revision; revision += 1) {
          const changes = changesAt(store, revision, under);
          if (changes.length === 0) continue;
          enqueue.emit({ type: 'watchResponse', to: from, watch, revision, changes });
        }
      },
    ),
    // It has replaced the old watch all the same.
    cancelWatch: enqueueActions(({ context, enqueue }, { from, watch }: Received<Watch>) => {
      const { store, watchers, behind } = context;
      enqueue.assign({ watchers: without(watchers, from), behind: without(behind, from) });
      const { compactRevision } = store;
      enqueue.emit({ type: 'watchCanceled', to: from, watch, compactRevision });
    }),
    notifyWatchers: enqueueActions(({ context: { store, watchers }, enqueue }) => {
      const { revision } = store;
      enqueue.emit({ type: 'changed', revision, changes: store.history.at(-1) ?? [] });
      for (const [to, { watch, under }] of Object.entries(watchers)) {
        const changes = changesAt(store, revision, under);
        if (changes.length === 0) continue;
        enqueue.emit({ type: 'watchResponse', to, watch, revision, changes });
      }
    }),
    fallBehind: assign(({ context }, { watcher }: Slow) => ({
      watchers: without(context.watchers, watcher),
      behind: { ...context.behind, ...goingOn(context, watcher) },
      lagsLeft: context.lagsLeft - 1,
    })),
    catchUp: enqueueActions(({ context: { behind }, enqueue }, { watcher }: Slow) => {
      enqueue.assign({ behind: without(behind, watcher) });
      if (behind[watcher] !== undefined) enqueue.raise(behind[watcher]);
    }),
    compact: assign({
      store: ({ context }) => compacted(context.store),
      compactionsLeft: ({ context }) => context.compactionsLeft - 1,
    }),
    tellProgress: enqueueActions(({ context: { store, watchers, progressLeft }, enqueue }) => {
      enqueue.assign({ progressLeft: progressLeft - 1 });
      for (const [to, { watch }] of Object.entries(watchers)) {
        enqueue.emit({ type: 'watchProgress', to, watch, revision: store.revision });
      }
    }),
  },
  delays: { ttl: 30 },
}).createMachine({
  id: 'server',
  context: ({ input: { recovered, leases, expiries, compactions, progress, lags = 0 } }) => ({
    store: newStore(leases),
    watchers: {},
    behind: {},
    expiriesLeft: expiries,
    compactionsLeft: compactions,
    progressLeft: progress,
    lagsLeft: lags,
    ...recovered,
  }),
  initial: 'serving',
  states: {
    serving: {
      on: {
        txn: [
          { guard: withEvent('lacksLease'), actions: withEvent('refuse') },
          { guard: withEvent('changesNothing'), actions: withEvent('answer') },
          { actions: [withEvent('answer'), withEvent('commit'), 'notifyWatchers'] },
        ],
        watch: [
          { guard: withEvent('isCompacted'), actions: withEvent('cancelWatch') },
          { actions: withEvent('openWatch') },
        ],
        leaseGrant: {
          // A duplicate request is ignored, because the lease exists already.
          guard: withEvent('isNewLease'),
          actions: [
            withEvent('grantLease'),
            withEvent('startTimer'),
            reply({ type: 'leaseGranted' }),
          ],
        },
        leaseKeepAlive: [
          {
            guard: withEvent('hasLease'),
            actions: [
              withEvent('stopTimer'),
              withEvent('startTimer'),
              reply({ type: 'leaseKeptAlive' }),
            ],
          },
          { actions: reply({ type: 'leaseExpired' }) },
        ],
        leaseRevoke: [
          {
            guard: withEvent('hasLease'),
            actions: [
              withEvent('stopTimer'),
              withEvent('endLease'),
              reply({ type: 'leaseRevoked' }),
            ],
          },
          { actions: reply({ type: 'leaseExpired' }) },
        ],
        expire: {
          guard: withEvent('mayExpire'),
          actions: ['countExpiry', withEvent('endLease'), withEvent('notifyHolder')],
        },
        leaseOver: [
          { guard: withEvent('hasKeys'), actions: [withEvent('dropLease'), 'notifyWatchers'] },
          { actions: withEvent('dropLease') },
        ],
        fallBehind: { guard: withEvent('mayFallBehind'), actions: withEvent('fallBehind') },
        // Resumes like a newly opened watch, so the changes may already be compacted.
        catchUp: { guard: withEvent('isBehind'), actions: withEvent('catchUp') },
        compact: { guard: 'mayCompact', actions: 'compact' },
        tellProgress: { guard: 'mayTellProgress', actions: 'tellProgress' },
      },
    },
  },
});
