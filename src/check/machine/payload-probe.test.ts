import {
  assign,
  createMachine,
  fromPromise,
  sendTo,
  setup,
  type AnyActorRef,
  type AnyStateMachine,
} from 'xstate';
import { describe, expect, test } from 'vitest';
import { checked } from '../checked-machine.fixture.ts';

const form = createMachine({
  types: {} as {
    context: { name: string; tags: readonly string[] };
    events:
      | { type: 'rename'; name: string }
      | { type: 'tag'; item: { tags: readonly string[] } }
      | { type: 'save' };
  },
  context: { name: '', tags: [] },
  initial: 'editing',
  states: {
    editing: {
      on: {
        rename: { actions: assign({ name: ({ event }) => event.name.trim() }) },
        tag: {
          actions: assign({ tags: ({ event }) => event.item.tags.map((tag) => tag.toUpperCase()) }),
        },
        save: { target: 'saved', guard: ({ context }) => context.name !== '' },
      },
    },
    saved: { type: 'final' },
  },
});

test('undeclared payloads are generated from what the machine reads', () => {
  const { verdict, machine, distinctStates } = checked(form);
  expect(machine?.findings.filter(({ kind }) => kind !== 'ignores')).toEqual([]);
  expect(machine?.assumed.events).toEqual([
    { type: 'rename', name: 'name' },
    { type: 'tag', item: { tags: ['item'] } },
  ]);
  // Two names and two lists of tags while editing, and the same lists with the new name at the end.
  expect([verdict, distinctStates]).toEqual(['no violation found', 6]);
  const declared = checked(form, { events: machine?.assumed.events ?? [] });
  expect([declared.distinctStates, declared.machine?.assumed.events]).toEqual([6, []]);
});

test('a generated text has the parts that the machine looks for', () => {
  const machine = createMachine({
    types: {} as {
      context: { email: string };
      events: { type: 'write'; email: string } | { type: 'send' };
    },
    context: { email: '' },
    initial: 'editing',
    states: {
      editing: {
        on: {
          write: { actions: assign({ email: ({ event }) => event.email }) },
          send: { guard: ({ context }) => context.email.includes('@'), target: 'sent' },
        },
      },
      sent: { type: 'final' },
    },
  });
  const { machine: found, of } = checked(machine);
  expect(found?.assumed.events).toEqual([
    { type: 'write', email: 'email@' },
    { type: 'write', email: '' },
  ]);
  expect(of('notReached')).toEqual([]);
});

describe('payloads are found', () => {
  const editing = (on: object, context: object, after = {}) =>
    createMachine({ context, initial: 'a', states: { a: { on, after }, b: { type: 'final' } } });

  test('behind steps that have to be repeated', () => {
    const machine = createMachine({
      types: {} as { context: { tries: number; text: string } },
      context: { tries: 0, text: '' },
      initial: 'loading',
      states: {
        loading: {
          invoke: {
            src: fromPromise(() => Promise.reject(new Error('no'))),
            onDone: 'done',
            onError: [
              {
                guard: ({ context }) => context.tries < 6,
                actions: assign({ tries: ({ context }) => context.tries + 1 }),
                target: 'loading',
                reenter: true,
              },
              {
                target: 'done',
                actions: assign({ text: ({ event }) => (event.error as Error).message }),
              },
            ],
          },
        },
        done: { type: 'final' },
      },
    });
    const { verdict, distinctStates, machine: found } = checked(machine);
    expect([verdict, distinctStates]).toEqual(['no violation found', 15]);
    expect(found?.assumed.actors).toEqual({
      'invoke in loading': { error: [{ message: 'message' }] },
    });
  });

  test.each<[string, AnyStateMachine, readonly object[]]>([
    [
      'for each field of a form that an event can name',
      editing(
        {
          change: { actions: assign(({ event }) => ({ [event.field]: event.value as unknown })) },
          save: {
            guard: ({ context }: { context: { name: string } }) => context.name !== '',
            target: 'b',
          },
        },
        { name: '', plan: null, size: 1 },
      ),
      [
        { type: 'change', field: 'name', value: 'value' },
        { type: 'change', field: 'name', value: '' },
        { type: 'change', field: 'plan', value: 'value' },
        { type: 'change', field: 'plan', value: '' },
      ],
    ],
    [
      'for a list that is added to another',
      editing(
        {
          add: {
            actions: assign(({ context, event }) => ({
              files: (context as { files: string[] }).files
                .concat(event.files as string[])
                .slice(0, 2),
            })),
          },
          go: {
            guard: ({ context }: { context: { files: { size: number }[] } }) =>
              context.files.some((file) => file.size.toFixed() === '1'),
            target: 'b',
          },
        },
        { files: [] },
      ),
      [{ type: 'add', files: [{ size: 1 }] }],
    ],
    [
      'without a method that JSON looks for',
      editing(
        {
          go: {
            guard: ({ event }: { event: { code: number } }) =>
              JSON.stringify(event) !== '' && event.code.toFixed() === '1',
            target: 'b',
          },
        },
        {},
      ),
      [
        { type: 'go', code: 1 },
        { type: 'go', code: 0 },
      ],
    ],
  ])('%s', (_title, machine, events) => {
    const { machine: found, of } = checked(machine);
    expect(found?.assumed.events).toEqual(events);
    expect(of('notReached')).toEqual([]);
  });

  test('for a promise of a machine that is spawned', () => {
    const upload = setup({
      actors: { put: fromPromise(() => Promise.resolve({ url: '' })) },
    }).createMachine({
      context: { url: '' },
      initial: 'a',
      states: {
        a: {
          invoke: {
            src: 'put',
            onDone: { target: 'b', actions: assign({ url: ({ event }) => void event.output.url }) },
          },
        },
        b: { type: 'final' },
      },
    });
    const queue = setup({ actors: { upload } }).createMachine({
      context: {},
      entry: assign({ one: ({ spawn }) => spawn('upload') }),
    });
    const { verdict, machine: found } = checked(queue);
    expect([verdict, found?.assumed.actors]).toEqual([
      'no violation found',
      { put: { done: [{ url: 'url' }] } },
    ]);
  });
});

