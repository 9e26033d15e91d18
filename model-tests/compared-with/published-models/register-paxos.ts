import {
  broadcast,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  send,
  type ProcessId,
  type Received,
  type Sent,
} from '#faultline';
import { assign, setup } from 'xstate';
import {
  clientRole,
  isBelow,
  isLinearizable,
  majorityOf,
  placeIn,
  type Get,
  type GetOk,
  type Place,
  type Put,
  type PutOk,
  type Rank,
} from './register-clients.ts';

/** A round, and the rank of the server that owns the ballot. */
type Ballot = Rank;
interface Proposal {
  readonly request: number;
  readonly requester: ProcessId;
  readonly value: string;
}
interface Vote {
  readonly ballot: Ballot;
  readonly proposal: Proposal;
}
type Prepare = { readonly type: 'prepare'; readonly ballot: Ballot };
type Prepared = {
  readonly type: 'prepared';
  readonly ballot: Ballot;
  readonly lastAccepted: Vote | null;
};
type Accept = { readonly type: 'accept' } & Vote;
type Accepted = { readonly type: 'accepted'; readonly ballot: Ballot };
type Decided = { readonly type: 'decided' } & Vote;

interface Memory {
  readonly ballot: Ballot;
  readonly proposal: Proposal | null;
  /** By server that has answered the prepare request, its last accepted vote. */
  readonly prepares: Readonly<Record<ProcessId, Vote | null>>;
  /** A set, kept sorted. */
  readonly accepts: readonly ProcessId[];
  readonly accepted: Vote | null;
}

/** `PaxosActor`: proposes the value of a client, accepts proposals, and learns the decision. */
const server = setup({
  types: {
    input: {} as Place,
    context: {} as Place & Memory,
    events: {} as Received<Put | Get | Prepare | Prepared | Accept | Accepted | Decided>,
    emitted: {} as Sent<PutOk | GetOk | Prepare | Prepared | Accept | Accepted | Decided>,
  },
  guards: {
    isFree: ({ context }) => context.proposal === null,
    isHigher: ({ context }, { ballot }: Prepare) => isBelow(context.ballot, ballot),
    isAsHigh: ({ context }, { ballot }: Accept) => !isBelow(ballot, context.ballot),
    isOwn: ({ context }, { ballot }: Prepared | Accepted) => isSame(ballot, context.ballot),
    // True only for the answer that completes the majority, not for later ones.
    makesMajority: ({ context }, answer: Received<Prepared | Accepted>) => {
      const before = answer.type === 'prepared' ? Object.keys(context.prepares) : context.accepts;
      const after = new Set([...before, answer.from]).size;
      return isSame(answer.ballot, context.ballot) && after === majorityOf(context.peers);
    },
  },
  actions: {
    propose: assign(
      ({ context: { ballot, rank, self, accepted }, event }, { request, value }: Put) => ({
        proposal: { request, requester: event.from, value },
        ballot: [ballot[0] + 1, rank],
        prepares: { [self]: accepted },
        accepts: [],
      }),
    ),
    prepare: broadcast(
      ({ context }) => context.peers,
      ({ context }) => ({ type: 'prepare', ballot: context.ballot }),
    ),
    noteBallot: assign({ ballot: (_, { ballot }: Prepare) => ballot }),
    prepared: reply(({ context: { ballot, accepted } }) => {
      return { type: 'prepared', ballot, lastAccepted: accepted };
    }),
    notePrepared: assign({
      prepares: ({ context }, { from, lastAccepted }: Received<Prepared>) => ({
        ...context.prepares,
        [from]: lastAccepted,
      }),
    }),
    choose: assign(({ context: { prepares, proposal, ballot, accepts, self } }) => {
      const last = Object.values(prepares).reduce(laterOf, null);
      const chosen = last?.proposal ?? proposal;
      return {
        proposal: chosen,
        accepted: chosen && { ballot, proposal: chosen },
        accepts: sortedSet([...accepts, self]),
      };
    }),
    accept: broadcast(
      ({ context }) => context.peers,
      ({ context }) => ({ type: 'accept', ...acceptedOf(context) }),
    ),
    noteAccept: assign((_, { ballot, proposal }: Accept | Decided) => ({
      ballot,
      accepted: { ballot, proposal },
    })),
    answerAccepted: reply((_, { ballot }: Accept) => ({ type: 'accepted', ballot })),
    noteAccepted: assign({
      accepts: ({ context }, { from }: Received<Accepted>) => sortedSet([...context.accepts, from]),
    }),
    decide: broadcast(
      ({ context }) => context.peers,
      ({ context }) => ({ type: 'decided', ...acceptedOf(context) }),
    ),
    answerPut: send(
      ({ context }) => acceptedOf(context).proposal.requester,
      ({ context }) => ({ type: 'putOk', request: acceptedOf(context).proposal.request }),
    ),
    answerGet: reply(({ context }, { request }: Get) => {
      return { type: 'getOk', request, value: acceptedOf(context).proposal.value };
    }),
  },
}).createMachine({
  id: 'server',
  context: ({ input }) => ({
    ...input,
    ballot: [0, 0],
    proposal: null,
    prepares: {},
    accepts: [],
    accepted: null,
  }),
  initial: 'undecided',
  states: {
    undecided: {
      on: {
        put: {
          guard: 'isFree',
          actions: [{ type: 'propose', params: ({ event }) => event }, 'prepare'],
        },
        prepare: {
          guard: { type: 'isHigher', params: ({ event }) => event },
          actions: [{ type: 'noteBallot', params: ({ event }) => event }, 'prepared'],
        },
        prepared: [
          {
            guard: { type: 'makesMajority', params: ({ event }) => event },
            actions: [{ type: 'notePrepared', params: ({ event }) => event }, 'choose', 'accept'],
          },
          {
            guard: { type: 'isOwn', params: ({ event }) => event },
            actions: { type: 'notePrepared', params: ({ event }) => event },
          },
        ],
        accept: {
          guard: { type: 'isAsHigh', params: ({ event }) => event },
          actions: [
            { type: 'noteAccept', params: ({ event }) => event },
            { type: 'answerAccepted', params: ({ event }) => event },
          ],
        },
        accepted: [
          {
            guard: { type: 'makesMajority', params: ({ event }) => event },
            actions: [
              { type: 'noteAccepted', params: ({ event }) => event },
              'decide',
              'answerPut',
            ],
            target: 'decided',
          },
          {
            guard: { type: 'isOwn', params: ({ event }) => event },
            actions: { type: 'noteAccepted', params: ({ event }) => event },
          },
        ],
        decided: {
          actions: { type: 'noteAccept', params: ({ event }) => event },
          target: 'decided',
        },
      },
    },
    decided: {
      on: { get: { actions: { type: 'answerGet', params: ({ event }) => event } } },
    },
  },
});

