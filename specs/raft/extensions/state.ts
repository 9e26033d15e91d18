import type { ProcessId, Received, Sent } from '#faultline';
import { setup } from 'xstate';
import type { Client, Served } from '../../multi-paxos/clients.ts';
import type { RequestVote, Vote } from '../election.ts';
import type { AppendEntries, Appended, ClientRequest } from '../replication.ts';
import { startOf } from '../state.ts';
import type { Applied, Elected, Entry, Persistent, Server } from '../state.ts';
import type { LeadershipEvent, LeadershipState, TimeoutNow } from './leadership.ts';
import type { Option, OptionRequest } from './options.ts';

/** The context of a server with the fields of all options. Every model has these fields, because saved traces contain them. */
export interface FullServer
  extends Omit<Server, 'log'>, Situation, FullPersistent, LeadershipState {
  /** For a leader: the number of reads it has received. Otherwise 0. */
  readonly round: number;
  /** For a leader: the servers that have confirmed the current read; `null` if there is no open read. */
  readonly confirmedBy: readonly ProcessId[] | null;
}

/** A log entry that can also change the membership. */
export interface FullEntry extends Entry {
  /** For a membership change: the members from this entry on, committed or not. */
  readonly members?: readonly ProcessId[];
  /** For a joint membership: the old members. A majority of them is needed, too, until the next change. */
  readonly former?: readonly ProcessId[];
}

/** A log of such entries. */
export type FullLog = readonly FullEntry[];

/** The stable storage of a server with snapshots and delayed writes. */
export interface FullPersistent extends Persistent {
  /**
   * The snapshot and the entries after it. The model keeps all applied entries for the properties: the first
   * `snapshotIndex` entries stand for the snapshot.
   */
  readonly log: FullLog;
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
export type FullInput = Situation & { readonly recovered?: FullPersistent };

/** A follower has no open reads. */
export const noReads = { round: 0, confirmedBy: null };

/** The initial context, also after a restart: that of the core, with the fields of the options. */
export function fullStartOf(input: FullInput, core: Server = startOf(input)): FullServer {
  const { recovered, ...given } = input;
  const { currentTerm, votedFor, log: written, commitIndex, ...rest } = core;
  const log = recovered ? written.slice(0, stored(recovered)) : written;
  const snapshotIndex = recovered?.snapshotIndex ?? 0;
  return {
    ...given,
    currentTerm,
    votedFor,
    log,
    snapshotIndex,
    fsyncIndex: given.waits ? log.length : null,
    // After a restart, the state machine contains the snapshot.
    commitIndex: Math.max(commitIndex, snapshotIndex),
    ...rest,
    ...noReads,
  };
}

/** A vote request that can be part of a leadership transfer. */
export interface FullRequestVote extends RequestVote {
  /** Present if the leader has asked for this election. */
  readonly transfer?: true;
}

/** An `appendEntries` whose entry can change the membership. */
export interface FullAppendEntries extends AppendEntries {
  readonly entries: FullLog;
}

/** All messages between servers. */
export type FullMessage =
  FullRequestVote | Vote | FullAppendEntries | Appended | Option | TimeoutNow;

/** All messages, all requests from outside the cluster, and the timers of options. */
export type FullEvent = Received<FullMessage> | ClientRequest | OptionRequest | LeadershipEvent;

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
export type Observed = Elected<FullEntry> | Applied<FullEntry> | Doubted | Stood | Reading;

/** All that a server emits. */
export type FullEmitted = Sent<FullMessage> | Observed | Served;

/** The types for the guards and actions of options. */
export const fullTypes = setup({
  types: {
    input: {} as FullInput,
    context: {} as FullServer,
    events: {} as FullEvent,
    emitted: {} as FullEmitted,
  },
});

/** The command of the empty entry with which a leader can begin its term. */
export const noop = 'no-op';

/** The log of a leader after it has appended a no-op. */
export function logWithNoop({ log, currentTerm }: FullServer): FullLog {
  return [...log, { term: currentTerm, command: noop }];
}

/** The commands of a log; `null` for membership changes. */
export function commandsIn(log: FullLog): readonly (string | null)[] {
  return log.map(({ command, members }) => (members === undefined ? command : null));
}

/** The last index on disk. A snapshot is always on disk. */
export function stored({
  log,
  snapshotIndex,
  fsyncIndex,
}: Pick<FullPersistent, 'log' | 'snapshotIndex' | 'fsyncIndex'>): number {
  return Math.max(fsyncIndex ?? log.length, snapshotIndex);
}

/** The last index that a server can use for something: the whole log, or only the part on disk. */
export function ready(context: FullServer, toDo: keyof Waits): number {
  return context.waits?.[toDo] === true ? stored(context) : context.log.length;
}

/** Whether a value is a log. */
export function isLog(value: unknown): value is FullLog {
  return Array.isArray(value) && value.every((entry) => isEntry(entry));
}

function isEntry(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'term' in value && 'command' in value;
}
