import type { MutationsOf } from '#faultline';
import * as queue from '../zookeeper/queue.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in the lock.
 *
 * The parameters are the smallest that show each bug. A stimulus (`acquire`, `work`, `release`), a
 * delivery, a crash, and the end of a session are one step each. A request and its reply are two
 * steps.
 */
export const mutations = {
  'no-recheck': {
    says: "a client takes the lock when its predecessor's node is deleted, without checking for other nodes before its own",
    violates: 'mutualExclusion',
    steps: 17,
    parameters: { clients: 3 },
    charts: { client: queue.neverListsAgain('holding') },
  },
  'exists-null-means-held': {
    says: "a client takes the lock when its predecessor's node was deleted before it could set a watch",
    violates: 'mutualExclusion',
    steps: 16,
    parameters: { clients: 3 },
    charts: { client: queue.takesNoneForFirst('holding') },
  },
  'exists-null-ignored': {
    says: "a client waits although its predecessor's node was deleted before it could set a watch",
    violates: 'noLostWakeup',
    steps: 14,
    parameters: { crashes: 0 },
    charts: { client: queue.waitsForNone },
  },
  'no-watch': {
    says: "a client checks its predecessor's node without watching it",
    violates: 'noLostWakeup',
    steps: 9,
    parameters: { crashes: 0 },
    charts: { client: queue.neverWatches('lock') },
  },
  'watch-lowest': {
    says: 'every client watches the first node, so all are notified when it is deleted',
    violates: 'noHerd',
    steps: 19,
    parameters: { clients: 3, crashes: 0 },
    charts: { client: queue.watchesFirst },
  },
  'no-guid': {
    says: 'a client that has lost the reply to its create request creates a second node',
    violates: 'neverWaitsForItself',
    steps: 10,
    parameters: { clients: 1, crashes: 0, accurate: false },
    charts: { client: queue.neverRecovers },
  },
  'no-fence': {
    says: 'the resource accepts every write, including those of a client whose session has ended',
    violates: 'fencingSafety',
    steps: 15,
    parameters: { crashes: 0, accurate: false },
    charts: { resource: { guards: { isFresh: () => true } } },
  },
  'old-session-node': {
    says: "a client that can't reach the service opens a new session, but keeps using the node of the old one",
    violates: 'exclusionInSessions',
    steps: 19,
    parameters: { crashes: 0, accurate: false },
    charts: { client: queue.keepsOldNode },
  },
  'persistent-node': {
    says: 'the node of a client remains after its session has ended',
    violates: 'neverStarves',
    steps: 11,
    charts: { client: queue.makesNodeThatStays('lock') },
  },
} as const satisfies MutationsOf<typeof roles>;
