import type { ProcessId } from '#faultline';
import type * as api from './messages.ts';

/** A node of the tree. */
export interface Znode<Value = string> {
  /** Where the node is in the tree. */
  readonly path: api.Path;
  /** The value that the node stores. */
  readonly data: Value;
  /** The transaction that created the node. */
  readonly czxid: number;
  /** The transaction that set its data. */
  readonly mzxid: number;
  /** The session that owns an ephemeral node; otherwise `null`. */
  readonly ephemeralOwner: number | null;
  /** How often its data was set. Absent unless the tree has versions. */
  readonly version?: number;
}

/** A watch of a session: for a node and its data, or for the nodes of a directory. */
export type Watch =
  | { readonly kind: 'data'; readonly session: number; readonly path: api.Path }
  | { readonly kind: 'child'; readonly session: number; readonly directory: string };

/** An open session and its client. */
export interface Session {
  readonly id: number;
  readonly client: ProcessId;
  /** Absent for the default. */
  readonly timeoutMs?: number;
  /** Present if the client has asked for a timeout beyond the server's limits. */
  readonly isLimited?: true;
  /**
   * The order in which `close` would delete the session's nodes, as an index into the orders that
   * its own watches can tell apart. Absent for the order of their creation.
   */
  readonly deletionOrder?: number;
  /**
   * The missing nodes whose watches `connect` has removed, until the client watches them again.
   * Absent if there are none.
   */
  readonly awaited?: readonly api.Path[];
  /**
   * The transactions that the session's follower has not applied yet, from the oldest. Absent if
   * there are none.
   */
  readonly backlog?: readonly Transaction[];
  /**
   * The writes that can still commit although their connection has broken, from the oldest.
   * Absent if there are none.
   */
  readonly proposals?: readonly (api.Create | api.Delete | api.SetData | api.Multi)[];
  /** Present if there are more proposals than listed, so that each can commit again and again. */
  readonly repeatsProposals?: true;
}

/** A transaction that has changed nodes. */
export interface Transaction {
  /** What a follower has until it applies the transaction. */
  readonly before: Replica;
  readonly changes: readonly Change[];
  /** Present if it deletes the ephemeral nodes of a session, which happens in any order. */
  readonly endsSession?: true;
}

/** A server's copy of the nodes. */
export type Replica = Pick<Tree, 'zxid' | 'nodes' | 'creates'>;

/** The data of the service. */
export interface Tree<Value = string> {
  /**
   * The ID of the last transaction, which starts with the epoch of its leader ({@link firstOf}); 0
   * before the first.
   */
  readonly zxid: number;
  /** In the order of creation. */
  readonly nodes: readonly Znode<Value>[];
  /**
   * How many nodes were ever created in each directory. The next sequential node gets this number.
   */
  readonly creates: Readonly<Record<string, number>>;
  /** The open sessions. */
  readonly sessions: readonly Session[];
  /** How many sessions have been opened. */
  readonly opened: number;
  readonly watches: readonly Watch[];
  /** Present if nodes have versions, and replies show them. */
  readonly hasVersions?: true;
  /** Present if a directory exists only as a node. Otherwise, every directory exists. */
  readonly needsParents?: true;
  /**
   * The timeout of the sessions that a client opens without choosing one. Absent for the default.
   */
  readonly sessionTimeoutMs?: number;
  /** The range of the timeouts that `open` grants. Absent if it grants any. */
  readonly timeoutLimitsMs?: { readonly min: number; readonly max: number };
  /** How much greater the next transaction's ID is. Absent if zxids are always consecutive. */
  readonly zxidStep?: 1 | 2;
  /** Present if a session that is closed hears of the deletion of its own nodes in any order. */
  readonly closesInAnyOrder?: true;
}

/** A node that was created, deleted or changed. */
export interface Change {
  readonly type: 'nodeCreated' | 'nodeDeleted' | 'nodeDataChanged';
  readonly path: api.Path;
}

/** The tree as the follower of a session has it. */
export function seenBy(tree: Tree, session: number): Tree {
  const next = tree.sessions.find(({ id }) => id === session)?.backlog?.[0];
  return next === undefined ? tree : { ...tree, ...next.before };
}

/** The node at a path. */
export function nodeAt({ nodes }: Tree, path: api.Path): Znode | undefined {
  return nodes.find((node) => isSame(node.path, path));
}

