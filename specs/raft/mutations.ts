import { alterChart, type ChartChange, type MutationsOf, type Received } from '#faultline';
import { assertEvent, assign, enqueueActions, type ContextFrom, type InputFrom } from 'xstate';
import { rulesOf } from '../helpers/rules-of.ts';
import { isUpToDate, type RequestVote } from './election.ts';
import type { FullChart } from './extensions/server.ts';
import type { roles } from './spec.ts';
import type { Persistent } from './state.ts';

// These bugs change only what the core has, so they apply to the chart of `model.ts` and to every
// extension of it.

/** A server that votes by another rule, in the term of the request. */
export const votingIf = (
  mayVote: (server: ContextFrom<FullChart>, request: Received<RequestVote>) => boolean,
): ChartChange<FullChart> => ({
  guards: {
    mayVote: ({ context, event }) => {
      assertEvent(event, 'requestVote');
      return event.term === context.currentTerm && mayVote(context, event);
    },
  },
});

/** Whether a server has not voted for another candidate in this term. */
export const isFree = ({ votedFor }: ContextFrom<FullChart>, { from }: Received<RequestVote>) =>
  (votedFor ?? from) === from;

/** A leader that commits up to another index. */
export const committingUpTo = (
  indexFor: (context: ContextFrom<FullChart>) => number,
): ChartChange<FullChart> => ({
  guards: { canCommit: ({ context }) => indexFor(context) > context.commitIndex },
  actions: { commit: assign({ commitIndex: ({ context }) => indexFor(context) }) },
});

/** A server that finds other data on stable storage than it has written. */
const forgetting = (lost: Partial<Persistent>) => (chart: FullChart) =>
  alterChart(chart, {
    context: ({ input }: { readonly input: InputFrom<FullChart> }) => {
      const recovered = input.recovered && { ...input.recovered, ...lost };
      return rulesOf(chart).started({ ...input, ...(recovered && { recovered }) });
    },
  });

/** A leader that takes all entries for those of its own term when it commits. */
function ignoringTerms(chart: FullChart): FullChart {
  const correct = rulesOf(chart);
  const indexFor = (context: ContextFrom<FullChart>) => {
    const log = context.log.map((entry) => ({ ...entry, term: context.currentTerm }));
    return correct.assigned('commit', { context: { ...context, log } }).commitIndex ?? 0;
  };
  return chart.provide({
    guards: { canCommit: ({ context }) => indexFor(context) > context.commitIndex },
    actions: { commit: assign({ commitIndex: ({ context }) => indexFor(context) }) },
  });
}

/**
 * A follower that trusts the commitIndex of any request, and a leader that also sends heartbeats
 * without an entry.
 */
function trustingHeartbeats(chart: FullChart): FullChart {
  const correct = rulesOf(chart);
  return chart.provide({
    actions: {
      replicate: enqueueActions(({ context, enqueue }) => {
        for (const request of correct.sent('replicate', { context })) {
          enqueue.emit(request);
          if (request.type === 'appendEntries') enqueue.emit({ ...request, entries: [] });
        }
      }),
      updateCommitIndex: enqueueActions(({ context: { currentTerm, log }, event, enqueue }) => {
        assertEvent(event, 'appendEntries');
        enqueue.assign({ commitIndex: event.leaderCommit });
        const entries = log.slice(0, event.leaderCommit);
        enqueue.emit({ type: 'applied', term: currentTerm, entries });
      }),
    },
  });
}

/**
 * Bugs in Raft.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a stimulus, a delivery, a message loss, a timeout, a crash and a restart are one
 * step each.
 */
