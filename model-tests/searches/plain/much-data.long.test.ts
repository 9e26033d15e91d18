import { checkSync, defineProtocol, role } from '#faultline';
import type { View } from '../../../src/protocol/view.ts';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';

/*
 * A search keeps the objects of the first 4096 states of a chart, and learns as many answers of a
 * property. These models have more, so that their last states are made from numbers, and their
 * properties run directly.
 */

const last = 4500;

interface Counting<Data> {
  readonly data: Data;
  /** The data after a step to a count. */
  readonly after: (data: Data, count: number) => Data;
  readonly holds?: (data: Data, count: number) => boolean;
}

/** A chart that counts to {@link last}, and changes its data on the way. */
function checkCounting<Data>({ data, after, holds = () => true }: Counting<Data>) {
  const chart = createMachine({
    types: { context: {} as { count: number; data: Data; isGood: boolean } },
    context: { count: 0, data, isGood: true },
    on: {
      step: {
        guard: ({ context }) => context.count < last,
        actions: assign(({ context }) => {
          const count = context.count + 1;
          return {
            count,
            data: after(context.data, count),
            isGood: holds(context.data, context.count),
          };
        }),
      },
    },
  });
  return checkSync(
    defineProtocol({
      id: 'counting',
      roles: () => ({ one: role(chart as never, { stimuli: ['step'] as never }) }),
      properties: ({ invariant }) => ({
        good: invariant(
          'it is good',
          (view) => (view.process('one').context as { isGood: boolean }).isGood,
        ),
      }),
    }),
  );
}

describe('A state that is made from its number', () => {
  it('has the constants that a late step has put into it', () => {
    const none: number[] = [];
    const result = checkCounting<{ list: number[] }>({
      data: { list: [] },
      after: (data, count) =>
        count === last - 101 ? { list: none } : count === last - 50 ? { list: [] } : data,
      holds: ({ list }, count) => (list === none) === (count >= last - 101 && count < last - 50),
    });
    expect([result.verdict, result.distinctStates]).toEqual(['holds', last + 1]);
  });

  it('has its shared objects, its order of keys and entries, and its Dates', () => {
    const dataAt = (count: number) => {
      const item = { id: 1 };
      const isOdd = count % 2 === 1;
      const keys = isOdd ? ['a', 'b'] : ['b', 'a'];
      const record = Object.fromEntries(keys.map((key) => [key, 0]));
      return {
        item,
        map: new Map(keys.map((key) => [key, isOdd ? item : { id: 1 }])),
        record,
        dates: new Set([day]),
      };
    };
    const day = new Date(5);
    const result = checkCounting({
      data: dataAt(0),
      after: (_, count) => dataAt(count),
      holds: ({ item, map, record, dates }, count) => {
        const first = count % 2 === 1 ? 'a' : 'b';
        return (
          (map.get('a') === item) === (first === 'a') &&
          [...map.keys()][0] === first &&
          Object.keys(record)[0] === first &&
          dates.has(day)
        );
      },
    });
    expect([result.verdict, result.distinctStates]).toEqual(['holds', last + 1]);
  });

  it.each<[string, (list: number[]) => number[]]>([
    ['FL207', (list) => (list.push(1), list)],
    ['FL202', () => Object.assign([], { more: 1 })],
  ])('is checked like any other: %s', (code, mistake) => {
    const after = (list: number[], count: number) =>
      count === last - 3 ? mistake(list) : [...list];
    expect(() => checkCounting<number[]>({ data: [], after })).toThrow(code);
  });
});

/** Each of some voters can vote once, in any order. A counter makes the states many. */
function election<Votes>(
  none: Votes,
  added: (votes: Votes, voter: string) => Votes,
  has: (votes: Votes, voter: string) => boolean,
) {
  return createMachine({
    types: {
      context: {} as { round: number; votes: Votes },
      events: {} as { type: string; voter: string },
    },
    context: { round: 0, votes: none },
    on: {
      next: {
        guard: ({ context }) => context.round < last,
        actions: assign({ round: ({ context }) => context.round + 1 }),
      },
      vote: {
        guard: ({ context, event }) => context.round === last && !has(context.votes, event.voter),
        actions: assign({ votes: ({ context, event }) => added(context.votes, event.voter) }),
      },
    },
  });
}

