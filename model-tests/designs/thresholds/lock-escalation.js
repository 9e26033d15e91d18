// Bug (livelock): a transaction of threshold rows or more locks both shards, its home shard first,
// and backs off on a conflict. Run: both writers stage threshold rows and commit. In every round,
// each gets its home shard, is refused the other, and releases. One lucky round would end it. Fix:
// one global lock order.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const shard = createMachine({
  context: { owner: null, version: 0 },
  on: {
    lock: [
      {
        guard: ({ context }) => context.owner === null,
        actions: [assign({ owner: ({ event }) => event.from }), reply({ type: 'locked' })],
      },
      { actions: reply({ type: 'conflict' }) },
    ],
    unlock: { actions: assign({ owner: null }) },
    stage: { actions: reply({ type: 'staged' }) },
    apply: {
      actions: [
        assign({ version: ({ context }) => context.version + 1 }),
        reply({ type: 'applied' }),
      ],
    },
  },
});

const tell = (at, type) =>
  send(
    ({ context }) => context.order[at],
    ({ context }) => ({ type, txn: context.txn }),
  );
const finish = assign(({ context }) => ({ txn: context.txn + 1, rows: 0 }));
const writer = createMachine({
  context: ({ input }) => ({ ...input, txn: 1, rows: 0 }),
  initial: 'open',
  states: {
    open: {
      on: {
        update: 'staging',
        commit: [
          { guard: ({ context }) => context.rows >= context.threshold, target: 'first' },
          { guard: ({ context }) => context.rows > 0, target: 'small' },
        ],
      },
    },
    staging: {
      entry: tell(0, 'stage'),
      on: {
        staged: { target: 'open', actions: assign({ rows: ({ context }) => context.rows + 1 }) },
      },
    },
    small: { entry: tell(0, 'apply'), on: { applied: { target: 'open', actions: finish } } },
    first: {
      tags: 'escalating',
      entry: tell(0, 'lock'),
      on: { locked: 'second', conflict: 'backoff' },
    },
    second: {
      tags: 'escalating',
      entry: tell(1, 'lock'),
      on: { locked: 'bulk', conflict: { target: 'backoff', actions: tell(0, 'unlock') } },
    },
    backoff: { tags: 'escalating', after: { 100: 'first' } },
    bulk: {
      entry: tell(0, 'apply'),
      on: { applied: { target: 'open', actions: [tell(1, 'unlock'), tell(0, 'unlock'), finish] } },
    },
  },
});

export const lockEscalation = defineProtocol({
  id: 'lock-escalation',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1024, default: 50 }),
  },
  roles: ({ fixed, threshold }) => ({
    shard: role(shard, { count: 2 }),
    writer: role(writer, {
      count: 2,
      input: ({ index }) => ({
        threshold,
        order: fixed || index === 0 ? ['shard1', 'shard2'] : ['shard2', 'shard1'],
      }),
      stimuli: ['update', 'commit'],
    }),
  }),
  network: { order: 'fifo' },
  properties: ({ leadsTo }) => ({
    someoneWins: leadsTo('some escalating writer gets both locks', {
      whenever: (view) => view.all('writer').some((one) => one.hasTag('escalating')),
      eventually: (view) => view.all('writer').some((one) => one.matches('bulk')),
    }),
  }),
});
