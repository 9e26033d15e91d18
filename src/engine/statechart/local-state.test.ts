import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, type AnyStateMachine, type EventObject } from 'xstate';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { canonical, requireJson } from '../../protocol/plain-data.ts';
import { deepFreeze } from '../../protocol/values/freezing.ts';
import { localState, type LocalState } from './local-state.ts';
import { stepperOf } from './chart-stepper.ts';
import type { LocalStep } from './local-step.ts';
import { strictPolicy } from '../../protocol/policy.ts';

describe('a local state', () => {
  it("doesn't depend on the order in which parallel states were entered", () => {
    const chart = createMachine({
      id: 'lights',
      type: 'parallel',
      states: { left: switchRegion('left'), middle: { states: {} }, right: switchRegion('right') },
    });
    const leftFirst = after(chart, 'left', 'right');
    const rightFirst = after(chart, 'right', 'left');
    expect(leftFirst.key).toBe(rightFirst.key);
    expect(leftFirst.snapshot.value).toEqual({ left: 'on', middle: {}, right: 'on' });
    expect(after(chart, 'left').key).not.toBe(after(chart, 'right').key);
  });

  it('tries parallel regions in the order they were entered, like XState', () => {
    // Both regions leave `on` through an `always`, so the list shows which region is first.
    const chart = createMachine({
      id: 'race',
      context: { order: [] as string[] },
      type: 'parallel',
      states: { left: racer('left'), right: racer('right') },
    });
    const leftFirst = after(chart, 'left', 'right');
    const rightFirst = after(chart, 'right', 'left');
    expect(rightFirst.key).toBe(leftFirst.key);
    expect(rightFirst.form).not.toBe(leftFirst.form);
    const orderAfter = (...events: string[]): unknown =>
      after(chart, ...events, 'go').snapshot.context;
    expect(orderAfter('left', 'right')).toEqual({ order: ['left', 'right'] });
    expect(orderAfter('right', 'left')).toEqual({ order: ['right', 'left'] });
  });

  it('has all active states in its key, even parents that XState omits', () => {
    const chart = createMachine({
      id: 'player',
      initial: 'off',
      states: {
        on: {
          type: 'parallel',
          on: { power: 'off' },
          states: {
            sound: {},
            picture: { on: { undo: '#last' } },
            last: { id: 'last', type: 'history' },
          },
        },
        off: { on: { power: 'on' } },
      },
    });
    expect(after(chart, 'power', 'undo').snapshot.value).toBe('off');
    expect(after(chart, 'power', 'undo').key).not.toBe(after(chart, 'power', 'power', 'power').key);
  });

  it('includes the history of history states', () => {
    const chart = createMachine({
      id: 'player',
      initial: 'on',
      states: {
        on: {
          initial: 'slow',
          states: { slow: { on: { change: 'fast' } }, fast: {}, last: { type: 'history' } },
          on: { power: 'off' },
        },
        off: { on: { power: 'on.last' } },
      },
    });
    const slow = after(chart, 'power');
    const fast = after(chart, 'change', 'power');
    expect([slow.snapshot.value, fast.snapshot.value]).toEqual(['off', 'off']);
    expect(slow.key).not.toBe(fast.key);
    expect(after(chart, 'change', 'power', 'power').snapshot.value).toEqual({ on: 'fast' });
    // After the state was left once, its history differs from that of a state that was never left.
    expect(after(chart, 'power', 'power').key).not.toBe(after(chart).key);
  });

  it('stores deep history in document order', () => {
    const chart = createMachine({
      id: 'deep',
      initial: 'open',
      states: {
        open: {
          type: 'parallel',
          states: {
            left: switchRegion('left'),
            right: switchRegion('right'),
            all: { type: 'history', history: 'deep' },
          },
          on: { close: 'closed' },
        },
        closed: { on: { open: 'open.all' } },
      },
    });
    const closed = after(chart, 'left', 'right', 'close');
    expect(closed.key).toBe(after(chart, 'right', 'left', 'close').key);
    expect(closed.key).not.toBe(after(chart, 'left', 'close').key);
    const open = after(chart, 'left', 'right', 'close', 'open');
    expect(open.snapshot.value).toEqual({ open: { left: 'on', right: 'on' } });
  });

  it('includes the running timers', () => {
    const chart = createMachine(
      {
        id: 'clock',
        context: { wait: 5 },
        initial: 'idle',
        states: {
          idle: {
            on: {
              arm: 'armed',
              longer: { actions: assign({ wait: 9 }) },
              shorter: { actions: assign({ wait: 5 }) },
            },
          },
          armed: { after: { pause: 'idle' }, on: { shorter: { actions: assign({ wait: 5 }) } } },
        },
      },
      { delays: { pause: ({ context }) => context.wait } },
    );
    const short = after(chart, 'arm');
    expect(short.timers).toEqual([
      {
        id: 'xstate.after.pause.clock.armed',
        event: { type: 'xstate.after.pause.clock.armed' },
        delay: 5,
      },
    ]);
    // State and context are equal now, but the running timer takes 9 instead of 5.
    const long = after(chart, 'longer', 'arm', 'shorter');
    expect(long.snapshot.context).toEqual(short.snapshot.context);
    expect(long.snapshot.value).toEqual(short.snapshot.value);
    expect(long.timers.map(({ delay }) => delay)).toEqual([9]);
    expect(long.key).not.toBe(short.key);
  });

  it("doesn't depend on the order in which timers were started", () => {
    const chart = createMachine({
      id: 'two',
      type: 'parallel',
      states: { left: armed('left'), right: armed('right') },
    });
    const leftFirst = after(chart, 'left', 'right');
    const rightFirst = after(chart, 'right', 'left');
    expect(leftFirst.timers).toHaveLength(2);
    expect(rightFirst.timers).toEqual(leftFirst.timers);
    expect(rightFirst.key).toBe(leftFirst.key);
  });

  it('keeps key order in its form but not in its key', () => {
    const chart = createMachine({
      id: 'keys',
      context: {},
      on: {
        ab: { actions: assign(() => ({ a: 1, b: { c: 1, d: 2 } })) },
        ba: { actions: assign(() => ({ b: { d: 2, c: 1 }, a: 1 })) },
        other: { actions: assign(() => ({ b: { d: 1, c: 2 }, a: 1 })) },
      },
    });
    expect(after(chart, 'ba').key).toBe(after(chart, 'ab').key);
    expect(after(chart, 'ba').form).not.toBe(after(chart, 'ab').form);
    expect(after(chart, 'other').key).not.toBe(after(chart, 'ab').key);
  });

  it('distinguishes a finished chart from a running one in the same states', () => {
    const chart = createMachine({
      id: 'end',
      initial: 'open',
      states: { open: { on: { close: 'closed' } }, closed: { type: 'final' } },
    });
    expect(after(chart, 'close').snapshot.status).toBe('done');
    expect(after(chart, 'close').key).not.toBe(
      localState(
        values,
        { chart, policy: strictPolicy() },
        { ...after(chart, 'close').snapshot, status: 'active' } as never,
        [],
      ).key,
    );
  });

  it('handles commas and newlines in names', () => {
    const chart = createMachine({
      id: 'odd',
      initial: 'start',
      states: {
        start: { on: { one: 'single', two: 'double' } },
        single: { type: 'parallel', states: { only: { id: 'a,b' } } },
        double: { type: 'parallel', states: { first: { id: 'a' }, second: { id: 'b' } } },
      },
    });
    expect(after(chart, 'one').key).not.toBe(after(chart, 'two').key);
  });

  it('has the same key for the same large context', () => {
    const log = Array.from({ length: 500 }, (_, index) => index);
    const more = assign<{ log: number[] }, EventObject, undefined, EventObject, never>({
      log: ({ context }) => [...context.log, context.log.length],
    });
    const chart = createMachine({
      id: 'long',
      context: () => ({ log }),
      on: { more: { actions: more } },
    });
    // Each call uses a new stepper.
    const one = after(chart, 'more');
    const two = after(chart, 'more', 'more');
    expect(two.key).not.toBe(one.key);
    expect(after(chart, 'more').key).toBe(one.key);
  });

  it('has a deeply frozen context', () => {
    const chart = createMachine({ id: 'frozen', context: () => ({ list: [{ deep: 1 }] }) });
    const { context } = after(chart).snapshot as unknown as { context: { list: object[] } };
    expect([context, context.list, context.list[0]].every(Object.isFrozen)).toBe(true);
  });
});

