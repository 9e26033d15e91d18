import { alterChart, broadcast, nonceType, reply } from '#faultline';
import type { NonceEvent, ProcessId, Received, Sent } from '#faultline';
import { and, assign, enqueueActions, not, setup, type EmittedFrom, type EventFrom } from 'xstate';
import type { Extended } from '../../helpers/extend-chart.ts';
import type { LogEnd, RequestVote, Vote } from '../../raft/election.ts';
import { peersOf } from '../../raft/extensions/members.ts';
import type { server as raftServer } from '../../raft/spec.ts';
import { termAt } from '../../raft/state.ts';
import type { FullServer, FullInput } from '../../raft/extensions/state.ts';
import { discardedBy } from './snapshots.ts';

/**
 * What a server stores about logs that were started anew. A server has none of it if it has never
 * had a nonce: in a model without amnesia, and with a log of an earlier version. It is then a
 * voter.
 */
export interface Joined {
  /** The nonce that it got when its log was new. */
  readonly incarnation?: string;
  /** The first incarnation of each server that it has heard of. It welcomes no other. */
  readonly firstIncarnations?: Readonly<Record<ProcessId, string>>;
  /** Whether it still waits for answers to `join`. */
  readonly isJoining?: boolean;
  /**
   * For a server that has lost a log: the end that its new log must reach before it votes.
   * Otherwise `null`.
   */
  readonly catchUpTo?: LogEnd | null;
}

/** The keys of {@link Joined}. */
export const joinedKeys = ['incarnation', 'firstIncarnations', 'isJoining', 'catchUpTo'] as const;

declare module '../../raft/extensions/state.ts' {
  // oxlint-disable-next-line typescript/no-empty-object-type -- It adds the keys to the type of Raft's chart.
  interface FullPersistent extends Joined {}
}

interface Joiner extends FullServer {
  /** Only in a check: the nonce is a step of its own, and the server waits for it. */
  readonly awaitsNonce?: true;
  /** The servers that have answered its `join`, in the order of `servers`. */
  readonly answeredBy?: readonly ProcessId[];
}

/** Server with a new log to all others: did I have a log before? */
export interface Join {
  readonly type: 'join';
  readonly incarnation: string;
  /** Whether it already knows that it did. */
  readonly hasLostLog: boolean;
}

/** Answer to `join`: this is your first incarnation that I know of. */
export interface Welcome {
  readonly type: 'welcome';
  readonly incarnation: string;
  /** The incarnation of the sender. */
  readonly sender: string;
}

/**
 * A voter's answer to `join`: you may have lost a log, and this is my term and the end of my log.
 */
export interface Status extends LogEnd {
  readonly type: 'status';
  readonly incarnation: string;
  readonly sender: string;
  readonly term: number;
}

/**
 * Observed: a server has taken a nonce, still needs answers, has learned that it lost a log, or has
 * become a voter.
 */
type Progress =
  | { readonly type: 'drew'; readonly nonce: string }
  | { readonly type: 'waitsFor'; readonly servers: readonly ProcessId[] }
  | { readonly type: 'lostLog' }
  | { readonly type: 'joined' };

/** The chart of Raft's server, with the events of joining. */
export type StoreServer = Extended<
  typeof raftServer,
  {
    events: EventFrom<typeof raftServer> | NonceEvent | Received<Join | Welcome | Status>;
    emitted: EmittedFrom<typeof raftServer> | Sent<Join | Welcome | Status>;
    delays: 'joinTimeout';
  }
>;

/** A vote and its request name the incarnation of the candidate. */
type Named<Message> = Received<Message & { readonly type: string; readonly incarnation?: string }>;

/** Types for the actions that handle one kind of event. */
const on = <Event extends { readonly type: string }>() =>
  setup({
    types: {
      context: {} as Joiner,
      events: {} as Event,
      emitted: {} as Sent<Join | Welcome | Status | (Vote & Joined)> | Progress,
    },
  });

interface Given<Event = unknown> {
  readonly context: Joiner;
  readonly event: Event;
}

const always = on<{ readonly type: string }>();

function isVoter({ context }: Given): boolean {
  return context.isJoining !== true && !hasLostLog({ context });
}

/**
 * With two servers, the other one has every committed entry, and needs this vote to lead and to
 * send them.
 */
function grantsVotes(given: Given): boolean {
  return isVoter(given) || given.context.servers.length === 2;
}

function hasLostLog({ context }: Pick<Given, 'context'>): boolean {
  return (context.catchUpTo ?? null) !== null;
}

function isWelcome({ context: { firstIncarnations }, event }: Given<Received<Join>>): boolean {
  if (event.hasLostLog || !firstIncarnations) return false;
  return (firstIncarnations[event.from] ?? event.incarnation) === event.incarnation;
}

/** An answer to an earlier incarnation says nothing about what that one did afterwards. */
function isForThisLog({ context, event }: Given<Named<unknown>>): boolean {
  return event.incarnation === context.incarnation;
}

