import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, setup } from 'xstate';
import { checkSync } from '../check/check.ts';
import { modelOf } from './model.ts';
import { integer } from './parameters.ts';
import { weak } from './fairness.ts';
import { propertiesFor } from './property.ts';
import { defineProtocol, type Protocol } from './protocol.ts';
import { monitor } from './monitor.ts';
import { role } from './role.ts';
import type { View } from './view.ts';

const lamp = setup({ types: { events: {} as { type: 'press' } } }).createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
});

/**
 * A protocol of lamps, with parts of the declaration replaced by values that the types would
 * reject.
 */
function lampsWith(changes: object): Protocol {
  return defineProtocol({
    id: 'lamps',
    title: 'Lamps',
    parameters: { lamps: integer({ min: 1, max: 4, default: 2 }) },
    sizes: { tiny: { lamps: 1 } },
    roles: ({ lamps }) => ({ lamp: role(lamp, { count: lamps, stimuli: [{ type: 'press' }] }) }),
    properties: ({ reachable }) => ({
      allOn: reachable('every lamp is on', (view) =>
        view.all('lamp').every((one) => one.matches('on')),
      ),
    }),
    ...changes,
  });
}

describe('defineProtocol', () => {
  it('fills in defaults', () => {
    const protocol = defineProtocol({ id: 'bare', title: 'Bare', roles: () => ({}) });
    expect(protocol).toMatchObject({
      kind: 'protocol',
      id: 'bare',
      title: 'Bare',
      source: undefined,
      parameters: {},
      sizes: {},
      properties: {},
      mutations: {},
      constraint: undefined,
    });
    expect(protocol.networkFor({})).toEqual({ order: 'unordered' });
    expect(protocol.faultsFor({})).toEqual({});
    expect(protocol.expectationsFor({})).toEqual({});
  });

  it('accepts network, faults and expectations as values or as functions of the parameters', () => {
    const fixed = lampsWith({ network: { order: 'fifo' }, faults: { crash: { max: 1 } } });
    expect(fixed.networkFor({ lamps: 2 })).toEqual({ order: 'fifo' });
    expect(lampsWith({ network: { loss: { max: 1 } } }).networkFor({ lamps: 2 })).toEqual({
      order: 'unordered',
      loss: { max: 1 },
    });
    expect(fixed.faultsFor({ lamps: 2 })).toEqual({ crash: { max: 1 } });
    const varying = lampsWith({
      network: ({ lamps }: { lamps: number }) => ({ order: lamps > 1 ? 'set' : 'fifo' }),
      faults: ({ lamps }: { lamps: number }) => ({ crash: { max: lamps - 1 } }),
      expectations: ({ lamps }: { lamps: number }) => (lamps > 3 ? { allOn: 'violated' } : {}),
    });
    expect(varying.networkFor({ lamps: 2 })).toEqual({ order: 'set' });
    expect(varying.faultsFor({ lamps: 3 })).toEqual({ crash: { max: 2 } });
    expect(varying.expectationsFor({ lamps: 3 })).toEqual({});
    expect(varying.expectationsFor({ lamps: 4 })).toEqual({ allOn: 'violated' });
  });

  it('accepts properties from a separate file', () => {
    const { invariant } = propertiesFor<{ lamp: ReturnType<typeof role<typeof lamp, number>> }>();
    const properties = { some: invariant('something', () => true, { source: 'Edison 1880' }) };
    expect(lampsWith({ properties }).properties).toEqual({
      some: {
        kind: 'invariant',
        says: 'something',
        source: 'Edison 1880',
        holds: expect.any(Function),
      },
    });
  });

  it.each(['', 'Lamps', 'two lamps', 'two_lamps', '-lamps', 'lamps-', '2pc', 'lämps'])(
    'refuses the id %j',
    (id) => {
      expect(() => lampsWith({ id })).toThrow(
        `[FL101] The protocol id ${JSON.stringify(id)} cannot be used in commands and links.\n` +
          '  Fix: use lower-case words joined by "-", such as "two-phase-commit".',
      );
    },
  );

  it.each(['lamps', 'two-lamps', 'raft2', 'paxos-3-rounds'])('accepts the id %j', (id) => {
    expect(lampsWith({ id }).id).toBe(id);
  });

  it.each([
    [
      'parameter',
      { parameters: { 'how many': integer({ min: 1, max: 2, default: 1 }) }, sizes: {} },
      'how many',
    ],
    ['size', { sizes: { '1st': {} } }, '1st'],
    [
      'property',
      { properties: { 'is on': { kind: 'reachable', says: '', holds: () => true } } },
      'is on',
    ],
    ['mutation', { mutations: { 'no/lamp': { says: '', violates: 'allOn' } } }, 'no/lamp'],
  ])("refuses the name of a %s that can't be typed in a command", (kind, changes, name) => {
    expect(() => lampsWith(changes)).toThrow(
      `[FL101] The ${kind} "${name}" cannot be used in commands and links.\n` +
        '  Fix: use a letter, and then letters, digits, "-" and "_".',
    );
  });

  const press = { type: 'press' };
  const lamps = (options: object) => () => ({ lamp: role(lamp, options) });
  const watch = createMachine({ tags: 'violation' });

  it.each<[object, string, object]>([
    [
      { roles: { lamp: role(lamp) } },
      '"roles" is a record, which is not valid here.\n  Fix: write roles: () => ({ … }).',
      { roles: () => ({ lamp: role(lamp) }) },
    ],
    [
      { roles: () => ({ lamp }) },
      'The role "lamp" is a record, which is not valid here.\n  Fix: write lamp: role(chart).',
      { roles: () => ({ lamp: role(lamp) }) },
    ],
    [
      { roles: lamps({ stimuli: press }) },
      'The list of stimuli of "lamp" is a record, which is not valid here.\n  Fix: write a list of events, stimuli: [\'start\'].',
      { roles: lamps({ stimuli: [press] }) },
    ],
    [
      { roles: lamps({ stimuli: [3] }) },
      'The list of stimuli of "lamp" is a list of numbers, which is not valid here.',
      { roles: lamps({ stimuli: [press] }) },
    ],
    [
      {
        properties: ({ invariant }: { invariant: (...given: unknown[]) => unknown }) =>
          void invariant,
      },
      'What "properties" returns is missing.',
      { properties: () => ({}) },
    ],
    [
      { properties: { lit: () => true } },
      'The property "lit" is a function, which is not valid here.\n  Fix: write lit: invariant(\'…\', (view) => …).',
      { properties: { lit: { kind: 'invariant', says: '', holds: () => true } } },
    ],
    [
      { properties: { lit: { kind: 'invariant', says: () => true } } },
      'The sentence of the property "lit" is a function, which is not valid here.\n  Fix: write it first: invariant(',
      { properties: { lit: { kind: 'invariant', says: '', holds: () => true } } },
    ],
    [
      { parameters: { lamps: 3 }, sizes: {} },
      'The parameter "lamps" is 3, which is not valid here.\n  Fix: write lamps: integer({ min: 1, max: 5, default: 2 }).',
      { parameters: { lamps: integer({ min: 1, max: 5, default: 2 }) }, sizes: {} },
    ],
    [
      { network: { loss: 1 } },
      'network.loss is 1, which is not valid here.\n  Fix: write loss: { max: 1 }.',
      { network: { loss: { max: 1 } } },
    ],
    [
      { faults: { crash: true } },
      'faults.crash is true, which is not valid here.\n  Fix: write crash: { max: 1 }.',
      { faults: { crash: { max: 1 } } },
    ],
    [
      { faults: { crash: { max: 1, roles: 'lamp' } } },
      'The role in faults.crash is "lamp", which is not valid here.\n  Fix: write a list, ["lamp"].',
      { faults: { crash: { max: 1, roles: ['lamp'] } } },
    ],
    [
      { monitors: { dark: watch } },
      'The monitor "dark" is a chart, which must be wrapped in monitor().\n  Fix: write monitor(\'…\', chart).',
      { monitors: { dark: monitor('never dark', watch) } },
    ],
  ])('refuses %j, and the fix works', (wrong, says, right) => {
    expect(() => modelOf(lampsWith(wrong))).toThrow(`[FL108] ${says}`);
    expect(modelOf(lampsWith(right)).processes.length).toBeGreaterThan(0);
  });

  it('refuses a fault that could never occur because its maximum is missing', () => {
    expect(() => modelOf(lampsWith({ faults: { crash: { roles: ['lamp'] } } }))).toThrow(
      '[FL104] The protocol is invalid: it has no "faults.crash.max".\n  Fix: set "faults.crash.max" to a whole number from 0 to 255, or "unbounded".',
    );
  });

  it('refuses a size that sets an unknown parameter', () => {
    expect(() => lampsWith({ sizes: { tiny: { lamp: 1 } } })).toThrow(
      '[FL103] The size "tiny" names the parameter "lamp", which the protocol does not have.\n' +
        '  Fix: did you mean "lamps"? Use lamps.',
    );
  });

  it('refuses promises and trade-offs that name an unknown property', () => {
    expect(() => lampsWith({ promises: [{ properties: ['bright'] }] })).toThrow(
      '[FL105] An entry of "promises" names the property "bright"',
    );
    expect(() => lampsWith({ tradeOffs: ['bright'] })).toThrow('[FL105] "tradeOffs" names');
    expect(() => lampsWith({ promises: ['bright'] })).toThrow('[FL108]');
  });

  it('keeps the description of a size, and refuses one of an unknown size', () => {
    const sizes = { one: { lamps: 1 } };
    const described = lampsWith({ sizes, sizeDescriptions: { one: 'a single lamp' } });
    expect([described.sizes, described.sizeDescriptions]).toEqual([
      sizes,
      { one: 'a single lamp' },
    ]);
    expect(() => lampsWith({ sizes, sizeDescriptions: { on: '' } })).toThrow(
      '[FL103] "sizeDescriptions" names the size "on", which the protocol does not have.',
    );
  });

  it('refuses a size or a mutation that sets a parameter out of range', () => {
    expect(() => lampsWith({ sizes: { huge: { lamps: 5 } } })).toThrow(
      '[FL102] The parameter "lamps" of size "huge" is 5, which is not a whole number from 1 to 4.',
    );
    const mutations = { dark: { says: '', violates: 'allOn', parameters: { lamps: 0 } } };
    expect(() => lampsWith({ mutations })).toThrow(
      '[FL102] The parameter "lamps" of mutation "dark" is 0, which is not a whole number from 1 to 4.',
    );
  });

  it('refuses an expectation for an unknown property', () => {
    expect(() => lampsWith({ expectations: { allOff: 'violated' } })).toThrow(
      '[FL105] The record of expectations names the property "allOff", which the protocol does not have.\n' +
        '  Fix: did you mean "allOn"? Use allOn.',
    );
  });

  it('refuses a mutation with an unknown property or parameter', () => {
    const mutated = (mutation: object) => () =>
      lampsWith({ mutations: { broken: { says: '', ...mutation } } });
    expect(mutated({ violates: 'allOff' })).toThrow(
      '[FL105] The mutation "broken" names the property "allOff", which the protocol does not have.\n' +
        '  Fix: did you mean "allOn"? Use allOn.',
    );
    expect(mutated({ violates: 'allOn', parameters: { lamp: 1 } })).toThrow(
      '[FL105] The mutation "broken" names the parameter "lamp", which the protocol does not have.\n' +
        '  Fix: did you mean "lamps"? Use lamps.',
    );
  });
});

