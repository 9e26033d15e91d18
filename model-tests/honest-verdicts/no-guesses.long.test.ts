import {
  boolean,
  broadcast,
  checkFaultLevels,
  checkSync,
  defineProtocol,
  linearizable,
  monitor,
  observer,
  propertiesFor,
  role,
  send,
  walkSync,
  type Protocol,
} from '#faultline';
import { linearization } from '#faultline/internal';
import { expectConforms, expectHolds, expectNever, expectNoViolation } from 'faultline/testing';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit, fromPromise, type AnyStateMachine } from 'xstate';
import type { View } from '../../src/protocol/view.ts';
import { summaryOf } from '../../src/report/worded.fixture.ts';
import { checkText, levelsText } from '../../src/api/reports.ts';
import { plainPalette } from '../../src/report/text-layout.ts';
import { walkText } from '../../src/api/reports.ts';
import { isExplained, LogFollower } from '../../src/traces/logs/follow-log.ts';
import { modelForLogs } from '../../src/traces/logs/logged-event.ts';

// Inputs that a limit, a default or an early return once turned into a verdict.

const { invariant } = propertiesFor();
const layout = { columns: 200, unicode: false, palette: plainPalette, seconds: 1 };
const chartOf = (config: object): AnyStateMachine => createMachine(config as never);
const isOff = (view: View) => view.process('lamp').matches('off');
const dark = invariant('it is dark', isOff);
const up = invariant('it is up', () => true);

/** A lamp that is switched on once, with these actions, and a process that ignores everything. */
function lamp(actions: readonly unknown[], more: object = {}): Protocol {
  const states = { off: { on: { press: { target: 'on', actions } } }, on: {} };
  const roles = () => ({
    lamp: role(chartOf({ initial: 'off', states }), { stimuli: ['press'] }),
    wall: role(chartOf({})),
  });
  return defineProtocol({ id: 'lamp', roles, ...more });
}

function warnings() {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  return () => warn.mock.calls.join('\n');
}
afterEach(() => vi.restoreAllMocks());

describe('linearizable', () => {
  const zero = { initial: 0, invoke: (state: number) => ({ state, answer: state }) };
  const verdictOn = (reports: readonly object[], key = 'told') => {
    const actions = reports.map((report) => emit({ type: 'told', report }));
    const heard = { [key]: ({ report }: { report: never }) => report };
    return checkSync(lamp(actions, { monitors: { zero: linearizable('it is 0', zero, heard) } }))
      .verdict;
  };
  const call = { client: 'a', call: 'read' };
  const answer = (value: number, client = 'a') => ({ client, answer: value });

  it('accepts a repeated answer, but no second one that differs', () => {
    expect(verdictOn([call, answer(0), answer(0)])).toBe('holds');
    expect(verdictOn([call, answer(0), answer(7)])).toBe('violated');
  });

  it('gives walks the same initial states as a check', () => {
    const entry = emit({ type: 'called' });
    const on = { go: { actions: emit({ type: 'answered' }) } };
    const heard = {
      called: ({ from }: { from: string }) => ({ client: from, call: 'read' }),
      answered: ({ from }: { from: string }) => answer(7, from),
    };
    const protocol = defineProtocol({
      id: 'readers',
      roles: () => ({ reader: role(chartOf({ entry, on }), { count: 3, stimuli: ['go'] }) }),
      monitors: { zero: linearizable('it is 0', zero, heard) },
    });
    for (const seed of [1, 2, 3, 4]) {
      expect(walkSync(protocol, { seed }).properties[0]?.trace?.initial).toBe(0);
    }
  });

  it('hears what a wildcard matches', () => {
    expect(verdictOn([call, answer(7)], '*')).toBe('violated');
  });

  it.each([
    [[answer(7)], /"a" gets the answer 7, but has no open call/],
    [[call, answer(7, 'b')], /Clients that have called: a\./],
    [[call, { client: 'a', result: 7 }], /no "call" and no "answer"/],
    [[{ process: 'a', call: 'read' }], /no "client"/],
  ])("refuses what it can't record: %j", (reports, message) => {
    expect(() => verdictOn(reports)).toThrow(message);
  });

  it('tells apart the states of an object that are Sets', () => {
    const firstOut = {
      initial: new Set<string>(),
      invoke: (state: Set<string>, item: string) =>
        item === 'first'
          ? { state, answer: [...state][0] }
          : { state: new Set([...state, item]), answer: '' },
    };
    const history = {
      a: [{ call: 'a', answer: '', after: {} }],
      b: [{ call: 'b', answer: '', after: {} }],
      c: [{ call: 'first', answer: 'b', after: { a: 1, b: 1 } }],
    };
    expect(linearization(history, firstOut)?.map(({ client }) => client)).toEqual(['b', 'a', 'c']);
  });
});

