// Single-decree Paxos. After a timeout, a proposer starts over with its next ballot.
// Bug: the proposer builds its quorum from any promises, including delayed ones for an old ballot.
// Fix: the proposer ignores promises for other ballots.
// Source: Lamport, "Paxos Made Simple", 2001, section 2.2. The bug was reported in a Paxos library.
import { boolean, broadcast, defineProtocol, processIds, reply, role } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

/** The last proposal that an acceptor has accepted. Ballot 0 means none. */
type Vote = { voteBallot: number; voteValue: string };
type Request =
  { type: 'prepare'; ballot: number } | { type: 'accept'; ballot: number; value: string };
type Response = ({ type: 'promise'; ballot: number } & Vote) | { type: 'accepted'; ballot: number };
type Input = { fixed: boolean; ballot: number; value: string };

const values = ['A', 'B'];
const acceptors = processIds('acceptor', 3);

const proposer = setup({
  types: {
    input: {} as Input,
    context: {} as Input & { responders: readonly string[]; voteBallotMax: number },
    events: {} as Received<Response>,
    emitted: {} as Sent<Request>,
  },
  guards: {
    isCurrent: ({ context, event }) => event.ballot === context.ballot,
    hasQuorum: ({ context }) => context.responders.length > acceptors.length / 2,
  },
  actions: {
    startPhase: assign({ responders: [], voteBallotMax: 0 }),
    raiseBallot: assign(({ context }) => ({ ballot: context.ballot + values.length })),
    sendPrepare: broadcast(acceptors, ({ context: { ballot } }) => ({ type: 'prepare', ballot })),
    sendAccept: broadcast(acceptors, ({ context: { ballot, value } }) => ({
      type: 'accept',
      ballot,
      value,
    })),
    addResponder: assign(({ context, event }) => ({
      responders: acceptors.filter((id) => id === event.from || context.responders.includes(id)),
    })),
    adoptLaterVote: assign(({ context, event }) =>
      event.type === 'promise' && event.voteBallot > context.voteBallotMax
        ? { voteBallotMax: event.voteBallot, value: event.voteValue }
        : {},
    ),
  },
}).createMachine({
  context: ({ input }) => ({ ...input, responders: [], voteBallotMax: 0 }),
  initial: 'phase1',
  states: {
    phase1: {
      entry: ['startPhase', 'sendPrepare'],
      always: { guard: 'hasQuorum', target: 'phase2' },
      after: { 1000: { target: 'phase1', reenter: true, actions: 'raiseBallot' } },
      on: {
        promise: {
          guard: ({ context, event }) => event.ballot === context.ballot || !context.fixed,
          actions: ['addResponder', 'adoptLaterVote'],
        },
      },
    },
    phase2: {
      entry: ['startPhase', 'sendAccept'],
      always: { guard: 'hasQuorum', target: 'chosen' },
      after: { 1000: { target: 'phase1', actions: 'raiseBallot' } },
      on: { accepted: { guard: 'isCurrent', actions: 'addResponder' } },
    },
    chosen: {},
  },
});

const acceptor = setup({
  types: {
    context: {} as { ballot: number } & Vote,
    events: {} as Received<Request>,
    emitted: {} as Sent<Response>,
  },
  actions: { joinBallot: assign(({ event: { ballot } }) => ({ ballot })) },
}).createMachine({
  context: { ballot: 0, voteBallot: 0, voteValue: '' },
  on: {
    prepare: {
      guard: ({ context, event }) => event.ballot > context.ballot,
      actions: ['joinBallot', reply(({ context }) => ({ type: 'promise', ...context }))],
    },
    accept: {
      guard: ({ context, event }) => event.ballot >= context.ballot,
      actions: [
        'joinBallot',
        assign(({ event }) => ({ voteBallot: event.ballot, voteValue: event.value })),
        reply(({ event: { ballot } }) => ({ type: 'accepted', ballot })),
      ],
    },
  },
});

/** Paxos with ballots that keep growing. It has the bug unless you set `fixed`. */
export const stalePromise = defineProtocol({
  id: 'stale-promise',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    proposer: role(proposer, {
      count: values.length,
      input: ({ index }) => ({ fixed, ballot: index + 1, value: values[index]! }),
    }),
    acceptor: role(acceptor, { count: acceptors.length }),
  }),
  budgets: ({ fixed }) => (fixed ? { proposer: { 1000: 2 } } : undefined),
  properties: ({ invariant }) => ({
    agreement: invariant('at most one value is chosen', (view) => {
      const proposers = view.all('proposer');
      if (!proposers.every((one) => one.matches('chosen'))) return true;
      return proposers.every((one) => one.context.value === proposers[0]!.context.value);
    }),
  }),
});
