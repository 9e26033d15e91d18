import { checkSync, defineProtocol, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, raise } from 'xstate';
import { liveViolations } from './live-protocol.ts';

interface Item {
  readonly n: number;
}

interface Memory {
  readonly record: Readonly<Record<string, unknown>>;
  readonly items: readonly Item[];
  readonly item: Item | undefined;
  readonly n: number;
  readonly text: string;
  /** Whether the chart has found what must not happen. */
  readonly bad: boolean;
}

interface Mail {
  readonly type: string;
  readonly item?: Item;
  readonly items?: readonly Item[];
  readonly record?: Memory['record'];
}

type Update = (memory: Memory, event: Mail) => Partial<Memory>;

const set = (update: Update) => ({
  actions: assign(({ context, event }) => update(context as Memory, event as Mail)),
});
const mailOf = (payload: (memory: Memory) => object) => (given: { readonly context: unknown }) => ({
  type: 'mail',
  to: 'one',
  ...payload(given.context as Memory),
});
const send = (payload: (memory: Memory) => object) => ({ actions: emit(mailOf(payload)) });

/**
 * A protocol with one process, which anybody can send the events that its chart knows, except
 * `mail`.
 */
function protocolWith(
  chart: object,
  start: Partial<Memory> = {},
  isGood = ({ bad }: Memory) => !bad,
): Protocol {
  const { on = {}, ...rest } = chart as { readonly on?: object };
  const machine = createMachine({
    id: 'one',
    context: () => {
      return { record: {}, items: [], item: undefined, n: 0, text: '', bad: false, ...start };
    },
    on,
    ...rest,
  } as never);
  const stimuli = machine.events.filter((type) => !/^(mail|xstate\..*)$/.test(type));
  return defineProtocol({
    id: 'one',
    title: 'One process',
    roles: () => ({ one: role(machine, { stimuli: stimuli.map((type) => ({ type })) as never }) }),
    properties: ({ invariant }) => ({
      good: invariant('nothing bad happens', (view) =>
        isGood(view.process('one').context as Memory),
      ),
    }),
  });
}

const add = (key: string) => set(({ record }) => ({ record: { ...record, [key]: 1 } }));
const twin: Item = { n: 1 };

