/** Two leases whose safety depends on how many clocks are wrong, and by how much. */
import { broadcast, defineProtocol, reply, role, type Faults } from '#faultline';
import { assign, createMachine } from 'xstate';

const nodes = ['node1', 'node2', 'node3'];

/** A node votes for a new holder once its own clock says that the lease is over. */
const node = createMachine({
  context: () => ({ until: null as number | null }),
  on: {
    lend: { actions: assign({ until: ({ event }) => event.until as number }) },
    ask: {
      guard: ({ context }) => context.until !== null && Date.now() >= context.until,
      actions: reply({ type: 'vote' }),
    },
  },
});

const time = { timeouts: 'timed', tick: 1000, delayMax: 1 } as const;

/** The next holder needs the votes of two out of three nodes, so one wrong clock does no harm. */
export function quorumLease(faults: Faults) {
  const holder = createMachine({
    context: () => ({ until: Date.now() + 3000 }),
    entry: broadcast(nodes, ({ context }) => ({ type: 'lend', until: context.until })),
  });
  const next = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { go: { target: 'none', actions: broadcast(nodes, { type: 'ask' }) } } },
      none: { on: { vote: 'one' } },
      one: { on: { vote: 'working' } },
      working: {},
    },
  });
  return defineProtocol({
    id: 'quorum-lease',
    roles: () => ({
      node: role(node, { count: 3 }),
      holder: role(holder),
      next: role(next, { stimuli: ['go'] }),
    }),
    time,
    faults,
    properties: ({ invariant }) => ({
      oneHolder: invariant(
        'the next holder waits for the end of the lease',
        (view) =>
          view.now >= view.process('holder').context.until ||
          !view.process('next').matches('working'),
      ),
    }),
  });
}

/**
 * A single node frees a lease after a margin. Its clock must be ahead by more than the margin to do
 * harm.
 */
export function marginLease(marginMs: number, faults: Faults) {
  const until = 1_350_000_002_000;
  const server = createMachine({
    initial: 'lent',
    states: {
      lent: { on: { look: { guard: () => Date.now() >= until + marginMs, target: 'free' } } },
      free: {},
    },
  });
  return defineProtocol({
    id: 'margin-lease',
    roles: () => ({ node: role(server, { stimuli: ['look'] }) }),
    time,
    faults,
    properties: ({ invariant }) => ({
      lasts: invariant(
        'the lease lasts until its end',
        (view) => view.now >= until || view.process('node').matches('lent'),
      ),
    }),
  });
}
