/**
 * One rule for every command, asynchronous function and test helper: a limit on time, a signal or
 * an abort ends it, with its results so far. No row measures time. Its work would take hours, or it
 * counts the steps after the stop.
 */
import { readFileSync } from 'node:fs';
import { stop as stopEsbuild } from 'esbuild';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { checkTogether } from '../../src/check/cluster-check.ts';
import { commands } from '../../src/cli/command-table.ts';
import * as docgen from '../../src/docgen/index.ts';
import * as library from '../../src/index.ts';
import * as testing from '../../src/testing/index.ts';
import * as testTimeout from '../../src/testing/test-timeout.ts';
import { MemoryBroker } from '../searches/cluster/memory-links.ts';
import { faultline } from './cli/support/faultline.ts';
import { scratchProject } from './cli/support/scratch-project.ts';

const { check, checkFaultLevels, defineProtocol, mutate, role, walk } = library;

afterEach(() => vi.restoreAllMocks());
// `documentProtocol` starts esbuild, which pings its pipe every second. A later race test in this
// worker would report that.
afterAll(() => stopEsbuild());

/** Jumps through all numbers below 2^16, in an order that zones can't follow. */
const scramble = (value: number) => (5 * value + 1) % 65_536;

const scrambler = createMachine({
  context: { value: 0 },
  on: { next: { actions: assign({ value: ({ context }) => scramble(context.value) }) } },
});

/** It has 2^64 states. */
const huge = defineProtocol({
  id: 'huge',
  roles: () => ({ counter: role(scrambler, { count: 4, stimuli: ['next'] }) }),
  properties: ({ invariant }) => ({
    positive: invariant(
      'no value is negative',
      (view) => view.count('counter', ({ context }) => context.value < 0) === 0,
    ),
  }),
  mutations: { harmless: { says: 'It changes nothing.', violates: 'positive' } },
});

const longRun = 4000;

/**
 * A protocol whose only counterexample has `longRun` steps. `onStep` is called whenever the chart
 * computes one.
 */
function overflowing(onStep: () => void) {
  const sender = createMachine({
    context: { sequence: 0 },
    on: {
      write: {
        actions: assign({
          sequence: ({ context }) => {
            onStep();
            return context.sequence + 1;
          },
        }),
      },
    },
  });
  return defineProtocol({
    id: 'overflowing',
    roles: () => ({ sender: role(sender, { stimuli: ['write'] }) }),
    properties: ({ invariant }) => ({
      fits: invariant(
        'the number fits',
        (view) => view.process('sender').context.sequence < longRun,
      ),
    }),
  });
}

/** Lists the functions of a module that are asynchronous. */
function asyncNamesIn(module: object): readonly string[] {
  return Object.entries(module).flatMap(([name, value]) =>
    (value as object).constructor.name === 'AsyncFunction' ? name : [],
  );
}

