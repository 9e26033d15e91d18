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

/** A logical clock, and the rank of the server that set it. */
type Sequencer = Rank;
interface Stored {
  readonly sequencer: Sequencer;
  readonly value: string;
}
type Query = { readonly type: 'query'; readonly request: number };
type AckQuery = { readonly type: 'ackQuery'; readonly request: number } & Stored;
type Store = { readonly type: 'store'; readonly request: number } & Stored;
type AckStore = { readonly type: 'ackStore'; readonly request: number };

/** An operation that a server carries out for a client. */
interface Task {
  readonly request: number;
  readonly requester: ProcessId;
  /** The value to write, or null for a read. */
  readonly write: string | null;
  /** While asking: the stored value of each server that has responded. */
  readonly responses: Readonly<Record<ProcessId, Stored>>;
  /** While storing: the value read, or null for a write. */
  readonly read: string | null;
  /** While storing: the servers that have stored the value, sorted. */
  readonly acks: readonly ProcessId[];
}

/**
 * `AbdActor`: queries a majority for the newest value, stores it at a majority, and then answers
 * the client.
 */
const server = setup({
  types: {
    input: {} as Place,
    context: {} as Place & Stored & { readonly task: Task | null },
    events: {} as Received<Put | Get | Query | AckQuery | Store | AckStore>,
    emitted: {} as Sent<PutOk | GetOk | Query | AckQuery | Store | AckStore>,
  },
  guards: {
    isOfTask: ({ context }, { request }: AckQuery) => context.task?.request === request,
    isNewAck: ({ context: { task } }, { request, from }: Received<AckStore>) =>
      task?.request === request && !task.acks.includes(from),
    isNewer: ({ context }, { sequencer }: Store) => isBelow(context.sequencer, sequencer),
    completesResponses: ({ context: { task, peers } }, { request, from }: Received<AckQuery>) =>
      task?.request === request &&
      new Set([...Object.keys(task.responses), from]).size === majorityOf(peers),
    completesAcks: ({ context: { task, peers } }, { request, from }: Received<AckStore>) =>
      task?.request === request &&
      !task.acks.includes(from) &&
      task.acks.length + 1 === majorityOf(peers),
    isRead: ({ context }) => context.task?.read !== null,
  },
  actions: {
    begin: assign({
      task: ({ context: { self, sequencer, value } }, event: Received<Put | Get>) => ({
        request: event.request,
        requester: event.from,
        write: event.type === 'put' ? event.value : null,
        responses: { [self]: { sequencer, value } },
        read: null,
        acks: [],
      }),
    }),
    query: broadcast(
      ({ context }) => context.peers,
      ({ context }) => ({ type: 'query', request: taskOf(context).request }),
    ),
    answerQuery: reply(({ context: { sequencer, value } }, { request }: Query) => {
      return { type: 'ackQuery', request, sequencer, value };
    }),
    noteResponse: assign({
      task: ({ context }, { from, sequencer, value }: Received<AckQuery>) => {
        const task = taskOf(context);
        return { ...task, responses: { ...task.responses, [from]: { sequencer, value } } };
      },
    }),
    store: broadcast(
      ({ context }) => context.peers,
      ({ context }) => {
        return { type: 'store', request: taskOf(context).request, ...toStore(context) };
      },
    ),
    // The query phase is over, so the responses are no longer needed.
    settle: assign(({ context }) => {
      const { write, ...task } = taskOf(context);
      const stored = toStore(context);
      const read = write === null ? stored.value : null;
      return {
        ...newerOf(context, stored),
        task: { ...task, write: null, responses: {}, read, acks: [context.self] },
      };
    }),
    noteStored: assign((_, { sequencer, value }: Store) => ({ sequencer, value })),
    answerStore: reply((_, { request }: Store) => ({ type: 'ackStore', request })),
    noteAck: assign({
      task: ({ context }, { from }: Received<AckStore>) => {
        const task = taskOf(context);
        return { ...task, acks: [...task.acks, from].sort() };
      },
    }),
    answerPut: send(
      ({ context }) => taskOf(context).requester,
      ({ context }) => ({ type: 'putOk', request: taskOf(context).request }),
    ),
    answerGet: send(
      ({ context }) => taskOf(context).requester,
      ({ context }) => {
        const { request, read } = taskOf(context);
        return { type: 'getOk', request, value: read ?? '' };
      },
    ),
    end: assign({ task: null }),
  },
}).createMachine({
  id: 'server',
  context: ({ input }) => ({ ...input, sequencer: [0, input.rank], value: '', task: null }),
  initial: 'idle',
  on: {
    query: { actions: { type: 'answerQuery', params: ({ event }) => event } },
    store: [
      {
        guard: { type: 'isNewer', params: ({ event }) => event },
        actions: [
          { type: 'answerStore', params: ({ event }) => event },
          { type: 'noteStored', params: ({ event }) => event },
        ],
      },
      { actions: { type: 'answerStore', params: ({ event }) => event } },
    ],
  },
  states: {
    idle: {
      on: {
        put: {
          actions: [{ type: 'begin', params: ({ event }) => event }, 'query'],
          target: 'asking',
        },
        get: {
          actions: [{ type: 'begin', params: ({ event }) => event }, 'query'],
          target: 'asking',
        },
      },
    },
    asking: {
      on: {
        ackQuery: [
          {
            guard: { type: 'completesResponses', params: ({ event }) => event },
            actions: [{ type: 'noteResponse', params: ({ event }) => event }, 'store', 'settle'],
            target: 'storing',
          },
          {
            guard: { type: 'isOfTask', params: ({ event }) => event },
            actions: { type: 'noteResponse', params: ({ event }) => event },
          },
        ],
      },
    },
    storing: {
      on: {
        ackStore: [
          {
            guard: { type: 'completesAcks', params: ({ event }) => event },
            target: 'answering',
          },
          {
            guard: { type: 'isNewAck', params: ({ event }) => event },
            actions: { type: 'noteAck', params: ({ event }) => event },
          },
        ],
      },
    },
    answering: {
      always: [
        { guard: 'isRead', actions: ['answerGet', 'end'], target: 'idle' },
        { actions: ['answerPut', 'end'], target: 'idle' },
      ],
    },
  },
});

/**
 * A register replicated on several servers, after Attiya, Bar-Noy and Dolev.
 *
 * Each message is delivered once, and stays in flight while its receiver ignores it. The calls and
 * answers are part of the state, as in the source.
 */
export const registerAbd = defineProtocol({
  id: 'published-register-abd',
  title: 'A replicated register (Stateright)',
  source: 'Nadal, Stateright, examples/linearizable-register.rs and src/actor/register.rs',
  parameters: {
    servers: integer({ min: 2, max: 3, default: 2 }),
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

function taskOf({ task }: { readonly task: Task | null }): Task {
  if (task === null) throw new Error('There is nothing to carry out.');
  return task;
}

/**
 * The value to store after the query phase: the newest one for a read, or the new one for a write.
 */
function toStore(context: Place & { readonly task: Task | null }): Stored {
  const { responses, write } = taskOf(context);
  const newest = Object.values(responses).reduce(newerOf);
  if (write === null) return newest;
  return { sequencer: [newest.sequencer[0] + 1, context.rank], value: write };
}

function newerOf(one: Stored, other: Stored): Stored {
  const { sequencer, value } = isBelow(one.sequencer, other.sequencer) ? other : one;
  return { sequencer, value };
}
