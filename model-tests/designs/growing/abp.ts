// The sender numbers its frames 0, 1, 0, 1, and resends each frame until it is acknowledged.
// Planted bug: any acknowledgment ends the wait, even a duplicate for the previous frame.
// Fix: the acknowledgment must have the bit of the current frame.
// Source: Bartlett, Scantlebury and Wilkinson, "A Note on Reliable Full-Duplex Transmission over
// Half-Duplex Links", 1969.
import { boolean, defineProtocol, reply, role, send, type Received, type Sent } from 'faultline';
import { assign, enqueueActions, setup } from 'xstate';
import { inOrderDelivery, submissions, type Handover, type Submit } from './in-order-delivery.ts';

type Frame = { type: 'frame'; bit: number; payload: string };
type Ack = { type: 'ack'; bit: number };

const sender = setup({
  types: {
    input: {} as { fixed: boolean },
    context: {} as { fixed: boolean; bit: number; payload: string },
    events: {} as Submit | Received<Ack>,
    emitted: {} as Sent<Frame> | Handover,
  },
}).createMachine({
  context: ({ input }) => ({ fixed: input.fixed, bit: 0, payload: '' }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        submit: {
          target: 'awaitingAck',
          actions: enqueueActions(({ event: { payload }, enqueue }) => {
            enqueue.assign({ payload });
            enqueue.emit({ type: 'submitted', payload });
          }),
        },
      },
    },
    awaitingAck: {
      entry: send('receiver', ({ context: { bit, payload } }) => ({ type: 'frame', bit, payload })),
      after: { 1000: { target: 'awaitingAck', reenter: true } },
      on: {
        ack: {
          guard: ({ context, event }) => event.bit === context.bit || !context.fixed,
          target: 'idle',
          actions: assign(({ context }) => ({ bit: context.bit ^ 1, payload: '' })),
        },
      },
    },
  },
});

const receiver = setup({
  types: {
    context: {} as { nextBit: number },
    events: {} as Received<Frame>,
    emitted: {} as Sent<Ack> | Handover,
  },
  actions: {
    deliverIfNew: enqueueActions(({ context, event, enqueue }) => {
      if (event.bit !== context.nextBit) return;
      enqueue.emit({ type: 'delivered', payload: event.payload });
      enqueue.assign({ nextBit: event.bit ^ 1 });
    }),
    acknowledge: reply(({ event: { bit } }) => ({ type: 'ack', bit })),
  },
}).createMachine({
  context: { nextBit: 0 },
  on: { frame: { actions: ['deliverIfNew', 'acknowledge'] } },
});

/**
 * The alternating bit protocol, whose channels keep growing. It has the bug unless you set `fixed`.
 */
export const abp = defineProtocol({
  id: 'abp',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    sender: role(sender, { input: { fixed }, stimuli: submissions }),
    receiver: role(receiver),
  }),
  network: { order: 'fifo', loss: { max: 'unbounded' } },
  budgets: ({ fixed }) => (fixed ? { sender: { 1000: 17, submit: 10 } } : undefined),
  monitors: { inOrderDelivery },
});
