import type { ProcessId } from 'faultline';
import type { RequestVote, Vote } from './election.ts';
import type { AppendEntries, Appended } from './replication.ts';

/**
 * The context of a server: the box "State" of figure 2. There is no `lastApplied`, because a server
 * applies an entry in the step in which it learns that the entry is committed.
 */
export interface Server extends Persistent {
  readonly id: ProcessId;
  /** All servers, including this one. */
  readonly servers: readonly ProcessId[];

  // Volatile state on all servers.
  /** The highest index that the server knows to be committed. */
  readonly commitIndex: number;

  // Volatile state on candidates.
  /** The servers that have granted their vote, in the order of `servers`. */
  readonly votesGranted: readonly ProcessId[];

  // Volatile state on leaders.
  /** For each other server, the index of the next entry to send to it. */
  readonly nextIndex: Readonly<Record<ProcessId, number>>;
  /** For each other server, the highest index that it is known to have stored. */
  readonly matchIndex: Readonly<Record<ProcessId, number>>;
}

/**
 * Persistent state on all servers. A server writes it to stable storage before it replies, so it
 * survives a crash: see `durable` in `model.ts`.
 */
export interface Persistent {
  /** The latest term that the server has seen. */
  readonly currentTerm: number;
  /** The candidate that got its vote in this term, if any. */
  readonly votedFor: ProcessId | null;
  readonly log: Log;
}

/** The log. Its first entry has the index 1, as in the paper. */
export type Log = readonly Entry[];

/** A log entry: a command for the state machine, and the term of the leader that appended it. */
export interface Entry {
  readonly term: number;
  readonly command: string;
}

/** The input of a server. After a restart, `recovered` is what it finds on stable storage. */
export type ServerInput = Pick<Server, 'id' | 'servers'> & { readonly recovered?: Persistent };

/** A follower has no votes, no nextIndex and no matchIndex. */
export const followerState = { votesGranted: [], nextIndex: {}, matchIndex: {} };

/** The initial context, also after a restart. */
export function startOf({ id, servers, recovered }: ServerInput): Server {
  return {
    id,
    servers,
    currentTerm: recovered?.currentTerm ?? 0,
    votedFor: recovered?.votedFor ?? null,
    log: recovered?.log ?? [],
    commitIndex: 0,
    ...followerState,
  };
}

/** All messages between servers: the two RPCs and their results. */
export type Message = RequestVote | Vote | AppendEntries | Appended;

/** Observed: a server has won the election of this term, with this log. */
export interface Elected<LogEntry = Entry> {
  readonly type: 'elected';
  readonly term: number;
  readonly log: readonly LogEntry[];
}

/** Observed: a server has applied these entries to its state machine, in its term. */
export interface Applied<LogEntry = Entry> {
  readonly type: 'applied';
  readonly term: number;
  readonly entries: readonly LogEntry[];
}

/** All servers except this one. */
export function othersOf({ id, servers }: Server): readonly ProcessId[] {
  return servers.filter((other) => other !== id);
}

/** The term of the entry at an index; 0 if there is none. */
export function termAt(log: Log, index: number): number {
  return log[index - 1]?.term ?? 0;
}

/** Whether a log starts with another one. */
export function startsWith(log: Log, start: Log): boolean {
  return start.every(
    ({ term, command }, at) => log[at]?.term === term && log[at].command === command,
  );
}
