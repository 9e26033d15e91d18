import { checkSync, defineProtocol, role, type CheckOptions } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import type { View } from '../../../src/protocol/view.ts';

type Keys = readonly string[];

/** How a chart adds a key to a collection, and how a property lists the keys. */
interface Kind {
  readonly empty: unknown;
  readonly add: (collection: never, key: string) => unknown;
  readonly list: (collection: never) => Keys;
}

const kinds = {
  Set: {
    empty: new Set(),
    add: (set: Set<string>, key) => new Set([...set, key]),
    list: (set: Set<string>) => [...set],
  },
  Map: {
    empty: new Map(),
    add: (map: Map<string, number>, key) => new Map([...map, [key, 1]]),
    list: (map: Map<string, number>) => [...map.keys()],
  },
  record: { empty: {}, add: (record: object, key) => ({ ...record, [key]: 1 }), list: Object.keys },
  'cloned record': {
    empty: {},
    add: (record: object, key) => ({ ...record, [key]: 1 }),
    list: (record: object) => Object.keys(structuredClone(record)),
  },
} satisfies Record<string, Kind>;

/**
 * Each replica gets the keys in any order. The property sees the lists of the replicas that have
 * all of them.
 */
function checked(
  kind: Kind,
  holds: (lists: readonly string[]) => boolean,
  {
    count = 1,
    keys = ['a', 'b', 'c'],
    ...options
  }: { count?: number; keys?: Keys } & CheckOptions = {},
) {
  const replica = createMachine({
    context: { data: kind.empty },
    on: {
      put: {
        actions: assign({
          data: ({ context, event }) => kind.add(context.data as never, event.key as string),
        }),
      },
    },
  });
  const isGood = (view: View) => {
    const lists = view.processes.map(({ context }) => kind.list((context as { data: never }).data));
    return (
      lists.some(({ length }) => length < keys.length) || holds(lists.map((list) => list.join('')))
    );
  };
  const stimuli = keys.map((key) => ({ type: 'put', key }));
  const protocol = defineProtocol({
    id: 'replicas',
    roles: () => ({ replica: role(replica, { count, stimuli }) }),
    properties: ({ invariant }) => ({ good: invariant('the order is good', isGood as never) }),
  });
  return checkSync(protocol, options);
}

const refusal = /FL302.*another order/;

describe('A property is asked about each order that was found', () => {
  it.each(['Set', 'Map'] as const)('of a %s', (name) => {
    const { verdict, properties } = checked(kinds[name], ([list]) => list !== 'bac');
    expect([verdict, properties[0]!.trace?.steps.length]).toEqual(['violated', 3]);
  });

  it.each(['record', 'cloned record'] as const)('of a %s', (name) => {
    expect(() => checked(kinds[name], ([list]) => list !== 'bac')).toThrow(refusal);
  });

  it('in each combination, although equal values are one object', () => {
    const holds = (lists: Keys) => lists.join() !== 'bac,cab';
    expect(checked(kinds.Set, holds, { count: 2 }).verdict).toBe('violated');
    expect(() => checked(kinds.record, holds, { count: 2 })).toThrow(refusal);
  });

  it('of keys that are numbers, but too large to be indices', () => {
    const keys = ['5000000001', '5000000002'];
    const holds = ([list]: Keys) => list === keys.join('');
    expect(() => checked(kinds.record, holds, { keys })).toThrow(refusal);
  });

  it('of the fields of a message', () => {
    const sends = (data: object) => ({
      target: 'sent',
      actions: emit({ type: 'm', to: 'sink', data }),
    });
    const source = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { one: sends({ a: 1, b: 1, c: 1 }), other: sends({ b: 1, a: 1, c: 1 }) } },
        sent: {},
      },
    });
    const protocol = defineProtocol({
      id: 'fields',
      roles: () => ({
        source: role(source, { stimuli: ['one', 'other'] }),
        sink: role(createMachine({ on: { m: {} } })),
      }),
      properties: ({ invariant }) => ({
        good: invariant(
          'b is not first',
          ({ messages }) => !JSON.stringify(messages).includes('{"b"'),
        ),
      }),
    });
    expect(() => checkSync(protocol)).toThrow(refusal);
  });

  it.each(Object.entries(kinds))(
    'and a %s stays merged if the order makes no difference',
    (_, kind) => {
      const { verdict, distinctStates, merging } = checked(kind, ([list]) => list!.includes('a'));
      expect([verdict, distinctStates, merging.made]).toEqual(['holds', 8, merging.needed]);
    },
  );

  it('or the result says that combinations are left', () => {
    const { merging } = checked(kinds.record, () => true, { count: 3, keys: ['a', 'b', 'c', 'd'] });
    expect(merging.made).toBeLessThan(merging.needed);
  });
});
