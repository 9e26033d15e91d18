import type { ProcessId, Received, Sent } from '#faultline';
import { setup } from 'xstate';
import type { Client, Served } from '../../multi-paxos/clients.ts';
import type { RequestVote, Vote } from '../election.ts';
import type { AppendEntries, Appended, ClientRequest } from '../replication.ts';
import { startOf, termAt } from '../state.ts';
import type { Applied, Elected, Entry, Persistent, Server } from '../state.ts';
import type { CheckQuorumState } from './check-quorum.ts';
import type { LeaseState } from './leases.ts';
import type { MembershipRequest } from './membership.ts';
import type { PreVoteMessage, PreVoteObservation } from './pre-vote.ts';
import type { ReadMessage, Reading, ReadState } from './reads.ts';
import type { InstallSnapshot } from './snapshots.ts';
import type { StickinessState } from './stickiness.ts';
import type { TimeoutNow, TransferRequest, TransferState } from './transfer.ts';

/**
 * The context of a server with the fields of all extensions. Every model has these fields, because
 * saved traces contain them.
 */
export interface FullServer
  extends
    Omit<Server, 'log'>,
    Situation,
    FullPersistent,
    ReadState,
    CheckQuorumState,
    StickinessState,
    TransferState,
    LeaseState {}

/** A log entry that can also change the membership. */
export interface FullEntry extends Entry {
  /** For a membership change: the members from this entry on, committed or not. */
  readonly members?: readonly ProcessId[];
  /**
   * For a joint membership: the old members. A majority of them is needed, too, until the next
   * change.
   */
  readonly former?: readonly ProcessId[];
}

/** A log of such entries. */
export type FullLog = readonly FullEntry[];

/** The stable storage of a server with snapshots and delayed writes. */
export interface FullPersistent extends Persistent {
  /**
   * The snapshot and the entries after it. The model keeps all applied entries for the properties:
   * the first `snapshotIndex` entries stand for the snapshot.
   */
  readonly log: FullLog;
  /**
   * The last entry in the snapshot; 0 if there is none. Entries up to this index are no longer in
   * the real log.
   */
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
  /**
   * In a timed model: whether it waits longer for a leader than the first `candidates` servers do.
   */
  readonly isPatient?: boolean;
}

/** The input of a server, with the stable storage that it finds after a restart. */
export type FullInput = Situation & { readonly recovered?: FullPersistent };

/** A follower has no open reads. */
export const noReads = { round: 0, confirmedBy: null };

/**
 * The initial context, also after a restart: that of the core, with the fields of the extensions.
 */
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
  | FullRequestVote
  | Vote
  | FullAppendEntries
  | Appended
  | PreVoteMessage
  | InstallSnapshot
  | ReadMessage
  | TimeoutNow;

/** All messages, all requests from outside the cluster, and the timers of extensions. */
export type FullEvent =
  | Received<FullMessage>
  | ClientRequest
  | MembershipRequest
  | TransferRequest
  | { readonly type: 'takeSnapshot' }
  | { readonly type: 'fsync' }
  | { readonly type: 'readRequest' }
  | { readonly type: 'quorumCheck' }
  | { readonly type: 'leaderSilence' }
  | { readonly type: 'transferTimeout' }
  | { readonly type: 'leaseEnd' };

/** What monitors observe at a server. */
export type Observed = Elected<FullEntry> | Applied<FullEntry> | PreVoteObservation | Reading;

/** All that a server emits. */
export type FullEmitted = Sent<FullMessage> | Observed | Served;

/** The types for the guards and actions of extensions. */
export const fullTypes = setup({
  types: {
    input: {} as FullInput,
    context: {} as FullServer,
    events: {} as FullEvent,
    emitted: {} as FullEmitted,
  },
  // The shortest election timeout. Its timers are started by `raise`, because each heartbeat would
  // restart an `after`.
  delays: { electionMin: 300 },
});

/**
 * The configuration of a chart that only carries the guards and actions of an extension.
 * `server.ts` collects them.
 */
export const withoutStates = {
  context: ({ input }: { readonly input: FullInput }) => fullStartOf(input),
};

/** The command of the empty entry with which a leader can begin its term. */
export const noop = 'no-op';

/** The log of a leader after it has appended a no-op. */
export function logWithNoop({ log, currentTerm }: FullServer): FullLog {
  return [...log, { term: currentTerm, command: noop }];
}

/**
 * Whether the leader has committed an entry of its own term. Otherwise, it may rely on a membership
 * that another leader has changed in the meantime, and doesn't know what is committed.
 *
 * Source: Ongaro, "bug in single-server membership changes", raft-dev, 2015.
 */
export function hasCommittedOwn({ log, commitIndex, currentTerm }: FullServer): boolean {
  return termAt(log, commitIndex) === currentTerm;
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
