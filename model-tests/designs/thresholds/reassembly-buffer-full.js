// A stream has numbered frames, cumulative acknowledgements, and a timer that resends the oldest
// open frame. The receiver holds up to `limit` frames that arrive behind a gap.
//
// Bug: with a full buffer, the receiver discards every frame, including the one that would close
// the gap and empty the buffer.
// Fix: always accept the next expected frame, which needs no room in the buffer. Run (limit =
// frames held = 50): the application writes 51 frames and calls flush. Frame 1 is lost. Frames
// 2..51 fill the buffer, and their 50 acknowledgements still ask for frame 1. About 3 * limit + 3
// steps, and then a cycle of 3 steps: the sender resends frame 1, the receiver discards it, and
// asks for frame 1 again.
import { boolean, defineProtocol, integer, role, send } from 'faultline';
import { assign, setup } from 'xstate';

const RETRANSMIT_TIMEOUT = 1000;

const sender = setup({}).createMachine({
  context: ({ input }) => ({ window: input.window, nextSeq: 1, unacked: [], flushUpTo: null }),
  on: {
    write: {
      guard: ({ context }) => context.unacked.length < context.window,
      actions: [
        send('receiver', ({ context }) => ({ type: 'frame', seq: context.nextSeq })),
        assign(({ context }) => ({
          unacked: [...context.unacked, context.nextSeq],
          nextSeq: context.nextSeq + 1,
        })),
      ],
    },
    flush: {
      guard: ({ context }) => context.flushUpTo === null && context.unacked.length > 0,
      actions: assign({ flushUpTo: ({ context }) => context.unacked.at(-1) }),
    },
    ack: {
      actions: assign(({ context, event }) => ({
        unacked: context.unacked.filter((seq) => seq >= event.expected),
        flushUpTo:
          context.flushUpTo !== null && context.flushUpTo < event.expected
            ? null
            : context.flushUpTo,
      })),
    },
  },
  initial: 'idle',
  states: {
    idle: { always: { guard: ({ context }) => context.unacked.length > 0, target: 'waiting' } },
    waiting: {
      always: { guard: ({ context }) => context.unacked.length === 0, target: 'idle' },
      after: {
        [RETRANSMIT_TIMEOUT]: {
          target: 'waiting',
          reenter: true,
          actions: send('receiver', ({ context }) => ({ type: 'frame', seq: context.unacked[0] })),
        },
      },
    },
  },
});

function receive({ expected, held, limit, fixed }, seq) {
  const isDuplicate = seq < expected || held.includes(seq);
  const hasRoom = held.length < limit || (fixed && seq === expected);
  if (isDuplicate || !hasRoom) return { expected, held };
  const frames = [...held, seq].sort((a, b) => a - b);
  let next = expected;
  while (frames.includes(next)) next += 1;
  return { expected: next, held: frames.filter((frame) => frame > next) };
}

const receiver = setup({}).createMachine({
  context: ({ input }) => ({ fixed: input.fixed, limit: input.limit, expected: 1, held: [] }),
  on: {
    frame: {
      actions: [
        assign(({ context, event }) => receive(context, event.seq)),
        send('sender', ({ context }) => ({ type: 'ack', expected: context.expected })),
      ],
    },
  },
});

export const reassemblyBufferFull = defineProtocol({
  id: 'reassembly-buffer-full',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 1000, default: 50 }),
  },
  roles: ({ fixed, limit }) => ({
    sender: role(sender, { input: { window: 2 * limit }, stimuli: ['write', 'flush'] }),
    receiver: role(receiver, { input: { fixed, limit } }),
  }),
  network: { order: 'fifo', loss: { max: 1 } },
  budgets: ({ fixed }) => (fixed ? { sender: { 1000: 8, write: 3 } } : undefined),
  properties: ({ leadsTo }) => ({
    flushReturns: leadsTo('all frames that were written before a flush are acknowledged', {
      whenever: (view) => view.process('sender').context.flushUpTo !== null,
      eventually: (view) => view.process('sender').context.flushUpTo === null,
    }),
  }),
});