/** Charts as users write them, and the number of steps to the first violation. */
const charts: Readonly<Record<string, readonly [steps: number, protocol: () => Protocol]>> = {
  'the first key of a record': [
    3,
    () =>
      protocolWith({
        on: {
          a: add('a'),
          b: add('b'),
          read: set(({ record }) => ({ bad: Object.keys(record).join() === 'b,a' })),
        },
      }),
  ],
  'a record whose key was removed and added again': [
    3,
    () =>
      protocolWith(
        {
          on: {
            a: add('a'),
            remove: set(({ record: { a: _, ...record } }) => ({ record })),
            read: set(({ record }) => ({ bad: JSON.stringify(record) === '{"b":1,"a":1}' })),
          },
        },
        { record: { a: 1, b: 1 } },
      ),
  ],
  'keys that are numbers, which come first': [
    3,
    () =>
      protocolWith({
        on: {
          b: add('b'),
          seven: add('7'),
          read: set(({ record }) => ({ bad: Object.keys(record).join() === '7,b' })),
        },
      }),
  ],
  'a key named __proto__': [
    2,
    () =>
      protocolWith({
        on: {
          proto: add('__proto__'),
          read: set(({ record }) => ({ bad: Object.keys(record).length === 1 })),
        },
      }),
  ],
  'a record without a prototype': [
    2,
    () =>
      protocolWith({
        on: {
          bare: set(() => ({ record: Object.create(null) as object as Memory['record'] })),
          read: set(({ record }) => ({ bad: !('toString' in record) })),
        },
      }),
  ],
  'a key that is undefined': [
    2,
    () =>
      protocolWith({
        on: {
          x: set(() => ({ record: { x: undefined } })),
          read: set(({ record }) => ({ bad: 'x' in record })),
        },
      }),
  ],
  '-0': [
    2,
    () =>
      protocolWith({
        on: { negate: set(({ n }) => ({ n: -n })), read: set(({ n }) => ({ bad: 1 / n < 0 })) },
      }),
  ],
  'a counter that stops at 2 ** 53': [
    3,
    () =>
      protocolWith(
        { on: { add: set(({ n }) => ({ n: n + 1, bad: n + 1 === n })) } },
        { n: 2 ** 53 - 2 },
      ),
  ],
  'halves of an emoji': [
    2,
    () =>
      protocolWith({
        on: {
          half: set(() => ({ text: '\ud83d' })),
          escaped: set(() => ({ text: String.raw`\ud83d` })),
          join: set(({ text }) => ({ bad: `${text}\ude00` === '😀' })),
        },
      }),
  ],
  'long texts that differ at the end': [
    2,
    () =>
      protocolWith({
        on: {
          y: set(() => ({ text: `${'x'.repeat(100_000)}y` })),
          z: set(() => ({ text: `${'x'.repeat(100_000)}z` })),
          read: set(({ text }) => ({ bad: text.endsWith('z') })),
        },
      }),
  ],
  'an item that is in a list twice, or has a twin there': [
    2,
    () =>
      protocolWith({
        on: {
          same: set(() => ({ items: [twin, twin] })),
          equal: set(() => ({ items: [{ n: 1 }, { n: 1 }] })),
          read: set(({ items }) => ({ bad: items.length > 0 && items[0] !== items[1] })),
        },
      }),
  ],
  'an item that is removed by identity': [
    3,
    () =>
      protocolWith(
        {
          on: {
            last: set(({ items }) => ({ item: items.at(-1) })),
            done: set(({ items, item }) => ({ items: items.filter((one) => one !== item) })),
            read: set(({ items }) => ({ bad: JSON.stringify(items) === '[{"n":1},{"n":2}]' })),
          },
        },
        { items: [{ n: 1 }, { n: 2 }, { n: 1 }] },
      ),
  ],
  'an object that a message contains twice, which arrives as two': [
    2,
    () =>
      protocolWith({
        on: {
          send: send(() => ({ items: [twin, twin] })),
          mail: set((_, { items = [] }) => ({ bad: items[0] !== items[1] })),
        },
      }),
  ],
  'an object of its own context, which arrives as another': [
    2,
    () =>
      protocolWith(
        {
          on: {
            send: send(({ items }) => ({ item: items[0] })),
            mail: set(({ items }, { item }) => ({ bad: !items.includes(item!) })),
          },
        },
        { items: [{ n: 1 }] },
      ),
  ],
  'an object of its own context in an event that it raises': [
    1,
    () =>
      protocolWith(
        {
          on: {
            raise: { actions: raise(mailOf(({ items }) => ({ item: items[0] }))) },
            mail: set(({ items }, { item }) => ({ bad: items.includes(item!) })),
          },
        },
        { items: [{ n: 1 }] },
      ),
  ],
  'the order of keys in a message': [
    2,
    () =>
      protocolWith({
        on: {
          ab: send(() => ({ record: { a: 1, b: 1 } })),
          ba: send(() => ({ record: { b: 1, a: 1 } })),
          mail: set((_, { record = {} }) => ({ bad: Object.keys(record)[0] === 'b' })),
        },
      }),
  ],
  'a message with a key named __proto__': [
    2,
    () =>
      protocolWith({
        on: {
          send: send(() => ({ record: JSON.parse('{"__proto__":{"n":1}}') as object })),
          mail: set((_, { record = {} }) => ({ bad: Object.keys(record).length === 1 })),
        },
      }),
  ],
  'the order in which states are exited': [
    2,
    () => {
      const say = (word: string) =>
        assign(({ context }) => ({ text: (context as Memory).text + word }));
      return protocolWith({
        initial: 'in',
        states: {
          in: {
            type: 'parallel',
            exit: say('p'),
            on: { out: 'out' },
            states: {
              left: {
                exit: say('l'),
                initial: 'one',
                states: { one: { on: { go: 'two' } }, two: { exit: say('2') } },
              },
              right: { exit: say('r') },
            },
          },
          out: { entry: assign(({ context }) => ({ bad: (context as Memory).text === 'r2lp' })) },
        },
      });
    },
  ],
  'a state that its parent remembers': [
    4,
    () =>
      protocolWith({
        initial: 'on',
        states: {
          on: {
            initial: 'a',
            on: { off: 'off' },
            states: {
              a: { on: { next: 'b' } },
              b: {
                initial: 'one',
                states: {
                  one: { on: { next: 'two' } },
                  two: {
                    entry: assign(({ context: { n } }) => ({ n: n + 1, bad: n === 1 })),
                  },
                },
              },
              before: { type: 'history', history: 'deep' },
            },
          },
          off: { on: { next: 'on.before' } },
        },
      }),
  ],
  'a delay that the context decides': [
    3,
    () =>
      protocolWith({
        initial: 'idle',
        on: { shorten: set(() => ({ n: 0 })) },
        states: {
          idle: { on: { wait: 'waiting' } },
          waiting: {
            after: {
              1000: {
                target: 'over',
                actions: assign(({ context }) => ({ bad: (context as Memory).text === 'x' })),
              },
            },
            on: { mark: set(() => ({ text: 'x' })) },
          },
          over: {},
        },
      }),
  ],
};

