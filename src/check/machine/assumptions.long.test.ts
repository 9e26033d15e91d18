import {
  assign,
  createActor,
  createMachine,
  fromPromise,
  setup,
  type AnyStateMachine,
} from 'xstate';
import { describe, expect, it } from 'vitest';
import type { MachineNotes } from '../../protocol/machine.ts';
import { machineFromJson } from './machine-from-json.ts';
import { protocolOfMachine } from './protocol-of-machine.ts';
import { checkSync } from '../check.ts';

/**
 * The findings about a machine, without ignored events, as short texts; and the number of its
 * states.
 */
function check(machine: AnyStateMachine, notes?: MachineNotes) {
  const { distinctStates, machine: found } = checkSync(protocolOfMachine(machine, notes));
  const findings = found!.findings
    .filter(({ kind }) => kind !== 'ignores')
    .map(({ kind, state, names, detail }) => [kind, state, ...names, detail].join(' ').trim());
  return { states: distinctStates, findings, assumed: found!.assumed.events };
}

describe('the program around a machine', () => {
  it('may answer yes or no to a guard without parameters', () => {
    const user = { isAdmin: false };
    const machine = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { send: [{ guard: () => user.isAdmin, target: 'sent' }, 'refused'] } },
        sent: { type: 'final' },
        refused: { type: 'final' },
      },
    });
    expect(check(machine)).toEqual({
      states: 3,
      findings: [],
      assumed: [true, false].map((is) => ({ type: 'send', '(user.isAdmin)': is })),
    });
  });

  it('may answer when a promise ends, too', () => {
    const machine = createMachine({
      initial: 'loading',
      states: {
        loading: {
          invoke: { src: 'load', onDone: [{ guard: 'isValid', target: 'ready' }, 'broken'] },
        },
        ready: { type: 'final' },
        broken: { type: 'final' },
      },
    });
    const { states, findings } = check(machine as AnyStateMachine);
    expect([states, findings]).toEqual([3, ['unhandledFailure loading load']]);
  });

  it('lets time pass before a guard that reads the clock', () => {
    const machine = setup({ types: { context: {} as { since: number } } }).createMachine({
      context: { since: 0 },
      initial: 'out',
      states: {
        out: { on: { login: { target: 'in', actions: assign({ since: () => Date.now() }) } } },
        in: {
          on: {
            click: {
              guard: ({ context }) => Date.now() - context.since > 60_000,
              target: 'expired',
            },
          },
        },
        expired: { type: 'final' },
      },
    });
    expect(check(machine)).toMatchObject({ states: 3, findings: [] });
  });

  it('may run an actor that the machine only knows', () => {
    const dialog = createActor(createMachine({ on: { OPEN: {} } })).start();
    const machine = setup({ types: { context: {} as { dialog: unknown } } }).createMachine({
      context: { dialog: null },
      on: { START: { actions: assign({ dialog: () => dialog }) } },
    });
    expect(check(machine)).toMatchObject({ states: 2, findings: [] });
  });

  it('may count its ids in a variable', () => {
    let made = 0;
    const machine = setup({ types: { context: {} as { id: string | null } } }).createMachine({
      context: { id: null },
      on: {
        open: { actions: assign({ id: () => `t-${++made}` }) },
        close: { actions: assign({ id: null }) },
      },
    });
    expect(check(machine)).toEqual({ states: 2, findings: [], assumed: [] });
  });

  it("may be a browser's storage or navigator, although Node has its own", () => {
    const browser = globalThis as unknown as { readonly navigator: { readonly onLine: boolean } };
    const machine = setup({ types: { context: {} as { name: string | null } } }).createMachine({
      context: () => {
        if (!browser.navigator.onLine) throw new Error('offline');
        sessionStorage.setItem('theme', 'dark');
        return { name: localStorage.getItem('theme') };
      },
    });
    expect(check(machine)).toMatchObject({ states: 1, findings: [] });
    expect([sessionStorage.getItem('theme'), browser.navigator.onLine]).toEqual([null, undefined]);
  });

  it('may be a browser', () => {
    const page = globalThis as unknown as {
      readonly window: { readonly localStorage: { getItem: (name: string) => string | null } };
      readonly document: { readonly title: string };
    };
    const machine = setup({ types: { context: {} as { name: string } } }).createMachine({
      context: () => ({ name: page.window.localStorage.getItem('theme') ?? page.document.title }),
    });
    expect(check(machine)).toMatchObject({ states: 1, findings: [] });
    expect(page.document).toBe(undefined);
  });
});