const votes = ['a', 'b', 'c'].map((voter) => ({ type: 'vote', voter }));
const inSet = election(
  new Set<string>(),
  (set, voter) => new Set([...set, voter]),
  (set, voter) => set.has(voter),
);
const inRecord = election<Record<string, boolean>>(
  {},
  (record, voter) => ({ ...record, [voter]: true }),
  (record, voter) => voter in record,
);

function checkElection<Votes>(
  chart: object,
  holds: (context: { round: number; votes: Votes }) => boolean,
) {
  const isGood = (view: View) => {
    const { round, votes: given } = view.process('one').context as { round: number; votes: Votes };
    return holds({ round, votes: given });
  };
  return checkSync(
    defineProtocol({
      id: 'election',
      roles: () => ({
        one: role(chart as never, { stimuli: [{ type: 'next' }, ...votes] as never }),
      }),
      properties: ({ invariant }) => ({ good: invariant('it is good', isGood) }),
    }),
    { search: 'breadth-first' },
  );
}

describe('A property that runs directly', () => {
  it('counts equal data once if it ignores the order', () => {
    const result = checkElection<object>(
      inRecord,
      ({ votes: record }) => Object.keys(record).length <= 3,
    );
    expect([result.verdict, result.distinctStates]).toEqual(['holds', last + 8]);
  });

  it('finds a violation in one order of a Set', () => {
    const result = checkElection<Set<string>>(
      inSet,
      ({ votes: set }) => [...set].join('') !== 'bca',
    );
    expect(result.properties[0]!.trace!.steps).toHaveLength(last + 3);
  });

  it('is refused if one order of keys changes its result', () => {
    expect(() =>
      checkElection<object>(
        inRecord,
        ({ votes: record }) => Object.keys(record).join('') !== 'bca',
      ),
    ).toThrow('FL302');
  });

  it('finds a violation that depends on all of many small processes', () => {
    const counter = createMachine({
      context: { log: [] as { term: number }[] },
      on: {
        add: {
          guard: ({ context }) => context.log.length < 6,
          actions: assign({ log: ({ context }) => [...context.log, { term: context.log.length }] }),
        },
      },
    });
    const result = checkSync(
      defineProtocol({
        id: 'logs',
        roles: () => ({ replica: role(counter, { count: 5, stimuli: ['add'] }) }),
        properties: ({ invariant }) => ({
          other: invariant(
            'one combination never occurs',
            (view) =>
              view
                .all('replica')
                .map(({ context }) => context.log.length)
                .join('') !== '65646',
          ),
        }),
      }),
    );
    expect(result.properties[0]!.trace!.steps).toHaveLength(27);
  });
});

describe('A property that runs directly on many small processes', () => {
  it.each<[string, (context: { readonly count: number; readonly late?: true }) => boolean]>([
    ['reads a key that most contexts lack', (context) => context.late === true],
    ['lists the keys', (context) => Object.keys(context).length > 1],
  ])('finds a violation if it %s', (_, isLate) => {
    const counter = createMachine({
      context: { count: 0 },
      on: {
        add: {
          guard: ({ context }) => context.count < 5,
          actions: assign({ count: ({ context }) => context.count + 1 }),
        },
        mark: {
          guard: ({ context }) => context.count === 5,
          actions: assign(() => ({ count: 5, late: true })),
        },
      },
    });
    const result = checkSync(
      defineProtocol({
        id: 'marks',
        roles: () => ({ replica: role(counter, { count: 5, stimuli: ['add', 'mark'] }) }),
        properties: ({ invariant }) => ({
          early: invariant('none is marked at the end', (view) => {
            const contexts = view.all('replica').map(({ context }) => context);
            return (
              contexts.reduce((sum, { count }) => sum + count, 0) < 25 || !contexts.some(isLate)
            );
          }),
        }),
      }),
    );
    expect(result.properties[0]!.trace!.steps).toHaveLength(26);
  });
});

