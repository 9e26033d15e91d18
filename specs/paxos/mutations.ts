import type { MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { withVote } from './votes.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in Paxos.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: starting a ballot, a delivery, a crash and a restart are one step each. A
 * broadcast belongs to the step that causes it.
 */
export const mutations = {
  'no-adopt': {
    says: 'a proposer ignores accepted values and proposes its own',
    violates: 'agreement',
    steps: 14,
    charts: { proposer: { actions: { adoptHighest: assign({}) } } },
  },
  'accept-below-promise': {
    says: 'an acceptor accepts a proposal that it promised not to accept',
    violates: 'agreement',
    steps: 14,
    charts: { acceptor: { guards: { keepsPromise: () => true } } },
  },
  'accept-above-promise': {
    says: 'an acceptor accepts proposals only above the promised ballot, not in the promised ballot itself',
    violates: 'termination',
    steps: 6,
    parameters: { proposers: 1, ballots: 1 },
    charts: {
      acceptor: {
        guards: { keepsPromise: ({ context }, { ballot }) => ballot > context.promised },
      },
    },
  },
  'volatile-promise': {
    says: 'an acceptor that restarts remembers what it accepted, but not its promise',
    violates: 'agreement',
    steps: 16,
    parameters: { crashes: 1 },
    charts: {
      acceptor: {
        context: ({ input: { learners, recovered } }) => ({
          learners,
          promised: recovered?.accepted?.ballot ?? 0,
          accepted: recovered?.accepted ?? null,
        }),
      },
    },
  },
  'volatile-accepted': {
    says: 'an acceptor that restarts remembers its promise, but not what it accepted',
    violates: 'agreement',
    steps: 16,
    parameters: { crashes: 1 },
    charts: {
      acceptor: {
        context: ({ input: { learners, recovered } }) => {
          return { learners, promised: recovered?.promised ?? 0, accepted: null };
        },
      },
    },
  },
  'adopt-lowest': {
    says: 'a proposer adopts the accepted value with the lowest ballot instead of the highest',
    violates: 'agreement',
    steps: 20,
    parameters: { ballots: 3 },
    charts: {
      proposer: {
        actions: {
          adoptHighest: assign({
            adopted: ({ context: { adopted } }, { accepted }) =>
              accepted !== null && accepted.ballot < (adopted?.ballot ?? Infinity)
                ? accepted
                : adopted,
          }),
        },
      },
    },
  },
  'ballot-reuse': {
    says: 'a proposer that restarts uses its lowest ballot again',
    violates: 'agreement',
    steps: 21,
    parameters: { crashes: 1 },
    charts: {
      proposer: {
        context: ({ input: { acceptors, value, ballots } }) => {
          return { acceptors, value, ballots, ballot: 0, promised: [], adopted: null };
        },
      },
    },
  },
  'count-across-ballots': {
    says: 'a learner counts all acceptors of a value, even in different ballots',
    violates: 'learnsChosen',
    steps: 14,
    charts: {
      learner: {
        guards: {
          completesMajority: ({ context: { votes, acceptors }, event }) => {
            const cast = Object.values(withVote(votes, event.from, event));
            const voters = cast.filter((all) => all.some(({ value }) => value === event.value));
            return isMajority(voters.length, acceptors.length);
          },
        },
      },
    },
  },
  'minority-promise': {
    says: 'a proposer proposes after a single promise',
    violates: 'agreement',
    steps: 10,
    charts: { proposer: { guards: { hasMajority: ({ context }) => context.promised.length > 0 } } },
  },
  'minority-accept': {
    says: 'a learner learns a value that a single acceptor has accepted',
    violates: 'learnsOnce',
    steps: 14,
    charts: { learner: { guards: { completesMajority: () => true } } },
  },
} as const satisfies MutationsOf<typeof roles>;
