import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import type { Progress } from '../engine/explore/breadth-first.ts';
import type { Faults, Network, Time } from '../protocol/faults.ts';
import { modelOf } from '../protocol/model.ts';
import { integer } from '../protocol/parameters.ts';
import { strong, weak, type ActionClass, type Fairness } from '../protocol/fairness.ts';
import { propertiesFor, type Property } from '../protocol/property.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role, type Received, type Sent } from '../protocol/role.ts';
import type { View } from '../protocol/view.ts';
import { reply, send } from '../protocol/send.ts';
import { check, checkSync, CheckRun } from './check.ts';
import { replayTrace, traceFromJson } from '../traces/files/replay.ts';
import { traceToJson } from '../traces/files/trace-file.ts';
import { shortenTrace } from '../searches/walks/shorten.ts';
import type { CheckResult } from './result.ts';

const counter = setup({
  types: {
    input: {} as { readonly max: number },
    context: {} as { readonly max: number; readonly count: number },
    events: {} as { readonly type: 'up' },
  },
  guards: { isBelow: ({ context }) => context.count < context.max },
  actions: { count: assign({ count: ({ context }) => context.count + 1 }) },
}).createMachine({
  id: 'counter',
  context: ({ input }) => ({ max: input.max, count: 0 }),
  on: { up: { guard: 'isBelow', actions: 'count' } },
});

/** Two counters: a grid of (max + 1)² states, the farthest 2 max steps away. */
const grid = defineProtocol({
  id: 'grid',
  title: 'Grid',
  parameters: {
    max: integer({ min: 1, max: 99, default: 4 }),
    within: integer({ min: 0, max: 99, default: 99 }),
  },
  roles: ({ max }) => ({
    counter: role(counter, { count: 2, input: { max }, stimuli: [{ type: 'up' }] }),
  }),
  constraint: (view) => {
    return view.all('counter').every(({ context }) => context.count <= view.parameters.within);
  },
  properties: ({ invariant, stepInvariant, reachable, deadlockFree }) => ({
    small: invariant('the counts add up to 2 at most', (view) => sumOf(view) <= 2),
    upwards: stepInvariant('the sum grows', (before, after) => sumOf(before) < sumOf(after)),
    canMeet: reachable('both counts are 3', (view) => {
      return view.all('counter').every(({ context }) => context.count === 3);
    }),
    goesOn: deadlockFree('a count can always go up', { ends: () => false }),
  }),
  expectations: ({ max }) => (max === 9 ? { small: 'violated', goesOn: 'violated' } : {}),
  mutations: {
    stops: { says: 'the counts end at 1', violates: 'goesOn', parameters: { max: 1 } },
    wanders: { says: 'the counts end at 3', violates: 'goesOn', parameters: { max: 3 } },
  },
});

interface Counters {
  readonly all: (role: 'counter') => readonly { readonly context: { readonly count: number } }[];
}

function sumOf(view: Counters): number {
  return view.all('counter').reduce((sum, { context }) => sum + context.count, 0);
}

function verdictsOf({ properties }: CheckResult) {
  return Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict]));
}

