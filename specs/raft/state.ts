import type { ProcessId } from '#faultline';
import type { Client } from '../multi-paxos/clients.ts';
import type { RequestVote, Vote } from './election.ts';
import type { LeadershipEvent, LeadershipState, TimeoutNow } from './options/leadership.ts';
import type { Option, OptionRequest } from './options/options.ts';
import type { AppendEntries, Appended, ClientRequest } from './replication.ts';

/** A log entry: a command for the state machine, and the term of the leader that appended it. */
export interface Entry {
  readonly term: number;
  readonly command: string;
  /** For a membership change: the members from this entry on, committed or not. */
  readonly members?: readonly ProcessId[];
  /** For a joint membership: the old members. A majority of them is needed, too, until the next change. */
  readonly former?: readonly ProcessId[];
}

/** The command of the empty entry with which a leader can begin its term. */
export const noop = 'no-op';

/** The log. Its first entry has the index 1, as in the paper. */
export type Log = readonly Entry[];

/** What a server writes to stable storage before it replies. */
export interface Persistent {
  readonly currentTerm: number;
  readonly votedFor: ProcessId | null;
  /**
   * The snapshot and the entries after it. The model keeps all applied entries for the properties: the first
   * `snapshotIndex` entries stand for the snapshot.
   */
  readonly log: Log;
  /** The last entry in the snapshot; 0 if there is none. Entries up to this index are no longer in the real log. */
  readonly snapshotIndex: number;
  /** The last index that is on disk; `null` if writes reach the disk immediately. */
  readonly fsyncIndex: number | null;
}

/** What a server does only after its writes have reached the disk. */
export interface Waits {
  /** A follower acknowledges entries only when they are on its disk. */
  readonly toAnswer: boolean;
  /** A leader sends entries only when they are on its disk. */
  readonly toSend: boolean;
  /** A leader counts its own copy of an entry only when it is on its disk. */
  readonly toCount: boolean;
}

/** The constant part of a server's context. */
interface Situation {
  readonly id: ProcessId;
  /** All servers, including itself and those that are not members. */
  readonly servers: readonly ProcessId[];
  /** The members of the cluster at first. */
  readonly members: readonly ProcessId[];
  /** Whether it replies to requests of old terms. The reply is a refusal with the new term. */
  readonly answersStale: boolean;
  /** Whether it requests pre-votes before an election. */
  readonly asksFirst: boolean;
  /** The client that gets a reply when its command is committed; missing if there is none. */
  readonly client?: Client;
  /** What has to wait for the disk; missing if writes reach the disk immediately. */
  readonly waits?: Waits;
  /** In a timed model: whether it waits longer for a leader than the first `candidates` servers do. */
  readonly isPatient?: boolean;
}

/** The input of a server, with the stable storage that it finds after a restart. */
export type ServerInput = Situation & { readonly recovered?: Persistent };

/**
 * The context of a server, with the names of figure 2. There is no `lastApplied`, because entries are applied as soon
 * as they are committed.
 */
export interface Server extends Situation, Persistent, LeadershipState {
  readonly commitIndex: number;
  /**
   * For a candidate: the servers that have granted a vote or a pre-vote, in the order of `servers`. Otherwise empty.
   */
  readonly votesGranted: readonly ProcessId[];
  /** For a leader: the next entry to send to each server, and the index up to which the logs agree. Otherwise empty. */
  readonly nextIndex: Readonly<Record<ProcessId, number>>;
  readonly matchIndex: Readonly<Record<ProcessId, number>>;
  /** For a leader: the number of reads it has received. Otherwise 0. */
  readonly round: number;
  /** For a leader: the servers that have confirmed the current read; `null` if there is no open read. */
  readonly confirmedBy: readonly ProcessId[] | null;
}

/** The part of the context that only candidates and leaders use, as a follower has it. */
export const followerState = {
  votesGranted: [],
  nextIndex: {},
  matchIndex: {},
  round: 0,
  confirmedBy: null,
};

/** The initial context, also after a restart. */
export function startOf({ recovered, ...given }: ServerInput): Server {
  const log = recovered?.log.slice(0, stored(recovered)) ?? [];
  return {
    ...given,
    currentTerm: recovered?.currentTerm ?? 0,
    votedFor: recovered?.votedFor ?? null,
    log,
    snapshotIndex: recovered?.snapshotIndex ?? 0,
    fsyncIndex: given.waits ? log.length : null,
    // After a restart, the state machine contains the snapshot.
    commitIndex: recovered?.snapshotIndex ?? 0,
    ...followerState,
  };
}

/** All messages between servers. */
export type Message = RequestVote | Vote | AppendEntries | Appended | Option | TimeoutNow;

/** All requests from outside the cluster, and the timers of options. */
export type Request = ClientRequest | OptionRequest | LeadershipEvent;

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

/** Observed: a server requests pre-votes, because it has not heard from a leader of this term for a while. */
export interface Doubted {
  readonly type: 'doubted';
  readonly term: number;
}

/** Observed: a server has enough pre-votes, and starts an election in this term. */
export interface Stood {
  readonly type: 'stood';
  readonly term: number;
  /** The members of the cluster; two lists for a joint membership. */
  readonly memberships: readonly (readonly ProcessId[])[];
}

/** Observed: a leader has received a read request, or has answered it with the entries applied up to this index. */
export type Reading =
  | { readonly type: 'asked'; readonly term: number }
  | { readonly type: 'read'; readonly term: number; readonly index: number };

/** What monitors observe at a server. */
export type Observed = Elected | Applied | Doubted | Stood | Reading;

/** The term of the entry at an index; 0 if there is none. */
export function termAt(log: Log, index: number): number {
  return log[index - 1]?.term ?? 0;
}

/** The log of a leader after it has appended a no-op. */
export function logWithNoop({ log, currentTerm }: Server): Log {
  return [...log, { term: currentTerm, command: noop }];
}

/** Whether a log starts with another one. */
export function startsWith(log: Log, start: Log): boolean {
  return start.every(
    ({ term, command }, at) => log[at]?.term === term && log[at].command === command,
  );
}

/** The commands of a log; `null` for membership changes. */
export function commandsIn(log: Log): readonly (string | null)[] {
  return log.map(({ command, members }) => (members === undefined ? command : null));
}

/** The last index on disk. A snapshot is always on disk. */
export function stored({
  log,
  snapshotIndex,
  fsyncIndex,
}: Pick<Persistent, 'log' | 'snapshotIndex' | 'fsyncIndex'>): number {
  return Math.max(fsyncIndex ?? log.length, snapshotIndex);
}

/** The last index that a server can use for something: the whole log, or only the part on disk. */
export function ready(context: Server, toDo: keyof Waits): number {
  return context.waits?.[toDo] === true ? stored(context) : context.log.length;
}

/** Whether a value is a log. */
export function isLog(value: unknown): value is Log {
  return Array.isArray(value) && value.every((entry) => isEntry(entry));
}

function isEntry(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'term' in value && 'command' in value;
}
