import {
  alterChart,
  defineProtocol,
  integer,
  mutate,
  mutateText,
  mutationEntry,
  plainPalette,
  role,
  type MutateResult,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup, type AnyStateMachine } from 'xstate';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { bad, count, deduplicating, everything, single } from './protocols.ts';

function kindsIn({ mutants }: MutateResult): Readonly<Record<string, string>> {
  return Object.fromEntries(mutants.map(({ name, outcome }) => [name, outcome.kind]));
}

function textOf(result: MutateResult, isVerbose = false): string {
  return mutateText(result, { columns: 200, unicode: false, palette: plainPalette, isVerbose });
}

describe('the mutants of a chart', () => {
  it('cover every guard, action, transition and timer, and are told in its words', async () => {
    const { mutants } = await mutate(single(everything, ['go', 'stop']));
    const both = 'isEven and isBelow(3)';
    expect(mutants.map(({ name, says }) => `${name} ${says}`)).toEqual([
      'it:entry:without-set action set(1) removed (on entering the chart)',
      'it:left.initial:without-action1 action assign count removed (initial transition of left)',
      'it:left.on.stop:without transition on stop in left removed',
      'it:left.onDone:without onDone transition in left removed',
      'it:left.onDone:without-set action set(5) removed (onDone transition in left)',
      'it:left.idle.exit:without-set action set(2) removed (on leaving left.idle)',
      'it:left.idle.exit:without-set-2 action set(3) removed (on leaving left.idle)',
      `it:left.idle.on.go.0:true guard ${both} forced to true (transition on go in left.idle)`,
      `it:left.idle.on.go.0:false guard ${both} forced to false (transition on go in left.idle)`,
      'it:left.idle.on.go.1:without transition on go in left.idle [else] removed',
      'it:left.idle.on.stop:without transition on stop in left.idle removed',
      'it:left.busy.after.10:never timer 10 in left.busy never fires',
      'it:left.busy.invoke.onDone:without onDone transition of job in left.busy removed',
      'it:right.low.always:true guard context.count > 8 forced to true (eventless transition in right.low)',
      'it:right.low.always:false guard context.count > 8 forced to false (eventless transition in right.low)',
      'it:guards.isEven:true guard isEven forced to true (wherever it is used)',
      'it:guards.isEven:false guard isEven forced to false (wherever it is used)',
      'it:guards.isBelow:true guard isBelow forced to true (wherever it is used)',
      'it:guards.isBelow:false guard isBelow forced to false (wherever it is used)',
    ]);
  });

  it('are made by patches that change the items of a list', () => {
    const chart = createMachine({ entry: ['a', 'b', 'c'], on: { go: [{ guard: 'x' }, {}] } });
    const { config } = alterChart(chart, {
      entry: { 1: undefined },
      on: { go: { 1: { guard: 'y' } } },
    });
    expect(config).toEqual({ entry: ['a', 'c'], on: { go: [{ guard: 'x' }, { guard: 'y' }] } });
    expect(() => alterChart(chart, { entry: { 3: undefined } })).toThrow(
      /FL211.*item 3 .* list is 3/,
    );
  });
});

it('reuses the steps of the roles that a mutant leaves as they are', async () => {
  const mutants = ['server:on.ping:without-action2'];
  const { stepsReused } = await mutate(deduplicating, { mutants });
  expect(stepsReused).toBeGreaterThan(0);
});

/** A door that must not open while it is locked. */
const door = createMachine({
  context: { count: 0 },
  initial: 'closed',
  states: {
    closed: { on: { lock: 'locked', knock: {} }, after: { 50: 'dusty' } },
    locked: {
      on: { open: { guard: () => false, target: 'broken', actions: count }, knock: 'knocked' },
    },
    knocked: { entry: assign({ count: 1 }) },
    dusty: {},
    broken: bad,
  },
});