describe('an actor outside the machine', () => {
  interface Given {
    readonly context: { readonly boss: AnyActorRef };
    readonly event: { readonly sender: AnyActorRef };
    readonly system: { readonly get: (id: string) => unknown };
  }
  const context = ({ input }: { input: Given['context'] }) => ({ boss: input.boss });
  const input = { boss: { xstate$$type: 1, id: 'boss' } };

  test('may come with the input or an event, or be found in the system', () => {
    const x = { type: 'x' };
    const tell = (receiver: (given: Given) => unknown) => sendTo(receiver as never, x as never);
    const machine = createMachine({
      context,
      initial: 'a',
      states: {
        a: { on: { ask: { target: 'b', actions: tell(({ event }: Given) => event.sender) } } },
        b: {
          on: { go: { target: 'c', actions: tell((given: Given) => given.context.boss) } },
        },
        // Without an actor, XState would send the event to the machine itself.
        c: {
          on: { go: { target: 'd', actions: tell((given: Given) => given.system.get('top')) } },
        },
        d: { on: { go: 'e', x: 'f' }, entry: (given: Given) => given.context.boss.send(x) },
        e: { type: 'final' },
        f: { type: 'final' },
      },
    } as never) as AnyStateMachine;
    const { verdict, distinctStates, machine: found, of } = checked(machine);
    expect([verdict, distinctStates, of('neverTaken')]).toEqual(['no violation found', 6, []]);
    expect(found?.assumed).toMatchObject({
      input,
      events: [{ type: 'ask', sender: { xstate$$type: 1, id: 'sender' } }],
    });
  });

  test('has an unknown state, so a step that reads it is not explored', () => {
    const guard = (given: Given) => given.context.boss.getSnapshot() === undefined;
    const machine = createMachine({
      context,
      initial: 'a',
      states: { a: { on: { go: { guard, target: 'b' } } }, b: {} },
    } as never) as AnyStateMachine;
    const { verdict, of, machine: found } = checked(machine);
    expect([verdict, found?.assumed]).toMatchObject(['unknown', { input }]);
    expect(of('notExplored')[0]?.detail).toBe('reads the snapshot of an actor outside the machine');
  });
});

test('the input has the methods that the machine calls', () => {
  const machine = createMachine({
    types: {} as { input: { storage?: Map<string, string> } },
    context: ({ input }) => ({ name: input.storage?.get('name') ?? '' }),
  });
  const { verdict, machine: found } = checked(machine);
  expect([verdict, found?.assumed.input]).toEqual([
    'no violation found',
    { storage: { get: { '()': 'get' } } },
  ]);
});

