import { withEvent, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { acknowledgedWith } from './chart.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in Lamport's mutual exclusion algorithm.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a request, an exit and a delivery are one step each. A process enters in the step
 * that allows it to.
 *
 * With a broken clock, an acknowledgment needn't be later than its request. So the two mutations of
 * the clock count every acknowledgment, as LamportMutex.tla does.
 */
export const mutations = {
  'no-ack-wait': {
    says: 'a process enters when it is first in its queue, without waiting for acknowledgments',
    violates: 'mutex',
    steps: 2,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: { guards: { isAcknowledgedByAll: () => true } },
    },
  },
  'no-tie-break': {
    says: 'a process considers itself first even if another request has the same timestamp',
    violates: 'mutex',
    steps: 6,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        guards: {
          isFirstInQueue: ({ context: { queue, self, processes } }) =>
            processes.every((id) => (queue[id] ?? Infinity) >= (queue[self] ?? Infinity)),
        },
      },
    },
  },
  'non-fifo': {
    says: "the channels aren't FIFO: an acknowledgment overtakes a request",
    violates: 'mutex',
    steps: 6,
    parameters: { processes: 2, rounds: 1 },
    network: { order: 'unordered' },
  },
  'clock-not-advanced-on-receive': {
    says: 'receiving a message does not advance the clock',
    violates: 'clockCondition',
    steps: 2,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        actions: {
          advanceClockPast: assign({}),
          recordAcknowledgement: assign({
            acknowledged: ({ context }, { from }) => acknowledgedWith(context, from),
          }),
        },
      },
    },
  },
  'merge-without-increment': {
    says: 'a process never increments its clock, and only raises it to the timestamps that it receives',
    violates: 'clockCondition',
    steps: 1,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        actions: {
          advanceClock: assign({}),
          recordAcknowledgement: assign({
            acknowledged: ({ context }, { from }) => acknowledgedWith(context, from),
          }),
          advanceClockPast: assign({
            clock: ({ context }, { clock }) => Math.max(context.clock, clock),
          }),
        },
      },
    },
  },
  'no-queue': {
    says: 'a process enters when all others have acknowledged, even if it is not first in its queue',
    violates: 'inOrder',
    steps: 5,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: { guards: { isFirstInQueue: () => true } },
    },
  },
  'release-before-exit': {
    says: 'a process sends its release when it enters instead of when it leaves',
    violates: 'mutex',
    steps: 7,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        states: {
          critical: {
            entry: ['advanceClock', 'removeOwnRequest', 'sendRelease'],
            on: { exit: { target: 'idle', actions: 'advanceClock' } },
          },
        },
      },
    },
  },
  'request-repeated': {
    says: 'a process sends its request twice',
    violates: 'boundedNetwork',
    steps: 1,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        states: { requesting: { entry: ['sendRequest', 'sendRequest'] } },
      },
    },
  },
  'no-acknowledgement': {
    says: 'a process does not acknowledge requests while it is waiting',
    violates: 'neverStuck',
    steps: 4,
    parameters: { processes: 2, rounds: 1 },
    charts: {
      process: {
        states: {
          requesting: {
            on: {
              request: { actions: [withEvent('advanceClockPast'), withEvent('queueRequest')] },
            },
          },
        },
      },
    },
  },
  'lost-message': {
    says: 'the network loses a message',
    violates: 'noStarvation',
    steps: 2,
    parameters: { processes: 2, rounds: 1 },
    network: { order: 'fifo', loss: { max: 1 } },
  },
  crash: {
    says: 'a process crashes, and no other process can enter again',
    violates: 'noStarvation',
    steps: 2,
    parameters: { processes: 2, rounds: 1 },
    faults: { crash: { max: 1 } },
  },
} as const satisfies MutationsOf<typeof roles>;
