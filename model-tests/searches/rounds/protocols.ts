/** Raft's election, without logs. */
import { boolean, defineProtocol, integer, pairwise, processIds, role } from 'faultline';
import { assign, emit, enqueueActions, setup } from 'xstate';

interface Voter {
  readonly peers: readonly string[];
  /** Whether the voter only remembers that it has voted, and not for which candidate. */
  readonly isAnonymous: boolean;
  readonly term: number;
  readonly votedFor: string | null;
  readonly votes: readonly string[];
}

type Input = Pick<Voter, 'peers' | 'isAnonymous'> & { readonly recovered?: Partial<Voter> };
type Message = { readonly type: 'ask' | 'yes'; readonly term: number; readonly from: string };
type Emitted = { readonly type: string; readonly term: number; readonly to?: string };
export type Elected = { readonly type: 'elected'; readonly term: number; readonly from: string };

const voter = setup({
  types: {
    context: {} as Voter,
    events: {} as Message,
    input: {} as Input,
    emitted: {} as Emitted,
  },
  delays: { election: 1000 },
  actions: {
    stand: enqueueActions(({ context: { peers, term }, enqueue }) => {
      enqueue.assign({ term: term + 1, votedFor: 'itself', votes: [] });
      for (const to of peers) enqueue.emit({ type: 'ask', term: term + 1, to });
    }),
    vote: enqueueActions(({ context, event: { term, from }, enqueue }) => {
      enqueue.assign({ term, votedFor: context.isAnonymous ? 'another' : from, votes: [] });
      enqueue.emit({ type: 'yes', term, to: from });
    }),
  },
}).createMachine({
  id: 'voter',
  context: ({ input: { peers, isAnonymous, recovered } }) => ({
    peers,
    isAnonymous,
    term: 0,
    votedFor: null,
    votes: [],
    ...recovered,
  }),
  initial: 'follower',
  on: {
    ask: {
      guard: ({ context: { term, votedFor }, event }) =>
        event.term > term || (event.term === term && votedFor === null),
      target: '.follower',
      actions: 'vote',
    },
  },
  states: {
    follower: { after: { election: { target: 'candidate', actions: 'stand' } } },
    candidate: {
      after: { election: { target: 'candidate', reenter: true, actions: 'stand' } },
      on: {
        yes: {
          guard: ({ context, event }) => event.term === context.term,
          actions: assign({
            votes: ({ context, event }) => [...new Set([...context.votes, event.from])].sort(),
          }),
        },
      },
      always: {
        guard: ({ context: { votes, peers } }) => 2 * votes.length >= peers.length,
        target: 'leader',
        actions: emit(({ context: { term } }) => ({ type: 'elected', term })),
      },
    },
    leader: {},
  },
});

export const oneLeader = pairwise(
  'a term has one leader at most',
  'elected',
  (one: Elected, other) => one.term !== other.term || one.from === other.from,
);

/** Without `fixed`, a voter forgets in a crash its vote. */
export const election = defineProtocol({
  id: 'election',
  parameters: {
    fixed: boolean(),
    anonymous: boolean(),
    voters: integer({ min: 3, max: 5, default: 3 }),
  },
  roles: ({ fixed, anonymous, voters }) => ({
    voter: role(voter, {
      count: voters,
      input: ({ id }) => ({
        peers: processIds('voter', voters).filter((one) => one !== id),
        isAnonymous: anonymous,
      }),
      durable: fixed ? ['term', 'votedFor'] : ['term'],
      symmetric: true,
    }),
  }),
  faults: { crash: { max: 1, restart: true } },
  monitors: { oneLeader },
});
