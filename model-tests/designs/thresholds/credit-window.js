// Bug: a sender with no credit waits for a window update, and never probes. Run: threshold frames
// are sent and acknowledged while the application reads nothing. It then drains the buffer, and the
// window update is lost. Both sides wait forever. Fix: a persist timer probes a closed window.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const status = ({ context: c }) => ({ type: 'ack', next: c.next, limit: c.read + c.threshold });
const receiver = createMachine({
  context: ({ input }) => ({ ...input, next: 0, read: 0 }),
  on: {
    frame: {
      actions: [
        assign({ next: ({ context, event }) => Math.max(context.next, event.seq + 1) }),
        reply(status),
      ],
    },
    probe: { actions: reply(status) },
    drain: {
      guard: ({ context }) => context.read < context.next,
      actions: [assign({ read: ({ context }) => context.next }), send('sender', status)],
    },
  },
});

const learn = assign(({ event }) => ({ seq: event.next, limit: event.limit }));
const sender = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, seq: 0, limit: input.threshold }),
  on: { ack: { actions: learn } },
  initial: 'ready',
  states: {
    ready: {
      always: { guard: ({ context }) => context.seq >= context.limit, target: 'blocked' },
      on: { write: 'sending' },
    },
    sending: {
      entry: send('receiver', ({ context }) => ({ type: 'frame', seq: context.seq })),
      on: {
        ack: {
          guard: ({ context, event }) => event.next > context.seq,
          target: 'ready',
          actions: learn,
        },
      },
      after: { 200: { target: 'sending', reenter: true } },
    },
    blocked: {
      always: { guard: ({ context }) => context.seq < context.limit, target: 'ready' },
      after: {
        1000: {
          guard: ({ context }) => context.fixed,
          target: 'blocked',
          reenter: true,
          actions: send('receiver', { type: 'probe' }),
        },
      },
    },
  },
});

export const creditWindow = defineProtocol({
  id: 'credit-window',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 48 }),
  },
  roles: (input) => ({
    sender: role(sender, { input, stimuli: ['write'] }),
    receiver: role(receiver, { input, stimuli: ['drain'] }),
  }),
  network: { order: 'fifo', loss: { max: 1 } },
  eventsMax: ({ fixed }) => (fixed ? 12 : undefined),
  properties: ({ deadlockFree }) => ({ flows: deadlockFree('the stream never stalls for good') }),
});
