import { defineProtocol, role, type CheckJson } from 'faultline';
import { expectHolds } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { scratchProject } from '../../interfaces/cli/support/scratch-project.ts';
import * as designs from './designs.ts';

async function check(source: string, ...options: readonly string[]) {
  const project = scratchProject({ 'design.js': source });
  const { code, stdout, stderr } = await project.run('check', 'design.js', ...options);
  return { code, stdout, text: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

async function checkJson(source: string, ...options: readonly string[]) {
  const { code, stdout } = await check(source, '--json', '--search', 'auto', ...options);
  return { code, ...(JSON.parse(stdout) as CheckJson) };
}

describe('A bound that Faultline has chosen', () => {
  it.each([
    ['a budget', designs.growingLog, /^--option:budget writer\.write=\d+$/],
    ['a budget without properties', designs.logWithoutProperties, /^--budget writer\.write=\d+$/],
    ['a bound on events', designs.manySources, /^--events-max \d+$/],
    ['a bound on steps', designs.endlessRally, /^--depth-max \d+$/],
    ['a number of copies', designs.resending, /^--copies-max 64$/],
    ['a horizon', designs.dividedDuration, /^--horizon \d+$/],
    ['a shorter tick', designs.door('age > 1000 && age < 2000'), /^--tick 500 --\S+ \d+$/],
  ])('passes only once the user accepts it: %s', async (_, design, options) => {
    const offered = await checkJson(design());
    expect([offered.code, offered.verdict]).toEqual([3, 'unknown']);
    expect(offered.acceptWith?.join(' ')).toMatch(options);
    const scopes = offered.properties.map(({ scope }) => scope);
    for (const accepted of [
      await checkJson(design(), ...offered.acceptWith!),
      await checkJson(design(offered.acceptLine)),
    ]) {
      expect([accepted.code, accepted.verdict, accepted.acceptWith]).toEqual([
        0,
        'holds in bounds',
        undefined,
      ]);
      for (const [index, { grid, ...limits } = {}] of scopes.entries()) {
        const { grid: own, ...ownLimits } = accepted.properties[index]!.scope!;
        expect([ownLimits, own?.tickMs, own?.untilMs]).toEqual([
          limits,
          grid?.tickMs,
          grid?.untilMs,
        ]);
        expect(own?.sampledAfterMs ?? Infinity).toBeGreaterThanOrEqual(grid?.sampledAfterMs ?? 0);
      }
    }
  });

  it('passes only once the user accepts it: sampled waits', async () => {
    const { code, stdout } = await check(designs.agingCaches());
    expect(code).toBe(3);
    expect(stdout).toMatch(/\n {2}sampledAfterMs: 0,\nOr pass:\n {2}--sampled-after-ms 0\n$/);
    for (const accepted of [
      await check(designs.agingCaches(), '--sampled-after-ms', '0'),
      await check(designs.agingCaches('sampledAfterMs: 0,')),
    ])
      expect([accepted.code, accepted.text]).toEqual([0, expect.stringContaining('only sampled')]);
  });

  it.each([
    ['a goal', designs.logWithGoal],
    ['nothing', designs.leapDay],
  ])('gives no pass to a protocol that asks for %s', async (_, design) => {
    const { code, acceptWith } = await checkJson(design());
    expect(code).toBe(3);
    expect((await check(design(), ...acceptWith!)).code).toBe(0);
  });

  it('is not needed if all goals are reached, and only waits are sampled', async () => {
    const { code, text } = await check(designs.cacheWithGoal());
    expect([code, text]).toEqual([0, expect.stringContaining('every goal is reached')]);
  });

  it('is explained in a few lines, with what only longer runs reach', async () => {
    const { code, stdout, text } = await check(designs.lockout());
    expect(code).toBe(3);
    expect(text).toMatch(/Only runs beyond the bound took these transitions: open\.always of user/);
    expect(text).toMatch(
      /found no violation with up to \d × attempt for each user, or in random runs beyond\./,
    );
    expect(text).toContain('`log` of user keeps growing');
    expect(stdout).toMatch(
      /\n {2}budgets: \{ user: \{ attempt: (\d) \} \},\nOr pass:\n {2}--budget user\.attempt=\1\n$/,
    );
  });

  it('earns no tick for a number of faults', async () => {
    const { code, text } = await check(designs.growingLog(), '--faults-up-to', '1');
    expect([code, text]).toEqual([3, expect.stringMatching(/… 0 faults: .* not fully explored/)]);
  });

  it('fails a test, with the line to paste', () => {
    const chart = createMachine({
      context: { keys: [] as string[] },
      on: { type: { actions: assign({ keys: ({ context }) => [...context.keys, 'x'] }) } },
    });
    const declaration = {
      id: 'typing',
      roles: () => ({ user: role(chart, { stimuli: ['type'] }) }),
    };
    expect(() => expectHolds(defineProtocol(declaration))).toThrow(
      /\n {2}budgets: \{ user: \{ type: \d+ \} \},\n/,
    );
    const bounded = defineProtocol({ ...declaration, budgets: { user: { type: 3 } } });
    expect(expectHolds(bounded)).toMatchObject({
      verdict: 'holds in bounds',
      distinctStates: 4,
      untried: expect.arrayContaining(['crashes']),
    });
  });
});

describe('A declared bound', () => {
  it.each([
    ['a timer', designs.busyServer, 'client.retry=3'],
    ['a timer that may fire only once', designs.busyServer, 'client.retry=1'],
    ['a stimulus of a timed model', designs.debouncedEditor, 'editor.key=2'],
  ])('hides no livelock through %s', async (_, design, budget) => {
    for (const search of [[], ['--search', 'plain'], ['--symbolic']]) {
      const { code, text } = await check(design(), '--budget', budget, ...search);
      expect([code, text]).toEqual([1, expect.stringContaining('repeat forever')]);
    }
  });

  it.each([
    ['a budget', designs.busyServerWithClock, '--budget client.retry=3'],
    ['a horizon', designs.busyServerWithClock, '--horizon 20'],
    ['a horizon, with diagrams', designs.busyServerWithClock, '--horizon 20 --symbolic'],
    ['a horizon, in a cycle of leases', designs.renewedLease, '--horizon 12'],
  ])('hides no livelock of a chart that reads the clock: %s', async (_, design, options) => {
    const { code, text } = await check(design(), ...options.split(' '));
    expect([code, text]).toEqual([1, expect.stringContaining('repeat forever')]);
  });

  it('is searched to its end, however high it is', async () => {
    const design = designs.wrappingNumber('budgets: { sender: { publish: 30_001 } },');
    expect((await check(design)).code).toBe(1);
  });

  it('is reported, and is no part of the scope, if it limits no step', async () => {
    const result = await checkJson(
      designs.flushingLog('budgets: { writer: { write: 2, fulsh: 1 } },'),
    );
    expect(result.properties[0]!.scope).toEqual({ budgets: { writer: { write: 2 } } });
    expect(result.doubts).toEqual([
      { kind: 'unexplored', text: 'Unused budgets, which limit no step: writer.fulsh.' },
    ]);
  });

  it('on events needs no samples of time', async () => {
    const { code, properties } = await checkJson(designs.dividedDuration('eventsMax: 5,'));
    expect([code, properties[0]!.scope]).toEqual([0, { grid: { tickMs: 1000 }, events: 5 }]);
  });

  it.each([
    ['age >= 45_000 && age < 47_000', 3],
    ['age === 20_500', 3],
    ['age >= 45_000', 0],
    ['age < 3000', 1],
  ])('on time causes no deadlock of its own: %s', async (window, expected) => {
    for (const search of [[], ['--symbolic']])
      expect((await check(designs.blockedWorker(window)(), ...search)).code).toBe(expected);
  });

  it('says which faults were not tried', async () => {
    const { text } = await check(
      designs.growingLog('budgets: { writer: { write: 2 } },'),
      '--crashes',
      '1',
    );
    expect(text).toContain('Not tried: dropped messages, duplicated messages,');
    expect(text).not.toMatch(/Not tried:[^.]* crashes/);
  });
});

it.each(['age === 1501', 'age > 1000 && age < 1002', 'age >= 1999 && age < 2000'])(
  'A window between two ticks is no trap: %s',
  async (window) => {
    expect([0, 3]).toContain((await check(designs.door(window)())).code);
  },
);
