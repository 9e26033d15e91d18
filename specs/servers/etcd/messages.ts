/** A key is a path, such as `['lock', 'client1']`. */
export type Key = readonly string[];

/**
 * The ID of a lease, and of the session it belongs to. It is the name of the process that owns it.
 */
export type LeaseId = string;

/** A key with its value and revisions. A value can be any JSON data. */
export interface KeyValue<Value = number> {
  readonly key: Key;
  readonly value: Value;
  /** The revision at which the key was created. A deleted key can be created again. */
  readonly createRevision: number;
  /** The revision at which the value was last written. */
  readonly modRevision: number;
  /** How often the value was written since the key was created. */
  readonly version: number;
  readonly lease: LeaseId | null;
}

/**
 * A change of one key in one revision, with its previous value; `null` if there was none, or if it
 * is compacted.
 */
export type Change<Value = number> =
  | {
      readonly kind: 'put';
      readonly keyValue: KeyValue<Value>;
      readonly previous: KeyValue<Value> | null;
    }
  | { readonly kind: 'delete'; readonly key: Key; readonly previous: KeyValue<Value> | null };

/** One key, or all keys with a prefix, including the prefix itself. */
export type KeyRange = { readonly key: Key } | { readonly under: Key };

/** One operation of a transaction. */
export type Operation<Value = number> =
  | {
      readonly kind: 'put';
      readonly key: Key;
      readonly value: Value;
      /**
       * The lease with which the key disappears. Without one, the key loses the lease that it had.
       */
      readonly lease?: LeaseId | null;
      /** Whether the reply contains the key as it was before. */
      readonly prevKv?: boolean;
    }
  | ({
      readonly kind: 'delete';
      /** Whether the reply contains the deleted keys. */
      readonly prevKv?: boolean;
    } & KeyRange)
  | ({ readonly kind: 'range' } & KeyRange & RangeFilters);

/** Which keys a range returns, and in which order. A bound of 0 is no bound, as in etcd. */
export interface RangeFilters {
  /**
   * By default, `createRevision`; etcd's own default is `key`. In the role `etcd`, keys that are
   * equal in it come in any order.
   */
  readonly sortBy?: 'key' | 'createRevision' | 'modRevision' | 'version' | 'value';
  /** Whether the order is descending. False by default. */
  readonly descending?: boolean;
  /** The maximum number of entries. By default, or with 0, there is no limit. */
  readonly limit?: number;
  /** Short for a limit of 1, in ascending or descending order. */
  readonly only?: 'first' | 'last';
  /** Leaves out the keys that were created before this revision. */
  readonly minCreateRevision?: number;
  /** Leaves out the keys that were created after this revision. */
  readonly maxCreateRevision?: number;
  /** Leaves out the keys that were last written before this revision. */
  readonly minModRevision?: number;
  /** Leaves out the keys that were last written after this revision. */
  readonly maxModRevision?: number;
}

/**
 * A condition of a transaction, about one field of a key, or of every key under a prefix. A missing
 * key has the revisions and the version 0, and no lease. Any comparison of its value is false.
 * Values are compared as text, so 10 is less than 9.
 */
export type Compare<Value = number> = KeyRange & {
  /** How the key's field relates to the given one; `=` by default. */
  readonly result?: '=' | '!=' | '<' | '>';
} & (
    | { readonly createRevision: number }
    | { readonly modRevision: number }
    | { readonly version: number }
    | { readonly value: Value }
    | { readonly lease: LeaseId | null }
  );

/**
 * Client to server: execute the first list of operations if all comparisons are true, and the
 * second list otherwise, atomically. A single put, delete or range is a transaction without
 * comparisons. A list can't put a key twice, or put and delete it: that ends the check with an
 * error, as etcd refuses it.
 */
export type Txn<Value = number> = {
  readonly type: 'txn';
  /** The number of the client's call, which the reply repeats. */
  readonly call: number;
  readonly compare: readonly Compare<Value>[];
  readonly success: readonly Operation<Value>[];
  readonly failure: readonly Operation<Value>[];
};
/** The transaction was executed. */
export type TxnResponse<Value = number> = {
  readonly type: 'txnResponse';
  readonly call: number;
  readonly succeeded: boolean;
  /** The revision of the store after the transaction. */
  readonly revision: number;
  /** The results of the operations; empty unless the operation is a range or has `prevKv`. */
  readonly found: readonly (readonly KeyValue<Value>[])[];
};
/** The transaction was not executed, because the lease of one of its keys doesn't exist. */
export type LeaseNotFound = { readonly type: 'leaseNotFound'; readonly call: number };