describe('a survivor', () => {
  const protocol = single(door, ['lock', 'open', 'knock']);

  it('has a reason', async () => {
    expect(kindsIn(await mutate(protocol))).toEqual({
      'it:closed.on.lock:without': 'unnoticed',
      'it:closed.on.knock:without': 'unchanged',
      'it:closed.after.50:never': 'unnoticed',
      'it:locked.on.open:true': 'caught',
      'it:locked.on.open:false': 'unexercised',
      'it:locked.on.open:without-action1': 'unexercised',
      'it:locked.on.knock:without': 'unnoticed',
      'it:knocked.entry:without-action1': 'unnoticed',
    });
  });

  it('comes with the shortest run that differs', async () => {
    const result = await mutate(protocol);
    expect(textOf(result)).toContain(`  it: action assign count removed (on entering knocked)
    it:knocked.entry:without-action1
     1 stimulus lock at it
     2 stimulus knock at it
    original: it locked -> knocked; it count: 0 -> 1
      mutant: it locked -> knocked`);
    // The timer is missing from the start, but that shows only when it would fire.
    expect(textOf(result, true)).toMatch(
      /1 timeout 50 at it[^:]*original: it closed -> dusty\s+mutant: can't take this step/,
    );
  });

  it('can differ in the initial state', async () => {
    const chart = createMachine({ context: { count: 0 }, entry: count });
    const protocol = single(alterChart(chart, { initial: 'a', states: { a: {}, bad } }), []);
    expect(textOf(await mutate(protocol))).toContain(
      'Its initial state differs: it count: 1 -> 0.',
    );
  });

  it('can be allowed by the spec', async () => {
    const survivors = [{ because: 'Dust is optional.', mutants: ['it:closed.after.50:never'] }];
    const result = await mutate({ ...protocol, survivors });
    expect(result.mutants.flatMap(({ allowed }) => allowed ?? [])).toEqual(['Dust is optional.']);
    expect(textOf(result)).toContain(
      'The spec allows these to survive: Dust is optional.\n  it: timer 50 in closed never fires\n\n',
    );
    await expect(mutate({ ...protocol, survivors: {} as never })).rejects.toThrow('FL108');
  });
});

/**
 * Counts up to a limit, and is bad from 3 on unless it is careful. Its chart depends on the
 * parameter.
 */
const counting = defineProtocol({
  id: 'counting',
  parameters: { limit: integer({ min: 1, max: 9 }) },
  sizes: { one: { limit: 1 }, two: { limit: 2 }, same: { limit: 2 }, four: { limit: 4 } },
  roles: ({ limit }) => {
    const chart = setup({
      types: { context: {} as { count: number } },
      guards: {
        isLast: ({ context }) => context.count === 2,
        hasRoom: ({ context }) => context.count < limit,
      },
    }).createMachine({
      context: { count: 0 },
      on: {
        up: [
          ...(limit > 2 ? [{ guard: () => false }] : []),
          { guard: 'isLast' },
          { guard: 'hasRoom', actions: assign({ count: ({ context }) => context.count + 1 }) },
        ],
      },
    });
    return { it: role(chart as AnyStateMachine, { stimuli: ['up'] }) };
  },
  properties: ({ invariant }) => ({
    small: invariant('it stays below 3', (view) => view.process('it').context.count < 3),
  }),
});

describe('retries', () => {
  const mutants = ['it:on.up.0:false'];

  it('catch a survivor at a later size, where the same change is at another position', async () => {
    expect(kindsIn(await mutate(counting, { mutants }))).toEqual({ [mutants[0]!]: 'unexercised' });
    const result = await mutate(counting, { mutants, isOutOfTime: () => false });
    expect(result.retries.map(({ size, tried }) => [size, tried])).toEqual([
      ['two', 1],
      ['four', 1],
    ]);
    expect(textOf(result)).toContain('caught at size four by small in 3 steps');
    expect(mutationEntry(result.mutants[0]!)).toBe(`'it-on-up-0-false': {
  says: 'it: guard isLast forced to false (transition on up)',
  violates: 'small',
  steps: 3,
  parameters: { limit: 4 },
  charts: { it: { on: { up: { 1: { guard: () => false } } } } },
},`);
  });

  it('end with the time, and say so', async () => {
    const result = await mutate(counting, { mutants, isOutOfTime: () => true });
    expect([result.ending, result.mutants[0]?.survived]).toEqual(['complete', []]);
    expect(textOf(result)).toContain('Not tried at two, four: the time was up.');
  });
});