/**
 * A register that is written once, by single-decree Paxos.
 *
 * Each message is delivered once, and stays in flight while its receiver ignores it. The calls and
 * answers are part of the state, as in the source.
 */
export const registerPaxos = defineProtocol({
  id: 'published-register-paxos',
  title: 'A register by Paxos (Stateright)',
  source: 'Nadal, Stateright, examples/paxos.rs and src/actor/register.rs',
  parameters: {
    servers: integer({ min: 2, max: 3, default: 3 }),
    clients: integer({ min: 1, max: 2, default: 2 }),
  },
  roles: ({ servers, clients }) => {
    const ids = processIds('server', servers);
    return {
      server: role(server, {
        count: servers,
        input: placeIn(ids),
      }),
      client: clientRole(clients, ids),
    };
  },
  network: { order: 'unordered', ignored: 'deferred' },
  properties: ({ reachable }) => ({
    valueChosen: reachable('a client reads a value that was written', (view) =>
      view.inFlight('getOk').some(({ value }) => value !== ''),
    ),
  }),
  monitors: { linearizable: isLinearizable },
});

function isSame(one: Ballot, other: Ballot): boolean {
  return one[0] === other[0] && one[1] === other[1];
}

function laterOf(one: Vote | null, other: Vote | null): Vote | null {
  return one === null || (other !== null && isBelow(one.ballot, other.ballot)) ? other : one;
}

function acceptedOf({ accepted }: Memory): Vote {
  if (accepted === null) throw new Error('Nothing is accepted.');
  return accepted;
}

function sortedSet(ids: readonly ProcessId[]): readonly ProcessId[] {
  return [...new Set(ids)].sort();
}