/** Client to server: send me all changes from this revision on; 0 means from now on. */
export type Watch = {
  readonly type: 'watch';
  /**
   * The number of the watch, which its events repeat. It replaces the client's watch with the same
   * number.
   */
  readonly watch: number;
  /** The prefix of the keys. */
  readonly under: Key;
  readonly startRevision: number;
  /** Only changes of this kind. */
  readonly only?: 'put' | 'delete';
};
/** Client to server: like {@link Watch}, for a single key. */
export type WatchKey = Omit<Watch, 'under'> & { readonly key: Key };
/**
 * Client to server: close a watch. There is no reply, and its events that are in flight still
 * arrive.
 */
export type WatchCancel = { readonly type: 'watchCancel'; readonly watch: number };
/** All changes of the watched keys in one revision. */
export type WatchResponse<Value = number> = {
  readonly type: 'watchResponse';
  readonly watch: number;
  readonly revision: number;
  readonly changes: readonly Change<Value>[];
};
/** The watch is canceled, because changes before this revision were compacted. */
export type WatchCanceled = {
  readonly type: 'watchCanceled';
  readonly watch: number;
  readonly compactRevision: number;
};
/** There are no other changes of the watched keys up to this revision. */
export type WatchProgress = {
  readonly type: 'watchProgress';
  readonly watch: number;
  readonly revision: number;
};

/** A request about a lease can have a number, which the reply repeats. */
type Numbered = { readonly call?: number };

/** Client to server: create a lease. */
export type LeaseGrant = Numbered & {
  readonly type: 'leaseGrant';
  readonly lease: LeaseId;
  /** Its time to live in milliseconds, like the delays of charts. By default, the role's `ttl`. */
  readonly ttl?: number;
  /**
   * Whether the client's library renews the lease as long as the client runs. Otherwise, the chart
   * has to.
   */
  readonly keepAlive?: boolean;
};
/** The lease was not created, because it exists already. */
export type LeaseExists = Numbered & { readonly type: 'leaseExists' };
/** The lease was created. */
export type LeaseGranted = Numbered & { readonly type: 'leaseGranted' };
/** Client to server: reset the lease to its full time to live. */
export type LeaseKeepAlive = Numbered & {
  readonly type: 'leaseKeepAlive';
  readonly lease: LeaseId;
};
/** The lease was renewed. */
export type LeaseKeptAlive = Numbered & { readonly type: 'leaseKeptAlive' };
/** Client to server: end the lease, and delete its keys. */
export type LeaseRevoke = Numbered & { readonly type: 'leaseRevoke'; readonly lease: LeaseId };
/** The lease was revoked. */
export type LeaseRevoked = Numbered & { readonly type: 'leaseRevoked' };
/** The lease doesn't exist: the reply to a keep-alive (with a TTL of 0) or to a revocation. */
export type LeaseExpired = Numbered & { readonly type: 'leaseExpired' };

/**
 * Every request that the role `etcd` accepts. `Value` is the type of the stored values.
 *
 * @example
 * setup({ types: { emitted: {} as Sent<EtcdRequest<string>> } });
 */
export type EtcdRequest<Value = number> =
  | Txn<Value>
  | WatchWithDefaults<Watch>
  | WatchWithDefaults<WatchKey>
  | WatchCancel
  | LeaseGrant
  | LeaseKeepAlive
  | LeaseRevoke;

/** `watch` and `startRevision` are 0 by default. */
type WatchWithDefaults<Full> = Omit<Full, 'watch' | 'startRevision'> &
  Partial<Pick<Watch, 'watch' | 'startRevision'>>;

/**
 * Every message that the role `etcd` sends: replies, failures and watch events. `Value` is the type
 * of the stored values.
 *
 * @example
 * setup({ types: { events: {} as Received<EtcdResponse<string>> } });
 */
export type EtcdResponse<Value = number> =
  | (TxnResponse<Value> | LeaseNotFound)
  | (WatchResponse<Value> | WatchCanceled)
  | (LeaseGranted | LeaseExists | LeaseKeptAlive | LeaseRevoked | LeaseExpired);

/** The requests that the bundled recipes send. For your own charts, use {@link EtcdRequest}. */
export type Request = Txn | Watch | LeaseGrant | LeaseKeepAlive | LeaseRevoke;
/** The messages that the bundled recipes get. For your own charts, use {@link EtcdResponse}. */
export type Answer =
  | (TxnResponse | LeaseNotFound)
  | (WatchResponse | WatchCanceled | WatchProgress)
  | (LeaseGranted | LeaseKeptAlive | LeaseRevoked | LeaseExpired);

/** Observed: the server has created a revision with these changes. */
export type Changed = {
  readonly type: 'changed';
  readonly revision: number;
  readonly changes: readonly Change[];
};
/** Observed: a lease was created. */
export type Granted = { readonly type: 'granted'; readonly lease: LeaseId };
/** Observed: a lease has ended. */
export type Expired = { readonly type: 'expired'; readonly lease: LeaseId };
/** Everything that monitors observe at the server. */
export type Observation = Changed | Granted | Expired;
