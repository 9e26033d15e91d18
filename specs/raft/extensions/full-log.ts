import type { ProcessId } from '#faultline';
import { assertEvent, assign, enqueueActions } from 'xstate';
import { answerFor, callOf } from '../../multi-paxos/clients.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import { server } from '../chart.ts';
import { requestFor } from '../replication.ts';
import { termAt, type Server } from '../state.ts';
import { membersOf, membershipsOf } from './members.ts';
import type { InstallSnapshot } from './options.ts';
import type { FullChart } from './server.ts';
import { commandsIn, noReads, ready, stored } from './state.ts';
import type { FullAppendEntries, FullLog, FullPersistent, FullServer } from './state.ts';

// These functions wrap guards and actions of the core. They add no transition: see `options.ts` for those.

const core = rulesOf(server);

/**
 * A server that sends fewer replies than figure 2.
 *
 * It acknowledges only entries that it has stored, which matters with delayed writes. The leader sends the others again.
 * It also leaves out replies without information, which would multiply the states: refusals of old terms, unless it
 * `answersStale`, and the acknowledgment of index 0, unless its leader checks its quorum.
 */
export function withFewerReplies(chart: FullChart): FullChart {
  return chart.provide({
    guards: { isStale: (step) => core.holds('isStale', step) && step.context.answersStale },
    actions: {
      answerAppended: enqueueActions(({ context, event, enqueue }) => {
        for (const answer of core.sent('answerAppended', { context, event })) {
          assertEvent(answer, 'appended');
          const isNews = answer.index > 0 || context.repliedBy !== undefined;
          if (isNews && answer.index <= ready(context, 'toAnswer')) enqueue.emit(answer);
        }
      }),
    },
  });
}

/** A candidate that asks only the members of the cluster, and needs a majority of them. */
export function electingByMembers(chart: FullChart): FullChart {
  return chart.provide({
    guards: {
      isElected: ({ context }) =>
        membershipsOf(context).every((servers) => {
          const votesGranted = context.votesGranted.filter((id) => servers.includes(id));
          return core.holds('isElected', { context: { ...context, servers, votesGranted } });
        }),
    },
    actions: {
      requestVotes: enqueueActions(({ context, enqueue }) => {
        for (const request of sentToMembers('requestVotes', context)) enqueue.emit(request);
      }),
    },
  });
}

/** A server that counts pre-votes as a candidate counts votes. */
export function countingPreVotes(chart: FullChart): FullChart {
  return chart.provide({
    actions: {
      recordVote: assign(({ context, event }) =>
        core.assigned('recordVote', { context, event: { ...event, type: 'vote' } }),
      ),
    },
  });
}

/** A leader that forgets its reads when it steps down. */
export function forgettingReads(chart: FullChart): FullChart {
  return chart.provide({
    actions: { stepDown: assign((step) => ({ ...core.assigned('stepDown', step), ...noReads })) },
  });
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
      // Entries in the snapshot are committed, so they always match, as the start of the log does.
      matchesLog: ({ context, event }) => {
        assertEvent(event, 'appendEntries');
        const isInSnapshot = event.prevLogIndex < context.snapshotIndex;
        const request = isInSnapshot ? { ...event, prevLogIndex: 0, prevLogTerm: 0 } : event;
        return core.holds('matchesLog', { context, event: request });
      },
      // A leader asks this after every step, so the first condition saves most of the tallies.
      canCommit: ({ context: leader }) =>
        leader.commitIndex < leader.log.length &&
        talliesOf(leader).every((context) => core.holds('canCommit', { context })),
    },
    actions: {
      append: assign(({ context, event }) => {
        assertEvent(event, 'appendEntries');
        const prevLogIndex = Math.max(event.prevLogIndex, context.snapshotIndex);
        const entries = event.entries.slice(prevLogIndex - event.prevLogIndex);
        const step = { context, event: { ...event, prevLogIndex, entries } };
        return rewritten(context, core.assigned('append', step).log ?? context.log);
      }),
      refuseAppend: enqueueActions(({ context, event: request, enqueue }) => {
        const event =
          request.type === 'installSnapshot'
            ? { ...request, type: 'appendEntries', prevLogIndex: request.lastIncludedIndex }
            : request;
        for (const refusal of core.sent('refuseAppend', { context, event })) enqueue.emit(refusal);
      }),
      replicate: enqueueActions(({ context, enqueue }) => {
        for (const request of sentToMembers('replicate', context)) {
          assertEvent(request, 'appendEntries');
          enqueue.emit({ to: request.to, ...sendable(context, request) });
        }
      }),
      replicateNext: enqueueActions(({ context, event, enqueue }) => {
        const log = context.log.slice(0, ready(context, 'toSend'));
        for (const request of core.sent('replicateNext', { context: { ...context, log }, event })) {
          assertEvent(request, 'appendEntries');
          enqueue.emit({ to: request.to, ...sendable(context, request) });
        }
      }),
      commit: assign({ commitIndex: ({ context }) => fullCommittable(context) }),
    },
  });
}

/** The messages of a broadcast of the core, if only the members exist. */
export function sentToMembers(action: 'requestVotes' | 'replicate', context: FullServer) {
  return core.sent(action, { context: { ...context, servers: membersOf(context) } });
}

/** The next message for a server: the next entry, or the snapshot if that entry or the term before it was discarded. */
export function nextEntryFor(context: FullServer, to: ProcessId) {
  return sendable(context, requestFor(context, to));
}

/** A request of the core, without an entry that must reach the disk first; or the snapshot that has replaced the entry. */
function sendable(
  context: FullServer,
  request: FullAppendEntries,
): FullAppendEntries | InstallSnapshot {
  const { currentTerm: term, log, snapshotIndex } = context;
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

/** The index up to which a leader can commit. With a joint membership, the core's rule must allow it in both. */
export function fullCommittable(leader: FullServer): number {
  const commits = talliesOf(leader).map((context) => core.assigned('commit', { context }));
  return Math.min(...commits.map(({ commitIndex = leader.commitIndex }) => commitIndex));
}

/** For each membership, the context in which the core counts the copies of an entry. */
function talliesOf(leader: FullServer): readonly Server[] {
  const log = leader.log.slice(0, ready(leader, 'toSend'));
  // The core always counts the server `id`. This leader may have to wait for its disk, so it counts like a follower.
  const matchIndex = { ...leader.matchIndex, [leader.id]: ready(leader, 'toCount') };
  return membershipsOf(leader).map((servers) => ({ ...leader, id: '', servers, log, matchIndex }));
}
