import { describe, expect, it } from 'vitest';
import { assign, emit, enqueueActions, setup } from 'xstate';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { monitor } from '../../protocol/monitor.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import type { View } from '../../protocol/view.ts';
import { broadcast, reply, send } from '../../protocol/send.ts';
import { checkSync } from '../../check/check.ts';

type Ask = { readonly type: 'ask' };
type Grant = { readonly type: 'grant' };

const server = setup({
  types: {
    events: {} as Received<Ask>,
    emitted: {} as Sent<Grant>,
  },
  actions: { grant: reply({ type: 'grant' }) },
}).createMachine({
  id: 'server',
  on: { ask: { actions: 'grant' } },
});

const client = setup({
  types: {
    events: {} as Received<Grant> | { readonly type: 'want' },
    emitted: {} as Sent<Ask> | { readonly type: 'worked' },
  },
  actions: { ask: send('server', { type: 'ask' }), worked: emit({ type: 'worked' }) },
}).createMachine({
  id: 'client',
  initial: 'idle',
  states: {
    idle: { on: { want: { target: 'waiting', actions: 'ask' } } },
    waiting: { on: { grant: 'working' } },
    working: { after: { 2: { target: 'done', actions: 'worked' } } },
    done: {},
  },
});

/** Remembers the last worker, which must not work twice in a row. */
const diary = setup({
  types: {
    context: {} as { readonly last: string },
    events: {} as { readonly type: 'worked'; readonly from: string },
  },
  guards: { isLast: ({ context, event }) => event.from === context.last },
  actions: { note: assign({ last: ({ event }) => event.from }) },
}).createMachine({
  id: 'diary',
  context: { last: '' },
  initial: 'kept',
  states: {
    kept: { on: { worked: [{ guard: 'isLast', target: 'broken' }, { actions: 'note' }] } },
    broken: { tags: 'violation' },
  },
});

const lending = defineProtocol({
  id: 'lending',
  title: 'Lending to three',
  roles: () => ({
    server: role(server),
    client: role(client, { count: 3, symmetric: true, stimuli: [{ type: 'want' }] }),
  }),
  monitors: () => ({ diary: monitor('no counter works twice in a row', diary) }),
  properties: ({ invariant, reachable, stepInvariant }) => ({
    secondWaits: invariant('the second client never works', (view) => {
      return !view.process('client2').matches('working');
    }),
    thirdStays: stepInvariant('the third client goes on', (before, after) => {
      return !(
        before.process('client3').matches('waiting') && after.process('client3').matches('working')
      );
    }),
    allWork: reachable('all three work', (view) => {
      return view.all('client').every((each) => each.matches('done'));
    }),
  }),
});

const counter = setup({
  types: {
    context: {} as { readonly name: string; readonly count: number },
    input: {} as { readonly name: string },
    events: {} as { readonly type: 'rest' | 'go' },
  },
  guards: {
    isLast: ({ context }) => context.count === 3,
    isSecond: ({ context }) => context.count === 3 && context.name === 'counter2',
  },
  actions: { count: assign({ count: ({ context }) => context.count + 1 }) },
}).createMachine({
  id: 'counter',
  context: ({ input }) => ({ ...input, count: 0 }),
  initial: 'counting',
  states: {
    counting: {
      on: {
        rest: 'resting',
        go: [
          { guard: 'isSecond', target: 'resting' },
          { guard: 'isLast', target: 'done' },
          { actions: 'count' },
        ],
      },
    },
    resting: {},
    done: {},
  },
});

const idler = setup({}).createMachine({ id: 'idler' });

/** Two count, and at the end the second does something else. The others leave few bits for each. */
const counting = defineProtocol({
  id: 'counting',
  title: 'Counting',
  roles: () => ({
    counter: role(counter, {
      count: 2,
      symmetric: true,
      input: ({ id }) => ({ name: id }),
      stimuli: [{ type: 'rest' }, { type: 'go' }],
    }),
    idler: role(idler, { count: 13 }),
  }),
  constraint: (view) => view.all('counter').some(({ context }) => context.count === 0),
  properties: {},
});

