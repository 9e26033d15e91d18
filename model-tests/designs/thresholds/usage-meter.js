// Bug: the biller reads the usage counter, and then deletes it. Run: threshold calls are metered,
// the biller reads the counter, one more INCR lands before the DEL, and that call is never billed.
// Fix: subtract the amount that was read.
import { boolean, defineProtocol, integer, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';
import { redis } from 'faultline/specs/redis';

const api = createMachine({
  context: { served: 0 },
  initial: 'idle',
  states: {
    idle: { on: { request: 'metering' } },
    metering: {
      entry: send('redis', { type: 'command', args: ['INCR', 'usage'] }),
      on: {
        reply: { target: 'idle', actions: assign({ served: ({ context }) => context.served + 1 }) },
      },
    },
  },
});

const biller = createMachine({
  context: ({ input }) => ({ ...input, billed: 0 }),
  initial: 'sleeping',
  states: {
    sleeping: { after: { 10000: 'reading' } },
    reading: {
      entry: send('redis', { type: 'command', args: ['GET', 'usage'] }),
      on: {
        reply: [
          {
            guard: ({ context, event }) => Number(event.value) < context.threshold,
            target: 'sleeping',
          },
          {
            target: 'resetting',
            actions: [
              assign({ billed: ({ context, event }) => context.billed + Number(event.value) }),
              send('redis', ({ context, event }) => ({
                type: 'command',
                args: context.fixed ? ['INCRBY', 'usage', -Number(event.value)] : ['DEL', 'usage'],
              })),
            ],
          },
        ],
      },
    },
    resetting: { on: { reply: 'sleeping' } },
  },
});

export const usageMeter = defineProtocol({
  id: 'usage-meter',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 100 }),
  },
  roles: (input) => ({
    redis: redis({}),
    api: role(api, { count: 2, stimuli: ['request'] }),
    biller: role(biller, { input }),
  }),
  budgets: ({ fixed }) => (fixed ? { api: { request: 16 } } : undefined),
  properties: ({ invariant }) => ({
    allCounted: invariant('each served call is billed or pending', (view) => {
      const served = view.all('api').reduce((sum, one) => sum + one.context.served, 0);
      const pending = Number(view.process('redis').context.data?.usage?.value ?? 0);
      return view.process('biller').context.billed + pending >= served;
    }),
  }),
});
