import { reply, type ProcessId } from 'faultline';
import { assertEvent, assign, emit, enqueueActions } from 'xstate';
import { election } from './election.ts';
import { othersOf, termAt, type Applied, type Log, type Server } from './state.ts';

/** A client asks the leader to replicate a command. */
export interface ClientRequest {
  readonly type: 'clientRequest';
  readonly command: string;
}

/** AppendEntries RPC. Leader to server: append this entry. Without an entry, it is a heartbeat. */
export interface AppendEntries {
  readonly type: 'appendEntries';
  /** The leader's term. */
  readonly term: number;
  /** The entry just before the new ones. */
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  /** One entry, or none. */
  readonly entries: Log;
  /** The leader's commitIndex. */
  readonly leaderCommit: number;
}

/** Server to leader: the result of an `appendEntries`. */
export interface Appended {
  readonly type: 'appended';
  /** The server's term. */
  readonly term: number;
  readonly success: boolean;
  /**
   * On success, the index up to which the logs agree; otherwise, the prevLogIndex that didn't
   * match.
   */
  readonly index: number;
}

/**
 * The request for a follower: the entry at its nextIndex, or a heartbeat if the log ends before
 * that index.
 */
export function requestFor(context: Server, to: ProcessId): AppendEntries {
  const { currentTerm, log, commitIndex, nextIndex } = context;
  const prevLogIndex = (nextIndex[to] ?? 1) - 1;
  return {
    type: 'appendEntries',
    term: currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    entries: log.slice(prevLogIndex, prevLogIndex + 1),
    leaderCommit: commitIndex,
  };
}

/**
 * AppendEntries RPC, rule 2: whether a log has the entry before the new ones, with the same term.
 */
export function hasPrevious(log: Log, { prevLogIndex, prevLogTerm }: AppendEntries): boolean {
  return prevLogIndex <= log.length && termAt(log, prevLogIndex) === prevLogTerm;
}

/**
 * AppendEntries RPC, rules 3 and 4: appends the entries that the log lacks. If a new entry
 * conflicts with an existing one, the existing entry and all that follow it are deleted. Without a
 * conflict, nothing is deleted.
 */
export function appendTo(log: Log, prevLogIndex: number, entries: Log): Log {
  const first = entries.findIndex(({ term }, at) => termAt(log, prevLogIndex + 1 + at) !== term);
  if (first < 0) return log;
  return [...log.slice(0, prevLogIndex + first), ...entries.slice(first)];
}

/**
 * The last rule for leaders: the highest index N whose entry has the current term, and which a
 * majority has stored. Earlier entries are committed with it, regardless of their terms.
 *
 * Source: Ongaro & Ousterhout 2014, §5.4.2. Figure 8 shows why the term matters.
 */
export function committable(leader: Server, majorityIndex: number): number {
  const { currentTerm, log, commitIndex } = leader;
  for (let index = majorityIndex; index > commitIndex; index -= 1) {
    if (termAt(log, index) === currentTerm) return index;
  }
  return commitIndex;
}

/**
 * The highest index that a majority has stored, as far as the leader knows. The leader itself has
 * its whole log.
 */
function storedByMajority({ id, servers, log, matchIndex }: Server): number {
  for (let index = log.length; index > 0; index -= 1) {
    const having = servers.filter((other) => other === id || (matchIndex[other] ?? 0) >= index);
    if (having.length > servers.length / 2) return index;
  }
  return 0;
}

/**
 * The rule for all servers: apply the log up to commitIndex. The monitors stand in for the state
 * machine.
 */
function appliedOf({ currentTerm, log, commitIndex }: Server): Applied {
  return { type: 'applied', term: currentTerm, entries: log.slice(0, commitIndex) };
}

/** A record with the same number for each other server. */
function forOthers(context: Server, value: number) {
  return Object.fromEntries(othersOf(context).map((to) => [to, value]));
}