describe('checkSync', () => {
  it('matches the expected states of a complete search', () => {
    const result = checkSync(grid, { keepGoing: true });
    expect(result).toMatchObject({
      verdict: 'violated',
      distinctStates: 25,
      // The initial state, and 4 steps in each of 5 rows and 5 columns.
      generatedStates: 1 + 2 * 5 * 4,
      depth: 9,
      frontier: 0,
      endStates: 1,
      constrainedStates: 0,
      // Two initial states, and for each counter 4 steps and the one that isn't taken.
      localSteps: 2 * (1 + 5),
      assumed: [],
      unfailing: [],
      ending: 'complete',
    });
    expect(result.properties.map(({ name, trace }) => [name, trace?.steps.length])).toEqual([
      ['small', 3],
      ['upwards', undefined],
      ['canMeet', 6],
      ['goesOn', 8],
    ]);
  });

  it('stops at an unexpected violation and reports no other property as holding', () => {
    const result = checkSync(grid);
    expect(result).toMatchObject({ verdict: 'violated', ending: 'stopped' });
    expect(verdictsOf(result)).toEqual({
      small: 'violated',
      upwards: 'unknown',
      canMeet: 'unknown',
      goesOn: 'unknown',
    });
  });

  it('neither stops at nor counts an expected violation', () => {
    const result = checkSync(grid, { parameters: { max: 9 } });
    expect(result).toMatchObject({ verdict: 'holds', ending: 'complete', distinctStates: 100 });
    expect(result.properties.map(({ verdict, expected }) => [verdict, expected])).toEqual([
      ['violated', 'violated'],
      ['holds', 'holds'],
      ['holds', 'holds'],
      ['violated', 'violated'],
    ]);
  });

  it.each([
    { mutation: 'stops', steps: 2 },
    // The search continues if another property is violated first.
    { mutation: 'wanders', steps: 6 },
  ])('finds the expected violation under mutation $mutation', ({ mutation, steps }) => {
    const { properties, verdict } = checkSync(grid, { mutation });
    const goesOn = properties.find(({ name }) => name === 'goesOn');
    expect(goesOn).toMatchObject({ verdict: 'violated', expected: 'violated' });
    expect(goesOn?.trace?.steps).toHaveLength(steps);
    expect(verdict).toBe('violated');
  });

  it('reports "in bounds" when the constraint cuts off states, and "unknown" for a missing witness', () => {
    const result = checkSync(grid, { parameters: { within: 1 }, keepGoing: true });
    // (2, 0) and (0, 2) are reached once, (2, 1) and (1, 2) once each from (1, 1).
    expect(result).toMatchObject({ distinctStates: 4, constrainedStates: 4, depth: 3 });
    expect(verdictsOf(result)).toEqual({
      // (2, 1) is outside the constraint, but still checked.
      small: 'violated',
      upwards: 'holds in bounds',
      canMeet: 'unknown',
      goesOn: 'holds in bounds',
    });
  });

  it('reports "in bounds" at the depth limit', () => {
    const result = checkSync(grid, { depthMax: 3, keepGoing: true });
    expect(result).toMatchObject({ ending: 'complete', endStates: 0 });
    expect(verdictsOf(result)).toMatchObject({
      upwards: 'holds in bounds',
      canMeet: 'unknown',
      goesOn: 'holds in bounds',
    });
  });

  it('reports "unknown" when there are too many states', () => {
    const result = checkSync(grid, { statesMax: 7, keepGoing: true });
    expect(result).toMatchObject({ distinctStates: 7, ending: 'statesMax', verdict: 'violated' });
    expect(verdictsOf(result)).toEqual({
      small: 'violated',
      upwards: 'unknown',
      canMeet: 'unknown',
      goesOn: 'unknown',
    });
    expect(checkSync(grid, { statesMax: 25, keepGoing: true }).ending).toBe('complete');
  });

  it('reports "unknown" when the states need too much memory', () => {
    const result = checkSync(grid, { bytesMax: 1, keepGoing: true });
    expect(result).toMatchObject({ ending: 'bytesMax' });
    expect(verdictsOf(result)).toMatchObject({ upwards: 'unknown', goesOn: 'unknown' });
  });
});

describe('check', () => {
  const options = { parameters: { max: 60 }, keepGoing: true };
  const distinct = 61 * 61;

  it('matches checkSync and reports progress', async () => {
    const seen: Progress[] = [];
    let pauses = 0;
    const result = await check(grid, {
      ...options,
      onProgress: (progress) => seen.push(progress),
      pause: () => {
        pauses += 1;
        return Promise.resolve();
      },
    });
    const atOnce = checkSync(grid, options);
    expect({ ...result, model: undefined, properties: verdictsOf(result) }).toEqual({
      ...atOnce,
      model: undefined,
      properties: verdictsOf(atOnce),
    });
    expect(seen.length).toBeGreaterThan(1);
    expect(pauses).toBe(seen.length);
    for (const key of ['distinct', 'generated', 'depth', 'bytes'] as const) {
      const values = seen.map((progress) => progress[key]);
      expect(values).toEqual(values.toSorted((left, right) => left - right));
    }
    expect(seen.at(-1)?.distinct).toBeLessThanOrEqual(distinct);
  });

  it('can be interrupted, and then reports nothing as certain', async () => {
    const signal = { aborted: false };
    const result = await check(grid, {
      ...options,
      signal,
      onProgress: () => {
        signal.aborted = true;
      },
    });
    expect(result).toMatchObject({ ending: 'interrupted', verdict: 'violated' });
    expect(result.distinctStates).toBeLessThan(distinct);
    expect(result.frontier).toBeGreaterThan(0);
    expect(verdictsOf(result)).toMatchObject({ small: 'violated', upwards: 'unknown' });
  });

  it('does nothing when interrupted before it starts', async () => {
    const result = await check(grid, { signal: { aborted: true } });
    expect(result).toMatchObject({ ending: 'interrupted', verdict: 'unknown', distinctStates: 0 });
  });
});

