import {
  assign,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  sendParent,
  spawnChild,
} from 'xstate';
import { describe, expect, test } from 'vitest';
import { checked } from '../checked-machine.fixture.ts';

test('a machine without problems holds', () => {
  const toggle = createMachine({
    initial: 'off',
    states: { off: { on: { flip: 'on' } }, on: { on: { flip: 'off' } } },
  });
  const { verdict, machine } = checked(toggle);
  expect([verdict, machine?.findings]).toEqual(['holds', []]);
});

test('a state without further steps is stuck unless it is final', () => {
  const machine = createMachine({
    initial: 'trying',
    states: {
      trying: { after: { 1000: 'failed' }, on: { ok: 'done' } },
      failed: {},
      done: { type: 'final' },
    },
  });
  const { verdict, of } = checked(machine);
  expect(verdict).toBe('holds');
  expect(of('stuck').map(({ state, path }) => [state, path])).toEqual([['failed', ['after 1000']]]);
});

test("a state that only some contexts can't leave is stuck too", () => {
  const machine = createMachine({
    types: {} as { context: { tries: number } },
    context: { tries: 0 },
    initial: 'idle',
    states: {
      idle: {
        on: {
          go: {
            target: 'busy',
            guard: ({ context }) => context.tries < 2,
            actions: assign({ tries: ({ context }) => context.tries + 1 }),
          },
        },
      },
      busy: { on: { back: 'idle' } },
    },
  });
  expect(
    checked(machine)
      .of('stuck')
      .map(({ state, path }) => [state, path]),
  ).toEqual([['idle', ['go', 'back', 'go', 'back']]]);
});

test('answers of an invoked promise are generated, and a missing onError is found', () => {
  const machine = createMachine({
    types: {} as { context: { name: string } },
    context: { name: '' },
    initial: 'loading',
    states: {
      loading: {
        invoke: {
          src: fromPromise(() => Promise.resolve({ user: { name: 'Ada' } })),
          onDone: {
            target: 'loaded',
            actions: assign({
              name: ({ event }) => (event.output as { user: { name: string } }).user.name.trim(),
            }),
          },
        },
      },
      loaded: { type: 'final' },
    },
  });
  const { verdict, distinctStates, machine: found, of } = checked(machine);
  expect([verdict, distinctStates]).toEqual(['no violation found', 2]);
  expect(found?.assumed.actors).toEqual({
    'invoke in loading': { done: [{ user: { name: 'name' } }] },
  });
  expect(of('unhandledFailure').map(({ names }) => names)).toEqual([['invoke in loading']]);
});

test('nothing receives what a machine emits or sends to its parent', () => {
  const machine = createMachine({
    initial: 'a',
    states: {
      a: {
        entry: sendParent({ type: 'begun' }),
        on: {
          go: {
            target: 'b',
            actions: [
              emit({ type: 'visit', to: '/home', at: new Date(0) }),
              sendParent({ type: 'x' }),
            ],
          },
        },
      },
      b: { type: 'final' },
    },
  });
  const { verdict, distinctStates, machine: found } = checked(machine);
  expect([verdict, distinctStates, found?.findings]).toEqual(['holds', 2, []]);
});

test('a counter is explored up to a bound, and other findings are still reported', () => {
  const machine = createMachine({
    types: {} as { context: { count: number } },
    context: { count: 0 },
    initial: 'counting',
    states: {
      counting: {
        on: {
          add: { actions: assign({ count: ({ context }) => context.count + 1 }) },
          stop: { target: 'over', guard: ({ context }) => context.count > 20 },
        },
      },
      over: {},
    },
  });
  const { verdict, of } = checked(machine, {}, 300);
  expect(verdict).toBe('no violation found');
  expect(of('grows').map(({ names }) => names)).toEqual([['count']]);
  expect(of('stuck')).toHaveLength(1);
  expect(of('unreachable')).toEqual([]);
});

test('a machine without states is named by its id', () => {
  const machine = createMachine({
    id: 'list',
    on: { add: { actions: assign({ id: ({ self }) => self.sessionId }) } },
  });
  expect(
    checked(machine)
      .of('notExplored')
      .map(({ state }) => state),
  ).toEqual(['list']);
});

test('a callback has no output, and needs no onError', () => {
  const machine = createMachine({
    types: {} as { context: { size: number } },
    context: { size: 0 },
    invoke: {
      src: fromCallback(() => undefined),
      onDone: { actions: assign({ size: ({ event }) => (event.output as number) + 1 }) },
    },
  });
  const { machine: found, of } = checked(machine);
  expect([found?.assumed.actors, of('unhandledFailure')]).toEqual([{}, []]);
});

describe('a machine without transitions', () => {
  const lamp = createMachine({
    initial: 'off',
    states: { off: { on: { flip: 'on' } }, on: { on: { flip: 'off' } } },
  });
  const stuckWith = (region: object) =>
    checked(createMachine({ type: 'parallel', states: { hall: region, porch: {} } })).of('stuck');

  test('is not stuck if it invokes or spawns other machines', () => {
    expect(stuckWith({ invoke: { src: lamp } })).toEqual([]);
    expect(stuckWith({ entry: spawnChild(lamp) })).toEqual([]);
  });

  test('is stuck otherwise', () => {
    expect(stuckWith({})).toHaveLength(1);
  });
});

test('a missing onError is a warning only if the code shows a way to fail', () => {
  const severityOf = (src: unknown) =>
    checked(createMachine({ invoke: { src: src as string, onDone: {} } })).of('unhandledFailure')[0]
      ?.severity;
  const request = fromPromise(() => fetch('/user'));
  const pause = fromPromise(() => new Promise((resolve) => setTimeout(resolve, 100)));
  expect([request, 'providedLater', pause].map(severityOf)).toEqual(['warning', 'warning', 'note']);
});
