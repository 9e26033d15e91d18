import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { send } from '../../protocol/send.ts';
import { ModelStepper } from './stepper.ts';
import { begin, tipOf, traceOf } from './run.ts';
import { follow, runOfScript } from './script.ts';
import { endOf, stepsOf, valueRanges } from './step.ts';

const lamp = setup({ types: { events: {} as { type: 'press' } } }).createMachine({
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
});

const lamps = defineProtocol({
  id: 'lamps',
  roles: () => ({ lamp: role(lamp, { count: 2, stimuli: [{ type: 'press' }] }) }),
  faults: { crash: { max: 1 }, partition: { max: 1 } },
  properties: ({ invariant }) => ({
    dark: invariant('at most one lamp is on', (view) => {
      return view.all('lamp').filter((one) => one.matches('on')).length < 2;
    }),
  }),
  aliases: { lit: (view) => view.all('lamp').filter((one) => one.matches('on')).length },
});

describe('Step', () => {
  const labels = [
    'stimulus press at lamp1',
    'partition lamp1 | lamp2',
    'stimulus press at lamp2',
    'crash lamp1',
    'heal',
  ];
  const { session, steps } = follow(begin(new ModelStepper(modelOf(lamps, {}))), { steps: labels });
  const { path } = tipOf(session);

  it('knows what is true after it', () => {
    expect(steps).toBe(5);
    expect(path.map(({ derived }) => derived.lit)).toEqual([0, 1, 1, 2, 1, 1]);
    expect(path.map(({ violated }) => violated.length)).toEqual([0, 0, 0, 1, 0, 0]);
    expect(path.map(({ partition }) => partition !== undefined)).toEqual([
      false,
      false,
      true,
      true,
      true,
      false,
    ]);
    expect([...(path[3]?.causes.keys() ?? [])]).toEqual(['lamp1 state', 'lamp2 state']);
    expect(path[5]?.truths[0]?.map(({ from, to, value }) => [from, to, value?.is])).toEqual([
      [0, 2, true],
      [3, 3, false],
      [4, 5, true],
    ]);
  });

  it('knows the charts of the processes', () => {
    const [first, second] = path[4]?.charts ?? [];
    expect([first?.isUp, [...(first?.lost ?? [])]]).toEqual([false, ['', 'on']]);
    expect([[...(second?.active ?? [])], [...(second?.visited ?? [])]]).toEqual([
      ['', 'on'],
      ['', 'off', 'on'],
    ]);
    expect([...(path[1]?.charts[0]?.taken ?? [])]).toContain('off.on.press');
  });

  it('answers the same when it is made from the plain data of a trace', () => {
    const again = endOf({ ...traceOf(session) }).path;
    const answers = (all: typeof path) =>
      all.map(({ choice, violated, derived, partition }) => [choice, violated, derived, partition]);
    expect(again[5]).not.toBe(path[5]);
    expect(answers(again)).toEqual(answers(path));
    expect(endOf(traceOf(session))).toBe(path[5]);
  });

  it('is a step of the trace', () => {
    const trace = traceOf(session);
    expect(trace.steps.map(({ label }) => label)).toEqual(labels);
    expect(trace.steps.at(-1)?.state).toBe(path[5]?.state);
    expect(traceOf(session)).toBe(trace);
  });
});

describe('valueRanges', () => {
  it('merges consecutive equal values', () => {
    expect(valueRanges([1, 1, 2, 1], (one, other) => one === other)).toEqual([
      { from: 0, to: 1, value: 1 },
      { from: 2, to: 2, value: 2 },
      { from: 3, to: 3, value: 1 },
    ]);
  });
});

describe('The traffic of a step', () => {
  const visitor = setup({
    types: { events: {} as { type: 'press' }, emitted: {} as Sent<{ type: 'ring' }> },
    actions: { ring: send('bell', { type: 'ring' }) },
  }).createMachine({ on: { press: { actions: 'ring' } } });
  const bell = setup({ types: { events: {} as Received<{ type: 'ring' }> } }).createMachine({
    on: { ring: {} },
  });
  const door = defineProtocol({
    id: 'door',
    roles: () => ({ visitor: role(visitor, { stimuli: ['press'] }), bell: role(bell) }),
    network: { order: 'unordered', loss: { max: 1 }, duplication: { max: 1 } },
  });
  const traceOfDoor = (steps: readonly string[]) =>
    traceOf(runOfScript(new ModelStepper(modelOf(door, {})), { steps }));

  it('tells equal messages apart by the step that sent them', () => {
    const trace = traceOfDoor(['stimulus *', 'stimulus *', 'duplicate *', 'drop *', 'deliver *']);
    const [first, , copying, losing, delivering] = stepsOf(trace).map(({ traffic }) => traffic);
    expect(copying?.sent[0]?.copyOf).toBe(first?.sent[0]);
    expect(copying?.inFlight.map(({ sentIn }) => sentIn)).toEqual([1, 3, 2]);
    expect(losing?.lost[0]).toBe(first?.sent[0]);
    expect(delivering?.received).toBe(copying?.sent[0]);
    expect(delivering?.inFlight.map(({ sentIn }) => sentIn)).toEqual([2]);
  });

  it('is found at the end of a trace that is too long for a recursion', () => {
    const { steps, ...once } = traceOfDoor(['stimulus *', 'deliver *']);
    const end = endOf({ ...once, steps: Array.from({ length: 10_000 }, () => steps).flat() });
    expect([end.traffic.received?.sentIn, end.traffic.inFlight]).toEqual([19_999, []]);
  });
});