function haveAllAnswered({ context }: Given): boolean {
  return withoutAnswer(context, context.servers).length === 0;
}

function haveFoundersWelcomed({ context }: Given): boolean {
  return !hasLostLog({ context }) && withoutAnswer(context, foundersOf(context)).length === 0;
}

/**
 * The founders are the first majority of the servers. Every incarnation that has ever voted is
 * known to all of them. Any majority would not do: a server that has lost its log and one that has
 * never run would form a second cluster.
 */
function foundersOf({ servers }: Joiner): readonly ProcessId[] {
  return servers.slice(0, Math.floor(servers.length / 2) + 1);
}

function withoutAnswer({ id, answeredBy = [] }: Joiner, servers: readonly ProcessId[]) {
  return servers.filter((server) => server !== id && !answeredBy.includes(server));
}

function hasCaughtUp({ context }: Given): boolean {
  return !!context.catchUpTo && !isLater(context.catchUpTo, endOf(context));
}

function endOf(context: Joiner): LogEnd {
  const { log } = context;
  return { lastLogIndex: discardedBy(context) + log.length, lastLogTerm: termAt(log, log.length) };
}

/** Source: Ongaro & Ousterhout 2014, §5.4.1. */
function isLater(end: LogEnd, other: LogEnd): boolean {
  if (end.lastLogTerm !== other.lastLogTerm) return end.lastLogTerm > other.lastLogTerm;
  return end.lastLogIndex > other.lastLogIndex;
}

function joinOf(context: Joiner): Join {
  const { incarnation = '' } = context;
  return { type: 'join', incarnation, hasLostLog: hasLostLog({ context }) };
}

function withAnswerOf({ servers, answeredBy = [] }: Joiner, from: ProcessId): readonly ProcessId[] {
  return servers.filter((id) => id === from || answeredBy.includes(id));
}

const takeNonce = on<NonceEvent>().createAction(
  enqueueActions(({ event: { nonce }, enqueue }) => {
    enqueue.assign({ incarnation: nonce, firstIncarnations: {}, isJoining: true, catchUpTo: null });
    enqueue.emit({ type: 'drew', nonce });
  }),
);

const askAll = always.createAction(
  broadcast(
    ({ context }) => peersOf(context),
    ({ context }) => joinOf(context),
  ),
);

const observeWaiting = always.createAction(
  enqueueActions(({ context, enqueue }) => {
    const needed = hasLostLog({ context }) ? context.servers : foundersOf(context);
    enqueue.emit({ type: 'waitsFor', servers: withoutAnswer(context, needed) });
  }),
);

const welcome = on<Received<Join>>().createAction(
  enqueueActions(({ context, event: { from: to, incarnation }, enqueue }) => {
    const { firstIncarnations: known, isJoining } = context;
    enqueue.assign({ firstIncarnations: { ...known, [to]: incarnation } });
    enqueue.emit({ to, type: 'welcome', incarnation, sender: context.incarnation ?? '' });
    // It has just started, so it has missed this server's own question.
    if (isJoining && known?.[to] === undefined) enqueue.emit({ to, ...joinOf(context) });
  }),
);

const sendStatus = on<Received<Join>>().createAction(
  reply(({ context, event: { incarnation } }) => {
    const { incarnation: sender = '', currentTerm: term } = context;
    return { type: 'status', incarnation, sender, term, ...endOf(context) };
  }),
);

const recordWelcome = on<Received<Welcome>>().createAction(
  assign(({ context, event: { from, sender } }) => ({
    answeredBy: withAnswerOf(context, from),
    firstIncarnations: { [from]: sender, ...context.firstIncarnations },
  })),
);

/**
 * From the first status on, welcomes don't count. It learns the incarnations of all voters again,
 * which its old log had.
 */
const recordStatus = on<Received<Status>>().createAction(
  enqueueActions(
    ({ context, event: { from, sender, term, lastLogIndex, lastLogTerm }, enqueue }) => {
      const { catchUpTo, currentTerm } = context;
      const end = { lastLogIndex, lastLogTerm };
      enqueue.assign({
        answeredBy: catchUpTo ? withAnswerOf(context, from) : [from],
        catchUpTo: catchUpTo && isLater(catchUpTo, end) ? catchUpTo : end,
        currentTerm: Math.max(currentTerm, term),
        firstIncarnations: { ...context.firstIncarnations, [from]: sender },
      });
      if (catchUpTo) return;
      enqueue.emit({ type: 'lostLog' });
      for (const to of peersOf(context)) enqueue.emit({ to, ...joinOf(context), hasLostLog: true });
    },
  ),
);

/**
 * It may have voted in the latest term that it has heard of, so it gives no other vote in that
 * term.
 */
const startCatchingUp = always.createAction(
  assign({ isJoining: false, answeredBy: [], votedFor: 'unknown' }),
);

