import {
  assign,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
  type AnyActorRef,
  type AnyStateMachine,
} from 'xstate';
import { describe, expect, test } from 'vitest';
import type { MachineNotes } from '../protocol/machine.ts';
import { protocolOfMachine } from './protocol-of-machine.ts';
import { checkSync } from '../checker.ts';
import type { MachineFinding, MachineFindingKind } from './finding.ts';

function checked(machine: AnyStateMachine, notes?: MachineNotes, statesMax?: number) {
  const result = checkSync(protocolOfMachine(machine, notes), { statesMax });
  const of = (kind: MachineFindingKind): readonly MachineFinding[] =>
    result.machine?.findings.filter((finding) => finding.kind === kind) ?? [];
  return { ...result, of };
}

test('a machine without problems holds', () => {
  const toggle = createMachine({
    initial: 'off',
    states: { off: { on: { flip: 'on' } }, on: { on: { flip: 'off' } } },
  });
  const { verdict, machine } = checked(toggle);
  expect([verdict, machine?.findings]).toEqual(['holds', []]);
});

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
  expect(checked(machine).of('throws')[0]?.place).toMatch(/^findings\.test\.ts:\d+$/);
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

test('unused states, transitions and events are named as in the file', () => {
  const machine = createMachine({
    initial: 'a',
    states: {
      a: { on: { go: [{ target: 'b' }, { target: 'c' }] } },
      b: { on: { back: 'a' } },
      c: { on: { again: 'a' } },
    },
  });
  const { of } = checked(machine);
  expect(of('unreachable').map(({ state }) => state)).toEqual(['c']);
  expect(of('neverTaken').map(({ names }) => names)).toEqual([['a.on.go[1]']]);
  expect(of('ignores').map(({ state, names }) => [state, names])).toEqual([
    ['a', ['back', 'again']],
    ['b', ['go', 'again']],
  ]);
});

test('answers of an invoked promise are generated, and a missing onError is a warning', () => {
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
  expect([verdict, distinctStates]).toEqual(['holds', 2]);
  expect(found?.assumed.actors).toEqual({
    'invoke in loading': { done: [{ user: { name: 'name' } }] },
  });
  expect(of('unhandledFailure').map(({ names }) => names)).toEqual([['invoke in loading']]);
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

  test('is refused if its input was made up', () => {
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
  expect(verdict).toBe('holds in bounds');
  expect(of('grows').map(({ names }) => names)).toEqual([['count']]);
  expect(of('stuck')).toHaveLength(1);
  expect(of('unreachable')).toEqual([]);
});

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
  expect([verdict, distinctStates]).toEqual(['holds', 6]);
  const declared = checked(form, { events: machine?.assumed.events ?? [] });
  expect([declared.distinctStates, declared.machine?.assumed.events]).toEqual([6, []]);
});

test('a made-up text has the parts that the machine looks for', () => {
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
    expect([verdict, distinctStates]).toEqual(['holds', 15]);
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
      'holds',
      { put: { done: [{ url: 'url' }] } },
    ]);
  });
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

test('states that made-up payloads do not reach are named', () => {
  const machine = createMachine({
    types: {} as { events: { type: 'enter'; code: string } },
    initial: 'locked',
    states: {
      locked: {
        on: {
          enter: {
            guard: ({ event }) => [...event.code].toReversed().join('') === '1234',
            target: 'open',
          },
        },
      },
      open: { on: { enter: 'locked' } },
    },
  });
  const { of } = checked(machine);
  expect([...of('notReached'), ...of('unreachable')]).toEqual([
    {
      kind: 'notReached',
      severity: 'note',
      state: 'open',
      names: ['enter'],
      detail: 'with made-up payloads',
      guards: ['locked.on.enter'],
      fix: 'add a line like {"type":"enter","code":[0]} to the events file, with real values.',
    },
  ]);
  const events = [{ type: 'enter', code: '4321' }];
  expect(checked(machine, { events }).of('notReached')).toEqual([]);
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
    expect([verdict, distinctStates, of('neverTaken')]).toEqual(['holds', 6, []]);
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

describe('an error that made-up payloads can also cause', () => {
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

describe('an endless loop after a made-up payload', () => {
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