describe('A stimulus that carries a part of the context', () => {
  const protocolOf = <Votes>(
    chart: ReturnType<typeof election<Votes>>,
    isBad: (carried: Votes) => boolean,
  ) =>
    defineProtocol({
      id: 'carrying',
      roles: () => ({
        one: role(
          createMachine({
            context: { ...(chart.config.context as object), round: last },
            on: {
              ...chart.config.on,
              win: {
                guard: ({ event }: { event: { quorum: Votes } }) => isBad(event.quorum),
                actions: emit({ type: 'won', to: 'other' }),
              },
            },
          } as never) as never,
          {
            stimuli: (({ context }: { context: { votes: Votes } }) => [
              ...votes,
              { type: 'win', quorum: context.votes },
            ]) as never,
          },
        ),
        other: role(
          createMachine({
            initial: 'waiting',
            states: { waiting: { on: { won: 'told' } }, told: {} },
          }),
        ),
      }),
      network: { order: 'set' },
      properties: ({ invariant }) => ({
        quiet: invariant('nobody wins', (view) => !view.process('other').matches('told')),
      }),
    });

  it("doesn't keep its orders apart", () => {
    expect(checkSync(protocolOf(inSet, (set) => set.size > 3)).distinctStates).toBe(8);
    expect(
      checkSync(protocolOf(inRecord, (record) => Object.keys(record).length > 3)).distinctStates,
    ).toBe(8);
  });

  it('is tried in each order if the chart reads that', () => {
    const { trace } = checkSync(protocolOf(inSet, (set) => [...set].join('') === 'cab'))
      .properties[0]!;
    expect(trace!.steps).toHaveLength(5);
  });
});

describe('Merged forms of a state in a model with clocks', () => {
  it.each([
    ['Set', (keys: string[]) => new Set(keys), (set: object) => [...(set as Set<string>)]],
    ['record', (keys: string[]) => Object.fromEntries(keys.map((key) => [key, 1])), Object.keys],
  ])('each get the stimuli that carry their own %s', (_, make, list) => {
    const chart = createMachine({
      context: { data: null as object | null, first: '' },
      on: {
        write: {
          guard: ({ context }) => context.data === null,
          actions: assign({ data: ({ event }) => make(event.keys as string[]) }),
        },
        pick: {
          guard: ({ event }) => event.data !== null && Date.now() > 0,
          actions: assign({ first: ({ event }) => list(event.data as object)[0]! }),
        },
      },
    });
    const writes = [
      ['a', 'b'],
      ['b', 'a'],
    ].map((keys) => ({ type: 'write', keys }));
    const protocol = defineProtocol({
      id: 'picking',
      roles: () => ({
        one: role(chart, {
          stimuli: ({ context }) => [...writes, { type: 'pick', data: context.data }],
        }),
      }),
      time: { timeouts: 'timed', tick: 1000, horizon: 2 },
      properties: ({ invariant }) => ({
        first: invariant('b is never first', (view) => view.process('one').context.first !== 'b'),
      }),
    });
    expect(checkSync(protocol).properties[0]!.trace!.steps).toHaveLength(2);
  });
});

describe('A view', () => {
  it.each<[string, (view: View) => boolean]>([
    ['a process', (view) => !{ ...view.processes[0]! }.done],
    [
      'a state',
      (view) => {
        return { ...view }.faults === undefined;
      },
    ],
  ])("of %s doesn't lose its getters in a spread", (_, holds) => {
    const protocol = defineProtocol({
      id: 'spreading',
      roles: () => ({ one: role(createMachine({})) }),
      properties: ({ invariant }) => ({ any: invariant('anything', holds) }),
    });
    expect(() => checkSync(protocol)).toThrow('asks for "now"');
  });
});

describe('The memory of a check', () => {
  const counting = (limits = {}) =>
    checkSync(
      defineProtocol({
        id: 'lists',
        roles: () => ({
          one: role(
            createMachine({
              context: { list: Array.from({ length: 500 }, () => 0) },
              on: {
                step: {
                  guard: ({ context }) => context.list[0]! < last,
                  actions: assign({
                    list: ({ context }: { context: { list: number[] } }) =>
                      context.list.with(0, context.list[0]! + 1),
                  }),
                },
              },
            }),
            { stimuli: ['step'] },
          ),
        }),
        properties: () => ({}),
      }),
      limits,
    );

  it('includes the data of local states, and so does its limit', () => {
    const { bytes } = counting();
    expect(bytes).toBeGreaterThan(4 * 500 * last);
    const limited = counting({ bytesMax: bytes / 2 });
    expect(limited.ending).toBe('bytesMax');
    expect(limited.distinctStates).toBeLessThan(0.6 * last);
  });
});
