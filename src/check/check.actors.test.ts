import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  emit,
  forwardTo,
  fromCallback,
  fromObservable,
  fromPromise,
  sendParent,
  sendTo,
  setup,
  stopChild,
  type AnyActor,
} from 'xstate';
import { propertiesFor } from '../protocol/property.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role, type RoleOptions, type Sent } from '../protocol/role.ts';
import { send } from '../protocol/send.ts';
import { checkSync } from './check.ts';

interface User {
  readonly name: string;
}

/** Loads a user, and logs in at the server. */
const client = setup({
  types: {
    context: {} as { readonly user: string; readonly failures: number },
    events: {} as { type: 'start' },
    emitted: {} as Sent<{ type: 'login'; user: string }>,
  },
  actors: { fetchUser: fromPromise(async (): Promise<User | null> => Promise.resolve(null)) },
}).createMachine({
  id: 'client',
  context: { user: '', failures: 0 },
  initial: 'idle',
  states: {
    idle: { on: { start: 'loading' } },
    loading: {
      invoke: {
        src: 'fetchUser',
        onDone: {
          target: 'ready',
          actions: assign({ user: ({ event }) => event.output?.name ?? 'nobody' }),
        },
        onError: { target: 'failed', actions: assign({ failures: 1 }) },
      },
    },
    ready: { entry: send('server', ({ context }) => ({ type: 'login', user: context.user })) },
    failed: {},
  },
});

const server = createMachine({ id: 'server', context: {}, on: { login: {} } });

function login(options: RoleOptions<typeof client, undefined> = {}) {
  const roles = {
    client: role(client, { stimuli: [{ type: 'start' }], ...options }),
    server: role(server),
  };
  const { eventually, invariant } = propertiesFor<typeof roles>();
  return defineProtocol({
    id: 'login',
    title: 'Login',
    roles: () => roles,
    properties: {
      loads: invariant('it never fails', (view) => !view.process('client').matches('failed')),
      ends: eventually('it ends', (view) => !view.process('client').matches('loading')),
    },
  });
}

describe('a chart that invokes a promise', () => {
  it('is checked with the answers its role declares', () => {
    const actors = { fetchUser: { done: [{ name: 'Ann' }, null], error: ['offline'] } };
    const result = checkSync(login({ actors }), { keepGoing: true });
    // Idle, loading, failed; ready with two users, each before and after the login.
    expect(result.distinctStates).toBe(7);
    const [loads, ends] = result.properties;
    expect(loads?.trace?.steps.map(({ label }) => label)).toEqual([
      'stimulus start at client',
      'fetchUser fails with "offline" at client',
    ]);
    expect(ends?.verdict).toBe('holds');
    expect(result.coverage.items.filter(({ exercised }) => !exercised)).toEqual([]);
  });

  it('is refused when it reads an undeclared answer, and accepted with the suggested line', () => {
    const problem =
      '[FL216] Chart "client", in state "loading" on event "fetchUser is done", reads the output of fetchUser, but that value is not declared.';
    const line = "actors: { fetchUser: { done: [{ name: 'name' }] } }";
    expect(() => checkSync(login())).toThrow(
      `${problem}\n  Fix: add it to the options of the role, with all values that matter: ${line}.`,
    );
    const actors = { fetchUser: { done: [{ name: 'name' }] } };
    // An undeclared error is explored, because `onError` is there and doesn't read it.
    expect(checkSync(login({ actors }), { keepGoing: true }).distinctStates).toBe(5);
  });

  it('is refused when its role names an unknown actor', () => {
    const actors = { fetchUsr: { done: [null] } } as never;
    expect(() => checkSync(login({ actors }))).toThrow(
      '[FL108] A role declares answers of the actor "fetchUsr", which chart "client" does not have.\n' +
        '  Fix: use fetchUser.',
    );
  });
});

function single(chart: Parameters<typeof role>[0], options: object = {}) {
  const roles = { one: role(chart, options) };
  const { reachable } = propertiesFor();
  const properties = { done: reachable('it ends', (view) => view.process('one').matches('done')) };
  return defineProtocol({ id: 'single', title: 'Single', roles: () => roles, properties });
}