describe('a monitor', () => {
  const verdictOn = (rules: object) => {
    const monitors = { rule: monitor('it is so', observer({}, rules as never)) };
    return checkSync(lamp([emit({ type: 'lamp.lit' })], { monitors })).verdict;
  };

  it('applies a rule whose key is a wildcard', () => {
    expect(verdictOn({ 'lamp.*': () => false })).toBe('violated');
  });

  it.each([0, null, '', Promise.resolve(false)])('refuses a rule that returns %o', (result) => {
    expect(() => verdictOn({ 'lamp.lit': () => result })).toThrow('The handler of an observer');
  });

  it("is refused if the default parameters don't have it", () => {
    const never = monitor('it is never lit', observer({}, { lit: () => false }));
    const protocol = lamp([emit({ type: 'lit' })], {
      parameters: { watched: boolean() },
      monitors: ({ watched }: { watched: boolean }) => (watched ? { never } : {}),
    });
    expect(() => checkSync(protocol, { parameters: { watched: true } })).toThrow(
      /FL107.*would not be checked/,
    );
  });
});

describe('the fields of a message', () => {
  const monitors = { any: monitor('anything goes', observer({}, { moved: () => ({}) })) };
  const check = (action: unknown) => () => checkSync(lamp([action], { monitors })).verdict;

  it.each([
    ['send', send('wall', { type: 'move', from: 'east' } as never), 'from: "east"'],
    ['emit', emit({ type: 'move', to: 'wall', from: 3 }), 'from: 3'],
    ['an observation', emit({ type: 'moved', from: 'wall' }), 'from: "wall"'],
  ])("aren't replaced by %s", (_, action, field) => {
    expect(check(action)).toThrow(`with ${field}, but "from" is reserved`);
  });

  it.each([
    ['send', send('wall', { type: 'move', to: 'savings' } as never), 'to: "savings"'],
    ['broadcast', broadcast(['wall'], { type: 'move', to: 5 } as never), 'to: 5'],
  ])("aren't replaced by the receiver of %s", (_, action, field) => {
    expect(check(action)).toThrow(`with ${field}, but "to" is reserved`);
  });

  it('may name the receiver', () => {
    expect(check(send('wall', { type: 'move', to: 'wall' } as never))()).toBe('holds');
  });

  it('may name the sender', () => {
    expect(check(send('wall', { type: 'move', from: 'lamp' } as never))()).toBe('holds');
  });
});

describe('a declaration without types', () => {
  it.each(['holds', false])('expects no violation with %j', async (value) => {
    const protocol = lamp([], { properties: { dark }, expectations: { dark: value } });
    expect(protocol.expectationsFor({})).toEqual({});
    await expect(expectNoViolation(protocol, { seed: 1 })).rejects.toThrow('violates dark');
  });

  it.each(['restart', 'cutsBroadcast'])("doesn't switch off %s with another true value", (name) => {
    const protocol = lamp([], { faults: { crash: { max: 1, [name]: 1 } } });
    expect(() => checkSync(protocol)).toThrow(`has 1 as "faults.crash.${name}"`);
  });

  it("doesn't take a premise without a result for false", () => {
    const properties = { dark: invariant('it is dark', isOff, { when: () => undefined as never }) };
    expect(() => checkSync(lamp([], { properties }))).toThrow('gave undefined');
  });
});

describe('an expected violation', () => {
  const expectations = { dark: 'violated' };
  const textsOf = async (properties: object) => {
    const protocol = lamp([], { properties, expectations });
    const result = checkSync(protocol);
    return [
      summaryOf(result, layout),
      checkText(result, layout),
      levelsText(await checkFaultLevels(protocol, { faultsMax: 1 }), layout),
      walkText(walkSync(protocol, { walks: 2 }), layout),
    ];
  };

  it('is the verdict if there is no other rule', async () => {
    for (const text of await textsOf({ dark })) {
      expect(text).toMatch(/^Violated, as expected: dark\./m);
      expect(text).not.toMatch(/Holds|No violation/);
    }
  });

  it('is named in the verdict on the other rules', async () => {
    for (const text of await textsOf({ dark, up })) {
      expect(text).toMatch(
        /^(Holds|No violation found).*, apart from the known weakness dark|^Checked all .*: 1 property holds; dark fails/m,
      );
    }
  });
});

describe('the summary of a counterexample', () => {
  const ledger = Object.fromEntries(
    ['rent', 'wages', 'taxes', 'goods'].map((key) => [key.repeat(8), 0]),
  );
  const site = chartOf({
    context: { ledger, isLate: false },
    on: { miss: { actions: assign({ isLate: true }) } },
  });
  const isFine = ({ context }: View['processes'][number]) => {
    const { ledger: own, isLate } = context as { ledger: object; isLate: boolean };
    return Object.keys(own).length > 0 && !isLate;
  };

  it.each([
    ['read last', (view: View) => view.processes.every(isFine)],
    ['read between others', (view: View) => view.processes.filter(isFine).length === 9],
  ])('keeps the guilty value if it is %s', (_, holds) => {
    const stimuli = ({ index }: { index: number }) => (index === 6 ? ['miss'] : []);
    const roles = () => ({ site: role(site, { count: 9, stimuli }) });
    const result = checkSync(
      defineProtocol({
        id: 'sites',
        roles,
        properties: { fine: invariant('none is late', holds) },
      }),
    );
    const text = summaryOf(result, { ...layout, columns: 80 });
    expect(text).toMatch(/The property read:\s+site7\s+isLate=true/);
  });
});

