import { describe, expect, it } from 'vitest';
import {
  and,
  assign,
  createMachine,
  enqueueActions,
  getInitialSnapshot,
  not,
  raise,
  stateIn,
  type AnyStateMachine,
  type AnyStateNode,
  type EventObject,
} from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { labelOf } from '../system/action.ts';
import { checkSync } from '../../check/check.ts';
import {
  checkRestrictions,
  hears,
  inMachine,
  nodesOf,
  readyToExplore,
  vocabularyOf,
} from './chart.ts';
import { stepperOf } from './chart-stepper.ts';

const doors = createMachine({
  id: 'doors',
  initial: 'open',
  states: {
    open: {
      tags: ['safe', 'bright'],
      initial: 'idle',
      states: { idle: {}, busy: { tags: 'bright' }, last: { type: 'history' } },
    },
    closed: {
      type: 'parallel',
      states: { left: {}, right: { initial: 'on', states: { on: {} } } },
    },
  },
});

describe('the states and tags of a chart', () => {
  it('include its tags', () => {
    expect([...vocabularyOf(doors).tags].sort()).toEqual(['bright', 'safe']);
  });

  it.each([
    'open',
    'open.busy',
    { open: 'idle' },
    { open: {} },
    { closed: { left: {}, right: 'on' } },
    'closed.right.on',
    {},
  ])('include the state %j', (value) => {
    expect(() => {
      vocabularyOf(doors).requireState(value);
    }).not.toThrow();
  });

  it.each([
    ['opne', 'opne', 'use open, closed.'],
    ['open.shut', 'open.shut', 'use idle, busy.'],
    [{ open: 'shut' }, 'open.shut', 'use idle, busy.'],
    [{ closed: { left: {}, middle: {} } }, 'closed.middle', 'use left, right.'],
    ['open.idle.x', 'open.idle.x', 'use "idle", which has no states inside.'],
    // A history state is never active, only its target.
    ['open.last', 'open.last', 'use idle, busy.'],
    ['toString', 'toString', 'use open, closed.'],
    [7, '7', 'use open, closed.'],
  ])('do not include the state %j', (value, shown, fix) => {
    expect(() => {
      vocabularyOf(doors).requireState(value);
    }).toThrow(
      `[FL301] A property asks whether chart "doors" is in state "${shown}", but the chart has no such state.\n  Fix: ${fix}`,
    );
  });
});

describe('the name of a timer', () => {
  it('is the one the author wrote', () => {
    const chart = createMachine(
      {
        id: 'c',
        after: { voteTimeout: {}, 1000: {} },
        entry: raise({ type: 'x' }, { delay: 3, id: 'poll' }),
      },
      { delays: { voteTimeout: 5 } },
    );
    expect(namesIn(chart)).toEqual(['poll', '1000', 'voteTimeout']);
  });

  it('is the same in two states that are never active together', () => {
    const chart = createMachine({
      id: 'c',
      initial: 'a',
      states: { a: { after: { 5: {} }, on: { go: 'b' } }, b: { after: { 5: {} } } },
    });
    expect(namesIn(chart)).toEqual(['5']);
    expect(namesIn(chart, 'go')).toEqual(['5']);
  });

  it('includes the state if two such states can be active in parallel', () => {
    const chart = createMachine({
      id: 'c',
      type: 'parallel',
      states: {
        left: { initial: 'on', states: { on: { after: { 5: {}, 6: {} } } } },
        right: { initial: 'on', states: { on: { after: { 5: {} } } } },
      },
    });
    expect(namesIn(chart)).toEqual(['5 in left.on', '5 in right.on', '6']);
  });

  it('includes the state if one is nested in the other', () => {
    const chart = createMachine({
      id: 'c',
      after: { 5: {} },
      initial: 'a',
      states: { a: { after: { 5: {} } } },
    });
    expect(namesIn(chart)).toEqual(['5 in c', '5 in a']);
  });

  it('never clashes with another timer', () => {
    const chart = createMachine(
      { id: 'c', after: { poll: {} }, entry: raise({ type: 'x' }, { delay: 3, id: 'poll' }) },
      { delays: { poll: 1 } },
    );
    expect(namesIn(chart)).toEqual(['raise poll', 'poll']);
  });
});

