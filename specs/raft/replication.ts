import { reply, type ProcessId } from '#faultline';
import { assertEvent, assign, emit, enqueueActions } from 'xstate';
import { answerFor, callOf } from '../multi-paxos/clients.ts';
import { election } from './election.ts';
import { isQuorum, peersOf } from './options/membership.ts';
import type { InstallSnapshot } from './options/options.ts';
import { commandsIn, ready, stored, termAt } from './state.ts';
import type { Applied, Log, Persistent, Server } from './state.ts';

/** A client asks the leader to replicate a command. */
export interface ClientRequest {
  readonly type: 'clientRequest';
  readonly command: string;
}

/** Leader to server: append this entry. Without an entry, it is a heartbeat. */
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

/** Server to leader: the result of an `appendEntries` or of an `installSnapshot`. */
export interface Appended {
  readonly type: 'appended';
  /** The server's term. */
  readonly term: number;
  readonly success: boolean;
  /** On success, the index up to which the logs agree; otherwise, the prevLogIndex that didn't match. */
  readonly index: number;
}

/** The next message for a server: the next entry, or the snapshot if that entry or the term before it was discarded. */
export function nextEntryFor(context: Server, to: ProcessId): AppendEntries | InstallSnapshot {
  const { currentTerm: term, log, snapshotIndex, commitIndex, nextIndex } = context;
  const prevLogIndex = (nextIndex[to] ?? 1) - 1;
  if (prevLogIndex < snapshotIndex) {
    return {
      type: 'installSnapshot',
      term,
      lastIncludedIndex: snapshotIndex,
      lastIncludedTerm: termAt(log, snapshotIndex),
      data: log.slice(0, snapshotIndex),
    };
  }
  return {
    type: 'appendEntries',
    term,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    entries: log.slice(prevLogIndex, Math.min(prevLogIndex + 1, ready(context, 'toSend'))),
    leaderCommit: commitIndex,
  };
}

/**
 * Appends new entries to a log. If one of them conflicts with an existing entry, this entry and all that follow it are
 * deleted. Otherwise, entries after the new ones stay. Entries in the snapshot never conflict.
 *
 * Source: Ongaro & Ousterhout 2014, figure 2, AppendEntries RPC, 3 and 4.
 */
function appendTo({ log, snapshotIndex }: Server, { prevLogIndex, entries }: AppendEntries): Log {
  const conflict = entries.findIndex(
    ({ term }, offset) =>
      prevLogIndex + 1 + offset > snapshotIndex && termAt(log, prevLogIndex + 1 + offset) !== term,
  );
  if (conflict < 0) return log;
  return [...log.slice(0, prevLogIndex + conflict), ...entries.slice(conflict)];
}

/** Replaces the log. The part on disk stays there up to the first changed entry. */
export function rewritten(context: Server, log: Log): Pick<Persistent, 'log' | 'fsyncIndex'> {
  if (context.fsyncIndex === null) return { log, fsyncIndex: null };
  const changed = log.findIndex(({ term }, at) => term !== termAt(context.log, at + 1));
  return { log, fsyncIndex: Math.min(stored(context), changed < 0 ? log.length : changed) };
}

/**
 * The index up to which a leader can commit: the last entry of its own term that a majority has stored. All earlier
 * entries are committed with it, regardless of their terms.
 *
 * @param mayCount - Whether the replicas of the entry at an index can be counted.
 *
 * Source: Ongaro & Ousterhout 2014, §5.4.2.
 */
export function committable(
  context: Server,
  mayCount = (index: number) => termAt(context.log, index) === context.currentTerm,
): number {
  const { id, servers, commitIndex, matchIndex } = context;
  const has = { ...matchIndex, [id]: ready(context, 'toCount') };
  for (let index = ready(context, 'toSend'); index > commitIndex; index -= 1) {
    const having = servers.filter((other) => (has[other] ?? 0) >= index);
    if (mayCount(index) && isQuorum(context, having)) return index;
  }
  return commitIndex;
}

/** Observed: a server has applied its log up to its `commitIndex`. */
function appliedOf({ currentTerm, log, commitIndex }: Server): Applied {
  return { type: 'applied', term: currentTerm, entries: log.slice(0, commitIndex) };
}

/** A record with the same number for each other server. */
function forOthers({ id, servers }: Server, value: number) {
  return Object.fromEntries(servers.filter((to) => to !== id).map((to) => [to, value]));
}

