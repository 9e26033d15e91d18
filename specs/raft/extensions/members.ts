import type { ProcessId } from '#faultline';
import { isMajority } from '../../helpers/majority.ts';
import type { FullServer } from './state.ts';

/** The part of a server's context that determines the members of the cluster. */
type Known = Pick<FullServer, 'log' | 'members'>;

/** The number of members at first. A single member elects itself. */
export function membersAtFirst(given: { servers: number; members: number }): number {
  return given.members === 0 ? given.servers : Math.min(given.members, given.servers);
}

/**
 * The members of the cluster according to a server: the latest membership in its log, committed or
 * not. A joint membership consists of two, the old and the new one, and both count.
 *
 * Source: Ongaro 2014, §4.1 and §4.3.
 */
export function membershipsOf({ log, members }: Known): readonly (readonly ProcessId[])[] {
  const latest = log.findLast((entry) => entry.members !== undefined);
  const memberships = [latest?.former, latest?.members ?? members];
  return memberships.filter((membership) => membership !== undefined);
}

/** All members. In a joint membership, those of both. */
export function membersOf(context: Known): readonly ProcessId[] {
  const [first = [], second] = membershipsOf(context);
  return second === undefined ? first : [...new Set([...first, ...second])];
}

/** All members except the server itself. */
export function peersOf(context: FullServer): readonly ProcessId[] {
  return membersOf(context).filter((id) => id !== context.id);
}

/** Whether these servers are a majority of the members, in both memberships if it is joint. */
export function isQuorum(context: Known, ids: readonly ProcessId[]): boolean {
  return membershipsOf(context).every((members) => areMost(members, ids));
}

/** Whether a majority of the members is among these servers. */
export function areMost(members: readonly ProcessId[], ids: readonly ProcessId[]): boolean {
  return isMajority(members.filter((id) => ids.includes(id)).length, members.length);
}

/** The members after adding this server, or removing it if it is a member. */
export function changedBy(context: FullServer, server: ProcessId): readonly ProcessId[] {
  const members = membersOf(context);
  return context.servers.filter((id) => members.includes(id) !== (id === server));
}

/** The index of the latest membership change; 0 if there is none. */
export function latestChange({ log }: Pick<FullServer, 'log'>): number {
  return log.findLastIndex((entry) => entry.members !== undefined) + 1;
}

/**
 * Whether a server knows that the cluster doesn't need it: the latest membership is committed, and
 * doesn't include it.
 */
export function isOutside(context: FullServer): boolean {
  return latestChange(context) <= context.commitIndex && !membersOf(context).includes(context.id);
}

/** Whether the latest membership is committed, and is not a joint one. */
export function isSettled(context: FullServer): boolean {
  return latestChange(context) <= context.commitIndex && membershipsOf(context).length === 1;
}
