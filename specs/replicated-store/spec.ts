import {
  choice,
  defineProtocol,
  historyIn,
  integer,
  linearizable,
  monitor,
  observer,
  processIds,
  role,
  send,
  withEvent,
} from '#faultline';
import type { Monitor, ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, emit, setup } from 'xstate';
import { logMonitors } from '../raft/monitors.ts';
import { dataAfter, invoke, noData, refusalOf } from './data.ts';
import type { Answer, Call, Data } from './data.ts';
import { looks, sentences } from './looks.ts';
import { mutations } from './mutations.ts';
import { isConfirmedBefore, serverThatKeeps, type Continued } from './server.ts';
import { executedCount } from './snapshots.ts';

/** Client to server: execute this call. */
export interface Request extends Call {
  readonly type: 'request';
  /** Counts the calls of this client from 1. */
  readonly number: number;
}

/** Leader to client: the call with this number is committed. */
export interface Reply extends Answer {
  readonly type: 'reply';
  readonly number: number;
}

/** Observed: a user calls, and gets the answer. */
type Called = { readonly type: 'called'; readonly call: Call };
type Answered = { readonly type: 'answered'; readonly answer: Answer };

/** Observed: the store doesn't take a call. */
type Refused = { readonly type: 'refused'; readonly reason: string };

/** What a client stores before it sends a request, so that it can repeat it after a crash. */
export interface Stored {
  readonly number: number;
  /** The call without an answer. */
  readonly call: Call | null;
}

/**
 * A client. It sends one call at a time to the server that answered last, and asks the next one if it gets no answer in
 * time: only the leader answers.
 *
 * Source: Ongaro & Ousterhout 2014, §8.
 */
const client = setup({
  types: {
    input: {} as { readonly servers: readonly ProcessId[]; readonly recovered?: Stored },
    context: {} as Stored & { readonly servers: readonly ProcessId[] },
    events: {} as { readonly type: 'call'; readonly call: Call } | Received<Reply>,
    emitted: {} as Sent<Request> | Called | Answered | Refused,
  },
  guards: {
    hasCall: ({ context }) => context.call !== null && refusalOf(context.call) === undefined,
    isRefused: (_, { call }: { readonly call: Call }) => refusalOf(call) !== undefined,
    isExpected: ({ context }, { number }: Reply) => number === context.number,
  },
  actions: {
    storeCall: assign(({ context }, { call }: { readonly call: Call }) => {
      return { number: context.number + 1, call };
    }),
    sendRequest: send(
      ({ context }) => context.servers[0] ?? '',
      ({ context: { number, call } }) => {
        const { key = '', value } = call ?? {};
        return { type: 'request', number, key, ...(value !== undefined && { value }) };
      },
    ),
    // The first server is the one to ask.
    chooseNext: assign({
      servers: ({ context: { servers } }) => [...servers.slice(1), ...servers.slice(0, 1)],
    }),
    clearCall: assign({ call: null }),
    observeCalled: emit((_, { call }: { readonly call: Call }) => ({ type: 'called', call })),
    observeRefused: emit((_, { call }: { readonly call: Call }) => {
      return { type: 'refused', reason: refusalOf(call) ?? '' };
    }),
    observeAnswered: emit((_, { value, version }: Reply) => {
      return { type: 'answered', answer: { value, version } };
    }),
  },
  delays: { patience: 500 },
}).createMachine({
  id: 'client',
  context: ({ input: { servers, recovered } }) => {
    return { servers, number: recovered?.number ?? 0, call: recovered?.call ?? null };
  },
  initial: 'starting',
  states: {
    starting: { always: [{ guard: 'hasCall', target: 'waiting' }, { target: 'idle' }] },
    idle: {
      on: {
        call: [
          { guard: withEvent('isRefused'), actions: withEvent('observeRefused') },
          { target: 'waiting', actions: [withEvent('storeCall'), withEvent('observeCalled')] },
        ],
      },
    },
    waiting: {
      entry: 'sendRequest',
      on: {
        reply: {
          guard: withEvent('isExpected'),
          target: 'idle',
          actions: [withEvent('observeAnswered'), 'clearCall'],
        },
      },
      after: { patience: { target: 'waiting', reenter: true, actions: 'chooseNext' } },
    },
  },
});