describe('checks by level', () => {
  const faults = { crash: { max: 2 } };

  it.each([0, 9])(
    'keep what a check adds to the properties, up to %i faults',
    async (faultsMax) => {
      const ignoring = lamp([emit({ type: 'lit', to: 'wall' })], { faults, properties: { up } });
      const unasked = lamp([], { faults, properties: { up: { ...up, asked: () => false } } });
      expect((await checkFaultLevels(ignoring, { faultsMax, ignored: 'error' })).verdict).toBe(
        'violated',
      );
      expect((await checkFaultLevels(unasked, { faultsMax })).verdict).toBe('unknown');
      const assuming = lamp([function track() {}], { faults, properties: { up } });
      expect(levelsText(await checkFaultLevels(assuming, { faultsMax }), layout)).toContain(
        'if these do nothing to the protocol: track',
      );
    },
  );
});

it.each([{ walks: 1.5 }, { depth: NaN }, { faultWeight: -1 }])('Walks refuse %o', (options) => {
  expect(() => walkSync(lamp([], { properties: { up } }), options)).toThrow('FL108');
});

describe('a test', () => {
  const protocol = lamp([], { properties: { up } });

  it('refuses a misspelled option', async () => {
    await expect(expectNoViolation(protocol, { fault: {} } as never)).rejects.toThrow('FL108');
    await expect(expectConforms(protocol, { implemention: () => ({}) } as never)).rejects.toThrow(
      'FL108',
    );
  });

  it('warns of what a check has assumed', () => {
    const text = warnings();
    expectHolds(lamp([function track() {}], { properties: { up } }));
    expect(text()).toContain('It holds, if these do nothing to the protocol: track.');
  });

  it('warns of the actions of a machine that were not run', () => {
    const text = warnings();
    const states = {
      off: { on: { press: { target: 'on', actions: function track() {} } } },
      on: {},
    };
    expectNever(chartOf({ initial: 'off', states }), () => false);
    expect(text()).toContain('It never does, if these do nothing to the protocol: track.');
  });

  let count = 0;
  it.each([
    ['the writes to the outer variable count', () => (count += 1)],
    ['always returned the same', () => Math.random() - Math.random()],
  ])('warns of data that it has kept constant: %s', (warning, value) => {
    const text = warnings();
    const on = { press: { actions: assign({ value }) } };
    expectNever(chartOf({ context: { value: -1 }, on }), () => false);
    expect(text()).toContain(warning);
  });

  it("doesn't count the steps after the answer of an actor as tested", async () => {
    const text = warnings();
    const job = fromPromise(() => new Promise(() => undefined));
    const states = {
      idle: { on: { go: 'busy' } },
      busy: { invoke: { src: job, onDone: 'ready' } },
      ready: { on: { go: 'idle' } },
    };
    const roles = () => ({ it: role(chartOf({ initial: 'idle', states }), { stimuli: ['go'] }) });
    const [tested] = await expectConforms(defineProtocol({ id: 'job', roles }));
    expect(tested).toMatchObject({ steps: 2, complete: false });
    expect(text()).toContain('Not tested: the steps in which an invoked actor answers it');
  });
});

describe('a log', () => {
  it("isn't passed by an asynchronous invariant", () => {
    const properties = { dark: invariant('it is dark', (async () => false) as never) };
    expect(() => new LogFollower(modelForLogs(lamp([], { properties })))).toThrow('FL302');
  });

  /**
   * Why a ring can't be explained that needs this many unlogged timeouts, or more than the chart
   * has.
   */
  function ringAfter(needed: number, most: number) {
    const isBelow =
      (limit: number) =>
      ({ context }: { context: { count: number } }) =>
        context.count < limit;
    const count = assign({ count: ({ context }) => (context as { count: number }).count + 1 });
    const waiting = {
      after: { 1: { guard: isBelow(most), target: 'waiting', reenter: true, actions: count } },
      always: {
        guard: (args: never) => !isBelow(needed)(args),
        target: 'over',
        actions: emit({ type: 'ring' }),
      },
    };
    const chart = chartOf({
      context: { count: 0 },
      initial: 'waiting',
      states: { waiting, over: {} },
    });
    const model = modelForLogs(
      defineProtocol({ id: 'bell', roles: () => ({ bell: role(chart) }) }),
    );
    const follower = new LogFollower(model, { unlogged: ['timer'] });
    follower.take({ kind: 'started', process: 'bell' });
    const taken = follower.take({ kind: 'observed', process: 'bell', event: { type: 'ring' } });
    return isExplained(taken) ? 'explained' : (taken.limit ?? 'impossible');
  }

  it('names the limit that kept an event from being explained', () => {
    expect([ringAfter(5, 99), ringAfter(5, 1), ringAfter(40, 99)]).toEqual([
      'explained',
      'impossible',
      'the log leaves out more steps than were tried',
    ]);
  });
});
