import type { ProcessId } from '#faultline';
import { tiesIn, type Tie } from '#faultline/internal';
import type * as api from './messages.ts';

/** The data of the server: keys with revisions, the history of changes, and the leases. */
export interface Store<Value = number> {
  /** Incremented by each transaction that changes keys. A new store has revision 1. */
  readonly revision: number;
  /** Changes before this revision were compacted; 0 if none were. */
  readonly compactRevision: number;
  /** The keys, in the order of their creation. */
  readonly keys: readonly api.KeyValue<Value>[];
  /** The changes of each revision, starting with the first one that isn't compacted. */
  readonly history: readonly (readonly api.Change<Value>[])[];
  /** The leases that have not expired; `true` for one that was granted without terms. */
  readonly leases: Readonly<Record<api.LeaseId, true | LeaseTerms>>;
}

/** What a client has chosen for its lease. */
export interface LeaseTerms {
  /** In milliseconds. */
  readonly ttl: number;
  /** The process whose client library renews the lease, if there is one. */
  readonly keptBy?: ProcessId;
  /** Whether that process has restarted since, so that it gets no news of the lease. */
  readonly isAbandoned?: boolean;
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
const succeeds = (store: Store, { compare }: Transaction) =>
  compare.every((comparison) => {
    const found = keysWithin(store, comparison);
    if (found.length > 0) return found.every((keyValue) => isTrue(comparison, keyValue));
    return targetOf(comparison) !== 'value' && isTrue(comparison, missingKey);
  });

const missingKey = { createRevision: 0, modRevision: 0, version: 0, value: 0, lease: null };

/** The fields of a key that a transaction can compare. */
export const compareTargets = [
  'createRevision',
  'modRevision',
  'version',
  'value',
  'lease',
] as const;

const targetOf = (comparison: Partial<api.KeyValue>) =>
  compareTargets.find((name) => comparison[name] !== undefined) ?? 'createRevision';

function isTrue(comparison: api.Compare, actual: Omit<api.KeyValue, 'key'>): boolean {
  const field = targetOf(comparison);
  const { result = '=' } = comparison;
  if (result === '=' || result === '!=')
    return (comparedIn(field, actual) === comparedIn(field, comparison)) === (result === '=');
  const order = orderIn(field, actual, comparison);
  return result === '<' ? order < 0 : order > 0;
}

function comparedIn(field: keyof api.KeyValue, keyValue: Partial<api.KeyValue>): string | number {
  if (field === 'key') return keyValue.key?.join('/') ?? '';
  return (field === 'value' ? storedText(keyValue.value) : keyValue[field]) ?? '';
}

/**
 * Negative if the field of the first key is less than that of the second. Keys and values are
 * compared as bytes.
 */
function orderIn(field: keyof api.KeyValue, ...both: Partial<api.KeyValue>[]): number {
  const [one = '', other = ''] = both.map((keyValue) => comparedIn(field, keyValue));
  if (one === other) return 0;
  if (typeof one === 'string' && typeof other === 'string') return byteOrder(one, other);
  return one < other ? -1 : 1;
}

/**
 * UTF-8 sorts like code points. JavaScript's `<` compares UTF-16 units, which puts an emoji before
 * U+FF5E.
 */
export function byteOrder(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  return (one.codePointAt(at) ?? -1) - (other.codePointAt(at) ?? -1);
}

/** A value as etcd stores it: a string as it is, and other data as JSON. */
export function storedText(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Whether a transaction attaches a key to a lease that doesn't exist. */
export function lacksLease(store: Store, transaction: Transaction): boolean {
  return operationsOf(store, transaction).some(
    (operation) =>
      operation.kind === 'put' &&
      typeof operation.lease === 'string' &&
      !hasLease(store, operation.lease),
  );
}

/** The result of a transaction. */
interface Outcome {
  readonly store: Store;
  /** The results of the operations; empty unless the operation is a range or has `prevKv`. */
  readonly found: readonly (readonly api.KeyValue[])[];
}

/**
 * Executes a transaction. All its changes have the same revision.
 *
 * @throws Error if etcd refuses it, whatever the store contains: one of its lists puts a key twice,
 *   or puts and deletes it.
 */
export function execute(store: Store, transaction: Transaction): Outcome {
  const nothing: Outcome = { store, found: [] };
  return operationsOf(store, transaction).reduce(({ store: before, found }, operation) => {
    if (operation.kind === 'range') {
      return { store: before, found: [...found, rangeOf(before, operation)] };
    }
    const changes = changesOf(before, operation, store.revision + 1);
    const previous = operation.prevKv === true ? changes.flatMap((one) => one.previous ?? []) : [];
    return { store: withChanges(before, changes, store.revision), found: [...found, previous] };
  }, nothing);
}

/** The reply to a client, without type and call number. */
export type Result = Omit<api.TxnResponse, 'type' | 'call'>;

/** The reply to a transaction. */
export function resultOf(store: Store, transaction: Transaction): Result {
  const { store: after, found } = execute(store, transaction);
  return { succeeded: succeeds(store, transaction), revision: after.revision, found };
}

/**
 * The ties in the result of a transaction. etcd sorts with Go's `sort.Sort`, which isn't stable,
 * and applies the limit afterward.
 */
export function tiesOfRanges(
  store: Store,
  transaction: Transaction,
  result: Result,
): readonly Tie[] {
  const operations = result.succeeded ? transaction.success : transaction.failure;
  const orders = operations.map((one) => (one.kind === 'range' ? one.sortBy : undefined) ?? 'key');
  if (orders.every((order) => order === 'key')) return [];
  const success = operations.map((one) => (one.kind === 'range' ? { ...one, limit: 0 } : one));
  const { found } = execute(store, { compare: [], success, failure: [] });
  return orders.flatMap((order, index) =>
    tiesIn(
      ['found', index],
      found[index] ?? [],
      result.found[index]?.length ?? 0,
      (...both) => orderIn(order, ...both) === 0,
    ),
  );
}

/** The keys in a range, in the order of their creation. */
const keysWithin = ({ keys }: Store, range: api.KeyRange) =>
  keys.filter(({ key }) => isWithin(key, range));

/** Whether a key is in a range. */
export function isWithin(key: api.Key, range: api.KeyRange): boolean {
  return isPrefix(range) ? isUnder(key, range.under) : isSame(key, range.key);
}

/**
 * Whether a range is a prefix, and not a single key. A field that is undefined counts as absent.
 */
export function isPrefix(range: api.KeyRange): range is { readonly under: api.Key } {
  return 'under' in range && Array.isArray(range.under);
}

/** Whether a lease is valid. */
export function hasLease({ leases }: Store, lease: api.LeaseId): boolean {
  return Object.hasOwn(leases, lease);
}

/** Adds a lease. */
export function withLease(store: Store, lease: api.LeaseId, terms?: LeaseTerms): Store {
  return { ...store, leases: { ...store.leases, [lease]: terms ?? true } };
}

/** Removes a lease and deletes its keys, all at one revision. */
export function withoutLease(store: Store, lease: api.LeaseId): Store {
  const { [lease]: _expired, ...leases } = store.leases;
  const changes = deletionsOf(store.keys.filter((keyValue) => keyValue.lease === lease));
  return { ...withChanges(store, changes, store.revision), leases };
}

/** etcd deletes several keys in the order of their names. */
function deletionsOf(keys: readonly api.KeyValue[]): readonly api.Change[] {
  return keys
    .toSorted((one, other) => orderIn('key', one, other))
    .map((previous) => ({ kind: 'delete', key: previous.key, previous }));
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
  { compactRevision, history, revision: latest }: Store,
  revision: number,
  under: api.Key,
): readonly api.Change[] {
  // Revision 1 has no changes, so the history starts with revision 2 or later.
  if (revision < compactRevision || revision < 2 || revision > latest) return [];
  const changes =
    history.toReversed().find((_, age) => revision === latest - age) ?? readForgotten();
  return changes.filter((change) => isUnder(keyOf(change), under));
}

/**
 * Stands for changes that the history lacks. Only zones shorten the history, and they notice this
 * call.
 */
export function readForgotten(): readonly api.Change[] {
  return [];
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
    (one, index) =>
      one.kind === 'put' && writes.some((other, at) => at !== index && isWithin(one.key, other)),
  );
  if (!isDuplicate) return;
  throw new Error('etcd refuses this transaction: "duplicate key given in txn request"');
}

function changesOf(
  store: Store,
  operation: Exclude<api.Operation, { kind: 'range' }>,
  modRevision: number,
): readonly api.Change[] {
  if (operation.kind === 'delete') return deletionsOf(keysWithin(store, operation));
  const { key } = operation;
  const [previous = null] = keysWithin(store, { key });
  const keyValue = {
    key,
    value: operation.value,
    createRevision: previous?.createRevision ?? modRevision,
    modRevision,
    version: (previous?.version ?? 0) + 1,
    lease: operation.lease ?? null,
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

function rangeOf(store: Store, range: api.KeyRange & api.RangeFilters): readonly api.KeyValue[] {
  const { only, sortBy = 'createRevision', descending = only === 'last' } = range;
  const { limit = only === undefined ? 0 : 1 } = range;
  // The recipes name no order, and keep their copies of keys in the order in which a transaction
  // has written them.
  const tieIn = (...both: api.KeyValue[]) =>
    range.sortBy === undefined ? 0 : orderIn('key', ...both);
  const isBetween = (revision: number, min = 0, max = 0) =>
    revision >= min && (max === 0 || revision <= max);
  const found = keysWithin(store, range)
    .filter((one) =>
      isBetween(one.createRevision, range.minCreateRevision, range.maxCreateRevision),
    )
    .filter((one) => isBetween(one.modRevision, range.minModRevision, range.maxModRevision))
    .sort((one, other) => (descending ? -1 : 1) * orderIn(sortBy, one, other) || tieIn(one, other));
  return limit === 0 ? found : found.slice(0, limit);
}

const isSame = (one: api.Key, other: api.Key) => pathText(one) === pathText(other);

/** Each part ends with a slash, so that `['job']` is no prefix of `['jobs']`. */
const pathText = (key: api.Key) => key.map((part) => `${part}/`).join('');

/** Whether a key has this prefix. */
export function isUnder(key: api.Key, start: api.Key): boolean {
  return pathText(key).startsWith(pathText(start));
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
  return keysWithin(view.process('server').context.store, { under: path });
}
