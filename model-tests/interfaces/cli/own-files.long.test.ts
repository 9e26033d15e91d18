import { existsSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { program, run } from './support/faultline.ts';
import { lampMachine, scratchProject } from './support/scratch-project.ts';

const oneLine = (text: string) => text.replaceAll(/\s+/g, ' ');

const protocol = (title: string, holds: boolean) => `${lampMachine('lamp')}
import { defineProtocol, role } from 'faultline';
export const lock = defineProtocol({
  id: 'lock', title: '${title}', roles: () => ({ lamp: role(machine, { stimuli: ['push'] }) }),
  properties: ({ invariant }) => ({ dark: invariant('dark', (view) => ${holds} || view.all('lamp')[0].matches('off')) }),
});`;

describe('a folder with odd names and links', () => {
  const project = scratchProject({
    'src/(é)/100% <new>.ts': lampMachine('a<b 5%'),
    'src/a/lock.ts': protocol('Lock', true),
    'src/a/README.md': '# Lock\n\n![Half](50%.svg)\n',
    'src/a/50%.svg': '<svg/>',
    'src/b/lock.ts': protocol('Lock', false),
    'src/index.ts': "// No createMachine here.\nexport * from './a/lock';",
  });
  symlinkSync('pong.ts', project.at('src/ping.ts'));
  symlinkSync('ping.ts', project.at('src/pong.ts'));

  it('gets its pages, and an error for the second protocol with an id, but not for a second export', async () => {
    const { code, stderr } = await project.run('docs', 'src');
    expect([code, oneLine(stderr)]).toEqual([
      2,
      'src/b/lock.ts: [FL601] "src/a/lock.ts" and "src/b/lock.ts" both have the id "lock": one page would replace the other. Fix: give one of the protocols another id, or document them into different folders. ',
    ]);
    expect(project.read('docs/a-b-5.md')).toContain('# a\\<b 5%\n');
    expect(project.read('docs/a-b-5.md')).toContain('(../src/%28%C3%A9%29/100%25%20%3Cnew%3E.ts)');
    expect(project.read('docs/lock.md')).toContain('![Half](./../src/a/50%25.svg)');
  });

  it('has no file at a link that leads back to itself', async () => {
    const { stderr } = await project.run('check', 'src/ping.ts');
    expect(stderr).toContain('[FL602] There is no file "src/ping.ts".');
  });

  it('has both protocols checked', async () => {
    const { code, stdout } = await project.run('check', 'src');
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/✗ src\/b\/lock\.ts#lock[^]*3 checked\./),
    ]);
  });
});

it('--save replaces its own traces, but no file of the user and no edited picture', async () => {
  const project = scratchProject({ 'lock.ts': protocol('Lock', false), 'lock.dark.json': '[1]' });
  const save = (theme: string) =>
    project.run('check', 'lock.ts', '--save', '.', '--format', 'svg', '--theme', theme);
  expect((await save('dark')).stderr).toContain('npx faultline replay lock.dark.2.json\n');
  const dark = project.read('lock.dark.2.svg');
  await save('light');
  const edited = project.read('lock.dark.2.svg').replace('</svg>', '<g/></svg>');
  expect(project.read('lock.dark.2.svg')).not.toBe(dark);
  project.write('lock.dark.2.svg', edited);
  expect((await save('dark')).stderr).toContain('the new trace is in "lock.dark.2.2.svg"');
  const names = ['lock.dark.json', 'lock.dark.2.svg', 'lock.dark.2.2.svg'];
  expect(names.map(project.read)).toEqual(['[1]', edited, dark]);
});

it('--save keeps each version of a trace that was edited', async () => {
  const project = scratchProject({ 'lock.ts': protocol('Lock', false) });
  const save = () => project.run('check', 'lock.ts', '--save', 'traces');
  await save();
  const saved = project.read('traces/lock.dark.json');
  for (const name of ['lock.dark.json', 'lock.dark.2.json']) {
    const edited = saved.replace('"says": "dark"', `"says": "mine, for ${name}"`);
    project.write('traces/lock.dark.json', edited);
    const copy = `traces/.faultline-backup/${name}`;
    expect((await save()).stderr).toBe(`The previous trace is kept as "${copy}".\n`);
    expect([copy, 'traces/lock.dark.json'].map(project.read)).toEqual([edited, saved]);
  }
  expect((await save()).stderr).toBe('');
});

