import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildSources } from '../../src/cli/clone-build.ts';
import type { ListedSpec } from '../../src/lab/session/served-specs.ts';
import { top } from '../interfaces/cli/support/built.ts';
import { run } from '../interfaces/cli/support/faultline.ts';

const clone = fs.mkdtempSync(join(tmpdir(), 'faultline-clone-'));
const main = join(clone, 'dist/src/cli/main.js');
const faultline = (line: string) => run([process.execPath, main, ...line.split(' ')]);
const check = () => faultline('check two-phase-commit --size patient --only commitValidity');

const chart = 'specs/two-phase-commit/chart.ts';
const allVotes = 'context.yes.length === context.participants.length';

beforeAll(async () => {
  for (const path of buildSources.lab) {
    fs.cpSync(join(top, path), join(clone, path), { recursive: true });
  }
  fs.symlinkSync(join(top, 'node_modules'), join(clone, 'node_modules'), 'junction');
  expect(await run(['npm', 'run', 'postprepare'], { cwd: clone })).toMatchObject({ code: 0 });
});
afterAll(() => fs.rmSync(clone, { recursive: true }));

describe('A clone', () => {
  it('has only what a check needs after the install, and builds nothing for a touched file', async () => {
    const built = fs.readdirSync(join(clone, 'dist'), { recursive: true, encoding: 'utf8' });
    expect(built.filter((path) => /\.(?:br|cjs|ts)$/.test(path))).toEqual([]);
    edit(chart, allVotes, allVotes);
    const { code, stderr } = await check();
    expect([code, stderr.includes('Building')]).toEqual([0, false]);
  });

  it('checks an edit of the same size and time, in two commands at once', async () => {
    const { atime, mtime } = fs.statSync(join(clone, chart));
    edit(chart, allVotes, 'context.yes.length >= 1'.padEnd(allVotes.length));
    fs.utimesSync(join(clone, chart), atime, mtime);
    expect(await Promise.all([check(), check()])).toMatchObject([{ code: 1 }, { code: 1 }]);
  });

  it('follows an edit of a spec that a file imports, in its pages and while it is watched', async () => {
    const file = join(clone, 'mine.ts');
    fs.writeFileSync(file, "export * from 'faultline/specs/two-phase-commit';");
    const docs = () => faultline(`docs ${file} --size patient --out ${join(clone, 'pages')}`);
    expect((await docs()).stdout).not.toContain('Violated');
    const watch = spawn(process.execPath, [main, 'check', file, '--size', 'patient', '--watch']);
    onTestFinished(() => void watch.kill());
    let printed = '';
    watch.stdout.on('data', (text) => (printed += String(text)));
    await expect.poll(() => printed).toContain('298 states');
    expect(printed).not.toContain('How commitValidity is violated');
    edit(chart, allVotes, 'context.yes.length >= 1');
    await expect.poll(() => printed).toContain('How commitValidity is violated');
    expect((await docs()).stdout).toContain('Violated');
  });

  it('gives no answer while a spec has a syntax error', async () => {
    edit(chart, allVotes, '===');
    const { code, stdout, stderr } = await check();
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/\[FL603\][^]*two-phase-commit.chart\.ts:\d+/);
  });

  it('finds a renamed spec only by its new name', async () => {
    const from = join(clone, 'specs/ping-pong');
    const to = join(clone, 'specs/table-tennis');
    fs.renameSync(from, to);
    onTestFinished(() => fs.renameSync(to, from));
    expect((await faultline('check table-tennis --size tiny')).code).toBe(0);
    expect((await faultline('check ping-pong')).stderr).toContain('[FL602]');
  });

  it('runs an edit of the checker', async () => {
    edit('src/cli/load/specs.ts', 'There is no spec', 'No such spec:');
    expect((await faultline('check none')).stderr).toContain('No such spec: "none"');
  });

  it('builds the lab when it is needed, and again for a page after an edit', async () => {
    const lab = spawn(process.execPath, [main, 'lab', '--port', '0']);
    onTestFinished(() => void lab.kill());
    const [address] = /http:\S+/.exec(String(await once(lab.stdout, 'data')))!;
    const read = async (path: string) => (await fetch(address + path)).text();
    const unrecorded = async () => {
      await read('');
      const specs = JSON.parse(await read('specs.json')) as readonly ListedSpec[];
      return specs.filter(({ opening }) => opening === undefined).map(({ name }) => name);
    };
    expect(await unrecorded()).not.toContain('two-phase-commit');
    // The coordinator never commits, so its story is impossible.
    edit(chart, allVotes, 'context.yes.length > 4711');
    expect(await unrecorded()).toContain('two-phase-commit');
    expect(await read('texts/two-phase-commit.json')).toContain('4711');
  });
});

/** Changes a file of the clone until the test ends. */
function edit(path: string, from: string, to: string): void {
  const file = join(clone, path);
  const text = fs.readFileSync(file, 'utf8');
  if (!text.includes(from)) throw new Error(`"${path}" doesn't contain: ${from}`);
  fs.writeFileSync(file, text.replace(from, to));
  onTestFinished(() => fs.writeFileSync(file, text));
}