describe('CheckRun', () => {
  it('gives the same result in slices of one state', () => {
    const run = new CheckRun(modelOf(grid), { keepGoing: true });
    while (run.advance(1));
    const { model, properties, ...counts } = checkSync(grid, { keepGoing: true });
    expect(run.result()).toMatchObject(counts);
  });
});

/** Counts its calls up to a maximum, and ignores answers. */
const caller = setup({
  types: {
    input: {} as { readonly most: number },
    context: {} as { readonly most: number; readonly tries: number },
    events: {} as Received<{ readonly type: 'call' }> | { readonly type: 'again' },
    emitted: {} as Sent<{ readonly type: 'call' }>,
  },
  guards: { mayTry: ({ context }) => context.tries < context.most },
  actions: {
    call: send('answerer', { type: 'call' }),
    count: assign({ tries: ({ context }) => context.tries + 1 }),
  },
}).createMachine({
  context: ({ input }) => ({ most: input.most, tries: 0 }),
  on: { again: { guard: 'mayTry', actions: ['count', 'call'] } },
});

const answerer = setup({
  types: { events: {} as Received<{ readonly type: 'call' }> },
}).createMachine({ on: { call: {} } });

function calling(most: number, order: 'unordered' | 'fifo' | 'set') {
  return defineProtocol({
    id: 'calling',
    title: 'Calling',
    network: { order },
    roles: () => ({
      caller: role(caller, { input: { most }, stimuli: [{ type: 'again' }] }),
      answerer: role(answerer),
    }),
  });
}

describe('The growth reported by an incomplete check', () => {
  it.each(['unordered', 'fifo'] as const)('covers contexts and pending messages (%s)', (order) => {
    const { growth } = checkSync(calling(1_000_000, order), { statesMax: 400 });
    expect(growth.map(({ what }) => what).sort()).toEqual([
      'messages to answerer',
      'tries of caller',
    ]);
    for (const { most } of growth) expect(most).toBeGreaterThan(20);
  });

  it('ignores messages that count as one', () => {
    const { growth } = checkSync(calling(1_000_000, 'set'), { statesMax: 100 });
    expect(growth.map(({ what }) => what)).toEqual(['tries of caller']);
  });

  it('is omitted when every state was visited', () => {
    expect(checkSync(calling(20, 'set'))).toMatchObject({ verdict: 'holds', growth: [] });
  });

  it('is reported for a depth-first search too', () => {
    const options = { statesMax: 100, search: 'depth-first' } as const;
    const { growth } = checkSync(calling(1_000_000, 'set'), options);
    expect(growth.map(({ what }) => what)).toEqual(['tries of caller']);
  });
});

const boundsCounter = setup({
  types: { context: {} as { n: number } },
  delays: { t: 1 },
}).createMachine({
  context: { n: 0 },
  initial: 'on',
  states: {
    on: {
      after: {
        t: { target: 'on', reenter: true, actions: assign({ n: ({ context }) => context.n + 1 }) },
      },
    },
  },
});

const { eventually, leadsTo, alwaysEventually, eventuallyAlways, ltl } = propertiesFor();
const count = (view: View) => (view.process('counter').context as { readonly n: number }).n;
const is = (wanted: number) => (view: View) => count(view) === wanted;

/** A counter that counts forever, explored up to 4. */
const counting = (asked: Property) =>
  defineProtocol({
    id: 'counting',
    title: 'Counts forever',
    roles: () => ({ counter: role(boundsCounter) }),
    constraint: (view) => count(view) < 5,
    properties: { asked },
  });
