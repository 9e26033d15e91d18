import type { ProcessId } from '#faultline';
import type { InstallSnapshot } from '../../raft/extensions/snapshots.ts';
import { termAt } from '../../raft/state.ts';
import type { FullLog, FullServer } from '../../raft/extensions/state.ts';
import { partsOf, withParts, type Part } from './archive.ts';
import { noData, recentData, replacedBy, snapshotOf } from '../data.ts';

// The chart of the store has the type of Raft's, and one more durable key.
declare module '../../raft/extensions/state.ts' {
  interface FullPersistent {
    /** Only in the replicated store: the data that the snapshot has no room for. */
    readonly archive?: readonly Part[];
  }
}

/**
 * The context of a server. One that replicates `eagerly` has only that of Raft, and all its data in
 * its snapshot.
 */
export interface Store extends FullServer {
  /** The maximum size of a part, and of the entries in one message, in characters. */
  readonly partSize?: number;
  /**
   * For a follower: the parts that the leader of a term has sent, until its snapshot is installed.
   */
  readonly received?: { readonly term: number; readonly parts: readonly Part[] } | null;
}

/**
 * Leader to follower: a snapshot, which is complete with the parts up to the position `archived`.
 */
export interface Snapshot extends InstallSnapshot {
  readonly archived?: number;
}

/** Follower to leader: send the first part after this position. */
export interface RequestPart {
  readonly type: 'requestPart';
  readonly term: number;
  readonly after: number;
}

/** Leader to follower: the part that it has asked for. */
export interface SendPart {
  readonly type: 'part';
  readonly term: number;
  readonly after: number;
  readonly part: Part;
}

/** How many entries a server has discarded before the first one of its log. */
export function discardedBy({ log }: Pick<FullServer, 'log'>): number {
  return replacedBy(log) - 1;
}

/** How many entries a server has executed since the store began. */
export function executedCount(context: FullServer): number {
  return context.commitIndex === 0 ? 0 : discardedBy(context) + context.commitIndex;
}

/**
 * Whether a server has executed more entries than it keeps, or has started with a snapshot that no
 * message can carry.
 */
export function shouldCompact(context: Store, kept: number): boolean {
  const { log, commitIndex, snapshotIndex, partSize = Infinity } = context;
  const size = snapshotIndex === 0 ? 0 : (log[0]?.command.length ?? 0);
  return commitIndex > kept || size > partSize + emptySnapshotSizeMax;
}

const emptySnapshotSizeMax = 100;

/** A snapshot is rewritten again and again, so it stays this many times smaller than a part. */
const snapshotsPerPart = 16;

/**
 * A server after it has replaced the entries it has executed by a snapshot. Data that is too large
 * for one goes to the archive.
 *
 * Source: Ongaro & Ousterhout 2014, §7.
 *
 * @param resultOf - The result of these entries.
 */
export function compacted(context: Store, resultOf = recentData): Partial<Store> {
  const { log, commitIndex, nextIndex, matchIndex, archive, partSize = Infinity } = context;
  const count = executedCount(context);
  const data = resultOf(log.slice(0, commitIndex), archive);
  const isLarge =
    archive !== undefined && JSON.stringify(data).length > partSize / snapshotsPerPart;
  const snapshot = snapshotOf(termAt(log, commitIndex), count, isLarge ? noData : data);
  return {
    ...startingWith([snapshot], log.slice(commitIndex)),
    ...(isLarge && { archive: withParts(archive, partsOf(data, count, partSize), partSize) }),
    nextIndex: lowered(nextIndex, commitIndex - 1),
    matchIndex: lowered(matchIndex, commitIndex - 1),
  };
}

/**
 * The parts that a follower has got from the current leader, and whose entries it hasn't executed
 * itself.
 */
function newParts(context: Store): readonly Part[] {
  const { received, currentTerm } = context;
  const count = executedCount(context);
  return received?.term === currentTerm ? received.parts.filter((one) => one.position > count) : [];
}

/** The position up to which a follower needs no part. */
export function positionOf(context: Store): number {
  return newParts(context).at(-1)?.position ?? executedCount(context);
}

/** Whether a follower has to get more parts before it can install a snapshot. */
export function lacksParts(context: Store, { lastIncludedIndex, archived = 0 }: Snapshot): boolean {
  return lastIncludedIndex > context.commitIndex && archived > positionOf(context);
}

/** A follower after it has got the next part. */
export function withReceived(context: Store, { part }: SendPart): Partial<Store> {
  return { received: { term: context.currentTerm, parts: [...newParts(context), part] } };
}

/**
 * A follower after it has installed a snapshot. Its own data stays below the new parts.
 *
 * Source: Ongaro & Ousterhout 2014, figure 13.
 */
export function installed(context: Store, snapshot: Snapshot): Partial<Store> {
  const { log, commitIndex, archive, partSize = Infinity } = context;
  const { lastIncludedIndex: index, lastIncludedTerm, data, archived } = snapshot;
  if (index <= commitIndex) return {};
  const start = startingWith(data, termAt(log, index) === lastIncludedTerm ? log.slice(index) : []);
  if (archive === undefined) return start;
  if (archived === undefined) return { ...start, archive: [], received: null };
  const own = partsOf(
    recentData(log.slice(0, commitIndex), archive),
    executedCount(context),
    partSize,
  );
  const added = [...own, ...newParts(context)];
  return { ...start, archive: withParts(archive, added, partSize), received: null };
}

function startingWith(snapshot: FullLog, rest: FullLog) {
  return { log: [...snapshot, ...rest], snapshotIndex: 1, commitIndex: 1 };
}

function lowered(
  indexes: Readonly<Record<ProcessId, number>>,
  by: number,
): Readonly<Record<ProcessId, number>> {
  return Object.fromEntries(Object.entries(indexes).map(([id, index]) => [id, index - by]));
}