describe('an AbortSignal', () => {
  const limits = { spec: 'huge', statesMax: Infinity, mutationStatesMax: Infinity };
  const interrupted = { ending: 'interrupted' };
  const unknown = { ...interrupted, verdict: 'unknown' };
  const documentHuge = (signal: AbortSignal) => {
    const { at } = scratchProject({ 'huge.js': '' });
    const files = { file: at('huge.js'), readme: at('README.md'), folder: at('pages') };
    const options = { ...limits, ...files, versions: [], writes: false };
    return docgen.documentProtocol({ ...options, protocol: huge, signal });
  };
  const rows: Record<string, readonly [(signal: AbortSignal) => Promise<object>, object]> = {
    check: [(signal) => check(huge, { signal }), unknown],
    checkFaultLevels: [
      (signal) => checkFaultLevels(huge, { faultsMax: 1, signal }),
      { verdict: 'unknown', levels: [interrupted] },
    ],
    checkTogether: [
      (signal) =>
        checkTogether(huge, {
          link: new MemoryBroker(1, 1).connect(0),
          digest: String,
          signal,
        }),
      unknown,
    ],
    walk: [(signal) => walk(huge, { walks: Infinity, signal }), interrupted],
    mutate: [(signal) => mutate(huge, { signal }), interrupted],
    study: [(signal) => docgen.study(huge, { ...limits, signal }), { checks: new Map() }],
    documentProtocol: [documentHuge, { interrupted: true, files: [] }],
  };
  /** These take no signal, except for `documentation`, which hands it to `check`. */
  const withoutSearch = ['anyTraceFromJson', 'documentation', 'traceFromJson'];

  it('has a row for every asynchronous function', () => {
    expect([...Object.keys(rows), ...withoutSearch].sort()).toEqual(
      [library, docgen, { checkTogether }].flatMap(asyncNamesIn).sort(),
    );
  });

  it.each(Object.entries(rows))('ends %s from a timer', async (_, [run, result]) => {
    expect(await run(AbortSignal.timeout(200))).toMatchObject(result);
  });

  type Run = (
    protocol: library.Protocol,
    signal: { aborted: boolean },
  ) => Promise<{ verdict: string }>;
  it.each<readonly [string, Run]>([
    ['zones', (protocol, signal) => check(protocol, { search: 'auto', signal })],
    [
      'the plain search',
      (protocol, signal) => check(protocol, { search: 'breadth-first', signal }),
    ],
    ['a walk', (protocol, signal) => walk(protocol, { depth: 2 * longRun, signal })],
  ])('ends the replay of a long run in %s', async (_, run) => {
    // The run is replayed at least twice: to build its trace, and to verify it.
    for (const stopAt of [1.25 * longRun, 2.25 * longRun]) {
      const signal = { aborted: false };
      let steps = 0;
      const result = await run(
        overflowing(() => (signal.aborted = (steps += 1) >= stopAt)),
        signal,
      );
      expect(result).toMatchObject(interrupted);
      expect(result.verdict).not.toMatch(/^holds/);
      expect(steps - stopAt).toBeLessThan(longRun / 2);
    }
  });
});

describe('the timeout of a test', () => {
  const rows = {
    expectHolds: () => testing.expectHolds(huge),
    expectCaught: () => testing.expectCaught(huge, 'harmless'),
    expectNever: () => {
      const machine = createMachine({
        context: { left: 0, right: 0 },
        on: {
          left: { actions: assign({ left: ({ context }) => scramble(context.left) }) },
          right: { actions: assign({ right: ({ context }) => scramble(context.right) }) },
        },
      });
      return testing.expectNever(machine, () => false, { statesMax: Infinity });
    },
    expectNoViolation: () => testing.expectNoViolation(huge, { runs: 1e9 }),
    expectConforms: () => testing.expectConforms(huge, { statesMax: Infinity }),
    processPaths: () => testing.processPaths(huge, { statesMax: Infinity }),
    expectRunsConform: () => testing.expectRunsConform(huge, { runs: 1e9, stepsMax: 20_000 }),
    expectEveryInterleaving: () => testing.expectEveryInterleaving(() => new Promise(() => {})),
  };

  it('has a row for every helper', () => {
    const others = ['adapt', 'liveActor'];
    const names = Object.keys(testing).filter((name) => !name.endsWith('Error'));
    expect([...Object.keys(rows), ...others].sort()).toEqual(names.sort());
  });

  it.each(Object.entries(rows))('ends %s, which fails and says why', async (_, run) => {
    const timeout = { ms: 500, leftMs: 500, isCertain: true, isStrict: true, fix: 'wait longer' };
    vi.spyOn(testTimeout, 'currentTimeout').mockReturnValue(timeout);
    await expect((async () => run())()).rejects.toThrow(/Fix: .*wait longer/);
  });
});

