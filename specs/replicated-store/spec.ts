import {
  choice,
  defineProtocol,
  integer,
  linearizable,
  monitor,
  observer,
  processIds,
  role,
} from '#faultline';
import type { Monitor, ProcessId, Received } from '#faultline';
import type { ValuesOf, ViewOf } from '#faultline';
import { logMonitors } from '../consensus/log-monitors.ts';
import {
  canForget,
  isWithinLossBounds,
  nonces,
  operationsOf,
  takenNonces,
} from './options/amnesia.ts';
import { storeClient, type Answered, type Called } from './client.ts';
import { dataAfter, invoke, noData } from './data.ts';
import type { Answer, Call, Data } from './data.ts';
import { joinedKeys } from './options/joining.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { isConfirmedBefore, serverThatKeeps, type Continued, type Rewound } from './server.ts';
import { executedCount } from './options/snapshots.ts';

export type { Reply, Request, Stored } from './client.ts';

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
  entries: integer({ min: 0, max: 9, says: 'the longest log explored, or 0 for any length' }),
  crashes: integer({ min: 0, max: 3, says: 'how many crashes in total' }),
  amnesias: integer({ min: 0, max: 2, says: 'how many restarts lose the log' }),
  forgets: choice(['any', 'server', 'client'], { says: 'which role crashes and loses its log' }),
  late: integer({ min: 0, max: 5, says: 'with amnesias: how many servers may join at any time' }),
};

