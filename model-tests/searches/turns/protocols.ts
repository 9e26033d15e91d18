/** Protocols for which the plain search isn't enough. Each is right with `fixed`. */
import { boolean, choice, defineProtocol, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const fixed = boolean({ default: false });
const time = { timeouts: 'timed', tick: 1000 } as const;

/** Sends an order every second, until it is confirmed. Nothing reads its timestamps. */
function client(stamp: string) {
  return createMachine({
    context: () => ({ since: stamp === 'context' ? Date.now() : 0 }),
    initial: 'asking',
    states: {
      asking: {
        entry: send('shop', () => ({ type: 'order', at: stamp === 'message' ? Date.now() : 0 })),
        on: { confirmed: 'served' },
        after: { 1000: { target: 'asking', reenter: true } },
      },
      served: {},
    },
  });
}

/** Ships each order unless it remembers it. */
function shop(remembers: (until: number) => boolean, now: () => number) {
  return createMachine({
    context: { parcels: 0, until: 0 },
    on: {
      order: [
        { guard: ({ context }) => remembers(context.until), actions: reply({ type: 'confirmed' }) },
        {
          actions: assign(({ context }) => ({
            parcels: Math.min(2, context.parcels + 1),
            until: now() + 3000,
          })),
        },
      ],
    },
  });
}

function shipping(id: string, { resends, expires }: { resends: boolean; expires: boolean }) {
  const order = send('shop', { type: 'order' });
  return defineProtocol({
    id,
    parameters: { fixed },
    roles: (given) => ({
      client: role(resends ? client('none') : createMachine({ entry: [order, order] as never })),
      shop: role(
        shop(
          (until) => (given.fixed ? until > 0 : expires && Date.now() < until),
          () => (expires ? Date.now() : 0),
        ),
      ),
    }),
    ...(expires && { time }),
    properties: ({ invariant, reachable }) => ({
      once: invariant('one parcel at most', (view) => view.process('shop').context.parcels <= 1),
      ships: reachable('a parcel leaves', (view) => view.process('shop').context.parcels === 1),
    }),
  });
}

/** Only the covering search can finish it. */
export const retries = shipping('retries', { resends: true, expires: false });
/** Only aging covers all its time. */
export const deadlines = shipping('deadlines', { resends: false, expires: true });
/** It needs the covering search and aging together. */
export const both = shipping('both', { resends: true, expires: true });

/** Has 10¹² states, and a bug after 108 steps. */
export const large = defineProtocol({
  id: 'large',
  parameters: { fixed },
  roles: (given) => {
    const worker = createMachine({
      context: { done: 0 },
      on: {
        work: {
          actions: assign({
            done: ({ context }) => Math.min(given.fixed ? 8 : 9, context.done + 1),
          }),
        },
      },
    });
    return { worker: role(worker, { count: 12, stimuli: ['work'] }) };
  },
  properties: ({ invariant, reachable }) => ({
    once: invariant(
      'not all overwork',
      (view) => view.count('worker', ({ context }) => context.done === 9) < 12,
    ),
    works: reachable(
      'one works',
      (view) => view.count('worker', ({ context }) => context.done > 0) > 0,
    ),
  }),
});

/** Unless it is fixed, the shop confirms only the first order. */
export const livelock = defineProtocol({
  id: 'livelock',
  parameters: { fixed, stamp: choice(['none', 'context', 'message'], { default: 'none' }) },
  roles: (given) => {
    const confirm = { target: 'booked', actions: reply({ type: 'confirmed' }) };
    const states = {
      fresh: { on: { order: confirm } },
      booked: { on: { order: given.fixed ? confirm : [] } },
    };
    return {
      client: role(client(given.stamp)),
      shop: role(createMachine({ initial: 'fresh', states } as never)),
    };
  },
  network: { loss: { max: 1 } },
  time,
  properties: ({ eventually }) => ({
    served: eventually('the client is served', (view) => view.process('client').matches('served')),
  }),
});

/** Never ends: each request has a new id, or equal requests pile up in a queue. */
export const growing = defineProtocol({
  id: 'growing',
  parameters: { ids: boolean({ default: false }) },
  roles: ({ ids }) => {
    const sender = createMachine({
      context: { id: 0 },
      on: {
        ask: {
          actions: [
            assign({ id: ({ context }) => context.id + Number(ids) }),
            send('sink', ({ context }) => ({ type: 'request', id: context.id })),
          ],
        },
      },
    });
    return {
      sender: role(sender, { stimuli: ['ask'] }),
      sink: role(createMachine({ on: { request: { actions: reply({ type: 'done' }) } } })),
    };
  },
  network: ({ ids }) => ({ order: ids ? 'unordered' : 'fifo' }),
  properties: ({ invariant }) => ({
    up: invariant('it is up', (view) => view.process('sink').alive),
  }),
});