describe('a trace', () => {
  it('tells apart two timers that fire', () => {
    const chart = createMachine({
      id: 'lights',
      type: 'parallel',
      states: {
        left: { initial: 'on', states: { on: { after: { 5: 'off' } }, off: {} } },
        right: { initial: 'on', states: { on: { after: { 5: 'off' } }, off: {} } },
      },
    });
    const lights = defineProtocol({
      id: 'lights',
      title: 'Lights',
      roles: () => ({ lights: role(chart as AnyStateMachine) }),
      properties: ({ invariant }) => ({
        right: invariant('the right light is on', (view) =>
          view.process('lights').matches({ right: 'on' }),
        ),
      }),
    });
    const [property] = checkSync(lights).properties;
    expect(property?.trace?.steps.map(({ action }) => labelOf(action))).toEqual([
      'timeout 5 in right.on at lights',
    ]);
  });
});

/** The names of the timers that are running after these events. */
function namesIn(chart: typeof doors | ReturnType<typeof createMachine>, ...events: string[]) {
  const stepper = stepperOf(chart as never);
  const { timerName } = vocabularyOf(chart as never);
  let state = stepper.step(undefined, { kind: 'start' }).next;
  for (const type of events) state = stepper.step(state, { kind: 'event', event: { type } }).next;
  return state.timers.map(timerName);
}

describe('unsupported chart features', () => {
  const charts: readonly (readonly [title: string, chart: AnyStateMachine, problem: string])[] = [
    [
      'an invoked actor',
      createMachine({
        id: 'c',
        initial: 'leader',
        states: { leader: { invoke: { src: 'fetchLog' } } },
      }),
      '[FL210] State "leader" of chart "c" uses the actor "fetchLog", which is not implemented.\n' +
        '  Fix: implement it: setup({ actors: { fetchLog: fromPromise(async () => undefined) } }).createMachine({ … }).',
    ],
    [
      'two states of one id',
      createMachine({ id: 'c', initial: 'a', states: { a: { id: 'x' }, b: { id: 'x' } } }),
      '[FL211] Two states of chart "c" have the id "x".\n  Fix: give one of them another id, or none.',
    ],
    [
      'an initial state that is not there',
      createMachine({ id: 'c', initial: 'a', states: { a: { initial: 'd', states: { b: {} } } } }),
      '[FL211] State "a" of chart "c" starts in "d", which is not one of its states: b.\n  Fix: set "initial" to one of these names.',
    ],
  ];

  it.each(charts)('%s', (_title, chart, problem) => {
    expect(() => {
      checkRestrictions(chart);
    }).toThrow(problem);
  });
});

describe('names without an implementation', () => {
  const missing = { type: 'missing', params: { a: 1 } };
  const charts: readonly (readonly [title: string, chart: AnyStateMachine])[] = [
    ['action', createMachine({ id: 'c', entry: 'missing' })],
    ['action', createMachine({ id: 'c', exit: missing })],
    ['action', createMachine({ id: 'c', on: { go: { actions: ['missing'] } } })],
    ['action', createMachine({ id: 'c', always: { guard: () => false, actions: 'missing' } })],
    ['action', createMachine({ id: 'c', after: { 10: { actions: 'missing' } } })],
    [
      'action',
      createMachine({ id: 'c', initial: { target: 'a', actions: ['missing'] }, states: { a: {} } }),
    ],
    [
      'action',
      createMachine({
        id: 'c',
        type: 'parallel',
        states: {
          c: { onDone: { actions: 'missing' }, initial: 'a', states: { a: { type: 'final' } } },
        },
      }),
    ],
    ['guard', createMachine({ id: 'c', on: { go: { guard: 'missing' } } })],
    ['guard', createMachine({ id: 'c', on: { go: { guard: missing } } })],
    ['guard', createMachine({ id: 'c', always: { guard: 'missing' } })],
    ['guard', createMachine({ id: 'c', on: { go: { guard: and([() => true, not('missing')]) } } })],
    [
      'guard',
      createMachine(
        { id: 'c', on: { go: { guard: 'both' } } },
        { guards: { both: not('missing') } },
      ),
    ],
    ['delay', createMachine({ id: 'c', after: { missing: {} } })],
    [
      'delay',
      createMachine({ id: 'c', entry: raise({ type: 'x' }, { delay: 'missing' as never }) }),
    ],
    [
      'delay',
      createMachine(
        { id: 'c', exit: 'later' },
        {
          actions: { later: raise({ type: 'x' }, { delay: 'missing' }) },
        },
      ),
    ],
  ];
  const fixes: Readonly<Record<string, string>> = {
    action: 'setup({ actions: { missing: () => undefined } }).createMachine({ … }).',
    guard: 'setup({ guards: { missing: () => true } }).createMachine({ … }).',
    delay: 'setup({ delays: { missing: 1000 } }).createMachine({ … }).',
  };

  it.each(charts)('are reported: %s (%#)', (kind, chart) => {
    expect(() => {
      checkRestrictions(chart);
    }).toThrow(
      `hart "c" uses the ${kind} "missing", which is not implemented.\n` +
        `  Fix: implement it: ${fixes[kind]}`,
    );
  });
});

