import { reply, type ProcessId } from '#faultline';
import { assertEvent, assign, enqueueActions } from 'xstate';
import { appendTo, committable, hasPrevious, requestFor } from '../replication.ts';
import { termAt } from '../state.ts';
import { isQuorum, peersOf } from './members.ts';
import type { FullChart } from './server.ts';
import type { InstallSnapshot } from './snapshots.ts';
import { ready, stored } from './state.ts';
import type { FullAppendEntries, FullLog, FullPersistent, FullServer } from './state.ts';

/**
 * A server whose log can begin with a snapshot, end with entries that aren't on disk, and change
 * the membership. These three extensions change the same rules of replication, so they share this
 * version of them.
 */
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
        const prevLogIndex = Math.max(event.prevLogIndex, context.snapshotIndex);
        const entries = event.entries.slice(prevLogIndex - event.prevLogIndex);
        return rewritten(context, appendTo(context.log, prevLogIndex, entries));
      }),
      refuseAppend: reply(({ context, event }) => {
        assertEvent(event, ['appendEntries', 'installSnapshot']);
        const index = event.type === 'appendEntries' ? event.prevLogIndex : event.lastIncludedIndex;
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

/**
 * The next message for a server: the next entry, a heartbeat if that entry must reach the disk
 * first, or the snapshot if that entry or the term before it was discarded.
 */
export function nextEntryFor(
  context: FullServer,
  to: ProcessId,
): FullAppendEntries | InstallSnapshot {
  const request = requestFor(context, to);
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

/** The index up to which a leader can commit. */
export function fullCommittable(leader: FullServer): number {
  return committable(leader, storedByQuorum(leader));
}

/**
 * The highest index that a majority of each membership has stored. The leader may have to wait for
 * its own disk.
 */
function storedByQuorum(leader: FullServer): number {
  const { id, servers, commitIndex, matchIndex } = leader;
  const storedBy = (server: ProcessId) =>
    server === id ? ready(leader, 'toCount') : (matchIndex[server] ?? 0);
  for (let index = ready(leader, 'toSend'); index > commitIndex; index -= 1) {
    const having = servers.filter((server) => storedBy(server) >= index);
    if (isQuorum(leader, having)) return index;
  }
  return commitIndex;
}
