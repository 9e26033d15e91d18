// A sliding window of two frames. The receiver acknowledges each frame, and buffers early ones.
// Bug: with three sequence numbers, the receiver mistakes a resent frame for a new one.
// Fix: use four sequence numbers, twice the size of the window.
// Source: Tanenbaum and Wetherall, "Computer Networks", "A Protocol Using Selective Repeat".
import { boolean, defineProtocol, reply, role, type Received, type Sent } from 'faultline';
import { assign, enqueueActions, setup } from 'xstate';
import { inOrderDelivery, submissions, type Handover, type Submit } from './in-order-delivery.ts';

type Frame = { type: 'frame'; sequence: number; payload: string };
type Ack = { type: 'ack'; sequence: number };
/** The first slot has the sequence number `start`. Sequence numbers wrap around at `modulus`. */
type Window<Slot> = { modulus: number; start: number; slots: readonly Slot[] };

const WINDOW_SIZE = 2;

function sequenceAt({ start, modulus }: Window<unknown>, index: number): number {
  return (start + index) % modulus;
}

function countLeading<Slot>(slots: readonly Slot[], isDone: (slot: Slot) => boolean): number {
  const index = slots.findIndex((slot) => !isDone(slot));
  return index === -1 ? slots.length : index;
}

const sender = setup({
  types: {
    input: {} as { modulus: number },
    context: {} as Window<{ payload: string; isAcked: boolean }>,
    events: {} as Submit | Received<Ack>,
    emitted: {} as Sent<Frame> | Handover,
  },
  actions: {
    resend: enqueueActions(({ context, enqueue }) => {
      for (const [index, { payload, isAcked }] of context.slots.entries()) {
        const sequence = sequenceAt(context, index);
        if (!isAcked) enqueue.emit({ type: 'frame', to: 'receiver', sequence, payload });
      }
    }),
  },
}).createMachine({
  context: ({ input }) => ({ modulus: input.modulus, start: 0, slots: [] }),
  initial: 'open',
  states: { open: { after: { 1000: { target: 'open', reenter: true, actions: 'resend' } } } },
  on: {
    submit: {
      guard: ({ context }) => context.slots.length < WINDOW_SIZE,
      actions: enqueueActions(({ context, event: { payload }, enqueue }) => {
        const sequence = sequenceAt(context, context.slots.length);
        enqueue.assign({ slots: [...context.slots, { payload, isAcked: false }] });
        enqueue.emit({ type: 'submitted', payload });
        enqueue.emit({ type: 'frame', to: 'receiver', sequence, payload });
      }),
    },
    ack: {
      actions: assign(({ context, event }) => {
        const slots = context.slots.map(({ payload, isAcked }, index) => ({
          payload,
          isAcked: isAcked || sequenceAt(context, index) === event.sequence,
        }));
        const count = countLeading(slots, ({ isAcked }) => isAcked);
        return { start: sequenceAt(context, count), slots: slots.slice(count) };
      }),
    },
  },
});

const receiver = setup({
  types: {
    input: {} as { modulus: number },
    context: {} as Window<string | null>,
    events: {} as Received<Frame>,
    emitted: {} as Sent<Ack> | Handover,
  },
  actions: {
    acknowledge: reply(({ event: { sequence } }) => ({ type: 'ack', sequence })),
    buffer: assign(({ context, event }) => ({
      slots: context.slots.map(
        (slot, index) =>
          slot ?? (sequenceAt(context, index) === event.sequence ? event.payload : null),
      ),
    })),
    deliver: enqueueActions(({ context, enqueue }) => {
      const { slots } = context;
      const count = countLeading(slots, (slot) => slot !== null);
      for (const slot of slots.slice(0, count)) enqueue.emit({ type: 'delivered', payload: slot! });
      enqueue.assign({
        start: sequenceAt(context, count),
        slots: slots.map((_, index) => slots[index + count] ?? null),
      });
    }),
  },
}).createMachine({
  context: ({ input }) => ({
    modulus: input.modulus,
    start: 0,
    slots: Array.from({ length: WINDOW_SIZE }, () => null),
  }),
  on: { frame: { actions: ['acknowledge', 'buffer', 'deliver'] } },
});

/** Selective repeat, whose channels keep growing. It has the bug unless you set `fixed`. */
export const selectiveRepeat = defineProtocol({
  id: 'selective-repeat',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => {
    const input = { modulus: fixed ? 4 : 3 };
    return {
      sender: role(sender, { input, stimuli: submissions }),
      receiver: role(receiver, { input }),
    };
  },
  network: { order: 'fifo', loss: { max: 'unbounded' } },
  budgets: ({ fixed }) => (fixed ? { sender: { 1000: 5, submit: 2 } } : undefined),
  monitors: { inOrderDelivery },
});
