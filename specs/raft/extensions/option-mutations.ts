import type { ChartChange, MutationsOf, ProcessId, Received } from '#faultline';
import { assertEvent, assign, enqueueActions } from 'xstate';
import { answerFor, callOf } from '../../multi-paxos/clients.ts';
import { isUpToDate, type RequestVote } from '../election.ts';
import { fullCommittable, nextEntryFor } from './full-log.ts';
import { areMost, changedBy, isSettled, membershipsOf, peersOf } from './members.ts';
import type { FullChart } from './server.ts';
import { commandsIn, fullStartOf, type FullInput, type FullServer, type Waits } from './state.ts';
import type { roles } from '../spec.ts';

/** A server that votes by another rule, in the term of the request. */
export const votingIf = (
  mayVote: (server: FullServer, request: Received<RequestVote>) => boolean,
): ChartChange<FullChart> => ({
  guards: {
    mayVote: ({ context, event }) => {
      assertEvent(event, 'requestVote');
      return event.term === context.currentTerm && mayVote(context, event);
    },
  },
});

/** Whether a server has not voted for another candidate in this term. */
export const isFree = ({ votedFor }: FullServer, { from }: Received<RequestVote>) =>
  (votedFor ?? from) === from;

/** A leader that commits up to another index. */
export const committingUpTo = (
  indexFor: (context: FullServer) => number,
): ChartChange<FullChart> => ({
  guards: { canCommit: ({ context }) => indexFor(context) > context.commitIndex },
  actions: { commit: assign({ commitIndex: ({ context }) => indexFor(context) }) },
});

/** A leader that ignores the old members of a joint membership. */
function byNewOnly(context: FullServer): FullServer {
  const log = context.log.map(({ term, command, members }) => ({
    term,
    command,
    ...(members && { members }),
  }));
  return { ...context, log };
}

/** The next message for a server, with term 0 for an entry in the snapshot. */
function withoutTerm(context: FullServer, to: ProcessId) {
  const next = nextEntryFor(context, to);
  if (next.type === 'installSnapshot' || next.prevLogIndex > context.snapshotIndex) return next;
  return { ...next, prevLogTerm: 0 };
}

/** A server that doesn't wait for its disk in one case. */
const hasty = (not: Partial<Waits>) => ({
  context: ({ input }: { readonly input: FullInput }) =>
    fullStartOf({ ...input, ...(input.waits && { waits: { ...input.waits, ...not } }) }),
});