describe('Charts as users write them', () => {
  it.each(Object.entries(charts))('behave as when they run: %s', (_, [steps, protocol]) => {
    expect(liveViolations(protocol(), steps)).toEqual({ good: steps });
    for (const options of [{}, { compareAll: true }, { depthMax: steps + 1 }]) {
      const { properties } = checkSync(protocol(), { statesMax: 1000, ...options });
      expect(properties[0]!.trace?.steps.length).toBe(steps);
    }
  });

  it('read their durable data from a disk, so two parts are never the same object', () => {
    const store = createMachine({
      id: 'store',
      context: ({ input }: { readonly input: { readonly recovered?: Partial<Memory> } }) => {
        const item = { n: 1 };
        return { item, items: [item], bad: false, ...input.recovered };
      },
      on: { read: set(({ items, item }) => ({ bad: !items.includes(item!) })) },
    } as never);
    const protocol = defineProtocol({
      id: 'durable',
      title: 'Durable data',
      roles: () => ({
        store: role(store, {
          input: {},
          durable: ['item', 'items'] as never,
          stimuli: [{ type: 'read' }] as never,
        }),
      }),
      faults: { crash: { max: 1, restart: true } },
      properties: ({ invariant }) => ({
        good: invariant(
          'it knows its item',
          (view) => !(view.process('store').context as Memory).bad,
        ),
      }),
    });
    // It crashes, restarts and reads.
    expect(checkSync(protocol).properties[0]!.trace?.steps).toHaveLength(3);
  });
});

describe('Code whose answers alternate is refused', () => {
  const isX = /x/g;
  it.each<[string, object]>([
    ['a guard', { on: { go: { guard: () => isX.test('x'), ...set(() => ({ bad: true })) } } }],
    ['an action', { on: { go: set(() => ({ bad: isX.test('x') })) } }],
    [
      'an eventless guard',
      {
        initial: 'a',
        states: {
          a: { on: { go: 'b' } },
          b: { always: { guard: () => isX.test('x'), target: 'c' } },
          c: {},
        },
      },
    ],
  ])('%s with a regular expression that remembers its place', (_, chart) => {
    isX.lastIndex = 0;
    expect(() => checkSync(protocolWith(chart))).toThrow('[FL208]');
  });

  it('a property with such a regular expression', () => {
    isX.lastIndex = 0;
    const protocol = protocolWith(
      { on: { go: set(() => ({ text: 'x' })) } },
      {},
      ({ text }) => !isX.test(text),
    );
    expect(() => checkSync(protocol)).toThrow(
      '[FL302] The property "good" gave two answers for the same state.',
    );
  });
});
