import { send, sharedEffect, withEvent } from '#faultline';
import type { ProcessId, Sent } from '#faultline';
import { assign } from 'xstate';
import { hasRestarted } from '../helpers/sessions.ts';
import type * as api from './messages.ts';
import type { Tree } from './tree.ts';

/** A client in a session with the service. */
export interface Client {
  readonly service: ProcessId;
  readonly session: number;
}

/** The argument of its actions. */
interface Of<Context> {
  readonly context: Context;
}

/** The service. */
export const serviceOf = ({ context }: Of<Client>) => context.service;

/** Lists all nodes of a directory. */
export const listIn =
  (directory: string) =>
  ({ context: { session } }: Of<Client>): api.GetChildren => {
    return { type: 'getChildren', session, directory, watch: false };
  };

/** The notification that its session has ended. */
export const sessionEndOf = ({ session }: Client): api.SessionExpired => {
  return { type: 'sessionExpired', session };
};

/** Reconnects to the same session. */
export const connectAgain = ({ context: { session } }: Of<Client>): api.Connect => {
  return { type: 'connect', session };
};

/**
 * The context of a client with a node in a queue of ephemeral, sequential nodes. It has its turn
 * when its node is the first. Until then, it watches its predecessor's node. The charts of the lock
 * and of the election share these guards, actions and states.
 *
 * Source: Apache ZooKeeper 2022, "Recipes and Solutions", sections "Locks" and "Leader Election".
 */
export interface Queued extends Client {
  /** The names for future attempts. */
  readonly guids: readonly string[];
  /** The name of its node, which is unique and never used again; `null` before there is one. */
  readonly guid: string | null;
  /** Its node; `null` if it doesn't know of any. */
  readonly node: api.Path | null;
  /** The node just before its own. */
  readonly predecessor: api.Path | null;
}

/** The requests of a process in the queue. */
export type QueueRequest =
  api.Create | api.GetChildren | api.Exists | api.Delete | api.Connect | api.Open;

/** The messages that it receives. */
export type QueueAnswer =
  | api.Created
  | api.Children
  | api.Stat
  | api.NoNode
  | api.Deleted
  | api.Connected
  | api.Opened
  | api.SessionExpired
  | api.WatchEvent;

/** The context before it has created a node. */
export const notQueued = { guid: null, node: null, predecessor: null };

/** Starts an attempt with the next name. */
export const nextAttempt = ({ guids }: Pick<Queued, 'guids'>) => {
  return { guid: guids[0] ?? null, guids: guids.slice(1) };
};

/** Finds its own node in a list by its name; `null` if it isn't there. */
const ownNode = ({ guid }: Queued, { paths }: api.Children) =>
  paths.find(({ name }) => name === guid) ?? null;

const numberOf = ({ sequence }: api.Path) => sequence ?? 0;

/** Sequential nodes, sorted by their numbers. ZooKeeper lists them in any order. */
export const inTurn = (paths: readonly api.Path[]) =>
  paths.toSorted((left, right) => numberOf(left) - numberOf(right));

/** The node just before its own; `null` if its own is the first. */
const predecessorOf = ({ node }: Queued, { paths }: api.Children) =>
  inTurn(paths).findLast((path) => node !== null && numberOf(path) < numberOf(node)) ?? null;

/** Guards for replies and notifications. */
export const guards = {
  hasAttemptsLeft: ({ context }: Of<Queued>) => context.guids.length > 0 && !hasRestarted(context),
  isCurrent: ({ context }: Of<Queued>, { session }: api.SessionExpired) =>
    session === context.session,
  isFirst: ({ context }: Of<Queued>, list: api.Children) =>
    context.node !== null && predecessorOf(context, list) === null,
  isThere: ({ context }: Of<Queued>, list: api.Children) => ownNode(context, list) !== null,
  isAbout: ({ context: { predecessor } }: Of<Queued>, { path }: { readonly path: api.Path }) =>
    path.sequence === predecessor?.sequence,
};

const asking = sharedEffect<Queued, { readonly emits: Sent<QueueRequest> }>;
const keeping = sharedEffect<Queued, { readonly params: api.Children }>;

