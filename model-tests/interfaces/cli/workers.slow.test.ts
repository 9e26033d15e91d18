import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { FinishedJob } from '../../../src/cli/load/processes/pool.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { program, run } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-workers-'));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * Counters that report to a judge. The command's own process is slow until a worker has finished a
 * job, so the workers take part however fast the machine is.
 */
function writeSpec(name: string, { top = '', step = '', limit = '2' } = {}): string {
  mkdirSync(join(folder, name, '..'), { recursive: true });
  writeFileSync(
    join(folder, name),
    `import { defineProtocol, integer, role } from 'faultline';
import { assign, createMachine, emit } from 'xstate';
import { readFileSync, writeFileSync } from 'node:fs';
const isWorker = /pool.worker/.test(process.argv[1]);
function dawdle() {
  if (isWorker || !process.env.DAWDLE_MS) return;
  if (readFileSync(process.env.FAULTLINE_JOBS_FILE, 'utf8').includes('"isInWorker":true')) return;
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(process.env.DAWDLE_MS));
}
${top}
const counter = createMachine({
  context: { count: 0 },
  initial: 'idle',
  states: {
    idle: { on: { add: { guard: ({ context }) => { dawdle(); ${step}; return context.count < 2; }, target: 'waiting',
      actions: [assign({ count: ({ context }) => context.count + 1 }), emit({ type: 'added', to: 'judge' })] } } },
    waiting: { on: { seen: 'idle' }, after: { 100: 'idle' } },
  },
});
const judge = createMachine({
  context: { total: 0 },
  on: { added: { actions: [assign({ total: ({ context }) => context.total + 1 }), emit(({ event }) => ({ type: 'seen', to: event.from }))] } },
});
export default defineProtocol({
  id: '${name.replaceAll(/\W/g, '')}',
  parameters: { counters: integer({ min: 1, max: 3, default: 2 }) },
  sizes: { one: { counters: 1 }, two: {}, three: { counters: 3 } },
  roles: ({ counters }) => ({ counter: role(counter, { count: counters, stimuli: ['add'] }), judge: role(judge) }),
  properties: ({ invariant, reachable }) => ({
    small: invariant('no count is large', (view) => view.all('counter').every(({ context }) => context.count <= ${limit})),
    told: reachable('the judge has heard twice', (view) => view.process('judge').context.total >= 2),
  }),
  mutations: { eager: { says: 'it starts high', violates: 'small', charts: { counter: { context: { count: 9 } } } } },
});`,
  );
  return name;
}

const jobsReporter = pathToFileURL(join(repositoryRoot, '.scripts/bench/report-jobs.js')).href;

/**
 * Runs a command, and returns its output without times, and how many jobs its workers have done.
 */
