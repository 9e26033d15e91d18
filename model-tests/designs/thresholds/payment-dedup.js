// Bug: the gateway remembers only the last `threshold` payment keys. Run: a charge is duplicated,
// the copy lingers while threshold later payments complete, then arrives and is charged again.
// Fix: keep the highest evicted id of each till, and refuse ids up to it.
import { boolean, defineProtocol, integer, monitor, observer, reply, role, send } from 'faultline';
import { assign, createMachine, emit } from 'xstate';

const confirm = reply(({ event }) => ({ type: 'paid', id: event.id }));
const gateway = createMachine({
  context: ({ input }) => ({ ...input, recent: [], floor: {} }),
  on: {
    charge: [
      {
        guard: ({ context, event }) =>
          event.id <= (context.floor[event.from] ?? 0) ||
          context.recent.some(({ till, id }) => till === event.from && id === event.id),
        actions: confirm,
      },
      {
        actions: [
          assign(({ context, event }) => {
            const recent = [...context.recent, { till: event.from, id: event.id }];
            const old = recent.length > context.threshold ? recent.shift() : null;
            return {
              recent,
              floor:
                old && context.fixed ? { ...context.floor, [old.till]: old.id } : context.floor,
            };
          }),
          emit(({ event }) => ({ type: 'charged', till: event.from, id: event.id })),
          confirm,
        ],
      },
    ],
  },
});

const till = createMachine({
  context: { id: 0 },
  initial: 'idle',
  states: {
    idle: {
      on: { sale: { target: 'paying', actions: assign({ id: ({ context }) => context.id + 1 }) } },
    },
    paying: {
      entry: send('gateway', ({ context }) => ({ type: 'charge', id: context.id })),
      on: { paid: { guard: ({ context, event }) => event.id === context.id, target: 'idle' } },
    },
  },
});

const ledger = observer(
  { last: {} },
  {
    charged: ({ last }, { till, id }) =>
      id > (last[till] ?? 0) && { last: { ...last, [till]: id } },
  },
);

export const paymentDedup = defineProtocol({
  id: 'payment-dedup',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 32 }),
  },
  roles: (input) => ({
    gateway: role(gateway, { input }),
    till: role(till, { count: 2, stimuli: ['sale'] }),
  }),
  network: { duplication: { max: 1 } },
  budgets: ({ fixed }) => (fixed ? { till: { sale: 3 } } : undefined),
  monitors: { chargedOnce: monitor('no payment is charged twice', ledger) },
});