it('run leaves the old log if it cannot start', async () => {
  const project = scratchProject({
    // The processes of a run have a channel to the command.
    'lock.ts': `${protocol('Lock', true)}\nif (process.send) throw new Error('No database.');`,
    'run.log': 'Yesterday.',
  });
  const { code } = await project.run('run', 'lock.ts', '--log', 'run.log');
  expect([code, project.read('run.log')]).toEqual([2, 'Yesterday.']);
});

it('explains a protocol that loads only once', async () => {
  const project = scratchProject({
    'src/lock.ts': `import { mkdirSync } from 'node:fs';\nmkdirSync('cache');\n${protocol('Lock', true)}`,
  });
  const { code, stderr } = await project.run('docs', 'src');
  expect([code, oneLine(stderr)]).toEqual([
    2,
    expect.stringMatching(/\[FL603\] The spec "src\/lock\.ts" threw .* a second time.*: EEXIST/),
  ]);
});

it('--checkpoint leaves other files in its folder, whatever their names', async () => {
  const mine = { 'states-1.bin': 'a', 'steps-40.bin': 'b', 'checkpoint.json.new': 'c' };
  const project = scratchProject(mine);
  const words = ['check', 'two-phase-commit', '--size', 'tiny', '--checkpoint', '.'];
  await project.run(...words, '--states-max', '20');
  expect(existsSync(project.at('checkpoint.json'))).toBe(true);
  expect((await project.run(...words, '--resume')).code).toBe(0);
  const names = readdirSync(project.at('.'));
  expect(Object.fromEntries(names.map((name) => [name, project.read(name)]))).toEqual(mine);
});

it('--into refuses a file that it could not write back as it is', async () => {
  const project = scratchProject({ 'lamp.ts': lampMachine('lamp') });
  project.write(
    'README.md',
    Buffer.from('Café\n<!-- generated: tables -->\n<!-- end -->\n', 'latin1'),
  );
  const before = project.contents();
  const { stderr } = await project.run('docs', 'lamp.ts', '--into', 'README.md');
  expect([stderr, project.contents()]).toEqual([
    expect.stringContaining('is not in UTF-8'),
    before,
  ]);
});

it('docs keeps an edited page, and says how to go on', async () => {
  const project = scratchProject({ 'src/lamp.ts': lampMachine('lamp') });
  await project.run('docs', 'src');
  project.write('docs/lamp.md', project.read('docs/lamp.md').replace('`off`', '`dark`'));
  project.write('src/lamp.ts', lampMachine('lamp', 'bright'));
  const before = project.contents();
  const { code, stderr } = await project.run('docs', 'src');
  expect([code, project.contents()]).toEqual([2, before]);
  expect(oneLine(stderr)).toMatch(/^\[FL605\] "docs\/lamp\.md" .* or delete it /);
  rmSync(project.at('docs/lamp.md'));
  expect((await project.run('docs', 'src')).code).toBe(0);
});

/** Other tests skip this module, which checks the runtime and updates the build. */
const main = program[1].replace(/start\.js$/, 'main.js');

it('says that it needs a later version of Node', async () => {
  const asOlder =
    "data:text/javascript,Object.defineProperty(process.versions,'node',{value:'24.1.0'})";
  const { code, stderr } = await run([program[0], '--import', asOlder, main, 'list']);
  expect([code, oneLine(stderr)]).toEqual([2, expect.stringMatching(/FL608.* with Node 24\.1\.0/)]);
});

it('says that it needs Node.js in another runtime', async () => {
  const asDeno = "data:text/javascript,process.versions.deno='2.0.0'";
  const { code, stderr } = await run([program[0], '--import', asDeno, main, 'list']);
  expect([code, stderr]).toEqual([2, expect.stringContaining('[FL608] Faultline needs Node.js')]);
});
