import {
  checkSync,
  defineProtocol,
  role,
  walkSync,
  type CheckOptions,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, raise, setup } from 'xstate';
import {
  agreedIn,
  withPlainSearch,
  withDiagrams,
  withoutLiveness,
} from '../../searches/symbolic/comparison.ts';

/** For each property, its verdict and the length of its trace. */
function outcomes(protocol: Protocol, options: CheckOptions = {}) {
  const { properties } = checkSync(protocol, { keepGoing: true, ...options });
  return Object.fromEntries(
    properties.map(({ name, verdict, trace }) => [name, [verdict, trace?.steps.length]]),
  );
}

interface Cart {
  readonly prices: readonly number[];
  readonly coupon: boolean;
}

const cart = setup({
  types: { context: {} as Cart, events: {} as { type: 'add' } | { type: 'redeem' } },
}).createMachine({
  context: { prices: [], coupon: false },
  on: {
    add: {
      guard: ({ context }) => context.prices.length < 3,
      actions: assign({ prices: ({ context }) => [...context.prices, 60] }),
    },
    redeem: { actions: assign({ coupon: true }) },
  },
});
const carts = () => ({ cart: role(cart, { stimuli: ['redeem', 'add'] }) });
const totalOf = ({ prices }: Cart) => prices.reduce((sum, price) => sum + price, 0);

describe('The arguments of a property', () => {
  it('are one view for a state, and two for a step', () => {
    const counts = new Map<string, Set<number>>();
    const noting =
      (name: string) =>
      (...given: unknown[]) => {
        counts.set(name, (counts.get(name) ?? new Set<number>()).add(given.length));
        return true;
      };
    const protocol = defineProtocol({
      id: 'arguments',
      roles: () => ({
        idle: role(
          createMachine({
            on: { go: '.b' },
            initial: 'a',
            states: { a: {}, b: { on: { go: undefined } } },
          }),
          { stimuli: ['go'] },
        ),
      }),
      constraint: noting('constraint'),
      properties: (tools) => ({
        invariant: tools.invariant('p', noting('invariant'), { when: noting('when') }),
        reachable: tools.reachable('p', noting('reachable')),
        ends: tools.deadlockFree('p', { ends: noting('ends') }),
        leadsTo: tools.leadsTo('p', { whenever: noting('whenever'), eventually: noting('goal') }),
        ltl: tools.ltl('p', { formula: '<> p', where: { p: noting('where') } }),
        step: tools.stepInvariant('p', noting('step')),
      }),
    });
    checkSync(protocol);
    const names = ['constraint', 'invariant', 'when', 'reachable', 'ends', 'whenever', 'goal'];
    expect(counts).toEqual(
      new Map([
        ...[...names, 'where'].map((name) => [name, new Set([1])] as const),
        ['step', new Set([2])],
      ]),
    );
  });

  it('leave an optional parameter to its default', () => {
    const protocol = defineProtocol({
      id: 'limit',
      roles: carts,
      properties: ({ invariant }) => ({
        few: invariant(
          'few',
          (view, limit = 1) => !(view.process('cart').context.prices.length > limit),
        ),
      }),
    });
    expect(outcomes(protocol)).toEqual({ few: ['violated', 2] });
  });
});

/** Remembers the result for each object, as `reselect` does. */
function byIdentity<In extends object, Out>(compute: (from: In) => Out): (from: In) => Out {
  const known = new WeakMap<In, Out>();
  return (from) => {
    if (!known.has(from)) known.set(from, compute(from));
    return known.get(from)!;
  };
}

/** Remembers the last result, and takes it for an argument with the same prices. */
function byLastPrices(compute: (from: Cart) => boolean): (from: Cart) => boolean {
  let last: { readonly from: Cart; readonly result: boolean } | undefined;
  return (from) => {
    const isSame = last?.from.coupon === from.coupon && last.from.prices === from.prices;
    if (last === undefined || !isSame) last = { from, result: compute(from) };
    return last.result;
  };
}