/** The actions of a process that waits in a directory. Mutations can turn some of them off. */
export const effects = (directory: string, { ephemeral = true, watch = true } = {}) => {
  const nowhere = { directory, name: '', sequence: null };
  return {
    takeGuid: sharedEffect<Queued>(assign(({ context }) => nextAttempt(context))),
    storeSession: sharedEffect<Queued, { readonly params: api.Opened }>(
      assign({ session: (_, { session }) => session }),
    ),
    storeNode: sharedEffect<Queued, { readonly params: api.Created }>(
      assign({ node: (_, { path }) => path }),
    ),
    findNode: keeping(assign({ node: ({ context }, list) => ownNode(context, list) })),
    storePredecessor: keeping(
      assign({ predecessor: ({ context }, list) => predecessorOf(context, list) }),
    ),
    clearPredecessor: sharedEffect<Queued>(assign({ predecessor: null })),
    openSession: asking(send(serviceOf, { type: 'open' })),
    connect: asking(send(serviceOf, connectAgain)),
    list: asking(send(serviceOf, listIn(directory))),
    create: asking(
      send(serviceOf, ({ context: { session, guid } }) => ({
        type: 'create',
        session,
        directory,
        name: guid ?? '',
        data: '',
        ephemeral,
        sequential: true,
      })),
    ),
    // Checks whether the predecessor's node still exists, and watches it.
    watchPredecessor: asking(
      send(serviceOf, ({ context: { session, predecessor } }) => {
        return { type: 'exists', session, path: predecessor ?? nowhere, watch };
      }),
    ),
    deleteNode: asking(
      send(serviceOf, ({ context: { session, node } }) => {
        return { type: 'delete', session, path: node ?? nowhere };
      }),
    ),
  };
};

/**
 * The states of a process in a queue, from the creation of its node until this node is the first.
 *
 * @param first - The state to enter when no older key is left.
 */
export const waitingFor = <const First extends string>(first: First) =>
  ({
    creating: {
      tags: 'queued',
      entry: 'create',
      on: { created: { target: 'listing', actions: withEvent('storeNode') } },
    },
    listing: {
      tags: 'queued',
      entry: ['clearPredecessor', 'list'],
      on: {
        children: [
          { guard: withEvent('isFirst'), target: first },
          { target: 'checking', actions: withEvent('storePredecessor') },
        ],
      },
    },
    // The predecessor's node may have been deleted since the list was read. Then the process reads
    // the list again.
    checking: {
      tags: 'queued',
      entry: 'watchPredecessor',
      on: { stat: 'waiting', noNode: 'listing' },
    },
    // There may be other nodes before its own, because the predecessor may have been waiting, too.
    waiting: {
      tags: 'queued',
      on: { nodeDeleted: { guard: withEvent('isAbout'), target: 'listing' } },
    },
  }) as const;

/** The states after a lost connection or session. */
export const comingBack = {
  // Every request in progress may or may not have been executed.
  disconnected: { tags: 'queued', entry: 'connect', on: { connected: 'recovering' } },
  recovering: {
    tags: 'queued',
    entry: 'list',
    after: { noPong: 'disconnected' },
    on: {
      children: [
        {
          guard: withEvent('isThere'),
          target: 'connected.listing',
          actions: withEvent('findNode'),
        },
        { target: 'connected' },
      ],
    },
  },
  reopening: {
    entry: 'openSession',
    on: { opened: { target: 'connected', actions: withEvent('storeSession') } },
  },
} as const;

/**
 * Deletes the node, and repeats the request until the node is known to be gone.
 *
 * @param end - The state to enter after that.
 */
export const leavingFor = <const End extends string>(end: End) =>
  ({
    initial: 'deleting',
    states: {
      deleting: {
        entry: 'deleteNode',
        on: { deleted: end, noNode: end },
        after: { noPong: 'reconnecting' },
      },
      reconnecting: { entry: 'connect', on: { connected: 'deleting' } },
    },
  }) as const;

/** The part of a view that the properties of a queue need. */
interface View {
  process(id: 'service'): { readonly context: Tree };
  reaches(from: 'service', to: ProcessId): boolean;
  inFlight(type: 'nodeDeleted'): readonly { readonly to: ProcessId }[];
}