const boundsCheck = (asked: Property) => checkSync(counting(asked));
const told = ({ properties: [asked], verdict }: CheckResult) => [
  asked?.verdict,
  asked?.why,
  verdict,
];

const open = ['unknown', 'no behavior stays within the bounds', 'unknown'];

describe('When every behavior leaves the bounds', () => {
  it.each<[string, Property]>([
    ['eventually', eventually('it is 9', is(9))],
    ['leadsTo', leadsTo('9 after 1', { whenever: is(1), eventually: is(9) })],
    ['alwaysEventually', alwaysEventually('it is 1 again', is(1))],
    ['eventuallyAlways', eventuallyAlways('it stays 9', is(9))],
    ['ltl', ltl('it is never 9', { formula: '[] !nine', where: { nine: is(9) } })],
  ])('%s is undecided', (_, asked) => {
    expect(told(boundsCheck(asked))).toEqual(open);
    const unbounded = { ...counting(asked), constraint: undefined };
    expect(told(checkSync(unbounded, { depthMax: 5 }))).toEqual(open);
  });

  it.each([
    ['[] negative', 0],
    ['[] !three', 3],
    ['<> three && [] !three', 3],
    ['X three', 1],
  ])('%s is violated after step %i, whatever follows', async (formula, steps) => {
    const where = {
      ...(formula.includes('negative') && { negative: (view: View) => count(view) < 0 }),
      ...(formula.includes('three') && { three: is(3) }),
    };
    const asked = ltl('it is so', { formula, where });
    const result = boundsCheck(asked);
    const [property] = result.properties;
    const trace = property!.trace!;
    expect([property?.verdict, trace.steps.length, trace.cycle]).toEqual([
      'violated',
      steps,
      undefined,
    ]);
    expect(shortenTrace(trace, 'asked').steps).toHaveLength(steps);
    const text = JSON.stringify(traceToJson(trace, { spec: 'counting', property: property! }));
    const replayed = replayTrace(counting(asked), await traceFromJson(text));
    expect(replayed.steps).toHaveLength(steps);
  });

  it('a property that is already satisfied holds', () => {
    expect(told(boundsCheck(eventually('it is 3', is(3))))).toEqual([
      'holds in bounds',
      undefined,
      'holds in bounds',
    ]);
  });

  it('verdicts are decided if a behavior can stop within them', () => {
    const asked = eventually('it is 9', is(9), { fairness: [weak('deliver')] });
    expect(boundsCheck(asked).properties[0]?.verdict).toBe('violated');
    const stays = ltl(
      'it is never 9',
      { formula: '[] !nine', where: { nine: is(9) } },
      {
        fairness: [],
      },
    );
    expect(told(boundsCheck(stays))).toEqual(['holds in bounds', undefined, 'holds in bounds']);
  });
});

/** A lamp that is off, then on, then broken forever. Looking at it changes nothing. */
const lamp = createMachine({
  initial: 'off',
  states: {
    off: { on: { press: 'on', look: { target: 'off', reenter: true } } },
    on: { on: { press: 'broken' } },
    broken: {},
  },
});

const press = weak({ kind: 'stimulus', event: 'press' });

/** The verdict on a formula over `on` and `broken`, and the path of its counterexample. */
function ask(formula: string, fairness: readonly Fairness[] = [press]) {
  const used = { on: formula.includes('on'), broken: formula.includes('broken') };
  const protocol = defineProtocol({
    id: 'lamp',
    title: 'A lamp',
    roles: () => ({ lamp: role(lamp, { stimuli: [{ type: 'press' }, { type: 'look' }] }) }),
    properties: ({ ltl }) => ({
      asked: ltl(
        'it is so',
        {
          formula,
          where: {
            ...(used.on && { on: (view) => view.process('lamp').matches('on') }),
            ...(used.broken && { broken: (view) => view.process('lamp').matches('broken') }),
          },
        },
        { fairness },
      ),
    }),
  });
  const [result] = checkSync(protocol).properties;
  const { trace, verdict } = result!;
  if (trace === undefined) return verdict;
  const labels = trace.steps.map(({ action }) => ('event' in action ? action.event.type : ''));
  return [...labels.slice(0, trace.cycle?.start), '|', ...labels.slice(trace.cycle?.start)].join(
    ' ',
  );
}

