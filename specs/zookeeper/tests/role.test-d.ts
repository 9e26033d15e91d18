import { defineProtocol, role, send, type Received, type Sent } from '#faultline';
import { expectTypeOf, it } from 'vitest';
import { assign, setup } from 'xstate';
import type { Answer, Path, Request, ZooKeeperRequest, ZooKeeperResponse } from '../messages.ts';
import { ensemble } from '../role.ts';

const path = { directory: '', name: 'count', sequence: null };

const client = setup({
  types: {
    context: {} as { count: number; session: number; node: Path },
    events: {} as Received<ZooKeeperResponse<number>>,
    emitted: {} as Sent<ZooKeeperRequest<number>>,
  },
}).createMachine({
  context: { count: 0, session: 1, node: path },
  entry: [
    send('zk', { type: 'create', session: 1, directory: '', name: 'count', data: 0 }),
    send('zk', { type: 'getData', session: 1, path }),
    send('zk', { type: 'setWatch', session: 1, path, zxid: 0, existed: false }),
    send('zk', { type: 'open' }),
    // @ts-expect-error -- The default data is no number.
    send('zk', { type: 'setData', session: 1, path }),
  ],
  on: {
    data: {
      actions: send('zk', ({ context: { session }, event }) => ({
        type: 'multi',
        session,
        operations: [
          { type: 'check', path, version: event.version },
          { type: 'setData', path, data: event.data + 1 },
        ],
      })),
    },
    nodeDeleted: { actions: assign({ node: ({ event }) => event.path }) },
  },
});

it('has the old types in its unions', () => {
  expectTypeOf<Request>().toExtend<ZooKeeperRequest>();
  expectTypeOf<ZooKeeperRequest['type']>().toEqualTypeOf<Request['type']>();
  expectTypeOf<ZooKeeperResponse>().toEqualTypeOf<Answer>();
  expectTypeOf<{ type: 'setData'; session: 1; path: Path }>().toExtend<ZooKeeperRequest>();
});

it("shows properties the type of the nodes' data", () => {
  defineProtocol({
    id: 'typed',
    roles: () => ({
      zk: ensemble<number>({ clients: ['client'], nodes: [{ path, data: 0 }] }),
      client: role(client),
    }),
    properties: ({ invariant }) => ({
      typed: invariant('it has types', (view) => {
        expectTypeOf(view.process('zk').context.nodes[0]!.data).toEqualTypeOf<number>();
        expectTypeOf(view.inFlight('data')[0]!.data).toEqualTypeOf<number>();
        return view.inFlight('nodeDeleted').every((event) => event.path.name !== 'count');
      }),
    }),
  });
  defineProtocol({
    id: 'text',
    roles: () => ({
      plain: ensemble({ clients: [] }),
      filled: ensemble({ clients: [], nodes: [{ path, data: 'a' }] }),
    }),
    properties: ({ invariant }) => ({
      typed: invariant('data is text by default', (view) => {
        expectTypeOf(view.process('plain').context.nodes[0]!.data).toEqualTypeOf<string>();
        expectTypeOf(view.process('filled').context.nodes[0]!.data).toEqualTypeOf<string>();
        return true;
      }),
    }),
  });
});
