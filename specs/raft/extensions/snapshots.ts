import { alterChart, boolean, propertiesFor, reply } from '#faultline';
import type { MutationsOf, ProcessId } from '#faultline';
import { assertEvent, assign, enqueueActions } from 'xstate';
import { isUpToDate } from '../election.ts';
import { isFree, votingIf } from '../mutations.ts';
import type { Given, Sizes } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { termAt } from '../state.ts';
import { nextEntryFor, rewritten } from './full-log.ts';
import { peersOf } from './members.ts';
import type { FullChart } from './server.ts';
import { fullStartOf, fullTypes, withoutStates, type FullLog, type FullServer } from './state.ts';

/**
 * A server that replaces the entries it has applied by a snapshot, and sends it to followers that
 * need those entries. `full-log.ts` has its rules for entries that the snapshot has replaced.
 *
 * Source: Ongaro & Ousterhout 2014, §7 and figure 13.
 * Differs: a snapshot is sent in one message, and gets the same reply as entries.
 */
function withSnapshots(chart: FullChart): FullChart {
  return alterChart(chart, {
    on: {
      takeSnapshot: { guard: 'mayCompact', actions: 'takeSnapshot' },
      installSnapshot: [
        { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
        { guard: 'isStale', actions: 'refuseAppend' },
        { guard: 'isCurrent', target: '.follower', actions: ['install', 'answerInstalled'] },
      ],
    },
  });
}

/** The new guards and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      mayCompact: ({ context }) => context.commitIndex > context.snapshotIndex,
    },
    actions: {
      takeSnapshot: assign({ snapshotIndex: ({ context }) => context.commitIndex }),
      // An older snapshot than its own is ignored. If the log has the last entry of the snapshot,
      // the entries after it stay. Otherwise, the whole log is replaced: figure 13, 5 to 7.
      install: enqueueActions(({ context, event, enqueue }) => {
        assertEvent(event, 'installSnapshot');
        const { log, commitIndex, currentTerm, snapshotIndex } = context;
        const { lastIncludedIndex: index, lastIncludedTerm, data } = event;
        const rest = termAt(log, index) === lastIncludedTerm ? log.slice(index) : [];
        enqueue.assign({
          ...rewritten(context, index > snapshotIndex ? [...data, ...rest] : log),
          snapshotIndex: Math.max(snapshotIndex, index),
          commitIndex: Math.max(commitIndex, index),
        });
        if (index <= commitIndex) return;
        enqueue.emit({ type: 'applied', term: currentTerm, entries: data });
      }),
      answerInstalled: reply(({ context, event }) => {
        assertEvent(event, 'installSnapshot');
        const index = event.lastIncludedIndex;
        return { type: 'appended', term: context.currentTerm, success: true, index };
      }),
    },
  })
  .createMachine(withoutStates);

/** Leader to server: install this snapshot, because I have discarded the entries that you need. */
export interface InstallSnapshot {
  readonly type: 'installSnapshot';
  /** The leader's term. */
  readonly term: number;
  /** The last entry in the snapshot. */
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** The state of the state machine. Here, it is the list of all applied entries. */
  readonly data: FullLog;
}

/** The option. */
export const parameters = {
  compacts: boolean({
    says: 'whether servers replace applied entries with a snapshot',
    group: 'Snapshots',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ compacts }: Given) => [compacts && withSnapshots];

/** The rules of figure 13 that a model changes. */
export const differencesFor = ({ compacts }: Given) => [
  compacts && 'a snapshot is sent in one message, and gets the same reply as entries',
];

/** A server can replace the entries that it has applied with a snapshot at any time. */
export const stimuliFor = ({ compacts }: Given) => (compacts ? [{ type: 'takeSnapshot' }] : []);

/** The named models. */
export const sizes = {
  compacting: { candidates: 2, compacts: true },
  'compacting-crash': {
    candidates: 1,
    terms: 1,
    entries: 2,
    compacts: true,
    crashes: 1,
    prunes: true,
  },
  'compacting-live': {
    servers: 2,
    candidates: 1,
    terms: 1,
    entries: 2,
    once: true,
    compacts: true,
  },
  'compacting-changes': {
    members: 2,
    candidates: 2,
    entries: 2,
    changes: true,
    compacts: true,
    prunes: true,
  },
  'compacting-joint': { members: 1, candidates: 2, joint: true, compacts: true, prunes: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  compacting: 'snapshots replace applied entries',
  'compacting-crash': 'snapshots, a longer log and a crash',
  'compacting-live': 'entries follow a snapshot, and messages are lost',
  'compacting-changes': 'snapshots while servers join and leave',
  'compacting-joint': 'snapshots with joint consensus',
} satisfies Record<keyof typeof sizes, string>;

const { reachable } = propertiesFor<typeof roles>();

/** A situation that snapshots can reach. OO is Ongaro & Ousterhout 2014. */
export const properties = {
  canInstall: reachable(
    'a server has installed a snapshot that its leader sent',
    (view) =>
      view
        .inFlight('installSnapshot')
        .some(({ to, lastIncludedIndex }) =>
          view
            .all('server')
            .some(({ id, context }) => id === to && context.snapshotIndex === lastIncludedIndex),
        ),
    {
      source: 'OO §7',
      asked: ({ compacts, entries, servers }) => compacts && entries > 0 && servers > 2,
    },
  ),
};

/** Bugs in snapshots. */
export const mutations = {
  'snapshot-discards-longer-log': {
    says: 'a follower that installs a snapshot discards its whole log, even if it has matching entries after the snapshot',
    group: 'Snapshots',
    violates: 'committedIsStored',
    steps: 13,
    parameters: { terms: 1, candidates: 1, entries: 2, compacts: true },
    charts: {
      server: {
        actions: {
          install: enqueueActions(({ context: { commitIndex, currentTerm }, event, enqueue }) => {
            assertEvent(event, 'installSnapshot');
            const { lastIncludedIndex, data } = event;
            enqueue.assign({
              log: data,
              snapshotIndex: lastIncludedIndex,
              commitIndex: Math.max(commitIndex, lastIncludedIndex),
            });
            if (lastIncludedIndex <= commitIndex) return;
            enqueue.emit({ type: 'applied', term: currentTerm, entries: data });
          }),
        },
      },
    },
  },
  'snapshot-not-persisted': {
    says: 'a server discards entries before the snapshot that replaces them is on stable storage',
    group: 'Snapshots',
    violates: 'committedIsStored',
    steps: 10,
    parameters: { terms: 1, candidates: 1, compacts: true, crashes: 1 },
    charts: {
      server: {
        // What is left if the snapshot is lost: the entries after it.
        context: ({ input: { recovered, ...input } }) => {
          const log = recovered?.log.slice(recovered.snapshotIndex) ?? [];
          return fullStartOf({
            ...input,
            ...(recovered && { recovered: { ...recovered, log, snapshotIndex: 0 } }),
          });
        },
      },
    },
  },
  'snapshot-of-uncommitted': {
    says: 'a server includes uncommitted entries in its snapshot',
    group: 'Snapshots',
    violates: 'leaderCompleteness',
    steps: 8,
    parameters: { terms: 2, candidates: 2, compacts: true },
    charts: {
      server: {
        guards: { mayCompact: ({ context }) => context.log.length > context.snapshotIndex },
        actions: {
          takeSnapshot: enqueueActions(({ context: { log, currentTerm }, enqueue }) => {
            enqueue.assign({ snapshotIndex: log.length, commitIndex: log.length });
            enqueue.emit({ type: 'applied', term: currentTerm, entries: log });
          }),
        },
      },
    },
  },
  'prev-term-zero-at-snapshot': {
    says: 'a leader sends 0 as prevLogTerm if that entry is in its snapshot',
    group: 'Snapshots',
    violates: 'commits',
    steps: 18,
    parameters: { servers: 2, terms: 1, candidates: 1, entries: 2, once: true, compacts: true },
    charts: {
      server: {
        actions: {
          replicate: enqueueActions(({ context, enqueue }) => {
            for (const to of peersOf(context)) enqueue.emit({ to, ...withoutTerm(context, to) });
          }),
          replicateNext: enqueueActions(({ context, event, enqueue }) => {
            assertEvent(event, 'appended');
            const to = event.from;
            const isBehind = context.log.length >= (context.nextIndex[to] ?? 0);
            if (isBehind) enqueue.emit({ to, ...withoutTerm(context, to) });
          }),
        },
      },
    },
  },
  'snapshot-without-membership': {
    says: 'a snapshot contains the commands, but not the cluster membership',
    group: 'Snapshots',
    violates: 'electionSafety',
    steps: 9,
    parameters: { servers: 2, members: 1, candidates: 2, joint: true, compacts: true },
    charts: {
      server: {
        actions: {
          takeSnapshot: assign(({ context: { log, commitIndex } }) => {
            const commands = log
              .slice(0, commitIndex)
              .map(({ term, command }) => ({ term, command }));
            return { log: [...commands, ...log.slice(commitIndex)], snapshotIndex: commitIndex };
          }),
        },
      },
    },
  },
  // Source: canonical/raft#250.
  'snapshot-of-latest-membership': {
    says: 'a snapshot contains the latest membership, even if it is uncommitted and can still be overwritten',
    group: 'Snapshots',
    violates: 'membersAgree',
    steps: 8,
    parameters: { servers: 2, candidates: 1, terms: 1, entries: 2, changes: true, compacts: true },
    charts: {
      server: {
        actions: {
          takeSnapshot: assign(({ context: { log, commitIndex } }) => {
            const latest = log.findLast((entry) => entry.members);
            const saved = log.map((entry, at) =>
              at === commitIndex - 1
                ? { ...latest, term: entry.term, command: entry.command }
                : entry,
            );
            return { log: saved, snapshotIndex: commitIndex };
          }),
        },
      },
    },
  },
  'last-term-zero-at-snapshot': {
    says: 'a server votes as if its last log term were 0 when its log has no entries after the snapshot',
    group: 'Snapshots',
    violates: 'leaderCompleteness',
    steps: 10,
    parameters: { terms: 2, candidates: 2, compacts: true },
    charts: {
      server: votingIf((server, request) => {
        const after = server.log.slice(server.snapshotIndex);
        return isFree(server, request) && isUpToDate(request, after);
      }),
    },
  },
} as const satisfies MutationsOf<typeof roles>;

/** The next message for a server, with term 0 for an entry in the snapshot. */
function withoutTerm(context: FullServer, to: ProcessId) {
  const next = nextEntryFor(context, to);
  if (next.type === 'installSnapshot' || next.prevLogIndex > context.snapshotIndex) return next;
  return { ...next, prevLogTerm: 0 };
}
