import { describe, expect, it } from 'vitest';
import {
  and,
  assign,
  cancel,
  createMachine,
  emit,
  enqueueActions,
  fromPromise,
  not,
  or,
  raise,
  sendParent,
  sendTo,
  setup,
  stateIn,
  type AnyStateMachine,
} from 'xstate';
import { chartOutline, combinatorOf, outlineWithCode, relatedCharts } from './chart-outline.ts';
import { partsOf } from './parts.ts';

const chart = createMachine({
  id: 'player',
  initial: 'stopped',
  entry: 'greet',
  on: { '*': '.stopped', eject: { actions: { type: 'log', params: { what: 'eject', at: 1 } } } },
  states: {
    stopped: {
      tags: 'quiet',
      description: 'Nothing is heard.',
      on: {
        'a.b': [
          { guard: { type: 'isIn', params: 'hand' }, target: 'playing' },
          { guard: and(['x', not('y'), or(['z', stateIn('stopped')])]), target: 'playing.back' },
        ],
      },
    },
    playing: {
      type: 'parallel',
      exit: ['stop', function rewind() {}],
      onDone: { target: 'stopped', reenter: true },
      after: { 10: 'stopped', patience: { target: 'playing', actions: () => undefined } },
      states: {
        sound: {
          initial: 'on',
          states: {
            on: { always: { guard: ({ context }) => context !== null, target: 'off' } },
            off: { type: 'final' },
            back: { type: 'history', history: 'deep', target: 'off' },
            again: { type: 'history' },
          },
        },
        back: { type: 'final', entry: [assign({ n: 1 }), raise({ type: 'r' }), cancel('i')] },
      },
    },
  },
}) as AnyStateMachine;

const { id, states, arrows } = chartOutline(chart);
const state = (path: string) => states.find((one) => one.path === path);
const arrow = (name: string) => arrows.find((one) => one.name === name);