describe('the property functions', () => {
  const { invariant, stepInvariant, reachable, deadlockFree } =
    propertiesFor<Record<string, never>>();
  const holds = () => true;

  it('keep the description, the predicate and the source', () => {
    const source = 'Lamport 1978';
    expect(invariant('a', holds, { source })).toEqual({
      kind: 'invariant',
      says: 'a',
      holds,
      source,
    });
    expect(stepInvariant('b', holds)).toEqual({ kind: 'stepInvariant', says: 'b', holds });
    expect(reachable('c', holds)).toEqual({ kind: 'reachable', says: 'c', holds });
    expect(deadlockFree('d', { ends: holds, source })).toEqual({
      kind: 'deadlockFree',
      says: 'd',
      ends: holds,
      source,
    });
  });

  it('treat a state as final when every running process is in a final state', () => {
    const { ends } = deadlockFree('no process is stuck');
    const state = (...processes: readonly { alive: boolean; done: boolean }[]) =>
      ({ processes }) as unknown as View;
    const up = { alive: true, done: false };
    const done = { alive: true, done: true };
    const down = { alive: false, done: false };
    expect(ends(state(done, done))).toBe(true);
    expect(ends(state(done, down))).toBe(true);
    expect(ends(state(done, up))).toBe(false);
    expect(ends(state())).toBe(true);
  });
});