describe('A memoized selector', () => {
  const protocol = defineProtocol({
    id: 'selectors',
    roles: carts,
    properties: ({ invariant, stepInvariant, eventuallyAlways }) => {
      type View = Parameters<Parameters<typeof invariant>[1]>[0];
      const cartOf = (view: View) => view.process('cart');
      const ofContext = byIdentity(totalOf);
      const ofProcess = byIdentity(({ context }: ReturnType<typeof cartOf>) => totalOf(context));
      const ofView = byIdentity((view: View) => totalOf(cartOf(view).context));
      const isCheap = byLastPrices((context) => totalOf(context) <= 100 || context.coupon);
      return {
        context: invariant('cheap', (view) => ofContext(cartOf(view).context) <= 100),
        shared: invariant('cheap', (view) => ofContext(cartOf(view).context) <= 150),
        process: invariant('cheap', (view) => ofProcess(cartOf(view)) <= 100),
        view: invariant('cheap', (view) => ofView(view) <= 100),
        last: invariant('cheap', (view) => isCheap(cartOf(view).context)),
        step: stepInvariant('same', (before, after) => ofView(before) === ofView(after)),
        liveness: eventuallyAlways('empty', (view) => ofView(view) === 0),
      };
    },
  });

  it('gives the answer for each state', () => {
    expect(outcomes(protocol)).toEqual({
      context: ['violated', 2],
      shared: ['violated', 3],
      process: ['violated', 2],
      view: ['violated', 2],
      last: ['violated', 2],
      step: ['violated', 1],
      liveness: ['violated', 1],
    });
  });

  it('does so in a symbolic search, too', async () => {
    const safety = withoutLiveness(protocol);
    const symbolic = await withDiagrams(safety, { keepGoing: true });
    expect(agreedIn(symbolic)).toEqual(agreedIn(withPlainSearch(safety)));
  });

  it('does so in random walks, too', () => {
    const { properties } = walkSync(protocol, { seed: 1, keepGoing: true });
    expect(properties.filter(({ verdict }) => verdict !== 'violated')).toEqual([]);
  });
});

/** A process that gets the items a, b and c once each, in any order. */
function collector<Data>(first: Data, add: (data: Data, item: string) => Data, items = 'abc') {
  const chart = setup({
    types: {
      context: {} as { data: Data; got: string },
      events: {} as { type: 'put'; item: string },
    },
  }).createMachine({
    context: { data: first, got: '' },
    on: {
      put: {
        guard: ({ context, event }) => !context.got.includes(event.item),
        actions: assign(({ context, event: { item } }) => ({
          data: add(context.data, item),
          got: [...context.got, item].sort().join(''),
        })),
      },
    },
  });
  return role(chart, { stimuli: [...items].map((item) => ({ type: 'put' as const, item })) });
}

function checkData<Data>(one: ReturnType<typeof collector<Data>>, holds: (data: Data) => boolean) {
  const protocol = defineProtocol({
    id: 'collector',
    roles: () => ({ one }),
    properties: ({ invariant }) => ({
      p: invariant('p', (view) => holds((view.processes[0]!.context as { data: Data }).data)),
    }),
  });
  const { distinctStates, properties } = checkSync(protocol, { keepGoing: true });
  return [properties[0]!.verdict, properties[0]!.trace?.steps.length, distinctStates];
}

describe('Equal records', () => {
  it('stay apart in a Set', () => {
    const votes = collector(new Set<object>(), (set) => new Set(set).add({ term: 1 }));
    expect(checkData(votes, ({ size }) => size <= 1)).toEqual(['violated', 2, 8]);
  });

  it('stay apart as the keys of a Map in a list', () => {
    const locks = collector([new Map<object, string>()], ([map]) => [new Map(map).set([1], 'x')]);
    expect(checkData(locks, ([map]) => [...map!.keys()].length <= 2)).toEqual(['violated', 3, 8]);
  });
});

