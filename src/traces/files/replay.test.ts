import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import type { Network } from '../../protocol/faults.ts';
import { choice, integer } from '../../protocol/parameters.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { alterChart } from '../../protocol/chart-change.ts';
import { reply, send } from '../../protocol/send.ts';
import { checkSync } from '../../check/check.ts';
import type { Change, Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { replayTrace, traceFromJson } from './replay.ts';
import { traceToJson, type TraceFile, type TraceFileStep } from './trace-file.ts';
import type { CheckOptions } from '../../searches/options.ts';
import type { CheckResult } from '../../check/result.ts';

type Order = { readonly type: 'order'; readonly cups: number };
type Served = { readonly type: 'served' };

const guest = setup({
  types: {
    input: {} as { readonly cups: number },
    context: {} as { readonly cups: number },
    events: {} as Received<Served> | { readonly type: 'sitDown' },
    emitted: {} as Sent<Order>,
  },
  actions: {
    order: send('waiter', ({ context }) => ({ type: 'order', cups: context.cups })),
  },
  delays: { patience: 10 },
}).createMachine({
  id: 'guest',
  context: ({ input }) => ({ cups: input.cups }),
  initial: 'outside',
  states: {
    outside: { on: { sitDown: { target: 'waiting', actions: 'order' } } },
    waiting: {
      on: { served: 'content' },
      after: { patience: 'angry' },
    },
    angry: { on: { served: 'content' } },
    content: { type: 'final' },
  },
});

const waiter = setup({
  types: {
    input: {} as { readonly brought: number; readonly recovered?: { readonly brought: number } },
    context: {} as { readonly brought: number },
    events: {} as Received<Order>,
    emitted: {} as Sent<Served>,
  },
  actions: {
    bring: assign({ brought: ({ context }) => Math.min(2, context.brought + 1) }),
    serve: reply({ type: 'served' }),
  },
}).createMachine({
  id: 'waiter',
  context: ({ input }) => ({ brought: (input.recovered ?? input).brought }),
  on: { order: { actions: ['bring', 'serve'] } },
});

const networks = {
  unordered: { order: 'unordered', duplication: { max: 1 } },
  fifo: { order: 'fifo', loss: { max: 1 }, duplication: { max: 1 } },
  set: { order: 'set', loss: { max: 1 }, duplication: { max: 1 } },
  kept: { order: 'set', delivery: 'keeps' },
} as const satisfies Record<string, Network>;

const crash = { roles: ['waiter'], max: 1, restart: true };

/** A guest orders coffee, which the waiter brings. The network may deliver the order twice. */
const coffee = defineProtocol({
  id: 'coffee',
  title: 'Coffee',
  parameters: {
    network: choice(['unordered', 'fifo', 'set', 'kept']),
    cups: integer({ min: 1, max: 9, default: 1 }),
  },
  roles: ({ cups }) => ({
    guest: role(guest, { inputs: [{ cups }, { cups: cups + 1 }], stimuli: [{ type: 'sitDown' }] }),
    waiter: role(waiter, { input: { brought: 0 }, durable: ['brought'] }),
  }),
  network: ({ network }): Network => networks[network],
  faults: { crash },
  properties: ({ invariant, stepInvariant, reachable, deadlockFree }) => ({
    once: invariant('coffee is brought once', (view) => {
      return view.process('waiter').context.brought < 2;
    }),
    never: invariant('no guest is outside', (view) => !view.process('guest').matches('outside')),
    patient: stepInvariant('the guest stays patient', (before, after) => {
      return (
        !before.process('guest').matches('waiting') || !after.process('guest').matches('angry')
      );
    }),
    canGoDown: reachable('the waiter has brought coffee and is down', (view) => {
      return !view.process('waiter').alive && view.process('waiter').context.brought === 1;
    }),
    goesOn: deadlockFree('something can always happen', { ends: () => false }),
  }),
  mutations: {
    forgets: {
      says: 'the waiter never brings anything',
      violates: 'goesOn',
      charts: { waiter: (chart) => alterChart(chart, { on: { order: undefined } }) },
    },
  },
});

const checked = new Map<string, CheckResult['properties']>();

/** The results of a check. Tests with the same options share one. */
function checkedProperties(options: CheckOptions): CheckResult['properties'] {
  const key = JSON.stringify(options);
  const properties =
    checked.get(key) ?? checkSync(coffee, { ...options, keepGoing: true }).properties;
  checked.set(key, properties);
  return properties;
}

function traces(options: CheckOptions): Record<string, Trace> {
  const properties = checkedProperties(options);
  return Object.fromEntries(
    properties.flatMap(({ name, trace }) => (trace === undefined ? [] : [[name, trace]])),
  );
}

function labelsOf(trace: Trace | undefined) {
  return trace?.steps.map(({ label }) => label);
}

/** The trace file of a property, parsed again. */
async function fileOf(name: string, options: CheckOptions = {}): Promise<TraceFile> {
  const properties = checkedProperties(options);
  const property = properties.find((each) => each.name === name);
  return traceFromJson(
    JSON.stringify(traceToJson(property?.trace as Trace, { spec: 'coffee', property })),
  );
}

describe('A shortest trace', () => {
  it.each([
    { network: 'unordered', steps: ['duplicate', 'deliver', 'deliver'] },
    { network: 'fifo', steps: ['duplicate', 'deliver', 'deliver'] },
    // Here a duplicate is delivered and stays in flight.
    { network: 'set', steps: ['duplicate', 'deliver'] },
    { network: 'kept', steps: ['deliver', 'deliver'] },
  ])('leads to a second coffee in the network $network', ({ network, steps }) => {
    const { once } = traces({ parameters: { network } });
    expect(labelsOf(once)).toEqual([
      'stimulus sitDown at guest',
      ...steps.map((step) => `${step} order(cups=1) guest → waiter`),
    ]);
  });

  it('has the expected length for each kind of property', () => {
    expect(Object.entries(traces({})).map(([name, trace]) => [name, labelsOf(trace)])).toEqual([
      ['once', expect.objectContaining({ length: 4 })],
      ['never', []],
      ['patient', ['stimulus sitDown at guest', 'timeout patience at guest']],
      [
        'canGoDown',
        ['stimulus sitDown at guest', 'deliver order(cups=1) guest → waiter', 'crash waiter'],
      ],
      // A crash of the waiter is still possible, but doesn't prevent a deadlock.
      [
        'goesOn',
        [
          'stimulus sitDown at guest',
          'deliver order(cups=1) guest → waiter',
          'deliver served waiter → guest',
        ],
      ],
    ]);
  });

  it('starts in the initial state that reaches the violation first', () => {
    expect(traces({ parameters: { cups: 3 } }).never).toMatchObject({
      initial: 0,
      start: { processes: [{ id: 'guest', context: { cups: 3 } }, { id: 'waiter' }] },
    });
  });
});

describe('A trace file', () => {
  const names = ['once', 'never', 'patient', 'canGoDown', 'goesOn'];
  const all = Object.keys(networks)
    .flatMap((network) => names.map((name) => ({ network, name })))
    // A message that stays in flight can be delivered forever.
    .filter(({ network, name }) => network !== 'kept' || name !== 'goesOn');

  it.each(all)('replays: $name, $network', async ({ network, name }) => {
    const options = { parameters: { network } };
    const trace = traces(options)[name];
    const again = replayTrace(coffee, await fileOf(name, options));
    expect({ ...again, model: undefined }).toEqual({ ...trace, model: undefined });
  });

  it('replays with the mutation it names', async () => {
    const file = await fileOf('goesOn', { mutation: 'forgets' });
    expect(file.mutation).toBe('forgets');
    // Sit down, lose patience, deliver the order, which is ignored.
    expect(replayTrace(coffee, file).steps).toHaveLength(3);
    expect(problemOf({ ...file, mutation: undefined })).toBe(
      '[FL503] Step 3 ("deliver order(cups=1) guest → waiter") has a different effect than in the trace: waiter context.brought 0 → 1, order guest → waiter gone, served waiter → guest sent, where the trace has order guest → waiter gone.',
    );
  });

  it.each<{
    readonly how: string;
    readonly name: string;
    readonly edit: Edit;
    readonly says: string;
  }>([
    {
      how: 'it is of another protocol',
      name: 'once',
      edit: () => ({ protocol: 'tea' }),
      says: '[FL503] The trace belongs to the protocol "tea", not to "coffee".',
    },
    {
      how: 'its property is gone',
      name: 'once',
      edit: () => ({ property: { name: 'twice', kind: 'invariant', says: 'twice' } }),
      says: '[FL503] The trace is about the property "twice" of kind invariant, which "coffee" does not have.',
    },
    {
      how: 'its property has become another one',
      name: 'once',
      edit: () => ({ property: { name: 'once', kind: 'reachable', says: 'once' } }),
      says: '[FL503] The trace is about the property "once" of kind reachable, which "coffee" does not have any more: it is of kind invariant.',
    },
    {
      how: 'it has a parameter that the protocol has not',
      name: 'once',
      edit: () => ({ parameters: { network: 'unordered', milk: true } }),
      says: '[FL102] There is no parameter "milk".',
    },
    {
      how: 'it has a mutation that the protocol has not',
      name: 'once',
      edit: () => ({ mutation: 'spills' }),
      says: '[FL105] There is no mutation "spills".',
    },
    {
      how: 'its network has no meaning',
      name: 'once',
      edit: () => ({ network: { order: 'fifo', delivery: 'keeps' } }),
      says: '[FL104] The protocol is invalid: it has delivery "keeps" with order "fifo".',
    },
    {
      how: 'its initial state is out of range',
      name: 'once',
      edit: () => ({ initial: 7 }),
      says: '[FL503] The trace begins in initial state 7, but the model has only 2, counted from 0.',
    },
    {
      how: 'its initial state is another one',
      name: 'once',
      edit: () => ({ initial: 1 }),
      says: '[FL503] The trace starts in a different initial state than the protocol.',
    },
    {
      how: 'its parameters were edited',
      name: 'once',
      edit: () => ({ parameters: { network: 'unordered', cups: 2 } }),
      says: '[FL503] The trace starts in a different initial state than the protocol.',
    },
    {
      how: 'its end was cut off',
      name: 'once',
      edit: ({ steps }) => ({ steps: steps.slice(0, -1) }),
      says: '[FL503] The property "once" is not violated after step 3: coffee is brought once.',
    },
    {
      how: 'all its steps were cut off',
      name: 'canGoDown',
      edit: () => ({ steps: [] }),
      says: '[FL503] The property "canGoDown" is not witnessed in the initial state: the waiter has brought coffee and is down.',
    },
    {
      how: 'all its steps were cut off, and it is about a step',
      name: 'patient',
      edit: () => ({ steps: [] }),
      says: '[FL503] The property "patient" is not violated in the initial state: the guest stays patient.',
    },
    {
      how: 'a step was taken out',
      name: 'once',
      edit: ({ steps }) => ({ steps: steps.slice(1) }),
      says: '[FL503] Step 1 ("duplicate order(cups=1) guest → waiter") cannot be taken. The enabled steps are: stimulus sitDown at guest, crash waiter.',
    },
    {
      how: 'the budget for a step was taken out',
      name: 'once',
      edit: () => ({ network: { order: 'unordered' } }),
      says: '[FL503] Step 2 ("duplicate order(cups=1) guest → waiter") cannot be taken. The enabled steps are: timeout patience at guest, deliver order(cups=1) guest → waiter, crash waiter.',
    },
    {
      how: 'an action was edited',
      name: 'once',
      edit: withStep(1, () => ({ action: { kind: 'restart', process: 'waiter' } })),
      says: '[FL503] Step 2 ("duplicate order(cups=1) guest → waiter") cannot be taken. The enabled steps are: timeout patience at guest, deliver order(cups=1) guest → waiter, duplicate order(cups=1) guest → waiter, crash waiter.',
    },
    {
      how: 'a label was edited',
      name: 'once',
      edit: withStep(1, () => ({ label: 'duplicate tea guest → waiter' })),
      says: '[FL503] Step 2 ("duplicate tea guest → waiter") takes an action whose label is "duplicate order(cups=1) guest → waiter".',
    },
    {
      how: 'the changes of a step were taken out',
      name: 'once',
      edit: withStep(1, () => ({ changes: [] })),
      says: '[FL503] Step 2 ("duplicate order(cups=1) guest → waiter") has a different effect than in the trace: order guest → waiter sent, where the trace has no change.',
    },
    {
      how: 'a change was edited',
      name: 'patient',
      edit: withStep(1, ({ changes: [change] }) => ({
        changes: [{ ...change, after: 'content' } as Change],
      })),
      says: '[FL503] Step 2 ("timeout patience at guest") has a different effect than in the trace: guest state "waiting" → "angry", guest timers ["patience"] → [], where the trace has guest state "waiting" → "content".',
    },
    {
      how: 'it goes on where everything has ended',
      name: 'goesOn',
      edit: ({ steps }) => ({ steps: [...steps, steps[0] as TraceFileStep] }),
      says: '[FL503] Step 4 ("stimulus sitDown at guest") cannot be taken. The enabled steps are: crash waiter.',
    },
  ])('is refused when $how', async ({ name, edit, says }) => {
    const file = await fileOf(name);
    expect(problemOf({ ...file, ...edit(file) })).toBe(says);
  });
});

type Edit = (file: TraceFile) => Partial<TraceFile>;

function withStep(at: number, edit: (step: TraceFileStep) => Partial<TraceFileStep>): Edit {
  return ({ steps }) => ({
    steps: steps.map((step, index) => (index === at ? { ...step, ...edit(step) } : step)),
  });
}

/** The error message for replaying a file. */
function problemOf(file: TraceFile): string {
  try {
    replayTrace(coffee, file);
  } catch (error) {
    if (error instanceof FaultlineError) return `[${error.code}] ${error.problem}`;
    throw error;
  }
  return 'nothing';
}

/**
 * Sends fewer messages on path x than on path y, and one of them with its fields in reverse order.
 */
const walker = setup({
  types: {
    context: {} as { readonly rests: number },
    events: {} as { readonly type: 'x' | 'y' | 'go' | 'rest' },
    emitted: {} as Sent<
      { readonly type: 'a' } | { readonly type: 'b'; readonly left: number; readonly right: number }
    >,
  },
  actions: {
    rest: assign({ rests: 0 }),
    a: send('q', { type: 'a' }),
    bToR: send('r', { type: 'b', left: 1, right: 2 }),
    bToQ: send('q', { type: 'b', left: 1, right: 2 }),
    turnedToQ: send('q', { right: 2, left: 1, type: 'b' }),
  },
}).createMachine({
  id: 'walker',
  context: { rests: 0 },
  initial: 'start',
  states: {
    start: { on: { x: 'onX', y: 'onY' } },
    onX: { on: { go: { target: 'end', actions: ['bToR', 'bToQ'] } } },
    onY: {
      on: {
        go: { target: 'end', actions: ['a', 'bToR', 'turnedToQ'] },
        rest: { actions: 'rest' },
      },
    },
    end: {},
  },
});

function twoWays(order: Network['order']): Protocol {
  const silent = setup({}).createMachine({});
  return defineProtocol({
    id: 'two-ways',
    title: 'Two ways',
    network: { order },
    roles: () => ({
      p: role(walker, {
        stimuli: [{ type: 'x' }, { type: 'y' }, { type: 'go' }, { type: 'rest' }],
      }),
      q: role(silent),
      r: role(silent),
    }),
    properties: ({ reachable }) => ({
      canSendAll: reachable('all is in flight', (view) => view.messages.length === 3),
      canLoseA: reachable('b has arrived at q, and nothing else', (view) => {
        return view.inFlight('a').length === 1 && view.messages.length === 2;
      }),
      canTakeY: reachable('the way y is taken', (view) => view.process('p').matches('onY')),
    }),
  });
}

function found(protocol: Protocol, name: string): PropertyResult & { readonly trace: Trace } {
  const { properties } = checkSync(protocol);
  return properties.find((each) => each.name === name) as PropertyResult & {
    readonly trace: Trace;
  };
}

async function readAgain(property: PropertyResult & { readonly trace: Trace }): Promise<TraceFile> {
  const file = traceToJson(property.trace, { spec: 'two-ways', property });
  return traceFromJson(JSON.stringify(file));
}

describe('replayTrace', () => {
  // The search finds b on path x before it finds a and b on path y. A replay takes only y.
  it.each(['unordered', 'fifo', 'set'] as const)(
    'replays messages that the search numbered in a different order: %s',
    async (order) => {
      const property = found(twoWays(order), 'canSendAll');
      const labels = property.trace.steps.map(({ label }) => label);
      expect(labels).toEqual(['stimulus y at p', 'stimulus go at p']);
      const again = replayTrace(twoWays(order), await readAgain(property));
      expect(again.steps).toEqual(property.trace.steps);
    },
  );

  it('replays a message whose fields are in a different order', async () => {
    const property = found(twoWays('unordered'), 'canLoseA');
    const labels = property.trace.steps.map(({ label }) => label);
    expect(labels.at(-1)).toMatch(/^deliver b\(left=1, right=2\) p → [qr]$/);
    const again = replayTrace(twoWays('unordered'), await readAgain(property));
    expect(again.steps.at(-1)?.label).toMatch(/^deliver b\(/);
  });

  it('replays a stutter step', async () => {
    const file = await readAgain(found(twoWays('set'), 'canTakeY'));
    const rest = { kind: 'stimulus', process: 'p', event: { type: 'rest' } } as const;
    const step = { label: 'stimulus rest at p', action: rest, changes: [] };
    const { steps } = replayTrace(twoWays('set'), { ...file, steps: [...file.steps, step] });
    expect(steps.map(({ label }) => label)).toEqual(['stimulus y at p', 'stimulus rest at p']);
  });
});

describe('A trace with messages that differ only in field order', () => {
  type Pair = { readonly type: 'pair'; readonly a: number; readonly b: number };

  const sender = setup({ types: { emitted: {} as Sent<Pair> } }).createMachine({
    id: 'sender',
    entry: [
      send('receiver', { type: 'pair', a: 1, b: 2 }),
      send('receiver', { type: 'pair', b: 2, a: 1 }),
    ],
  });
  const receiver = setup({
    types: { context: {} as { readonly first: string }, events: {} as Received<Pair> },
  }).createMachine({
    id: 'receiver',
    context: { first: '' },
    on: {
      pair: {
        guard: ({ context }) => context.first === '',
        actions: assign({
          first: ({ event }) => Object.keys(event).find((key) => key === 'a' || key === 'b')!,
        }),
      },
    },
  });
  const pairs = defineProtocol({
    id: 'pairs',
    title: 'Pairs',
    roles: () => ({ sender: role(sender), receiver: role(receiver) }),
    properties: ({ reachable }) => ({
      a: reachable('a comes first', (view) => view.process('receiver').context.first === 'a'),
      b: reachable('b comes first', (view) => view.process('receiver').context.first === 'b'),
    }),
  });

  it.each(['a', 'b'])('delivers the same message again: %s first', async (name) => {
    const { properties } = checkSync(pairs);
    const property = properties.find((each) => each.name === name)!;
    expect(property.trace?.steps).toHaveLength(1);
    const file = traceToJson(property.trace!, { spec: 'pairs', property });
    const again = replayTrace(pairs, await traceFromJson(JSON.stringify(file)));
    expect(again.steps[0]?.state.processes[1]?.context).toEqual({ first: name });
  });
});

it('A cycle is replayed if it returns to equal data in another order', async () => {
  const turn = assign({
    members: ({ context }) => new Set([...(context.members as Set<string>)].reverse()),
  });
  const chart = createMachine({
    context: { members: new Set(['a', 'b']) },
    initial: 'one',
    states: {
      one: { after: { 1: { target: 'two', actions: turn } } },
      two: { after: { 1: 'one' } },
      end: {},
    },
  });
  const protocol = defineProtocol({
    id: 'members',
    roles: () => ({ group: role(chart) }),
    properties: ({ eventually }) => ({
      ends: eventually('it ends', (view) => view.process('group').matches('end')),
    }),
  });
  const [property] = checkSync(protocol).properties as [PropertyResult];
  const file = await traceFromJson(
    JSON.stringify(traceToJson(property.trace!, { spec: 'members', property })),
  );
  expect(replayTrace(protocol, file)).toMatchObject({ steps: { length: 2 }, cycle: { start: 0 } });
});
