import { send, withEvent, type ChartChange, type MutationsOf } from '#faultline';
import { assign, enqueueActions } from 'xstate';
import type { Change, WatchCanceled } from '../servers/etcd/messages.ts';
import type { Watcher } from '../servers/etcd/server.ts';
import { changesAt, compacted, type Store } from '../servers/etcd/store.ts';
import type { roles } from './spec.ts';
import { serverOf } from '../servers/etcd/requests.ts';

/**
 * Bugs that make a watcher miss a change, or receive it twice.
 *
 * The parameters are the smallest that show each bug. A stimulus (`write`, `disconnect`), a
 * delivery, a compaction and a progress notification are one step each.
 */
export const mutations = {
  'resume-at-last': {
    says: 'a reconnected watcher starts at the last revision it has received instead of the next one',
    violates: 'unique',
    steps: 8,
    parameters: { writes: 1, compactions: 0, bookmarks: 0 },
    charts: { watcher: resumesFrom((last) => last) },
  },
  'resume-at-now': {
    says: 'a reconnected watcher starts at the current revision',
    violates: 'reliable',
    steps: 7,
    parameters: { writes: 1, compactions: 0, bookmarks: 0 },
    charts: { watcher: resumesFrom(() => 0) },
  },
  'skip-compacted': {
    says: 'a watcher whose start revision was compacted continues after the compaction without reading the keys again',
    violates: 'reliable',
    steps: 11,
    parameters: { writes: 2, disconnects: 0, bookmarks: 0 },
    charts: {
      watcher: {
        states: {
          following: {
            on: {
              watchCanceled: {
                guard: withEvent('isMine'),
                target: '.reconnecting',
                actions: {
                  type: 'advanceRevision',
                  params: ({ event }: Canceled) => ({ revision: event.compactRevision - 1 }),
                },
              },
            },
          },
        },
      },
    },
  },
  'list-then-watch-0': {
    says: 'after reading all keys, a watcher starts at the current revision instead of the one after its read',
    violates: 'reliable',
    steps: 5,
    parameters: { writes: 1, disconnects: 0, compactions: 0, bookmarks: 0 },
    charts: {
      watcher: {
        actions: {
          watch: send(serverOf, ({ context: { calls, under } }) => {
            return { type: 'watch', watch: calls, under, startRevision: 0 };
          }),
        },
      },
    },
  },
  'split-revision': {
    says: 'the server sends each key changed by a transaction in a separate message',
    violates: 'atomic',
    steps: 7,
    parameters: { writes: 1, disconnects: 0, compactions: 0, bookmarks: 0 },
    charts: {
      server: tells((store, { under }) =>
        changesAt(store, store.revision, under).map((change) => [change]),
      ),
    },
  },
  'tells-all': {
    says: 'the server sends changes of all keys, not only of the watched ones',
    violates: 'filtered',
    steps: 8,
    parameters: { writes: 2, disconnects: 0, compactions: 0, bookmarks: 0 },
    charts: { server: tells((store) => [changesAt(store, store.revision, [])]) },
  },
  'forgets-previous': {
    says: 'the server omits the previous value from a change',
    violates: 'tellsPrevious',
    steps: 11,
    parameters: { writes: 3, disconnects: 0, compactions: 0, bookmarks: 0 },
    charts: {
      server: tells((store, { under }) => [
        changesAt(store, store.revision, under).map((change) => ({ ...change, previous: null })),
      ]),
    },
  },
  'always-created': {
    says: "the server uses a key's mod revision as its create revision",
    violates: 'tellsCreation',
    steps: 11,
    parameters: { writes: 3, disconnects: 0, compactions: 0, bookmarks: 0 },
    charts: {
      server: tells((store, { under }) => [
        changesAt(store, store.revision, under).map((change) =>
          change.kind === 'delete'
            ? change
            : { ...change, keyValue: { ...change.keyValue, createRevision: store.revision } },
        ),
      ]),
    },
  },
  'slow-misses': {
    says: 'the server sends a slow watcher new changes, but not the ones it missed',
    violates: 'reliable',
    steps: 7,
    parameters: { writes: 1, disconnects: 0, compactions: 0, bookmarks: 0, lags: 1 },
    charts: { server: catchesUpFrom(0) },
  },
  'back-in-time': {
    says: 'the server sends a slow watcher its whole history, including changes already received',
    violates: 'ordered',
    steps: 11,
    parameters: { writes: 2, disconnects: 0, compactions: 0, bookmarks: 0, lags: 1 },
    charts: { server: catchesUpFrom(1) },
  },
  'open-compacted': {
    says: 'the server sends the remaining history without reporting that some of it was compacted',
    violates: 'resumable',
    steps: 9,
    parameters: { writes: 2, disconnects: 0, bookmarks: 0 },
    charts: { server: { guards: { isCompacted: () => false } } },
  },
  // etcd before 3.4.36 and 3.5.18: issues 18089 and 19179.
  'drop-compacted-delete': {
    says: 'compaction removes the deletions at the compacted revision, although a watch may start there',
    violates: 'reliable',
    steps: 12,
    parameters: { writes: 3, disconnects: 0, bookmarks: 0 },
    charts: {
      server: {
        actions: {
          compact: assign({
            store: ({ context }) => withoutDeletions(compacted(context.store)),
            compactionsLeft: ({ context }) => context.compactionsLeft - 1,
          }),
        },
      },
    },
  },
  'progress-unsynced': {
    says: 'the server sends a progress notification when a watch opens, before the missed changes',
    violates: 'bookmarkable',
    steps: 7,
    parameters: { writes: 1, disconnects: 0, compactions: 0, bookmarks: 0 },
    charts: {
      server: {
        actions: {
          openWatch: enqueueActions(({ context: { store, watchers }, event, enqueue }) => {
            if (event.type !== 'watch') return;
            const { from, watch, under, startRevision } = event;
            enqueue.assign({ watchers: { ...watchers, [from]: { watch, under } } });
            enqueue.emit({ type: 'watchProgress', to: from, watch, revision: store.revision });
            for (let revision = startRevision; revision <= store.revision; revision += 1) {
              const changes = changesAt(store, revision, under);
              if (changes.length === 0) continue;
              enqueue.emit({ type: 'watchResponse', to: from, watch, revision, changes });
            }
          }),
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;

interface Canceled {
  readonly event: WatchCanceled;
}

type Broken<Name extends 'server' | 'watcher'> = ChartChange<
  ReturnType<typeof roles>[Name]['chart']
>;

/** The store without its record of deletions. */
function withoutDeletions(store: Store): Store {
  const history = store.history.map((changes) => changes.filter(({ kind }) => kind !== 'delete'));
  return { ...store, history };
}

/** A server that sends the watchers other messages than it should. */
function tells(
  messagesOf: (store: Store, watcher: Watcher) => readonly (readonly Change[])[],
): Broken<'server'> {
  return {
    actions: {
      notifyWatchers: enqueueActions(({ context: { store, watchers }, enqueue }) => {
        const { revision } = store;
        for (const [to, watcher] of Object.entries(watchers)) {
          for (const changes of messagesOf(store, watcher)) {
            enqueue.emit({ type: 'watchResponse', to, watch: watcher.watch, revision, changes });
          }
        }
      }),
    },
  };
}

/** A server that resumes the watch of a slow watcher at another revision. */
function catchesUpFrom(startRevision: number): Broken<'server'> {
  return {
    actions: {
      catchUp: enqueueActions(({ context: { behind }, enqueue }, { watcher }) => {
        const { [watcher]: watch } = behind;
        if (watch !== undefined) enqueue.raise({ ...watch, startRevision });
      }),
    },
  };
}

/** A watcher that resumes at another revision after a lost connection. */
function resumesFrom(startOf: (last: number) => number): Broken<'watcher'> {
  return {
    actions: {
      resume: send(serverOf, ({ context: { calls, under, last } }) => {
        return { type: 'watch', watch: calls, under, startRevision: startOf(last) };
      }),
    },
  };
}
