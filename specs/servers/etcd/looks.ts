import type { LookValue, ProcessId, ProcessLook } from '#faultline';
import type * as api from './messages.ts';
import { hasLease, isPrefix, isUnder, type Store } from './store.ts';

/**
 * etcd as a table of its keys, each with its revision and the owner of its lease.
 *
 * @param queue - The prefix of the keys that wait in line, and the icon of the oldest one. Other
 *   keys are left out.
 */
export function etcdLook(
  { keys, revision }: Store,
  queue?: { readonly under: api.Key; readonly icon: 'padlock' | 'crown' },
): ProcessLook {
  const value = keys
    .filter(({ key }) => queue === undefined || isUnder(key, queue.under))
    .map((one, at): LookValue => {
      if (queue === undefined) return keyLine(one);
      const note = `rev ${one.createRevision}`;
      return {
        text: one.key.at(-1) ?? '',
        note,
        color: one.lease ?? 0,
        icon: at === 0 ? queue.icon : undefined,
      };
    });
  return { name: 'etcd', shape: 'drum', state: `at revision ${revision}`, value };
}

/**
 * The last part of a key, with its value. It has the hue of its lease or, without one, of its
 * revision.
 */
export function keyLine({ key, value, modRevision, lease }: api.KeyValue): LookValue {
  return {
    text: `${key.at(-1)}=${value}`,
    note: `rev ${modRevision}`,
    color: lease ?? modRevision,
  };
}

/** The line between a client and etcd that stands for the client's lease. */
export function leaseLink(store: Store, lease: api.LeaseId): NonNullable<ProcessLook['links']> {
  const isLive = hasLease(store, lease);
  return [{ to: 'server', label: isLive ? 'lease' : 'no lease', isDotted: !isLive }];
}

interface Step<Event = unknown> {
  readonly process: ProcessId;
  readonly event: Event & { readonly type: string; readonly from?: ProcessId };
}

/** How the steps of the server read. */
export const serverSentences = {
  txn: ({ event }: Step<api.Txn>) => `${event.from} asks etcd to ${operationText(event.success)}`,
  watch: ({ event }: Step<api.Watch>) =>
    `${event.from} asks etcd to watch /${event.under.join('/')}`,
  leaseGrant: ({ event }: Step) => `${event.from} asks etcd for a lease`,
  leaseKeepAlive: ({ event }: Step) => `etcd gets ${event.from}'s keep-alive`,
  leaseRevoke: ({ event }: Step) => `${event.from} asks etcd to revoke its lease`,
  expire: ({ event }: Step<{ lease: api.LeaseId }>) => `${event.lease}'s lease expires`,
  'lease *': ({ event }: Step) => `${event.type.slice('lease '.length)}'s lease expires`,
  compact: () => 'etcd compacts its history',
  fallBehind: ({ event }: Step<{ watcher: ProcessId }>) => `${event.watcher} falls behind`,
  catchUp: ({ event }: Step<{ watcher: ProcessId }>) => `etcd resumes ${event.watcher}'s watch`,
  tellProgress: () => 'etcd tells its watchers the current revision',
};

/** What a transaction is for: its writes, or else its first read. */
function operationText(operations: readonly api.Operation[]): string {
  const writes = operations.flatMap((one) =>
    one.kind === 'range' ? [] : `${one.kind} /${pathIn(one)}`,
  );
  const [first] = operations;
  return (
    writes.join(' and ') || (first?.kind === 'range' ? `read /${pathIn(first)}` : 'do nothing')
  );
}

/** The key or the prefix of a range, as `lock/client1`. */
export function pathIn(range: api.KeyRange): string {
  return (isPrefix(range) ? range.under : range.key).join('/');
}

/** How the messages of the server read. */
export const clientSentences = {
  txnResponse: ({ process, event }: Step<api.TxnResponse>) =>
    event.succeeded
      ? `etcd answers ${process} at revision ${event.revision}`
      : `etcd tells ${process} that its condition failed`,
  watchResponse: ({ process, event }: Step<api.WatchResponse>) => {
    const changes = event.changes.map((one) =>
      one.kind === 'put'
        ? `/${one.keyValue.key.join('/')} has changed`
        : `/${one.key.join('/')} is gone`,
    );
    return `${process} hears that ${changes.join(' and ')}`;
  },
  watchProgress: ({ process, event }: Step<api.WatchProgress>) =>
    `${process} hears that etcd is at revision ${event.revision}`,
  watchCanceled: ({ process }: Step) => `etcd cancels ${process}'s watch`,
  leaseGranted: ({ process }: Step) => `${process} gets its lease`,
  leaseKeptAlive: ({ process }: Step) => `${process}'s lease is renewed`,
  leaseRevoked: ({ process }: Step) => `${process} hears that its lease is revoked`,
  leaseExpired: ({ process }: Step) => `${process} learns that its lease has expired`,
  leaseNotFound: ({ process }: Step) => `etcd refuses ${process}: the lease is gone`,
  retryTimeout: ({ process }: Step) => `${process} gets no reply in time`,
};
