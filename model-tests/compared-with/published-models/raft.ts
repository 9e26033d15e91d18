import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices } from './lists.ts';
import { afterReceiving } from './raft-messages.ts';
import {
  changed,
  initialState,
  isNew,
  lastTerm,
  representativeOf,
  sent,
  serverOf,
  type Message,
  type RaftState,
} from './raft-state.ts';

type Action =
  | {
      readonly type: 'requestVotes' | 'becomeLeader' | 'clientRequest' | 'advanceCommitIndex';
      readonly i: number;
    }
  | { readonly type: 'appendEntries'; readonly i: number; readonly j: number }
  /** A message is received: the one at this index among all messages ever sent. */
  | { readonly type: 'receive'; readonly place: number };

/** The number of different messages ever sent. */
const messagesMax = 16;

/**
 * All servers in one chart, because clients send only one request in total.
 *
 * The context is the representative of all states that differ only by a permutation of servers.
 *
 * Source: Raft.tla of Vanlightly. Events are named after the actions there.
 */
const system = setup({
  types: { input: {} as RaftState, context: {} as RaftState, events: {} as Action },
}).createMachine({
  id: 'raft',
  context: ({ input }) => input,
  on: {
    requestVotes: {
      guard: ({ context, event: { i } }) =>
        context.elections === 0 && serverOf(context, i).role !== 'leader',
      actions: assign(({ context, event: { i } }) => {
        const { term: before, log } = serverOf(context, i);
        const term = before + 1;
        const candidate = { term, role: 'candidate', votedFor: i, votesGranted: [i] } as const;
        const others = indices(context.servers.length).filter((j) => j !== i);
        const requests = others.map((to): Message => {
          const last = { lastLogTerm: lastTerm(log), lastLogIndex: log.length };
          return { type: 'requestVote', ...last, term, from: i, to };
        });
        const next = requests.reduce(sent, changed(context, i, candidate));
        return representativeOf({ ...next, elections: context.elections + 1 });
      }),
    },
    becomeLeader: {
      guard: ({ context, event: { i } }) => {
        const { role, votesGranted } = serverOf(context, i);
        return role === 'candidate' && isQuorum(context, votesGranted);
      },
      actions: assign(({ context, event: { i } }) => {
        const { log } = serverOf(context, i);
        const nextIndex = context.servers.map(() => log.length + 1);
        const matchIndex = context.servers.map(() => 0);
        const awaits = context.servers.map(() => false);
        const leader = { role: 'leader', nextIndex, matchIndex, awaits } as const;
        return representativeOf(changed(context, i, leader));
      }),
    },
    clientRequest: {
      guard: ({ context, event: { i } }) =>
        serverOf(context, i).role === 'leader' && context.isAcknowledged === null,
      actions: assign(({ context, event: { i } }) => {
        const { log, term } = serverOf(context, i);
        const next = changed(context, i, { log: [...log, term] });
        return representativeOf({ ...next, isAcknowledged: false });
      }),
    },
    advanceCommitIndex: {
      guard: ({ context, event: { i } }) => {
        const { role, commitIndex } = serverOf(context, i);
        return role === 'leader' && commitIndex < agreedIndex(context, i);
      },
      actions: assign(({ context, event: { i } }) => {
        const next = changed(context, i, { commitIndex: agreedIndex(context, i) });
        return representativeOf({ ...next, isAcknowledged: true });
      }),
    },
    appendEntries: {
      guard: ({ context, event: { i, j } }) => {
        const { role, awaits } = serverOf(context, i);
        if (role !== 'leader' || awaits[j] !== false) return false;
        const request = appendEntries(context, i, j);
        // A request without entries is sent only once.
        return request.entries.length > 0 || isNew(context, request);
      },
      actions: assign(({ context, event: { i, j } }) => {
        const awaits = serverOf(context, i).awaits.with(j, true);
        const next = changed(context, i, { awaits });
        return representativeOf(sent(next, appendEntries(context, i, j)));
      }),
    },
    receive: {
      guard: ({ context, event: { place } }) => afterReceiving(context, place) !== undefined,
      actions: assign(({ context, event: { place } }) =>
        representativeOf(afterReceiving(context, place) ?? context),
      ),
    },
  },
});

