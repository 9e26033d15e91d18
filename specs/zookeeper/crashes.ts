import { alterChart, type ProcessId } from '#faultline';
import {
  enqueueActions,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type { WatchEvent } from './messages.ts';
import {
  childrenIn,
  clientOf,
  counterFor,
  hasDirectory,
  isSameWatch,
  missedEvent,
  nodeAt,
  parsePath,
  seenBy,
  type Tree,
  type Watch,
} from './tree.ts';

/** The watches of a client, and the last transaction before the crash. */
interface Restore extends EventObject {
  readonly from: ProcessId;
  readonly zxid: number;
  readonly watches: readonly SeenWatch[];
}

/** A watch, with what it has last seen. */
interface SeenWatch {
  readonly watch: Watch;
  /** The last transaction of its follower, if that lagged. */
  readonly zxid?: number;
  /** Whether its node existed. */
  readonly existed?: boolean;
  /** How many children its directory had, and how many were ever created there. */
  readonly children?: readonly [count: number, created: number];
}

/**
 * A crash ends all watches. A client library may set them again, and then those fire whose nodes
 * have changed meanwhile.
 */
export const endingConnection = {
  keys: ['watches'],
  resends: restoresIn,
  withRestoring: (chart: AnyStateMachine) =>
    alterChart(chart, { states: { serving: { on: { restoreWatches: { actions: restore } } } } }),
  // The Java client restores its watches first, but node-zookeeper-client doesn't.
  mayRestoreLate: true,
  setsWatch: ({ watch }: { readonly watch?: boolean }) => watch === true,
  watchEvents: ['nodeCreated', 'nodeDataChanged', 'nodeDeleted', 'nodeChildrenChanged'],
  expiryEvents: ['sessionExpired'],
  lossEvent: 'connectionLoss',
};

function restoresIn(tree: Tree): readonly Restore[] {
  const { watches } = tree;
  const clients = new Set(watches.flatMap(({ session }) => clientOf(tree, session) ?? []));
  return [...clients].map((from) => ({
    type: 'restoreWatches',
    from,
    zxid: tree.zxid,
    watches: watches
      .filter(({ session }) => clientOf(tree, session) === from)
      .map((watch) => withLastSeen(tree, watch)),
  }));
}

function withLastSeen(tree: Tree, watch: Watch): SeenWatch {
  const seen = seenBy(tree, watch.session);
  if (watch.kind === 'child') return { watch, children: childCounts(seen, watch.directory) };
  const existed = nodeAt(seen, watch.path) !== undefined;
  return { watch, existed, ...(seen.zxid < tree.zxid && { zxid: seen.zxid }) };
}

function childCounts(tree: Tree, directory: string): readonly [count: number, created: number] {
  return [childrenIn(tree, directory).length, counterFor(tree, directory)?.[1] ?? 0];
}

/** Source: `DataTree.setWatches` in ZooKeeper 3.8. */
const restore = enqueueActions<Tree, Restore, undefined, AnyEventObject>(
  ({ context, event: { from: to, zxid, watches }, enqueue }) => {
    const open = watches.filter(({ watch }) => clientOf(context, watch.session) === to);
    const waiting = open.filter((seen) => {
      const missed = missedBy(seenBy(context, seen.watch.session), seen, seen.zxid ?? zxid);
      const event = missed && { ...missed, to };
      if (event !== undefined) enqueue.emit(event);
      return event === undefined;
    });
    // A request that has overtaken this one may have set a watch again.
    const others = context.watches.filter(
      (one) => !open.some(({ watch }) => isSameWatch(one, watch)),
    );
    const all = [...others, ...waiting.map(({ watch }) => watch)];
    enqueue.assign({ watches: all.toSorted((left, right) => left.session - right.session) });
  },
);

/**
 * The notification that a restored watch sends immediately. Undefined if the watch keeps waiting.
 */
function missedBy(tree: Tree, seen: SeenWatch, zxid: number): WatchEvent | undefined {
  const { watch, existed = true, children = [] } = seen;
  if (watch.kind === 'data')
    return missedEvent(tree, { ...watch, type: 'setWatch', zxid, existed });
  const { directory } = watch;
  if (!hasDirectory(tree, directory)) return { type: 'nodeDeleted', path: parsePath(directory) };
  const isSame = childCounts(tree, directory).every((count, at) => count === children[at]);
  return isSame ? undefined : { type: 'nodeChildrenChanged', directory };
}
