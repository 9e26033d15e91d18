import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  weak,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, emit, setup } from 'xstate';
import { hasRestarted, sessionNote } from '../helpers/sessions.ts';
import { looks, sentences } from './lab/looks.ts';
import { monitors } from './monitors.ts';
import { mutations } from './mutations.ts';
import { deposedLeader, leader, server } from './servers.ts';
import type {
  BadVersion,
  Connect,
  Connected,
  Data,
  Noticed,
  Read,
  Refused,
  Sync,
  Synced,
  Write,
  WriteBegan,
  WriteEnded,
  Written,
} from './servers.ts';

/** A reply that contains the last transaction of the server. */
type Answer = Received<Data | Written | BadVersion | Synced>;

interface Connection {
  readonly servers: readonly ProcessId[];
  /** The index of the server it is connected to. */
  readonly index: number;
  /** How many requests it can still send. */
  readonly requests: number;
  /** How often it can still move to another server. This number identifies the connection. */
  readonly moves: number;
}

const serverOf = ({ context: { servers, index } }: { readonly context: Connection }) =>
  servers[index] ?? '';

/** The end of a write, whether it was executed or not. */
const answered = {
  guard: withEvent('isAwaited'),
  target: 'idle',
  actions: [withEvent('storeZxid'), withEvent('observeSeen'), withEvent('observeWriteEnded')],
} as const;

/**
 * A client that is connected to one server at a time. It reads, increments what it has read, syncs,
 * and moves to another server. Each reply contains the last transaction of the server.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §2.3 and §4.4.
 * Left out: concurrent requests of one client.
 */
const client = setup({
  types: {
    input: {} as Connection,
    context: {} as Connection & {
      /** The last transaction it has seen. */
      readonly zxid: number;
      /** The value it has read last, unless it has tried to change it since. */
      readonly known: { readonly version: number; readonly data: number } | null;
    },
    events: {} as
      | { type: 'look' | 'count' | 'catchUp' | 'move' }
      | Received<Data | Written | BadVersion | Synced | Connected | Refused>,
    emitted: {} as Sent<Read | Write | Sync | Connect> | Noticed | WriteBegan | WriteEnded,
    tags: {} as 'waiting',
  },
  guards: {
    hasRequestsLeft: ({ context }) => context.requests > 0,
    mayCount: ({ context }) => context.requests > 0 && context.known !== null,
    mayMove: ({ context }) => context.moves > 0,
    // Messages of a server that the client has left don't arrive.
    isCurrent: ({ context }, { from }: { readonly from: ProcessId }) =>
      from === serverOf({ context }),
    isAwaited: ({ context }, { from, connection }: Received<Written | BadVersion | Synced>) =>
      from === serverOf({ context }) && connection === context.moves,
  },
  actions: {
    countRequest: assign({ requests: ({ context }) => context.requests - 1 }),
    countMove: assign({ moves: ({ context }) => context.moves - 1 }),
    advance: assign({ index: ({ context: { index, servers } }) => (index + 1) % servers.length }),
    read: send(serverOf, { type: 'read' }),
    write: send(serverOf, ({ context: { known, moves } }) => ({
      type: 'write',
      version: known?.version ?? 0,
      data: (known?.data ?? 0) + 1,
      connection: moves,
    })),
    observeWriteBegan: emit(({ context: { known, moves } }) => {
      return { type: 'writeBegan', version: known?.version ?? 0, connection: moves };
    }),
    observeWriteEnded: emit(({ context: { moves } }, { type }: Written | BadVersion) => {
      return { type: 'writeEnded', isDone: type === 'written', connection: moves };
    }),
    clearData: assign({ known: null }),
    sync: send(serverOf, ({ context: { moves } }) => ({ type: 'sync', connection: moves })),
    connect: send(serverOf, ({ context }) => ({ type: 'connect', zxid: context.zxid })),
    storeZxid: assign({ zxid: ({ context }, { zxid }: Answer) => Math.max(context.zxid, zxid) }),
    storeData: assign({ known: (_, { version, first }: Data) => ({ version, data: first }) }),
    observeSeen: emit((_, { zxid }: Answer) => ({ type: 'seen', zxid })),
    observeSyncBegan: emit({ type: 'syncBegan' }),
    observeSyncEnded: emit({ type: 'syncEnded' }),
  },
}).createMachine({
  id: 'client',
  // The guarantees apply to one session, and a restarted client has lost its session.
  context: ({ input }) => ({
    ...input,
    ...(hasRestarted(input) && { requests: 0, moves: 0 }),
    zxid: 0,
    known: null,
  }),
  initial: 'idle',
  // The connection is lost, so it is unknown whether the request was executed.
  on: { move: { guard: 'mayMove', target: '.connecting', actions: ['countMove', 'advance'] } },
  states: {
    idle: {
      on: {
        look: { guard: 'hasRequestsLeft', target: 'reading', actions: ['countRequest', 'read'] },
        count: {
          guard: 'mayCount',
          target: 'writing',
          actions: ['countRequest', 'observeWriteBegan', 'write', 'clearData'],
        },
        catchUp: {
          guard: 'hasRequestsLeft',
          target: 'syncing',
          actions: ['countRequest', 'observeSyncBegan', 'sync'],
        },
      },
    },
    reading: {
      tags: 'waiting',
      on: {
        data: {
          guard: withEvent('isCurrent'),
          target: 'idle',
          actions: [withEvent('storeZxid'), withEvent('storeData'), withEvent('observeSeen')],
        },
      },
    },
    writing: { tags: 'waiting', on: { written: answered, badVersion: answered } },
    syncing: {
      tags: 'waiting',
      on: {
        synced: {
          guard: withEvent('isAwaited'),
          target: 'idle',
          actions: [withEvent('storeZxid'), withEvent('observeSeen'), 'observeSyncEnded'],
        },
      },
    },
    connecting: {
      tags: 'waiting',
      entry: 'connect',
      on: {
        connected: { guard: withEvent('isCurrent'), target: 'idle' },
        refused: {
          guard: withEvent('isCurrent'),
          target: 'connecting',
          reenter: true,
          actions: 'advance',
        },
      },
    },
  },
});