const becomeVoter = always.createAction(
  enqueueActions(({ enqueue }) => {
    enqueue.assign({ isJoining: false, answeredBy: [], catchUpTo: null });
    enqueue.emit({ type: 'joined' });
  }),
);

/**
 * A candidate that has lost its log may run in the same term again, and must not count the votes
 * for its old log.
 */
const grantVote = on<Named<RequestVote>>().createAction(
  reply(({ context, event: { incarnation } }) => ({
    type: 'vote',
    term: context.currentTerm,
    voteGranted: true,
    ...(incarnation !== undefined && { incarnation }),
  })),
);

const guards = {
  awaitsNonce: ({ context }: Given) => !!context.awaitsNonce && context.incarnation === undefined,
  hasNewLog: ({ context }: Given) => context.incarnation === undefined && context.currentTerm === 0,
  isJoining: ({ context }: Given) => context.isJoining === true,
  grantsVotes,
  hasCaughtUp,
  hasLostLog,
  haveAllAnswered,
  haveFoundersWelcomed,
  isForThisLog,
  isVoter,
  isWelcome,
};

const actions = {
  askAll,
  becomeVoter,
  grantVote,
  observeWaiting,
  recordStatus,
  recordWelcome,
  sendStatus,
  startCatchingUp,
  takeNonce,
  welcome,
};

const ignoresRaft = {
  requestVote: {},
  vote: {},
  appendEntries: {},
  appended: {},
  installSnapshot: {},
  part: {},
};

/**
 * A server that survives the loss of its log. With a new log, it asks the others whether it had one
 * before.
 *
 * If the founders don't know of one, it has promised nothing, and votes at once. Otherwise it waits
 * for the status of all others. One of them has each entry that it may have confirmed, and each
 * term in which it may have voted. It then follows a leader, and votes once its log is as
 * up-to-date as all of theirs were.
 *
 * Source: Liskov & Cowling 2012; Michael, Ports, Sharma & Szekeres 2017.
 * Differs: it waits for all other servers, not for a majority. A majority may leave out the
 * candidate that has its vote.
 */
export function withJoining(chart: typeof raftServer): StoreServer {
  // oxlint-disable-next-line faultline/no-cast -- XState types it as a value or a function.
  const startOf = chart.config.context as (args: { readonly input: FullInput }) => FullServer;
  const votes = [chart.config.on?.requestVote].flat();
  const granting = votes.findIndex((one) => typeof one === 'object' && one.guard === 'mayVote');
  const onNonce = { guard: 'hasNewLog', target: 'joining', actions: 'takeNonce' };
  const implementations: object = { guards, actions, delays: { joinTimeout: 300 } };
  // oxlint-disable-next-line faultline/no-cast -- `alterChart` keeps the type, and this change adds events.
  return alterChart(chart.provide(implementations) as unknown as StoreServer, {
    context: ({ input }: { readonly input: FullInput }) => {
      const stored = joinedKeys.filter((key) => input.recovered?.[key] !== undefined);
      const joined = Object.fromEntries(stored.map((key) => [key, input.recovered?.[key]]));
      return { ...startOf({ input }), ...joined, ...(stored.length > 0 && { answeredBy: [] }) };
    },
    initial: 'starting',
    on: {
      join: [
        { guard: 'isWelcome', actions: 'welcome' },
        { guard: 'isVoter', actions: 'sendStatus' },
      ],
      requestVote: {
        [granting]: { guard: and(['mayVote', 'grantsVotes']), actions: ['vote', 'grantVote'] },
      },
    },
    states: {
      starting: {
        always: [
          { guard: 'isJoining', target: 'joining' },
          { guard: 'awaitsNonce', target: 'awaitingNonce' },
          { target: 'follower' },
        ],
      },
      awaitingNonce: { on: { ...ignoresRaft, join: {}, [nonceType]: onNonce } },
      joining: {
        entry: 'askAll',
        on: {
          ...ignoresRaft,
          welcome: {
            guard: and(['isForThisLog', not('hasLostLog')]),
            actions: 'recordWelcome',
          },
          status: { guard: 'isForThisLog', actions: 'recordStatus' },
        },
        always: [
          {
            guard: and(['haveAllAnswered', 'hasLostLog']),
            target: 'follower',
            actions: 'startCatchingUp',
          },
          { guard: 'haveAllAnswered', target: 'follower', actions: 'becomeVoter' },
        ],
        after: {
          // The other servers get this long to object. That matters only if several founders have
          // lost their logs.
          joinTimeout: [
            { guard: 'haveFoundersWelcomed', target: 'follower', actions: 'becomeVoter' },
            { target: 'joining', reenter: true, actions: 'observeWaiting' },
          ],
        },
      },
      follower: {
        on: { [nonceType]: onNonce },
        always: { guard: 'hasCaughtUp', actions: 'becomeVoter' },
        after: { electionTimeout: { guard: 'isVoter' } },
      },
      candidate: { on: { vote: { guard: and(['isGranted', 'isForThisLog']) } } },
    },
  });
}
