import { defineProtocol, integer, processIds, role, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf } from '#faultline';
import { assign, emit, setup } from 'xstate';
import type * as api from '../servers/etcd/messages.ts';
import { serverOf, callGuards, nextCall, reads, unguarded } from '../servers/etcd/requests.ts';
import type { Calling } from '../servers/etcd/requests.ts';
import { server } from '../servers/etcd/server.ts';
import { withChange } from '../servers/etcd/store.ts';
import { connectionNote, hasRestarted } from '../helpers/sessions.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { monitors, properties, watched } from './properties.ts';

/**
 * A client that changes keys, one transaction after another.
 *
 * Source: etcd 2024, "KV API guarantees".
 */
const writer = setup({
  types: {
    // How many transactions it executes.
    input: {} as { readonly server: ProcessId; readonly writes: number },
    context: {} as Calling & { readonly server: ProcessId; readonly writes: number },
    events: {} as { type: 'write' } | Received<api.TxnResponse>,
    emitted: {} as Sent<api.Txn>,
  },
  guards: { hasMore: ({ context }) => context.calls < context.writes },
  actions: {
    nextCall,
    sendTxn: send(serverOf, ({ context: { calls } }) => unguarded(calls, operations(calls))),
  },
}).createMachine({
  id: 'writer',
  context: ({ input }) => ({ ...input, calls: 0 }),
  initial: 'idle',
  states: {
    idle: { on: { write: { guard: 'hasMore', target: 'writing' } } },
    writing: { entry: ['nextCall', 'sendTxn'], on: { txnResponse: 'idle' } },
  },
});

/** In turn: write two watched keys, write one that isn't watched, write one and delete another. */
function operations(call: number): readonly api.Operation[] {
  const put = (key: api.Key): api.Operation => ({ kind: 'put', key, value: call, lease: null });
  const size = [...watched, 'size'];
  const color = [...watched, 'color'];
  if (call % 3 === 1) return [put(size), put(color)];
  if (call % 3 === 2) return [put(['elsewhere'])];
  return [put(size), { kind: 'delete', key: color }];
}

/** Observed: a watcher has read all keys, or received a change or a progress notification. */
export type Observation =
  | { readonly type: 'listed'; readonly revision: number }
  | { readonly type: 'heard'; readonly revision: number; readonly changes: readonly api.Change[] }
  | { readonly type: 'bookmarked'; readonly revision: number };

/** The context of a watcher. */
export interface Copying extends Calling {
  readonly server: ProcessId;
  /** The prefix of the watched keys. */
  readonly under: api.Key;
  readonly disconnectsLeft: number;
  /** The copy of the keys. */
  readonly cache: readonly api.KeyValue[];
  /** The revision of the copy; 0 before the first read. */
  readonly last: number;
}

/** Watches from the next revision on. */
const watchNext = ({
  context: { calls, under, last },
}: {
  readonly context: Copying;
}): api.Watch => {
  return { type: 'watch', watch: calls, under, startRevision: last + 1 };
};

/**
 * A client that keeps a copy of some keys. It reads them all, and then watches for changes from the
 * next revision on.
 *
 * After a lost connection, it resumes after the last revision it has received. If that revision was
 * compacted, it reads all keys again.
 *
 * Source: etcd 2024, "etcd API", "Watch API".
 * Left out: several watches at the same time.
 */
const watcher = setup({
  types: {
    input: {} as {
      readonly server: ProcessId;
      /** The prefix of the watched keys. */
      readonly under: api.Key;
      /** How often it loses its connection. */
      readonly disconnects: number;
    },
    context: {} as Copying,
    events: {} as
      | { type: 'disconnect' }
      | Received<api.TxnResponse | api.WatchResponse | api.WatchCanceled | api.WatchProgress>,
    emitted: {} as Sent<api.Txn | api.Watch> | Observation,
  },
  guards: {
    mayDisconnect: ({ context }) => context.disconnectsLeft > 0,
    // Messages on a lost connection are ignored.
    ...callGuards,
  },
  actions: {
    nextCall,
    countDisconnect: assign({ disconnectsLeft: ({ context }) => context.disconnectsLeft - 1 }),
    list: send(serverOf, ({ context: { calls, under } }) => reads(calls, under)),
    storeCopy: assign({
      cache: (_, { found }: api.TxnResponse) => found[0] ?? [],
      last: (_, { revision }: api.TxnResponse) => revision,
    }),
    watch: send(serverOf, watchNext),
    resume: send(serverOf, watchNext),
    apply: assign({
      cache: ({ context }, { changes }: api.WatchResponse) =>
        changes.reduce(withChange, context.cache),
      last: (_, { revision }: api.WatchResponse) => revision,
    }),
    advanceRevision: assign({
      last: ({ context }, { revision }: { readonly revision: number }) =>
        Math.max(context.last, revision),
    }),
    observeListed: emit(({ context: { last } }) => ({ type: 'listed', revision: last })),
    observeHeard: emit((_, { revision, changes }: api.WatchResponse) => {
      return { type: 'heard', revision, changes };
    }),
    observeBookmarked: emit((_, { revision }: api.WatchProgress) => ({
      type: 'bookmarked',
      revision,
    })),
  },
}).createMachine({
  id: 'watcher',
  meta: { faultline: { mainPath: ['following.watching'] } },
  context: ({ input }) => {
    const { server, under, disconnects } = input;
    // A restarted watcher has a new connection, so no old reply may match the number of a new call.
    const calls = hasRestarted(input) ? 100 : 0;
    return { server, under, disconnectsLeft: disconnects, calls, cache: [], last: 0 };
  },
  initial: 'listing',
  states: {
    listing: {
      entry: ['nextCall', 'list'],
      on: {
        txnResponse: {
          guard: withEvent('isAwaited'),
          target: 'following',
          actions: [withEvent('storeCopy'), 'observeListed', 'nextCall', 'watch'],
        },
        disconnect: {
          guard: 'mayDisconnect',
          target: 'listing',
          reenter: true,
          actions: 'countDisconnect',
        },
      },
    },
    following: {
      initial: 'watching',
      on: {
        watchResponse: {
          guard: withEvent('isMine'),
          target: '.watching',
          actions: [withEvent('apply'), withEvent('observeHeard')],
        },
        watchProgress: {
          guard: withEvent('isMine'),
          target: '.watching',
          actions: [withEvent('advanceRevision'), withEvent('observeBookmarked')],
        },
        watchCanceled: { guard: withEvent('isMine'), target: 'listing' },
        disconnect: { guard: 'mayDisconnect', target: '.reconnecting', actions: 'countDisconnect' },
      },
      states: { watching: {}, reconnecting: { entry: ['nextCall', 'resume'] } },
    },
  },
});