const parameters = {
  servers: integer({ min: 1, max: 5, default: 3, says: 'how many servers' }),
  clients: integer({ min: 1, max: 64, says: 'how many clients' }),
  kept: integer({
    min: 1,
    max: 10_000,
    default: 100,
    says: 'how many executed log entries a server keeps',
  }),
  partSize: integer({
    min: 1,
    max: 250_000,
    default: 128_000,
    says: 'how many characters a part of a snapshot has, and the entries in one message',
  }),
  replicates: choice(['in-batches', 'eagerly'], {
    says: 'whether a leader has one message in flight to each follower, or sends after every event',
    legacy: 'eagerly',
  }),
  candidates: integer({ min: 1, max: 5, default: 3, says: 'how many servers start elections' }),
  terms: integer({ min: 1, max: 6, default: 2, says: 'the highest term explored' }),
  calls: integer({ min: 1, max: 3, says: 'how many calls of each client are explored' }),
  crashes: integer({ min: 0, max: 3, says: 'how many crashes in total' }),
};

/** Servers, and clients that write and read a key. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { servers, clients, kept, partSize, replicates } = given;
  const ids = processIds('server', servers);
  const batches = replicates === 'in-batches';
  // With more than one call, old messages make most states. With crashes, dropping them saves nothing.
  const dropsObsolete = batches && clients * given.calls > 1 && given.crashes === 0;
  return {
    server: role(serverThatKeeps(kept, replicates), {
      count: servers,
      ...(dropsObsolete && {
        obsolete: (context, message, state) =>
          message.type === 'vote'
            ? message.term <= context.currentTerm && !state.matches('candidate')
            : message.type === 'appended' && isConfirmedBefore(context, message),
      }),
      input: ({ id }) => {
        return {
          id,
          servers: ids,
          members: ids,
          answersStale: false,
          asksFirst: false,
          ...(batches && { partSize }),
        };
      },
      durable: [
        'currentTerm',
        'votedFor',
        'log',
        'snapshotIndex',
        ...(batches ? (['archive'] as const) : []),
      ],
    }),
    client: role(client, {
      count: clients,
      ...(dropsObsolete && {
        obsolete: ({ number, call }, reply) => reply.number < number || call === null,
      }),
      input: { servers: ids },
      durable: ['number', 'call'],
      stimuli: ({ id }) => [
        { type: 'call', call: { key: 'x', value: id } },
        { type: 'call', call: { key: 'x' } },
      ],
    }),
  };
};

function answersOf(view: ViewOf<typeof roles>, client: string): number {
  const operations = historyIn(view.monitor('linearizable'))[client] ?? [];
  return operations.filter((operation) => 'answer' in operation).length;
}

/** The same text for equal data, whatever the order of its keys. */
function textOf({ keys, last }: Data): string {
  const calls = Object.entries(last).map(([id, { number, answer }]) => [
    id,
    number,
    answer.value,
    answer.version,
  ]);
  const values = Object.entries(keys).map(([key, { value, version }]) => [key, value, version]);
  return JSON.stringify([values.sort(), calls.sort()]);
}

/** Remembers which confirmation of each follower was answered last. */
const answeredConfirmations = observer<{ readonly answered: Readonly<Record<ProcessId, string>> }>(
  { answered: {} },
  {
    continued: ({ answered }, { follower, term, index }: Continued) =>
      answered[follower] !== `${term} ${index}` && {
        answered: { ...answered, [follower]: `${term} ${index}` },
      },
  },
);

