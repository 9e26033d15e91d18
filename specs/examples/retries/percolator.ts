// A Percolator transaction with pessimistic locks, as in TiKV. The client locks every key,
// prewrites every key, and then commits the primary key, `key1`. When another transaction meets a
// lock, the locked key asks the primary key for the outcome. The primary key rolls back unless it
// has committed. The network may duplicate any message, any number of times.
// Bug: the primary key's rollback record is collapsed (deleted), and a late `lock` revives the
// transaction. The transaction commits, but an old `status` rolls back a secondary key.
// Fix: a rollback record that `cleanup` writes on the primary key is protected from collapsing.
// Based on: https://github.com/tikv/tikv/issues/7364
import {
  boolean,
  broadcast,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  send,
} from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Request = 'lock' | 'prewrite' | 'commit';
type Message =
  | { type: 'lock' }
  | { type: 'prewrite' }
  | { type: 'commit' }
  | { type: 'ok'; request: Request }
  | { type: 'cleanup' }
  | { type: 'status'; committed: boolean };

const key = setup({
  types: {
    input: {} as { fixed: boolean },
    context: {} as { fixed: boolean },
    events: {} as Received<Message> | { type: 'collapse' } | { type: 'lockMet' },
    emitted: {} as Sent<Message>,
  },
  actions: {
    askPrimary: send('key1', { type: 'cleanup' }),
    sayAborted: reply({ type: 'status', committed: false }),
  },
}).createMachine({
  id: 'key',
  context: ({ input }) => input,
  initial: 'empty',
  states: {
    empty: {
      on: {
        lock: { target: 'held.locked', actions: reply({ type: 'ok', request: 'lock' }) },
        cleanup: [
          { guard: ({ context }) => context.fixed, target: 'protected', actions: 'sayAborted' },
          { target: 'rolledBack', actions: 'sayAborted' },
        ],
      },
    },
    held: {
      initial: 'locked',
      on: {
        lockMet: { actions: 'askPrimary' },
        cleanup: { target: 'protected', actions: 'sayAborted' },
        status: [
          { guard: ({ event }) => event.committed, target: 'committed' },
          { target: 'rolledBack' },
        ],
      },
      states: {
        locked: {
          on: {
            prewrite: { target: 'prewritten', actions: reply({ type: 'ok', request: 'prewrite' }) },
          },
        },
        prewritten: {
          on: {
            commit: { target: '#key.committed', actions: reply({ type: 'ok', request: 'commit' }) },
          },
        },
      },
    },
    rolledBack: { on: { collapse: 'empty', cleanup: { actions: 'sayAborted' } } },
    protected: { on: { cleanup: { actions: 'sayAborted' } } },
    committed: { on: { cleanup: { actions: reply({ type: 'status', committed: true }) } } },
  },
});

const client = setup({
  types: {
    input: {} as { keys: readonly string[] },
    context: {} as { keys: readonly string[]; missing: readonly string[] },
    events: {} as Received<Message>,
    emitted: {} as Sent<Message>,
  },
  actions: {
    expectAll: assign({ missing: ({ context }) => context.keys }),
    recordAnswer: assign({
      missing: ({ context, event }) => context.missing.filter((id) => id !== event.from),
    }),
  },
  guards: { hasAll: ({ context }) => context.missing.length === 0 },
}).createMachine({
  context: ({ input }) => ({ ...input, missing: [] }),
  initial: 'locking',
  states: {
    locking: {
      entry: ['expectAll', broadcast(({ context }) => context.keys, { type: 'lock' })],
      on: { ok: { guard: ({ event }) => event.request === 'lock', actions: 'recordAnswer' } },
      always: { guard: 'hasAll', target: 'prewriting' },
    },
    prewriting: {
      entry: ['expectAll', broadcast(({ context }) => context.keys, { type: 'prewrite' })],
      on: { ok: { guard: ({ event }) => event.request === 'prewrite', actions: 'recordAnswer' } },
      always: { guard: 'hasAll', target: 'committing' },
    },
    committing: {
      entry: send('key1', { type: 'commit' }),
      on: { ok: { guard: ({ event }) => event.request === 'commit', target: 'committed' } },
    },
    committed: { entry: broadcast(({ context }) => context.keys.slice(1), { type: 'commit' }) },
  },
});

/** One Percolator transaction over several keys. The model has the bug unless you set `fixed`. */
export const percolator = defineProtocol({
  id: 'percolator',
  parameters: { keys: integer({ min: 2, max: 8, default: 2 }), fixed: boolean({ default: false }) },
  roles: ({ keys, fixed }) => ({
    client: role(client, { input: { keys: processIds('key', keys) } }),
    key: role(key, { count: keys, input: { fixed }, stimuli: ['collapse', 'lockMet'] }),
  }),
  network: { order: 'unordered', duplication: { max: 'unbounded' } },
  properties: ({ invariant, reachable }) => ({
    atomic: invariant(
      'once the primary key is committed, every key is prewritten or committed',
      (view) =>
        !view.process('key1').matches('committed') ||
        view
          .all('key')
          .every((one) => one.matches('committed') || one.matches({ held: 'prewritten' })),
    ),
    commits: reachable('every key commits', (view) =>
      view.all('key').every((one) => one.matches('committed')),
    ),
  }),
});
