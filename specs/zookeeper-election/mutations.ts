import type { MutationsOf } from '#faultline';
import { assign } from 'xstate';
import * as queue from '../zookeeper/queue.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in the election.
 *
 * The parameters are the smallest that show each bug. A stimulus (`volunteer`, `resign`), a
 * delivery, a crash, and the end of a session are one step each. A request and its reply are two
 * steps.
 */
export const mutations = {
  'no-recheck': {
    says: "a candidate leads when its predecessor's node is deleted, without checking for other nodes before its own",
    violates: 'oneLeader',
    steps: 25,
    parameters: { candidates: 3 },
    charts: { candidate: queue.neverListsAgain('loading') },
  },
  'exists-null-means-held': {
    says: "a candidate leads when its predecessor's node was deleted before it could set a watch",
    violates: 'oneLeader',
    steps: 24,
    parameters: { candidates: 3 },
    charts: { candidate: queue.takesNoneForFirst('loading') },
  },
  'exists-null-ignored': {
    says: "a candidate waits although its predecessor's node was deleted before it could set a watch",
    violates: 'noLostWakeup',
    steps: 18,
    parameters: { crashes: 0 },
    charts: { candidate: queue.waitsForNone },
  },
  'acts-before-loading-state': {
    says: 'an elected candidate acts before it has read the state of the previous leader',
    violates: 'oneLeaderPerEpoch',
    steps: 15,
    parameters: { crashes: 0, accurate: false },
    charts: {
      candidate: {
        actions: { takeNextEpoch: assign({ epoch: ({ context }) => context.epoch + 1 }) },
        states: {
          'connected.loading': {
            entry: undefined,
            always: { target: 'claiming', actions: 'takeNextEpoch' },
          },
        },
      },
    },
  },
  'acts-before-acknowledged': {
    says: 'a candidate leads as soon as its node is first, before it has published its epoch',
    violates: 'isAcknowledged',
    steps: 7,
    parameters: { candidates: 1, crashes: 0 },
    charts: {
      candidate: { states: { 'connected.claiming': { always: 'leading' } } },
    },
  },
  'no-watch': {
    says: "a candidate checks its predecessor's node without watching it",
    violates: 'newLeader',
    steps: 11,
    charts: { candidate: queue.neverWatches('election') },
  },
  'watch-lowest': {
    says: 'every candidate watches the first node, so all are notified when it is deleted',
    violates: 'noHerd',
    steps: 23,
    parameters: { candidates: 3, crashes: 0 },
    charts: { candidate: queue.watchesFirst },
  },
  'no-guid': {
    says: 'a candidate that has lost the reply to its create request creates a second node',
    violates: 'neverWaitsForItself',
    steps: 10,
    parameters: { candidates: 1, crashes: 0, accurate: false },
    charts: { candidate: queue.neverRecovers },
  },
  'old-session-node': {
    says: "a candidate that can't reach the service opens a new session, but keeps using the node of the old one",
    violates: 'electedInOrder',
    steps: 18,
    parameters: { candidates: 1, crashes: 0, accurate: false },
    charts: { candidate: queue.keepsOldNode },
  },
  'persistent-node': {
    says: 'the node of a candidate remains after its session has ended',
    violates: 'newLeader',
    steps: 11,
    charts: { candidate: queue.makesNodeThatStays('election') },
  },
} as const satisfies MutationsOf<typeof roles>;
