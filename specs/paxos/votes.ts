import type { ProcessId } from '#faultline';
import { isMajority } from '../helpers/majority.ts';

/** The number of a proposal, starting with 1. No two proposers use the same one. */
export type Ballot = number;

/** A value with the ballot in which it was proposed. */
export interface Proposal {
  readonly ballot: Ballot;
  readonly value: string;
}

/** For each acceptor, all proposals it has ever accepted, by ascending ballot. */
export type Votes = Readonly<Record<ProcessId, readonly Proposal[]>>;

/** Whether an acceptor has accepted a proposal. */
export function hasAccepted(votes: Votes, acceptor: ProcessId, proposal: Proposal): boolean {
  return votes[acceptor]?.some((other) => isSame(other, proposal)) ?? false;
}

/** Adds a vote. It may already exist. */
export function withVote(votes: Votes, acceptor: ProcessId, { ballot, value }: Proposal): Votes {
  const cast = votes[acceptor]?.filter((other) => !isSame(other, { ballot, value })) ?? [];
  const sorted = [...cast, { ballot, value }].sort(
    (one, other) => one.ballot - other.ballot || (one.value < other.value ? -1 : 1),
  );
  // With the acceptors in one order, equal votes are equal in every way, and a check needn't
  // compare them.
  const all = Object.entries({ ...votes, [acceptor]: sorted });
  return Object.fromEntries(all.sort(([one], [other]) => (one < other ? -1 : 1)));
}

function isSame(one: Proposal, other: Proposal): boolean {
  return one.ballot === other.ballot && one.value === other.value;
}

/** Whether a proposal is chosen: a majority has accepted it in its ballot. */
export function isChosen(
  votes: Votes,
  acceptors: readonly ProcessId[],
  proposal: Proposal,
): boolean {
  const voters = acceptors.filter((acceptor) => hasAccepted(votes, acceptor, proposal));
  return isMajority(voters.length, acceptors.length);
}

/** Whether a value is chosen in any ballot. */
export function isValueChosen(
  votes: Votes,
  acceptors: readonly ProcessId[],
  value: string,
): boolean {
  return Object.values(votes)
    .flat()
    .some((vote) => vote.value === value && isChosen(votes, acceptors, vote));
}