describe('a command', () => {
  const hugeFile = `import { defineProtocol, role } from 'faultline';
    import { assign, createMachine } from 'xstate';
    const chart = createMachine({
      context: { value: 0 },
      on: { next: { actions: assign({ value: ({ context }) => (5 * context.value + 1) % 65536 }) } },
    });
    const isPositive = ({ context }) => context.value >= 0;
    export const spec = defineProtocol({
      id: 'huge',
      roles: () => ({ counter: role(chart, { count: 4, stimuli: ['next'] }) }),
      properties: ({ invariant }) => ({
        positive: invariant('it is positive', (view) => view.count('counter', isPositive) === 4),
      }),
    });`;
  const step = '{"process":"counter1","kind":"stimulus","event":{"type":"next"}}\n';
  const files = {
    'huge.js': hugeFile,
    'specs/huge.js': hugeFile,
    'stuck.js': "process.stderr.write('stuck'); for (;;);",
    'log.jsonl': `{"process":"counter1","kind":"started"}\n${step.repeat(100_000)}`,
    'trace.json': readFileSync('model-tests/saved-formats/redlock.json', 'utf8'),
    'signal.cjs': `delete process.env.NODE_OPTIONS;
      process.on('newListener', (name) => name === 'SIGHUP' && process.kill(process.pid, process.env.SIGNAL));`,
  };

  /** The command gets the signal as soon as it listens for signals, however busy the machine is. */
  function interrupt(line: string, signal: NodeJS.Signals) {
    const env = { NODE_OPTIONS: '--require ./signal.cjs', SIGNAL: signal };
    return faultline(line.split(' '), { cwd: scratchProject(files).at('.'), env });
  }

  /** The commands that have results before their end, and what they print of them. */
  const reporting = {
    'check huge.js --json': '"ending": "interrupted"',
    'check huge.js --faults-up-to 1 --json': '"ending": "interrupted"',
    'check specs --json': '"code": 130',
    'check specs': 'interrupted',
    'walk huge.js --walks 1000000000 --json': '"ending": "interrupted"',
    'mutate huge.js --json': '"ending": "interrupted"',
    'validate log.jsonl --spec huge.js': 'Interrupted: the first',
    'docs huge.js --states-max 1000000000': 'Interrupted: 0 checks',
    'run huge.js --seconds 3600': 'The run was interrupted',
  };
  /** The other commands have nothing to show before their end. */
  const silent = [
    'list stuck.js',
    'simulate stuck.js',
    'replay trace.json --spec stuck.js',
    'graph stuck.js',
    'draw stuck.js',
    'coverage coverage.jsonl --spec stuck.js',
    'lab stuck.js',
    'grade stuck.js trace.json',
  ];

  it('has a row', () => {
    const names = [...Object.keys(reporting), ...silent].map((line) => line.split(' ')[0]);
    expect(new Set(names)).toEqual(new Set(commands.map(({ name }) => name)));
  });

  describe.each(['SIGINT', 'SIGTERM'] as const)('after %s', (signal) => {
    it.each(Object.entries(reporting))('prints its results so far: %s', async (line, text) => {
      const { code, stdout, stderr } = await interrupt(line, signal);
      expect(stdout + stderr).toContain(text);
      expect(code).toBe(130);
    });
  });

  it.each(silent)('ends at a signal: %s', async (line) => {
    const project = scratchProject(files);
    if (line.startsWith('coverage')) {
      project.write('log.jsonl', `{"process":"counter1","kind":"started"}\n${step}`);
      await project.run(
        'validate',
        'log.jsonl',
        '--spec',
        'huge.js',
        '--coverage',
        'coverage.jsonl',
      );
    }
    const { code, signal } = await faultline(line.split(' '), {
      cwd: project.at('.'),
      onStderr: (_, child) => child.kill('SIGTERM'),
    });
    expect([130, 'SIGTERM']).toContain(code ?? signal);
  });

  it('leaves a checkpoint as it is if the time is up before it is restored', async () => {
    const { run, contents } = scratchProject({ 'huge.js': hugeFile });
    const words = ['check', 'huge.js', '--json', '--checkpoint', 'saved', '--resume'];
    await run(...words, '--states-max', '50000');
    const saved = contents();
    const { code, stdout } = await run(...words, '--time-max', '1ms');
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'unknown', ending: 'interrupted' });
    expect(code).toBe(3);
    expect(contents()).toEqual(saved);
    expect((await run(...words, '--states-max', '60000')).stdout).toContain(
      '"distinctStates": 60000',
    );
  });
});
