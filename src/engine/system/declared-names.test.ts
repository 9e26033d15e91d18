import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  enqueueActions,
  raise,
  sendTo,
  setup,
  type AnyStateMachine,
} from 'xstate';
import { boolean, integer } from '../../protocol/parameters.ts';
import { weak, type Fairness } from '../../protocol/fairness.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { checkSync } from '../../check/check.ts';

const counter = setup({
  types: { context: {} as { total: number; last?: number } },
  delays: { patience: 1000 },
}).createMachine({
  context: { total: 0 },
  initial: 'idle',
  states: {
    idle: { on: { count: 'busy' }, after: { patience: 'busy' } },
    busy: { on: { reset: { target: 'idle', actions: assign({ last: 1 }) } } },
  },
});

interface Names {
  readonly stimulus?: string;
  readonly durable?: string;
  readonly awaits?: string;
  readonly fairness?: readonly Fairness[];
}

function counting(names: Names, chart = counter) {
  const { stimulus = 'count', durable = 'total', awaits = 'patience', fairness = [] } = names;
  return defineProtocol({
    id: 'counting',
    title: 'Counting',
    parameters: { resets: boolean({ default: false }) },
    time: { timeouts: 'accurate' },
    roles: ({ resets }) => ({
      counter: role(resets ? chart.provide({}) : chart, {
        stimuli: [{ type: stimulus }],
        durable: [durable] as never,
        awaits: { [awaits]: () => [] },
      }),
    }),
    properties: ({ eventually }) => ({
      counts: eventually('it counts', (view) => view.process('counter').matches('busy'), {
        fairness,
      }),
    }),
  });
}

describe('A name that a declaration uses', () => {
  it.each([
    [{ stimulus: 'cuont' }, 'name the event "cuont", which the chart', 'did you mean "count"?'],
    [{ awaits: 'patince' }, 'names the timer "patince"', 'did you mean "patience"?'],
    [{ durable: 'totl' }, 'names the context key "totl"', 'did you mean "total"?'],
    [
      { fairness: [weak({ kind: 'timeout', timer: 'patince' })] },
      'names the timer "patince", which no chart has',
      'did you mean "patience"?',
    ],
    [
      { fairness: [weak({ kind: 'stimulus', event: 'cuont' })] },
      'names the event "cuont", which no chart has',
      'did you mean "count"?',
    ],
  ] as const)('is refused if no chart has it: %o', (names, problem, fix) => {
    const check = () => checkSync(counting(names));
    expect(check).toThrow(problem);
    expect(check).toThrow(fix);
  });

  it('can be a key that a step sets', () => {
    expect(checkSync(counting({ durable: 'last' })).coverage.items).toContainEqual({
      kind: 'durable',
      role: 'counter',
      name: 'last',
      exercised: false,
    });
  });

  it('is unexercised if the chart could make it and never does', () => {
    const chart = createMachine({
      context: { total: 0 },
      initial: 'idle',
      states: {
        idle: {
          on: { count: 'busy' },
          entry: enqueueActions(({ context, enqueue }) => {
            enqueue.raise({ type: 'late' }, { delay: 5, id: `t${context.total}` });
          }),
        },
        busy: {},
      },
    });
    const unexercised = (timer: string) =>
      checkSync(
        counting({ fairness: [weak({ kind: 'timeout', timer })] }, chart as never),
      ).coverage.items.flatMap(({ kind, name, exercised }) =>
        kind === 'timer' && !exercised ? [name] : [],
      );
    expect([unexercised('t0'), unexercised('t1')]).toEqual([['patience'], ['patience', 't1']]);
  });
});

describe('The name of a timer', () => {
  const patience = 'patience' as never;
  const ring = { type: 'ring' } as const;
  const alarm = (entry: unknown, more = {}) =>
    createMachine(
      {
        initial: 'set',
        states: { set: { entry, on: { ring: 'rung' } }, rung: {} },
        ...more,
      } as never,
      { delays: { patience: 5 } },
    );
  const verdictOf = (chart: AnyStateMachine, timer: string) =>
    checkSync(
      defineProtocol({
        id: 'alarm',
        roles: () => ({ alarm: role(chart) }),
        properties: ({ eventually }) => ({
          rings: eventually('it rings', (view) => view.process('alarm').matches('rung'), {
            fairness: [weak({ kind: 'timeout', timer })],
          }),
        }),
      }),
    ).verdict;

  it.each([
    ['the delay of a raise', raise(ring, { delay: patience }), 'patience'],
    ['the delay of a sendTo', sendTo(({ self }) => self, ring, { delay: patience }), 'patience'],
    ['the id of a raise', raise(ring, { delay: 5, id: 'bell' }), 'bell'],
    ['the event of a raise without an id', raise(ring, { delay: 5 }), 'ring'],
  ])('can be %s', (_, entry, timer) => {
    expect(verdictOf(alarm(entry), timer)).toBe('holds');
  });

  it.each([
    [
      'a function starts the timer',
      enqueueActions(({ enqueue }) => enqueue.raise(ring, { delay: 'patience' as never })),
      {},
    ],
    [
      'another delay has the same event',
      raise(ring, { delay: patience }),
      { exit: raise(ring, { delay: 9 }) },
    ],
  ])('is refused as a delay if %s', (_, entry, more) => {
    expect(() => verdictOf(alarm(entry, more), 'patience')).toThrow(
      'give each of these timers its own id',
    );
  });

  it('is refused if it is misspelled in a chart with an actor', () => {
    const invoke = { src: createMachine({}) };
    const chart = alarm(raise(ring, { delay: patience }), { invoke });
    expect(() => verdictOf(chart, 'pateince')).toThrow('did you mean "patience"?');
  });
});

it('A name is known if only some combination of parameters has it', () => {
  const protocol = defineProtocol({
    id: 'rare',
    parameters: { level: integer({ min: 1, max: 5, default: 1 }), extra: boolean() },
    roles: ({ level, extra }) => ({
      node: role(createMachine({ on: level === 3 && extra ? { rare: {} } : {} }), {
        stimuli: [{ type: 'rare' }],
      }),
    }),
  });
  expect(checkSync(protocol).verdict).toBe('holds');
});