describe('a mutant that is neither caught nor a survivor', () => {
  const chartWith = (states: object) =>
    createMachine({ context: { count: 0 }, initial: 'a', states: { ...states, bad } });
  const isLow = ({ context }: { context: { count: number } }) => context.count < 2;
  const climbing = chartWith({ a: { on: { up: { guard: isLow, actions: count } } } });

  it('was cut off by a limit', async () => {
    const result = await mutate(single(climbing, ['up']), { statesMax: 50 });
    expect(kindsIn(result)['it:a.on.up:true']).toBe('cut off');
    expect(textOf(result)).toContain('3 mutants, 0 caught, 2 survive, 1 cut off');
    expect(textOf(result)).toContain('caught nothing: good (undecided for 1 mutant).');
  });

  it('has no witness within the constraint', async () => {
    const chart = chartWith({ a: { on: { up: { actions: count }, go: 'b' } }, b: {} });
    const protocol = defineProtocol({
      id: 'bounded',
      roles: () => ({ it: role(chart as AnyStateMachine, { stimuli: ['up', 'go'] }) }),
      constraint: (view) => view.process('it').context.count < 3,
      properties: ({ reachable }) => ({
        canGo: reachable('it goes', (view) => view.process('it').matches('b')),
      }),
    });
    expect(kindsIn(await mutate(protocol))['it:a.on.go:without']).toBe('cut off');
  });

  it('throws', async () => {
    const chart = chartWith({ a: { always: { guard: isLow, actions: count } } });
    const result = await mutate(single(chart, []), { mutants: ['it:a.always:true'] });
    expect(textOf(result)).toMatch(/1 mutant, 0 caught, 0 survive, 1 throws\n[^]*throws: \[FL2/);
  });

  it('is refused', async () => {
    const chart = chartWith({ a: { after: { 10: 'b' } }, b: {} });
    const protocol = single(chart, []);
    // The chart is accepted once, as the original.
    const picky = Object.create(chart, {
      provide: {
        value: (given: object) =>
          'guards' in given ? alterChart(chart, { on: { go: 'nowhere' } }) : chart.provide(given),
      },
    }) as AnyStateMachine;
    const result = await mutate({ ...protocol, rolesFor: () => ({ it: role(picky) }) });
    expect(textOf(result)).toMatch(/1 refused\n[^]*refused: \[FL211\]/);
  });
});

describe('properties', () => {
  const protocolWith = (expectations: object) =>
    defineProtocol({
      id: 'door',
      roles: () => ({ it: role(door as AnyStateMachine, { stimuli: ['lock', 'open', 'knock'] }) }),
      properties: ({ invariant }) => ({
        clean: invariant('no dust', (view) => !view.process('it').matches('dusty')),
        whole: invariant('not broken', (view) => !view.process('it').matches('broken')),
        good: invariant('not bad', (view) => !view.process('it').hasTag('bad')),
        idle: invariant('few knocks', (view) => view.process('it').context.count < 5),
      }),
      expectations,
    });

  it.each([
    [
      {},
      'Left out because the original protocol already violates them, which is unexpected: clean.',
    ],
    [{ clean: 'violated' }, 'Left out because they are expected to be violated: clean.'],
  ])("catch nothing if the original doesn't satisfy them: %j", async (expectations, sentence) => {
    const text = textOf(await mutate(protocolWith(expectations)));
    expect(text).toContain('8 mutants, 1 caught, 7 survive');
    expect(text).toContain(sentence);
  });

  it('are named as idle only if no mutant violates them, even after its first violation', async () => {
    const result = await mutate(protocolWith({}));
    expect(result.properties.map(({ name, caught }) => [name, caught])).toEqual([
      ['whole', 1],
      ['good', 1],
      ['idle', 0],
    ]);
    expect(textOf(result)).toContain('Properties that caught nothing: idle.');
  });

  it('include those that find a trap', async () => {
    const chart = createMachine({
      initial: 'home',
      states: { home: { on: { go: 'away' } }, away: { on: { go: 'home' } } },
    });
    const protocol = defineProtocol({
      id: 'walker',
      roles: () => ({ it: role(chart, { stimuli: ['go'] }) }),
      properties: ({ alwaysReachable }) => ({
        canReturn: alwaysReachable('it is home', (view) => view.process('it').matches('home')),
      }),
    });
    expect(textOf(await mutate(protocol))).toContain(
      'go in away removed   caught by canReturn in 1 step',
    );
  });

  it('are needed', async () => {
    await expect(mutate(single(door, [], { properties: {} }))).rejects.toThrow('FL410');
    const broken = single(alterChart(door, { initial: 'broken' }), []);
    await expect(mutate(broken)).rejects.toThrow('FL410');
  });
});

describe('a run that ends early', () => {
  const protocol = single(door, ['lock', 'open', 'knock']);

  it('keeps the outcomes so far after an interrupt', async () => {
    const signal = { aborted: false };
    const result = await mutate(protocol, {
      signal,
      onProgress: ({ caught }) => (signal.aborted = caught > 0),
    });
    expect(textOf(result)).toContain('8 mutants, 1 caught, 3 survive, 4 not checked; interrupted');
  });

  it('checks no mutant if the original is cut off', async () => {
    const result = await mutate(twoPhaseCommit, { statesMax: 10 });
    expect(new Set(Object.values(kindsIn(result)))).toEqual(new Set(['unchecked']));
    expect(textOf(result)).toContain('so no mutant was checked');
  });
});
