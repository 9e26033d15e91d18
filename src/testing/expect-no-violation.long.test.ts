import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { defineProtocol, replayTrace, role, traceFromJson, type SpecError } from '../index.ts';
import { modelOf } from '#faultline';
import { shellWord } from '../report/text-layout.ts';
import { needed } from './check-property.ts';
import { ChosenRuns } from '../searches/walks/chosen-runs.ts';
import { expectNoViolation, ViolationError, type RunsOptions } from './index.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-'));

/** An elevator that goes up and down, and has a cable that may break. */
const lift = setup({
  types: {
    context: {} as { floor: number },
    events: {} as { type: 'up' } | { type: 'down' } | { type: 'ring' },
  },
  guards: { isAbove: ({ context }) => context.floor > 0 },
  actions: {
    rise: assign({ floor: ({ context }) => context.floor + 1 }),
    sink: assign({ floor: ({ context }) => context.floor - 1 }),
  },
}).createMachine({
  id: 'lift',
  context: { floor: 0 },
  on: {
    up: { actions: 'rise' },
    down: { guard: 'isAbove', actions: 'sink' },
    ring: {},
  },
});

function lifts(highest: number) {
  return defineProtocol({
    id: 'lifts',
    title: 'Two lifts',
    roles: () => ({
      lift: role(lift, {
        count: 2,
        stimuli: [{ type: 'up' }, { type: 'down' }, { type: 'ring' }],
      }),
    }),
    faults: { crash: { max: 1, restart: false } },
    properties: ({ invariant, reachable }) => ({
      low: invariant(`no lift is above floor ${highest}`, (view) =>
        view.all('lift').every(({ context }) => context.floor <= highest),
      ),
      runs: invariant('no lift is down', (view) => view.all('lift').every(({ alive }) => alive)),
      high: reachable('a lift is on the third floor', (view) =>
        view.all('lift').some(({ context }) => context.floor === 3),
      ),
    }),
    expectations: { runs: 'violated' },
  });
}

async function violationOf(highest: number, options: RunsOptions): Promise<ViolationError> {
  try {
    await expectNoViolation(lifts(highest), { save: folder, ...options });
  } catch (error) {
    if (error instanceof ViolationError) return error;
    throw error;
  }
  throw new Error('Nothing was violated.');
}

describe('expect no violation', () => {
  afterAll(() => rmSync(folder, { recursive: true }));

  describe('expectNoViolation', () => {
    it('passes if there are only expected violations', async () => {
      await expect(expectNoViolation(lifts(Infinity), { seed: 1 })).resolves.toBeUndefined();
    });

    it('shrinks a run to the necessary steps', async () => {
      const { property, trace } = await violationOf(4, { seed: 1 });
      expect(property).toBe('low');
      expect(trace.steps).toHaveLength(5);
      expect(new Set(trace.steps.map(({ label }) => label)).size).toBe(1);
    });

    it('says how to reproduce the run', async () => {
      const { message, file } = await violationOf(1, { seed: 1 });
      expect(message).toMatch(
        /^"lifts" violates low in 2 steps; fast-check found it in run \d+\.\n/,
      );
      expect(message).toContain('✗ violated after step 2: no lift is above floor 1 (low)');
      expect(message).toContain(`npx faultline replay ${shellWord(file)}\n`);
      const trace = replayTrace(lifts(1), await traceFromJson(readFileSync(file, 'utf8')));
      expect(trace.steps).toHaveLength(2);
      // The command finds the protocol from the folder in which the test ran.
      expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({
        spec: 'src/testing/expect-no-violation.long.test.ts#lifts',
      });
    });

    it("names the trace file if it can't be written", async () => {
      const file = join(folder, 'notes');
      writeFileSync(file, 'A file.');
      await expect(expectNoViolation(lifts(1), { save: file })).rejects.toThrow(
        `[FL604] "${join(file, 'lifts.low.json')}" cannot be written: EEXIST`,
      );
    });

    it('repeats the run from the reported seed and path', async () => {
      const first = await violationOf(4, { seed: 7 });
      const [, path = ''] = /seed: 7, path: '([\d:]+)'/.exec(first.message) ?? [];
      const again = await violationOf(4, { seed: 7, path });
      expect(again.trace.steps).toEqual(first.trace.steps);
      expect(again.message).toContain('in run 1.');
    });

    it('respects the step limit, and injects no faults of weight zero', async () => {
      await expectNoViolation(lifts(4), { seed: 1, stepsMax: 4, runs: 500 });
      const crashing = { ...lifts(Infinity), expectationsFor: () => ({}) };
      await expectNoViolation(crashing, { seed: 1, faultWeight: 0 });
      await expect(expectNoViolation(crashing, { seed: 1, save: folder })).rejects.toThrow(
        '"lifts" violates runs in 1 step;',
      );
    });

    it('shows the trace to an error in a chart', async () => {
      const broken = lift.provide({
        actions: {
          sink: assign(() => {
            throw new Error('It jams.');
          }),
        },
      });
      const protocol = {
        ...lifts(9),
        rolesFor: () => ({ lift: role(broken, { stimuli: [{ type: 'up' }, { type: 'down' }] }) }),
      };
      try {
        await expectNoViolation(protocol, { seed: 1 });
        expect.unreachable();
      } catch (error) {
        expect((error as SpecError).code).toBe('FL203');
        expect((error as SpecError).trace.steps.map(({ label }) => label)).toEqual([
          expect.stringContaining('stimulus up at lift'),
        ]);
      }
    });
  });
});

