import type * as api from './messages.ts';

/** The data of the server: keys with revisions, the history of changes, and the leases. */
export interface Store {
  /** Incremented by each transaction that changes keys. A new store has revision 1. */
  readonly revision: number;
  /** Changes before this revision were compacted; 0 if none were. */
  readonly compactRevision: number;
  /** The keys, in the order of their creation. */
  readonly keys: readonly api.KeyValue[];
  /** The changes of each revision, starting with the first one that isn't compacted. */
  readonly history: readonly (readonly api.Change[])[];
  /** The leases that have not expired. */
  readonly leases: Readonly<Record<api.LeaseId, true>>;
}

/** The part of a transaction that concerns the store. */
interface Transaction {
  readonly compare: readonly api.Compare[];
  readonly success: readonly api.Operation[];
  readonly failure: readonly api.Operation[];
}

/** A store with these leases, but without keys. */
export function newStore(leases: readonly api.LeaseId[]): Store {
  return {
    revision: 1,
    compactRevision: 0,
    keys: [],
    history: [],
    leases: Object.fromEntries(leases.map((lease) => [lease, true])),
  };
}

/** Whether the comparisons of a transaction are true. */
const succeeds = ({ keys }: Store, { compare }: Transaction) =>
  compare.every(
    ({ key, createRevision }) =>
      (keys.find((keyValue) => isSame(keyValue.key, key))?.createRevision ?? 0) === createRevision,
  );

/** Whether a transaction attaches a key to a lease that doesn't exist. */
export function lacksLease(store: Store, transaction: Transaction): boolean {
  return operationsOf(store, transaction).some(
    (operation) =>
      operation.kind === 'put' && operation.lease !== null && !hasLease(store, operation.lease),
  );
}

/** The result of a transaction. */
interface Outcome {
  readonly store: Store;
  /** The results of the operations; empty unless the operation is a range. */
  readonly found: readonly (readonly api.KeyValue[])[];
}

/**
 * Executes a transaction. All its changes have the same revision.
 *
 * @throws Error if etcd refuses it, whatever the store contains: one of its lists puts a key twice, or puts and deletes it.
 */
export function execute(store: Store, transaction: Transaction): Outcome {
  const nothing: Outcome = { store, found: [] };
  return operationsOf(store, transaction).reduce(({ store: before, found }, operation) => {
    if (operation.kind === 'range') {
      return { store: before, found: [...found, rangeOf(before, operation)] };
    }
    const changes = changesOf(before, operation, store.revision + 1);
    return { store: withChanges(before, changes, store.revision), found: [...found, []] };
  }, nothing);
}

/** The reply to a client, without type and call number. */
export type Result = Omit<api.TxnResponse, 'type' | 'call'>;

/** The reply to a transaction. */
export function resultOf(store: Store, transaction: Transaction): Result {
  const { store: after, found } = execute(store, transaction);
  return { succeeded: succeeds(store, transaction), revision: after.revision, found };
}

/** The keys with this prefix, in the order of their creation. */
const keysUnder = ({ keys }: Store, start: api.Key) =>
  keys.filter(({ key }) => isUnder(key, start));

/** Whether a lease is valid. */
export function hasLease({ leases }: Store, lease: api.LeaseId): boolean {
  return leases[lease] === true;
}

/** Adds a lease. */
export function withLease(store: Store, lease: api.LeaseId): Store {
  return { ...store, leases: { ...store.leases, [lease]: true } };
}

/** Removes a lease and deletes its keys, all at one revision. */
export function withoutLease(store: Store, lease: api.LeaseId): Store {
  const { [lease]: _expired, ...leases } = store.leases;
  const deleted = store.keys.filter((keyValue) => keyValue.lease === lease);
  const changes = deleted.map((previous): api.Change => {
    return { kind: 'delete', key: previous.key, previous };
  });
  return { ...withChanges(store, changes, store.revision), leases };
}

/** Removes all changes before the current revision, and all values that they have replaced. */
export function compacted(store: Store): Store {
  const last = (store.history.at(-1) ?? []).map((change) => ({ ...change, previous: null }));
  return {
    ...store,
    compactRevision: store.revision,
    history: store.history.length === 0 ? [] : [last],
  };
}