describe('payloads', () => {
  it('take the values that guards compare them with', () => {
    const machine = setup({
      types: {
        context: {} as { owner: string; texts: string[] },
        events: {} as { type: 'add'; by: string; text: string } | { type: 'end'; status: string },
        input: {} as { user: string },
      },
    }).createMachine({
      context: ({ input }) => ({ owner: input.user, texts: [] }),
      initial: 'open',
      states: {
        open: {
          on: {
            add: {
              guard: ({ context, event }) => event.by === context.owner && context.texts.length < 2,
              actions: assign({
                texts: ({ context, event }) => [...context.texts, event.text.trim()],
              }),
            },
            end: [
              { guard: ({ event }) => event.status === 'SUCCESS', target: 'done' },
              { guard: ({ event }) => event.status === 'FAILURE', target: 'failed' },
            ],
          },
        },
        done: { type: 'final' },
        failed: { type: 'final' },
      },
    });
    // Three lists, each in three states.
    expect(check(machine)).toMatchObject({ states: 9, findings: [] });
  });

  it('are numbers where XState needs a delay', () => {
    const machine = setup({
      types: { context: {} as { wait: number }, input: {} as { wait: number } },
      delays: { wait: ({ context }) => context.wait },
    }).createMachine({
      context: ({ input }) => ({ wait: input.wait }),
      initial: 'a',
      states: { a: { after: { wait: 'b' } }, b: { type: 'final' } },
    });
    expect(check(machine)).toMatchObject({ states: 2, findings: [] });
  });

  it('have the fields of a record into which they are copied', () => {
    const machine = setup({
      types: {
        context: {} as { form: { name: string; isPaid: boolean } },
        events: {} as { type: 'edit'; changes: object } | { type: 'next' },
      },
    }).createMachine({
      context: { form: { name: '', isPaid: false } },
      initial: 'editing',
      states: {
        editing: {
          on: {
            edit: {
              actions: assign({
                form: ({ context, event }) => ({ ...context.form, ...event.changes }),
              }),
            },
            next: {
              guard: ({ context: { form } }) => form.isPaid && form.name !== '',
              target: 'paying',
            },
          },
        },
        paying: { type: 'final' },
      },
    });
    const { assumed, findings } = check(machine);
    expect(assumed?.[0]).toEqual({ type: 'edit', changes: { name: 'name', isPaid: true } });
    expect(findings).toEqual([]);
  });

  it('may be compared with each other', () => {
    const machine = setup({
      types: {
        context: {} as { password: string; again: string },
        events: {} as { type: 'type' | 'repeat'; text: string } | { type: 'send' },
      },
    }).createMachine({
      context: { password: '', again: '' },
      initial: 'editing',
      states: {
        editing: {
          on: {
            type: { actions: assign({ password: ({ event }) => event.text }) },
            repeat: { actions: assign({ again: ({ event }) => event.text }) },
            send: {
              guard: ({ context }) => context.password === context.again && context.again !== '',
              target: 'sent',
            },
          },
        },
        sent: { type: 'final' },
      },
    });
    expect(check(machine).findings).toEqual([]);
  });

  it('of an actor are generated for what the notes leave out', () => {
    const machine = setup({
      types: { context: {} as { text: string } },
      actors: { load: fromPromise(() => Promise.resolve('Ann')) },
    }).createMachine({
      context: { text: '' },
      invoke: {
        src: 'load',
        onDone: { actions: assign({ text: ({ event }) => event.output.trim() }) },
        onError: { actions: assign({ text: ({ event }) => (event.error as Error).message }) },
      },
    });
    const actors = { load: { done: ['Bob'] } };
    expect(check(machine, { actors })).toMatchObject({ states: 3, findings: [] });
  });
});

