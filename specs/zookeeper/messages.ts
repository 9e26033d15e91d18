/**
 * A path in the tree, such as `/lock/a-0000000003`: a directory, a name, and the number of a
 * sequential node.
 */
export interface Path {
  /** The path of the parent, such as `lock` or `locks/orders`; empty for the root. */
  readonly directory: string;
  /** The name in that directory, without the number of a sequential node. */
  readonly name: string;
  /** The number in its directory, starting with 0; `null` for a node that is not sequential. */
  readonly sequence: number | null;
}

/** Every request contains the session of the client. */
export interface InSession {
  readonly session: number;
}

/** Create a node. An ephemeral node is deleted when the session ends. */
export type Create = InSession & CreateOperation;
/** Delete a node. */
export type Delete = InSession & DeleteOperation;
/** Set the data of a node. */
export type SetData = InSession & SetDataOperation;
/** Execute all operations in one transaction, or none if one of them is refused. */
export type Multi = InSession & {
  readonly type: 'multi';
  readonly operations: readonly ZnodeOperation[];
};

/** An operation of a `multi`: a write without its session, or a check of a version. */
export type ZnodeOperation = CreateOperation | DeleteOperation | SetDataOperation | CheckOperation;

type CreateOperation = {
  readonly type: 'create';
  readonly directory: string;
  readonly name: string;
  readonly data: string;
  readonly ephemeral: boolean;
  readonly sequential: boolean;
};
type DeleteOperation = Conditional & { readonly type: 'delete' };
type SetDataOperation = Conditional & { readonly type: 'setData'; readonly data: string };
type CheckOperation = Conditional & { readonly type: 'check' };
type Conditional = {
  readonly path: Path;
  /**
   * The version that the node must have; -1, the default, allows any. Needs the option `versions`.
   */
  readonly version?: number | undefined;
};

/** Does the node exist? With `watch`, also notify me when it is created, deleted or changed. */
export type Exists = InSession & {
  readonly type: 'exists';
  readonly path: Path;
  readonly watch: boolean;
};
/** Read the data of a node. With `watch`, also notify me when it is changed or deleted. */
export type GetData = InSession & {
  readonly type: 'getData';
  readonly path: Path;
  readonly watch: boolean;
};
/** List the nodes of a directory. With `watch`, also notify me when one is created or deleted. */
export type GetChildren = InSession & {
  readonly type: 'getChildren';
  readonly directory: string;
  readonly watch: boolean;
};
/**
 * Reconnect to the same session. Its watches on nodes are gone, and those on children are restored.
 */
export type Connect = InSession & { readonly type: 'connect' };
/**
 * Restore a watch on a node, and notify me immediately if it would have fired since this
 * transaction.
 */
export type SetWatch = InSession & {
  readonly type: 'setWatch';
  readonly path: Path;
  readonly zxid: number;
  /**
   * Whether the node existed when the watch was set. If not, the watch waits for `nodeCreated`. By
   * default, false if `connect` has removed the session's watch on this node while the node was
   * missing.
   */
  readonly existed?: boolean;
};
/** Close the session. */
export type Close = InSession & { readonly type: 'close' };
/** Open a new session. */
export type Open = {
  readonly type: 'open';
  /**
   * How long the session should outlast the last heartbeat. The server grants the nearest value
   * within its `timeoutLimitsMs`. By default, the role's `sessionTimeoutMs`.
   */
  readonly timeoutMs?: number;
};
/** Wait until my server has all earlier transactions. */
export type Sync = InSession & { readonly type: 'sync' };

/**
 * Every request that the role `ensemble` accepts. `Value` is the type of the nodes' data.
 *
 * @example
 * setup({ types: { emitted: {} as Sent<ZooKeeperRequest> } });
 */
export type ZooKeeperRequest<Value = string> =
  | (InSession & WriteOperation<Value>)
  | (Omit<Multi, 'operations'> & {
      readonly operations: readonly (WriteOperation<Value> | CheckOperation)[];
    })
  | WithDefault<Exists, 'watch'>
  | WithDefault<GetData, 'watch'>
  | WithDefault<GetChildren, 'watch'>
  | (Connect | SetWatch | Close | Open | Sync);

type WriteOperation<Value> =
  | WithData<WithDefault<CreateOperation, 'ephemeral' | 'sequential'>, Value>
  | WithData<SetDataOperation, Value>
  | DeleteOperation;

type WithDefault<Full, Field extends keyof Full> = Omit<Full, Field> & Partial<Pick<Full, Field>>;

/** `data` is `''` by default, so it is optional only if that is a `Value`. */
type WithData<Full, Value> = Omit<Full, 'data'> &
  ({ readonly data: Value } | ('' extends Value ? { readonly data?: never } : never));

/**
 * Every message that the role `ensemble` sends: replies, failures and notifications. `Value` is the
 * type of the nodes' data.
 *
 * @example
 * setup({ types: { events: {} as Received<ZooKeeperResponse> } });
 */
