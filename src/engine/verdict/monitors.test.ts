import { describe, expect, it } from 'vitest';
import { createMachine, emit, raise, type AnyStateMachine } from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { monitor } from '../../protocol/monitor.ts';
import { role } from '../../protocol/role.ts';
import { checkSync } from '../../check/check.ts';

const observe = (...types: readonly string[]) => types.map((type) => emit({ type }));

function watched(chart: AnyStateMachine, watcher: AnyStateMachine, roles = ['worker']) {
  return defineProtocol({
    id: 'watched',
    title: 'Watched',
    roles: () =>
      Object.fromEntries(
        roles.map((name) => [
          name,
          role(chart, { stimuli: chart.events.map((type) => ({ type })) }),
        ]),
      ),
    monitors: { watch: monitor('nothing goes wrong', watcher) },
  });
}

const locks = createMachine({
  initial: 'none',
  states: {
    none: { on: { taken: 'one' } },
    one: { on: { taken: 'two', returned: 'none' } },
    two: { tags: 'violation', on: { returned: 'one' } },
  },
});

describe('A monitor', () => {
  it.each([
    { order: ['taken', 'returned'], verdict: 'violated' },
    { order: ['returned', 'taken'], verdict: 'holds' },
  ])('notices a violation that the same step ends: $order', ({ order, verdict }) => {
    const worker = createMachine({
      initial: 'first',
      states: {
        first: {
          entry: observe('taken'),
          on: { next: { target: 'second', actions: observe(...order) } },
        },
        second: {},
      },
    });
    const result = checkSync(watched(worker, locks));
    expect(result.verdict).toBe(verdict);
    expect(result.properties[0]?.trace?.steps.length).toBe(verdict === 'holds' ? undefined : 1);
  });

  it('leaves a violation in a step that also sends a message, as in the replay of its trace', () => {
    const worker = createMachine({
      initial: 'first',
      states: {
        first: { on: { next: { target: 'second', actions: observe('taken', 'taken') } } },
        second: {
          on: {
            next: {
              target: 'third',
              actions: [emit({ type: 'done', to: 'worker' }), ...observe('returned')],
            },
          },
        },
        third: {},
      },
    });
    const protocol = defineProtocol({
      ...{ id: 'leaving', title: 'Leaving' },
      roles: () => ({ worker: role(worker, { stimuli: [{ type: 'next' }] }) }),
      monitors: { watch: monitor('nothing goes wrong', locks) },
      properties: ({ reachable }) => ({
        ends: reachable('the worker ends', (view) => view.process('worker').matches('third')),
      }),
    });
    const { properties } = checkSync(protocol, { keepGoing: true });
    expect(properties.map(({ verdict }) => verdict).toSorted()).toEqual(['holds', 'violated']);
  });

  it('hears the first steps of processes in any order', () => {
    const server = createMachine({ entry: observe('up') });
    const order = createMachine({
      initial: 'none',
      states: {
        none: {
          on: { up: [{ guard: ({ event }) => event.from === 'c', target: 'wrong' }, 'one'] },
        },
        one: { on: { up: 'two' } },
        two: {},
        wrong: { tags: 'violation' },
      },
    });
    const { verdict, distinctStates, properties } = checkSync(
      watched(server, order, ['a', 'b', 'c']),
      { keepGoing: true },
    );
    expect({ verdict, distinctStates }).toEqual({ verdict: 'violated', distinctStates: 2 });
    expect(properties[0]?.trace).toMatchObject({ initial: 1, steps: [] });
  });

  /** The light is switched off and on again in one step, or only `again` is heard. */
  const lamp = (actions: readonly string[]) =>
    createMachine({
      initial: 'on',
      states: {
        on: {
          entry: observe('lit'),
          after: { 10: { target: 'on', actions: observe(...actions), reenter: true } },
        },
      },
    });
  const light = createMachine({
    initial: 'dark',
    states: { dark: { on: { lit: 'lit' } }, lit: { tags: 'hot', on: { dark: 'dark' } } },
  });

  it.each([
    { heard: ['dark'], verdict: 'holds' },
    { heard: ['dark', 'lit', 'dark'], verdict: 'holds' },
    { heard: ['again'], verdict: 'violated' },
  ])('leaves the hot states, even if the same step enters one: $heard', ({ heard, verdict }) => {
    expect(checkSync(watched(lamp(heard), light)).verdict).toBe(verdict);
  });

  it('stays in the hot states if it has left them only once', () => {
    const once = createMachine({
      initial: 'on',
      states: {
        on: { entry: observe('lit'), after: { 10: { target: 'last', actions: observe('dark') } } },
        last: { entry: observe('lit'), after: { 10: { target: 'last' } } },
      },
    });
    expect(checkSync(watched(once, light)).verdict).toBe('violated');
  });
});

describe('A state that a monitor leaves at once', () => {
  const worker = createMachine({ on: { go: { actions: observe('seen') } } });
  const bad = { tags: 'violation' };
  it.each<[string, object]>([
    ['by an always', { a: { on: { seen: 'bad' } }, bad: { ...bad, always: 'a' } }],
    [
      'by a raised event',
      {
        a: { on: { seen: 'bad' } },
        bad: { ...bad, entry: raise({ type: 'on' }), on: { on: 'a' } },
      },
    ],
    [
      'for a final state',
      { a: { on: { seen: 'bad' } }, bad: { ...bad, always: 'end' }, end: { type: 'final' } },
    ],
    ['in its first step', { a: { ...bad, always: 'b' }, b: {} }],
    [
      'in one of two regions',
      {
        a: {
          type: 'parallel',
          states: {
            left: {
              initial: 'b',
              states: { b: { on: { seen: 'bad' } }, bad: { ...bad, always: 'b' } },
            },
            right: {},
          },
        },
      },
    ],
  ])('is a violation, if it is left %s', (_, states) => {
    const watcher = createMachine({ initial: 'a', states: states as never });
    expect(checkSync(watched(worker, watcher)).verdict).toBe('violated');
  });

  it.each([
    { between: {}, verdict: 'holds' },
    { between: { tags: 'hot' }, verdict: 'violated' },
  ])('ends a wait unless it is hot, too: $verdict', ({ between, verdict }) => {
    const clock = createMachine({
      after: { 1: { target: '.on', reenter: true, actions: observe('seen') } },
      initial: 'on',
      states: { on: {} },
    });
    const watcher = createMachine({
      initial: 'waiting',
      states: {
        waiting: { tags: 'hot', on: { seen: 'between' } },
        between: { ...between, always: 'waiting' },
      },
    });
    const roles = () => ({ clock: role(clock) });
    const protocol = defineProtocol({
      id: 'hot',
      roles,
      monitors: { watch: monitor('it is seen', watcher) },
    });
    expect(checkSync(protocol).verdict).toBe(verdict);
  });
});