describe('supported chart features', () => {
  it('include everything implemented or written inline', () => {
    const chart = createMachine(
      {
        id: 'c',
        context: { n: 0 },
        type: 'parallel',
        entry: ['note', { type: 'note' }, assign({ n: 1 }), enqueueActions(() => undefined)],
        on: { go: { guard: and(['yes', stateIn('a'), () => true]), actions: 'note' } },
        states: {
          a: { after: { soon: {}, 10: {} } },
          b: { initial: 'x', states: { x: {}, h: { type: 'history' } } },
        },
      },
      {
        actions: { note: assign({ n: 2 }) },
        guards: { yes: () => true },
        delays: { soon: 1 },
      },
    );
    expect(() => {
      checkRestrictions(chart);
    }).not.toThrow();
  });
});

describe('a chart prepared for exploration', () => {
  it("stops after 5000 microsteps, or at the author's limit", () => {
    const chart = createMachine({ id: 'c' });
    expect(readyToExplore(chart).options.maxIterations).toBe(5000);
    const short = createMachine({ id: 'c', options: { maxIterations: 5 } });
    expect(readyToExplore(short).options.maxIterations).toBe(5);
    expect(chart.options.maxIterations).toBe(Infinity);
  });
});

describe('inMachine', () => {
  it('finds the states of a chart whose id contains dots', () => {
    const chart = createMachine({ id: 'app.door', initial: 'open', states: { open: {} } });
    const copy = chart.provide({});
    const { _nodes: nodes } = inMachine(getInitialSnapshot(chart), copy) as unknown as {
      readonly _nodes: readonly AnyStateNode[];
    };
    expect(nodes[0]).toBe(copy.root);
    expect(nodes[1]).toBe(copy.root.states.open);
  });
});

describe('nodesOf', () => {
  it('returns every state in document order', () => {
    const chart = createMachine({
      id: 'c',
      initial: 'b',
      states: { b: { initial: 'd', states: { d: {}, c: {} } }, a: { type: 'final' } },
    });
    expect(nodesOf(chart).map(({ id }) => id)).toEqual(['c', 'c.b', 'c.b.d', 'c.b.c', 'c.a']);
    expect(nodesOf(chart).map(({ order }) => order)).toEqual([0, 1, 2, 3, 4]);
  });
});

const types = ['lock', 'lock.taken', 'lock.taken.twice', 'locked', 'unlock'];

/** The event types that the chart handles in its first state, according to XState. */
function takenBy(chart: ReturnType<typeof createMachine>): readonly string[] {
  const { step } = stepperOf(chart);
  const { next } = step(undefined, { kind: 'start' });
  return types.filter((type) => step(next, { kind: 'event', event: { type } }).taken);
}

