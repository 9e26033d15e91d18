// Leaders on etcd and ZooKeeper with real durations. Their revisions and transaction ids count up
// forever.
import { boolean, defineProtocol, integer, processIds, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';
import { etcd } from 'faultline/specs/etcd';
import { ensemble } from 'faultline/specs/zookeeper';

const time = { timeouts: 'timed', tick: 50, delayMax: 1 };
const nodes = processIds('node', 2);
const leaders = (view) => view.count('node', (one) => one.matches('leading'));
const key = ['leader'];
const txn = (compare, ...success) => ({ type: 'txn', call: 0, compare, success, failure: [] });

/** Without `fixed`, a node misses a deletion between its attempt and its watch. */
const watcher = createMachine({
  context: ({ input }) => input,
  initial: 'trying',
  states: {
    trying: {
      entry: send('etcd', ({ context: { id } }) =>
        txn([{ key, createRevision: 0 }], { kind: 'put', key, value: id, lease: id }),
      ),
      on: {
        txnResponse: [
          { guard: ({ event }) => event.succeeded, target: 'leading' },
          {
            target: 'waiting',
            actions: send('etcd', ({ context, event }) => ({
              type: 'watch',
              key,
              only: 'delete',
              startRevision: context.fixed ? event.revision + 1 : 0,
            })),
          },
        ],
      },
    },
    waiting: {
      on: { watchResponse: 'trying' },
      exit: send('etcd', { type: 'watchCancel', watch: 0 }),
    },
    leading: {
      on: {
        resign: { target: 'resting', actions: send('etcd', txn([], { kind: 'delete', key })) },
      },
    },
    resting: { after: { 5000: 'trying' } },
  },
});

export const etcdLeader = defineProtocol({
  id: 'etcd-leader',
  parameters: { fixed: boolean({}), historyMax: integer({ min: 0, max: 9 }) },
  roles: ({ fixed }) => ({
    etcd: etcd({ sessions: nodes, ttl: 60_000 }),
    node: role(watcher, { count: 2, input: ({ id }) => ({ id, fixed }), stimuli: ['resign'] }),
  }),
  faults: { crash: { roles: ['node'], max: 1 } },
  time,
  properties: ({ invariant, alwaysEventually }) => ({
    alone: invariant('at most one node leads', (view) => leaders(view) <= 1),
    led: alwaysEventually('some node leads', (view) => leaders(view) > 0),
    short: invariant(
      'the history is short',
      (view) =>
        view.parameters.historyMax === 0 ||
        view.process('etcd').context.store.history.length <= view.parameters.historyMax,
    ),
  }),
});

const path = { directory: '', name: 'leader' };

/** A leader that is cut off works for `workMs` after its request, and its session lasts 6 s. */
const worker = createMachine(
  {
    context: ({ input }) => ({ ...input, until: 0 }),
    initial: 'trying',
    states: {
      trying: {
        entry: [
          assign({ until: ({ context }) => Date.now() + context.workMs }),
          send('zookeeper', ({ context: { session } }) => ({
            type: 'create',
            session,
            ...path,
            ephemeral: true,
          })),
        ],
        on: {
          created: { guard: ({ context }) => Date.now() < context.until, target: 'leading' },
          '*': 'resting',
        },
      },
      leading: {
        after: { rest: 'resting' },
        exit: send('zookeeper', ({ context: { session } }) => ({ type: 'delete', session, path })),
      },
      resting: { entry: assign({ until: 0 }), after: { 1000: 'idle' } },
      idle: { on: { want: 'trying' } },
    },
  },
  { delays: { rest: ({ context }) => context.until - Date.now() } },
);

export const zooKeeperLeader = defineProtocol({
  id: 'zookeeper-leader',
  parameters: { workMs: integer({ min: 1, max: 10_000, default: 5999 }) },
  roles: ({ workMs }) => ({
    // The nodes write forever, so the backlog of a server that lags would keep growing.
    zookeeper: ensemble({ clients: nodes, sessionTimeoutMs: 6000, staleReads: false }),
    node: role(worker, {
      count: 2,
      input: ({ index }) => ({ session: index + 1, workMs }),
      stimuli: ['want'],
    }),
  }),
  faults: { partition: { max: 1, heal: false } },
  time,
  properties: ({ invariant }) => ({
    alone: invariant('at most one node leads', (view) => leaders(view) <= 1),
  }),
});