/** The processes whose sessions are open. */
export function inSessions<One extends Of<Client>>(
  view: View,
  all: readonly One[],
): readonly One[] {
  const { sessions } = view.process('service').context;
  return all.filter(({ context }) => sessions.some(({ id }) => id === context.session));
}

/**
 * Whether the session of a client has ended, and a partition keeps the client from learning of it.
 */
export function hasExpiredUnaware(
  view: View,
  client: Of<Client> & { readonly id: ProcessId },
): boolean {
  return !view.reaches('service', client.id) && inSessions(view, [client]).length === 0;
}

/** Whether each of these processes has the first node of the queue. */
export function haveFirstNode(view: View, directory: string, all: readonly Of<Queued>[]): boolean {
  const { nodes } = view.process('service').context;
  const first = nodes.find(({ path }) => path.directory === directory);
  return all.every(({ context }) => context.node?.sequence === first?.path.sequence);
}

/** A process that has a node in a queue, or will have one. */
interface Waiter extends Of<Queued> {
  readonly id: ProcessId;
  matches(state: { readonly connected: 'waiting' }): boolean;
}

/**
 * Whether every waiting process watches an existing node, or a notification of its deletion is in
 * flight. Processes whose session has ended don't count, because they are notified of that.
 */
export function areWoken(view: View, all: readonly Waiter[]): boolean {
  const { watches, nodes } = view.process('service').context;
  const isWatching = ({ session, predecessor }: Queued) =>
    watches.some((watch) => watch.session === session) &&
    nodes.some(({ path }) => path.sequence === predecessor?.sequence);
  return inSessions(view, all).every(
    (one) =>
      !one.matches({ connected: 'waiting' }) ||
      isWatching(one.context) ||
      view.inFlight('nodeDeleted').some(({ to }) => to === one.id),
  );
}

/** Whether a step notifies at most one waiting process of a deleted node. */
export function wakesOneAtMost(before: View, after: View): boolean {
  return after.inFlight('nodeDeleted').length - before.inFlight('nodeDeleted').length <= 1;
}

/** Whether a client waits for a node that it created itself in the same attempt. */
export function waitsForItself({ guid, predecessor }: Queued): boolean {
  return guid !== null && predecessor?.name === guid;
}

// Bugs of processes in a queue, as changes of a chart, for the mutations of the lock and the
// election.

const connectedWith = (states: object) => ({ states: { connected: { states } } });

/** A notified process takes its turn without checking for other nodes before its own. */
export const neverListsAgain = (first: string) =>
  connectedWith({ waiting: { on: { nodeDeleted: first } } });

/** A process takes its turn if its predecessor's node doesn't exist. */
export const takesNoneForFirst = (first: string) =>
  connectedWith({ checking: { on: { noNode: first } } });

/** A process waits even if its predecessor's node doesn't exist. */
export const waitsForNone = connectedWith({ checking: { on: { noNode: 'waiting' } } });

/** A process checks its predecessor's node without watching it. */
export const neverWatches = (directory: string) => {
  const { watchPredecessor } = effects(directory, { watch: false });
  return { actions: { watchPredecessor } };
};

/** All processes watch the first node, so all are notified when it is deleted. */
export const watchesFirst = {
  actions: {
    storePredecessor: keeping(assign({ predecessor: (_, { paths }) => inTurn(paths)[0] ?? null })),
  },
};

/** The node of a process remains after its session has ended. */
export const makesNodeThatStays = (directory: string) => {
  const { create } = effects(directory, { ephemeral: false });
  return { actions: { create } };
};

/**
 * After a lost connection, a process creates another node without looking for the one it may
 * already have.
 */
export const neverRecovers = { states: { disconnected: { on: { connected: 'connected' } } } };

/**
 * A process that can't reach the service opens a new session, but keeps using the node of the old
 * one.
 */
export const keepsOldNode = {
  states: {
    disconnected: { after: { noPong: 'reopening' } },
    reopening: { on: { opened: { target: 'recovering' } } },
  },
};
