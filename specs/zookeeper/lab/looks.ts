import type { LookCell, LooksOf, ProcessId, ProcessLook, SentencesOf } from '#faultline';
import type * as api from '../messages.ts';
import type { Queued } from '../queue.ts';
import { clientOf, isSame, type Tree } from '../tree.ts';
import type { roles } from '../spec.ts';

/** The nodes, each with a line to the client whose session owns it. */
export const looks: LooksOf<typeof roles> = {
  service: ({ context }) => zooKeeperLook(context),
  client: (client, view) => ({
    color: client.id,
    ...(client.matches('making') && { state: 'creating' }),
    ...(client.matches('looking') && { state: 'listing' }),
    links: watchLinks(view.process('service').context, client.id),
  }),
};

/**
 * ZooKeeper with its sequential nodes as a queue, and its other nodes as lines. An arrow leads from
 * a node to the one that its owner watches.
 *
 * @param isLine - Whether only the first node counts, as for a lock.
 */
export function zooKeeperLook(tree: Tree, isLine = false): ProcessLook {
  const queue = tree.nodes.filter(({ path }) => path.sequence !== null);
  const items = queue.map(({ path, ephemeralOwner: session }, at): LookCell => {
    const watched = queue.findIndex(
      (other, index) =>
        index !== at &&
        tree.watches.some(
          (one) => one.session === session && one.kind === 'data' && isSame(one.path, other.path),
        ),
    );
    return {
      text: nodeName(path),
      owner: session === null ? undefined : clientOf(tree, session),
      isSettled: !isLine || at === 0,
      watches: watched < 0 ? undefined : watched,
    };
  });
  const value = tree.nodes
    .filter(({ path }) => path.sequence === null)
    .map(({ path, data }) => ({ text: path.name, note: data }));
  return {
    name: 'ZooKeeper',
    shape: 'drum',
    state: '',
    cells: { kind: 'queue', label: 'nodes', items },
    value,
  };
}

/** A process in a queue has its own hue, and says where it stands. */
export function queuedLook(process: {
  readonly id: ProcessId;
  readonly context: Queued;
  matches(state: 'connected' | { readonly connected: 'waiting' }): boolean;
  hasTag(tag: 'queued'): boolean;
}): ProcessLook {
  const { predecessor } = process.context;
  const own = { shape: 'tile', color: process.id } as const;
  if (predecessor !== null && process.matches({ connected: 'waiting' })) {
    return { ...own, state: `behind ${nodeName(predecessor)}` };
  }
  // A process that is disconnected may have lost its place.
  return process.matches('connected') && process.hasTag('queued')
    ? { ...own, state: 'in the queue' }
    : own;
}

/** An arrow from a client to ZooKeeper while it has a watch there. */
export function watchLinks(tree: Tree, client: ProcessId): NonNullable<ProcessLook['links']> {
  const watch = tree.watches.find(({ session }) => clientOf(tree, session) === client);
  if (watch === undefined) return [];
  const label = `watches ${watch.kind === 'child' ? 'the list' : nodeName(watch.path)}`;
  return [{ to: 'service', label, isArrow: true, isDotted: true }];
}

/** `node 2` for a sequential node, and otherwise its name. */
function nodeName({ name, sequence }: api.Path): string {
  return sequence === null ? name : `node ${sequence}`;
}

function pathText(path: api.Path): string {
  return path.sequence === null ? `/${path.directory}/${path.name}` : nodeName(path);
}

interface Step<Event = unknown> {
  readonly process: ProcessId;
  readonly event: Event & { readonly type: string; readonly from?: ProcessId };
}

/** How the steps of the service read. */
export const serviceSentences = {
  create: ({ event }: Step<api.Create>) =>
    `${event.from} asks ZooKeeper to create ${event.sequential ? 'a node' : `/${event.directory}/${event.name}`}`,
  delete: ({ event }: Step<{ path: api.Path }>) =>
    `${event.from} asks ZooKeeper to delete ${pathText(event.path)}`,
  setData: ({ event }: Step<{ path: api.Path }>) =>
    `${event.from} asks ZooKeeper to write ${pathText(event.path)}`,
  getData: ({ event }: Step<{ path: api.Path }>) =>
    `${event.from} asks ZooKeeper to read ${pathText(event.path)}`,
  exists: ({ event }: Step<api.Exists>) =>
    `${event.from} asks ZooKeeper to ${event.watch ? 'watch' : 'look for'} ${pathText(event.path)}`,
  getChildren: ({ event }: Step) => `${event.from} asks ZooKeeper for the list of nodes`,
  setWatch: ({ event }: Step<{ path: api.Path }>) =>
    `${event.from} asks ZooKeeper to watch ${pathText(event.path)} again`,
  connect: ({ event }: Step) => `${event.from} asks ZooKeeper to resume its session`,
  open: ({ event }: Step) => `${event.from} asks ZooKeeper for a new session`,
  close: ({ event }: Step) => `${event.from} asks ZooKeeper to close its session`,
  elect: () => 'ZooKeeper elects a new leader',
  'session *': ({ event }: Step) => `${event.type} expires`,
};

/** How the messages of the service read. */
export const sessionSentences = {
  created: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process} hears that it has created ${pathText(event.path)}`,
  nodeExists: ({ process }: Step) => `${process} hears that the node already exists`,
  deleted: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process} hears that it has deleted ${pathText(event.path)}`,
  dataSet: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process} hears that it has written ${pathText(event.path)}`,
  noNode: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process} hears that ${pathText(event.path)} doesn't exist`,
  stat: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process} hears that ${pathText(event.path)} exists`,
  data: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process} gets the data of ${pathText(event.path)}`,
  children: ({ process }: Step) => `${process} gets the list of nodes`,
  connected: ({ process }: Step) => `${process} reconnects`,
  opened: ({ process }: Step) => `${process} gets a new session`,
  closed: ({ process }: Step) => `${process} hears that its session is closed`,
  sessionExpired: ({ process }: Step) => `${process} learns that its session has expired`,
  nodeCreated: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process}'s watch fires: ${pathText(event.path)} exists`,
  nodeDeleted: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process}'s watch fires: ${pathText(event.path)} is gone`,
  nodeDataChanged: ({ process, event }: Step<{ path: api.Path }>) =>
    `${process}'s watch fires: ${pathText(event.path)} has changed`,
  nodeChildrenChanged: ({ process }: Step) => `${process}'s watch fires: the list has changed`,
  noPong: ({ process }: Step) => `${process} hears nothing from ZooKeeper`,
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  service: serviceSentences,
  client: {
    ...sessionSentences,
    make: ({ process }) => `${process} creates a node`,
    remove: ({ process }) => `${process} deletes its last node`,
    look: ({ process }) => `${process} lists the nodes`,
    leave: ({ process }) => `${process} closes its session`,
  },
};