/**
 * How a leader replicates its log, and when it commits.
 *
 * Source: Ongaro & Ousterhout 2014, §5.3, §5.4 and figure 2.
 * Differs: an `appended` reply names its index, since replies can be late or duplicated; `appendEntries` has at most one
 * entry.
 */
export const replication = election.extend({
  guards: {
    // AppendEntries RPC. Entries in the snapshot are committed, so they always match.
    matchesLog: ({ context: { currentTerm, log, snapshotIndex }, event }) => {
      assertEvent(event, 'appendEntries');
      const { term, prevLogIndex, prevLogTerm } = event;
      if (term !== currentTerm) return false;
      if (prevLogIndex < snapshotIndex) return true;
      return prevLogIndex <= log.length && termAt(log, prevLogIndex) === prevLogTerm;
    },

    // Leaders.
    hasAppended: ({ context, event }) => {
      assertEvent(event, 'appended');
      return event.term === context.currentTerm && event.success;
    },
    // A duplicated or late refusal must not decrement nextIndex again.
    hasRefused: ({ context: { currentTerm, nextIndex, answersStale }, event }) => {
      assertEvent(event, 'appended');
      const { term, success, index, from } = event;
      // All logs match at index 0, so this answers a request from an earlier term of the same leader.
      if (answersStale && index === 0) return false;
      return term === currentTerm && !success && nextIndex[from] === index + 1;
    },
    canCommit: ({ context }) => committable(context) > context.commitIndex,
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
      for (const to of peersOf(context)) enqueue.emit({ to, ...nextEntryFor(context, to) });
    }),
    recordMatch: assign(({ context: { nextIndex, matchIndex }, event }) => {
      assertEvent(event, 'appended');
      const match = Math.max(matchIndex[event.from] ?? 0, event.index);
      return {
        nextIndex: { ...nextIndex, [event.from]: match + 1 },
        matchIndex: { ...matchIndex, [event.from]: match },
      };
    }),
    decrementNextIndex: assign({
      nextIndex: ({ context: { nextIndex }, event }) => {
        assertEvent(event, 'appended');
        return { ...nextIndex, [event.from]: event.index };
      },
    }),
    replicateNext: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'appended');
      const to = event.from;
      const isBehind = ready(context, 'toSend') >= (context.nextIndex[to] ?? 0);
      if (isBehind) enqueue.emit({ to, ...nextEntryFor(context, to) });
    }),
    commit: assign({ commitIndex: ({ context }) => committable(context) }),
    observeApplied: emit(({ context }) => appliedOf(context)),

    // AppendEntries RPC.
    append: assign(({ context, event }) => {
      assertEvent(event, 'appendEntries');
      return rewritten(context, appendTo(context, event));
    }),
    updateCommitIndex: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'appendEntries');
      const known = Math.min(event.leaderCommit, event.prevLogIndex + event.entries.length);
      if (known <= context.commitIndex) return;
      enqueue.assign({ commitIndex: known });
      enqueue.emit(appliedOf({ ...context, commitIndex: known }));
    }),
    // An index of 0 is no news for the leader, unless it checks its quorum.
    // If the entries are not on disk yet, the leader will send them again.
    answerAppended: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'appendEntries');
      const index = event.prevLogIndex + event.entries.length;
      if ((index === 0 && !context.repliedBy) || index > ready(context, 'toAnswer')) return;
      const term = context.currentTerm;
      enqueue.emit({ to: event.from, type: 'appended', term, success: true, index });
    }),
    refuseAppend: reply(({ context, event }) => {
      assertEvent(event, ['appendEntries', 'installSnapshot']);
      const isAppend = event.type === 'appendEntries';
      const index = isAppend ? event.prevLogIndex : event.lastIncludedIndex;
      return { type: 'appended', term: context.currentTerm, success: false, index };
    }),

    // Clients.
    observeCall: enqueueActions(({ context: { client }, enqueue }) => {
      if (client) enqueue.emit({ type: 'called', call: callOf(client) });
    }),
    answerClient: enqueueActions(({ context: { client, log, commitIndex }, enqueue }) => {
      const answer = client && answerFor(client, commandsIn(log.slice(0, commitIndex)));
      if (answer !== undefined) enqueue.emit({ type: 'answered', answer });
    }),
  },
  delays: { heartbeat: 100 },
});