function switchRegion(event: string) {
  return { initial: 'off', states: { off: { on: { [event]: 'on' } }, on: {} } };
}

function armed(event: string) {
  return {
    initial: 'idle',
    states: { idle: { on: { [event]: 'armed' } }, armed: { after: { 10: 'idle' } } },
  };
}

/** A region that appends its name to the context when it is on and receives `go`. */
function racer(name: string) {
  const note = assign<{ order: string[] }, EventObject, undefined, EventObject, never>({
    order: ({ context }) => [...context.order, name],
  });
  return {
    initial: 'off',
    states: {
      off: { on: { [name]: 'on' } },
      on: {
        always: {
          guard: ({ event }: { event: EventObject }) => event.type === 'go',
          target: 'gone',
          actions: note,
        },
      },
      gone: {},
    },
  };
}

const values = new ValueTable();

/** The local state after these events. */
function after(chart: AnyStateMachine, ...events: readonly string[]): LocalState {
  const stepper = stepperOf(chart, { values });
  return events.reduce<LocalStep>(
    ({ next }, type) => stepper.step(next, { kind: 'event', event: { type } }),
    stepper.step(undefined, { kind: 'start' }),
  ).next;
}

const long = 'a'.repeat(80);

// Few strings and short lists, so that equal values occur.
const { data } = fc.letrec((tie) => ({
  data: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(
      null,
      undefined,
      true,
      false,
      0,
      -0,
      1,
      1e21,
      '',
      '0',
      'a',
      '"a"',
      '[]',
      '#0',
      long,
    ),
    fc.array(tie('data'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('a', 'b', '1', 'a":1,"b', '__proto__'), tie('data'), {
      maxKeys: 2,
    }),
  ),
}));