/** Turns a light on and off, and emits an observation each time. */
const light = createMachine({
  id: 'light',
  initial: 'off',
  states: {
    off: { on: { press: { target: 'on', actions: emit({ type: 'lit', watts: 5 }) } } },
    on: { on: { press: { target: 'off', actions: emit({ type: 'dark' }) } } },
  },
});

/** Counts the lights that are on. Two at once are too many, and none should stay on forever. */
const watching = createMachine({
  id: 'watching',
  context: { last: 'stranger' },
  initial: 'dark',
  states: {
    dark: { on: { lit: 'lit' } },
    lit: { tags: 'hot', on: { lit: 'bright', dark: 'dark' } },
    bright: { tags: 'violation' },
  },
});

function lights(count: number, chart = watching) {
  return defineProtocol({
    id: 'lights',
    title: 'Lights',
    roles: () => ({ light: role(light, { count, stimuli: [{ type: 'press' }] }) }),
    monitors: { glare: monitor('one light at a time', chart, { fairness: [weak('stimulus')] }) },
    properties: ({ reachable }) => ({
      seen: reachable(
        'a light is seen',
        (view) => chart !== watching || view.monitor('glare').matches('lit'),
      ),
    }),
  });
}

describe('A monitor', () => {
  it('applies only to the parameters that it selects', () => {
    const noted = monitor('one light at a time', watching, { asked: ({ lights: n }) => n === 2 });
    const protocol = defineProtocol({
      id: 'lights',
      title: 'Lights',
      monitors: { glare: noted },
      parameters: { lights: integer({ min: 1, max: 2, default: 1 }) },
      roles: ({ lights: count }) => ({ light: role(light, { count }) }),
    });
    const askedOf = (count: number) =>
      checkSync(protocol, { parameters: { lights: count } }).properties.map(({ name }) => name);
    expect([askedOf(1), askedOf(2)]).toEqual([[], ['glare', 'glare-hot']]);
  });

  it('finds a safety violation, with a shortest trace', () => {
    const { properties } = checkSync(lights(2), { keepGoing: true });
    expect(
      properties.map(({ name, verdict, trace }) => [name, verdict, trace?.steps.length]),
    ).toEqual([
      ['seen', 'holds', 1],
      ['glare', 'violated', 2],
      // The monitor observes nothing after the glare, so it doesn't stay hot forever.
      ['glare-hot', 'holds', undefined],
    ]);
    expect(properties[1]?.trace?.steps[1]?.changes).toContainEqual({
      kind: 'monitor',
      monitor: 'glare',
      before: 'lit',
      after: 'bright',
    });
  });

  it('finds a hot state that lasts forever', () => {
    const fair = checkSync(lights(1));
    expect(fair.verdict).toBe('holds');
    const unfair = defineProtocol({
      id: 'lights',
      title: 'Lights',
      roles: () => ({ light: role(light, { stimuli: [{ type: 'press' }] }) }),
      monitors: { glare: monitor('one light at a time', watching, { fairness: [] }) },
    });
    const [, hot] = checkSync(unfair).properties;
    expect([hot?.name, hot?.verdict]).toEqual(['glare-hot', 'violated']);
    expect(hot?.trace?.cycle?.start).toBe(1);
  });

  it("receives the observing process and the observation's data", () => {
    const chart = createMachine({
      id: 'listening',
      initial: 'quiet',
      states: {
        quiet: {
          on: {
            lit: {
              guard: ({ event }) =>
                (event as unknown as { from: string }).from === 'light2' &&
                (event as unknown as { watts: number }).watts === 5,
              target: 'heard',
            },
          },
        },
        heard: { tags: 'violation' },
      },
    });
    const [, heard] = checkSync(lights(2, chart as never), { keepGoing: true }).properties;
    expect(heard?.trace?.steps.map(({ label }) => label)).toEqual(['stimulus press at light2']);
  });

  it('distinguishes a null context key from a missing one', () => {
    const remembering = createMachine({
      id: 'remembering',
      context: {},
      initial: 'watching',
      states: {
        watching: { on: { lit: { actions: assign({ last: null }) } } },
        never: { tags: 'violation' },
      },
    });
    const protocol = defineProtocol({
      id: 'lights',
      title: 'Lights',
      roles: () => ({ light: role(light, { stimuli: [{ type: 'press' }] }) }),
      monitors: { memory: monitor('it remembers', remembering) },
      properties: ({ reachable }) => ({
        isNull: reachable('null', (view) => view.monitor('memory').context.last === null),
      }),
    });
    expect(checkSync(protocol).properties[0]?.trace?.steps).toHaveLength(1);
  });

  it('receives observations from the first step', () => {
    const bright = createMachine({ id: 'bright', entry: emit({ type: 'lit' }) });
    const protocol = defineProtocol({
      id: 'bright',
      title: 'Bright',
      roles: () => ({ light: role(bright, { count: 2 }) }),
      monitors: { glare: monitor('one light at a time', watching) },
    });
    expect(checkSync(protocol).properties[0]).toMatchObject({ verdict: 'violated' });
  });

  it("doesn't replace a property of the same name", () => {
    const declare = (name: string) => () =>
      defineProtocol({
        id: 'lights',
        title: 'Lights',
        roles: () => ({ light: role(light) }),
        monitors: { glare: monitor('one light at a time', watching) },
        properties: ({ invariant }) => ({ [name]: invariant('it is dark', () => true) }),
      });
    const refused = expect.objectContaining({ code: 'FL101' });
    expect(declare('glare')).toThrow(refused);
    expect(declare('glare-hot')).toThrow(refused);
    expect(declare('darkness')).not.toThrow();
  });

  it('needs a way to fail', () => {
    expect(() => lights(1, light as never)).toThrow(
      expect.objectContaining({
        code: 'FL107',
        problem:
          'The monitor "glare" has no state with the tag "violation" or "hot", so it is never violated.',
      }),
    );
  });

  it.each([
    [
      'starts a timer',
      createMachine({ id: 'w', tags: 'hot', after: { 10: {} } }),
      'The monitor "glare" starts a timer, but monitors may not use timers.',
    ],
    [
      'emits something',
      createMachine({ id: 'w', tags: 'hot', on: { lit: { actions: emit({ type: 'oh' }) } } }),
      'The monitor "glare" emits "oh", but monitors may not emit events.',
    ],
  ])('is refused when it %s', (_, chart, problem) => {
    expect(() => checkSync(lights(1, chart as never))).toThrow(
      expect.objectContaining({ code: 'FL107', problem }),
    );
  });
});
