import { alterChart } from '#faultline';
import type {
  LoggedMessage,
  LoggedProcess,
  LoggedReceipt,
  LogRules,
  SendVerdict,
} from '#faultline';
import { assign, enqueueActions } from 'xstate';
import { asCandidate, isUpToDate, type RequestVote } from './election.ts';
import type { AppendEntries } from './replication.ts';
import type { roles } from './spec.ts';
import { termAt } from './state.ts';
import { peersOf } from './extensions/members.ts';
import type { FullChart } from './extensions/server.ts';
import {
  fullStartOf,
  ready,
  type FullEntry,
  type FullInput,
  type FullServer,
} from './extensions/state.ts';

type Process = LoggedProcess<FullChart>;

/**
 * What figure 2 allows a real server to send. The chart sends one entry at a time, to all servers
 * at once, and leaves out replies that carry no information. `faultline validate` accepts the other
 * choices, too.
 *
 * Source: Ongaro & Ousterhout 2014, figure 2; Ongaro 2014, §3.8 and §10.2.2.
 */
export const logs: LogRules<typeof roles> = {
  opaque: ['command'],
  roles: {
    server: {
      sends: judgeRequest,
      replies: judgeReply,
      implies: (message, process, isLogged) => [
        ...impliedTimeouts(message, process, isLogged('timer')),
        ...impliedCommands(message, process, isLogged('stimulus')),
      ],
      // Its election timer can fire before it has counted a vote.
      ignores: (message, { context, matches }) =>
        matches('candidate') &&
        message.type === 'vote' &&
        message.voteGranted &&
        message.term === context.currentTerm,
      chart: (chart) => rememberingCommits(rememberingTransfers(allowingAnyCandidate(chart))),
      durable: ['commitIndex', 'earlierCommitIndex'],
    },
  },
};

function judgeRequest(message: LoggedMessage, { context, matches }: Process): SendVerdict {
  const { currentTerm: term, log, snapshotIndex } = context;
  switch (message.type) {
    case 'requestVote': {
      // A slow request can leave after the election is won.
      const before = log.filter((entry) => entry.term < term);
      const request = { type: 'requestVote', ...asCandidate({ currentTerm: term, log: before }) };
      const isOwn = (matches('candidate') || matches('leader')) && hasFields(message, request);
      if (!isOwn || message.transfer !== true) return isOwn && request;
      const { transferTerm }: Transferred = context;
      return transferTerm === term
        ? { ...request, transfer: true }
        : 'No leader has asked for this election.';
    }
    case 'appendEntries':
      if (matches('leader') && message.term === term) return judgeEntries(message, context);
      return `It is not the leader of term ${String(message.term)}.`;
    case 'installSnapshot': {
      const data = log.slice(0, snapshotIndex);
      const end = {
        lastIncludedIndex: snapshotIndex,
        lastIncludedTerm: termAt(log, snapshotIndex),
      };
      const isOwn = hasFields(message, { term, ...end }) && areEntries(message.data, data);
      return (
        matches('leader') &&
        snapshotIndex > 0 &&
        isOwn && { type: message.type, term, ...end, data }
      );
    }
    default:
      return false;
  }
}

/**
 * A leader may send any part of its log: that covers heartbeats, batches, pipelining and every way
 * to backtrack.
 */
function judgeEntries(message: LoggedMessage, context: FullServer): SendVerdict {
  const { type, term, prevLogIndex, prevLogTerm, leaderCommit } = message;
  const { log } = context;
  if (!isIndexUpTo(prevLogIndex, log.length) || prevLogTerm !== termAt(log, prevLogIndex)) {
    return "prevLogIndex and prevLogTerm don't match its log.";
  }
  const end = prevLogIndex + entriesIn(message).length;
  const entries = log.slice(prevLogIndex, Math.min(end, ready(context, 'toSend')));
  if (!areEntries(message.entries ?? [], entries)) return "Its log doesn't have these entries.";
  const known = highestCommit(context);
  if (!isIndexUpTo(leaderCommit, known)) return `leaderCommit can be at most ${known}.`;
  return { type, term, prevLogIndex, prevLogTerm, entries, leaderCommit };
}

/** Every request has exactly one right reply. */
function judgeReply(
  message: LoggedMessage,
  { request, after }: LoggedReceipt<FullChart>,
  { context }: Process,
): SendVerdict {
  if (message.to !== request.from) return false;
  if (message.type === 'vote' && request.type === 'requestVote')
    return judgeVote(message, request, after);
  if (message.type !== 'appended') return false;
  if (request.type === 'appendEntries') return judgeAppended(message, request, after, context);
  if (request.type !== 'installSnapshot') return false;
  const { term, lastIncludedIndex: prevLogIndex, lastIncludedTerm: prevLogTerm } = request;
  return judgeAppended(message, { term, prevLogIndex, prevLogTerm, entries: [] }, after, context);
}

function judgeVote(message: LoggedMessage, request: RequestVote, after: FullServer): SendVerdict {
  const { currentTerm: term, votedFor, log } = after;
  const voteGranted = request.term === term && votedFor === message.to && isUpToDate(request, log);
  const reply = { term, voteGranted };
  return hasFields(message, reply) ? { type: 'vote', ...reply } : demand(reply);
}