describe('canonical', () => {
  test.prop([data, data], { numRuns: 2000 })(
    'gives two values the same text exactly if they are equal',
    (one, other) => {
      expect(canonical(one, 'it') === canonical(other, 'it')).toBe(areEqual(one, other));
    },
  );

  test.prop([fc.clone(data, 2)])('ignores key order', ([one, copy]) => {
    expect(canonical(reversed(copy), 'it')).toBe(canonical(one, 'it'));
  });

  test.prop([fc.jsonValue()])('produces text that parses back to the value', (value) => {
    // `JSON.stringify` converts -0, which is not plain data, to 0.
    const positive: unknown = JSON.parse(JSON.stringify(value));
    expect(JSON.parse(canonical(positive, 'it'))).toEqual(positive);
  });

  it('distinguishes values that look alike', () => {
    const values = [null, false, 0, '', '0', 'null', [], {}, [null], [[]], { a: 1 }, ['a', 1], 'a'];
    const texts = values.map((value) => canonical(value, 'it'));
    expect(new Set(texts).size).toBe(values.length);
  });

  it('deep-freezes its argument', () => {
    const value = { list: [{ deep: 1 }] };
    canonical(value, 'it');
    expect(Object.isFrozen(value)).toBe(true);
    expect(Object.isFrozen(value.list)).toBe(true);
    expect(Object.isFrozen(value.list[0])).toBe(true);
  });

  it('accepts records without a prototype, and shared objects', () => {
    const shared = Object.assign(Object.create(null) as object, { a: 1 });
    expect(canonical([shared, shared], 'it')).toBe('[{"a":1},{"a":1}]');
  });

  class Vote {}
  const loop: { self?: unknown } = {};
  loop.self = [loop];

  it.each([
    ['a function', () => 1, 'a function'],
    ['a symbol', Symbol('s'), 'Symbol(s)'],
    ['a class that extends Map', new (class Votes extends Map {})(), 'an instance of Votes'],
    ['a typed array', new Uint8Array(1), 'an instance of Uint8Array'],
    ['a class', new Vote(), 'an instance of Vote'],
    ['an unnamed class', new (class {})(), 'an object with a prototype of its own'],
    ['an heir of a record', Object.create({ a: 1 }), 'an object with a prototype of its own'],
    [
      'an odd constructor',
      Object.create({ constructor: 1 }),
      'an object with a prototype of its own',
    ],
    ['a symbol key', { [Symbol('s')]: 1 }, 'an object with hidden keys'],
    ['a hidden key', Object.defineProperty({}, 'a', { value: 1 }), 'an object with hidden keys'],
  ])('refuses %s, and says where it is', (_name, value, named) => {
    const problem = (path: string) =>
      `[FL202] The value at ${path} in the context of chart "server" is ${named}, which is not plain data.`;
    expect(() => canonical({ votes: [{ of: value }] }, 'the context of chart "server"')).toThrow(
      problem('votes[0].of'),
    );
  });

  it('refuses circular values', () => {
    expect(() => canonical(loop, 'it')).toThrow(
      'The value at self[0] in it is an object that contains itself',
    );
  });

  it('refuses sparse arrays', () => {
    const problem = 'The value of it is an array with holes, which is not plain data.';
    const withMore = Object.assign(new Array(1), { more: 1 });
    expect(() => canonical(new Array(2), 'it')).toThrow(problem);
    expect(() => canonical(withMore, 'it')).toThrow(problem);
  });

  it('suggests a replacement', () => {
    expect(() => canonical(new TypeError('no'), 'it')).toThrow(
      'store its text instead: String(error)',
    );
  });

  it('accepts Maps, Sets, dates, bigints and all numbers, in one canonical form', () => {
    const value = (isReversed: boolean) => {
      const entries: [string, unknown][] = [
        ['a', new Set(isReversed ? [2, 1n] : [1n, 2])],
        ['b', [NaN, Infinity, new Date(5)]],
      ];
      return new Map(isReversed ? entries.reverse() : entries);
    };
    expect(canonical(value(true), 'it')).toBe(canonical(value(false), 'it'));
    expect(canonical(value(true), 'it')).toBe('Map("a">Set(1n,2),"b">[NaN,Infinity,Date(5)])');
  });

  it('refuses what a Map contains, and changes of it', () => {
    const map = new Map<string, unknown>([['job', { run: () => 1 }]]);
    expect(() => canonical({ map }, 'it')).toThrow('The value at map.job.run in it is a function');
    const data = { map: new Map([['a', 1]]), set: new Set([1]), date: new Date(0) };
    canonical(data, 'it');
    expect(() => data.map.set('a', 2)).toThrow('read only');
    expect(() => data.set.clear()).toThrow('read only');
    expect(() => data.date.setTime(1)).toThrow('read only');
    expect(new Map(data.map).set('a', 2)).toEqual(new Map([['a', 2]]));
  });
});