/**
 * How a leader replicates its log, and when it commits.
 *
 * Source: Ongaro & Ousterhout 2014, §5.3, §5.4 and figure 2.
 * Differs: an `appended` reply names its index, since replies can be late or duplicated;
 * `appendEntries` has at most one entry.
 */
export const replication = election.extend({
  guards: {
    // AppendEntries RPC: the term is current (rule 1), and the log has the previous entry (rule 2).
    matchesLog: ({ context, event }) => {
      assertEvent(event, 'appendEntries');
      return event.term === context.currentTerm && hasPrevious(context.log, event);
    },

    // Leaders.
    hasAppended: ({ context, event }) => {
      assertEvent(event, 'appended');
      return event.term === context.currentTerm && event.success;
    },
    // Only a refusal of the entry at nextIndex counts, because refusals of other entries can arrive
    // late.
    hasRefused: ({ context: { currentTerm, nextIndex }, event }) => {
      assertEvent(event, 'appended');
      const { term, success, index, from } = event;
      // All logs match at index 0, so this refusal answers a request from an earlier term of the
      // same leader.
      if (index === 0) return false;
      return term === currentTerm && !success && nextIndex[from] === index + 1;
    },
    canCommit: ({ context }) =>
      committable(context, storedByMajority(context)) > context.commitIndex,
  },
  actions: {
    // Leaders.
    becomeLeader: assign({
      votesGranted: [],
      nextIndex: ({ context }) => forOthers(context, context.log.length + 1),
      matchIndex: ({ context }) => forOthers(context, 0),
    }),
    appendCommand: assign({
      log: ({ context: { currentTerm, log }, event }) => {
        assertEvent(event, 'clientRequest');
        return [...log, { term: currentTerm, command: event.command }];
      },
    }),
    replicate: enqueueActions(({ context, enqueue }) => {
      for (const to of othersOf(context)) enqueue.emit({ to, ...requestFor(context, to) });
    }),
    recordMatch: assign(({ context: { nextIndex, matchIndex }, event }) => {
      assertEvent(event, 'appended');
      const match = Math.max(matchIndex[event.from] ?? 0, event.index);
      return {
        nextIndex: { ...nextIndex, [event.from]: match + 1 },
        matchIndex: { ...matchIndex, [event.from]: match },
      };
    }),
    // The refusal names the prevLogIndex of the request, which is nextIndex - 1.
    decrementNextIndex: assign({
      nextIndex: ({ context: { nextIndex }, event }) => {
        assertEvent(event, 'appended');
        return { ...nextIndex, [event.from]: event.index };
      },
    }),
    // If the last log index is at least the follower's nextIndex, send that entry.
    replicateNext: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'appended');
      const to = event.from;
      const isBehind = context.log.length >= (context.nextIndex[to] ?? 0);
      if (isBehind) enqueue.emit({ to, ...requestFor(context, to) });
    }),
    commit: assign({
      commitIndex: ({ context }) => committable(context, storedByMajority(context)),
    }),
    observeApplied: emit(({ context }) => appliedOf(context)),

    // AppendEntries RPC.
    append: assign(({ context, event }) => {
      assertEvent(event, 'appendEntries');
      return { log: appendTo(context.log, event.prevLogIndex, event.entries) };
    }),
    // Rule 5: commitIndex rises to the minimum of leaderCommit and the index of the last new entry.
    updateCommitIndex: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'appendEntries');
      const known = Math.min(event.leaderCommit, event.prevLogIndex + event.entries.length);
      if (known <= context.commitIndex) return;
      enqueue.assign({ commitIndex: known });
      enqueue.emit(appliedOf({ ...context, commitIndex: known }));
    }),
    answerAppended: reply(({ context, event }) => {
      assertEvent(event, 'appendEntries');
      const index = event.prevLogIndex + event.entries.length;
      return { type: 'appended', term: context.currentTerm, success: true, index };
    }),
    refuseAppend: reply(({ context, event }) => {
      assertEvent(event, 'appendEntries');
      const index = event.prevLogIndex;
      return { type: 'appended', term: context.currentTerm, success: false, index };
    }),
  },
  delays: { heartbeat: 100 },
});
