import { check, checkSync, defineProtocol, monitor, role } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, raise, setup, stateIn, type AnyStateMachine } from 'xstate';

type Context = Readonly<Record<string, unknown>>;
type Test = (context: Context, matches: (state: string) => boolean) => boolean;

/**
 * Checks one chart that anybody may send these events, and gives the verdict and the length of the
 * counterexample.
 */
function outcomeOf(chart: AnyStateMachine, events: string, isGood: Test): unknown {
  const protocol = defineProtocol({
    id: 'one-chart',
    title: 'One chart',
    roles: () => ({
      one: role(chart, { stimuli: events.split(' ').map((type) => ({ type })) as never }),
    }),
    properties: ({ invariant }) => ({
      good: invariant('it is good', (view) => {
        const { context, matches } = view.process('one');
        return isGood(context as Context, matches as never);
      }),
    }),
  });
  const { verdict, distinctStates, properties } = checkSync(protocol);
  const steps = properties[0]?.trace?.steps.map(({ action }) =>
    action.kind === 'stimulus' ? action.event.type : action.kind,
  );
  return steps === undefined ? [verdict, distinctStates] : steps.join(' ');
}

const chartWith = <Memory extends Context>() =>
  setup({ types: { context: {} as Memory, events: {} as { type: string } } });