/** A process that answers yes or no, once. */
const voter = setup({
  types: {
    context: {} as { said: string },
    events: {} as { type: 'yes' } | { type: 'no' },
  },
  actions: { note: assign({ said: (_, said: string) => said }) },
}).createMachine({
  id: 'voter',
  context: { said: '' },
  initial: 'undecided',
  states: {
    undecided: {
      on: {
        yes: { target: 'decided', actions: { type: 'note', params: 'yes' } },
        no: { target: 'decided', actions: { type: 'note', params: 'no' } },
      },
    },
    decided: {},
  },
});

const voters = 8;

const protocol = defineProtocol({
  id: 'vote',
  title: 'A vote',
  roles: () => ({
    voter: role(voter, { count: voters, stimuli: [{ type: 'yes' }, { type: 'no' }] }),
  }),
  properties: ({ invariant }) => ({
    splits: invariant('no vote is unanimous', (view) => {
      const said = new Set(view.all('voter').map(({ context }) => context.said));
      return said.size > 1 || said.has('');
    }),
  }),
});

const runs = new ChosenRuns(modelOf(protocol), { stepsMax: 100, faultWeight: 1 });

describe('ChosenRuns', () => {
  it('does nothing without choices, and stops when no step is left', () => {
    expect(runs.follow([])).toBeUndefined();
    expect(runs.follow([{ order: 2, times: 1000 }])).toBeUndefined();
  });

  it('keeps actions of one kind together in an odd order', () => {
    for (const order of [1, 3, 5, 2 ** 31 - 1]) {
      expect(runs.follow([{ order, times: voters }])?.property).toBe('splits');
      expect(runs.follow([{ order, times: voters - 1 }])).toBeUndefined();
    }
  });

  it('repeats the same run for the same choices, whatever ran before', () => {
    const choices = [4, 8, 1, 6, 12].map((order) => ({ order, times: 2 }));
    const fresh = new ChosenRuns(modelOf(protocol), { stepsMax: 100, faultWeight: 1 });
    const pathOf = (some: ChosenRuns) => {
      const found = some.follow([...choices, { order: 1, times: 9 }]);
      return found && some.traceTo(found).steps.map(({ label }) => label);
    };
    expect(pathOf(fresh)).toEqual(pathOf(runs));
  });

  it('repeats one kind of step for every process', () => {
    const found = runs.follow([{ order: 9, times: voters }]);
    const labels = found && runs.traceTo(found).steps.map(({ label }) => label.slice(0, 12));
    expect(new Set(labels).size).toBe(1);
    expect(labels).toHaveLength(voters);
  });
});

describe('needed', () => {
  it.each(['ERR_MODULE_NOT_FOUND', 'MODULE_NOT_FOUND'])(
    'says how to install a missing package: %s',
    async (code) => {
      const missing = Object.assign(new Error('not found'), { code });
      await expect(needed('@lamp/test@1.0.0', () => Promise.reject(missing))).rejects.toThrow(
        '"@lamp/test" is not installed.\n  Fix: npm install --save-dev @lamp/test@1.0.0',
      );
      const other = new Error('it throws');
      await expect(needed('lamp@1', () => Promise.reject(other))).rejects.toBe(other);
    },
  );

  it('names the flag with which Jest loads an ES module', async () => {
    const refused = Object.assign(new Error('Must use import'), { code: 'ERR_REQUIRE_ESM' });
    await expect(needed('lamp', () => Promise.reject(refused))).rejects.toThrow(
      'Fix: NODE_OPTIONS=--experimental-vm-modules npx jest',
    );
  });
});