describe('Checking a formula', () => {
  it('covers eventual outcomes under fairness', () => {
    expect(ask('<> [] broken')).toBe('holds');
    expect(ask('<> [] broken', [])).toBe('|');
    expect(ask('!broken U on')).toBe('holds');
    expect(ask('[] (on -> [] !broken)')).toBe('press press |');
  });

  it('shows a bad prefix with an infinite continuation', () => {
    expect(ask('[] !on')).toBe('press press |');
    expect(ask('[] !on', [])).toBe('press |');
  });

  it('counts steps with X, including stutter steps', () => {
    // The first action is a look, which changes nothing, or a press.
    expect(ask('X on')).toBe('look press press |');
    expect(ask('on || X on || X X (on || broken) || X X X true && <> on')).toBe('holds');
    expect(ask('[] (on -> X broken)')).toBe('holds');
    // Nothing more happens, so the next state is the same.
    expect(ask('[] (broken -> X broken)')).toBe('holds');
    expect(ask('[] (on -> X broken)', [])).toBe('press |');
  });

  it('recognizes formulas that are always or never true', () => {
    expect(ask('on || !on')).toBe('holds');
    expect(ask('false')).toBe('press press |');
  });
});

const types = {
  events: {} as Received<{ type: 'answer' }>,
  emitted: {} as Sent<{ type: 'ask' }>,
};

const server = setup({
  types: { events: {} as Received<{ type: 'ask' }>, emitted: {} as Sent<{ type: 'answer' }> },
  actions: { answer: reply({ type: 'answer' }) },
}).createMachine({ on: { ask: { actions: 'answer' } } });

/** Asks once, and waits. */
const once = setup({ types, actions: { ask: send('server', { type: 'ask' }) } }).createMachine({
  initial: 'waiting',
  states: { waiting: { entry: 'ask', on: { answer: 'served' } }, served: {} },
});

/** Asks again after every answer. */
const busy = setup({ types, actions: { ask: send('server', { type: 'ask' }) } }).createMachine({
  entry: 'ask',
  on: { answer: { actions: 'ask' } },
});

interface Asked {
  readonly fairness?: readonly Fairness[];
  readonly network?: Network;
  readonly faults?: Faults;
}

/** Whether the process that asks once is answered, although another one keeps asking. */
function served({ fairness, network = { order: 'fifo' }, faults }: Asked = {}) {
  const protocol = defineProtocol({
    id: 'starved-sender',
    title: 'A busy neighbor',
    network,
    ...(faults && { faults }),
    roles: () => ({ server: role(server), once: role(once), busy: role(busy) }),
    properties: ({ eventually }) => ({
      served: eventually('who asks once is answered', (v) => v.process('once').matches('served'), {
        ...(fairness && { fairness }),
      }),
    }),
  });
  return checkSync(protocol).properties[0]!;
}

describe('Fair deliveries', () => {
  it.each(['fifo', 'unordered', 'set'] as const)(
    'include each message, whatever else is delivered: %s',
    (order) => {
      expect(served({ network: { order } }).verdict).toBe('holds');
      expect(served({ network: { order }, fairness: [weak('deliver')] }).verdict).toBe('holds');
      expect(served({ network: { order }, fairness: [strong('deliver')] }).verdict).toBe('holds');
    },
  );

  it('can be assumed for one sender', () => {
    const from = (id: string) => weak({ kind: 'deliver', from: id });
    expect(served({ fairness: [from('once'), from('server')] }).verdict).toBe('holds');
    const { verdict, trace } = served({ fairness: [from('busy'), from('server')] });
    expect(verdict).toBe('violated');
    expect(trace?.steps.map(({ label }) => label)).toEqual([
      'deliver ask busy → server',
      'deliver answer server → busy',
    ]);
    expect(trace?.cycle).toEqual({
      start: 0,
      fairBecause: [
        'taken in the cycle: deliveries from busy to server, deliveries from server to busy',
        'not enabled anywhere in the cycle: deliveries from busy to once, deliveries from busy to busy, deliveries from server to server, deliveries from server to once',
        'always enabled, but not assumed to be fair: deliveries of ask from once to server',
      ],
    });
  });

  it('exclude processes that are crashed, paused or partitioned', () => {
    const asked = (faults: Faults) => served({ faults }).verdict;
    expect(asked({ crash: { max: 1, processes: ['once'] } })).toBe('violated');
    expect(asked({ pause: { max: 1, processes: ['once'] } })).toBe('violated');
    expect(asked({ partition: { max: 1, shapes: ['isolated'] } })).toBe('violated');
  });
});