describe('States are merged only if nothing distinguishes them', () => {
  it('not if regions were entered in another order, which decides which `always` is taken first', () => {
    const gate = chartWith<{ open: boolean; first: string }>();
    const region = (name: string) =>
      gate.createStateConfig({
        initial: 'out',
        states: {
          out: { on: { [name]: 'queued' } },
          queued: {
            always: {
              guard: ({ context }) => context.open,
              target: 'in',
              actions: assign({ first: ({ context }) => context.first || name }),
            },
          },
          in: {},
        },
      });
    const chart = gate.createMachine({
      type: 'parallel',
      context: { open: false, first: '' },
      on: {
        go: {
          guard: stateIn({ left: 'queued', right: 'queued' }) as never,
          actions: assign({ open: true }),
        },
      },
      states: { left: region('left'), right: region('right') },
    });
    expect(outcomeOf(chart, 'left right go', ({ first }) => first !== 'right')).toBe(
      'right left go',
    );
  });

  it('not if a chart reads from its own snapshot in which order regions were entered', () => {
    const region = (name: string) => ({
      initial: 'out',
      states: { out: { on: { [name]: 'in' } }, in: { tags: name } },
    });
    const chart = chartWith<{ tags: string }>().createMachine({
      type: 'parallel',
      context: { tags: '' },
      on: {
        read: {
          actions: assign({ tags: ({ self }) => [...self.getSnapshot().tags].join(' ') }),
        },
      },
      states: { left: region('left'), right: region('right') },
    });
    expect(outcomeOf(chart, 'left right read', ({ tags }) => tags !== 'right left')).toBe(
      'right left read',
    );
  });

  it('not if it reads that order only after the search has merged two orders', () => {
    const region = (name: string) => ({
      initial: 'out',
      states: { out: { on: { [name]: 'in' } }, in: { tags: name } },
    });
    const chart = chartWith<{ tags: string }>().createMachine({
      type: 'parallel',
      context: { tags: '' },
      on: {
        read: {
          guard: stateIn({ left: 'in', right: 'in' }) as never,
          actions: assign({ tags: ({ self }) => [...self.getSnapshot().tags].join(' ') }),
        },
      },
      states: { left: region('left'), right: region('right') },
    });
    expect(outcomeOf(chart, 'left right read', ({ tags }) => tags !== 'right left')).toBe(
      'right left read',
    );
  });

  it('not if XState omits a parent from the active states', () => {
    const chart = chartWith<{ used: boolean }>().createMachine({
      context: { used: false },
      initial: 'off',
      states: {
        off: { on: { power: 'on' } },
        on: {
          type: 'parallel',
          exit: assign({ used: true }),
          on: { power: 'off', eject: { guard: ({ context }) => context.used, target: 'broken' } },
          states: {
            sound: {},
            picture: { on: { undo: '#last' } },
            last: { id: 'last', type: 'history' },
          },
        },
        broken: {},
      },
    });
    expect(outcomeOf(chart, 'power undo eject', (_, matches) => !matches('broken'))).toBe(
      'power power power eject',
    );
  });

  it('not if one contains an object twice and the other two equal objects', () => {
    type Job = { readonly n: number };
    const worker = chartWith<{ jobs: readonly Job[]; now: Job | null }>();
    const take = (at: number) =>
      worker.assign({ now: ({ context }) => context.jobs.at(at) ?? null });
    const chart = worker.createMachine({
      context: () => ({ jobs: [{ n: 1 }, { n: 2 }, { n: 1 }], now: null }),
      on: {
        first: { actions: take(0) },
        last: { actions: take(-1) },
        done: {
          actions: assign({
            jobs: ({ context }) => context.jobs.filter((job) => job !== context.now),
          }),
        },
      },
    });
    const isGood: Test = ({ jobs }) => JSON.stringify(jobs) !== '[{"n":1},{"n":2}]';
    expect(outcomeOf(chart, 'first last done', isGood)).toBe('last done');
  });

  it('not if a deferred event contains an object of the context', () => {
    type Memory = { readonly box: { readonly n: number }; readonly wasSame: boolean };
    const chart = setup({
      types: { context: {} as Memory, events: {} as { type: string; box?: unknown } },
    }).createMachine({
      context: () => ({ box: { n: 1 }, wasSame: false }),
      initial: 'idle',
      states: {
        idle: {
          on: {
            copy: {
              target: 'waiting',
              actions: raise(({ context }) => ({ type: 'back', box: { ...context.box } }), {
                delay: 1,
              }),
            },
            same: {
              target: 'waiting',
              actions: raise(({ context }) => ({ type: 'back', box: context.box }), { delay: 1 }),
            },
          },
        },
        waiting: {
          on: {
            back: {
              actions: assign({ wasSame: ({ context, event }) => event.box === context.box }),
            },
          },
        },
      },
    });
    expect(outcomeOf(chart, 'copy same', ({ wasSame }) => wasSame !== true)).toBe('same timeout');
  });

  it('not if a chart reads the first key of a record, even two steps later', () => {
    const chart = chartWith<{ record: Record<string, number>; first: string }>().createMachine({
      context: { record: {}, first: '' },
      initial: 'empty',
      states: {
        empty: {
          on: {
            ab: { target: 'filled', actions: assign({ record: () => ({ a: 1, b: 1 }) }) },
            ba: { target: 'filled', actions: assign({ record: () => ({ b: 1, a: 1 }) }) },
          },
        },
        filled: { on: { wait: 'ready' } },
        ready: {
          on: {
            wait: { actions: assign({ first: ({ context }) => Object.keys(context.record)[0]! }) },
          },
        },
      },
    });
    expect(outcomeOf(chart, 'ab ba wait', ({ first }) => first !== 'b')).toBe('ba wait wait');
    expect(outcomeOf(chart, 'ab ba wait', () => true)).toEqual(['holds', 7]);
  });

  type Memory = { readonly record: Readonly<Record<string, number>>; readonly seen: string };
  it.each<[string, (record: Memory['record']) => string | undefined]>([
    ['JSON.stringify', (record) => JSON.stringify(record)],
    ['the first key', (record) => Object.keys(record)[0]],
    ['the first key of a copy', (record) => Object.keys({ ...record })[0]],
    ['the first entry that fits', (record) => Object.entries(record).find(([, n]) => n > 0)?.[0]],
    [
      'the last key of a loop',
      (record) => {
        let last;
        for (const key in record) last = key;
        return last;
      },
    ],
  ])('not if a chart depends on their order: %s', (_, read) => {
    const chart = chartWith<Memory>().createMachine({
      context: { record: {}, seen: '' },
      on: {
        ab: { actions: assign({ record: () => ({ a: 1, b: 1 }) }) },
        ba: { actions: assign({ record: () => ({ b: 1, a: 1 }) }) },
        read: { actions: assign({ seen: ({ context }) => read(context.record) ?? '' }) },
      },
    });
    const unwanted = read({ b: 1, a: 1 });
    expect(outcomeOf(chart, 'ab ba read', ({ seen }) => seen !== unwanted)).toBe('ba read');
  });

  it('not if a chart depends on their order in one of hundreds of states', () => {
    const chart = chartWith<Memory & { readonly count: number }>().createMachine({
      context: { record: {}, seen: '', count: 0 },
      on: {
        ab: { actions: assign({ record: () => ({ a: 1, b: 1 }) }) },
        ba: { actions: assign({ record: () => ({ b: 1, a: 1 }) }) },
        more: {
          guard: ({ context }) => context.count < 800,
          actions: assign({ count: ({ context }) => context.count + 1 }),
        },
        read: {
          guard: ({ context }) => context.count === 567,
          actions: assign({ seen: ({ context }) => Object.keys(context.record)[0] ?? '' }),
        },
      },
    });
    const path = outcomeOf(chart, 'ab ba more read', ({ seen }) => seen !== 'b') as string;
    expect(path.split(' ').filter((event) => event !== 'more')).toEqual(['ba', 'read']);
  });

  it('not if only one record has a prototype', () => {
    const chart = chartWith<{ record: object; isPlain: boolean }>().createMachine({
      context: { record: {}, isPlain: true },
      on: {
        bare: { actions: assign({ record: () => Object.create(null) as object }) },
        ask: { actions: assign({ isPlain: ({ context }) => 'toString' in context.record }) },
      },
    });
    expect(outcomeOf(chart, 'bare ask', ({ isPlain }) => isPlain === true)).toBe('bare ask');
  });

  it('not if one contains an object of its module and the other an equal one', () => {
    const home = { at: 1 };
    const chart = chartWith<{ place: object; isHome: boolean }>().createMachine({
      context: { place: {}, isHome: false },
      on: {
        copy: { actions: assign({ place: () => ({ ...home }) }) },
        home: { actions: assign({ place: () => home }) },
        ask: { actions: assign({ isHome: ({ context }) => context.place === home }) },
      },
    });
    expect(outcomeOf(chart, 'copy home ask', ({ isHome }) => isHome !== true)).toBe('home ask');
  });

  it('but regardless of the order of votes, if nothing depends on it', () => {
    const vote = (name: string) =>
      assign<{ votes: object }, { type: string }, undefined, { type: string }, never>({
        votes: ({ context }) => ({ ...context.votes, [name]: 1 }),
      });
    const chart = chartWith<{ votes: object }>().createMachine({
      context: { votes: {} },
      on: { a: { actions: vote('a') }, b: { actions: vote('b') }, c: { actions: vote('c') } },
    });
    // Each subset of three votes, which can come in 16 orders.
    expect(outcomeOf(chart, 'a b c', () => true)).toEqual(['holds', 8]);
  });

  it('and without a comparison, if no function can read the order', () => {
    type Put = { readonly type: 'put'; readonly key: string };
    const store = setup({ types: { context: {} as { data: object }, events: {} as Put } });
    const chart = store.createMachine({
      context: { data: {} },
      on: {
        put: {
          actions: assign({ data: ({ context, event }) => ({ ...context.data, [event.key]: 1 }) }),
        },
      },
    });
    const stimuli = ['a', 'b', 'c'].map((key): Put => ({ type: 'put', key }));
    const protocol = defineProtocol({
      id: 'store',
      roles: () => ({ store: role(chart, { stimuli }) }),
      properties: ({ invariant }) => ({ any: invariant('true', () => true) }),
    });
    const holds = { verdict: 'holds', distinctStates: 8 };
    expect(checkSync(protocol)).toMatchObject({ ...holds, merging: { made: 0, needed: 0 } });
    // The 8 states have 8 further forms. Each is compared as it is, and after each of the 3
    // stimuli.
    const merging = { made: 8 * 4, needed: 8 * 4 };
    expect(checkSync(protocol, { compareAll: true })).toMatchObject({ ...holds, merging });
  });

  // The votes have 13 700 orders, more than are compared.
  it('not if only some of too many forms are compared', () => {
    type Memory = { readonly votes: object; readonly first: string };
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
    const votes = names.map((name) => [
      name,
      {
        guard: ({ context }: { context: Memory }) => !(name in context.votes),
        actions: assign({
          votes: ({ context }: { context: Memory }) => ({ ...context.votes, [name]: 1 }),
        }),
      },
    ]);
    const chart = chartWith<Memory>().createMachine({
      context: { votes: {}, first: '' },
      initial: 'open',
      states: {
        open: {
          on: {
            ...Object.fromEntries(votes),
            decide: {
              guard: ({ context }: { context: Memory }) => Object.keys(context.votes).length >= 4,
              target: 'decided',
              actions: assign({ first: ({ context }) => Object.keys(context.votes)[0]! }),
            },
          },
        },
        decided: {},
      },
    });
    const events = [...names, 'decide'].join(' ');
    expect(outcomeOf(chart, events, ({ first }) => first !== 'g')).toBe('g a b c decide');
  });

  it('not if a chart reads the order of keys in a message, or in what another chart has stored', () => {
    const first = (record: object) => Object.keys(record)[0] ?? '';
    const client = chartWith<{ record: object }>().createMachine({
      context: { record: {} },
      on: {
        ab: { actions: assign({ record: () => ({ a: 1, b: 1 }) }) },
        ba: { actions: assign({ record: () => ({ b: 1, a: 1 }) }) },
        send: {
          actions: emit(({ context }) => ({ type: 'put', to: 'server', record: context.record })),
        },
      },
    });
    const server = setup({
      types: {
        context: {} as { first: string },
        events: {} as { type: 'put'; record: object },
      },
    }).createMachine({
      context: { first: '' },
      on: { put: { actions: assign({ first: ({ event }) => first(event.record) }) } },
    });
    const stimuli = ['ab', 'ba', 'send'].map((type) => ({ type }));
    const protocol = defineProtocol({
      id: 'messages',
      title: 'Messages',
      network: { order: 'set' },
      roles: () => ({ client: role(client, { stimuli: stimuli as never }), server: role(server) }),
      properties: ({ invariant }) => ({
        never: invariant('b is never first', (view) => {
          return (view.process('server').context as { first: string }).first !== 'b';
        }),
      }),
    });
    expect(checkSync(protocol).properties[0]?.trace?.steps.map(({ label }) => label)).toEqual([
      'stimulus ba at client',
      'stimulus send at client',
      'deliver put(record={"b":1,"a":1}) client → server',
    ]);
  });

  const orders = chartWith<{ record: object }>().createMachine({
    context: { record: {} },
    on: {
      ab: { actions: assign({ record: () => ({ a: 1, b: 1 }) }) },
      ba: { actions: assign({ record: () => ({ b: 1, a: 1 }) }) },
    },
  });

  it('but a property that distinguishes them is refused', () => {
    const isGood: Test = ({ record }) => JSON.stringify(record) !== '{"b":1,"a":1}';
    expect(() => outcomeOf(orders, 'ab ba', isGood)).toThrow(
      '[FL302] The property "good" gives a different answer when the keys of an object are in another order.',
    );
    expect(outcomeOf(orders, 'ab ba', () => true)).toEqual(['holds', 2]);
  });

  it('but a constraint that distinguishes them is refused', () => {
    const protocol = defineProtocol({
      id: 'constrained',
      title: 'Constrained',
      roles: () => ({ one: role(orders, { stimuli: [{ type: 'ab' }, { type: 'ba' }] as never }) }),
      constraint: (view) => !JSON.stringify(view.process('one').context).includes('"b":1,"a":1'),
    });
    expect(() => checkSync(protocol)).toThrow(
      '[FL302] The property "constraint" gives a different answer',
    );
  });

  it('not if a monitor distinguishes them', () => {
    const sends = (record: object) => ({ actions: emit({ type: 'seen', record }) });
    const protocol = defineProtocol({
      id: 'watched',
      title: 'Watched',
      roles: () => ({
        one: role(createMachine({ on: { ab: sends({ a: 1, b: 1 }), ba: sends({ b: 1, a: 1 }) } }), {
          stimuli: [{ type: 'ab' }, { type: 'ba' }] as never,
        }),
      }),
      monitors: {
        order: monitor(
          'a is always the first key',
          setup({ types: { events: {} as { type: 'seen'; record: object } } }).createMachine({
            initial: 'good',
            states: {
              good: {
                on: {
                  seen: {
                    guard: ({ event }) => Object.keys(event.record)[0] === 'b',
                    target: 'bad',
                  },
                },
              },
              bad: { tags: 'violation' },
            },
          }),
        ),
      },
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('so a check that is interrupted during the comparison does not pass', async () => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    const chart = chartWith<{ votes: object }>().createMachine({
      context: { votes: {} },
      on: Object.fromEntries(
        names.map((name) => [
          name,
          { actions: assign({ votes: ({ context }) => ({ ...context.votes, [name]: 1 }) }) },
        ]),
      ),
    });
    const protocol = defineProtocol({
      id: 'votes',
      title: 'Votes',
      roles: () => ({ one: role(chart, { stimuli: names.map((type) => ({ type })) as never }) }),
      properties: ({ invariant }) => ({ good: invariant('it is good', () => true) }),
    });
    const signal = { aborted: false };
    const result = await check(protocol, {
      compareAll: true,
      signal,
      // Without this, the clock decides when the comparison first pauses.
      pause: () => Promise.resolve(),
      onProgress: ({ comparing }) => {
        signal.aborted = comparing !== undefined && comparing.made > 0;
      },
    });
    expect(result).toMatchObject({ verdict: 'unknown', ending: 'interrupted', distinctStates: 64 });
    expect(result.merging.made).toBeGreaterThan(0);
    // Some votes are repeated, so there are more steps than orders.
    expect(result.merging.needed).toBeGreaterThan(Math.max(1957, result.merging.made));
  });

  it.each([undefined, () => false])(
    'not in a counterexample of a search that is interrupted before the comparison (%#)',
    async (isPauseDue) => {
      const one = chartWith<{ record: object; first: string }>().createMachine({
        context: { record: {}, first: '' },
        initial: 'empty',
        states: {
          empty: {
            on: {
              ab: { target: 'filled', actions: assign({ record: () => ({ a: 1, b: 1 }) }) },
              ba: {
                target: 'filled',
                actions: [
                  assign({ record: () => ({ b: 1, a: 1 }) }),
                  emit({ type: 'hello', to: 'two' }) as never,
                ],
              },
            },
          },
          filled: {
            on: {
              ask: { actions: assign({ first: ({ context }) => Object.keys(context.record)[0]! }) },
            },
          },
        },
      });
      const two = chartWith<{ count: number; isGreeted: boolean }>().createMachine({
        context: { count: 0, isGreeted: false },
        on: {
          hello: { actions: assign({ isGreeted: true }) },
          more: {
            guard: ({ context }) => context.count < 400,
            actions: assign({ count: ({ context }) => context.count + 1 }),
          },
        },
      });
      const protocol = defineProtocol({
        id: 'interrupted',
        title: 'Interrupted',
        roles: () => ({
          one: role(one, { stimuli: [{ type: 'ab' }, { type: 'ba' }, { type: 'ask' }] as never }),
          two: role(two, { stimuli: [{ type: 'more' }] as never }),
        }),
        properties: ({ invariant }) => ({
          good: invariant('a greeting comes with b as the first key', (view) => {
            const { first } = view.process('one').context as { readonly first: string };
            const { isGreeted } = view.process('two').context as { readonly isGreeted: boolean };
            return !(isGreeted && first === 'a');
          }),
        }),
      });
      const interrupt = new AbortController();
      const { properties } = await check(protocol, {
        keepGoing: true,
        isPauseDue,
        signal: interrupt.signal,
        onProgress: () => interrupt.abort(),
      });
      expect(properties[0]).toMatchObject({ verdict: 'unknown', trace: undefined });
      expect(checkSync(protocol).verdict).toBe('holds');
    },
  );
});