async function outcomeOf(line: string, workers: number, dawdleMs = 250) {
  const jobsFile = join(mkdtempSync(join(folder, '.jobs-')), 'jobs');
  writeFileSync(jobsFile, '');
  const words = [...line.split(' '), '--workers', String(workers)];
  const { code, stdout, stderr } = await run(
    [program[0], '--import', jobsReporter, program[1], ...words],
    {
      cwd: folder,
      env: { FAULTLINE_JOBS_FILE: jobsFile, DAWDLE_MS: workers === 1 ? '' : String(dawdleMs) },
    },
  );
  const jobs = readFileSync(jobsFile, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((text) => JSON.parse(text) as FinishedJob);
  const withoutTimes = (text: string) =>
    text.replaceAll(
      /"seconds": [\d.]+|[\d.]+\ss\b|[\d\s]+ (?:steps|states)\/s| --workers \d+/g,
      '',
    );
  const output = {
    code,
    stdout: withoutTimes(stdout),
    errors: stderr.match(/\[FL\d+\].*|Blocked.*/g),
  };
  return { output, inWorkers: jobs.filter(({ isInWorker }) => isInWorker).length };
}

function filesIn(name: string): Record<string, string> {
  const paths = readdirSync(join(folder, name), { recursive: true, encoding: 'utf8' });
  return Object.fromEntries(
    paths
      .filter((path) => statSync(join(folder, name, path)).isFile())
      .map((path) => [path, readFileSync(join(folder, name, path), 'utf8')]),
  );
}

describe('The output is the same with one, two and five workers:', () => {
  const rare = `import { defineProtocol, role } from 'faultline';
import { assign, createMachine } from 'xstate';
const climber = createMachine({
  context: { height: 0 },
  on: { up: { actions: assign({ height: ({ context }) => context.height + 1 }) }, fall: { actions: assign({ height: 0 }) } },
});
export default defineProtocol({
  id: 'rare',
  roles: () => ({ climber: role(climber, { stimuli: ['up', 'fall'] }) }),
  properties: ({ invariant }) => ({ low: invariant('it stays low', (view) => view.process('climber').context.height < 19) }),
});`;

  it.each([
    `mutate ${writeSpec('a.ts')} --size two --retry-seconds 3600 --json`,
    'mutate a.ts --size three --verbose',
    'walk a.ts --walks 40000 --seed 3 --json',
  ])('%s', async (line) => {
    const { output } = await outcomeOf(line, 1);
    expect([output.errors, output.stdout.length > 500]).toEqual([null, true]);
    for (const workers of [2, 5]) {
      const { inWorkers, output: own } = await outcomeOf(line, workers);
      expect(own).toEqual(output);
      expect(inWorkers).toBeGreaterThan(0);
    }
  });

  it('a violation that only a later batch of walks finds', async () => {
    writeFileSync(join(folder, 'rare.ts'), rare);
    const line = 'walk rare.ts --walks 1000000 --guided none --seed 1 --json';
    const { output } = await outcomeOf(line, 1);
    expect(JSON.parse(output.stdout.replace(/^\s*,$/m, ''))).toMatchObject({
      verdict: 'violated',
      ending: 'stopped',
    });
    expect(Number(/"walks": (\d+)/.exec(output.stdout)![1])).toBeGreaterThan(1000);
    for (const workers of [2, 5]) expect((await outcomeOf(line, workers)).output).toEqual(output);
  });

  it('docs, with its files', async () => {
    const specs = `${writeSpec('b.ts')} ${writeSpec('c.ts', { limit: '1' })}`;
    const documented = async (workers: number) => {
      const { output, inWorkers } = await outcomeOf(`docs ${specs} --out pages${workers}`, workers);
      const stdout = output.stdout.replaceAll(`pages${workers}`, '');
      return { same: { ...output, stdout, files: filesIn(`pages${workers}`) }, inWorkers };
    };
    const { same } = await documented(1);
    expect(same.stdout).toMatch(
      /^b\.ts: .*4 checks run[^]*^c\.ts: [^]*^Violated: one, two, three/m,
    );
    for (const workers of [2, 5]) {
      const own = await documented(workers);
      expect(own.same).toEqual(same);
      expect(own.inWorkers).toBeGreaterThan(0);
    }
  });

  it('check of a folder', async () => {
    for (const limit of ['2', '1']) writeSpec(`designs/limit${limit}.ts`, { limit });
    const { output } = await outcomeOf('check designs', 1);
    expect(output.stdout).toMatch(/limit1\.ts.*violated.*\n.*limit2\.ts.*holds/);
    for (const workers of [2, 5])
      expect((await outcomeOf('check designs', workers, 0)).output).toEqual(output);
  });
});

describe('The command does the jobs of a worker', () => {
  it.each([
    ['that dies', { step: "if (isWorker) process.kill(process.pid, 'SIGKILL')" }],
    ['whose step throws', { step: "if (isWorker) throw new Error('only here')" }],
    [
      'whose guard blocks the file',
      { top: "writeFileSync('loads', isWorker ? 'worker' : 'command', { flag: 'a' });" },
    ],
  ] as const)('%s', async (name, parts) => {
    const line = `docs ${writeSpec(`${name.replaceAll(' ', '-')}.ts`, parts)} --mutation eager --out`;
    const out = name.replaceAll(' ', '_');
    await outcomeOf(`${line} ${out}1`, 1);
    const { output, inWorkers } = await outcomeOf(`${line} ${out}2`, 2, 60);
    expect([output.code, output.errors]).toEqual([0, null]);
    expect(filesIn(`${out}2`)).toEqual(filesIn(`${out}1`));
    if (!('top' in parts)) return;
    expect(inWorkers).toBe(0);
    expect(readFileSync(join(folder, 'loads'), 'utf8')).not.toContain('worker');
  });
});

it('takes no result from a worker that has read other data than the command', async () => {
  const top = "const limit = Number(readFileSync('limit', 'utf8'));";
  writeFileSync(join(folder, 'limit'), '1');
  const line = `docs ${writeSpec('e.ts', { top, limit: 'limit', step: "if (!isWorker) writeFileSync('limit', '2')" })} --out edited`;
  const { output, inWorkers } = await outcomeOf(line, 3, 100);
  expect([output.stdout, inWorkers]).toEqual([
    expect.stringContaining('Violated: one, two, three'),
    0,
  ]);
});

describe.skipIf(process.platform !== 'linux')('A worker in an endless loop', () => {
  const childrenOf = (pid: number) =>
    readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  /** Empty for a process that has ended, even if its parent hasn't noticed. */
  const titleOf = (pid: string) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
    } catch {
      return '';
    }
  };
  const step =
    "if (process.send && process.argv.length !== 3) { process.title = 'stuck'; for (;;); }";
  writeSpec('stuck/d.ts', { step });

  it.each([
    ['SIGINT', 'mutate stuck/d.ts', 130],
    ['SIGTERM', 'walk stuck/d.ts --walks 100000000', 130],
    ['SIGKILL', 'mutate stuck/d.ts', null],
    ['SIGKILL', 'check stuck', null],
  ] as const)('ends after %s to %s', async (signal, line, code) => {
    const jobsFile = join(folder, 'no-jobs');
    writeFileSync(jobsFile, '');
    const env = {
      ...process.env,
      NODE_OPTIONS: '',
      FAULTLINE_JOBS_FILE: jobsFile,
      DAWDLE_MS: '200',
    };
    const command = spawn(program[0], [program[1], ...line.split(' '), '--workers', '2'], {
      cwd: folder,
      env,
    });
    let stdout = '';
    command.stdout.on('data', (text) => (stdout += String(text)));
    const stuck = () => childrenOf(command.pid!).filter((pid) => titleOf(pid).startsWith('stuck'));
    await expect.poll(stuck, { timeout: 120_000 }).toHaveLength(1);
    const [worker] = stuck();
    command.kill(signal);
    expect((await once(command, 'close'))[0]).toBe(code);
    expect(stdout.includes('nterrupted')).toBe(code !== null);
    await expect.poll(() => titleOf(worker!), { timeout: 60_000 }).toBe('');
  });
});