/**
 * The number before the first transaction of a leader. It is greater than all transactions of
 * earlier leaders.
 *
 * @param epoch - The number of earlier leaders.
 */
export function firstOf(epoch: number): number {
  return epoch * 2 ** 32;
}

/** The counters after one more transaction. */
export function withNextZxid({ zxid, zxidStep }: Tree): Pick<Tree, 'zxid' | 'zxidStep'> {
  return { zxid: zxid + (zxidStep ?? 1), ...(zxidStep && { zxidStep: 1 }) };
}

/**
 * Makes the next transaction skip a zxid, as after a refused write or a new leader. One skipped
 * number stands for all of them, so that a client that retries forever has finitely many states.
 */
export function withZxidGap({ zxidStep }: Partial<Tree>): Partial<Tree> | undefined {
  return zxidStep && { zxidStep: 2 };
}

/** The nodes of a directory, in the order of creation. */
export function childrenIn({ nodes }: Tree, directory: string): readonly api.Path[] {
  return nodes.map(({ path }) => path).filter((path) => isSameDirectory(path.directory, directory));
}

/** Whether a directory exists. */
export function hasDirectory(tree: Tree, directory: string): boolean {
  if (tree.needsParents === undefined || isSameDirectory(directory, '')) return true;
  return nodeAt(tree, parsePath(directory)) !== undefined;
}

type CreateOperation = Omit<api.Create, 'session'>;

/** The path that a create request leads to. */
export function newPath(tree: Tree, { directory, name, sequential }: CreateOperation): api.Path {
  return { directory, name, sequence: sequential ? (counterFor(tree, directory)?.[1] ?? 0) : null };
}

/** The entry of a directory in `creates`, however its path was written then. */
export function counterFor({ creates }: Tree, directory: string) {
  return Object.entries(creates).find(([key]) => isSameDirectory(key, directory));
}

/** Adds a node. */
export function withNode(tree: Tree, request: api.Create): Partial<Tree> {
  const { directory, ephemeral, session } = request;
  const next = withNextZxid(tree);
  const node: Znode = {
    path: newPath(tree, request),
    data: dataIn(request),
    czxid: next.zxid,
    mzxid: next.zxid,
    ephemeralOwner: ephemeral ? session : null,
    ...(tree.hasVersions && { version: 0 }),
  };
  const [key, count] = counterFor(tree, directory) ?? [directory, 0];
  return { ...next, nodes: [...tree.nodes, node], creates: { ...tree.creates, [key]: count + 1 } };
}

/** A file without types may leave the data out. */
function dataIn({ data = '' }: { readonly data?: string }): string {
  return data;
}

/**
 * Removes nodes in one transaction. If one is created again as a directory, its numbers start
 * with 0.
 */
export function withoutNodes(tree: Tree, paths: readonly api.Path[]): Partial<Tree> {
  const isLeft = (path: api.Path) => !paths.some((gone) => isSame(gone, path));
  const creates = Object.entries(tree.creates).filter(([key]) => isLeft(parsePath(key)));
  return {
    ...withNextZxid(tree),
    nodes: tree.nodes.filter(({ path }) => isLeft(path)),
    creates: Object.fromEntries(creates),
  };
}

/** Sets the data of a node. */
export function withData(tree: Tree, request: Omit<api.SetData, 'session'>): Partial<Tree> {
  const next = withNextZxid(tree);
  const written = (node: Znode) => ({
    ...node,
    data: dataIn(request),
    mzxid: next.zxid,
    ...(node.version !== undefined && { version: node.version + 1 }),
  });
  return {
    ...next,
    nodes: tree.nodes.map((node) => (isSame(node.path, request.path) ? written(node) : node)),
  };
}

/** What replies say about a node besides its data: nothing unless the tree has versions. */
export function statAt(tree: Tree, path: api.Path): api.NodeStat {
  const node = nodeAt(tree, path);
  if (node?.version === undefined) return {};
  const { version, czxid, mzxid, ephemeralOwner } = node;
  return { version, czxid, mzxid, ephemeralOwner };
}

/**
 * Why ZooKeeper refuses an operation; undefined if it doesn't. It tests the reasons in this order.
 */