export const mutations = {
  'vote-twice': {
    says: 'a server grants its vote to every candidate, even if it has already voted in the term',
    violates: 'electionSafety',
    steps: 6,
    parameters: { terms: 1, candidates: 2 },
    charts: { server: votingIf(({ log }, request) => isUpToDate(request, log)) },
  },
  'vote-not-persisted': {
    says: 'a server loses its vote when it restarts',
    violates: 'electionSafety',
    steps: 8,
    parameters: { terms: 1, candidates: 2, crashes: 1 },
    charts: { server: forgetting({ votedFor: null }) },
  },
  'term-not-persisted': {
    says: 'a server loses its current term when it restarts',
    violates: 'electionSafety',
    steps: 8,
    parameters: { terms: 1, candidates: 2, crashes: 1 },
    charts: { server: forgetting({ currentTerm: 0 }) },
  },
  'log-not-persisted': {
    says: 'a server loses its log when it restarts',
    violates: 'leaderCompleteness',
    steps: 11,
    parameters: { terms: 2, candidates: 2, crashes: 1 },
    charts: { server: forgetting({ log: [] }) },
  },
  'no-up-to-date-check': {
    says: 'a server votes for a candidate whose log is less up-to-date than its own',
    violates: 'leaderCompleteness',
    steps: 9,
    parameters: { terms: 2, candidates: 2 },
    charts: { server: votingIf(isFree) },
  },
  'up-to-date-by-length': {
    says: 'a server considers the longer log more up-to-date and ignores the last term',
    violates: 'leaderCompleteness',
    steps: 14,
    parameters: { terms: 3, candidates: 2 },
    charts: {
      server: votingIf(
        (server, request) => isFree(server, request) && request.lastLogIndex >= server.log.length,
      ),
    },
  },
  'votes-not-asked-again': {
    says: 'a candidate requests votes only once, in a network that loses messages',
    violates: 'elects',
    steps: 3,
    parameters: { terms: 1, candidates: 1, once: true },
    charts: { server: { states: { candidate: { after: { retry: undefined } } } } },
  },
  'figure-8': {
    says: 'a leader commits an entry of an older term as soon as a majority has stored it',
    violates: 'leaderCompleteness',
    steps: 20,
    parameters: { terms: 4, candidates: 2 },
    charts: { server: ignoringTerms },
  },
  'minority-commit': {
    says: 'a leader commits an entry that is one server short of a majority',
    violates: 'leaderCompleteness',
    steps: 7,
    parameters: { terms: 2, candidates: 2 },
    charts: { server: committingUpTo(({ log }) => log.length) },
  },
  'truncate-on-any-append': {
    says: 'a follower deletes all entries after the new ones, even if there is no conflict',
    violates: 'leaderCompleteness',
    steps: 10,
    parameters: { terms: 2, entries: 2, candidates: 2 },
    charts: {
      server: {
        actions: {
          append: assign({
            log: ({ context, event }) => {
              assertEvent(event, 'appendEntries');
              return [...context.log.slice(0, event.prevLogIndex), ...event.entries];
            },
          }),
        },
      },
    },
  },
  // In this model, every appendEntries has the next entry, if there is one. It takes an empty
  // heartbeat, as in figure 2, to show this bug.
  'commit-not-clamped': {
    says: 'a follower adopts the commitIndex of a heartbeat without comparing the logs',
    violates: 'stateMachineSafety',
    steps: 11,
    parameters: { terms: 2, candidates: 2 },
    charts: { server: trustingHeartbeats },
  },
  'applied-at-once': {
    says: 'a follower applies an entry as soon as it stores it',
    violates: 'refinesConsensus',
    steps: 10,
    parameters: { terms: 2, candidates: 2 },
    charts: {
      server: {
        actions: {
          updateCommitIndex: enqueueActions(({ context: { currentTerm, log }, enqueue }) => {
            enqueue.assign({ commitIndex: log.length });
            enqueue.emit({ type: 'applied', term: currentTerm, entries: log });
          }),
        },
      },
    },
  },
  'sent-is-stored': {
    says: 'a leader considers an entry stored as soon as it has sent it',
    violates: 'committedIsStored',
    steps: 4,
    parameters: { terms: 1, candidates: 1 },
    charts: {
      server: {
        actions: {
          appendCommand: assign(({ context: { currentTerm, log, servers }, event }) => {
            assertEvent(event, 'clientRequest');
            const longer = [...log, { term: currentTerm, command: event.command }];
            const matchIndex = Object.fromEntries(servers.map((id) => [id, longer.length]));
            return { log: longer, matchIndex };
          }),
        },
      },
    },
  },
  'no-consistency-check': {
    says: 'a follower appends entries without checking the entry before them',
    violates: 'logMatching',
    steps: 11,
    parameters: { terms: 2, candidates: 2, entries: 2 },
    charts: { server: { guards: { matchesLog: 'isCurrent' } } },
  },
  'leader-tidies': {
    says: 'a leader deletes uncommitted entries when it appends a new one',
    violates: 'leaderAppendOnly',
    steps: 9,
    parameters: { terms: 2, candidates: 2 },
    charts: {
      server: {
        actions: {
          appendCommand: assign({
            log: ({ context: { currentTerm, log, commitIndex }, event }) => {
              assertEvent(event, 'clientRequest');
              const entry = { term: currentTerm, command: event.command };
              return [...log.slice(0, commitIndex), entry];
            },
          }),
        },
      },
    },
  },
  'no-heartbeats': {
    says: 'a leader never retransmits entries, in a network that loses messages',
    violates: 'commits',
    steps: 9,
    parameters: { terms: 1, candidates: 1, once: true },
    charts: { server: { states: { leader: { after: undefined } } } },
  },
} as const satisfies MutationsOf<typeof roles>;
