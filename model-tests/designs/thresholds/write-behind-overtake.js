// A cache holds shopping carts, and writes the changed ones to a database in batches. The periodic
// flush waits for the previous batch. When `limit` carts are dirty, the cache flushes at once.
//
// Bug: that forced flush doesn't wait, so it can overtake a slow batch. The slow batch then
// overwrites a newer cart, and the cache believes that everything is saved.
// Fix: the database accepts a row only if its revision is higher than the stored one. Run (limit =
// dirty carts = 250): create cart 1. The timer sends batch A. Edit cart 1, and create 249 more
// carts, which sends batch B. The database applies B, then A. Both acknowledgements arrive. The
// cache is clean, but the database has revision 1 of cart 1 instead of revision 2. About limit + 6
// steps.
import { boolean, defineProtocol, integer, role, send } from 'faultline';
import { assign, emit, setup } from 'xstate';

const FLUSH_INTERVAL = 5000;

const cache = setup({
  actions: {
    sendBatch: emit(({ context }) => ({
      type: 'upsert',
      to: 'database',
      rows: context.dirty.map((cart) => ({ cart, revision: context.carts[cart] })),
    })),
    markSent: assign(({ context }) => ({ dirty: [], pendingBatches: context.pendingBatches + 1 })),
  },
}).createMachine({
  context: ({ input }) => ({
    limit: input.limit,
    carts: {},
    dirty: [],
    pendingBatches: 0,
    nextCart: 1,
  }),
  initial: 'serving',
  states: {
    serving: {
      always: {
        guard: ({ context }) => context.dirty.length >= context.limit,
        actions: ['sendBatch', 'markSent'],
      },
      after: {
        [FLUSH_INTERVAL]: [
          {
            guard: ({ context }) => context.dirty.length > 0 && context.pendingBatches === 0,
            target: 'serving',
            reenter: true,
            actions: ['sendBatch', 'markSent'],
          },
          { target: 'serving', reenter: true },
        ],
      },
      on: {
        create: {
          actions: assign(({ context }) => {
            const cart = `cart-${context.nextCart}`;
            return {
              carts: { ...context.carts, [cart]: 1 },
              dirty: [...context.dirty, cart],
              nextCart: context.nextCart + 1,
            };
          }),
        },
        edit: {
          actions: assign(({ context, event }) => ({
            carts: { ...context.carts, [event.cart]: context.carts[event.cart] + 1 },
            dirty: context.dirty.includes(event.cart)
              ? context.dirty
              : [...context.dirty, event.cart],
          })),
        },
        saved: { actions: assign({ pendingBatches: ({ context }) => context.pendingBatches - 1 }) },
      },
    },
  },
});

const database = setup({}).createMachine({
  context: ({ input }) => ({ fixed: input.fixed, carts: {} }),
  on: {
    upsert: {
      actions: [
        assign(({ context, event }) => {
          const carts = { ...context.carts };
          for (const { cart, revision } of event.rows) {
            if (!context.fixed || revision > (carts[cart] ?? 0)) carts[cart] = revision;
          }
          return { carts };
        }),
        send('cache', { type: 'saved' }),
      ],
    },
  },
});

export const writeBehindOvertake = defineProtocol({
  id: 'write-behind-overtake',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 1000, default: 250 }),
  },
  roles: ({ fixed, limit }) => ({
    cache: role(cache, {
      input: { limit },
      stimuli: ({ context }) => [
        { type: 'create' },
        ...Object.keys(context.carts).map((cart) => ({ type: 'edit', cart })),
      ],
    }),
    database: role(database, { input: { fixed } }),
  }),
  budgets: ({ fixed }) => (fixed ? { cache: { create: 2, edit: 2 } } : undefined),
  properties: ({ invariant }) => ({
    cleanMeansSaved: invariant(
      'when the cache has nothing left to write, the database has every latest cart',
      (view) => {
        const { carts, dirty, pendingBatches } = view.process('cache').context;
        if (dirty.length > 0 || pendingBatches > 0) return true;
        const saved = view.process('database').context.carts;
        return Object.keys(carts).every((cart) => saved[cart] === carts[cart]);
      },
    ),
  }),
});