describe('chartOutline', () => {
  it('lists the states in document order, each within its parent', () => {
    expect(id).toBe('player');
    expect(states.map(({ path, kind, parent }) => [path, kind, parent])).toEqual([
      ['', 'compound', null],
      ['stopped', 'atomic', ''],
      ['playing', 'parallel', ''],
      ['playing.sound', 'compound', 'playing'],
      ['playing.sound.on', 'atomic', 'playing.sound'],
      ['playing.sound.off', 'final', 'playing.sound'],
      ['playing.sound.back', 'deep history', 'playing.sound'],
      ['playing.sound.again', 'shallow history', 'playing.sound'],
      ['playing.back', 'final', 'playing'],
    ]);
  });

  it('marks initial states, and the defaults of history states', () => {
    expect(state('')?.initial).toBe('stopped');
    expect(state('playing')?.initial).toBeNull();
    expect(state('playing.sound.back')?.initial).toBe('playing.sound.off');
    expect(state('playing.sound.again')?.initial).toBe('playing.sound.on');
  });

  it('includes tags, descriptions and effects, but not the internal timer effects', () => {
    expect(state('stopped')).toMatchObject({ tags: ['quiet'], description: 'Nothing is heard.' });
    expect(state('')?.entry).toEqual(['greet']);
    expect(state('playing')).toMatchObject({ entry: [], exit: ['stop', 'rewind'] });
    expect(state('playing.back')?.entry).toEqual(['assign n', 'raise r', 'cancel i']);
  });

  it('names transitions like the coverage report', () => {
    const parts = partsOf(chart).filter(({ kind }) => kind === 'transition');
    expect(arrows.map(({ name }) => name)).toEqual(parts.map(({ name }) => name));
  });

  it('gives the trigger and the targets of each transition', () => {
    expect(arrows.map(({ kind, trigger, source, targets }) => [kind, trigger, source, ...targets]))
      // XState's order: timers after events.
      .toEqual([
        ['event', '*', '', 'stopped'],
        ['event', 'eject', ''],
        ['event', 'a.b', 'stopped', 'playing'],
        ['event', 'a.b', 'stopped', 'playing.back'],
        ['done', '', 'playing', 'stopped'],
        ['after', '10', 'playing', 'stopped'],
        ['after', 'patience', 'playing', 'playing'],
        ['always', '', 'playing.sound.on', 'playing.sound.off'],
      ]);
    expect(arrow('playing.onDone')?.reenters).toBe(true);
    expect(arrow('playing.after.10')?.reenters).toBe(false);
  });

  it("lists the chart's actors, the events it sends them, and its inline code", () => {
    const child = createMachine({ id: 'child' });
    const parent = createMachine({
      id: 'parent',
      context: { tries: 0, form: 'form' },
      invoke: [{ src: 'load' }, { src: child }, { id: 'ask', src: fromPromise(async () => 1) }],
      entry: [sendParent({ type: 'HELLO' }), sendTo('ask', ({ event }) => event)],
      exit: () => console.log('bye'),
      on: {
        GO: {
          guard: ({ context }) => context.tries > 3,
          actions: [
            assign(({ context }) => ({ form: `${context.form}2`, tries: 0 })),
            sendTo(
              ({ self }) => self,
              () => ({ type: 'RESET', now: true }),
            ),
          ],
        },
      },
    }) as AnyStateMachine;
    const { states, arrows } = outlineWithCode(parent);
    expect(states[0]).toMatchObject({
      invokes: [
        { name: 'load', chart: null },
        { name: 'child', chart: 'child' },
        { name: 'ask', chart: null },
      ],
      entry: ['send HELLO to parent', 'forward to ask'],
      exit: ["console.log('bye')"],
    });
    expect(arrows[0]).toMatchObject({
      guard: 'context.tries > 3',
      effects: ['assign form, tries', 'send RESET to self'],
    });
    expect(chartOutline(parent)).toMatchObject({
      states: [{ exit: ['a function'] }],
      arrows: [{ guard: 'a function', effects: ['assign', 'send'] }],
    });
  });

  it('finds the machines that a chart invokes or can spawn, each under a name of its own', () => {
    const [toy, child] = ['toy', 'child'].map((id) => createMachine({ id }) as AnyStateMachine);
    const nurse = setup({ actors: { child: toy as AnyStateMachine } }).createMachine({
      invoke: { src: 'child' },
    });
    const parent = setup({
      actors: { child: child as AnyStateMachine, nurse, load: fromPromise(async () => 1) },
    }).createMachine({
      id: 'parent',
      invoke: [{ src: 'child' }, { src: 'load' }],
    }) as AnyStateMachine;
    expect(chartOutline(parent).states[0]).toMatchObject({
      invokes: [{ name: 'child', chart: 'child' }, { name: 'load' }],
      spawns: [{ name: 'nurse', chart: '(machine)' }],
    });
    const related = [...relatedCharts(new Map([['parent', parent]]))];
    expect(
      related.map(([name, { outline, children }]) => [name, outline.id, [...children]]),
    ).toEqual([
      [
        'parent',
        'parent',
        [
          ['child', 'child'],
          ['nurse', 'nurse'],
        ],
      ],
      ['child', 'child', []],
      // A chart without an id has its name.
      ['nurse', 'nurse', [['child', 'nurse.child']]],
      ['nurse.child', 'toy', []],
    ]);
  });

  it('has no chart for a name that two machines have', () => {
    const states = Object.fromEntries(
      ['one', 'two'].map((id) => [id, { invoke: { id: 'same', src: createMachine({ id }) } }]),
    );
    const parent = createMachine({ initial: 'one', states }) as AnyStateMachine;
    const related = relatedCharts(new Map([['parent', parent]]));
    expect(related.get('parent')?.children.size).toBe(0);
  });

  it('says how an invoked actor ends', () => {
    const states = {
      loading: { invoke: { src: 'load', onDone: 'ready', onError: 'ready' } },
      ready: { invoke: { src: fromPromise(() => Promise.resolve()), onDone: 'loading' } },
    };
    const client = createMachine({ id: 'client', initial: 'loading', states }) as AnyStateMachine;
    expect(chartOutline(client).arrows.map(({ trigger }) => trigger)).toEqual([
      'load done',
      'load error',
      'actor done',
    ]);
  });

  it('describes guards and effects in words', () => {
    expect(arrow('stopped.on.a.b[0]')?.guard).toBe('isIn(hand)');
    expect(arrow('stopped.on.a.b[1]')?.guard).toBe('x and not y and (z or in stopped)');
    expect(arrow('playing.sound.on.always')?.guard).toBe('a function');
    expect(arrow('on.eject')?.effects).toEqual(['log(what=eject, at=1)']);
    expect(arrow('playing.after.patience')?.effects).toEqual(['a function']);
  });

  it('describes an inline effect', () => {
    const entry = [
      emit({ type: 'y' }),
      emit(() => ({ type: 'z' })),
      enqueueActions(() => undefined),
    ];
    const own = createMachine({ entry }) as AnyStateMachine;
    expect(chartOutline(own).states[0]?.entry).toEqual(['emit y', 'emit', 'enqueueActions']);
  });
});

describe('The operator that combines guards', () => {
  const isTrue = () => true;

  it("is recognized even if a bundler renames XState's functions", () => {
    const all = [and([isTrue]), or([isTrue]), not(isTrue)];
    for (const guard of all) Object.defineProperty(guard, 'name', { value: 't' });
    expect(all.map(combinatorOf)).toEqual(['and', 'or', 'not']);
  });

  it('is undefined for a single guard', () => {
    expect([isTrue, stateIn('a'), 'isTrue', undefined].map(combinatorOf)).toEqual(
      Array(4).fill(undefined),
    );
  });
});

it('tells apart the events of an actor that a state invokes twice', () => {
  const machine = createMachine({
    invoke: [
      { src: 'load', id: 'avatar', onDone: {} },
      { src: 'load', onError: {} },
      { src: 'save', onDone: {} },
    ],
  }) as AnyStateMachine;
  expect(chartOutline(machine).arrows.map(({ trigger }) => trigger)).toEqual([
    'load (avatar) done',
    'load (2) error',
    'save done',
  ]);
});
