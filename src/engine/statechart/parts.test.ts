import { describe, expect, it } from 'vitest';
import { assign, createActor, createMachine, raise, type AnyStateMachine } from 'xstate';
import { stepperOf } from './chart-stepper.ts';
import type { LocalStep } from './local-step.ts';
import { partsOf } from './parts.ts';

const chart = createMachine({
  id: 'chart',
  context: { n: 0 },
  initial: 'idle',
  on: { '*': '.lost' },
  states: {
    idle: {
      on: {
        go: [
          { guard: 'isBig', target: 'busy' },
          { guard: ({ event }) => event.fast === true, target: 'busy.second' },
          { actions: assign({ n: ({ context }) => context.n + 1 }) },
        ],
        stay: {},
      },
      after: { 10: 'lost', patience: { target: 'busy', guard: 'isBig' } },
    },
    busy: {
      initial: 'first',
      onDone: 'idle',
      states: {
        first: { always: 'second' },
        second: { on: { end: 'over' } },
        over: { type: 'final' },
      },
    },
    lost: { entry: raise({ type: 'again' }), on: { again: 'idle' } },
    back: { type: 'history' },
  },
}).provide({
  guards: { isBig: ({ context }) => context.n > 0 },
  delays: { patience: 20 },
}) as AnyStateMachine;

const stepper = stepperOf(chart);
const start = stepper.step(undefined, { kind: 'start' });
const namesIn = ({ visited }: LocalStep) => visited.map(({ name }) => name);
/** The names of the parts that the last of these events visits. */
const visitedBy = (...types: readonly string[]) => {
  let step = start;
  for (const type of types) step = stepper.step(step.next, { kind: 'event', event: { type } });
  return namesIn(step);
};

describe('partsOf', () => {
  it('lists every state and transition at its place in the source', () => {
    expect(partsOf(chart).map(({ kind, name }) => `${kind} ${name}`)).toEqual([
      'transition on.*',
      'state idle',
      ...['[0]', '[1]', '[2]'].map((index) => `transition idle.on.go${index}`),
      ...['on.stay', 'after.10', 'after.patience'].map((place) => `transition idle.${place}`),
      'state busy',
      'transition busy.onDone',
      'state busy.first',
      'transition busy.first.always',
      'state busy.second',
      'transition busy.second.on.end',
      'state busy.over',
      'state lost',
      'transition lost.on.again',
    ]);
  });
});

describe('the parts that a step visits', () => {
  it('include the guard branch that is taken, and a transition that only forbids its event', () => {
    expect(namesIn(start)).toEqual(['idle']);
    expect(visitedBy('go')).toEqual(['idle.on.go[2]']);
    expect(visitedBy('stay')).toEqual(['idle.on.stay']);
    const fast = { type: 'go', fast: true };
    expect(namesIn(stepper.step(start.next, { kind: 'event', event: fast }))).toEqual([
      'idle.on.go[1]',
      'busy',
      'busy.second',
    ]);
  });

  it('include the intermediate states of a step', () => {
    expect(visitedBy('go', 'go')).toEqual([
      'idle.on.go[0]',
      'busy',
      'busy.first',
      'busy.first.always',
      'busy.second',
    ]);
    expect(visitedBy('go', 'go', 'end')).toEqual([
      'busy.second.on.end',
      'busy.over',
      'busy.onDone',
      'idle',
    ]);
    expect(visitedBy('unheard')).toEqual(['on.*', 'lost', 'lost.on.again', 'idle']);
  });

  it('are none for an ignored event or a finished chart', () => {
    const done = createMachine({
      initial: 'end',
      states: { end: { type: 'final', on: { a: 'end' } } },
    });
    const deaf = createMachine({ initial: 'one', states: { one: { on: { b: 'one' } } } });
    for (const silent of [done, deaf]) {
      const { step } = stepperOf(silent);
      const { next } = step(undefined, { kind: 'start' });
      expect(step(next, { kind: 'event', event: { type: 'a' } }).visited).toEqual([]);
    }
  });

  it("leave the author's chart unchanged", () => {
    const effects = [assign({})];
    const own = createMachine({
      initial: 'one',
      states: { one: { entry: effects, on: { a: { actions: effects } } } },
    });
    stepperOf(own);
    expect(effects).toHaveLength(1);
    expect(own.states.one?.entry).toHaveLength(1);
  });
});

const parallel = createMachine({
  id: 'parallel',
  type: 'parallel',
  states: {
    left: { initial: 'a', states: { a: { on: { both: 'b', out: '#parallel.right.d' } }, b: {} } },
    right: { initial: 'c', states: { c: { on: { both: 'd', out: '#parallel.left.b' } }, d: {} } },
    memory: {
      initial: 'one',
      states: {
        one: { on: { both: 'two' } },
        two: { on: { leave: 'three' } },
        three: { on: { back: 'past' } },
        past: { type: 'history', target: 'one' },
      },
    },
  },
}) as AnyStateMachine;

describe('the transitions that a step visits', () => {
  it.each([
    ['both', 'leave', 'back', 'both'],
    ['out', 'both'],
    ['both', 'out', 'leave', 'leave'],
  ])('match those of an XState actor: %s %s', (...types) => {
    const reported: string[] = [];
    const actor = createActor(parallel, {
      inspect: (event) => {
        if (event.type !== '@xstate.microstep') return;
        for (const { source, eventType } of event._transitions) {
          reported.push(`${(source as { path: string[] }).path.join('.')}.on.${String(eventType)}`);
        }
      },
    });
    const steps = stepperOf(parallel);
    actor.start();
    let { next } = steps.step(undefined, { kind: 'start' });
    for (const type of types) {
      reported.length = 0;
      actor.send({ type });
      const taken = steps.step(next, { kind: 'event', event: { type } });
      const transitions = taken.visited.filter(({ kind }) => kind === 'transition');
      // XState reports both of two conflicting transitions, but takes only the first.
      const expected = type === 'out' ? reported.slice(0, 1) : reported;
      expect(transitions.map(({ name }) => name)).toEqual(expected);
      ({ next } = taken);
      expect(next.snapshot.value).toEqual(actor.getSnapshot().value);
    }
  });
});