describe('a failure without onError', () => {
  const chart = createMachine({
    id: 'one',
    initial: 'saving',
    states: {
      saving: {
        invoke: { id: 'save', src: fromPromise(async () => Promise.resolve()), onDone: 'done' },
      },
      done: {},
    },
  });

  it('is not explored, and the result says so', () => {
    const result = checkSync(single(chart));
    expect([result.verdict, result.unfailing, result.distinctStates]).toEqual([
      'holds',
      ['save'],
      2,
    ]);
  });

  it('stops the chart when its role declares an error', () => {
    expect(() => checkSync(single(chart, { actors: { save: { error: ['full'] } } }))).toThrow(
      '[FL203] Chart "one", in state "saving" on event "save fails with "full"", stops: its actor "save" fails, and there is no onError.\n' +
        '  Fix: add onError to the invoke.',
    );
  });
});

describe('two clients that load users', () => {
  const roles = {
    client: role(client, {
      count: 2,
      symmetric: true,
      stimuli: [{ type: 'start' }],
      actors: { fetchUser: { done: [{ name: 'Ann' }, null], error: [] } },
    }),
    server: role(server),
  };
  const protocol = defineProtocol({ id: 'two', title: 'Two', roles: () => roles, properties: {} });

  it('are interchangeable', () => {
    // Each is idle or loading, or ready with one of two users, before or after its login.
    expect(checkSync(protocol).distinctStates).toBe(6 * 6);
    expect(checkSync(protocol, { symmetry: true }).distinctStates).toBe((6 * 7) / 2);
  });
});

describe('callbacks, observables and child machines', () => {
  it('answer in separate steps while they run', () => {
    const child = createMachine({
      id: 'child',
      initial: 'waiting',
      states: {
        waiting: {
          on: { PING: { actions: sendParent({ type: 'PONG' }) } },
          after: { 100: 'ended' },
        },
        ended: { type: 'final' },
      },
    });
    const chart = setup({
      types: { context: {} as { readonly price: number } },
      actors: {
        child,
        keyboard: fromCallback(() => undefined),
        prices: fromObservable<number, undefined>(() => ({
          subscribe: () => ({ unsubscribe: () => undefined }),
        })),
      },
    }).createMachine({
      id: 'one',
      context: { price: 0 },
      initial: 'watching',
      states: {
        watching: {
          invoke: [
            { src: 'keyboard' },
            {
              src: 'prices',
              onSnapshot: {
                actions: assign({ price: ({ event }) => event.snapshot.context ?? 0 }),
              },
            },
          ],
          on: { KEY: 'playing' },
        },
        playing: {
          invoke: { id: 'player', src: 'child', onDone: 'done' },
          on: { KEY: { actions: sendTo('player', { type: 'PING' }) }, PONG: 'done' },
        },
        done: {},
      },
    });
    const actors = { prices: { next: [1, 2] } };
    const result = checkSync(single(chart, { actors, stimuli: [{ type: 'KEY' }] }));
    const labels = result.properties[0]?.trace?.steps.map(({ label }) => label);
    expect(labels).toEqual(['stimulus KEY at one', 'timeout 100 in player at one']);
    expect(result.coverage.items.filter(({ exercised }) => !exercised)).toEqual([]);
    // For each price: watching with the observable running or complete, playing, done.
    expect(result.distinctStates).toBe(3 * 4);
  });
});

describe('an answer that a chart reads from a snapshot of the actor', () => {
  const job = fromPromise(async () => Promise.resolve(''));
  const prices = fromObservable<string, undefined>(() => ({
    subscribe: () => ({ unsubscribe: () => undefined }),
  }));

  const snapshotOf = (actor: unknown) =>
    (actor as AnyActor).getSnapshot() as Readonly<Record<string, unknown>>;

  /** Ends when the actor in its context has answered with "yes". */
  const reading = (logic: typeof job | typeof prices, field: 'output' | 'context') =>
    createMachine({
      id: 'one',
      context: ({ spawn }) => ({ actor: spawn(logic, { id: 'helper' }) }),
      initial: 'waiting',
      states: {
        waiting: {
          on: {
            look: {
              guard: ({ context }) => snapshotOf(context.actor)[field] === 'yes',
              target: 'done',
            },
          },
        },
        done: {},
      },
    });
  const stimuli = [{ type: 'look' }];

  it.each([
    ['the output of helper', reading(job, 'output'), { done: ['yes'] }],
    ['the value of helper', reading(prices, 'context'), { next: ['yes'] }],
  ])('has to be declared: %s', (what, chart, answers) => {
    expect(() => checkSync(single(chart, { stimuli }))).toThrow(
      `[FL216] Chart "one", in state "waiting" on event "look", reads ${what}, but that value is not declared.`,
    );
    const result = checkSync(single(chart, { stimuli, actors: { helper: answers } }));
    expect(result.properties[0]?.verdict).toBe('holds');
  });

  it('is refused when the context has no reference to the actor', () => {
    const chart = createMachine({
      id: 'one',
      context: { price: '' },
      invoke: { src: prices, id: 'helper' },
      initial: 'waiting',
      states: { waiting: {}, done: {} },
      on: {
        look: {
          actions: assign({
            price: ({ self }) => String(snapshotOf(self.getSnapshot().children.helper).context),
          }),
        },
      },
    });
    const actors = { helper: { next: ['yes'] } };
    expect(() => checkSync(single(chart, { stimuli, actors }))).toThrow(
      '[FL204] Chart "one", in state "waiting" on event "look", reads the context of the actor "helper" through "self" or "system", which the checker does not support.',
    );
  });
});