export function refusalFor(
  tree: Tree,
  operation: api.ZnodeOperation,
): api.WriteRefusal | undefined {
  if (operation.type === 'create') {
    const { directory, name } = operation;
    const path = { directory, name, sequence: null };
    if (!hasDirectory(tree, directory)) return { type: 'noNode', path };
    if (nodeAt(tree, newPath(tree, operation)) !== undefined) return { type: 'nodeExists' };
    const owner = nodeAt(tree, parsePath(directory))?.ephemeralOwner ?? null;
    return owner === null ? undefined : { type: 'noChildrenForEphemerals', path };
  }
  const { type, path, version = -1 } = operation;
  const node = nodeAt(tree, path);
  if (node === undefined) return { type: 'noNode', path };
  if (version !== -1 && version !== node.version) return { type: 'badVersion', path };
  const hasChildren = type === 'delete' && childrenIn(tree, znodeText(path)).length > 0;
  return hasChildren ? { type: 'notEmpty', path } : undefined;
}

/** A transaction of several operations: the tree after it, what it has changed, and its reply. */
export function afterMulti(
  before: Tree,
  { session, operations }: api.Multi,
): {
  readonly tree: Tree;
  readonly changes: readonly Change[];
  readonly answer: api.MultiDone | api.MultiFailed;
} {
  let tree = { ...before, ...withNextZxid(before) };
  const { zxid } = tree;
  const changes: Change[] = [];
  const results: api.MultiDone['results'][number][] = [];
  for (const [index, operation] of operations.entries()) {
    const error = refusalFor(tree, operation)?.type;
    if (error !== undefined) {
      const answer = { type: 'multiFailed', index, error } as const;
      return { tree: { ...before, ...withZxidGap(before) }, changes: [], answer };
    }
    // All operations get the same zxid.
    tree = { ...tree, zxid: zxid - 1 };
    const path = operation.type === 'create' ? newPath(tree, operation) : operation.path;
    switch (operation.type) {
      case 'create':
        tree = { ...tree, ...withNode(tree, { ...operation, session }) };
        changes.push({ type: 'nodeCreated', path });
        results.push({ type: 'created', path });
        break;
      case 'delete':
        tree = { ...tree, ...withoutNodes(tree, [path]) };
        changes.push({ type: 'nodeDeleted', path });
        results.push({ type: 'deleted', path });
        break;
      case 'setData':
        tree = { ...tree, ...withData(tree, operation) };
        changes.push({ type: 'nodeDataChanged', path });
        results.push({ type: 'dataSet', path, zxid, ...statAt(tree, path) });
        break;
      case 'check':
        results.push({ type: 'checked', path });
    }
  }
  return { tree: { ...tree, zxid }, changes, answer: { type: 'multiDone', results } };
}

/**
 * Adds the watch that a request sets, in the order of the sessions. A session can have each watch
 * only once.
 */
export function withWatch(
  { watches }: Tree,
  asked: api.Exists | api.GetData | api.GetChildren | api.SetWatch,
): readonly Watch[] {
  const { session } = asked;
  const watch: Watch =
    'path' in asked
      ? { kind: 'data', session, path: asked.path }
      : { kind: 'child', session, directory: asked.directory };
  const isOnlyRead = asked.type !== 'setWatch' && !asked.watch;
  if (isOnlyRead || watches.some((other) => isSameWatch(other, watch))) return watches;
  return [...watches, watch].toSorted((left, right) => left.session - right.session);
}

/**
 * The notification that a restored watch sends immediately; undefined if the watch keeps waiting.
 *
 * Source: `DataTree.setWatches` in ZooKeeper 3.8, for `dataWatches` and `existWatches`.
 */
export function missedEvent(tree: Tree, asked: api.SetWatch): api.WatchEvent | undefined {
  const { session, path, zxid } = asked;
  const node = nodeAt(seenBy(tree, session), path);
  const wasAwaited = awaitedBy(tree, session).some((other) => isSame(other, path));
  const { existed = !wasAwaited } = asked;
  if (!existed) return node && { type: 'nodeCreated', path };
  if (node === undefined) return { type: 'nodeDeleted', path };
  return node.mzxid > zxid ? { type: 'nodeDataChanged', path } : undefined;
}

/**
 * The nodes whose creation a session waits for, with a watch that is set or that `connect` has
 * removed.
 */
export function awaitedBy(tree: Tree, session: number): readonly api.Path[] {
  const seen = seenBy(tree, session);
  const watched = tree.watches.flatMap((watch) =>
    watch.kind === 'data' && watch.session === session && !nodeAt(seen, watch.path)
      ? watch.path
      : [],
  );
  return [...(tree.sessions.find(({ id }) => id === session)?.awaited ?? []), ...watched];
}