describe('hears', () => {
  it.each([
    { on: ['lock'], heard: ['lock'] },
    { on: ['lock.*'], heard: ['lock', 'lock.taken', 'lock.taken.twice'] },
    { on: ['lock.taken.*', 'unlock'], heard: ['lock.taken', 'lock.taken.twice', 'unlock'] },
    { on: ['*'], heard: types },
    { on: [], heard: [] },
  ])('recognizes the events that a chart with $on handles', ({ on, heard }) => {
    const transitions = Object.fromEntries(on.map((type) => [type, { target: '.b' }]));
    const chart = createMachine({ initial: 'a', states: { a: {}, b: {} }, on: transitions });
    expect(types.filter((type) => hears(chart, type))).toEqual(heard);
    expect(takenBy(chart)).toEqual(heard);
  });

  it('checks every state', () => {
    const inner = { initial: 'c', states: { c: { on: { lock: 'd' } }, d: {} } };
    const chart = createMachine({ initial: 'a', states: { a: {}, b: inner } });
    expect(types.filter((type) => hears(chart, type))).toEqual(['lock']);
  });

  it('treats an event as handled if an eventless transition may read it', () => {
    const always = { guard: ({ event }: { event: { type: string } }) => event.type === 'unlock' };
    const states = { a: { always: { ...always, target: 'b' } }, b: {} };
    const chart = createMachine({ initial: 'a', states });
    expect(takenBy(chart)).toEqual(['unlock']);
    expect(types.filter((type) => hears(chart, type))).toEqual(types);
  });
});

interface Given {
  readonly context: { readonly n: number; readonly list: readonly number[] };
  readonly event: { readonly type: string; readonly tags?: readonly string[] };
  readonly self: { getSnapshot(): { readonly context: unknown } };
  readonly input: unknown;
}

/** A function in sloppy mode, as in a CommonJS file. */
function sloppy<Result>(body: string): (given: Given) => Result {
  // oxlint-disable-next-line typescript/no-implied-eval -- A module has no other way to create sloppy-mode code.
  return new Function('{ context, event, self, input }', body) as (given: Given) => Result;
}

const context = () => ({ n: 0, list: [1] });

function go(chart: AnyStateMachine): unknown {
  const stepper = stepperOf(chart);
  const { next } = stepper.step(undefined, { kind: 'start', input: { peers: ['a'] } });
  return stepper.step(next, { kind: 'event', event: { type: 'go', tags: ['new'] } as EventObject })
    .next.snapshot.context;
}

/** A chart with this transition on `go`. */
function onGo(transition: object): AnyStateMachine {
  return createMachine({ id: 'server', context, on: { go: transition } } as never);
}

describe('code outside strict mode', () => {
  it.each<[string, string, AnyStateMachine]>([
    [
      'its context',
      'context.n',
      onGo({ actions: assign(sloppy('context.n += 1; return context')) }),
    ],
    [
      'a list in it',
      'context.list.0',
      onGo({ actions: assign(sloppy('context.list[0] = 2; return {}')) }),
    ],
    ['a key', 'context.n', onGo({ actions: assign(sloppy('delete context.n; return {}')) })],
    [
      'an event',
      'event.tags.0',
      onGo({ actions: assign(sloppy('event.tags[0] = ""; return {}')) }),
    ],
    [
      'what it gets from self',
      'context.n',
      onGo({ actions: assign(sloppy('self.getSnapshot().context.n = 3; return {}')) }),
    ],
    [
      'its context in a guard that is false',
      'context.n',
      onGo({ guard: sloppy('return ++context.n > 1') }),
    ],
  ])("can't mutate %s", (_, path, chart) => {
    expect(() => go(chart)).toThrow(
      `[FL207] Chart "server", in state "{}" on event "go", changes its context, its input or an event in place: Cannot assign to read only property '${path}'.`,
    );
  });

  it.each<[string, string, AnyStateMachine]>([
    [
      'its input',
      'input.peers.0',
      createMachine({ id: 'server', context: sloppy('input.peers[0] = "b"; return {}') } as never),
    ],
    [
      'a context that all share',
      'context.n',
      createMachine({
        id: 'server',
        context: context(),
        entry: assign(sloppy('context.n += 1; return context')),
      } as never),
    ],
  ])("can't mutate %s at startup", (_, path, chart) => {
    expect(() => go(chart)).toThrow(
      `[FL207] Chart "server", while starting, changes its context, its input or an event in place: Cannot assign to read only property '${path}'.`,
    );
  });

  it('can mutate its own objects', () => {
    const chart = onGo({
      actions: assign(sloppy('const list = [...context.list]; list[0] = 5; return { list }')),
    });
    expect(go(chart)).toEqual({ n: 0, list: [5] });
  });
});
