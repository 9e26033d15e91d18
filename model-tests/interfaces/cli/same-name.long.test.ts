import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { warmFaultline } from './support/warm.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-lamps-'));
afterAll(() => rmSync(folder, { recursive: true }));

const spec = 'model-tests/sample-specs/two-lamps.ts';
const mermaid = async (...chart: readonly string[]) =>
  (await warmFaultline(['draw', spec, '--format', 'mermaid', ...chart])).stdout;

describe('a monitor with the name of a role', () => {
  it('is drawn under a name of its own', async () => {
    expect(await mermaid('--chart', 'lamp')).toContain(' : off\n');
    expect(await mermaid('--chart', 'monitor:lamp')).toContain(' : dark\n');
    const { stderr } = await warmFaultline(['draw', spec]);
    expect(stderr).toContain('use --chart with one of lamp, monitor:lamp.');
  });

  it('has its own picture in the documentation, and a command that draws it', async () => {
    expect(await warmFaultline(['docs', spec, '--out', folder])).toMatchObject({
      code: 0,
      stderr: '',
    });
    const text = (path: string) => readFileSync(join(folder, path), 'utf8');
    expect(text('two-lamps/chart-lamp.svg')).toContain('data-state="off"');
    expect(text('two-lamps/monitor-lamp.svg')).toContain('data-state="dark"');
    expect(text('two-lamps.md')).toContain(`faultline draw ${spec} --chart monitor:lamp\n`);
  });
});

describe('a parameter with the name of an option', async () => {
  const { stdout: help } = await warmFaultline(['check', '--help', '--all']);
  const flags = [...help.matchAll(/^ {2}--(?:\[no-\]|no-)?([a-z-]+)/gm)].map(
    ([, flag = '']) => flag,
  );
  const names = flags.map((flag) =>
    flag.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase()),
  );
  const path = join(folder, 'options.mjs');
  const one = "{ kind: 'integer', min: 1, max: 9, default: 1 }";
  writeFileSync(
    path,
    `import { defineProtocol, role } from 'faultline';
import { setup } from 'xstate';
export const options = defineProtocol({
  id: 'options', title: 'Options', roles: () => ({ one: role(setup({}).createMachine({})) }),
  parameters: { ${names.map((name) => `${name}: ${one}`).join(', ')} },
});`,
  );

  it('wins, whichever option it is, and the option keeps its second name', async () => {
    const values = flags.flatMap((flag) => [`--${flag}`, '2']);
    const { stdout, stderr, code } = await warmFaultline([
      'check',
      ...[path, '--option:json', '--option:crashes', '3', '--option:no-restart', ...values],
    ]);
    expect({ stderr, code }).toEqual({ stderr: '', code: 0 });
    expect(JSON.parse(stdout)).toMatchObject({
      parameters: Object.fromEntries(names.map((name) => [name, 2])),
      faults: { crash: { max: 3, restart: false } },
    });
  });

  it.each([['--version', 'old'], ['--version=old']])('may be the version: %s', async (...words) => {
    const versioned = join(folder, 'versioned.mjs');
    const version = "version: { kind: 'choice', choices: ['new', 'old'], default: 'new' }";
    writeFileSync(versioned, readFileSync(path, 'utf8').replace('parameters: {', `$& ${version},`));
    const { stdout } = await warmFaultline(['check', versioned, '--option:json', ...words]);
    expect(JSON.parse(stdout)).toMatchObject({ parameters: { version: 'old' } });
  });

  it.each(['phase1-quorum', 'phase1Quorum'])('may be called %s', async (name) => {
    const file = join(folder, `${name}.mjs`);
    writeFileSync(
      file,
      readFileSync(path, 'utf8').replace('parameters: {', `$& '${name}': ${one},`),
    );
    const argv = ['check', file, '--option:json', '--phase1-quorum', '02'];
    expect(JSON.parse((await warmFaultline(argv)).stdout)).toMatchObject({
      parameters: { [name]: 2 },
    });
  });

  it('is in the help, with the second name of the option', async () => {
    const { stdout } = await warmFaultline(['check', path, '--help', '--all']);
    expect(stdout).toContain(
      '  --workers <value>             a whole number from 1 to 9 (default: 1)',
    );
    expect(stdout).toContain('  --option:workers <n>');
    expect(stdout).toContain('  --option:[no-]restart');
  });
});
