// Fischer's mutual exclusion (Lamport 1987, "A Fast Mutual Exclusion Algorithm"), with the register
// as a process. A message takes up to 10 ms, so the wait must exceed 20 ms. `tchecker.ts` has the
// same model.
import { defineProtocol, integer, reply, role, send } from '#faultline';
import { assign, createMachine } from 'xstate';

const register = createMachine({
  context: { owner: null },
  on: {
    read: { actions: reply(({ context: { owner } }) => ({ type: 'value', owner })) },
    write: { actions: [assign({ owner: ({ event }) => event.owner }), reply({ type: 'written' })] },
  },
});

const reading = (guard, target) => ({
  entry: send('register', { type: 'read' }),
  on: {
    value: [
      { guard, target },
      { target: 'testing', reenter: true },
    ],
  },
});
const writing = (ownerOf, target) => ({
  entry: send('register', ({ context }) => ({ type: 'write', owner: ownerOf(context) })),
  on: { written: target },
});

const node = (waitMs) =>
  createMachine({
    context: ({ input }) => input,
    initial: 'idle',
    states: {
      idle: { on: { want: 'testing' } },
      testing: reading(({ event }) => event.owner === null, 'claiming'),
      claiming: writing(({ id }) => id, 'waiting'),
      waiting: { after: { [waitMs]: 'checking' } },
      checking: reading(({ context, event }) => event.owner === context.id, 'critical'),
      critical: { on: { leave: 'leaving' } },
      leaving: writing(() => null, 'idle'),
    },
  });

export const fischer = defineProtocol({
  id: 'fischer',
  parameters: {
    nodes: integer({ min: 2, max: 10, default: 3 }),
    wait: integer({ min: 1, max: 10_000_000, default: 45_000 }),
  },
  roles: ({ nodes, wait }) => ({
    register: role(register),
    node: role(node(wait), {
      count: nodes,
      input: ({ id }) => ({ id }),
      stimuli: ['want', 'leave'],
    }),
  }),
  time: { timeouts: 'timed', tick: 10, delayMax: 1 },
  properties: ({ invariant }) => ({
    mutex: invariant(
      'at most one node is critical',
      (view) => view.count('node', (one) => one.matches('critical')) <= 1,
    ),
  }),
});
