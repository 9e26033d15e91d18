import { defineProtocol, role, send } from 'faultline';
import { table, type TableOptions } from 'faultline/specs/table';
import { ensemble, type EnsembleOptions } from 'faultline/specs/zookeeper';
import { createMachine } from 'xstate';

const about = { session: 1, path: { directory: '', name: 'flag', sequence: null } };

const watcher = createMachine({
  entry: send('zk', { type: 'exists', ...about, watch: true }),
  initial: 'watching',
  on: { noNode: { actions: send('zk', { type: 'connect', session: 1 }) }, connected: '.restoring' },
  states: {
    watching: {},
    restoring: {
      entry: send('zk', { type: 'setWatch', ...about, zxid: 0 }),
      on: { nodeDeleted: 'misled' },
    },
    misled: {},
  },
});

/** A client watches a missing node, reconnects, and restores its watch. */
export const rewatch = (options: Partial<EnsembleOptions> = {}) =>
  defineProtocol({
    id: 'rewatch',
    title: 'A restored watch',
    roles: () => ({ zk: ensemble({ clients: ['client'], ...options }), client: role(watcher) }),
    properties: ({ reachable }) => ({
      restoring: reachable('the client reconnects', (view) =>
        view.process('client').matches('restoring'),
      ),
      misled: reachable('a missing node is deleted', (view) =>
        view.process('client').matches('misled'),
      ),
    }),
  });

const writer = createMachine({
  entry: [
    send('db', { type: 'insert', row: 'a', fields: { n: 1 } }),
    send('db', { type: 'insert', row: 'a', fields: { n: 2 } }),
  ],
});

/** A client inserts the same row twice. */
export const inserts = (options: TableOptions = {}) =>
  defineProtocol({
    id: 'inserts',
    title: 'Two inserts',
    roles: () => ({ db: table({}, options), client: role(writer) }),
    properties: ({ reachable }) => ({
      overtaken: reachable(
        'the second insert wins',
        (view) => view.process('db').context.rows.a?.n === 2,
      ),
    }),
  });
