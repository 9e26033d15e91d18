import { send, withEvent, type MutationsOf } from '#faultline';
import { deleteByNameIn, watchOlderIn } from '../servers/etcd/queue.ts';
import { serverOf, unguarded } from '../servers/etcd/requests.ts';
import type { roles } from './spec.ts';

const lock = ['lock'];

/**
 * Bugs in the lock.
 *
 * The parameters are the smallest that show each bug. A stimulus (`lock`, `work`, `unlock`), a
 * delivery, a timeout and the expiry of a lease are one step each.
 */
export const mutations = {
  'no-recheck': {
    says: 'a client that has waited takes the lock without checking that its own key still exists',
    violates: 'exclusion',
    steps: 14,
    parameters: { clients: 3, expiries: 1, writes: false },
    charts: {
      client: {
        states: {
          'waiting.confirming': { entry: undefined, on: undefined, always: '#client.holding' },
        },
      },
    },
  },
  'unlock-by-name': {
    says: 'a client unlocks by deleting its key without comparing the create revision, even when it retries',
    violates: 'exclusion',
    steps: 14,
    parameters: { clients: 2, rounds: 2, retries: 1, expiries: 0, writes: false },
    charts: { client: { actions: { deleteKey: deleteByNameIn(lock) } } },
  },
  'no-revision-guard': {
    says: "the transaction of a lock holder writes without checking that the holder's key still exists",
    violates: 'fencingSafety',
    steps: 11,
    parameters: { clients: 2, expiries: 1, writes: true },
    charts: {
      client: {
        actions: {
          write: send(serverOf, ({ context: { calls, revision } }) =>
            unguarded(calls, [{ kind: 'put', key: ['data'], value: revision, lease: null }]),
          ),
        },
      },
    },
  },
  'wait-first-only': {
    says: 'a client waits only for the key that was first when it created its own',
    violates: 'exclusion',
    steps: 19,
    parameters: { clients: 3, expiries: 0, writes: false },
    charts: {
      client: {
        actions: { watchOlder: watchOlderIn(lock, ({ revision }) => revision + 1) },
        states: {
          acquiring: {
            on: {
              txnResponse: [
                {
                  guard: withEvent('isFirst'),
                  target: 'holding',
                  actions: withEvent('storeRevision'),
                },
                {
                  guard: withEvent('isAwaited'),
                  target: 'waiting.watching',
                  actions: [withEvent('storeRevision'), withEvent('watchOlder')],
                },
              ],
            },
          },
          'waiting.watching': {
            on: { watchResponse: { guard: withEvent('isDeleted'), target: 'confirming' } },
          },
        },
      },
    },
  },
  'watch-from-now': {
    says: 'a client watches from the revision at which its request arrives, not from the one it has read',
    violates: 'neverStarves',
    steps: 12,
    parameters: { clients: 2, expiries: 0, writes: false },
    charts: { client: { actions: { watchOlder: watchOlderIn(lock, () => 0) } } },
  },
  'session-wait-forever': {
    says: 'a waiting client ignores the expiry of its own lease',
    violates: 'noticesExpiry',
    steps: 11,
    parameters: { clients: 2, expiries: 1, writes: false },
    charts: { client: { states: { waiting: { on: { leaseExpired: {} } } } } },
  },
} as const satisfies MutationsOf<typeof roles>;
