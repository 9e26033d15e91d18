import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices } from './lists.ts';
import {
  maxBallotOf,
  noVotes,
  votesOf,
  withMaxBallot,
  withVote,
  type IncreaseMaxBal,
  type VoteFor,
  type VotingState,
} from './voting.ts';

type Step = IncreaseMaxBal | VoteFor;

/**
 * The acceptors, which vote only for safe values.
 *
 * Source: VoteProof.tla. Its state is that of Voting.tla.
 */
const acceptorsOf = setup({
  types: {
    input: {} as { readonly acceptors: readonly string[] },
    context: {} as VotingState,
    events: {} as Step,
  },
}).createMachine({
  id: 'voting',
  context: ({ input: { acceptors } }) => noVotes(acceptors),
  on: {
    increaseMaxBal: {
      guard: ({ context, event: { acceptor, ballot } }) => ballot > maxBallotOf(context, acceptor),
      actions: assign(({ context, event }) => withMaxBallot(context, event)),
    },
    voteFor: {
      guard: ({ context, event }) => waysToVote(context, event) > 0,
      actions: assign(({ context, event }) => withVote(context, event)),
    },
  },
});

/** Voting as in VoteProof.tla, where several quorums together can show a value to be safe. */
export const voteProof = defineProtocol({
  id: 'vote-proof',
  title: 'Voting (VoteProof.tla)',
  source: 'Lamport, VoteProof.tla',
  parameters: {
    ballotMax: integer({ min: 0, max: 2, default: 2, says: 'the largest ballot; the first is 0' }),
  },
  roles: ({ ballotMax }) => ({
    voting: role(acceptorsOf, {
      input: { acceptors: ['a1', 'a2', 'a3'] },
      stimuli: stepsOf(['a1', 'a2', 'a3'], ballotMax),
    }),
  }),
  properties: ({ invariant, reachable }) => ({
    oneValuePerBallot: invariant(
      'no two acceptors vote for different values in one ballot',
      (view) => {
        const votes = Object.values(view.process('voting').context.votes).flat();
        return votes.every(([ballot, value]) =>
          votes.every(([other, chosen]) => other !== ballot || chosen === value),
        );
      },
      { source: 'VoteProof.tla, VInv3' },
    ),
    canVote: reachable('every acceptor has voted in every ballot', (view) => {
      const { votes } = view.process('voting').context;
      return Object.values(votes).every((cast) => cast.length === view.parameters.ballotMax + 1);
    }),
  }),
});

/**
 * The number of ways in which TLC finds an action enabled in a state. TLC expands the definition of
 * SafeAt as part of the action: it counts every quorum and earlier ballot that show a value safe
 * separately, and also every way in which that ballot is safe.
 */
export function waysToStep(state: VotingState, ballotMax: number): number {
  const ways = stepsOf(Object.keys(state.votes), ballotMax).map((step) => {
    if (step.type === 'voteFor') return waysToVote(state, step);
    return step.ballot > maxBallotOf(state, step.acceptor) ? 1 : 0;
  });
  return ways.reduce<number>((sum, count) => sum + count, 0);
}

function stepsOf(acceptors: readonly string[], ballotMax: number): readonly Step[] {
  return acceptors.flatMap((acceptor) =>
    indices(ballotMax + 1).flatMap((ballot): Step[] => [
      { type: 'increaseMaxBal', acceptor, ballot },
      { type: 'voteFor', acceptor, ballot, value: 'v1' },
      { type: 'voteFor', acceptor, ballot, value: 'v2' },
    ]),
  );
}

/** The number of ways in which VoteFor is enabled. */
function waysToVote(state: VotingState, vote: VoteFor): number {
  const { acceptor, ballot, value } = vote;
  const mayVote =
    maxBallotOf(state, acceptor) <= ballot &&
    Object.keys(state.votes).every((voter) =>
      votesIn(state, voter, ballot).every((cast) => voter !== acceptor && cast === value),
    );
  return mayVote ? waysSafeAt(state, ballot, value) : 0;
}

/** The number of ways in which SafeAt is true. */
function waysSafeAt(state: VotingState, ballot: number, value: string): number {
  const ways = quorumsOf(Object.keys(state.votes))
    .filter((quorum) => quorum.every((acceptor) => maxBallotOf(state, acceptor) >= ballot))
    .flatMap((quorum) =>
      [-1, ...indices(ballot)]
        .filter((last) =>
          indices(ballot).every(
            (later) =>
              later <= last ||
              quorum.every((acceptor) => votesIn(state, acceptor, later).length === 0),
          ),
        )
        .map((last) => {
          if (last === -1) return 1;
          const agree = quorum.every((acceptor) =>
            votesIn(state, acceptor, last).every((cast) => cast === value),
          );
          return agree ? waysSafeAt(state, last, value) : 0;
        }),
    );
  return ways.reduce<number>((sum, count) => sum + count, ballot === 0 ? 1 : 0);
}

/** Each pair of the three acceptors, and all three: `Quorum` of VoteProof.cfg. */
function quorumsOf(acceptors: readonly string[]): readonly (readonly string[])[] {
  return [...acceptors.map((spare) => acceptors.filter((id) => id !== spare)), acceptors];
}

function votesIn(state: VotingState, acceptor: string, ballot: number): readonly string[] {
  return votesOf(state, acceptor)
    .filter(([cast]) => cast === ballot)
    .map(([, value]) => value);
}
