// Clients poll every 100 ms for a lease of 45 s. Each obstacle keeps zones from a proof, and ticks
// have too many states.
import { choice, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine, enqueueActions } from 'xstate';

const pollMs = 100;
const leaseMs = 45_000;

const audit = (nameOf) =>
  enqueueActions(({ enqueue }) => enqueue.raise({ type: 'audit' }, { delay: 1000, id: nameOf() }));

const notes = {
  none: assign({}),
  remainder: assign({ bucket: () => Date.now() % 7 }),
  shortList: assign({ log: ({ context, event }) => [...context.log, event.from].slice(-2) }),
  list: assign({ log: ({ context, event }) => [...context.log, event.from] }),
  sameName: audit(() => 'audit'),
  newName: audit(() => `audit-${Date.now()}`),
};

const server = (obstacle) =>
  createMachine({
    context: { holder: null, grantedAt: 0, bucket: 0, log: [] },
    on: {
      acquire: [
        {
          guard: ({ context }) => !context.holder || Date.now() - context.grantedAt >= leaseMs,
          actions: [
            notes[obstacle],
            assign(({ event }) => ({ holder: event.from, grantedAt: Date.now() })),
            reply({ type: 'granted' }),
          ],
        },
        { actions: reply({ type: 'refused' }) },
      ],
    },
  });

const client = (workMs) =>
  createMachine({
    initial: 'idle',
    states: {
      idle: { on: { want: 'asking' } },
      asking: {
        entry: send('server', { type: 'acquire' }),
        on: { granted: 'holding', refused: 'waiting' },
      },
      waiting: { after: { [pollMs]: 'asking' } },
      holding: { after: { [workMs]: 'idle' }, on: { finish: 'idle' } },
    },
  });

export const polledLease = defineProtocol({
  id: 'polled-lease',
  parameters: {
    obstacle: choice(Object.keys(notes), { default: 'none' }),
    clients: integer({ min: 2, max: 9, default: 3 }),
    workMs: integer({ min: 100, max: 60_000, default: 40_000 }),
  },
  roles: ({ obstacle, clients, workMs }) => ({
    server: role(server(obstacle)),
    client: role(client(workMs), { count: clients, stimuli: ['want', 'finish'] }),
  }),
  time: { timeouts: 'timed', tick: pollMs, delayMax: 1 },
  properties: ({ invariant }) => ({
    alone: invariant(
      'at most one client holds the lease',
      (view) => view.count('client', (one) => one.matches('holding')) <= 1,
    ),
  }),
});