/** The changes of the keys with this prefix, at a revision that isn't compacted. */
export function changesAt(
  { compactRevision, history }: Store,
  revision: number,
  under: api.Key,
): readonly api.Change[] {
  // Revision 1 has no changes, so the history starts with revision 2 or later.
  const changes = history[revision - Math.max(compactRevision, 2)] ?? [];
  return changes.filter((change) => isUnder(keyOf(change), under));
}

/** The key that has changed. */
export function keyOf(change: api.Change): api.Key {
  return change.kind === 'put' ? change.keyValue.key : change.key;
}

function operationsOf(store: Store, transaction: Transaction): readonly api.Operation[] {
  // etcd checks both lists before it compares anything.
  requireSinglePuts(transaction.success);
  requireSinglePuts(transaction.failure);
  return succeeds(store, transaction) ? transaction.success : transaction.failure;
}

function requireSinglePuts(operations: readonly api.Operation[]): void {
  const writes = operations.filter((one) => one.kind !== 'range');
  const isDuplicate = writes.some(
    ({ kind, key }, index) =>
      kind === 'put' && writes.some((other, at) => at !== index && isSame(other.key, key)),
  );
  if (!isDuplicate) return;
  throw new Error('etcd refuses this transaction: "duplicate key given in txn request"');
}

function changesOf(
  { keys }: Store,
  operation: Exclude<api.Operation, { kind: 'range' }>,
  modRevision: number,
): readonly api.Change[] {
  const { key } = operation;
  const previous = keys.find((keyValue) => isSame(keyValue.key, key)) ?? null;
  if (operation.kind === 'delete') {
    return previous === null ? [] : [{ kind: 'delete', key, previous }];
  }
  const keyValue = {
    key,
    value: operation.value,
    createRevision: previous?.createRevision ?? modRevision,
    modRevision,
    version: (previous?.version ?? 0) + 1,
    lease: operation.lease,
  };
  return [{ kind: 'put', keyValue, previous }];
}

/** Adds changes at the revision after `last`. Without changes, the store stays the same. */
function withChanges(store: Store, changes: readonly api.Change[], last: number): Store {
  if (changes.length === 0) return store;
  const isNew = store.revision === last;
  const history = isNew ? store.history : store.history.slice(0, -1);
  const before = isNew ? [] : (store.history.at(-1) ?? []);
  return {
    ...store,
    revision: last + 1,
    keys: changes.reduce(withChange, store.keys),
    history: [...history, [...before, ...changes]],
  };
}

/** Applies one change to a list of keys. */
export function withChange(
  keys: readonly api.KeyValue[],
  change: api.Change,
): readonly api.KeyValue[] {
  if (change.kind === 'delete') return keys.filter((one) => !isSame(one.key, change.key));
  const { keyValue } = change;
  return keys.some((one) => isSame(one.key, keyValue.key))
    ? keys.map((one) => (isSame(one.key, keyValue.key) ? keyValue : one))
    : [...keys, keyValue];
}

function rangeOf(
  store: Store,
  { under, only, maxCreateRevision = Infinity }: Extract<api.Operation, { kind: 'range' }>,
): readonly api.KeyValue[] {
  const found = keysUnder(store, under).filter(
    ({ createRevision }) => createRevision <= maxCreateRevision,
  );
  if (only === undefined) return found;
  return only === 'first' ? found.slice(0, 1) : found.slice(-1);
}

const isSame = (one: api.Key, other: api.Key) => one.length === other.length && isUnder(one, other);

/** Whether a key has this prefix. */
export function isUnder(key: api.Key, start: api.Key): boolean {
  return start.every((part, index) => part === key[index]);
}

/** The part of a view that is needed here. */
interface View {
  process(id: 'server'): { readonly context: { readonly store: Store } };
}

/** Whether a lease is valid. */
export function isLive(view: View, lease: api.LeaseId): boolean {
  return hasLease(view.process('server').context.store, lease);
}

/** The keys under a path, in the order of their creation. */
export function keysIn(view: View, path: api.Key) {
  return keysUnder(view.process('server').context.store, path);
}
