/**
 * Followers that lag behind the leader. Each session has a follower of its own, which answers its
 * reads and fires its watches.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §4.4. The spec `zookeeper-followers` has the servers
 * as processes.
 */
import { alterChart, role, type ProcessId, type Received } from '#faultline';
import type { Role } from '#faultline/internal';
import {
  enqueueActions,
  fromPromise,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type * as api from './messages.ts';
import { commitSentence, commitsIn, withProposals } from './proposals.ts';
import { deletionsAtEnd, isOpen, withWatchOf } from './service.ts';
import {
  childrenIn,
  ephemeralsOf,
  eventFor,
  firedBy,
  hasDirectory,
  nodeAt,
  parsePath,
  seenBy,
  statAt,
} from './tree.ts';
import type { Change, Replica, Session, Transaction, Tree } from './tree.ts';

/** The context of a service whose followers can lag. */
export interface WithLag extends Tree {
  /** The sessions that have expired, although their followers don't know it yet. */
  readonly lingering?: readonly Lingering[];
}

/** An expired session, with the copy of the tree from which its follower still answers reads. */
interface Lingering extends Pick<Session, 'id' | 'client'> {
  readonly replica: Replica;
}

/**
 * The follower of a session applies its next transaction, or learns that the session has expired.
 */
export interface CatchUp extends api.InSession {
  readonly type: 'catchUp';
  /** An index into {@link deletionOrders}, unless it is 0. */
  readonly order?: number;
}

/** The server's hash set settles the order in which `close` deletes the nodes of a session. */
interface Shuffle extends api.InSession {
  readonly type: 'shuffle';
  /** An index into {@link deletionOrders}. */
  readonly order: number;
}

type Read = api.Exists | api.GetData | api.GetChildren;

interface Step<Event extends EventObject> {
  readonly context: WithLag;
  readonly event: Event;
}

/** A context, and the messages that were sent on the way to it. */
interface Outcome {
  readonly tree: WithLag;
  readonly sent: readonly (api.Answer & { readonly to: ProcessId })[];
}

/**
 * The changes to a role whose followers can lag.
 *
 * The stimulus `catchUp` advances one follower, and need never occur. The promise `replication`
 * advances all of them. Default fairness covers a promise, but no message fault or clock affects
 * it, so a follower can lag for any finite time.
 */
export function laggingRole(own: Role, deposedLeader: boolean): Partial<Role> {
  const lagging = withProposals(withLag(own.chart, deposedLeader), deposedLeader);
  const { chart, stimuliOf, chooseStimuli } = role(lagging, {
    stimuli: ({ context }) => {
      const tree = { ...emptyTree, ...context };
      return [...catchUpsIn(tree), ...shufflesIn(tree), ...commitsIn(tree)];
    },
  });
  return {
    chart,
    stimuliOf,
    chooseStimuli,
    inputsOf: (process) => own.inputsOf(process).map((input) => withNoneLingering(input)),
    durable: [...own.durable, 'lingering'],
    failures: [...(own.failures ?? []), 'catchUp', 'shuffle', 'commit'],
    actors: { ...own.actors, replication: { done: [undefined], error: [] } },
    ghostFields: [...(own.ghostFields ?? []), 'stale'],
    ...(own.server && {
      server: {
        ...own.server,
        hidesState: true,
        sentences: { ...own.server.sentences, ...sentences },
      },
    }),
  };
}

const emptyTree: Tree = { zxid: 0, nodes: [], creates: {}, sessions: [], opened: 0, watches: [] };

const withNoneLingering = (input: unknown) => Object.assign({ lingering: [] }, input);

const sentences = {
  catchUp: ({ event }: Step<CatchUp>) =>
    `the follower of session ${event.session} applies a transaction`,
  shuffle: ({ event }: Step<Shuffle>) => `the nodes of session ${event.session} change their order`,
  commit: commitSentence,
};

function withLag(chart: AnyStateMachine, deposedLeader: boolean): AnyStateMachine {
  // The user may have changed these actions, so they still run, under other names.
  const { answerRefusal: refuse, notifySessionEnd: notifyAtOnce } = chart.implementations.actions;
  const provided = chart.provide({
    actions: {
      refuse,
      notifyAtOnce,
      catchUpFully,
      answerRefusal,
      notifySessionEnd,
      notifyWatchers,
    },
    actors: { replication: fromPromise(() => Promise.resolve()) },
  });
  const read = { guard: readsReplica, actions: answerRead };
  const other = { guard: isLingering, actions: catchUpFully };
  const lagging = {
    always: { guard: ({ context }: Step<EventObject>) => !isLagging(context), target: 'current' },
    invoke: { id: 'replication', src: 'replication', onDone: { actions: catchUpAll } },
    // If no guard is true, the request goes on to the transitions of `serving`.
    on: {
      catchUp: { actions: catchUpOnce },
      exists: read,
      getData: read,
      getChildren: read,
      // A leader answers `sync` without asking a quorum, so a deposed one lags like a follower.
      sync: deposedLeader
        ? { guard: readsReplica, actions: answerSync }
        : [other, { guard: isBehind, actions: [catchUpFully, answerSync] }],
      create: other,
      delete: other,
      setData: other,
      multi: other,
      connect: other,
      setWatch: other,
      close: other,
    },
  };
  const current = {
    always: { guard: ({ context }: Step<EventObject>) => isLagging(context), target: 'lagging' },
  };
  return alterChart(provided, {
    states: {
      serving: {
        initial: 'current',
        states: { current, lagging },
        on: { shuffle: { actions: shuffle } },
      },
    },
  });
}

/** The steps that the followers can take. */
function catchUpsIn(tree: WithLag): readonly CatchUp[] {
  return laggingSessions(tree).flatMap((session) => {
    const [next] = backlogOf(tree, session);
    const count = next?.endsSession ? deletionOrders(tree, session, next.changes).length : 1;
    return Array.from({ length: count }, (_, order) => ({
      type: 'catchUp',
      session,
      ...(order > 0 && { order }),
    }));
  });
}

/**
 * The other orders in which sessions can hear of their own `close`. That request is one step, so
 * the choice precedes it. Only a session that watches several of its own nodes has a choice.
 */
function shufflesIn(tree: WithLag): readonly Shuffle[] {
  if (tree.closesInAnyOrder === undefined) return [];
  return tree.sessions.flatMap(({ id: session, deletionOrder }) => {
    if (deletionOrder !== undefined) return [];
    const orders = deletionOrders(tree, session, deletionsAtEnd(tree, { session }));
    return [...orders.keys()]
      .slice(1)
      .map((order) => ({ type: 'shuffle', session, order }) as const);
  });
}

function laggingSessions({ sessions, lingering = [] }: WithLag): readonly number[] {
  return [...sessions.filter(({ backlog }) => backlog), ...lingering].map(({ id }) => id);
}

const isLagging = (tree: WithLag) => laggingSessions(tree).length > 0;

function backlogOf({ sessions }: Tree, session: number): readonly Transaction[] {
  return sessions.find(({ id }) => id === session)?.backlog ?? [];
}

function lingeringOf({ lingering }: WithLag, session: number): Lingering | undefined {
  return lingering?.find(({ id }) => id === session);
}

function isLingering({ context, event }: Step<Received<EventObject & api.InSession>>): boolean {
  return lingeringOf(context, event.session)?.client === event.from;
}

function isBehind({ context, event }: Step<Received<Read | api.Sync>>): boolean {
  return isOpen(context, event) && backlogOf(context, event.session).length > 0;
}

function readsReplica(step: Step<Received<Read | api.Sync>>): boolean {
  return isLingering(step) || isBehind(step);
}

type Named = { readonly type: string; readonly params: unknown };

/** Declares an action for this event, with these parameters. */
const action = <Event extends EventObject, Params extends object | undefined = undefined>(
  collect: Parameters<
    typeof enqueueActions<
      WithLag,
      Event,
      Params,
      AnyEventObject,
      never,
      Named,
      never,
      never,
      AnyEventObject
    >
  >[0],
) => enqueueActions(collect);

/** An action that computes its whole outcome. */
const applying = <Event extends EventObject, Params extends object | undefined = undefined>(
  outcomeOf: (step: Step<Event>, params: Params) => Outcome,
) =>
  action<Event, Params>(({ context, event, enqueue }, params) => {
    const { tree, sent } = outcomeOf({ context, event }, params);
    for (const message of sent) enqueue.emit(message);
    enqueue.assign(tree);
  });

const catchUpOnce = applying<CatchUp>(({ context, event }) =>
  afterNext(context, event.session, event.order),
);

const shuffle = action<Shuffle>(({ context, event: { session, order }, enqueue }) => {
  enqueue.assign({
    sessions: context.sessions.map((one) =>
      one.id === session ? { ...one, deletionOrder: order } : one,
    ),
  });
});

const catchUpFully = applying<EventObject & api.InSession>(({ context, event }) =>
  afterAll(context, [event.session]),
);

const catchUpAll = applying(({ context }) => afterAll(context, laggingSessions(context)));

const answerSync = action<Received<api.Sync>>(({ event, enqueue }) => {
  enqueue.emit({ type: 'synced', to: event.from });
});

/** The leader refuses a write, so the reply follows all earlier transactions. */
const answerRefusal = action<EventObject & api.InSession, object>(({ enqueue }, params) => {
  enqueue({ type: 'catchUpFully', params: undefined });
  enqueue({ type: 'refuse', params });
});

/**
 * Adds a transaction to every backlog. The follower of its own session applies it before the reply.
 */
const notifyWatchers = applying<EventObject & api.InSession, readonly Change[]>(
  ({ context, event }, changes) => {
    const writers = event.type === 'expire' || event.type === 'commit' ? [] : [event.session];
    if (changes.length === 0) return afterAll(context, writers);
    const endsSession = event.type === 'close' || event.type === 'expire';
    const transaction = {
      before: replicaOf(context),
      changes,
      ...(endsSession && { endsSession }),
    };
    const earlier = afterAll(context, writers);
    const sessions = earlier.tree.sessions.map((one) => ({
      ...one,
      backlog: [...(one.backlog ?? []), transaction],
    }));
    const tree = { ...earlier.tree, sessions };
    const writer = sessions.find(({ id }) => writers.includes(id));
    if (writer === undefined) return { tree, sent: earlier.sent };
    const own = afterNext(tree, writer.id, endsSession ? writer.deletionOrder : 0);
    return { tree: own.tree, sent: [...earlier.sent, ...own.sent] };
  },
);

/**
 * A follower learns late of an expiry, too, so a deposed leader can still read its own ephemeral
 * node. If a session has no such node, no read can show its expiry, and the delay would only add
 * states.
 */
const notifySessionEnd = action<EventObject & api.InSession, object>(
  ({ context, event: { session: id }, enqueue }, params) => {
    const client = context.sessions.find((one) => one.id === id)?.client;
    if (client === undefined || ephemeralsOf(context, id).length === 0) {
      enqueue({ type: 'notifyAtOnce', params });
      return;
    }
    const own = { id, client, replica: replicaOf(seenBy(context, id)) };
    const lingering = [...(context.lingering ?? []), own];
    enqueue.assign({ lingering: lingering.toSorted((left, right) => left.id - right.id) });
  },
);

const answerRead = applying<Received<Read>>(({ context, event }) => {
  const expired = lingeringOf(context, event.session);
  const seen = expired ? { ...context, ...expired.replica } : seenBy(context, event.session);
  const answer = answerTo(seen, event);
  const isStale = JSON.stringify(answer) !== JSON.stringify(answerTo(context, event));
  const mayWatch = !expired && (event.type === 'exists' || answer.type !== 'noNode');
  return {
    tree: mayWatch ? { ...context, ...withWatchOf(context, event) } : context,
    sent: [{ ...answer, ...(isStale && { stale: true }), to: event.from }],
  };
});

function replicaOf({ zxid, nodes, creates }: Tree): Replica {
  return { zxid, nodes, creates };
}

function answerTo(tree: Tree, read: Read): api.Answer {
  if (read.type === 'getChildren') {
    return hasDirectory(tree, read.directory)
      ? { type: 'children', paths: childrenIn(tree, read.directory) }
      : { type: 'noNode', path: parsePath(read.directory) };
  }
  const { path } = read;
  const node = nodeAt(tree, path);
  if (node === undefined) return { type: 'noNode', path };
  if (read.type === 'exists') return { type: 'stat', path, ...statAt(tree, path) };
  return { type: 'data', path, data: node.data, zxid: node.mzxid, ...statAt(tree, path) };
}

/** The followers of these sessions catch up with the leader. */
function afterAll(tree: WithLag, sessions: readonly number[]): Outcome {
  const session = laggingSessions(tree).find((id) => sessions.includes(id));
  if (session === undefined) return { tree, sent: [] };
  const first = afterNext(tree, session);
  const rest = afterAll(first.tree, sessions);
  return { tree: rest.tree, sent: [...first.sent, ...rest.sent] };
}

/** The follower of a session applies its next transaction, which fires the session's watches. */
function afterNext(tree: WithLag, session: number, order = 0): Outcome {
  const expired = lingeringOf(tree, session);
  if (expired !== undefined) {
    return {
      tree: { ...tree, lingering: (tree.lingering ?? []).filter((one) => one !== expired) },
      sent: [{ type: 'sessionExpired', session, to: expired.client }],
    };
  }
  const own = tree.sessions.find(({ id }) => id === session);
  if (own === undefined) return { tree, sent: [] };
  const { backlog: [next, ...backlog] = [], ...current } = own;
  const given = next?.changes ?? [];
  const changes = order === 0 ? given : (deletionOrders(tree, session, given)[order] ?? given);
  const advanced = backlog.length === 0 ? current : { ...current, backlog };
  return {
    tree: {
      ...tree,
      sessions: tree.sessions.map((one) => (one === own ? advanced : one)),
      watches: tree.watches.filter((one) => one.session !== session || !eventFor(one, changes)),
    },
    sent: eventsOf(tree, session, changes).map((event) => ({ ...event, to: own.client })),
  };
}

/** The notifications that these changes cause for a session. */
function eventsOf(tree: Tree, session: number, changes: readonly Change[]) {
  const watches = tree.watches.filter((watch) => watch.session === session);
  return firedBy({ ...tree, watches }, changes).map(({ event }) => event);
}

/**
 * The orders of an ended session's deletions that a session can tell apart by its
 * notifications. The given order is the first, and each one leaves out the deletions that fire no
 * watch.
 *
 * Source: `DataTree.killSession` in ZooKeeper 3.8, which takes the nodes from a hash set.
 * Cost: n! for n watched nodes.
 */
function deletionOrders(
  tree: Tree,
  session: number,
  changes: readonly Change[],
): readonly (readonly Change[])[] {
  const orders = changes.flatMap((first) => {
    if (eventsOf(tree, session, [first]).length === 0) return [];
    const watches = tree.watches.filter((watch) => !eventFor(watch, [first]));
    return deletionOrders({ ...tree, watches }, session, changes).map((rest) => [first, ...rest]);
  });
  const byEvents = new Map(
    orders.map((order) => [JSON.stringify(eventsOf(tree, session, order)), order]),
  );
  return orders.length === 0 ? [[]] : [...byEvents.values()];
}
