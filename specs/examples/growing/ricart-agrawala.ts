// A node draws a ticket, and enters the critical section once both peers have given permission.
// A peer with a lower ticket defers its permission until it has left the critical section.
// Planted bug: each node counts its own tickets, so a late request can outrank a node that is
// inside.
// Fix: a new ticket exceeds every ticket that the node has received.
// Source: Ricart & Agrawala, "An Optimal Algorithm for Mutual Exclusion in Computer
// Networks", 1981.
import { boolean, broadcast, defineProtocol, processIds, reply, role } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, enqueueActions, setup } from 'xstate';

type Request = { type: 'request'; ticket: number };
type Permit = { type: 'permit' };
type Input = { id: string; fixed: boolean };
type Context = Input & {
  ticket: number;
  seenMax: number;
  awaited: number;
  deferred: readonly string[];
};

const nodes = processIds('node', 3);

function hasPriority({ id, ticket }: Context, request: Received<Request>): boolean {
  return ticket === request.ticket ? id < request.from : ticket < request.ticket;
}

const node = setup({
  types: {
    input: {} as Input,
    context: {} as Context,
    events: {} as Received<Request | Permit> | { type: 'acquire' },
    emitted: {} as Sent<Request | Permit>,
  },
  actions: {
    drawTicket: assign(({ context: { fixed, seenMax, ticket } }) => ({
      ticket: fixed ? seenMax + 1 : ticket + 1,
      awaited: nodes.length - 1,
    })),
    askPeers: broadcast(
      ({ context }) => nodes.filter((id) => id !== context.id),
      ({ context: { ticket } }) => ({ type: 'request', ticket }),
    ),
    permitDeferred: enqueueActions(({ context, enqueue }) => {
      for (const to of context.deferred) enqueue.emit({ type: 'permit', to });
      enqueue.assign({ deferred: [] });
    }),
  },
}).createMachine({
  context: ({ input }) => ({ ...input, ticket: 0, seenMax: 0, awaited: 0, deferred: [] }),
  initial: 'idle',
  states: {
    idle: {
      id: 'idle',
      on: { acquire: { target: 'competing', actions: ['drawTicket', 'askPeers'] } },
    },
    competing: {
      initial: 'waiting',
      states: {
        waiting: {
          always: { guard: ({ context }) => context.awaited === 0, target: 'inside' },
          on: { permit: { actions: assign(({ context }) => ({ awaited: context.awaited - 1 })) } },
        },
        inside: { after: { 10: { target: '#idle', actions: 'permitDeferred' } } },
      },
      on: {
        request: {
          guard: ({ context, event }) => hasPriority(context, event),
          actions: assign(({ context, event }) => ({
            seenMax: Math.max(context.seenMax, event.ticket),
            deferred: context.deferred.concat(event.from).sort(),
          })),
        },
      },
    },
  },
  on: {
    request: {
      actions: [
        assign(({ context, event }) => ({ seenMax: Math.max(context.seenMax, event.ticket) })),
        reply({ type: 'permit' }),
      ],
    },
  },
});

/** Mutual exclusion with tickets that keep growing. It has the bug unless you set `fixed`. */
export const ricartAgrawala = defineProtocol({
  id: 'ricart-agrawala',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    node: role(node, {
      count: nodes.length,
      input: ({ id }) => ({ id, fixed }),
      stimuli: ['acquire'],
    }),
  }),
  properties: ({ invariant, leadsTo }) => ({
    mutualExclusion: invariant(
      'two nodes are never in the critical section together',
      (view) => view.count('node', (one) => one.matches({ competing: 'inside' })) < 2,
    ),
    noStarvation: leadsTo('the node that loses every tie eventually enters', {
      whenever: (view) => view.process('node3').matches({ competing: 'waiting' }),
      eventually: (view) => view.process('node3').matches({ competing: 'inside' }),
    }),
  }),
});