/**
 * The reply of figure 2 has no index, so it may be missing. In a refusal, it may also be any hint
 * for backtracking.
 */
function judgeAppended(
  message: LoggedMessage,
  request: Pick<AppendEntries, 'term' | 'prevLogIndex' | 'prevLogTerm' | 'entries'>,
  after: FullServer,
  now: FullServer,
): SendVerdict {
  const { prevLogIndex, prevLogTerm, entries } = request;
  const { currentTerm: term, log, snapshotIndex } = after;
  const isMatch = prevLogIndex < snapshotIndex || termAt(log, prevLogIndex) === prevLogTerm;
  const success = request.term === term && isMatch;
  if (!hasFields(message, { term, success })) return demand({ term, success });
  const reply = { type: 'appended', term, success };
  if (!success && message.index === undefined) return reply;
  // A leader can't backtrack from index 0. It ignores -1.
  if (!success) return { ...reply, index: prevLogIndex === 0 ? -1 : prevLogIndex };
  const index = prevLogIndex + entries.length;
  const latest = now.currentTerm === term ? now : after;
  const stored = ready(latest, 'toAnswer');
  if (index > stored) return 'The entries are not on its disk yet.';
  if (message.index === undefined) {
    // Such replies look alike, so each stands for all that the server has stored from this leader.
    return { ...reply, index: termAt(latest.log, stored) === term ? stored : index };
  }
  return message.index === index ? { ...reply, index } : demand({ term, success, index });
}

/**
 * Some implementations start in term 1 instead of 0, so their first election takes two timeouts of
 * the chart.
 */
function impliedTimeouts(
  { type, term }: LoggedMessage,
  { context, matches }: Process,
  areLogged: boolean,
) {
  if (type !== 'requestVote') return [];
  const timer = 'electionTimeout';
  const isNext = term === context.currentTerm + 1;
  if (areLogged) return isNext && term === 2 && matches('candidate') ? [timer] : [];
  if (term === 2 && context.currentTerm === 0) return [timer, timer];
  return isNext ? [timer] : [];
}

const noOps: readonly unknown[] = [null, '', 'noop', 'no-op'];

/**
 * New entries reveal the requests of clients, if a log has none. The no-op that starts a term needs
 * no request.
 */
function impliedCommands(message: LoggedMessage, { context }: Process, areLogged: boolean) {
  const { log, currentTerm } = context;
  const { type, prevLogIndex } = message;
  if (type !== 'appendEntries' || !isIndexUpTo(prevLogIndex, log.length)) return [];
  const isFirst = termAt(log, log.length) < currentTerm;
  return entriesIn(message)
    .slice(log.length - prevLogIndex)
    .map((entry) => ({ type: 'clientRequest', command: entry?.command ?? null }))
    .filter(({ command }, at) => !areLogged || (isFirst && at === 0 && noOps.includes(command)));
}

/** A server with the term of the last election that a leader has asked it to start. */
type Transferred = FullServer & { readonly transferTerm?: number };

/** The target of a transfer may mark all its requests of that election, not only the first ones. */
function rememberingTransfers(chart: FullChart): FullChart {
  return chart.provide({
    actions: {
      requestTransferVotes: enqueueActions(({ context, enqueue }) => {
        enqueue.assign((): Partial<Transferred> => ({ transferTerm: context.currentTerm }));
        for (const to of peersOf(context))
          enqueue.emit({ to, type: 'requestVote', ...asCandidate(context), transfer: true });
      }),
    },
  });
}

/**
 * The sources let a non-member start an election, and demand no entry of it. `leadersBelong` still
 * judges the outcome.
 */
function allowingAnyCandidate(chart: FullChart): FullChart {
  return chart.provide({
    guards: { isOutside: () => false },
    actions: { appendNoopIfRemoved: assign({}) },
  });
}

interface Commits {
  readonly commitIndex?: number;
  /** The highest commitIndex before the last restart. */
  readonly earlierCommitIndex?: number;
}

/** A server may store its commitIndex, although it doesn't have to. */
function rememberingCommits(chart: FullChart): FullChart {
  return alterChart(chart, {
    context: ({ input }: { input: FullInput & { recovered?: Commits } }) => ({
      ...fullStartOf(input),
      earlierCommitIndex: highestCommit(input.recovered ?? {}),
    }),
  });
}

const highestCommit = ({ commitIndex = 0, earlierCommitIndex = 0 }: Commits) =>
  Math.max(commitIndex, earlierCommitIndex);

const demand = (reply: object) => `The right reply has ${JSON.stringify(reply)}.`;

const hasFields = (message: LoggedMessage, fields: object) =>
  Object.entries(fields).every(([name, value]) => message[name] === value);

const isIndexUpTo = (value: unknown, max: number): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max;

type LoggedEntry = Partial<FullEntry> | null;

const isList = (logged: unknown): logged is readonly LoggedEntry[] => Array.isArray(logged);

const entriesIn = ({ entries }: LoggedMessage) => (isList(entries) ? entries : []);

function areEntries(logged: unknown, entries: readonly FullEntry[]): boolean {
  const text = (one: LoggedEntry) =>
    JSON.stringify([one?.term, one?.command, one?.members, one?.former]);
  return isList(logged) && logged.map(text).join() === entries.map(text).join();
}