/**
 * Raft with one value, one election and no restarts. A leader sends a server one request at a time.
 */
export const raft = defineProtocol({
  id: 'published-raft',
  title: 'Raft (Raft.tla of Vanlightly)',
  source: 'Vanlightly, Raft.tla, with Raft.cfg',
  parameters: { servers: integer({ min: 1, max: 3, default: 3 }) },
  roles: ({ servers }) => ({
    raft: role(system, { input: initialState(servers), stimuli: actionsOf(servers) }),
  }),
  properties: ({ invariant, reachable }) => ({
    noLogDivergence: invariant(
      'the logs of two servers are equal up to the last index that both have committed',
      (view) => {
        const { servers } = view.process('raft').context;
        return servers.every((one) =>
          servers.every((other) =>
            indices(Math.min(one.commitIndex, other.commitIndex)).every(
              (at) => one.log[at] === other.log[at],
            ),
          ),
        );
      },
      { source: 'Vanlightly, Raft.tla, NoLogDivergence' },
    ),
    leaderHasAllAckedValues: invariant(
      'the newest leader has the value if it has been acknowledged',
      (view) => {
        const { servers, isAcknowledged } = view.process('raft').context;
        const newest = Math.max(...servers.map(({ term }) => term));
        const leaders = servers.filter(({ role, term }) => role === 'leader' && term === newest);
        return isAcknowledged !== true || leaders.every(({ log }) => log.length > 0);
      },
      { source: 'Vanlightly, Raft.tla, LeaderHasAllAckedValues' },
    ),
    knowsItsMessages: invariant(
      'there is a stimulus to receive each message',
      (view) => view.process('raft').context.letters.length <= messagesMax,
    ),
    canCommit: reachable('every server has committed the value', (view) =>
      view.process('raft').context.servers.every(({ commitIndex }) => commitIndex === 1),
    ),
  }),
});

/** One stimulus for each way in which TLC can find an action enabled. */
function actionsOf(count: number): readonly Action[] {
  const servers = indices(count);
  const alone = ['requestVotes', 'becomeLeader', 'clientRequest', 'advanceCommitIndex'] as const;
  return [
    ...servers.flatMap((i) => alone.map((type): Action => ({ type, i }))),
    ...servers.flatMap((i) =>
      servers.filter((j) => j !== i).map((j): Action => ({ type: 'appendEntries', i, j })),
    ),
    ...indices(messagesMax).map((place): Action => ({ type: 'receive', place })),
  ];
}

function isQuorum({ servers }: RaftState, some: readonly number[]): boolean {
  return some.length * 2 > servers.length;
}

/**
 * The largest index that a majority has replicated, if its term is the leader's; otherwise the
 * commit index.
 */
function agreedIndex(state: RaftState, leader: number): number {
  const { log, matchIndex, term, commitIndex } = serverOf(state, leader);
  const agreed = log
    .map((_, at) => at + 1)
    .filter((index) => {
      const others = indices(state.servers.length).filter(
        (other) => other === leader || (matchIndex[other] ?? 0) >= index,
      );
      return isQuorum(state, others);
    });
  const last = agreed.at(-1);
  return last !== undefined && log[last - 1] === term ? last : commitIndex;
}

/** The request that sends a server its next entry, or no entry if it has them all. */
function appendEntries(state: RaftState, from: number, to: number) {
  const { log, nextIndex, commitIndex, term } = serverOf(state, from);
  const next = nextIndex[to] ?? 1;
  const lastEntry = Math.min(log.length, next);
  return {
    type: 'appendEntries',
    previousIndex: next - 1,
    previousTerm: log[next - 2] ?? 0,
    entries: log.slice(next - 1, lastEntry),
    commitIndex: Math.min(commitIndex, lastEntry),
    term,
    from,
    to,
  } as const;
}
