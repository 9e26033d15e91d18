import { broadcast, reply, type ProcessId, type Received, type Sent } from 'faultline';
import { assertEvent, assign, emit, raise, setup } from 'xstate';
import { restartTimer } from './restart-timer.ts';
import type { ClientRequest } from './replication.ts';
import { followerState, othersOf, termAt } from './state.ts';
import type { Applied, Elected, Log, Message, Server, ServerInput } from './state.ts';

/** The end of a candidate's log. */
export interface LogEnd {
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

/**
 * RequestVote RPC. Candidate to server: vote for me. Every message also has its sender, `from`:
 * here, the candidateId.
 */
export interface RequestVote extends LogEnd {
  readonly type: 'requestVote';
  /** The candidate's term. */
  readonly term: number;
}

/** Server to candidate: the result of a `requestVote`. */
export interface Vote {
  readonly type: 'vote';
  /** The voter's term. */
  readonly term: number;
  readonly voteGranted: boolean;
}

/** The fields of a vote request. */
export function asCandidate({ currentTerm, log }: Pick<Server, 'currentTerm' | 'log'>) {
  return { term: currentTerm, lastLogIndex: log.length, lastLogTerm: termAt(log, log.length) };
}

/**
 * Whether a candidate's log is at least as up-to-date as a voter's: its last entry has a later
 * term, or the same term and at least the same index.
 *
 * Source: Ongaro & Ousterhout 2014, §5.4.1.
 */
export function isUpToDate({ lastLogIndex, lastLogTerm }: LogEnd, log: Log): boolean {
  const lastTerm = termAt(log, log.length);
  if (lastLogTerm !== lastTerm) return lastLogTerm > lastTerm;
  return lastLogIndex >= log.length;
}

/** The votes of a candidate, with that of one more server. */
export function votesWith({ servers, votesGranted }: Server, voter: ProcessId) {
  return servers.filter((id) => id === voter || votesGranted.includes(id));
}

/**
 * How servers elect a leader, and how terms end.
 *
 * Source: Ongaro & Ousterhout 2014, §5.1, §5.2 and figure 2.
 * Differs: a vote that is refused within the same term gets no reply.
 */
export const election = setup({
  types: {
    input: {} as ServerInput,
    context: {} as Server,
    events: {} as Received<Message> | ClientRequest,
    emitted: {} as Sent<Message> | Elected | Applied,
  },
  guards: {
    // Rules for all servers.
    isNewer: ({ context, event }) => 'term' in event && event.term > context.currentTerm,
    isCurrent: ({ context, event }) => 'term' in event && event.term === context.currentTerm,
    isStale: ({ context, event }) => 'term' in event && event.term < context.currentTerm,

    // RequestVote RPC: the term is current (rule 1), the vote is free, and the candidate's log is
    // up-to-date (rule 2).
    mayVote: ({ context: { currentTerm, votedFor, log }, event }) => {
      assertEvent(event, 'requestVote');
      const isFree = votedFor === null || votedFor === event.from;
      return event.term === currentTerm && isFree && isUpToDate(event, log);
    },

    // Candidates.
    isGranted: ({ context, event }) => {
      assertEvent(event, 'vote');
      return event.term === context.currentTerm && event.voteGranted;
    },
    isElected: ({ context }) => context.votesGranted.length > context.servers.length / 2,
  },
  actions: {
    // Rules for all servers.
    adoptTerm: assign(({ context, event }) => {
      if (!('term' in event)) return {};
      return { currentTerm: Math.max(event.term, context.currentTerm), votedFor: null };
    }),
    // In its new term, the server handles the same request again.
    reprocess: raise(({ event }) => event),
    stepDown: assign(followerState),

    // Candidates.
    startElection: assign({
      currentTerm: ({ context }) => context.currentTerm + 1,
      votedFor: ({ context }) => context.id,
      votesGranted: ({ context }) => [context.id],
    }),
    requestVotes: broadcast(
      ({ context }) => othersOf(context),
      ({ context }) => ({ type: 'requestVote', ...asCandidate(context) }),
    ),
    restartRetry: restartTimer('retry', 'server.candidate'),
    recordVote: assign({
      votesGranted: ({ context, event }) => {
        assertEvent(event, 'vote');
        return votesWith(context, event.from);
      },
    }),
    observeElected: emit(({ context: { currentTerm, log } }) => {
      return { type: 'elected', term: currentTerm, log };
    }),

    // RequestVote RPC.
    vote: assign({
      votedFor: ({ event }) => {
        assertEvent(event, 'requestVote');
        return event.from;
      },
    }),
    answerVote: reply(({ context }, voteGranted: boolean) => {
      return { type: 'vote', term: context.currentTerm, voteGranted };
    }),
  },
  // A check lets any timer fire at any moment, whatever its length. That covers every randomized
  // timeout.
  delays: { electionTimeout: 300, retry: 400 },
});
