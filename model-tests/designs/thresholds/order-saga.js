// Bug: when its retries run out, the saga refunds the order, even if the last attempt only timed
// out.
// Run: threshold attempts for one order are refused as out of stock, or time out. The warehouse
// restocks and ships on an unanswered attempt, and the saga refunds. Fix: cancel at the warehouse
// before refunding.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const answer = (type) => reply(({ event }) => ({ type, order: event.order }));
const already = {
  guard: ({ context, event }) => event.order === context.shipped,
  actions: answer('shipped'),
};
const close = assign({ closed: ({ context, event }) => Math.max(context.closed, event.order) });
const warehouse = createMachine({
  context: { stocked: true, shipped: 0, closed: 0 },
  on: {
    restock: { guard: ({ context }) => !context.stocked, actions: assign({ stocked: true }) },
    ship: [
      already,
      {
        guard: ({ context, event }) => context.stocked && event.order > context.closed,
        actions: [
          assign({ stocked: false, shipped: ({ event }) => event.order }),
          close,
          answer('shipped'),
        ],
      },
      { actions: answer('refused') },
    ],
    cancel: [already, { actions: [close, answer('cancelled')] }],
  },
});

const current = ({ context, event }) => event.order === context.order;
const ask = (type) => send('warehouse', ({ context }) => ({ type, order: context.order }));
const refund = assign({ refunded: ({ context }) => context.order });
const saga = createMachine({
  context: ({ input }) => ({ ...input, order: 0, left: 0, refunded: null }),
  on: { shipped: { guard: current, target: '.idle' } },
  initial: 'idle',
  states: {
    idle: {
      on: {
        buy: {
          target: 'trying',
          actions: assign(({ context: c }) => ({ order: c.order + 1, left: c.threshold })),
        },
      },
    },
    trying: {
      entry: [assign({ left: ({ context }) => context.left - 1 }), ask('ship')],
      on: { refused: { guard: current, target: 'failed' } },
      after: { 2000: 'failed' },
    },
    failed: {
      always: [
        { guard: ({ context }) => context.left > 0, target: 'backoff' },
        { guard: ({ context }) => context.fixed, target: 'cancelling' },
        { target: 'idle', actions: refund },
      ],
    },
    backoff: { after: { 5000: 'trying' } },
    cancelling: {
      entry: ask('cancel'),
      on: { cancelled: { guard: current, target: 'idle', actions: refund } },
      after: { 2000: { target: 'cancelling', reenter: true } },
    },
  },
});

export const orderSaga = defineProtocol({
  id: 'order-saga',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 15 }),
  },
  roles: (input) => ({
    saga: role(saga, { input, stimuli: ['buy'] }),
    warehouse: role(warehouse, { stimuli: ['restock'] }),
  }),
  network: { loss: { max: 2 } },
  budgets: ({ fixed }) => (fixed ? { saga: { buy: 2 } } : undefined),
  properties: ({ invariant }) => ({
    notBoth: invariant(
      'no order is both shipped and refunded',
      (view) => view.process('saga').context.refunded !== view.process('warehouse').context.shipped,
    ),
  }),
});
