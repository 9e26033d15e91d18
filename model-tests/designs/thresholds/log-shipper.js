// Bug (livelock): the shipper puts its whole backlog in one batch, and retries a rejected batch
// unchanged.
// Run: more than threshold lines are logged between two flushes. The collector rejects the batch as
// too large, and the shipper resends it forever. Fix: halve a rejected batch.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const collector = createMachine({
  context: ({ input }) => ({ batchMax: input.threshold, stored: 0 }),
  on: {
    batch: [
      {
        guard: ({ context, event }) => event.size > context.batchMax,
        actions: reply({ type: 'rejected' }),
      },
      {
        actions: [
          assign({ stored: ({ event }) => event.offset + event.size }),
          reply({ type: 'accepted' }),
        ],
      },
    ],
  },
});

const shipper = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, written: 0, shipped: 0, size: 0 }),
  on: { line: { actions: assign({ written: ({ context }) => context.written + 1 }) } },
  initial: 'idle',
  states: {
    idle: {
      always: { guard: ({ context }) => context.written > context.shipped, target: 'lingering' },
    },
    lingering: {
      after: {
        100: {
          target: 'posting',
          actions: assign({ size: ({ context }) => context.written - context.shipped }),
        },
      },
    },
    posting: {
      entry: send('collector', ({ context }) => ({
        type: 'batch',
        offset: context.shipped,
        size: context.size,
      })),
      on: {
        accepted: {
          target: 'idle',
          actions: assign(({ context }) => ({ shipped: context.shipped + context.size, size: 0 })),
        },
        rejected: {
          target: 'backoff',
          actions: assign({ size: ({ context: c }) => (c.fixed ? Math.ceil(c.size / 2) : c.size) }),
        },
      },
    },
    backoff: { after: { 1000: 'posting' } },
  },
});

export const logShipper = defineProtocol({
  id: 'log-shipper',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 25 }),
  },
  roles: (input) => ({
    shipper: role(shipper, { input, stimuli: ['line'] }),
    collector: role(collector, { input }),
  }),
  network: { order: 'fifo' },
  budgets: ({ fixed }) => (fixed ? { shipper: { line: 30 } } : undefined),
  properties: ({ leadsTo }) => ({
    shipped: leadsTo('a flush eventually succeeds', {
      whenever: (view) => view.process('shipper').context.size > 0,
      eventually: (view) => view.process('shipper').context.size === 0,
    }),
  }),
});