describe('what a check leaves open is no warning', () => {
  it('if a guard of a wildcard asks for another type', () => {
    const on = (guard: (given: { event: { type: string } }) => boolean) =>
      createMachine({
        initial: 'open',
        states: { open: { on: { '*': { guard, target: 'saved' } } }, saved: { type: 'final' } },
      });
    expect(check(on(({ event }) => event.type === 'save'))).toMatchObject({ states: 2 });
    const { findings } = check(on(({ event }) => event.type.length === 3));
    expect(findings).toContain('notReached saved with other for wildcards');
  });

  it('if JSON lacks transitions', () => {
    const machine = createMachine({
      initial: 'idle',
      states: { idle: { always: { guard: () => true, target: 'busy' } }, busy: {} },
    });
    const { findings } = check(machineFromJson(JSON.parse(JSON.stringify(machine)))!);
    expect(findings).toEqual(['notReached busy without "always" transitions']);
  });

  it('if a machine only has an option of XState 4 that changes nothing', () => {
    const config = { predictableActionArguments: true, on: { go: {} } };
    expect(check(createMachine(config)).findings).toEqual([
      'ignoredOption  predictableActionArguments',
    ]);
  });
});

describe('a check finds', () => {
  it('regions that a transition of their parent resets', () => {
    const region = (one: string, other: string) => ({
      initial: one,
      states: { [one]: {}, [other]: {} },
    });
    const editor = (both: boolean) =>
      createMachine({
        id: 'editor',
        type: 'parallel',
        on: {
          ARCHIVE: { target: ['#editor.phase.archived', ...(both ? ['#editor.mode.edit'] : [])] },
          EDIT: { target: ['#editor.mode.edit', ...(both ? ['#editor.phase.open'] : [])] },
        },
        states: { phase: region('open', 'archived'), mode: region('view', 'edit') },
      } as never) as AnyStateMachine;
    expect(check(editor(false)).findings).toEqual([
      'resets mode ARCHIVE from edit to view',
      'resets phase EDIT from archived to open',
    ]);
    expect(check(editor(true)).findings).toEqual(['neverLeft mode.edit']);
  });

  it('errors behind a route', () => {
    const machine = createMachine({
      context: {},
      initial: 'home',
      states: {
        home: {},
        cart: {
          id: 'cart',
          route: {},
          on: {
            open: { guard: ({ context }: { context: { all?: [] } }) => context.all!.length > 0 },
          },
        },
      },
    } as never) as AnyStateMachine;
    expect(check(machine).findings[0]).toMatch(/^throws cart open/);
  });

  it('errors after a long list is dealt, and after many transitions in one step', () => {
    const machine = setup({ types: { context: {} as { cards: number[] } } }).createMachine({
      context: { cards: [] },
      initial: 'lobby',
      states: {
        lobby: {
          on: {
            deal: {
              target: 'sorting',
              actions: assign({ cards: () => Array<number>(52).fill(0) }),
            },
          },
        },
        sorting: {
          always: [
            {
              guard: ({ context }) => context.cards[0]! < 1500,
              actions: assign({ cards: ({ context: { cards } }) => cards.map((one) => one + 1) }),
            },
            'playing',
          ],
        },
        playing: {
          on: { bust: { guard: ({ context }) => context.cards[52]!.toFixed() === '' } },
        },
      },
    });
    expect(check(machine).findings).toEqual([
      "throws playing bust Cannot read properties of undefined (reading 'toFixed')",
    ]);
  });

  it('a state that is stuck although a final one was near', () => {
    const machine = setup({ types: { context: {} as { coins: number } } }).createMachine({
      context: { coins: 1 },
      initial: 'open',
      states: {
        open: {
          on: {
            spend: { guard: ({ context }) => context.coins > 0, actions: assign({ coins: 0 }) },
            pay: { guard: ({ context }) => context.coins > 0, target: 'paid' },
          },
        },
        paid: { type: 'final' },
      },
    });
    expect(check(machine).findings).toEqual(['stuck open']);
  });
});

