import { send, withEvent, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { serviceOf } from '../zookeeper/queue.ts';
import type { roles } from './spec.ts';

/**
 * Bugs that hide instances, or list instances that are gone.
 *
 * Becoming ready, a delivery, a crash, the end of a session, a partition and its end are one step
 * each.
 */
export const mutations = {
  'persistent-node': {
    says: 'the node of an instance remains after its session has ended',
    violates: 'noGhost',
    steps: 4,
    parameters: { providers: 1, partitions: 0 },
    charts: {
      provider: {
        actions: {
          register: send(serviceOf, ({ context: { session, address } }) => ({
            type: 'create',
            session,
            directory: 'instances',
            name: address,
            data: address,
            ephemeral: false,
            sequential: true,
          })),
        },
      },
    },
  },
  'no-reregister': {
    says: "an instance doesn't create a new node after its session has ended",
    violates: 'readyIsListed',
    steps: 10,
    parameters: { providers: 1, crashes: 0 },
    charts: {
      provider: {
        states: {
          reopening: {
            on: { opened: { target: 'connected.registered', actions: withEvent('storeSession') } },
          },
        },
      },
    },
  },
  'loss-is-empty': {
    says: 'the consumer clears its list of instances when it loses its connection',
    violates: 'keepsWhatItKnows',
    steps: 8,
    parameters: { providers: 1, crashes: 0 },
    charts: {
      consumer: { states: { disconnected: { entry: [assign({ addresses: [] }), 'connect'] } } },
    },
  },
  'register-before-ready': {
    says: 'an instance creates its node before it is ready',
    violates: 'listedIsReady',
    steps: 1,
    parameters: { providers: 1, crashes: 0, partitions: 0 },
    charts: { provider: { initial: 'connected' } },
  },
  'no-watch': {
    says: 'the consumer lists the instances without watching the list',
    violates: 'settledAccurate',
    steps: 4,
    parameters: { providers: 1, crashes: 0, partitions: 0 },
    charts: {
      consumer: {
        actions: {
          listAndWatch: send(serviceOf, ({ context: { session } }) => {
            return { type: 'getChildren', session, directory: 'instances', watch: false };
          }),
        },
      },
    },
  },
  'no-relist': {
    says: 'the consumer ignores changes of the list while it is still reading addresses',
    violates: 'settledAccurate',
    steps: 9,
    parameters: { providers: 2, crashes: 0, partitions: 0 },
    charts: {
      consumer: {
        states: {
          connected: {
            on: undefined,
          },
          'connected.settled': { on: { nodeChildrenChanged: 'listing' } },
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