const parameters = {
  servers: integer({ min: 2, max: 3, says: 'how many servers follow the leader' }),
  clients: integer({ min: 1, max: 3, default: 2, says: 'how many clients' }),
  requests: integer({ min: 2, max: 4, says: 'how many requests each client sends' }),
  moves: integer({ min: 0, max: 2, says: 'how often each client connects to another server' }),
  deposed: boolean({ says: 'whether the last server still follows a deposed leader' }),
  histories: boolean({ says: 'whether the linearizability of writes is checked' }),
};

/** The leader, its followers, and the clients, each of which starts at a different server. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { servers, clients, requests, moves, deposed } = given;
  const ids = processIds('server', servers);
  const following = deposed ? ids.slice(0, -1) : ids;
  return {
    leader: role(leader, { input: { servers: following } }),
    deposed: role(deposedLeader, { count: deposed ? 1 : 0, input: { servers: ids.slice(-1) } }),
    server: role(server, {
      count: servers,
      input: ({ id, index }) => {
        return { self: id, leader: index < following.length ? 'leader' : 'deposed1' };
      },
    }),
    client: role(client, {
      count: clients,
      input: ({ index }) => ({ servers: ids, index: index % servers, requests, moves }),
      stimuli: ['look', 'count', 'catchUp', 'move'],
    }),
  };
};

type View = ViewOf<typeof roles>;

const treesOf = (view: View) =>
  [view.process('leader'), ...view.all('server')].map(({ context }) => context);

const violated = 'violated' as const;

/** The servers of ZooKeeper. They can lag behind their leader, but still answer reads. */
export const zookeeperFollowers = defineProtocol({
  id: 'zookeeper-followers',
  title: 'ZooKeeper followers',
  about:
    'ZooKeeper runs on several servers, so that it survives the crash of one of them and can answer many reads: one leader, and servers that follow it. Clients connect to any of them. All writes go to the leader, which orders them and sends each to every server. Reads are answered by the connected server from its own copy. That is fast, but a read can be out of date.',
  source: 'Hunt et al. 2010; Apache ZooKeeper 2022',
  parameters,
  sizes: {
    tiny: { clients: 1, requests: 3, moves: 1 },
    small: { clients: 2, requests: 3 },
    deposed: { clients: 2, requests: 2, deposed: true },
    histories: { clients: 2, requests: 2, histories: true },
    medium: { clients: 2, requests: 2, moves: 1 },
    large: { servers: 3, clients: 2, requests: 2, moves: 1 },
  },
  sizeDescriptions: {
    deposed: 'a server still follows a deposed leader',
    histories: 'writes are checked for linearizability',
  },
  roles,
  // All connections deliver messages in order.
  network: { order: 'fifo' },
  // Servers don't crash, because elections and the recovery of a server are left out.
  faults: { crash: { roles: ['client'], max: 0, diskless: true } },
  faultNote: sessionNote,
  // What an ensemble guarantees although its servers can lag behind, and situations that can occur.
  // Monitors check what clients see.
  properties: ({ invariant, stepInvariant, reachable, leadsTo }) => ({
    // Each client writes the value it has read plus one, so the value counts the writes.
    noLostUpdate: invariant(
      'no write overwrites a value that its client had not read',
      (view) => treesOf(view).every(({ version, first }) => first === version),
      {
        harm: 'an update is lost',
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "ZNodes"',
      },
    ),

    atomicMulti: invariant(
      'no server has only one of the two changes of a multi',
      (view) => treesOf(view).every(({ first, second }) => first === second),
      {
        harm: 'a multi is half applied',
        source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Consistency Guarantees"',
      },
    ),

    inOrder: stepInvariant(
      'a server applies all transactions in order, without gaps',
      (before, after) => {
        const later = treesOf(after);
        return treesOf(before).every(({ zxid }, index) => (later[index]?.zxid ?? 0) - zxid <= 1);
      },
      { harm: 'a server skips a transaction', source: 'Hunt et al. 2010, §4.2' },
    ),

    allAnswered: leadsTo(
      'a client that sends a request, or connects to another server, eventually gets a reply',
      {
        whenever: (view) => view.all('client').some((client) => client.hasTag('waiting')),
        eventually: (view) => view.all('client').every((client) => !client.hasTag('waiting')),
      },
      // A server with a deposed leader would have to find the new one first, which is left out.
      {
        harm: 'a client never gets a reply',
        fairness: [weak('deliver'), weak('resume')],
        asked: ({ deposed }) => !deposed,
      },
    ),

    canFlush: reachable('the reply to a sync is queued behind a transaction', (view) =>
      view
        .inFlight('flushed')
        .some((flushed) => view.inFlight('commit').some(({ to }) => to === flushed.to)),
    ),

    canReadStale: reachable(
      'a client is about to read old data',
      (view) =>
        view
          .all('client')
          .some(
            (client) =>
              client.matches('reading') &&
              view
                .inFlight('data')
                .some(
                  ({ from, to, zxid }) =>
                    to === client.id &&
                    from === serverOf(client) &&
                    zxid < view.process('leader').context.zxid,
                ),
          ),
      { source: 'Hunt et al. 2010, §4.4' },
    ),

    canComeTooLate: reachable(
      "a client's write is refused because it is based on an old read",
      (view) => view.inFlight('badVersion').length > 0,
    ),

    canBeRefused: reachable(
      'a server refuses a client that has seen newer transactions than the server',
      (view) => view.inFlight('refused').length > 0,
      { source: 'Hunt et al. 2010, §4.4' },
    ),
  }),
  monitors,
  expectations: (chosen) => ({
    ...outOfReachIn(chosen),
    // A server that syncs with a deposed leader is not up to date. Only the last server has such a
    // leader.
    ...(chosen.deposed &&
      chosen.clients + chosen.moves >= chosen.servers &&
      (chosen.clients > 1 || chosen.requests > 3) && { freshAfterSync: violated }),
  }),
  promises: [
    { properties: ['singleSystemImage', 'linearizableWrites', 'noLostUpdate', 'atomicMulti'] },
    {
      asLongAs: "the client's server doesn't follow a deposed leader",
      properties: ['freshAfterSync'],
    },
    { asLongAs: "the leader and the client's server stay up", properties: ['allAnswered'] },
  ],
  mutations,
  looks,
  sentences,
});

/** Situations that can't occur because the model is too small. */
function outOfReachIn({ servers, clients, requests, moves, deposed }: ValuesOf<typeof parameters>) {
  // How often a client has to move to reach another server with the current leader.
  const away = deposed && servers === 2 ? 2 : 1;
  // If two clients stay at their servers, the one with the deposed leader can't write.
  const isOneWriter = clients === 1 || (deposed && servers === 2 && clients === 2 && moves === 0);
  return {
    // A single writer sees old data, or waits behind another write, only after it has moved to
    // another server.
    ...(isOneWriter && (requests < 4 || moves < away) && { canComeTooLate: violated }),
    ...(isOneWriter && (requests < 3 || moves < away) && { canFlush: violated }),
    ...(clients === 1 && (requests < 3 || moves === 0) && { canReadStale: violated }),
    ...(moves === 0 && { canBeRefused: violated }),
  };
}