/** Bugs in the options of Raft. */
export const optionMutations = {
  // Pre-votes: a server can depose a leader that the others still hear from.
  'pre-vote-of-a-listener': {
    says: 'a server grants a pre-vote although it still hears from a leader',
    group: 'Pre-votes',
    violates: 'noDisruption',
    steps: 3,
    parameters: { terms: 1, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        states: {
          follower: { on: { preVote: { guard: 'mayPreVote', actions: 'answerPreVote' } } },
        },
      },
    },
  },
  'pre-vote-whatever-its-log': {
    says: 'a server grants a pre-vote to a server whose log is less up-to-date than its own',
    group: 'Pre-votes',
    violates: 'preVotesForElectable',
    steps: 12,
    parameters: { servers: 2, terms: 2, candidates: 2, prevote: true, crashes: 1 },
    charts: { server: { guards: { mayPreVote: 'isCurrent' } } },
  },
  'pre-vote-is-a-vote': {
    says: 'granting a pre-vote uses up the vote',
    group: 'Pre-votes',
    violates: 'votesForCandidates',
    steps: 3,
    parameters: { terms: 1, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        actions: {
          answerPreVote: enqueueActions(({ context: { currentTerm }, event, enqueue }) => {
            assertEvent(event, 'preVote');
            enqueue.assign({ votedFor: event.from });
            enqueue.emit({ to: event.from, type: 'preVoted', term: currentTerm });
          }),
        },
      },
    },
  },
  'term-before-pre-votes': {
    says: 'a server increments its term before it requests pre-votes',
    group: 'Pre-votes',
    violates: 'noDisruption',
    steps: 1,
    parameters: { terms: 1, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        states: {
          preCandidate: {
            entry: [
              'startElection',
              'observeElection',
              'startPreVote',
              'observePreVote',
              'requestPreVotes',
            ],
          },
        },
      },
    },
  },
  'stands-again-unasked': {
    says: 'a candidate that is not elected starts another election without new pre-votes',
    group: 'Pre-votes',
    violates: 'noDisruption',
    steps: 5,
    parameters: { terms: 2, candidates: 1, entries: 0, prevote: true },
    charts: {
      server: {
        states: {
          candidate: {
            after: {
              electionTimeout: {
                target: 'candidate',
                reenter: true,
                actions: ['startElection', 'observeElection', 'requestVotes'],
              },
            },
          },
        },
      },
    },
  },

  // Membership changes: two quorums can be disjoint.
  'single-server-2015': {
    says: 'a leader changes the membership before it has committed an entry of its own term',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 18,
    parameters: { servers: 4, candidates: 2, terms: 3, changes: true },
    charts: {
      server: {
        guards: {
          mayChange: ({ context, event }) => {
            assertEvent(event, 'changeMember');
            return changedBy(context, event.server).length > 0 && isSettled(context);
          },
        },
      },
    },
  },
  'no-joint-membership': {
    says: 'a leader switches to a new membership directly, without a joint one, even if it replaces several servers',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 7,
    parameters: { candidates: 2, joint: true },
    charts: {
      server: {
        actions: {
          appendChange: assign({
            log: ({ context: { currentTerm, log }, event }) => {
              assertEvent(event, 'changeMembers');
              const { command, members } = event;
              return [...log, { term: currentTerm, command, members }];
            },
          }),
        },
      },
    },
  },
  'joint-commit-by-new': {
    says: 'a leader commits a joint membership with a majority of only the new members',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 7,
    parameters: { candidates: 2, joint: true },
    charts: { server: committingUpTo((context) => fullCommittable(byNewOnly(context))) },
  },
  'joint-vote-by-former': {
    says: 'a candidate with a joint membership is elected by a majority of only the old members',
    group: 'Membership changes',
    violates: 'leaderCompleteness',
    steps: 9,
    parameters: { candidates: 2, joint: true },
    charts: {
      server: {
        guards: {
          isElected: ({ context }) => {
            const [former = []] = membershipsOf(context);
            return areMost(former, context.votesGranted);
          },
        },
      },
    },
  },
  'leads-though-taken-out': {
    says: 'a leader continues to lead after it was removed',
    group: 'Membership changes',
    violates: 'leadersBelong',
    steps: 6,
    parameters: { servers: 2, members: 1, terms: 1, candidates: 1, joint: true },
    charts: { server: { guards: { isRemoved: () => false } } },
  },
  'removed-server-stands': {
    says: 'a server starts an election although it knows that its removal is committed',
    group: 'Membership changes',
    violates: 'leadersBelong',
    steps: 11,
    parameters: { servers: 2, candidates: 1, joint: true },
    charts: { server: { guards: { isOutside: () => false } } },
  },

  // Snapshots.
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

  // Reads are stale, or commands are confirmed that can be lost.
  'reads-before-own-commit': {
    says: 'a leader answers reads before it has committed an entry of its own term',
    group: 'Reads and clients',
    violates: 'freshReads',
    steps: 12,
    parameters: { terms: 2, candidates: 2, reads: 1 },
    charts: { server: { guards: { mayRead: ({ context }) => context.confirmedBy === null } } },
  },
  'confirmed-before-asked': {
    says: 'a leader counts earlier replies as confirmations of a read',
    group: 'Reads and clients',
    violates: 'freshReads',
    steps: 14,
    parameters: { terms: 2, candidates: 2, entries: 2, reads: 1 },
    charts: {
      server: {
        actions: {
          startRead: assign(({ context: { round, servers, matchIndex } }) => ({
            round: round + 1,
            confirmedBy: servers.filter((id) => (matchIndex[id] ?? 0) > 0),
          })),
        },
      },
    },
  },
  'round-reused': {
    says: 'a leader uses the same number for all reads of its term',
    group: 'Reads and clients',
    violates: 'freshReads',
    steps: 18,
    parameters: { terms: 2, candidates: 2, entries: 2, reads: 1 },
    charts: { server: { actions: { startRead: assign({ round: 1, confirmedBy: [] }) } } },
  },
  'answers-before-commit': {
    says: 'a leader replies to its client as soon as the command is in its own log',
    group: 'Reads and clients',
    violates: 'linearizable',
    steps: 8,
    parameters: { terms: 2, candidates: 2, clients: true },
    charts: {
      server: {
        actions: {
          observeCall: enqueueActions(({ context: { client, log }, enqueue }) => {
            if (!client) return;
            const answer = answerFor(client, commandsIn(log)) ?? null;
            enqueue.emit({ type: 'called', call: callOf(client) });
            enqueue.emit({ type: 'answered', answer });
          }),
        },
      },
    },
  },

  // Entries that are not on disk yet are lost.
  'answers-before-fsync': {
    says: 'a follower acknowledges an entry before the entry is on its disk',
    group: 'Fsync',
    violates: 'committedIsStored',
    steps: 9,
    parameters: { terms: 1, candidates: 1, fsyncs: 'while-sending', crashes: 1 },
    charts: { server: hasty({ toAnswer: false }) },
  },
  'sends-before-fsync': {
    says: 'a leader that counts its own copy immediately sends an entry before it is on its disk',
    group: 'Fsync',
    violates: 'committedIsStored',
    steps: 11,
    parameters: { terms: 1, candidates: 1, fsyncs: 'before-sending', crashes: 1 },
    charts: { server: hasty({ toSend: false }) },
  },
  'counts-before-fsync': {
    says: 'a leader that sends entries immediately counts its own copy before it is on its disk',
    group: 'Fsync',
    violates: 'committedIsStored',
    steps: 11,
    parameters: { terms: 1, candidates: 1, fsyncs: 'while-sending', crashes: 1 },
    charts: { server: hasty({ toCount: false }) },
  },
} as const satisfies MutationsOf<typeof roles>;