describe('requireJson', () => {
  it('returns the canonical text of data that JSON keeps', () => {
    const none: unknown = Object.create(null);
    expect(requireJson({ type: 'a', list: [0, null, none], b: 'é' }, 'the message')).toBe(
      '{"b":"é","list":[0,null,{}],"type":"a"}',
    );
  });

  it.each([
    ['list[0]', [undefined], 'undefined', 'use null instead, or leave the key out'],
    ['list.a', { a: undefined }, 'undefined', 'use null instead, or leave the key out'],
    ['list', -0, '-0', 'use 0 instead'],
    ['list[1]', [1, Infinity], 'Infinity', 'store null instead'],
    ['list', new Set([1]), 'an instance of Set', 'store a list instead: [...set]'],
    ['list', new Date(0), 'an instance of Date', 'store its time as a number'],
    ['list', 1n, 'the bigint 1', 'store its text instead, String(count)'],
  ])('refuses, at %s, %s', (path, list, named, fix) => {
    const refusal = () => requireJson({ list }, 'the durable context of p1');
    expect(refusal).toThrow(
      `[FL202] The value at ${path} in the durable context of p1 is ${named}, which JSON does not keep.`,
    );
    expect(refusal).toThrow(fix);
  });
});

describe('deepFreeze', () => {
  it('freezes only plain data', () => {
    const other = new URL('https://example.com/');
    const value = { list: [{ deep: {} }], other, none: undefined };
    deepFreeze(value);
    expect([value, value.list, value.list[0], value.list[0]?.deep].every(Object.isFrozen)).toBe(
      true,
    );
    expect(Object.isFrozen(other)).toBe(false);
  });

  it('terminates on a circular object', () => {
    const loop: { self?: unknown } = {};
    loop.self = loop;
    deepFreeze(loop);
    expect(Object.isFrozen(loop)).toBe(true);
  });
});

function areEqual(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object') return Object.is(one, other);
  if (one === null || other === null || Array.isArray(one) !== Array.isArray(other)) {
    return one === other;
  }
  const theirs = new Map(Object.entries(other));
  const ours = Object.entries(one);
  return (
    ours.length === theirs.size &&
    ours.every(([key, value]) => theirs.has(key) && areEqual(value, theirs.get(key)))
  );
}

function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed);
  if (typeof value !== 'object' || value === null) return value;
  // JavaScript lists keys such as "1" first, regardless of insertion order.
  const entries = Object.entries(value).reverse();
  return Object.fromEntries(entries.map(([key, inside]) => [key, reversed(inside)]));
}