describe('a machine', () => {
  it('may keep objects of classes in its context', () => {
    const machine = createMachine({
      types: {} as { context: { seen?: URL; error?: Error; abort?: AbortController } },
      context: {},
      initial: 'a',
      states: {
        a: {
          on: {
            one: { actions: assign({ seen: () => new URL('https://example.com/1') }) },
            other: { actions: assign({ seen: () => new URL('https://example.com/2') }) },
            stop: {
              target: 'b',
              actions: assign({ error: () => new Error('No'), abort: () => new AbortController() }),
            },
          },
        },
        b: { type: 'final' },
      },
    });
    // Each of the three addresses, before and after the end.
    expect(check(machine)).toMatchObject({ states: 6, findings: [] });
  });

  it('may draw random numbers until one fits', () => {
    const machine = createMachine({
      types: {} as { context: { place: number } },
      context: { place: 0 },
      on: {
        move: {
          actions: assign(() => {
            let place = 0;
            while (place === 0 || place === 5) place = Math.floor(Math.random() * 10);
            return { place };
          }),
        },
      },
    });
    expect(check(machine)).toMatchObject({ states: 2, findings: [] });
  });

  it('gets as many players as its guard needs', () => {
    const machine = createMachine({
      types: {} as { events: { type: 'start'; players: { name: string }[] } },
      context: {},
      initial: 'lobby',
      states: {
        lobby: { on: { start: { guard: ({ event }) => event.players.length >= 3, target: 'on' } } },
        on: {
          type: 'final',
          entry: assign(({ event }) => ({ names: event.players.map(({ name }) => name) })),
        },
      },
    });
    const { findings, assumed } = check(machine as AnyStateMachine);
    expect(findings).toEqual([]);
    expect(assumed).toContainEqual({
      type: 'start',
      players: [{ name: 'name' }, { name: 'name2' }, { name: 'name3' }],
    });
  });

  it('gets several players if its list refuses the same one twice', () => {
    const machine = createMachine({
      types: {} as {
        context: { ids: { id: string }[] };
        events: { type: 'join'; id: string } | { type: 'start' };
      },
      context: { ids: [] },
      initial: 'lobby',
      states: {
        lobby: {
          on: {
            join: {
              actions: assign({
                ids: ({ context: { ids }, event }) =>
                  ids.some(({ id }) => id === event.id) ? ids : [...ids, { id: event.id }],
              }),
            },
            start: { guard: ({ context }) => context.ids.length >= 2, target: 'on' },
          },
        },
        on: { type: 'final' },
      },
    });
    const { findings, assumed } = check(machine as AnyStateMachine);
    expect(findings).toEqual([]);
    expect(assumed).toEqual(['id', 'id2'].map((id) => ({ type: 'join', id })));
  });

  it('gets a value from a list that its guard searches', () => {
    const drills = [{ id: 'throw', isHard: true }] as const;
    const machine = createMachine({
      types: {} as { events: { type: 'choose'; drill: string } },
      initial: 'menu',
      states: {
        menu: {
          on: {
            choose: {
              guard: ({ event }) => drills.find(({ id }) => id === event.drill)?.isHard === true,
              target: 'drilling',
            },
          },
        },
        drilling: { type: 'final' },
      },
    });
    expect(check(machine as AnyStateMachine).findings).toEqual([]);
  });
});

declare const misspelled: unknown;
declare const AudioContext: unknown;
declare const document: { querySelector(name: string): { href: string } };

