import { send, type MutationsOf } from '#faultline';
import { deleteByNameIn, keyIn, watchOlderIn } from '../servers/etcd/queue.ts';
import { serverOf, reads, unguarded } from '../servers/etcd/requests.ts';
import type { roles } from './spec.ts';

const election = ['election'];

/**
 * Bugs in the election.
 *
 * The parameters are the smallest that show each bug. A stimulus (`campaign`, `proclaim`, `resign`,
 * `observe`), a delivery, a timeout and the expiry of a lease are one step each.
 */
export const mutations = {
  'no-wait': {
    says: 'a candidate leads as soon as its key exists, without waiting for older keys to be deleted',
    violates: 'leaderByKey',
    steps: 5,
    parameters: { candidates: 2, expiries: 0, proclaims: false },
    charts: {
      candidate: {
        states: {
          'waiting.finding': { entry: undefined, on: undefined, always: '#candidate.leading' },
        },
      },
    },
  },
  'no-revision-guard': {
    says: 'a leader proclaims with an unconditional put without a lease, even if its key is gone',
    violates: 'fencedByEpoch',
    steps: 8,
    parameters: { candidates: 1, expiries: 1 },
    charts: {
      candidate: {
        actions: {
          putValue: send(serverOf, ({ context: { lease, calls, revision } }) =>
            unguarded(calls, [
              { kind: 'put', key: keyIn(election, lease), value: revision, lease: null },
            ]),
          ),
        },
      },
    },
  },
  'resign-by-name': {
    says: 'a leader resigns by deleting its key without comparing the create revision, even when it retries',
    violates: 'leaderByKey',
    steps: 15,
    parameters: { candidates: 1, rounds: 2, retries: 1, expiries: 0, proclaims: false },
    charts: { candidate: { actions: { deleteKey: deleteByNameIn(election) } } },
  },
  'watch-from-now': {
    says: 'a candidate watches from the revision at which its request arrives, not from the one it has read',
    violates: 'neverStarves',
    steps: 14,
    parameters: { candidates: 2, expiries: 0, proclaims: false },
    charts: { candidate: { actions: { watchOlder: watchOlderIn(election, () => 0) } } },
  },
  'observe-youngest': {
    says: "an observer takes the newest key as the leader's",
    violates: 'observesLeaders',
    steps: 7,
    parameters: { candidates: 2, expiries: 0, proclaims: false, observes: true },
    charts: {
      observer: {
        actions: {
          findFirst: send(serverOf, ({ context: { calls } }) =>
            reads(calls, election, { only: 'last' }),
          ),
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
