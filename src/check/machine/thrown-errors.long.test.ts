import {
  assertEvent,
  assign,
  createMachine,
  fromCallback,
  fromPromise,
  raise,
  type AnyStateMachine,
} from 'xstate';
import { describe, expect, test } from 'vitest';
import type { MachineFinding } from './finding.ts';
import { checked } from '../checked-machine.fixture.ts';

test('a guard that throws is a violation with a shortest path, and the search continues', () => {
  const cart = createMachine(
    {
      types: {} as { context: { coupon: { code: string } | null } },
      context: { coupon: null },
      initial: 'open',
      states: {
        open: { on: { browse: 'browsing' } },
        browsing: { on: { pay: { target: 'paid', guard: 'isFree' }, leave: 'left' } },
        paid: { type: 'final' },
        left: { type: 'final' },
      },
    },
    { guards: { isFree: ({ context }) => context.coupon!.code === 'free' } },
  );
  const { verdict, of } = checked(cart);
  expect(verdict).toBe('violated');
  expect(of('throws')).toEqual([
    {
      kind: 'throws',
      severity: 'error',
      state: 'browsing',
      names: ['pay'],
      detail: "Cannot read properties of null (reading 'code')",
      place: 'guard isFree',
      path: ['browse', 'pay'],
    },
  ]);
  expect(of('unreachable').map(({ state }) => state)).toEqual(['paid']);
});

test('a timer whose action throws does not fire', () => {
  const machine = createMachine({
    types: {} as { context: { bids: readonly number[] } },
    context: { bids: [] },
    initial: 'open',
    states: {
      open: {
        after: { 1000: 'closed' },
        exit: assign({ bids: ({ context }) => [context.bids.reduce((one) => one)] }),
      },
      closed: { type: 'final' },
    },
  });
  const { verdict, distinctStates, of } = checked(machine);
  expect([verdict, distinctStates]).toEqual(['violated', 1]);
  expect(of('throws').map(({ names, path }) => [names, path])).toEqual([
    [['after 1000'], ['after 1000']],
  ]);
});

test('an action that throws is reported with its file and line', () => {
  const machine = createMachine({
    types: {} as { context: { list: number[] | null } },
    context: { list: null },
    initial: 'a',
    states: {
      a: { on: { add: { actions: assign({ list: ({ context }) => [...context.list!, 1] }) } } },
      b: {},
    },
  });
  expect(checked(machine).of('throws')[0]?.place).toMatch(/^thrown-errors\.long\.test\.ts:\d+$/);
});

describe('a machine that fails when it starts', () => {
  test.each<[string, AnyStateMachine, MachineFinding['kind'], string]>([
    [
      'is a violation',
      createMachine({
        context: () => {
          throw new Error('no user');
        },
      }),
      'throws',
      'no user',
    ],
    [
      'is one if it repeats transitions forever',
      createMachine({ initial: 'a', states: { a: { always: 'b' }, b: { always: 'a' } } }),
      'loops',
      'eventless or raised transitions forever',
    ],
    [
      'is one if an actor fails that it invokes',
      createMachine({
        invoke: {
          src: createMachine({
            entry: assign(() => {
              throw new Error('no child');
            }),
          }),
        },
      }),
      'throws',
      'its actor "invoke in (machine)" fails, and there is no onError: no child',
    ],
  ])('%s', (_title, machine, kind, detail) => {
    const result = checked(machine);
    expect([result.verdict, result.distinctStates]).toEqual(['violated', 0]);
    expect(result.machine?.findings).toMatchObject([{ kind, severity: 'error', detail }]);
  });

  test('is refused if its input was generated', () => {
    const machine = createMachine({
      context: ({ input }) => {
        if (!/^user-\d$/.test(input as string)) throw new Error('no user');
        return {};
      },
    });
    expect(() => checked(machine)).toThrow('add --events events.json');
    expect(checked(machine, { input: 'user-1' }).verdict).toBe('holds');
    expect(checked(machine, { input: 'me' }).verdict).toBe('violated');
  });
});

test('a step that can only be explored after a change comes with the fix', () => {
  const seen: Record<string, unknown> = {};
  seen.seen = seen;
  const machine = createMachine({
    initial: 'a',
    context: {},
    states: {
      a: { on: { go: { actions: assign({ seen: () => seen }) } } },
    },
  });
  const { verdict, of } = checked(machine);
  expect(verdict).toBe('unknown');
  expect(of('notExplored')[0]).toMatchObject({
    names: ['go'],
    detail:
      'The value at seen.seen in the context of chart "machine" is an object that contains itself, which is not plain data',
    fix: 'store its name or id there instead.',
  });
  expect(of('neverTaken')).toEqual([]);
});