const parameters = {
  watchers: integer({ min: 1, max: 3, says: 'how many watchers' }),
  writes: integer({ min: 1, max: 8, default: 3, says: 'how many transactions change keys' }),
  disconnects: integer({
    min: 0,
    max: 3,
    default: 1,
    says: 'how often each watcher loses its connection',
  }),
  compactions: integer({ min: 0, max: 3, default: 1, says: 'how many compactions' }),
  lags: integer({
    min: 0,
    max: 3,
    says: 'how often the server stops sending changes to a slow watcher',
  }),
  bookmarks: integer({
    min: 0,
    max: 3,
    default: 1,
    says: 'how many progress notifications are sent',
  }),
};

/** etcd, a writer, and the watchers. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { watchers, writes, disconnects, compactions, bookmarks, lags } = given;
  return {
    server: role(server, {
      input: { leases: [], expiries: 0, compactions, progress: bookmarks, lags },
      stimuli: [
        ...processIds('watcher', watchers).flatMap((id) => [
          { type: 'fallBehind' as const, watcher: id },
          { type: 'catchUp' as const, watcher: id },
        ]),
        'compact',
        'tellProgress',
      ],
    }),
    writer: role(writer, { input: { server: 'server', writes }, stimuli: ['write'] }),
    watcher: role(watcher, {
      count: watchers,
      input: { server: 'server', under: watched, disconnects },
      stimuli: ['disconnect'],
      symmetric: true,
    }),
  };
};

/** Keys in etcd, and watchers that keep a copy of them. */
export const etcdWatch = defineProtocol({
  id: 'etcd-watch',
  title: 'etcd watch',
  about:
    "A watch tells a program about every change of some keys in etcd, so that it can keep a copy of them. The program reads the keys once, and then watches them from the next revision on. A revision is the number of a transaction that changed something. The server sends every change once and in order, with all changes of a transaction in one message. So the watcher's copy is always a state that the store has had, and eventually the current one.",
  source: 'etcd 2024',
  parameters,
  sizes: {
    tiny: { watchers: 1, writes: 3, disconnects: 1, compactions: 1, bookmarks: 1 },
    lagging: { watchers: 1, writes: 3, disconnects: 0, compactions: 1, bookmarks: 0, lags: 1 },
    small: { watchers: 1, writes: 4, disconnects: 2, compactions: 2, bookmarks: 1 },
    medium: { watchers: 2, writes: 3, disconnects: 1, compactions: 1, bookmarks: 0 },
    large: { watchers: 2, writes: 3, disconnects: 1, compactions: 1, bookmarks: 0, lags: 1 },
  },
  sizeDescriptions: { lagging: 'the server stops sending to a slow watcher' },
  roles,
  // A connection delivers messages in order.
  network: { order: 'fifo' },
  // The server stands for a cluster with a majority up, so it doesn't crash. After a second
  // restart, a watcher would reuse the numbers of its calls.
  faults: { crash: { roles: ['watcher'], max: 0, maxEach: 1, diskless: true } },
  faultNote: connectionNote,
  properties,
  monitors,
  expectations: ({ writes, disconnects, compactions, bookmarks }) => ({
    ...(disconnects === 0 && { canResume: 'violated' }),
    // The latest change is never compacted, so a watcher has to miss two.
    ...((writes === 1 || compactions === 0) && {
      canBeCanceled: 'violated',
      canMissMiddle: 'violated',
    }),
    ...((writes < 3 || compactions === 0) && { canBeTooSlow: 'violated' }),
    ...((writes === 1 || bookmarks === 0) && { canBeTakenFurther: 'violated' }),
  }),
  promises: [
    { properties: ['unique', 'ordered', 'reliable', 'atomic', 'resumable', 'bookmarkable'] },
  ],
  mutations,
  looks,
  sentences,
});