/** Servers, and clients that write and read a key. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { servers, clients, kept, partSize, replicates } = given;
  const ids = processIds('server', servers);
  const batches = replicates === 'in-batches';
  // With more than one call, old messages make most states. With crashes, dropping them saves
  // nothing.
  const dropsObsolete =
    batches && clients * given.calls > 1 && given.crashes === 0 && given.amnesias === 0;
  const serversForget = canForget(given, 'server');
  const clientsForget = canForget(given, 'client');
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
          ...(serversForget && { awaitsNonce: true }),
        };
      },
      durable: [
        'currentTerm',
        'votedFor',
        'log',
        'snapshotIndex',
        ...(batches ? (['archive'] as const) : []),
        ...joinedKeys,
      ],
      stimuli: serversForget ? nonces(given.amnesias + 1) : [],
    }),
    client: role(storeClient, {
      count: clients,
      ...(dropsObsolete && {
        obsolete: ({ number, call }, reply) => reply.number < number || call === null,
      }),
      input: { servers: ids, ...(clientsForget && { awaitsNonce: true }) },
      durable: ['number', 'call', 'session', 'queue'],
      stimuli: ({ id }) => [
        { type: 'call', call: { key: 'x', value: id } },
        { type: 'call', call: { key: 'x' } },
        ...(clientsForget ? nonces(given.crashes + 1) : []),
      ],
    }),
  };
};

function answersOf(view: ViewOf<typeof roles>, client: ProcessId): readonly Answer[] {
  return operationsOf(view, client).flatMap(({ answer }) => answer ?? []);
}

/** The same text for equal data, whatever the order of its keys. */
function textOf({ keys, last }: Data): string {
  const calls = Object.entries(last).map(([id, { number, session, answer }]) => [
    id,
    number,
    session,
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
    rewound: ({ answered }, { follower }: Rewound) => {
      return { answered: { ...answered, [follower]: '' } };
    },
  },
);

/** A key-value store on several servers, replicated by Raft, with clients. */
export const replicatedStore = defineProtocol({
  id: 'replicated-store',
  title: 'Replicated key-value store',
  about:
    'This store keeps its data on three servers, so it survives the loss of any one of them. To its clients, it looks like a single server. The servers are those of Raft. They agree on a log of commands, and each one executes the committed part of it. A client sends a command to one server after another until the leader answers.',
  source: 'Ongaro & Ousterhout 2014, §8',
  parameters,
  sizes: {
    tiny: { candidates: 1, terms: 1 },
    small: { candidates: 1, terms: 1, clients: 2 },
    compacting: { candidates: 1, terms: 1, calls: 2, kept: 1 },
    archiving: { candidates: 1, terms: 1, calls: 2, kept: 1, partSize: 200 },
    amnesic: { candidates: 1, terms: 1, crashes: 1, amnesias: 1, forgets: 'server' },
    sessions: { servers: 1, terms: 1, calls: 2, crashes: 2, amnesias: 1, forgets: 'client' },
    large: { candidates: 1, terms: 1, clients: 2, crashes: 1 },
    deposing: { servers: 2, candidates: 2, terms: 2, clients: 2 },
  },
  sizeDescriptions: {
    compacting: 'servers keep only one executed entry',
    archiving: 'snapshots are sent in small parts',
    amnesic: 'the servers found a cluster, and one loses its log',
    sessions: 'a client restarts, once without its log',
    deposing: 'a second leader replaces the first',
  },
  roles,
  network: { order: 'set', delivery: 'keeps' },
  faults: ({ crashes, amnesias, forgets }) => ({
    crash: {
      max: crashes,
      restart: true,
      ...(amnesias > 0 && { amnesia: amnesias }),
      ...(forgets !== 'any' && { roles: [forgets] }),
    },
  }),
  // The bounds of the exploration. A server that never starts an election ignores requests, so no
  // client sends it any.
  constraint: (view) => {
    const { terms, candidates, calls, entries, amnesias } = view.parameters;
    const servers = view.all('server');
    const others = servers.slice(candidates).map(({ id }) => id);
    return (
      servers.every(({ context: { currentTerm } }) => currentTerm <= terms) &&
      (entries === 0 || servers.every(({ context: { log } }) => log.length <= entries)) &&
      servers.every(({ context: { votedFor } }) => !others.includes(votedFor ?? '')) &&
      view.all('client').every(({ context: { number } }) => number <= calls) &&
      view.all('client').every(({ context }) => !others.includes(context.servers[0] ?? '')) &&
      (amnesias === 0 || isWithinLossBounds(view))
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
    noLostWrite: invariant(
      'a leader of the latest term has every write that a client has seen',
      (view) => {
        const servers = view.all('server');
        const term = Math.max(...servers.map(({ context }) => context.currentTerm));
        const answers = view.all('client').flatMap(({ id }) => answersOf(view, id));
        return servers
          .filter((server) => server.matches('leader') && server.context.currentTerm === term)
          .map(({ context }) => dataAfter(context.log, context.archive).keys.x?.version ?? 0)
          .every((stored) => answers.every(({ version }) => version <= stored));
      },
      {
        harm: 'a confirmed write is lost',
        source: 'Ongaro & Ousterhout 2014, figure 3: Leader Completeness',
        asked: ({ amnesias }) => amnesias > 0,
      },
    ),
    canRejoin: reachable(
      'a server that has lost its log has the entries again, and votes',
      (view) =>
        view.all('server').some(({ context: { votedFor, catchUpTo, log } }) => {
          return votedFor === 'unknown' && catchUpTo === null && log.length > 0;
        }),
      {
        needs: ['restart', 'amnesia'],
        asked: (given) => given.servers > 1 && given.crashes > 0 && canForget(given, 'server'),
      },
    ),
    canAnswer: reachable('every client has got an answer', (view) =>
      view.all('client').every(({ id }) => answersOf(view, id).length > 0),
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
  monitors: ({ replicates, amnesias }): Readonly<Record<string, Monitor>> => ({
    linearizable: linearizable<Data['keys'], Call, Answer>(
      'every call takes effect at one moment between the call and its answer',
      { initial: noData.keys, invoke },
      {
        called: ({ from, call }: Received<Called>) => ({ client: from, call }),
        answered: ({ from, answer }: Received<Answered>) => ({ client: from, answer }),
        completed: ({ from, answer }: Received<Answered>) => ({ client: from, answer }),
      },
      { harm: 'a client gets an impossible answer', source: 'Herlihy & Wing 1990, §2' },
    ),
    electionSafety: logMonitors.electionSafety,
    ...(amnesias > 0 && { nonces: monitor('the constraint: no nonce is repeated', takenNonces) }),
    ...(replicates === 'in-batches' && {
      noStorm: monitor(
        'a leader answers a confirmation at most once, so exchanges of messages never multiply',
        answeredConfirmations,
        { harm: 'messages multiply', asked: (given) => given.replicates === 'in-batches' },
      ),
    }),
  }),
  faultNote: ({ amnesias }, { faults }) =>
    amnesias === 0 && (faults.crash?.amnesia ?? 0) !== 0
      ? 'This model leaves out how the store recovers a lost log: use --amnesias 1 instead of --amnesia.'
      : undefined,
  promises: [
    {
      asLongAs:
        'a server loses its log only while there are others, and all of them have their logs or have caught up',
      properties: ['linearizable', 'noLostWrite', 'agreement', 'electionSafety'],
    },
  ],
  mutations,
  looks,
  sentences,
});
