// One hash slot moves from `node1` to `node2` in a Redis cluster. The nodes ping each other at any
// time. A ping has the sender's epoch, and says whether the sender claims the slot. The claim with
// the higher epoch wins, and a node answers an outdated claim with an `update`.
// Bug: the old owner later raises its epoch for another slot. A third node credits that epoch to
// the old owner's claim, and its `update` takes the slot from the new owner. No node serves the
// slot.
// Fix: a node notes that the owner has stopped claiming the slot, and then accepts any other claim.
// Based on: https://github.com/redis/redis/pull/12344
import { boolean, defineProtocol, integer, processIds, reply, role, send, weak } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Message =
  | { type: 'ping'; epoch: number; claims: boolean }
  | { type: 'update'; node: string; epoch: number }
  | { type: 'handOver' };
type Stimulus = { type: 'gossip'; peer: string } | { type: 'migrate' } | { type: 'bump' };
type Context = {
  me: string;
  fixed: boolean;
  /** The node that owns the slot, as far as this node knows. */
  owner: string;
  /** Whether the latest ping of `owner` didn't claim the slot. Only the fix sets this field. */
  unclaimed: boolean;
  /** The highest known epoch of each node. */
  epochs: Record<string, number>;
  /** How many more times this node may raise its epoch for another slot. */
  bumps: number;
};

const node = setup({
  types: {
    input: {} as { me: string; all: readonly string[]; fixed: boolean },
    context: {} as Context,
    events: {} as Received<Message> | Stimulus,
    emitted: {} as Sent<Message>,
  },
}).createMachine({
  context: ({ input: { me, all, fixed } }) => ({
    me,
    fixed,
    owner: 'node1',
    unclaimed: false,
    bumps: me === 'node1' ? 1 : 0,
    epochs: Object.fromEntries(all.map((id) => [id, 0])),
  }),
  on: {
    gossip: {
      guard: ({ context, event }) => event.peer !== context.me,
      actions: send(
        ({ event }) => event.peer,
        ({ context }) => ({
          type: 'ping',
          epoch: context.epochs[context.me]!,
          claims: context.owner === context.me,
        }),
      ),
    },
    migrate: {
      guard: ({ context }) =>
        context.me === 'node1' && context.owner === context.me && context.bumps > 0,
      actions: send('node2', { type: 'handOver' }),
    },
    handOver: {
      guard: ({ context }) => context.epochs[context.me] === 0,
      actions: assign(({ context }) => ({
        owner: context.me,
        unclaimed: false,
        epochs: withOwnEpochRaised(context),
      })),
    },
    // The old owner imports another slot.
    bump: {
      guard: ({ context }) => context.bumps > 0 && context.owner !== context.me,
      actions: assign(({ context }) => ({
        bumps: context.bumps - 1,
        epochs: withOwnEpochRaised(context),
      })),
    },
    ping: [
      // The fix must ignore an old ping that arrives after a newer one.
      { guard: ({ context, event }) => context.fixed && event.epoch < context.epochs[event.from]! },
      // The sender's claim wins.
      {
        guard: ({ context, event }) =>
          event.claims &&
          event.from !== context.owner &&
          (context.unclaimed || event.epoch > context.epochs[context.owner]!),
        actions: assign(({ context, event }) => ({
          owner: event.from,
          unclaimed: false,
          epochs: withEpoch(context, event.from, event.epoch),
        })),
      },
      // The sender's claim is outdated.
      {
        guard: ({ context, event }) =>
          event.claims &&
          event.from !== context.owner &&
          event.epoch < context.epochs[context.owner]!,
        actions: reply(({ context }) => ({
          type: 'update',
          node: context.owner,
          epoch: context.epochs[context.owner]!,
        })),
      },
      {
        actions: assign(({ context, event }) => ({
          epochs: withEpoch(context, event.from, event.epoch),
          unclaimed:
            event.from === context.owner ? context.fixed && !event.claims : context.unclaimed,
        })),
      },
    ],
    update: {
      guard: ({ context, event }) =>
        event.node !== context.me &&
        event.epoch > context.epochs[event.node]! &&
        event.epoch > context.epochs[context.owner]!,
      actions: assign(({ context, event }) => ({
        owner: event.node,
        unclaimed: false,
        epochs: withEpoch(context, event.node, event.epoch),
      })),
    },
  },
});

/** Gives this node a higher epoch than any that it knows. */
function withOwnEpochRaised(context: Context): Context['epochs'] {
  return { ...context.epochs, [context.me]: Math.max(...Object.values(context.epochs)) + 1 };
}

/** Records the epoch of a node, unless a higher one is known. */
function withEpoch(context: Context, id: string, epoch: number): Context['epochs'] {
  return { ...context.epochs, [id]: Math.max(context.epochs[id]!, epoch) };
}

/** The migration of a slot in a Redis cluster. The model has the bug unless you set `fixed`. */
export const slotMigration = defineProtocol({
  id: 'slots',
  parameters: {
    nodes: integer({ min: 3, max: 5, default: 3 }),
    fixed: boolean({ default: false }),
  },
  roles: ({ nodes, fixed }) => {
    const all = processIds('node', nodes);
    return {
      node: role(node, {
        count: nodes,
        input: ({ id }) => ({ me: id, all, fixed }),
        stimuli: ['migrate', 'bump', ...all.map((peer) => ({ type: 'gossip' as const, peer }))],
      }),
    };
  },
  network: { order: 'unordered' },
  copiesMax: ({ fixed }) => (fixed ? 4 : undefined),
  properties: ({ invariant, eventuallyAlways }) => ({
    owned: invariant('some node serves the slot', (view) =>
      view.all('node').some(({ id, context }) => context.owner === id),
    ),
    converges: eventuallyAlways(
      'in the end all nodes name the same owner',
      (view) => new Set(view.all('node').map(({ context }) => context.owner)).size === 1,
      { fairness: [weak('deliver'), weak({ kind: 'stimulus', event: 'gossip', each: true })] },
    ),
  }),
});
