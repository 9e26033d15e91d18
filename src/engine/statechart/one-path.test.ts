import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  enqueueActions,
  sendParent,
  sendTo,
  spawnChild,
  type AnyActorRef,
  type ProvidedActor,
  type Spawner,
  type AnyStateMachine,
} from 'xstate';
import { stepperOf } from './chart-stepper.ts';

const child = createMachine({ id: 'child' });

/** Code outside strict mode, as in a CommonJS package. */
// oxlint-disable-next-line typescript/no-implied-eval -- Code in a module is always strict.
const sloppy = (code: string) => new Function('context', code) as (context: unknown) => object;

const push = sloppy('context.list[0] = 1; return {};');
const data = () => ({
  list: [] as number[],
  set: new Set<number>(),
  map: new Map<number, number[]>([[1, []]]),
  date: new Date(0),
  now: 0,
});
const caught =
  (write: (context: ReturnType<typeof data>) => unknown) =>
  (context: unknown): object => {
    try {
      write(context as never);
    } catch {
      // Only frozen data throws.
    }
    return {};
  };
const everySecond = /a/g;

/** What charts do in a step, and the error that refuses it. */
const refused: readonly (readonly [string, (context: unknown) => object, string])[] = [
  ['writes to its context outside strict mode', push, 'FL207'],
  ['writes to its context and catches the error', caught(({ list }) => list.push(1)), 'FL207'],
  ['adds to a Set and catches the error', caught(({ set }) => set.add(1)), 'FL207'],
  ['writes to a Map and catches the error', caught(({ map }) => map.set(2, [])), 'FL207'],
  [
    'writes to a value of a Map and catches the error',
    caught(({ map }) => map.get(1)!.push(1)),
    'FL207',
  ],
  ['changes a Date and catches the error', caught(({ date }) => date.setTime(5)), 'FL207'],
  ['reads the clock', () => ({ now: Date.now() }), 'FL206'],
  ['has an answer that alternates', () => ({ now: everySecond.test('a') }), 'FL208'],
];

describe('a chart is refused in the same way with and without an actor', () => {
  it.each(refused)('if it %s', (_, change, code) => {
    const make = (config: object): AnyStateMachine =>
      createMachine({
        context: data,
        on: { go: { actions: assign(({ context }) => change(context)) } },
        ...config,
      });
    const charts = [
      make({}),
      make({ invoke: { src: child } }),
      make({ entry: spawnChild(child) }),
      createMachine({
        invoke: { src: make({}), id: 'inner' },
        on: { go: { actions: sendTo('inner', { type: 'go' }) } },
      }),
    ];
    for (const chart of charts) {
      const steps = stepperOf(chart);
      const { next } = steps.step(undefined, { kind: 'start' });
      expect(() => steps.step(next, { kind: 'event', event: { type: 'go' } })).toThrow(`[${code}]`);
    }
  });
});

describe('a chart that catches errors', () => {
  it('still gets the actors that it spawns', () => {
    const chart = createMachine({
      context: { worker: null },
      on: {
        start: {
          actions: assign(({ spawn }) => {
            try {
              return { worker: spawn(child, { id: 'w' }) as never };
            } catch {
              return { worker: null };
            }
          }),
        },
      },
    });
    const steps = stepperOf(chart);
    const { next } = steps.step(steps.step(undefined, { kind: 'start' }).next, {
      kind: 'event',
      event: { type: 'start' },
    });
    expect(next.snapshot.context).toEqual({ worker: 'w' });
  });

  it("can't hide that it listens to an actor", () => {
    const chart = createMachine({
      context: { heard: 0 },
      on: {
        start: {
          actions: assign(({ self }) => {
            try {
              self.subscribe(() => undefined);
              return { heard: 1 };
            } catch {
              return { heard: 0 };
            }
          }),
        },
      },
    });
    const steps = stepperOf(chart);
    const { next } = steps.step(undefined, { kind: 'start' });
    expect(() => steps.step(next, { kind: 'event', event: { type: 'start' } })).toThrow(
      '[FL204] Chart "(machine)", in state "{}" on event "start", listens to an actor: subscribe() is out of reach.',
    );
  });
});

describe('a step with actors', () => {
  const start = (chart: AnyStateMachine) => () =>
    stepperOf(chart).step(undefined, { kind: 'start' });

  it('is endless if a machine spawns itself', () => {
    const chart: AnyStateMachine = createMachine({
      entry: enqueueActions(({ enqueue }) => enqueue.spawnChild(chart)),
    });
    expect(start(chart)).toThrow('[FL209]');
  });

  it('is endless if each snapshot of a child causes another', () => {
    const counter = createMachine({
      context: { count: 0 },
      on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    });
    const onSnapshot = { actions: sendTo('counter', { type: 'add' }) };
    expect(
      start(createMachine({ invoke: { id: 'counter', src: counter, onSnapshot } } as never)),
    ).toThrow('[FL209]');
  });

  it('finds an actor in a Map of the context', () => {
    const echo = createMachine({ on: { call: { actions: sendParent({ type: 'answer' }) } } });
    const steps = stepperOf(
      createMachine({
        context: ({ spawn }: { spawn: Spawner<ProvidedActor> }) => ({
          actors: new Map([['a', spawn(echo, { id: 'a' })]]),
        }),
        initial: 'waiting',
        states: { waiting: { on: { answer: 'answered' } }, answered: {} },
        on: {
          go: {
            actions: sendTo(
              ({ context }) => (context.actors as Map<string, AnyActorRef>).get('a')!,
              { type: 'call' },
            ),
          },
        },
      }),
    );
    const { next } = steps.step(undefined, { kind: 'start' });
    expect(steps.step(next, { kind: 'event', event: { type: 'go' } }).next.snapshot.value).toBe(
      'answered',
    );
  });
});
