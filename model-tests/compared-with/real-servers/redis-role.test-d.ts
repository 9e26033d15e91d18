import { defineProtocol, role, send, type Received, type Sent } from '#faultline';
import {
  redis,
  type RedisCommand,
  type RedisRequest,
  type RedisResponse,
} from 'faultline/specs/redis';
import { assign, setup } from 'xstate';

const token = { client: 'app', attempt: 1 };

const app = setup({
  types: {
    context: {} as { id: string; fence: number; count: number },
    events: {} as Received<RedisResponse> | { type: 'go' },
    emitted: {} as Sent<RedisRequest>,
  },
  actions: {
    lock: send('redis', ({ context }) => ({
      type: 'command',
      args: ['SET', 'lock', context.id, 'NX', 'PX', 10_000],
    })),
    // @ts-expect-error -- A command needs `args`.
    incomplete: send('redis', { type: 'command' }),
  },
}).createMachine({
  context: { id: 'app', fence: 0, count: 0 },
  entry: [
    send('redis', ({ context }) => ({ type: 'command', args: ['GET', context.id], call: 1 })),
    send('redis', ({ context }) => ({
      type: 'eval',
      script: 'unlock',
      keys: ['lock'],
      args: [context.id],
    })),
    send('redis', { type: 'exec', commands: [['INCR', 'n']] }),
    send('redis', { type: 'set', token, px: 1000 }),
  ],
  on: {
    go: {
      actions: send('redis', ({ context }) => ({ type: 'command', args: ['DEL', context.id] })),
    },
    reply: {
      guard: ({ event }) => event.call === 1,
      actions: assign({ count: ({ event }) => Number(event.value) }),
    },
    ok: { actions: assign({ fence: ({ event }) => event.fence }) },
    nil: {},
    extended: {
      actions: send('redis', ({ event }) => ({ type: 'compareAndExpire', token: event.token })),
    },
    notExtended: { actions: send('redis', { type: 'compareAndDelete', token }) },
  },
});

// A chart can declare only some requests, and narrow the value of its replies.
setup({
  types: {
    events: {} as Received<RedisResponse<readonly [string, string] | null>>,
    emitted: {} as Sent<RedisCommand>,
  },
}).createMachine({ on: { reply: { guard: ({ event }) => event.value?.[0] === 'urgent' } } });

defineProtocol({
  id: 'one',
  roles: () => ({
    redis: redis({
      failovers: 1,
      scripts: {
        unlock: (call, id) => (call('GET', 'lock') === id ? call('DEL', 'lock') : 0),
        isFree: (call) => call('GET', 'lock') === null,
        nested: (call) => [true, 0.5, [call('GET', 'n'), undefined]],
        // @ts-expect-error -- Redis takes no booleans as arguments.
        flag: (call) => call('SET', 'flag', true),
        // @ts-expect-error -- Redis would drop the field.
        record: () => ({ tokens: 1 }),
      },
    }),
    plain: redis(),
    app: role(app),
  }),
  properties: ({ reachable }) => ({
    stored: reachable(
      'stored',
      (view) => view.process('redis').context.data?.color?.value === 'red',
    ),
    plain: reachable('plain', (view) => view.process('plain').context.fence > 0),
    // @ts-expect-error -- A single server has no number.
    numbered: reachable('numbered', (view) => view.process('redis1').alive),
  }),
});

defineProtocol({
  id: 'two',
  roles: () => ({ redis: redis({ count: 2 }), app: role(app) }),
  properties: ({ reachable }) => ({
    numbered: reachable('numbered', (view) => view.process('redis1').context.key === null),
    // @ts-expect-error -- Several servers have numbers.
    plain: reachable('plain', (view) => view.process('redis').alive),
  }),
});