/** The sessions after the field `awaited` of one has changed. */
export function withAwaited(
  { sessions }: Tree,
  session: number,
  change: (awaited: readonly api.Path[]) => readonly api.Path[],
): readonly Session[] {
  return sessions.map((one) => {
    if (one.id !== session) return one;
    const { awaited: before = [], ...rest } = one;
    const awaited = change(before);
    return awaited.length === 0 ? rest : { ...rest, awaited };
  });
}

/** The notification of a watch for these changes; undefined if there is none. */
export function eventFor(watch: Watch, changes: readonly Change[]): api.WatchEvent | undefined {
  if (watch.kind === 'data') return changes.find(({ path }) => isSame(path, watch.path));
  const { directory } = watch;
  const isOwn = ({ type, path }: Change) =>
    type === 'nodeDeleted' && isSameDirectory(znodeText(path), directory);
  const isIn = ({ type, path }: Change) =>
    type !== 'nodeDataChanged' && isSameDirectory(path.directory, directory);
  const first = changes.find((change) => isOwn(change) || isIn(change));
  return first === undefined || isOwn(first) ? first : { type: 'nodeChildrenChanged', directory };
}

/**
 * The watches that these changes fire, in the order of their notifications: for each change, the
 * watches of the node come before those of its directory. A session that watches both the data and
 * the children of a deleted node is notified once.
 */
export function firedBy({ watches }: Tree, changes: readonly Change[]): readonly FiredWatch[] {
  const left = new Set(watches);
  return changes.flatMap((change) => {
    const fired = (['data', 'child'] as const).flatMap((kind) =>
      [...left].flatMap((watch): FiredWatch | [] => {
        const event = watch.kind === kind ? eventFor(watch, [change]) : undefined;
        if (event === undefined) return [];
        left.delete(watch);
        return { watch, event };
      }),
    );
    const ofNode = fired.filter(({ event }) => event === change);
    const isFirst = ({ watch }: FiredWatch, at: number) =>
      ofNode.findIndex((other) => other.watch.session === watch.session) === at;
    return [...ofNode.filter(isFirst), ...fired.filter(({ event }) => event !== change)];
  });
}

interface FiredWatch {
  readonly watch: Watch;
  readonly event: api.WatchEvent;
}

/** The ephemeral nodes of a session. */
export function ephemeralsOf({ nodes }: Tree, session: number): readonly api.Path[] {
  return nodes.filter((node) => node.ephemeralOwner === session).map(({ path }) => path);
}

/** The client that owns a session; undefined if the session has ended. */
export function clientOf({ sessions }: Tree, session: number): ProcessId | undefined {
  return sessions.find(({ id }) => id === session)?.client;
}

/** Whether two paths are the same. */
export function isSame(left: api.Path, right: api.Path): boolean {
  // Most paths that are compared are numbered, and writing them out takes longer.
  if (left.name === right.name && (left.sequence ?? null) !== (right.sequence ?? null))
    return false;
  return znodeText(left) === znodeText(right);
}

/** A path as ZooKeeper writes it: `/lock/a-0000000003`. */
export function znodeText({ directory, name, sequence }: api.Path): string {
  const digits = typeof sequence === 'number' ? String(sequence).padStart(10, '0') : '';
  return `${directoryText(directory).replace(/\/$/, '')}/${name}${digits}`;
}

/** A directory as ZooKeeper writes it: `/lock`. */
export function directoryText(directory: string): string {
  return directory.startsWith('/') ? directory : `/${directory}`;
}

/**
 * The path of a node from its text, with or without the first slash. Ten digits at its end are its
 * number.
 */
export function parsePath(text: string): api.Path {
  const [, directory = '', name = '', digits] = /^\/?(?:(.*)\/)?(.*?)(\d{10})?$/.exec(text) ?? [];
  return { directory, name, sequence: digits === undefined ? null : Number(digits) };
}

function isSameDirectory(left: string, right: string): boolean {
  return directoryText(left) === directoryText(right);
}

/** Whether two watches are the same. */
export function isSameWatch(left: Watch, right: Watch): boolean {
  if (left.session !== right.session) return false;
  if (left.kind === 'child')
    return right.kind === 'child' && isSameDirectory(left.directory, right.directory);
  return right.kind === 'data' && isSame(left.path, right.path);
}
