import { broadcast, reply, type ProcessId } from '#faultline';
import { assertEvent, assign, enqueueActions } from 'xstate';
import { answerFor, callOf } from '../../multi-paxos/clients.ts';
import { asCandidate } from '../election.ts';
import { appendTo, hasPrevious, requestFor } from '../replication.ts';
import { termAt } from '../state.ts';
import { isQuorum, peersOf } from './membership.ts';
import type { InstallSnapshot } from './options.ts';
import type { FullChart } from './server.ts';
import { commandsIn, fullFollowerState, ready, stored } from './state.ts';
import type { FullAppendEntries, FullLog, FullPersistent, FullServer } from './state.ts';

// These functions replace guards and actions of the core. They add no transition: see `options.ts` for those.

/**
 * A server that sends fewer replies than figure 2.
 *
 * It acknowledges only entries that it has stored, which matters with delayed writes. The leader sends the others again.
 * It also leaves out replies without information, which would multiply the states: refusals of old terms, unless it
 * `answersStale`, and the acknowledgment of index 0, unless its leader checks its quorum.
 */
export function withFewerReplies(chart: FullChart): FullChart {
  // eslint-disable-next-line no-restricted-syntax -- XState doesn't keep the types of a chart's actions.
  const acknowledge = chart.implementations.actions.answerAppended as never;
  return chart.provide({
    guards: {
      isStale: ({ context, event }) =>
        context.answersStale && 'term' in event && event.term < context.currentTerm,
    },
    actions: {
      answerAppended: enqueueActions(({ context, event, enqueue }) => {
        assertEvent(event, 'appendEntries');
        const index = event.prevLogIndex + event.entries.length;
        const isNews = index > 0 || context.repliedBy !== undefined;
        if (isNews && index <= ready(context, 'toAnswer')) enqueue(acknowledge);
      }),
    },
  });
}

/** A candidate that asks only the members of the cluster, and needs a majority of them. */
export function electingByMembers(chart: FullChart): FullChart {
  return chart.provide({
    guards: { isElected: ({ context }) => isQuorum(context, context.votesGranted) },
    actions: {
      requestVotes: broadcast(
        ({ context }) => peersOf(context),
        ({ context }) => ({ type: 'requestVote', ...asCandidate(context) }),
      ),
    },
  });
}

/** A server that counts pre-votes as a candidate counts votes. */
export function countingPreVotes(chart: FullChart): FullChart {
  return chart.provide({
    actions: {
      recordVote: assign({
        votesGranted: ({ context: { servers, votesGranted }, event }) => {
          assertEvent(event, ['vote', 'preVoted']);
          return servers.filter((id) => id === event.from || votesGranted.includes(id));
        },
      }),
    },
  });
}

/** A leader that forgets its reads when it steps down. */
export function forgettingReads(chart: FullChart): FullChart {
  return chart.provide({ actions: { stepDown: assign(fullFollowerState) } });
}

/** A leader that responds to its client. The monitor `linearizable` sees the request and the response. */
export function answeringClients(chart: FullChart): FullChart {
  return chart.provide({
    actions: {
      observeCall: enqueueActions(({ context: { client }, enqueue }) => {
        if (client) enqueue.emit({ type: 'called', call: callOf(client) });
      }),
      answerClient: enqueueActions(({ context: { client, log, commitIndex }, enqueue }) => {
        const answer = client && answerFor(client, commandsIn(log.slice(0, commitIndex)));
        if (answer !== undefined) enqueue.emit({ type: 'answered', answer });
      }),
    },
  });
}

/** A server whose log can begin with a snapshot, end with entries that aren't on disk, and change the membership. */
export function replicatingFullLog(chart: FullChart): FullChart {
  return chart.provide({
    guards: {
      // Entries in the snapshot are committed, so they always match.
      matchesLog: ({ context: { currentTerm, log, snapshotIndex }, event }) => {
        assertEvent(event, 'appendEntries');
        const isInSnapshot = event.prevLogIndex < snapshotIndex;
        return event.term === currentTerm && (isInSnapshot || hasPrevious(log, event));
      },
      canCommit: ({ context }) => fullCommittable(context) > context.commitIndex,
    },
    actions: {
      append: assign(({ context, event }) => {
        assertEvent(event, 'appendEntries');
        const start = Math.max(event.prevLogIndex, context.snapshotIndex);
        const entries = event.entries.slice(start - event.prevLogIndex);
        return rewritten(context, appendTo(context.log, start, entries));
      }),
      refuseAppend: reply(({ context, event }) => {
        assertEvent(event, ['appendEntries', 'installSnapshot']);
        const isAppend = event.type === 'appendEntries';
        const index = isAppend ? event.prevLogIndex : event.lastIncludedIndex;
        return { type: 'appended', term: context.currentTerm, success: false, index };
      }),
      replicate: enqueueActions(({ context, enqueue }) => {
        for (const to of peersOf(context)) enqueue.emit({ to, ...nextEntryFor(context, to) });
      }),
      replicateNext: enqueueActions(({ context, event, enqueue }) => {
        assertEvent(event, 'appended');
        const to = event.from;
        const isBehind = ready(context, 'toSend') >= (context.nextIndex[to] ?? 0);
        if (isBehind) enqueue.emit({ to, ...nextEntryFor(context, to) });
      }),
      commit: assign({ commitIndex: ({ context }) => fullCommittable(context) }),
    },
  });
}

/** The next message for a server: the next entry, or the snapshot if that entry or the term before it was discarded. */
export function nextEntryFor(
  context: FullServer,
  to: ProcessId,
): FullAppendEntries | InstallSnapshot {
  const { currentTerm: term, log, snapshotIndex } = context;
  const request = requestFor(context, to);
  if (request.prevLogIndex >= snapshotIndex) {
    return request.prevLogIndex < ready(context, 'toSend') ? request : { ...request, entries: [] };
  }
  return {
    type: 'installSnapshot',
    term,
    lastIncludedIndex: snapshotIndex,
    lastIncludedTerm: termAt(log, snapshotIndex),
    data: log.slice(0, snapshotIndex),
  };
}

/** Replaces the log. The part on disk stays there up to the first changed entry. */
export function rewritten(
  context: FullServer,
  log: FullLog,
): Pick<FullPersistent, 'log' | 'fsyncIndex'> {
  if (context.fsyncIndex === null) return { log, fsyncIndex: null };
  const changed = log.findIndex(({ term }, at) => term !== termAt(context.log, at + 1));
  return { log, fsyncIndex: Math.min(stored(context), changed < 0 ? log.length : changed) };
}

/**
 * The index up to which a leader can commit. It needs a majority of the members, and may have to wait for its own disk.
 *
 * @param mayCount - Whether the replicas of the entry at an index can be counted.
 */
export function fullCommittable(
  context: FullServer,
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
