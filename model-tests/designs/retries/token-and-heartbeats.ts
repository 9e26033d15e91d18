// Three nodes pass a token around a ring. Each node also sends heartbeats to a watcher, so any
// number of heartbeats can be in flight.
// Bug: if the network duplicates the token (`--duplication 1`), two nodes hold it at once.
// The design is correct only without duplicates. A search must therefore count the copies of the
// token exactly, while the heartbeats pile up.
import { defineProtocol, role, send } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, createMachine, setup } from 'xstate';

type Context = { next: string; holds: boolean };

const node = setup({
  types: {
    input: {} as Context,
    context: {} as Context,
    events: {} as Received<{ type: 'token' }> | { type: 'pass' },
    emitted: {} as Sent<{ type: 'token' } | { type: 'beat' }>,
  },
}).createMachine({
  context: ({ input }) => input,
  initial: 'up',
  states: {
    up: {
      after: { 1000: { target: 'up', reenter: true, actions: send('watcher', { type: 'beat' }) } },
    },
  },
  on: {
    token: { actions: assign({ holds: true }) },
    pass: {
      guard: ({ context }) => context.holds,
      actions: [assign({ holds: false }), send(({ context }) => context.next, { type: 'token' })],
    },
  },
});

const watcher = createMachine({
  initial: 'suspecting',
  states: {
    suspecting: { on: { beat: 'trusting' } },
    trusting: { after: { 3000: 'suspecting' } },
  },
});

/** A token ring whose nodes also send heartbeats. */
export const tokenAndHeartbeats = defineProtocol({
  id: 'ring',
  roles: () => ({
    node: role(node, {
      count: 3,
      stimuli: ['pass'],
      input: ({ index }) => ({ next: `node${((index + 1) % 3) + 1}`, holds: index === 0 }),
    }),
    watcher: role(watcher),
  }),
  properties: ({ invariant }) => ({
    alone: invariant('at most one node holds the token', (view) => {
      return view.count('node', ({ context }) => context.holds) <= 1;
    }),
  }),
});