describe('A misspelled fairness', () => {
  const asked = (of: object) => () => served({ fairness: [weak(of as ActionClass)] });

  it('is refused', () => {
    expect(asked({ kind: 'deliver', sender: 'once' })).toThrow(
      '[FL108] A fairness assumption of the kind "deliver" has the unknown key "sender".\n' +
        '  Fix: use kind, process, from, message.',
    );
    expect(asked({ kind: 'deliver', from: 'one' })).toThrow(
      '[FL303] A fairness assumption names the process "one"',
    );
    expect(asked({ kind: 'deliver', message: 'aks' })).toThrow(
      '[FL303] A fairness assumption names the message "aks", which no chart has.\n' +
        '  Fix: did you mean "ask"? Use ask, answer.',
    );
    expect(asked({ kind: 'stimulus', event: 'aks' })).toThrow('[FL303]');
  });
});

const chart = createMachine({
  initial: 'waiting',
  states: { waiting: { after: { 3: 'done' } }, done: {} },
});

/**
 * The verdict on whether a process that waits for three ticks eventually finishes, and the reason.
 */
function timeFairnessAsk(given: { time?: Time; faults?: Faults; fairness?: readonly Fairness[] }) {
  const { time, faults, fairness } = given;
  const protocol = defineProtocol({
    id: 'waits',
    title: 'It waits',
    roles: () => ({ waiter: role(chart) }),
    ...(time && { time }),
    ...(faults && { faults }),
    properties: ({ eventually }) => ({
      done: eventually('it is done', (view) => view.process('waiter').matches('done'), {
        ...(fairness && { fairness }),
      }),
    }),
  });
  const [result] = checkSync(protocol).properties;
  const { verdict, trace } = result!;
  return trace === undefined ? verdict : trace.steps.map(({ label }) => label);
}

const timed: Time = { timeouts: 'timed' };

describe('time fairness', () => {
  it('assumes that time advances where it is modeled', () => {
    expect(timeFairnessAsk({ time: timed })).toBe('holds');
    expect(timeFairnessAsk({ time: timed, fairness: [weak('timeout'), weak('deliver')] })).toEqual(
      [],
    );
    expect(timeFairnessAsk({})).toBe('holds');
    // Without time, no ticks occur.
    expect(timeFairnessAsk({ fairness: [weak('tick')] })).toEqual([]);
  });

  it('assumes no repair unless declared', () => {
    const faults = { pause: { max: 1 } };
    expect(timeFairnessAsk({ time: timed, faults })).toEqual([
      'pause waiter',
      'tick',
      'tick',
      'tick',
    ]);
    const fairness = [weak('timeout'), weak('tick'), weak('resume')];
    expect(timeFairnessAsk({ time: timed, faults, fairness })).toBe('holds');
    expect(timeFairnessAsk({ time: timed, fairness })).toBe('holds');
    const parted = { partition: { max: 1 } };
    expect(
      timeFairnessAsk({ time: timed, faults: parted, fairness: [...fairness, weak('heal')] }),
    ).toBe('holds');
  });
});

it('A role whose input is a random number is refused', () => {
  const roles = () => ({ node: role(createMachine({}), { input: { seed: Math.random() } }) });
  expect(() => checkSync(defineProtocol({ id: 'seed', roles }))).toThrow('[FL206]');
});

it('A chart of another version of XState is refused', () => {
  const { implementations: _, ...chart } = createMachine({});
  const roles = () => ({ node: role(chart as never) });
  expect(() => checkSync(defineProtocol({ id: 'other', roles }))).toThrow('[FL608]');
});
