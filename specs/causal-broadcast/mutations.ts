import { broadcast, withEvent, type ChartChange, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { VectorClock } from '../vector-clocks/spec.ts';
import { firstDeliverable, isNextOfSender, knowsOthers, numberOf } from './delivery.ts';
import type { DeliveryCondition } from './delivery.ts';
import type { process, roles } from './spec.ts';

/**
 * Bugs in the delivery condition of causal broadcast, and in what it relies on.
 *
 * The parameters are the smallest that show each bug. A broadcast, the arrival of a message and its
 * duplication are one step each. A message that can be delivered on arrival is delivered in the
 * same step.
 */
export const mutations = {
  'no-delay': {
    says: 'a message is delivered as soon as it arrives',
    violates: 'causalDelivery',
    steps: 3,
    parameters: { processes: 2, broadcasts: 2 },
    charts: { process: waitingUntil(() => true) },
  },
  'sender-order-only': {
    says: 'a message waits only for earlier messages of its sender, as in FIFO broadcast',
    violates: 'causalDelivery',
    steps: 4,
    parameters: { processes: 3, broadcasts: 1 },
    charts: { process: waitingUntil(isNextOfSender) },
  },
  'others-only': {
    says: 'a message waits for messages that its sender had delivered, but not for earlier ones of the sender itself',
    violates: 'causalDelivery',
    steps: 3,
    parameters: { processes: 2, broadcasts: 2 },
    charts: { process: waitingUntil(knowsOthers) },
  },
  'own-count-only': {
    says: "a message carries only its sender's own counter, not the whole vector clock",
    violates: 'causalDelivery',
    steps: 4,
    parameters: { processes: 3, broadcasts: 1 },
    charts: {
      process: {
        actions: {
          sendToOthers: broadcast(
            ({ context: { processes, self } }) => processes.filter((id) => id !== self),
            ({ context: { clock, self } }) => ({
              type: 'message',
              clock: { [self]: clock[self] ?? 0 },
            }),
          ),
        },
      },
    },
  },
  'delivers-again': {
    says: 'a duplicated message is buffered and delivered like any other',
    violates: 'deliveredOnce',
    steps: 4,
    parameters: { processes: 2, broadcasts: 1, duplicates: 1 },
    charts: {
      process: waitingUntil(
        (clock, message) =>
          numberOf(message) <= (clock[message.from] ?? 0) + 1 && knowsOthers(clock, message),
        { isNew: () => true },
      ),
    },
  },
  'counts-every-event': {
    says: "a delivery increments the process's own counter, as in vector clocks that count all events",
    violates: 'endsClear',
    steps: 4,
    parameters: { processes: 2, broadcasts: 1 },
    charts: {
      process: {
        on: {
          message: {
            target: '.holding',
            actions: [
              withEvent('buffer'),
              'findReady',
              assign({
                clock: ({ context }: { context: { clock: VectorClock; self: string } }) => ({
                  ...context.clock,
                  [context.self]: (context.clock[context.self] ?? 0) + 1,
                }),
              }),
            ],
          },
        },
      },
    },
  },
  'looks-once': {
    says: "after a delivery, the process doesn't check which buffered messages can be delivered now",
    violates: 'allDeliver',
    steps: 4,
    parameters: { processes: 2, broadcasts: 2 },
    charts: {
      process: {
        states: {
          holding: {
            always: [
              { guard: 'hasReady', actions: ['observeDelivery', 'deliver'] },
              { guard: 'hasEmptyBuffer', target: 'clear' },
            ],
          },
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;

type BrokenProcess = ChartChange<typeof process>;

/** A process with a different delivery condition. */
function waitingUntil(
  isNext: DeliveryCondition,
  guards: BrokenProcess['guards'] = {},
): BrokenProcess {
  return {
    guards,
    actions: {
      findReady: assign({ ready: ({ context }) => firstDeliverable(context, isNext) }),
    },
  };
}