export type ZooKeeperResponse<Value = string> = Exclude<Answer, Data> | Data<Value>;

/**
 * The requests with all their fields, and with text as data. For your own charts, use
 * {@link ZooKeeperRequest}.
 */
export type Request =
  | Create
  | Delete
  | SetData
  | Exists
  | GetData
  | GetChildren
  | Connect
  | SetWatch
  | Close
  | Open
  | Multi
  | Sync;

/** The fields that replies about a node have with the option `versions`. */
export type NodeStat = {
  /** How often its data was set. */
  readonly version?: number;
  /** The transaction that created it. */
  readonly czxid?: number;
  /** The transaction that set its data. */
  readonly mzxid?: number;
  /** The session that owns an ephemeral node; otherwise `null`. */
  readonly ephemeralOwner?: number | null;
};

/** The node was created with this path. */
export type Created = { readonly type: 'created'; readonly path: Path };
/** The node exists already, so nothing was changed. */
export type NodeExists = { readonly type: 'nodeExists' };
/** The node was deleted. */
export type Deleted = { readonly type: 'deleted'; readonly path: Path };
/** The data was set by this transaction. */
export type DataSet = NodeStat & {
  readonly type: 'dataSet';
  readonly path: Path;
  readonly zxid: number;
};
/** The node doesn't exist. For `create`, its directory doesn't. */
export type NoNode = { readonly type: 'noNode'; readonly path: Path };
/** The node has another version, so nothing was changed. */
export type BadVersion = { readonly type: 'badVersion'; readonly path: Path };
/** The node has children, so it wasn't deleted. */
export type NotEmpty = { readonly type: 'notEmpty'; readonly path: Path };
/** The directory is an ephemeral node, so nothing was created. */
export type NoChildrenForEphemerals = {
  readonly type: 'noChildrenForEphemerals';
  readonly path: Path;
};
/** The replies to a write that has changed nothing. */
export type WriteRefusal = NodeExists | NoNode | BadVersion | NotEmpty | NoChildrenForEphemerals;
/** All operations were executed, with these results. */
export type MultiDone = {
  readonly type: 'multiDone';
  readonly results: readonly (
    Created | Deleted | DataSet | { readonly type: 'checked'; readonly path: Path }
  )[];
};
/** The operation at this index was refused, so none was executed. */
export type MultiFailed = {
  readonly type: 'multiFailed';
  readonly index: number;
  readonly error: WriteRefusal['type'];
};
/** The server has all earlier transactions. */
export type Synced = { readonly type: 'synced' };
/** No session was opened, because there have been `sessionsMax` already. */
export type ConnectionRefused = { readonly type: 'connectionRefused' };
/** The reply to `exists` for an existing node. */
export type Stat = NodeStat & { readonly type: 'stat'; readonly path: Path };
/** The data of a node, and the transaction that set it. */
export type Data<Value = string> = NodeStat & {
  readonly type: 'data';
  readonly path: Path;
  readonly data: Value;
  readonly zxid: number;
};
/** The nodes of a directory, in no particular order. */
export type Children = { readonly type: 'children'; readonly paths: readonly Path[] };
/** The client is connected, and the session is still open. */
export type Connected = { readonly type: 'connected' };
/** A new session was opened. */
export type Opened = { readonly type: 'opened'; readonly session: number };
/** The session was closed by its client. */
export type Closed = { readonly type: 'closed' };
/** The session has expired, and its ephemeral nodes were deleted. */
export type SessionExpired = { readonly type: 'sessionExpired'; readonly session: number };

/**
 * The network or a crash of the server has lost this request or its reply, so the request may or
 * may not have taken effect. A chart only gets this message if it has a transition for
 * `connectionLoss`.
 *
 * @example
 * setup({ types: { events: {} as Received<ZooKeeperResponse | ConnectionLoss> } });
 */
export type ConnectionLoss<Value = string> = {
  readonly type: 'connectionLoss';
  readonly request: ZooKeeperRequest<Value>;
};

/**
 * The notification of a watch, which is sent only once: the node was created, deleted or changed,
 * or the directory has other nodes.
 */
export type WatchEvent =
  | { readonly type: 'nodeCreated'; readonly path: Path }
  | { readonly type: 'nodeDeleted'; readonly path: Path }
  | { readonly type: 'nodeDataChanged'; readonly path: Path }
  | { readonly type: 'nodeChildrenChanged'; readonly directory: string };

/** All messages of the service, with text as data: see {@link ZooKeeperResponse}. */
export type Answer =
  | Created
  | Deleted
  | DataSet
  | WriteRefusal
  | MultiDone
  | MultiFailed
  | Synced
  | ConnectionRefused
  | Stat
  | Data
  | Children
  | Connected
  | Opened
  | Closed
  | SessionExpired
  | WatchEvent;