describe('the events of a callback', () => {
  it('need not be declared when only their types matter', () => {
    const chart = createMachine({
      id: 'one',
      initial: 'waiting',
      invoke: { src: fromCallback(() => undefined), id: 'keyboard' },
      states: { waiting: { on: { key: 'done' } }, done: {} },
    });
    expect(checkSync(single(chart)).properties[0]?.verdict).toBe('holds');
  });

  it('include events that only a wildcard matches', () => {
    const chart = createMachine({
      id: 'one',
      initial: 'waiting',
      invoke: { src: fromCallback(() => undefined), id: 'mouse' },
      states: { waiting: { on: { 'mouse.*': 'done' } }, done: {} },
    });
    const result = checkSync(single(chart));
    expect(result.properties[0]?.trace?.steps.map(({ label }) => label)).toEqual([
      'mouse sends mouse.other at one',
    ]);
  });
});

describe('the id that XState makes up for an actor', () => {
  const session = createMachine({});
  const opened = assign({
    session: ({ spawn }: { spawn: (logic: typeof session) => AnyActor }) => spawn(session),
  });
  const context: { session: AnyActor | null; last: string } = { session: null, last: '' };

  it('is not given to another actor while the context contains it', () => {
    const chart = createMachine({
      id: 'one',
      context,
      initial: 'closed',
      states: {
        closed: { on: { open: { target: 'open', actions: opened as never } } },
        open: {
          always: {
            guard: ({ context: { last, session: now } }) => last !== '' && last !== now?.id,
            target: 'done',
          },
          on: {
            close: {
              target: 'closed',
              actions: [
                stopChild(({ context: { session: now } }) => now!),
                assign({ last: ({ context: { session: now } }) => now!.id, session: null }),
              ],
            },
          },
        },
        done: {},
      },
    });
    const result = checkSync(single(chart, { stimuli: [{ type: 'open' }, { type: 'close' }] }));
    expect(result.properties[0]?.trace?.steps.length).toBe(3);
  });

  it('cannot be emitted', () => {
    const chart = createMachine({
      id: 'one',
      context,
      initial: 'closed',
      states: {
        closed: { on: { open: { target: 'done', actions: opened as never } } },
        done: { entry: emit(({ context: { session: now } }) => ({ type: 'opened', id: now!.id })) },
      },
    });
    expect(() => checkSync(single(chart, { stimuli: [{ type: 'open' }] }))).toThrow(
      '[FL214] Chart "one", in state "closed" on event "open", emits the generated actor id "x:1". XState generates a new id each time',
    );
  });
});

describe('a child machine that reads the order of its keys', () => {
  it('keeps apart states that differ only in this order', () => {
    const child = createMachine({
      context: {},
      on: {
        x: { actions: assign({ x: 1 }) },
        y: { actions: assign({ y: 1 }) },
        look: {
          guard: ({ context }) => Object.keys(context).join('') === 'yx',
          actions: sendParent({ type: 'found' }),
        },
      },
    });
    const chart = createMachine({
      id: 'one',
      initial: 'open',
      invoke: { src: child, id: 'child' },
      states: { open: { on: { found: 'done' } }, done: {} },
      on: { '*': { actions: forwardTo('child') } },
    });
    const stimuli = ['x', 'y', 'look'].map((type) => ({ type }));
    const result = checkSync(single(chart, { stimuli }));
    expect(result.properties[0]?.trace?.steps.length).toBe(3);
  });
});
