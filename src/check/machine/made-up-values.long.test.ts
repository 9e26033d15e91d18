import {
  assertEvent,
  assign,
  createMachine,
  fromCallback,
  fromPromise,
  sendTo,
  type AnyStateMachine,
} from 'xstate';
import { describe, expect, test } from 'vitest';
import { checked } from '../checked-machine.fixture.ts';
import type { MachineNotes } from '../../protocol/machine.ts';

interface Seen<Event = object, Context = object> {
  readonly event: Event & { readonly type: string };
  readonly context: Context;
}

const machineOf = (open: object, more: object = {}) =>
  createMachine({
    initial: 'open',
    states: { open, done: { type: 'final' } },
    ...more,
  } as never) as AnyStateMachine;

/** The kinds of all findings except ignored events. */
const kindsIn = (machine: AnyStateMachine, notes?: MachineNotes) =>
  checked(machine, notes).machine?.findings.flatMap(({ kind }) => (kind === 'ignores' ? [] : kind));

describe('a wildcard', () => {
  test('gets the types that an action asserts, and no other', () => {
    const actions = assign(({ event }) => {
      assertEvent(event, ['key.up', 'key.down']);
      return {};
    });
    const { model } = checked(machineOf({ on: { 'key.*': { target: 'done', actions } } }));
    expect(model.protocol.machine?.unnamedTypes).toEqual(['key.up', 'key.down']);
  });

  test('causes no certain error with a type that was generated', () => {
    const sizes: Record<string, { size: number }> = {};
    const actions = assign(({ event }) => ({ size: sizes[event.type]!.size }));
    const { verdict, of } = checked(machineOf({ on: { '*': { target: 'done', actions } } }));
    expect([verdict, of('mayThrow').map(({ severity }) => severity)]).toEqual([
      'unknown',
      ['note'],
    ]);
  });
});

describe('a generated value', () => {
  const guard = ({ event }: Seen<{ user: { can(what: string): boolean } }>) =>
    event.user.can('edit');
  const edit = machineOf({ on: { edit: { guard, target: 'done' } } });

  test('has the methods that the machine calls, with each result that matters', () => {
    expect(kindsIn(edit)).toEqual([]);
    expect(checked(edit).machine?.assumed.events).toEqual(
      [true, false].map((result) => ({ type: 'edit', user: { can: { '()': result } } })),
    );
  });

  test('can be declared with methods, as JSON', () => {
    const events = [{ type: 'edit', user: { can: { '()': false } } }];
    expect(checked(edit, { events }).of('unreachable')).toMatchObject([{ state: 'done' }]);
  });

  test('has the type that the machine asserts', () => {
    const actions = assign(({ event }) => {
      assertEvent((event as unknown as { output: { type: string } }).output, ['new', 'known']);
      return {};
    });
    const src = fromPromise(() => Promise.resolve());
    const invoke = { id: 'load', src, onDone: { target: 'done', actions }, onError: 'done' };
    expect(checked(machineOf({ invoke })).machine?.assumed.actors).toEqual({
      load: { done: [{ type: 'new' }, { type: 'known' }] },
    });
  });
});

describe('an input that is declared in part', () => {
  interface Input {
    readonly input: { user: { name: string; home: { city: string } }; limit?: number };
  }
  const assumedFor = (context: (given: Input) => object) =>
    checked(machineOf({ on: { go: 'done' } }, { context }), { input: { user: { name: 'Ann' } } })
      .machine?.assumed.input;

  test('gets what the machine cannot do without', () => {
    expect(assumedFor(({ input }) => ({ city: input.user.home.city.trim() }))).toEqual({
      user: { name: 'Ann', home: { city: 'city' } },
    });
  });

  test('stays as it is if the rest is optional', () => {
    expect(assumedFor(({ input }) => ({ limit: input.limit ?? 3 }))).toBeUndefined();
  });
});

describe('a list', () => {
  type Queue = Seen<object, { items: readonly number[]; capacity: number }>;
  const isFull = ({ context }: Queue) => context.items.length >= context.capacity;
  const queue = (capacity: number) =>
    createMachine({
      context: { items: [], capacity },
      initial: 'idle',
      states: {
        idle: { on: { add: [{ guard: isFull, target: 'full' }, 'saving'] } },
        saving: {
          entry: assign({ items: ({ context }: Queue) => [...context.items, 0] }),
          on: { saved: 'idle' },
        },
        full: { type: 'final' },
      },
    } as never) as AnyStateMachine;

  test('is followed up to the bound that a guard sets', () => {
    expect([kindsIn(queue(40)), checked(queue(40)).distinctStates]).toEqual([[], 2 * 40 + 2]);
  });

  const rows = Array.from({ length: 50 }, (_, index) => index);
  const src = fromCallback(() => {});
  const invoke = { id: 'view', systemId: 'view', src };
  const draw = sendTo('view', { type: 'draw' });
  const findView = assign(({ system }) => ({
    rows,
    viewId: (system.get('view') as { id: string }).id,
  }));
  const spawnRows = assign(({ spawn }) => ({
    rows: rows.map((row) => spawn(src, { id: `row${row}` })),
  }));

  test.each([
    ['a start that sends to a child', { entry: draw }, { rows }],
    ['a start that finds a child in the system', { entry: findView }, {}],
    ['a start that spawns its items', { entry: spawnRows }, {}],
    ['a later step that sends to a child', { exit: [draw, assign({ rows })] }, { rows: [] }],
  ])('can be long after %s', (_, open, context) => {
    const states = {
      open: { ...open, on: { flip: 'shut' } },
      shut: { on: { end: 'done' } },
      done: { type: 'final' },
    };
    const { distinctStates, of } = checked(machineOf({}, { context, invoke, states }));
    expect([distinctStates, of('grows')]).toEqual([3, []]);
  });

  test('is cut off without a bound', () => {
    expect(kindsIn(queue(Infinity))).toEqual(['notReached', 'grows']);
  });
});

test('a child machine gets its events, with payloads', () => {
  const guard = ({ event }: Seen<{ code: string }>) => event.code === 'FREE';
  const src = machineOf({ on: { redeem: { guard, target: 'done' } } });
  const { machine, of } = checked(machineOf({ invoke: { id: 'form', src, onDone: 'done' } }));
  expect([of('notReached'), machine?.reached.states]).toEqual([[], { count: 2, all: 2 }]);
  expect(machine?.assumed.actors?.form?.receives).toContainEqual({ type: 'redeem', code: 'FREE' });
});

test('a payload is generated for a state behind a step that sends to a child', () => {
  const guard = ({ event }: Seen<{ code: string }>) => event.code === 'FREE';
  const open = {
    entry: sendTo('view', { type: 'draw' }),
    on: { redeem: { guard, target: 'done' } },
  };
  const { machine } = checked(
    machineOf(open, { invoke: { id: 'view', src: fromCallback(() => {}) } }),
  );
  expect(machine?.assumed.events).toContainEqual({ type: 'redeem', code: 'FREE' });
});