describe('a generated payload', () => {
  type Data = Record<string, unknown>;
  const final = { type: 'final' } as const;
  const gate = (guard: (given: { context: Data; event: Data }) => boolean, context?: object) =>
    createMachine({
      context: (context ?? {}) as Data,
      initial: 'shut',
      states: { shut: { on: { go: { guard, target: 'open' } } }, open: final },
    });

  it('has a value for each condition of a guard', () => {
    const machine = gate(
      ({ context, event }) => event.user === context.owner && event.isSure === true,
      { owner: 'ada', other: 'bob' },
    );
    expect(check(machine).assumed).toContainEqual({ type: 'go', user: 'ada', isSure: true });
  });

  it('is the input that gets furthest', () => {
    const machine = gate(
      ({ context }) => context.isDisabled === false,
      ({ input }: { input: Data }) => ({ isDisabled: input.isDisabled }),
    );
    expect(protocolOfMachine(machine).machine?.assumed.input).toEqual({ isDisabled: false });
  });

  it('has the fields that the context copies from the input', () => {
    const machine = gate(
      ({ context }) => (context.limit as number) > 3 && context.tries === 0,
      ({ input }: { input: Data }) => ({ ...input, tries: 0 }),
    );
    expect(protocolOfMachine(machine).machine?.assumed.input).toEqual({ limit: 4 });
  });

  it('names the items that other events have added', () => {
    const machine = createMachine({
      types: { context: {} as { players: Map<unknown, { id: unknown; isReady: boolean }> } },
      context: { players: new Map() },
      initial: 'lobby',
      states: {
        lobby: {
          on: {
            join: {
              actions: assign(({ context, event }) => {
                const { id } = event.player as Data;
                return { players: new Map(context.players).set(id, { id, isReady: false }) };
              }),
            },
            ready: {
              actions: assign(({ context, event }) => {
                const player = context.players.get(event.playerId);
                if (player !== undefined) player.isReady = true;
                return { players: new Map(context.players) };
              }),
            },
          },
          always: {
            guard: ({ context: { players } }) =>
              players.size > 1 && [...players.values()].every(({ isReady }) => isReady),
            target: 'playing',
          },
        },
        playing: final,
      },
    });
    // Nobody; one of two players, ready or not; both, of whom at most one is ready; playing.
    expect(check(machine).states).toBe(1 + 4 + 3 + 1);
  });

  it('is not searched for after the time is over', () => {
    const machine = gate(({ event }) => event.code === 'FREE');
    expect(check(machine, { isOutOfTime: () => true }).assumed).toEqual([]);
  });

  it.each([
    [() => misspelled, 'throws shut go(code=code) misspelled is not defined'],
    [() => AudioContext, 'notExplored shut go(code=code) AudioContext is not defined'],
  ])('is not to blame for a name that is not defined: %#', (read, finding) => {
    const machine = gate(({ event }) => event.code !== undefined && Boolean(read()));
    expect(check(machine).findings).toContain(finding);
  });

  it('has no field for the storage, and what the empty page lacks is no certain error', () => {
    const reading = gate(
      ({ context }) => document.querySelector('a').href !== '' && context.on === true,
    );
    const { assumed, findings } = check(reading);
    expect(assumed).toEqual([]);
    expect(findings[0]).toBe("mayThrow shut go Cannot read properties of null (reading 'href')");
  });
});

it('says that "onDone" among the states is a state', () => {
  const machine = createMachine({
    initial: 'done',
    states: { done: { type: 'final' }, onDone: {} },
  });
  expect(check(machine).findings).toEqual([
    'unreachable onDone it is among "states", so it is a state: move it one level up',
  ]);
});

it('names generated payloads as a reason, also if the search has ended at its limit', () => {
  const machine = createMachine({
    context: { count: 0 },
    initial: 'typing',
    states: {
      typing: {
        on: {
          key: {
            actions: assign({ count: ({ context, event }) => context.count + Number(event.size) }),
          },
        },
        always: { guard: ({ context }) => context.count < 0, target: 'empty' },
      },
      empty: { type: 'final' },
    },
  });
  const { findings } = checkSync(protocolOfMachine(machine), { statesMax: 10 }).machine!;
  expect(findings.find(({ kind }) => kind === 'notReached')).toMatchObject({
    detail: 'within the limit and with generated payloads',
    fix: 'write {"events":[{"type":"key","size":1}]} to the events file, with values for which typing.always is taken, or allow more states with --states-max.',
  });
});

describe('ids from a counter', () => {
  it.each<[string, object, (items: never, id: string) => object]>([
    ['keys of a Map', new Map(), (items, id) => new Map<string, object>(items).set(id, { id })],
    ['items of a Set', new Set(), (items, id) => new Set<string>(items).add(id)],
    ['keys of a record', {}, (items: object, id) => ({ ...items, [id]: { id } })],
  ])('may be %s', (_, items, add) => {
    let next = 0;
    const machine = createMachine({
      context: { items },
      on: {
        add: {
          actions: assign({ items: ({ context }) => add(context.items as never, `id${next++}`) }),
        },
      },
    });
    expect(check(machine)).toMatchObject({ states: 2, findings: [] });
  });
});