describe('an event has the fields', () => {
  const gate = (guard: (given: never) => boolean, actions?: unknown) =>
    createMachine({
      context: { isReady: false },
      initial: 'closed',
      states: {
        closed: { on: { go: [{ guard, target: 'open' }, { actions }] } },
        open: { type: 'final' },
      },
    } as never) as AnyStateMachine;
  type Given = { readonly context: { isReady: boolean }; readonly event: Record<string, unknown> };

  test.each<[string, AnyStateMachine]>([
    ['that a guard asks for with "in"', gate(({ event }: Given) => 'key' in event && !!event.key)],
    [
      'that are copied into the context',
      gate(
        ({ context }: Given) => context.isReady,
        assign(({ event: { type: _, ...changes } }) => changes),
      ),
    ],
  ])('%s', (_, machine) => {
    expect(checked(machine).machine?.reached.states).toEqual({ count: 2, all: 2 });
  });
});

test('each of several actors with one source may have its own answers', () => {
  const machine = setup({
    actors: { ask: fromPromise(() => Promise.resolve(true)) },
  }).createMachine({
    id: 'page',
    invoke: [{ src: 'ask' }, { src: 'ask' }],
  });
  expect(checked(machine, { actors: { 'ask (1.page)': { done: [false] } } }).verdict).toBe('holds');
});

test('a context may hold a machine that runs, also for hints', () => {
  const child = createMachine({ context: { count: 0 } });
  const machine = createMachine({
    types: {} as { context: { child: AnyActorRef | null } },
    context: { child: null },
    initial: 'off',
    states: {
      off: {
        on: {
          start: {
            target: 'on',
            actions: assign({ child: ({ spawn }) => spawn(child, { id: 'child' }) }),
          },
        },
      },
      on: { type: 'final' },
    },
  });
  expect(checked(machine).verdict).toBe('holds');
});

test('fields of two events differ if a guard wants them to', () => {
  const game = createMachine({
    types: {} as { events: { type: 'first' | 'second' | 'start'; name: string } },
    context: { first: '', second: '' },
    initial: 'naming',
    states: {
      naming: {
        on: {
          first: { actions: assign({ first: ({ event }) => event.name }) },
          second: { actions: assign({ second: ({ event }) => event.name }) },
          start: {
            guard: ({ context: { first, second } }) =>
              first.length > 0 && second.length > 0 && first !== second,
            target: 'playing',
          },
        },
      },
      playing: { type: 'final' },
    },
  });
  expect(checked(game).machine?.reached.states).toEqual({ count: 2, all: 2 });
});

test('a limit is larger than a counter that begins at 1', () => {
  const workout = createMachine({
    types: {} as { events: { type: 'plan' | 'next'; sets: number } },
    context: { set: 1, sets: 0 },
    initial: 'working',
    states: {
      working: {
        on: {
          plan: { actions: assign({ sets: ({ event }) => event.sets }) },
          next: { guard: ({ context }) => context.set < context.sets, target: 'resting' },
        },
      },
      resting: { type: 'final' },
    },
  });
  expect(checked(workout).machine?.reached.states).toEqual({ count: 2, all: 2 });
});

test('a payload takes the value that a guard compares its parameter with', () => {
  const navigator = setup({
    types: { events: {} as { type: 'show'; screen: string } },
    guards: { isList: (_, { screen }: { screen: string }) => screen === 'List' },
  }).createMachine({
    initial: 'home',
    states: {
      home: {
        on: {
          show: {
            guard: { type: 'isList', params: ({ event }) => ({ screen: event.screen }) },
            target: 'list',
          },
        },
      },
      list: { type: 'final' },
    },
  });
  expect(checked(navigator).machine?.assumed.events).toContainEqual({
    type: 'show',
    screen: 'List',
  });
});

test('the output of an unnamed actor that the root invokes is generated', () => {
  const actions = assign(({ event }) => ({ id: (event.output as { id: string }).id }));
  const invoke = { src: fromPromise(() => Promise.resolve()), onDone: { actions } };
  const { machine } = checked(createMachine({ id: 'shop', invoke } as never));
  expect(machine?.assumed.actors).toEqual({ 'invoke in shop': { done: [{ id: 'id' }] } });
});