/** A key-value store on several servers, replicated by Raft, with clients. */
export const replicatedStore = defineProtocol({
  id: 'replicated-store',
  title: 'Replicated key-value store',
  about:
    'This store keeps its data on three servers, so it survives the loss of any of them. To its clients, it looks like a single server. The servers are those of Raft. They agree on a log of commands, and each one executes the committed part of it. A client sends a command to one server after another until the leader answers.',
  source: 'Ongaro & Ousterhout 2014, §8',
  parameters,
  sizes: {
    tiny: { candidates: 1, terms: 1 },
    small: { candidates: 1, terms: 1, clients: 2 },
    compacting: { candidates: 1, terms: 1, calls: 2, kept: 1 },
    archiving: { candidates: 1, terms: 1, calls: 2, kept: 1, partSize: 200 },
    large: { candidates: 1, terms: 1, clients: 2, crashes: 1 },
  },
  sizeDescriptions: {
    compacting: 'servers keep only one executed entry',
    archiving: 'snapshots are sent in small parts',
  },
  roles,
  network: { order: 'set', delivery: 'keeps' },
  faults: ({ crashes }) => ({ crash: { max: crashes, restart: true } }),
  // The bounds of the exploration. A server that never starts an election ignores requests, so no client sends it any.
  constraint: (view) => {
    const { terms, candidates, calls } = view.parameters;
    const servers = view.all('server');
    const others = servers.slice(candidates).map(({ id }) => id);
    return (
      servers.every(({ context: { currentTerm } }) => currentTerm <= terms) &&
      servers.every(({ context: { votedFor } }) => !others.includes(votedFor ?? '')) &&
      view.all('client').every(({ context: { number } }) => number <= calls) &&
      view.all('client').every(({ context }) => !others.includes(context.servers[0] ?? ''))
    );
  },
  properties: ({ invariant, reachable }) => ({
    agreement: invariant(
      'two servers that have executed the same number of commands have the same data',
      (view) => {
        const results = new Map<number, string>();
        return view.all('server').every(({ context }) => {
          const count = executedCount(context);
          const data = textOf(
            dataAfter(context.log.slice(0, context.commitIndex), context.archive),
          );
          const other = results.get(count) ?? data;
          results.set(count, other);
          return data === other;
        });
      },
      {
        harm: 'servers diverge',
        source: 'Ongaro & Ousterhout 2014, figure 3: State Machine Safety',
      },
    ),
    canAnswer: reachable('every client has got an answer', (view) =>
      view.all('client').every(({ id }) => answersOf(view, id) > 0),
    ),
    canInstall: reachable(
      'a server has received a snapshot',
      (view) =>
        view
          .inFlight('installSnapshot')
          .some(({ to, data }) =>
            view
              .all('server')
              .some(({ id, context }) => id === to && context.log[0]?.command === data[0]?.command),
          ),
      {
        source: 'Ongaro & Ousterhout 2014, §7',
        asked: ({ servers, clients, calls, kept }) => servers > 1 && clients * calls > kept,
      },
    ),
  }),
  monitors: ({ replicates }): Readonly<Record<string, Monitor>> => ({
    linearizable: linearizable<Data['keys'], Call, Answer>(
      'every call takes effect at one moment between the call and its answer',
      { initial: noData.keys, invoke },
      {
        called: ({ from, call }: Received<Called>) => ({ client: from, call }),
        answered: ({ from, answer }: Received<Answered>) => ({ client: from, answer }),
      },
      { harm: 'a client gets an impossible answer', source: 'Herlihy & Wing 1990, §2' },
    ),
    electionSafety: logMonitors.electionSafety,
    ...(replicates === 'in-batches' && {
      noStorm: monitor(
        'a leader answers a confirmation at most once, so exchanges of messages never multiply',
        answeredConfirmations,
        { harm: 'messages multiply', asked: (given) => given.replicates === 'in-batches' },
      ),
    }),
  }),
  mutations,
  looks,
  sentences,
});
