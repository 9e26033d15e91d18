// A Raft leader resends each log entry until the follower acknowledges it. The follower moves
// committed entries into a snapshot. The log and the snapshot survive a crash of the follower.
// Bug: the follower skips its consistency check if the previous index is 0. After compaction, the
// first entry is no longer in the log, so the follower appends a late copy of that entry again.
// Fix: the follower rejects a request whose previous index lies before the end of the snapshot.
// Report: https://github.com/RedisLabs/raft/issues/49 (item 1)
import { boolean, defineProtocol, reply, role, send } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Append = { type: 'append'; previous: number; entry: string; commit: number };
type Appended = { type: 'appended'; index: number };
type Disk = { snapshot: string[]; log: string[] };

/** The leader's log. All entries have the same term, so the model omits terms. */
const ENTRIES = ['a', 'b', 'c'];
const durable = ['snapshot', 'log'] as const;

// The cluster has two nodes, so an entry is committed once the follower acknowledges it.
const leader = setup({
  types: {
    context: {} as { matched: number },
    events: {} as Received<Appended>,
    emitted: {} as Sent<Append>,
  },
  guards: { hasMore: ({ context }) => context.matched < ENTRIES.length },
}).createMachine({
  context: { matched: 0 },
  initial: 'replicating',
  states: {
    replicating: {
      entry: send('follower', ({ context: { matched } }) => ({
        type: 'append',
        previous: matched,
        entry: ENTRIES[matched]!,
        commit: matched,
      })),
      after: { 200: { target: 'replicating', reenter: true } },
      on: {
        appended: {
          guard: ({ context, event }) => event.index > context.matched,
          target: 'advancing',
          actions: assign({ matched: ({ event }) => event.index }),
        },
      },
    },
    advancing: { always: [{ guard: 'hasMore', target: 'replicating' }, 'done'] },
    done: {},
  },
});

const follower = setup({
  types: {
    input: {} as { fixed: boolean; recovered?: Disk },
    context: {} as Disk & { fixed: boolean; commit: number },
    events: {} as Received<Append> | { type: 'compact' },
    emitted: {} as Sent<Appended>,
  },
}).createMachine({
  context: ({ input: { fixed, recovered } }) => ({
    fixed,
    snapshot: recovered?.snapshot ?? [],
    log: recovered?.log ?? [],
    commit: recovered?.snapshot.length ?? 0,
  }),
  on: {
    append: {
      // The leader would ignore the rejection of an old request, so the follower sends none.
      guard: ({ context, event }) =>
        isConsistent(context, event) || (!context.fixed && event.previous === 0),
      actions: [
        assign(({ context, event }) => ({
          log: withEntry(context, event),
          commit: Math.max(context.commit, event.commit),
        })),
        reply(({ event }) => ({ type: 'appended', index: event.previous + 1 })),
      ],
    },
    compact: {
      guard: ({ context }) => context.commit > context.snapshot.length,
      actions: assign(({ context: { snapshot, log, commit } }) => ({
        snapshot: [...snapshot, ...log.slice(0, commit - snapshot.length)],
        log: log.slice(commit - snapshot.length),
      })),
    },
  },
});

/** Whether the previous entry is in the log, or is the last entry of the snapshot. */
function isConsistent({ snapshot, log }: Disk, { previous }: Append): boolean {
  return previous >= snapshot.length && previous <= snapshot.length + log.length;
}

/** Appends the entry, unless the log has an entry at that index or the disk is full. */
function withEntry({ snapshot, log }: Disk, { previous, entry }: Append): string[] {
  const isInLog = log[previous - snapshot.length] !== undefined;
  return isInLog || snapshot.length + log.length >= ENTRIES.length ? log : [...log, entry];
}

/**
 * Raft's replication to a follower that compacts its log. The model has the bug unless you set
 * `fixed`.
 */
export const raftCompactedAppend = defineProtocol({
  id: 'raft-compacted-append',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    leader: role(leader),
    follower: role(follower, { input: { fixed }, stimuli: ['compact'], durable }),
  }),
  faults: { crash: { roles: ['follower'], max: 1, restart: true } },
  copiesMax: ({ fixed }) => (fixed ? 16 : undefined),
  properties: ({ invariant, deadlockFree }) => ({
    logMatching: invariant("the follower's entries are a prefix of the leader's log", (view) => {
      const { snapshot, log } = view.process('follower').context;
      return [...snapshot, ...log].every((entry, index) => entry === ENTRIES[index]);
    }),
    replicates: deadlockFree('the system stops only after all entries are replicated', {
      ends: (view) => view.process('leader').matches('done'),
    }),
  }),
});