describe('an error that generated payloads can also cause', () => {
  type Load = { readonly type: 'load'; readonly user: { readonly name: string } };
  const types = {} as { context: { list: readonly string[] }; events: Load };
  const failing = assign({
    list: ({ context }: { context: { list: readonly string[] } }) => [context.list[0]!.trim()],
  });

  test('is a violation if a longer path needs none', () => {
    const machine = createMachine({
      types,
      context: { list: [] },
      initial: 'start',
      states: {
        start: {
          on: {
            load: {
              target: 'loaded',
              guard: ({ event }: { event: Load }) => event.user.name !== '',
            },
            next: 'waiting',
          },
        },
        waiting: { on: { next: 'ready' } },
        loaded: { on: { go: { actions: failing } } },
        ready: { on: { go: { actions: failing } } },
      },
    } as never) as AnyStateMachine;
    const { verdict, of } = checked(machine);
    expect(verdict).toBe('violated');
    expect(of('throws').map(({ path }) => path)).toEqual([['next', 'next', 'go']]);
    // The machine stops, so neither state is a dead end.
    expect([...of('stuck'), ...of('neverLeft')]).toEqual([]);
  });

  test('does not hide a certain one, however many there are', () => {
    const uncertain = assign({
      list: ({ context, event }: { context: { list: readonly string[] }; event: Load }) => [
        event.user.name + context.list[0]!.trim(),
      ],
    });
    const events = Array.from({ length: 25 }, (_, index) => [
      `load${index}`,
      { actions: uncertain },
    ]);
    const machine = createMachine({
      context: { list: [] },
      initial: 'start',
      states: {
        start: { on: { ...Object.fromEntries(events), next: 'ready' } },
        ready: { on: { go: { actions: failing } } },
      },
    } as never) as AnyStateMachine;
    const { verdict, of } = checked(machine);
    expect([verdict, of('throws').length, of('mayThrow').length]).toEqual(['violated', 1, 19]);
  });
});

describe('an endless loop after a generated payload', () => {
  const loopsOf = (guard?: (given: { context: { name: string } }) => boolean) => {
    const rename = assign({ name: ({ event }) => (event.name as string).trim() });
    const { of } = checked(
      createMachine({
        context: { name: '' },
        initial: 'idle',
        states: {
          idle: { on: { rename: { target: 'saving', actions: rename } } },
          saving: { always: { target: 'saved', guard } },
          saved: { initial: 'fresh', states: { fresh: {} }, always: 'saving' },
        },
      } as never) as AnyStateMachine,
    );
    return [...of('loops'), ...of('mayThrow')].map(({ kind, severity }) => `${kind} ${severity}`);
  };

  test('is an error if it has no guard', () => {
    expect(loopsOf()).toEqual(['loops error']);
  });

  test('is a warning if another payload may end it', () => {
    expect(loopsOf(({ context }) => context.name.length > 0)).toEqual(['mayThrow warning']);
  });
});

test('an event of a callback has the same generated payload, so its error is not certain', () => {
  const stepOf = (direction: string) => {
    if (direction.length > 4) throw new Error('unknown direction');
    return 1;
  };
  const robot = createMachine({
    types: {} as { events: { type: 'move'; direction: string } },
    invoke: { src: fromCallback(({ sendBack }) => sendBack({ type: 'move', direction: 'up' })) },
    on: { move: { actions: assign({ step: ({ event }) => stepOf(event.direction) }) } },
  });
  const { verdict, of } = checked(robot);
  expect([verdict, of('throws')]).toEqual(['unknown', []]);
  expect(of('mayThrow').map(({ names }) => names.join())).toContainEqual(
    expect.stringContaining('sends move'),
  );
});

test('an error is not certain if there was no time to make up the payload', () => {
  const machine = createMachine({
    types: {} as { events: { type: 'rename'; name: string } },
    on: { rename: { actions: assign({ name: ({ event }) => event.name.trim() }) } },
  });
  const { verdict, of } = checked(machine, { isOutOfTime: () => true });
  expect([verdict, of('mayThrow').length]).toEqual(['unknown', 1]);
});

describe('an action that expects another event', () => {
  const keepName = assign(({ event }) => {
    assertEvent(event, ['rename', 'create']);
    return { name: (event.name as string).trim() };
  });
  const src = fromPromise(() => Promise.resolve({ id: 1 }));
  const wrong = { target: 'idle', actions: keepName };
  const guard = ({ event }: { event: { type: string } }) => {
    assertEvent(event, 'rename');
    return true;
  };
  const child = createMachine({ on: { poke: { actions: keepName } } } as never);
  const verdictOf = (saving: object, more: object = {}) => {
    const idle = { on: { rename: { target: 'saving', actions: keepName } } };
    const config = { initial: 'idle', states: { idle, saving }, ...more };
    const { verdict, of } = checked(createMachine(config as never) as AnyStateMachine);
    return [verdict, of('throws').length, of('mayThrow').length];
  };

  test.each([
    ['onError', { invoke: { src, onDone: 'idle', onError: wrong } }],
    ['onDone', { invoke: { src, onDone: wrong, onError: 'idle' } }],
    ['a timer', { after: { 100: wrong } }],
    ['a plain event', { on: { cancel: wrong } }],
    ['a raised event', { entry: raise({ type: 'saved' }), on: { saved: wrong } }],
    ['a guard', { on: { cancel: { guard, target: 'idle' } } }],
    ['a child machine', { invoke: { id: 'child', src: child }, on: { cancel: 'idle' } }],
  ])('is an error in %s, even after a generated payload', (_, saving) => {
    expect(verdictOf(saving)).toEqual(['violated', 1, 0]);
  });

  test('is an error at the start, even with a generated input', () => {
    const context = ({ input }: { input: { name: string } }) => ({ name: input.name });
    expect(verdictOf({}, { context, entry: keepName })).toEqual(['violated', 1, 0]);
  });

  test('is an error without assertEvent, even if the output of the same actor is generated', () => {
    const onDone = {
      actions: assign(({ event }) => ({ id: (event.output as { id: number }).id })),
    };
    const actions = assign(({ event }) => {
      if (event.type !== 'rename') throw new Error('not a rename');
      return {};
    });
    const saving = { invoke: { src, onDone, onError: { actions } } };
    expect(verdictOf(saving, { initial: 'saving' })).toEqual(['violated', 1, 0]);
  });

  test('is not certain for a type that was guessed for a wildcard', () => {
    expect(verdictOf({ on: { 'key.*': wrong } })).toEqual(['no violation found', 0, 1]);
  });
});
