import { describe, expect, it } from 'vitest';
import { assign, setup, type AnyStateMachine } from 'xstate';
import { stepperOf } from '../engine/statechart/chart-stepper.ts';
import { alterChart, changedChart, type ChartPatch } from './chart-change.ts';

const chart = setup({
  types: {
    context: {} as { readonly count: number },
    events: {} as { type: 'go' | 'back' | 'more' },
    tags: {} as 'end',
  },
  actions: { count: assign({ count: ({ context }) => context.count + 1 }) },
  guards: { isFew: ({ context }) => context.count < 1 },
}).createMachine({
  id: 'chart',
  context: { count: 0 },
  initial: 'start',
  states: {
    start: {
      on: { go: { target: 'end', actions: ['count'], guard: 'isFew' }, more: { actions: 'count' } },
    },
    end: { tags: ['end'], on: { back: 'start' } },
  },
});

describe('alterChart', () => {
  it('returns a copy and leaves the original unchanged', () => {
    const altered = alterChart(chart, { states: { start: { on: { go: { target: 'start' } } } } });
    expect(after(altered, 'go')).toEqual(['start', 1]);
    expect(after(chart, 'go')).toEqual(['end', 1]);
  });

  const patches: readonly (readonly [
    title: string,
    patch: ChartPatch,
    events: string[],
    end: unknown,
  ])[] = [
    ['nothing', {}, ['go'], ['end', 1]],
    [
      'one key of a transition',
      { states: { start: { on: { go: { actions: [] } } } } },
      ['go'],
      ['end', 0],
    ],
    [
      'a transition by a target',
      { states: { start: { on: { go: 'start' } } } },
      ['go'],
      ['start', 0],
    ],
    [
      'a target by a transition',
      { states: { end: { on: { back: { target: 'start', actions: 'count' } } } } },
      ['go', 'back'],
      ['start', 2],
    ],
    ['the initial state', { initial: 'end' }, [], ['end', 0]],
    ['the context', { context: { count: 5 } }, ['go'], ['start', 5]],
    [
      'a list, as a whole',
      { states: { start: { on: { go: { actions: ['count', 'count'] } } } } },
      ['go'],
      ['end', 2],
    ],
  ];

  it.each(patches)('changes %s', (_title, patch, events, end) => {
    expect(after(alterChart(chart, patch), ...events)).toEqual(end);
  });

  it('finds a state inside another one by its path', () => {
    const nested = alterChart(chart, {
      states: { start: { initial: 'idle', states: { idle: { on: { more: {} } } } } },
    });
    const altered = alterChart(nested, {
      states: { 'start.idle': { on: { more: '#chart.end' } } },
    });
    expect(after(nested, 'more')).toEqual([{ start: 'idle' }, 0]);
    expect(after(altered, 'more')).toEqual(['end', 0]);
    // Without such a state, it is a name.
    const named = alterChart(chart, { initial: 'version 1.2', states: { 'version 1.2': {} } });
    expect(after(named)).toEqual(['version 1.2', 0]);
  });

  it('removes a key set to undefined', () => {
    const deaf = alterChart(chart, { states: { start: { on: { go: undefined } } } });
    expect(after(deaf, 'go', 'more')).toEqual(['start', 1]);
    const unguarded = alterChart(chart, {
      states: { start: { on: { go: { guard: undefined } } } },
    });
    expect(after(unguarded, 'more', 'go')).toEqual(['end', 2]);
    expect(after(chart, 'more', 'go')).toEqual(['start', 1]);
  });

  it('lets an outer state handle an event that the inner one no longer handles', () => {
    const outer = alterChart(chart, { on: { go: '.end' } });
    expect(after(outer, 'more', 'go')).toEqual(['end', 1]);
    const removed = alterChart(outer, { states: { start: { on: { go: undefined } } } });
    expect(after(removed, 'go')).toEqual(['end', 0]);
    const forbidden = alterChart(removed, { states: { start: { on: { go: {} } } } });
    expect(after(forbidden, 'go')).toEqual(['start', 0]);
  });

  it('adds states and transitions', () => {
    const longer = alterChart(chart, {
      states: { start: { on: { go: 'middle' } }, middle: { always: 'end', entry: 'count' } },
    });
    expect(after(longer, 'go')).toEqual(['end', 1]);
  });

  it('preserves tags and the implementations of effects and guards', () => {
    const altered = alterChart(chart, { states: { end: { on: { back: { actions: 'count' } } } } });
    const { next } = stepperOf(altered).step(
      stepperOf(altered).step(undefined, { kind: 'start' }).next,
      {
        kind: 'event',
        event: {
          type: 'go',
        },
      },
    );
    expect(next.snapshot.hasTag('end')).toBe(true);
  });

  it('can be combined with provide(), in either order', () => {
    const ten = chart.provide({ actions: { count: assign({ count: 10 }) } });
    const patch = { states: { end: { on: { back: { target: 'start', actions: 'count' } } } } };
    expect(after(alterChart(ten, patch), 'go', 'back')).toEqual(['start', 10]);
    const tenLater = alterChart(chart, patch).provide({
      actions: { count: assign({ count: 10 }) },
    });
    expect(after(tenLater, 'go', 'back')).toEqual(['start', 10]);
  });

  it('refuses what XState refuses', () => {
    expect(() => alterChart(chart, { states: { start: { on: { go: 'nowhere' } } } })).toThrow(
      `[FL211] XState does not accept chart "chart" as altered: Invalid transition definition for state node 'chart.start': Child state 'nowhere' does not exist on 'chart'\n` +
        '  Fix: correct the patch: a target is the name of a sibling state, ".child", or "#id".',
    );
  });
});

describe('changedChart', () => {
  it('replaces guards, actions and delays by name, and changes the configuration', () => {
    const lenient = changedChart(chart, { guards: { isFew: () => true } });
    expect(after(lenient, 'go', 'back', 'go')).toEqual(['end', 2]);
    const both = { guards: { isFew: () => true }, states: { end: { on: { back: undefined } } } };
    expect(after(changedChart(chart, both), 'go', 'back', 'go')).toEqual(['end', 1]);
    expect(after(chart, 'go', 'back', 'go')).toEqual(['start', 1]);
  });

  it('accepts a function that returns the changed chart', () => {
    const change = () => chart.provide({ guards: { isFew: () => false } });
    expect(after(changedChart(chart, change), 'go')).toEqual(['start', 0]);
  });

  it('refuses a key that nothing reads', () => {
    const misspelled = { guard: { isFew: () => true } };
    // @ts-expect-error The key is called "guards".
    expect(() => changedChart(chart, misspelled)).toThrow('[FL108]');
  });
});

/** The state and the count after these events. */
function after(altered: AnyStateMachine, ...events: readonly string[]): unknown {
  const stepper = stepperOf(altered);
  let state = stepper.step(undefined, { kind: 'start' }).next;
  for (const type of events) state = stepper.step(state, { kind: 'event', event: { type } }).next;
  const { value, context } = state.snapshot as unknown as {
    value: string;
    context: { count: number };
  };
  return [value, context.count];
}