describe('Representatives', () => {
  it('preserve properties of a single process, with equally short traces', () => {
    const plain = checkSync(lending, { keepGoing: true });
    const result = checkSync(lending, { keepGoing: true, symmetry: true });
    const found = ({ properties }: typeof plain) =>
      properties.map(({ name, verdict, trace }) => [name, verdict, trace?.steps.length]);
    expect(found(result)).toEqual(found(plain));
    expect(result.properties.map(({ verdict }) => verdict)).toEqual([
      'violated',
      'violated',
      'holds',
      'holds',
    ]);
    expect(result.symmetry).toBe(6);
  });

  it('preserve properties of messages in queues that a step adds', () => {
    const protocol = defineProtocol({
      id: 'asking',
      title: 'Asking in a queue',
      roles: () => ({
        server: role(server),
        client: role(client, { count: 2, symmetric: true, stimuli: [{ type: 'want' }] }),
      }),
      network: { order: 'fifo' },
      properties: ({ eventually, invariant, reachable }) => ({
        none: invariant('no message is in flight', (view) => view.messages.length === 0),
        two: reachable('two ask at once', (view) => view.inFlight('ask').length === 2),
        some: eventually('somebody asks', (view) => view.inFlight('ask').length > 0),
      }),
    });
    const { properties } = checkSync(protocol, { keepGoing: true, symmetry: true });
    expect(properties.map(({ name, trace, why }) => [name, trace?.steps.length ?? why])).toEqual([
      ['none', 1],
      ['two', 2],
      ['some', 'a search with symmetry decides no liveness properties'],
    ]);
  });

  it('preserve properties that read a name in a single state', () => {
    const listing = setup({
      types: { context: {} as { readonly first: string }, events: {} as Received<Ask> },
      actions: { note: assign({ first: ({ event }) => event.from }) },
    }).createMachine({
      id: 'server',
      context: { first: '' },
      initial: 'idle',
      states: {
        idle: { on: { ask: { target: 'asked', actions: 'note' } } },
        asked: { on: { ask: 'askedTwice' } },
        askedTwice: {},
      },
    });
    const protocol = defineProtocol({
      id: 'listing',
      title: 'Remembering the first',
      roles: () => ({
        server: role(listing),
        client: role(client, { count: 2, symmetric: true, stimuli: [{ type: 'want' }] }),
      }),
      properties: ({ invariant }) => {
        const isNeverFirst = (id: string) =>
          invariant(`${id} is never the first of two`, (view) => {
            const [server] = view.all('server');
            return !(server!.matches('askedTwice') && server!.context.first === id);
          });
        return { one: isNeverFirst('client1'), other: isNeverFirst('client2') };
      },
    });
    const { properties } = checkSync(protocol, { keepGoing: true, symmetry: true });
    expect(properties.map(({ trace }) => trace?.steps.length)).toEqual([4, 4]);
  });

  it.each([
    ['ask', 'client1', []],
    ['worked', 'client3', ['want at client3', 'ask client3 → server', 'grant server → client3']],
  ] as const)('have a way to an error in a chart, by the one that errs: %s', (action, id, way) => {
    const astray = client.provide({
      actions: {
        [action]: enqueueActions(({ enqueue }) => {
          const asks: readonly Sent<Ask>[] = [
            { type: 'ask', to: 'server' },
            { type: 'ask', to: 'stranger' },
          ];
          for (const ask of asks) enqueue.emit(ask);
        }),
      },
    });
    const erring = defineProtocol({
      id: 'erring',
      title: 'Lending by clients that err',
      roles: () => ({
        server: role(server),
        client: role(astray, { count: 3, symmetric: true, stimuli: [{ type: 'want' }] }),
      }),
      properties: {},
    });
    const labels = way.map((end) => ({ label: expect.stringContaining(end) as string }));
    expect(() => checkSync(erring, { network: { order: 'fifo' }, symmetry: true })).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(`${id} sends "ask" to "stranger"`) as string,
        trace: expect.objectContaining({
          steps: labels.map((label) => expect.objectContaining(label) as object),
        }) as object,
      }),
    );
  });

  it('are also compared when a step makes a state outgrow its bits', () => {
    expect(() => checkSync(counting, { symmetry: true })).toThrow(
      '"stimulus go at counter2" is different when the processes are exchanged',
    );
  });

  it.each([false, true])('preserve the order of a queue, with an actor: %s', (hasActor) => {
    // The server grants the requests one by one, in the order in which they arrived.
    const queueing = setup({
      types: {
        context: {} as { readonly waiting: readonly string[] },
        events: {} as Received<Ask> | { readonly type: 'next' },
        emitted: {} as Sent<Grant>,
      },
      actors: { idler },
      guards: { hasNext: ({ context }) => context.waiting.length > 0 },
      actions: {
        join: assign({
          waiting: ({ context, event }) => [...context.waiting, (event as Received<Ask>).from],
        }),
        grantFirst: send(({ context }) => context.waiting[0]!, { type: 'grant' }),
        leave: assign({ waiting: ({ context }) => context.waiting.slice(1) }),
      },
    }).createMachine({
      id: 'server',
      context: { waiting: [] },
      ...(hasActor && { invoke: { src: 'idler' } }),
      on: {
        ask: { actions: 'join' },
        next: { guard: 'hasNext', actions: ['grantFirst', 'leave'] },
      },
    });
    const protocol: Protocol = defineProtocol({
      id: 'queueing',
      title: 'Lending in order',
      roles: () => ({
        server: role(queueing, { stimuli: [{ type: 'next' }] }),
        client: role(client, { count: 3, symmetric: true, stimuli: [{ type: 'want' }] }),
      }),
      network: { order: 'fifo' },
      properties: {},
    });
    const plain = checkSync(protocol);
    const result = checkSync(protocol, { symmetry: true });
    expect([result.isExplored, result.depth]).toEqual([true, plain.depth]);
    expect(result.distinctStates).toBeLessThan(plain.distinctStates / 3);
  });

  it("are found even if the server's chart depends on key order", () => {
    // Who asked first is only visible in the order of the record's keys.
    const keeping = setup({
      types: {
        context: {} as { readonly asked: Readonly<Record<string, true>> },
        events: {} as Received<Ask> | { readonly type: 'close' },
        emitted: {} as Sent<Grant>,
      },
      actions: {
        note: assign({
          asked: ({ context, event }) => ({
            ...context.asked,
            [(event as Received<Ask>).from]: true as const,
          }),
        }),
        grantFirst: broadcast(({ context }) => Object.keys(context.asked).slice(0, 1), {
          type: 'grant',
        }),
      },
    }).createMachine({
      id: 'server',
      context: { asked: {} },
      initial: 'open',
      states: {
        open: { on: { ask: { actions: 'note' }, close: 'closed' } },
        closed: { entry: 'grantFirst' },
      },
    });
    const protocol = defineProtocol({
      id: 'keeping',
      title: 'Lending to the first',
      roles: () => ({
        server: role(keeping, { stimuli: [{ type: 'close' }] }),
        client: role(client, { count: 3, symmetric: true, stimuli: [{ type: 'want' }] }),
      }),
      properties: ({ reachable }) => ({
        lastWorks: reachable('the last client works although the first has asked', (view) => {
          const [first, , last] = view.all('client');
          return first!.matches('waiting') && last!.matches('working');
        }),
      }),
    });
    const found = (symmetry: boolean) => {
      const { isExplored, depth, properties } = checkSync(protocol, { keepGoing: true, symmetry });
      return [isExplored, depth, properties.map(({ trace }) => trace?.steps.length)];
    };
    expect(found(true)).toEqual(found(false));
  });

  it('are rejected if the constraint names one of them', () => {
    const protocol = (isInside: (view: View) => boolean) =>
      defineProtocol({
        id: 'constrained',
        title: 'Constrained clients',
        roles: () => ({
          server: role(server),
          client: role(client, { count: 3, symmetric: true, stimuli: [{ type: 'want' }] }),
        }),
        constraint: (view) => isInside(view),
        properties: {},
      });
    const named = protocol((view) => !view.process('client1').matches('waiting'));
    expect(() => checkSync(named, { symmetry: true })).toThrow(
      '[FL404] The constraint distinguishes between processes that are declared "symmetric".',
    );
    const few = protocol(
      (view) => view.all('client').filter((one) => one.matches('waiting')).length < 2,
    );
    const [plain, merged] = [false, true].map((symmetry) => checkSync(few, { symmetry }));
    expect([merged!.verdict, merged!.depth]).toEqual([plain!.verdict, plain!.depth]);
    expect(merged!.distinctStates).toBeLessThan(plain!.distinctStates);
  });

  it.each(['client1', 'client2'])('are rejected if only %s can be cut off', (id) => {
    const protocol = defineProtocol({
      id: 'parted',
      title: 'Idle clients',
      roles: () => ({ server: role(server), client: role(client, { count: 2, symmetric: true }) }),
      faults: { partition: { max: 1, shapes: [[[id], ['server']]] } },
      properties: {},
    });
    expect(() => checkSync(protocol, { symmetry: true })).toThrow(
      'A partition treats interchangeable processes differently',
    );
  });

  it('are rejected if a property reads the names of more than six', () => {
    const naming = defineProtocol({
      id: 'naming',
      title: 'Lending to seven',
      roles: () => ({
        server: role(server),
        client: role(client, { count: 7, symmetric: true, stimuli: [{ type: 'want' }] }),
      }),
      monitors: () => ({ diary: monitor('no counter works twice in a row', diary) }),
      properties: ({ invariant }) => ({
        free: invariant('the second client is never the last', (view) => {
          return (view.monitor('diary').context as { last: string }).last !== 'client2';
        }),
      }),
    });
    expect(() => checkSync(naming, { symmetry: true })).toThrow(
      expect.objectContaining({
        code: 'FL404',
        message: expect.stringContaining('The property "free" reads names') as string,
      }),
    );
  });
});
