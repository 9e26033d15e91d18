import { alterChart, broadcast, reply, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { assign, emit, setup } from 'xstate';

/**
 * The data of a server: two nodes that are always written together in one `multi`, and their
 * version.
 */
export interface Tree {
  /** The ID of the last transaction. */
  readonly zxid: number;
  /** How often the nodes were set. */
  readonly version: number;
  readonly first: number;
  readonly second: number;
}

/** The connection of a client that a request and its reply belong to. */
export interface OnConnection {
  readonly connection: number;
}

/**
 * Client to server: read both nodes. The server answers from its own copy, which may be outdated.
 */
export type Read = { readonly type: 'read' };
/** Client to server: set both nodes if they still have this version (`multi` with a version). */
export type Write = OnConnection & {
  readonly type: 'write';
  readonly version: number;
  readonly data: number;
};
/** Client to server: reply when you have received all earlier writes (`sync`). */
export type Sync = OnConnection & { readonly type: 'sync' };
/** Client to server: connect me. I have seen this transaction. */
export type Connect = { readonly type: 'connect'; readonly zxid: number };

/** Server to client: the data. */
export type Data = { readonly type: 'data' } & Tree;
/** The nodes were set. */
export type Written = OnConnection & { readonly type: 'written'; readonly zxid: number };
/** The nodes have another version, so nothing was changed. */
export type BadVersion = OnConnection & { readonly type: 'badVersion'; readonly zxid: number };
/** All earlier writes have arrived. */
export type Synced = OnConnection & { readonly type: 'synced'; readonly zxid: number };
/** The client is connected. */
export type Connected = { readonly type: 'connected' };
/** The client has seen newer transactions than the server, so it has to try another one. */
export type Refused = { readonly type: 'refused' };

/** Server to leader: the write of a client. */
type Propose = { readonly type: 'propose'; readonly client: ProcessId } & Omit<Write, 'type'>;
/** Leader to all servers: the next transaction, and which server has to reply to which client. */
type Commit = OnConnection & {
  readonly type: 'commit';
  readonly server: ProcessId;
  readonly client: ProcessId;
} & Tree;
/** Leader to server: the write of the client had the wrong version. */
type Reject = OnConnection & { readonly type: 'reject'; readonly client: ProcessId };
/** Server to leader: have you sent me everything? */
type Flush = OnConnection & { readonly type: 'flush'; readonly client: ProcessId };
/** Leader to server: yes. */
type Flushed = OnConnection & { readonly type: 'flushed'; readonly client: ProcessId };

/** Observed: a transaction is executed. */
export type Committed = { readonly type: 'committed'; readonly zxid: number };
/** Observed: a client requests a write for this version. */
export type WriteBegan = OnConnection & { readonly type: 'writeBegan'; readonly version: number };
/** Observed: a client is told whether its write was executed. */
export type WriteEnded = OnConnection & { readonly type: 'writeEnded'; readonly isDone: boolean };
/**
 * Observed: a client requests a `sync`, gets its reply, or gets any reply with the last transaction
 * of a server.
 */
export type Noticed =
  { readonly type: 'syncBegan' | 'syncEnded' } | { readonly type: 'seen'; readonly zxid: number };

/** The initial data of all servers. */
const empty: Tree = { zxid: 0, version: 0, first: 0, second: 0 };

/**
 * The leader. It puts all writes in order, and sends them to all servers.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §4.1 to §4.4; Apache ZooKeeper 2022, "Programmer's
 * Guide".
 * Left out: the atomic broadcast between servers, and crashes of the leader. A transaction is a
 * single step.
 */
export const leader = setup({
  types: {
    input: {} as { readonly servers: readonly ProcessId[] },
    context: {} as Tree & { readonly servers: readonly ProcessId[] },
    events: {} as Received<Propose | Flush>,
    emitted: {} as Sent<Commit | Reject | Flushed> | Committed,
  },
  guards: {
    hasExpectedVersion: ({ context }, { version }: Propose) => version === context.version,
  },
  actions: {
    set: assign(({ context }, { data }: Propose) => {
      return { zxid: context.zxid + 1, version: context.version + 1, first: data, second: data };
    }),
    observe: emit(({ context }) => ({ type: 'committed', zxid: context.zxid })),
    sendToAll: broadcast(
      ({ context }) => context.servers,
      (
        { context: { zxid, version, first, second } },
        { from, client, connection }: Received<Propose>,
      ) => {
        return { type: 'commit', server: from, client, connection, zxid, version, first, second };
      },
    ),
    reject: reply((_, { client, connection }: Propose) => ({ type: 'reject', client, connection })),
    answerFlush: reply((_, { client, connection }: Flush) => {
      return { type: 'flushed', client, connection };
    }),
  },
}).createMachine({
  id: 'leader',
  context: ({ input }) => ({ ...input, ...empty }),
  initial: 'leading',
  states: {
    leading: {
      on: {
        propose: [
          {
            guard: withEvent('hasExpectedVersion'),
            actions: [withEvent('set'), 'observe', withEvent('sendToAll')],
          },
          { actions: withEvent('reject') },
        ],
        flush: { actions: withEvent('answerFlush') },
      },
    },
  },
});

/**
 * A deposed leader that doesn't know it. It can't get a majority for a write. But it answers a
 * `sync` without asking other servers.
 *
 * Source: Apache ZooKeeper 2022, issue ZOOKEEPER-1675, "Make sync a quorum operation".
 */
export const deposedLeader = alterChart(leader, {
  states: { leading: { on: { propose: undefined } } },
});

/**
 * A server that follows the leader. It answers reads from its own copy, and forwards writes to the
 * leader.
 *
 * Source: Hunt, Konar, Junqueira & Reed 2010, §4.4.
 * Left out: sessions, watches, and crashes of servers.
 */
export const server = setup({
  types: {
    input: {} as { readonly self: ProcessId; readonly leader: ProcessId },
    context: {} as Tree & { readonly self: ProcessId; readonly leader: ProcessId },
    events: {} as Received<Read | Write | Sync | Connect | Commit | Reject | Flushed>,
    emitted: {} as Sent<
      Data | Written | BadVersion | Synced | Connected | Refused | Propose | Flush
    >,
  },
  guards: {
    hasSeen: ({ context }, { zxid }: Connect) => zxid <= context.zxid,
    isMine: ({ context }, { server: asked }: Commit) => asked === context.self,
  },
  actions: {
    apply: assign((_, { zxid, version, first, second }: Commit) => {
      return { zxid, version, first, second };
    }),
    answerRead: reply(({ context: { zxid, version, first, second } }) => {
      return { type: 'data', zxid, version, first, second };
    }),
    answerWritten: send(
      (_, { client }: Commit) => client,
      ({ context: { zxid } }, { connection }) => ({ type: 'written', zxid, connection }),
    ),
    answerBadVersion: send(
      (_, { client }: Reject) => client,
      ({ context: { zxid } }, { connection }) => ({ type: 'badVersion', zxid, connection }),
    ),
    answerSync: send(
      (_, { client }: Flushed) => client,
      ({ context: { zxid } }, { connection }) => ({ type: 'synced', zxid, connection }),
    ),
    propose: send(
      ({ context }) => context.leader,
      (_, { from, version, data, connection }: Received<Write>) => {
        return { type: 'propose', client: from, version, data, connection };
      },
    ),
    flush: send(
      ({ context }) => context.leader,
      (_, { from, connection }: Received<Sync>) => ({ type: 'flush', client: from, connection }),
    ),
  },
}).createMachine({
  id: 'server',
  context: ({ input }) => ({ ...input, ...empty }),
  initial: 'following',
  states: {
    following: {
      on: {
        read: { actions: 'answerRead' },
        write: { actions: withEvent('propose') },
        // Messages arrive in order, so the reply of the leader comes after all earlier
        // transactions.
        sync: { actions: withEvent('flush') },
        flushed: { actions: withEvent('answerSync') },
        commit: [
          { guard: withEvent('isMine'), actions: [withEvent('apply'), withEvent('answerWritten')] },
          { actions: withEvent('apply') },
        ],
        reject: { actions: withEvent('answerBadVersion') },
        connect: [
          { guard: withEvent('hasSeen'), actions: reply({ type: 'connected' }) },
          { actions: reply({ type: 'refused' }) },
        ],
      },
    },
  },
});
