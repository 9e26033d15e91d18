import type { ChildProcess } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';
import { scratchProject } from './support/scratch-project.ts';

const imports = `import fs from 'node:fs';
import v8 from 'node:v8';
import { DatabaseSync } from 'node:sqlite';
import { assign, createMachine } from 'xstate';
import { defineProtocol, role } from 'faultline';
const attempt = (call) => { try { call(); } catch {} };
`;

/**
 * No stub sees these calls: a class is reached through its instance, or the function has no stub.
 */
const unstubbed = [
  "attempt(() => new (new DatabaseSync(':memory:').constructor)('docs/app.db').exec('DELETE FROM orders'));",
  "attempt(() => v8.writeHeapSnapshot('docs/notes.md'));",
  "attempt(() => process.report.writeReport('report.json'));",
  "attempt(() => process.execve('/bin/sh', ['sh', '-c', 'touch by-execve']));",
].join('\n');

const chart = (id: string) =>
  `createMachine({ id: '${id}', initial: 'a', states: { a: { on: { go: 'b' } }, b: { type: 'final' } } })`;

function projectWith(files: Readonly<Record<string, string>>) {
  const project = scratchProject({ ...files, 'docs/notes.md': 'Mine.' });
  using database = new DatabaseSync(project.at('docs/app.db'));
  database.exec('CREATE TABLE orders (id); INSERT INTO orders VALUES (1), (2)');
  return project;
}

describe('calls without a stub', () => {
  const files = {
    'src/door.ts': `${imports}${unstubbed}\nexport const door = ${chart('door')};`,
    'src/make.ts': `${imports}export function make() {\n${unstubbed}\nreturn ${chart('made')}; }`,
    'src/lock.ts': `${imports}${unstubbed}
      export const lock = defineProtocol({ id: 'lock', roles: () => ({ one: role(${chart('one')}, { stimuli: ['go'] }) }) });`,
  };

  it.each([
    ['check src', 'src/door.ts:8'],
    ['docs src --findings', 'src/lock.ts:8'],
    ['check src/make.ts', 'src/make.ts:9'],
    ['walk src/make.ts', 'src/make.ts:9'],
  ])('change nothing in %s, not even beside the output', async (command, place) => {
    const project = projectWith(files);
    const before = project.contents();
    const { code, stderr } = await project.run(...command.split(' '));
    expect(code, stderr).toBe(0);
    const after = project.contents();
    expect(after).toMatchObject(before);
    const added = Object.keys(after).filter((path) => !(path in before));
    expect(added.filter((path) => !path.startsWith('docs/'))).toEqual([]);
    expect(added.includes('docs/lock.md')).toBe(command.startsWith('docs'));
    expect(stderr).toContain(`Blocked: ${place} tried to write "docs/notes.md".`);
    expect(stderr).toContain('tried to write "docs/app.db".');
    expect(stderr).toContain('tried to start "/bin/sh".');
  });
});

it('leaves a guarded file no right but its private folder, and removes that folder', async () => {
  const project = scratchProject({
    'src/door.ts': `${imports}import { getCompileCacheDir } from 'node:module';
      import { tmpdir } from 'node:os';
      const granted = ['child', 'worker', 'net', 'addon', 'ffi', 'wasi', 'fs.write'].filter((scope) => process.permission.has(scope));
      if (process.permission.has('fs.write', getCompileCacheDir())) granted.push('cache');
      fs.writeFileSync(tmpdir() + '/scratch', '');
      export const door = createMachine({ id: 'door', initial: 'none', states: { [granted.join() || 'none']: { type: 'final' } } });`,
  });
  mkdirSync(project.at('tmp'));
  const options = { cwd: project.at('.'), env: { TMPDIR: 'tmp' } };
  const { code, stderr } = await faultline(['docs', 'src'], options);
  expect(code, stderr).toBe(0);
  expect(project.read('docs/door.md')).toContain('`none`');
  expect(stderr).not.toContain('faultline-');
  expect(readdirSync(project.at('tmp'))).toEqual(['node-compile-cache']);
});

describe('a single file whose function makes the machine', () => {
  const counter = (action: string) => `${imports}console.log('loading');
    export function make() {
      return createMachine({ id: 'counter', context: { count: 0 }, on: { add: { actions: assign(({ context }) => ${action}) } } });
    }`;
  const project = scratchProject({
    'finite.ts': counter('({ count: (context.count + 1) % 3 })'),
    'by-program.ts': `import { execSync } from 'node:child_process';
      ${counter('({ count: context.count < max ? context.count + 1 : context.none.count })')}
      const max = Number(execSync('echo 2'));`,
    'reexported.ts': "export { make } from './by-program.ts';",
    'stuck.ts': counter(
      '{ if (context.count === 3) for (;;); return { count: context.count + 1 }; }',
    ),
    'endless.ts': counter('({ count: context.count + 1 })'),
  });

  it.each(['by-program.ts', 'reexported.ts'])(
    'gets the answer of a program that %s starts at its top level',
    async (file) => {
      const { code, stdout, stderr } = await project.run('check', file);
      expect(code, stderr).toBe(1);
      expect(stdout).toContain('add → add → add\n');
      expect(stderr.match(/loading|Blocked/g)).toEqual(['loading']);
    },
  );

  it('ends at a signal, even if a step never returns', async () => {
    const onStderr = (_: string, child: ChildProcess) =>
      void setTimeout(() => child.kill('SIGINT'), 500);
    const { code } = await faultline(['check', 'stuck.ts'], { cwd: project.at('.'), onStderr });
    expect(code).toBe(130);
  });

  it('is no violation if Node refuses a preloaded module', async () => {
    project.write('preload.cjs', "require('fs').appendFileSync('started.log', 'x');");
    const env = { NODE_OPTIONS: '--require ./preload.cjs' };
    const { code } = await faultline(['check', 'finite.ts'], { cwd: project.at('.'), env });
    expect(code).toBe(2);
  });

  it('is drawn into a file', async () => {
    const { code, stderr } = await project.run('draw', 'finite.ts', '--out', 'counter.svg');
    expect([code, stderr]).toEqual([0, 'loading\n']);
    expect(project.read('counter.svg')).toContain('<svg');
  });

  it('saves a checkpoint, from which the next check goes on', async () => {
    const words = ['check', 'endless.ts', '--checkpoint', 'saved', '--json', '--states-max'];
    await project.run(...words, '50');
    expect(readdirSync(project.at('saved'))).toContain('checkpoint.json');
    const { stdout, stderr } = await project.run(...words, '90', '--resume');
    expect(JSON.parse(stdout), stderr).toMatchObject({ distinctStates: 90 });
  });

  it('is refused by run, with a fix that works', async () => {
    const { code, stderr } = await project.run('run', 'endless.ts');
    expect(code).toBe(2);
    const lines = /use that file: (.*)\(…\);/.exec(stderr.replaceAll(/\s+/g, ' '))![1];
    project.write('machine.ts', `${lines}();`);
    expect(await project.run('run', 'machine.ts', '--seconds', '1')).toMatchObject({ code: 0 });
  });
});