describe('The order of a Set or a Map', () => {
  const set = collector(new Set<string>(), (items, item) => new Set(items).add(item));

  it('adds no states if nothing depends on it', () => {
    expect(checkData(set, (items) => [...items].every((item) => item < 'd'))).toEqual([
      'holds',
      undefined,
      8,
    ]);
  });

  it('is part of the state if a property depends on it', () => {
    // 1 + 3 + 6 + 6 sequences.
    const isRight = (items: ReadonlySet<string>) => !['cba', 'bac'].includes([...items].join(''));
    expect(checkData(set, isRight)).toEqual(['violated', 3, 16]);
  });

  it('is the true one, also if it is neither sorted nor the first that was found', () => {
    const queue = collector({ jobs: new Map<string, 1>(), log: '' }, ({ jobs, log }, item) => ({
      jobs: new Map(jobs).set(item, 1),
      log: log + item,
    }));
    const keysOf = ({ jobs }: { jobs: ReadonlyMap<string, 1> }) => [...jobs.keys()].join('');
    expect(checkData(queue, (data) => keysOf(data) !== 'bca')).toEqual(['violated', 3, 16]);
    expect(checkData(queue, (data) => keysOf(data) === data.log)).toEqual(['holds', undefined, 16]);
  });

  it.each([
    { serves: 'first', verdict: ['holds', undefined] },
    { serves: 'last', verdict: ['violated', 3] },
  ])('lets a step invariant check a queue that serves the $serves', ({ serves, verdict }) => {
    const server = setup({
      types: {
        context: {} as { waiting: ReadonlySet<string>; holder: string },
        events: {} as { type: 'ask'; client: string } | { type: 'grant' },
      },
    }).createMachine({
      context: { waiting: new Set(), holder: '' },
      on: {
        ask: {
          actions: assign({
            waiting: ({ context, event }) => new Set(context.waiting).add(event.client),
          }),
        },
        grant: {
          guard: ({ context }) => context.waiting.size > 0,
          actions: assign(({ context: { waiting } }) => {
            const holder = [...waiting].at(serves === 'first' ? 0 : -1)!;
            return { holder, waiting: new Set([...waiting].filter((one) => one !== holder)) };
          }),
        },
      },
    });
    const asks = [...'abc'].map((client) => ({ type: 'ask' as const, client }));
    const protocol = defineProtocol({
      id: 'queue',
      roles: () => ({ server: role(server, { stimuli: [...asks, { type: 'grant' }] }) }),
      properties: ({ stepInvariant }) => ({
        inTurn: stepInvariant('the first is served', (before, after) => {
          const old = before.process('server').context;
          const now = after.process('server').context;
          return old.holder === now.holder || now.holder === [...old.waiting][0];
        }),
      }),
    });
    expect(outcomes(protocol)).toEqual({ inTurn: verdict });
  });
});

describe('ticksUntil', () => {
  const house = setup({ delays: { patience: 3, retry: 2 } }).createMachine({
    type: 'parallel',
    entry: raise({ type: 'again' }, { delay: 'retry', id: 'alarm' }),
    states: {
      door: { initial: 'closed', states: { closed: { after: { patience: 'open' } }, open: {} } },
      lamp: {
        initial: 'off',
        states: { off: { after: { 1: 'on' } }, on: { after: { patience: 'dim' } }, dim: {} },
      },
    },
  });
  const stepsUntil = (timer: string, ticks: number | undefined, process = 'house') =>
    outcomes(
      defineProtocol({
        id: 'house',
        time: { timeouts: 'timed' },
        roles: () => ({ house: role(house), guest: role(createMachine({})) }),
        properties: ({ reachable }) => ({
          p: reachable('p', (view) => view.process(process as 'house').ticksUntil(timer) === ticks),
        }),
      }),
    ).p?.[1];

  it('tells of the first of the timers that share a delay', () => {
    // The door's timer is due after three ticks and two other timeouts, and the lamp's a tick
    // later.
    expect([stepsUntil('patience', 3), stepsUntil('patience', 0)]).toEqual([0, 5]);
    expect(stepsUntil('patience in lamp.on', 0)).toBe(7);
  });

  it('knows a raised event by its id and by its delay', () => {
    expect([stepsUntil('alarm', 1), stepsUntil('retry', 1)]).toEqual([1, 1]);
  });

  it('is undefined for the timer of another role', () => {
    expect(stepsUntil('patience', undefined, 'guest')).toBe(0);
  });

  it('refuses a name that no chart has', () => {
    expect(() => stepsUntil('patiense', 0)).toThrow(
      /FL301.*The property "p" asks for the timer "patiense", which no chart has.*"?patience/s,
    );
  });
});
