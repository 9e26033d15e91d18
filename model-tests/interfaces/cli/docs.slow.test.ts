import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { faultline, shell } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-docs-'));
const spec = join(folder, 'lamp.ts');
const out = join(folder, 'out');
const page = join(out, 'lamp.md');
/** Rejoins a text whose lines were wrapped because the path of the folder is long. */
const unbroken = (text: string) => text.replaceAll(/\n(?=.)/g, ' ');
const docsInto = async (into: string, more: readonly string[]) => {
  const outcome = await faultline(['docs', spec, '--out', into, ...more]);
  return { ...outcome, stdout: unbroken(outcome.stdout) };
};
const docs = (...more: readonly string[]) => docsInto(out, more);

/** A lamp that can be switched on, and breaks after this many presses. */
const lamp = (presses: number) => `
import { alterChart, defineProtocol, integer, role } from 'faultline';
import { assign, setup } from 'xstate';
const lamp = setup({
  types: { context: {} as { presses: number }, events: {} as { type: 'press' } },
  guards: { lasts: ({ context }) => context.presses < ${presses} },
  actions: { count: assign({ presses: ({ context }) => context.presses + 1 }) },
}).createMachine({
  id: 'lamp', context: { presses: 0 }, initial: 'off',
  states: {
    off: { on: { press: [{ guard: 'lasts', target: 'on', actions: 'count' }, 'broken'] } },
    on: { on: { press: 'off' } },
    broken: {},
  },
});
export const protocol = defineProtocol({
  id: 'lamp', title: 'A lamp | that breaks', source: 'Edison 1880',
  parameters: { lamps: integer({ min: 1, max: 2, default: 1 }) },
  sizes: { one: {}, two: { lamps: 2 } },
  roles: ({ lamps }: { lamps: number }) => ({
    lamp: role(lamp, { count: lamps, stimuli: [{ type: 'press' }] }),
  }),
  properties: ({ invariant, reachable }) => ({
    whole: invariant('no lamp breaks', (view) => !view.all('lamp').some((one) => one.matches('broken'))),
    canShine: reachable('a lamp shines', (view) => view.all('lamp').some((one) => one.matches('on'))),
  }),
  expectations: { whole: 'violated' },
  mutations: {
    'weak': {
      says: 'a lamp breaks at once', violates: 'whole', steps: 1,
      charts: { lamp: (chart) => alterChart(chart, { states: { off: { on: { press: 'broken' } } } }) },
    },
  },
});
`;

beforeAll(() => {
  writeFileSync(spec, lamp(2));
});
afterAll(() => rmSync(folder, { recursive: true }));

describe('faultline docs', () => {
  it('writes a page with pictures for a spec outside this repository', async () => {
    const { code, stdout, stderr } = await docs();
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toContain('(3 checks run, 0 cached)');
    const text = readFileSync(page, 'utf8');
    expect(text).toContain('# A lamp | that breaks\n');
    expect(text).toContain('| `one` |  | as expected | 6 |');
    expect(text).toContain('| `two` | `lamps=2` | as expected |');
    expect(text).toContain('| always: no lamp breaks | violated, as expected, 5 steps |');
    expect(text).toContain('| `off` | `press` | `lasts` | `count` | `on` |');
    expect(readFileSync(join(out, 'lamp/chart-lamp.svg'), 'utf8')).toContain('2 ×');
    expect(text).toContain('faultline check');
    expect(text).toContain(
      '### `weak`\n\nA lamp breaks at once.\n\n<details>\n<summary>A counterexample in 1 step<',
    );
    expect(text).toContain('\n1. lamp1: event press.<br />lamp1 off → on; lamp1 presses: 0 → 1\n');
    const pictures = [...text.matchAll(/!\[[^\]]+\]\(([^)]+)\)/g)].map(([, path = '']) => path);
    expect(pictures).toEqual([
      'lamp/automaton-lamp.svg',
      'lamp/good-run.svg',
      'lamp/chart-lamp.svg',
      'lamp/states.svg',
      'lamp/one.whole.svg',
      'lamp/way-lamp.svg',
      'lamp/weak.whole.svg',
      'lamp/one.canShine.svg',
    ]);
    expect(readFileSync(join(out, 'lamp/way-lamp.svg'), 'utf8')).toContain('here: lamp');
    for (const path of pictures) {
      expect(readFileSync(join(out, path), 'utf8')).toMatch(/^<svg [^]*<\/svg>\n$/);
    }
  });

  it('refuses a chart that is too large for a picture before it checks anything', async () => {
    const large = 'model-tests/sample-specs/crossing-arrows.ts';
    const into = join(folder, 'large');
    const { code, stdout, stderr } = await faultline(['docs', large, '--out', into]);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr).toContain('[FL601] The chart "wanderer" is too large for a picture');
    expect(readdirSync(into)).toEqual([]);
  });

  it('reuses all results while the spec is unchanged', async () => {
    const { code, stdout } = await docs();
    expect(code).toBe(0);
    expect(stdout).toMatch(/up to date \(0 checks run, 3 cached\)\.\n$/);
  });

  it('lists outdated files with --check, and changes nothing', async () => {
    expect(await docs('--check')).toMatchObject({ code: 0 });
    const before = readFileSync(page, 'utf8');
    writeFileSync(spec, lamp(3));
    const { code, stdout, stderr } = await docs('--check');
    expect(code).toBe(1);
    expect(unbroken(stdout)).toContain(
      'out of date: lamp.md, lamp/automaton-lamp.svg, lamp/chart-lamp.svg, lamp/states.svg, lamp/one.whole.svg',
    );
    expect(stderr).toContain(`npx faultline docs ${spec} --out ${out}`);
    expect(readFileSync(page, 'utf8')).toBe(before);
    expect(await docs()).toMatchObject({ code: 0 });
    expect(readFileSync(page, 'utf8')).toContain('violated, as expected, 7 steps');
    expect(await docs('--check')).toMatchObject({ code: 0 });
  });

  it('repeats every check if it cannot read its cache', async () => {
    writeFileSync(join(out, '.faultline-docs.json'), '{ "format": "faultline-docs", ');
    expect((await docs()).stdout).toContain('(3 checks run, 0 cached)');
  });

  it('checks only the given sizes and mutations, and lists the omitted ones', async () => {
    await docs();
    const few = join(folder, 'few');
    const named = (...more: readonly string[]) => docsInto(few, more);
    const text = () => readFileSync(join(few, 'lamp.md'), 'utf8');
    expect((await named('--size', 'two')).stdout).toContain('(1 check run, 0 cached)');
    expect(text()).toContain(
      '**Not checked for this page:** the sizes `one`, and 1 of 1 mutations. For a page about all',
    );
    expect(text()).toContain('| a lamp breaks at once | `whole` | `npx faultline check');
    expect(text()).not.toContain('### `weak`');
    expect(text()).not.toContain('check ' + spec + ' --size one');
    const chartOfTwo = readFileSync(join(few, 'lamp/chart-lamp.svg'), 'utf8');
    // The arrow counts are recomputed for another first size, but cached results are kept.
    const both = await named('--size', 'one,two', '--mutation', 'weak');
    expect(both.stdout).toContain('(2 checks run, 1 cached)');
    expect(text()).not.toContain('Not checked');
    expect(text()).toBe(readFileSync(page, 'utf8'));
    expect((await named('--size', 'two')).stdout).toContain('(0 checks run, 1 cached)');
    expect(readFileSync(join(few, 'lamp/chart-lamp.svg'), 'utf8')).toBe(chartOfTwo);
    expect((await named()).stdout).toContain('(0 checks run, 3 cached)');
    expect(text()).toBe(readFileSync(page, 'utf8'));
  });

  it('stops a check at the memory limit, and repeats it the next time', async () => {
    const small = join(folder, 'small');
    const words = ['two-phase-commit-abstract', '--size', 'large', '--memory-max', '1'];
    for (let run = 0; run < 2; run += 1) {
      const { code, stdout } = await faultline(['docs', ...words, '--out', small]);
      expect(code).toBe(0);
      expect(unbroken(stdout)).toContain('(1 check run, 0 cached)');
    }
    const text = readFileSync(join(small, 'two-phase-commit-abstract/report.md'), 'utf8');
    expect(text).toContain('| `large` | `resourceManagers=9` | unknown: cut off |');
  });

  it('removes the picture of a deleted mutation, but no file that it has not written', async () => {
    const picture = join(out, 'lamp/weak.whole.svg');
    const copy = join(out, 'lamp/mine.svg');
    writeFileSync(copy, readFileSync(picture));
    expect(await docs('--check')).toMatchObject({ code: 0 });
    writeFileSync(spec, lamp(3).replace("'weak'", "'frail'"));
    const { code, stdout } = await docs('--check');
    const stale = 'date: lamp.md, lamp/frail.whole.svg, lamp/weak.whole.svg (';
    expect([code, stdout]).toEqual([1, expect.stringContaining(stale)]);
    expect((await docs()).stdout).toContain('2 files of 9 written, 1 removed, ');
    expect([existsSync(picture), existsSync(copy)]).toEqual([false, true]);
    writeFileSync(spec, lamp(3));
    expect(await docs()).toMatchObject({ code: 0 });
  });

  it('leaves every file unchanged if the disk is full, and continues once there is space', async () => {
    const files = () => readdirSync(out, { recursive: true, encoding: 'utf8' }).sort();
    const before = { files: files(), page: readFileSync(page, 'utf8') };
    writeFileSync(spec, lamp(4));
    // No file can be larger than 4 KiB.
    const full = await shell(`ulimit -f 4; faultline docs '${spec}' --out '${out}'`);
    expect([full.code, full.stdout]).toEqual([2, '']);
    expect(unbroken(full.stderr)).toMatch(/^\[FL604\] "\S+" cannot be written: EFBIG: /);
    expect({ files: files(), page: readFileSync(page, 'utf8') }).toEqual(before);
    expect(await docs()).toMatchObject({ code: 0 });
    expect(readFileSync(page, 'utf8')).toContain('violated, as expected, 9 steps');
    writeFileSync(spec, lamp(3));
    expect(await docs()).toMatchObject({ code: 0 });
  });

  it('explains the protocol first if it has a README, and moves the results to a report', async () => {
    const readme = join(folder, 'README.md');
    writeFileSync(readme, '# The lamp\n\nIt *shines*, see [the rest](rest.md).\n\n## Elsewhere\n');
    const into = join(folder, 'explained');
    expect(await docsInto(into, [])).toMatchObject({ code: 0 });
    rmSync(readme);
    const page = readFileSync(join(into, 'lamp.md'), 'utf8');
    expect(page).toContain('# A lamp | that breaks\n\nIt *shines*, see the rest.\n\n[How does it');
    expect(page).toMatch(/automaton-lamp\.svg[^]*lamp\/good-run\.svg[^]*It does not guarantee:/);
    const report = readFileSync(join(into, 'lamp/report.md'), 'utf8');
    expect(report).toContain('| always: no lamp breaks | violated, as expected, ');
  });

  it('describes a state by its comment, and writes the page again if only that changes', async () => {
    const into = join(folder, 'commented');
    const plain = readFileSync(spec, 'utf8');
    for (const comment of ['It is dark.', 'It is cold.']) {
      writeFileSync(spec, plain.replace('states: {', `states: {\n// ${comment}`));
      expect(await docsInto(into, [])).toMatchObject({ code: 0 });
      expect(readFileSync(join(into, 'lamp.md'), 'utf8')).toContain(`| ${comment} |`);
    }
    writeFileSync(spec, plain);
  });

  it('rejects a size or mutation that the spec does not have', async () => {
    expect((await docs('--size', 'three')).stderr).toContain('[FL103]');
    expect((await docs('--mutation', 'strong')).stderr).toContain('[FL105]');
    expect((await docs('--size', 'one,')).stderr).toContain('give names with commas');
  });

  it('never overwrites a file that it has not written: FL605', async () => {
    const other = join(folder, 'other');
    mkdirSync(other);
    writeFileSync(join(other, 'lamp.md'), 'Mine.\n');
    const { code, stderr } = await faultline(['docs', spec, '--out', other]);
    expect(code).toBe(2);
    expect(stderr).toContain('[FL605]');
    expect(readFileSync(join(other, 'lamp.md'), 'utf8')).toBe('Mine.\n');
    expect(existsSync(join(other, 'lamp'))).toBe(false);
    // A file of the user has the name of the folder for pictures.
    renameSync(join(other, 'lamp.md'), join(other, 'lamp'));
    expect((await faultline(['docs', spec, '--out', other])).stderr).toContain('[FL605]');
    expect(readFileSync(join(other, 'lamp'), 'utf8')).toBe('Mine.\n');
    expect(existsSync(join(other, 'lamp.md'))).toBe(false);
    const kept = join(other, '.faultline-docs.json');
    writeFileSync(kept, '{ "mine": true }');
    expect((await faultline(['docs', spec, '--out', other])).stderr).toContain('[FL605]');
    expect(readFileSync(kept, 'utf8')).toBe('{ "mine": true }');
  });

  it('rejects two specs that would write the same page', async () => {
    const copy = join(folder, 'copy.ts');
    writeFileSync(copy, readFileSync(spec));
    const { code, stderr } = await faultline(['docs', spec, copy, '--out', out]);
    expect([code, stderr]).toEqual([2, expect.stringContaining('both have the id "lamp"')]);
  });

  it('rejects a malformed chart, and keeps the existing pages', async () => {
    const good = lamp(3);
    const files = () => [page, join(out, 'lamp/states.svg'), join(out, '.faultline-docs.json')];
    const texts = () => files().map((path) => readFileSync(path, 'utf8'));
    const before = texts();
    const refused = async (chart: string) => {
      expect(chart).not.toBe(good);
      writeFileSync(spec, chart);
      const { code, stdout, stderr } = await docs();
      expect([code, stdout, texts()]).toEqual([2, '', before]);
      return stderr;
    };
    const noTarget = await refused(good.replace("press: 'off'", "press: 'dark'"));
    expect(noTarget).toMatch(/^\[FL211\] XState does not accept a chart of "[^]* 'dark' does/);
    writeFileSync(spec, good);
  });

  it('rejects an output folder that cannot be created, and a command without a spec', async () => {
    const folders = await faultline(['docs', spec, '--out', join(spec, 'out')]);
    expect(folders.code).toBe(2);
    expect(folders.stderr).toContain('[FL604]');
    // Not even root can create a folder in /proc. An attempt to create its parents first would
    // never end.
    const inProc = await faultline(['docs', spec, '--out', '/proc/out/pages']);
    expect([inProc.code, inProc.stderr]).toEqual([2, expect.stringContaining('[FL604]')]);
    expect((await faultline(['docs'])).stderr).toContain('"docs" needs a <spec…>.');
  });
});

describe('a page written by faultline docs', () => {
  const own = join(folder, 'clocks');
  let text = '';
  beforeAll(async () => {
    const choices = ['--size', 'tiny', '--mutation', 'no-tie-break', '--states-max', '400'];
    await faultline(['docs', 'lamport-clocks', ...choices, '--out', own]);
    text = readFileSync(join(own, 'lamport-clocks/report.md'), 'utf8');
  });

  it('gives the commands that redraw its charts, message flow and state graph', async () => {
    const drawn = [
      ...text.matchAll(/\]\((\S+\.svg)\)\n(?:\n[^`\n]+\n)?\n```sh\nnpx faultline (.+)\n/g),
    ];
    expect(drawn.map(([, path = '']) => posix.basename(path))).toEqual([
      'chart-process.svg',
      'messages.svg',
      'monitor-clockCondition.svg',
      'states.svg',
    ]);
    for (const [, path = '', command = ''] of drawn) {
      const svg = readFileSync(join(own, 'lamport-clocks', path), 'utf8').replace(/<!--.*?-->/, '');
      expect((await faultline(command.split(' '))).stdout).toBe(svg);
    }
  });

  it('gives the command that reproduces its state count, even with a limit on states', async () => {
    const [, command = ''] = /\nnpx faultline (check .*--size tiny.*)\n/.exec(text) ?? [];
    const { stdout } = await faultline([...command.split(' '), '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ distinctStates: 400, ending: 'statesMax' });
  });

  it('gives the command that reproduces its coverage', async () => {
    const { 0: found = '', 1: command = '' } =
      /\n## Coverage\n[^]*```sh\nnpx faultline (.+)\n```\n/.exec(text) ?? [];
    expect(found).toMatch(/exercises \d+ of \d+ /);
    const again = join(folder, 'again');
    expect(await faultline([...command.split(' '), '--out', again])).toMatchObject({ code: 0 });
    expect(readFileSync(join(again, 'lamport-clocks/report.md'), 'utf8')).toBe(text);
  });

  it('links a counterexample to the lab', async () => {
    const [, link = ''] =
      /in the lab \(`npx faultline lab lamport-clocks`\): `(#\S+)`/.exec(text) ?? [];
    expect(await faultline(['replay', link])).toMatchObject({ code: 1, stderr: '' });
  });
});

it('documents Raft, and finds the pages up to date the second time', async () => {
  const seconds: string[] = [];
  const timed = async () => {
    const begin = performance.now();
    const { stdout } = await faultline([
      'docs',
      'raft',
      '--size',
      'tiny',
      '--out',
      join(folder, 'raft'),
    ]);
    seconds.push(((performance.now() - begin) / 1000).toFixed(1));
    return unbroken(stdout);
  };
  expect(await timed()).toContain('(1 check run, 0 cached)');
  expect(await timed()).toContain('up to date (0 checks run, 1 cached)');
  const text = readFileSync(join(folder, 'raft/raft/report.md'), 'utf8');
  // This size uses neither pre-votes nor fsync, so the chart doesn't have them.
  expect(text).toMatch(/^\| `requestVote` \|/m);
  expect(text).not.toMatch(/^\| `(preVote|fsync)` \|/m);
  // Printed for information: the targets are 20 s and 2 s, but the test must not fail on a busy
  // machine.
  console.log(`faultline docs raft --size tiny: ${seconds.join(' s, then ')} s`);
});

describe('faultline docs for a single machine', () => {
  const documented = async (name: string, config: string, ...more: readonly string[]) => {
    const file = join(folder, `${name}.ts`);
    writeFileSync(
      file,
      `import { assign, createMachine } from 'xstate';\nexport const ${name} = createMachine(${config});`,
    );
    const outcome = await faultline(['docs', file, '--out', join(folder, name), ...more]);
    return { ...outcome, text: readFileSync(join(folder, name, `${name}.md`), 'utf8') };
  };

  it('shows the chart of one that cannot be checked, and the reason', async () => {
    const { code, text } = await documented(
      'door',
      `{ context: { get log() { return 1; } }, initial: 'open', states: { open: { on: { shut: { guard: 'isClear', target: 'shut' } } }, shut: {} } }`,
      '--findings',
    );
    expect(code).toBe(0);
    expect(text).toContain('| `open` | `shut`<br />if `isClear` | `shut` |');
    expect(text).toContain('## Why it was not checked');
    expect(text).toContain('is a getter, which is not plain data');
    expect(readdirSync(join(folder, 'door/door'))).toEqual(['chart-door.svg']);
  });

  it('visits as many states as a check does when the context grows forever', async () => {
    const { code, text } = await documented(
      'counter',
      `{ context: { count: 0 }, on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } } }`,
      '--findings',
    );
    expect(code).toBe(0);
    expect(text).toMatch(/^npx faultline check .* --states-max 2000$/m);
    expect(text).toContain('states were visited, and there are more.');
    expect(text).not.toContain('## Its states');
    const picture = readFileSync(join(folder, 'counter/counter/chart-counter.svg'), 'utf8');
    expect(picture).not.toContain('How many of the steps');
  });

  it('links to the pictures of the machines that it runs', async () => {
    const { code, text } = await documented(
      'parent',
      `{ invoke: { src: createMachine({ id: 'child', initial: 'a', states: { a: {} } }) } }`,
    );
    expect(code).toBe(0);
    expect(text).toContain(
      '| [`child`](#chart-parent.child) | machine | invoked by the whole machine |',
    );
    expect(text).toContain(
      '<a id="chart-parent.child"></a>\n\n## `child`\n\n![The statechart of child](parent/chart-parent.child.svg)',
    );
    const picture = (name: string) => readFileSync(join(folder, 'parent/parent', name), 'utf8');
    expect(picture('chart-parent.child.svg')).toContain('data-state="a"');
  });
});

describe('faultline docs --into', () => {
  const file = join(folder, 'small-lamp.ts');
  const readme = join(folder, 'NOTES.md');
  const marked = (name: string) => `<!-- generated: ${name} -->\nold\n<!-- end -->\n`;
  const into = (...more: readonly string[]) =>
    faultline(['docs', file, '--size', 'one', '--into', readme, ...more]);
  beforeAll(() => writeFileSync(file, lamp(1)));

  it('fills the marked sections, keeps the rest, and notices when they are out of date', async () => {
    const page = `# Mine\n\n${marked('sizes')}\nMy words.\n\n${marked('properties')}${marked('other')}`;
    writeFileSync(readme, page);
    expect([(await into('--check')).code, readFileSync(readme, 'utf8')]).toEqual([1, page]);
    expect((await into()).code).toBe(0);
    const text = readFileSync(readme, 'utf8');
    // Off, on, off again, and broken.
    expect(text).toContain('| `one` | as expected | 4 | 4 | 4 |\n');
    expect(text).toContain(
      '| `whole` | always: no lamp breaks | violated, as expected, 3 steps |\n',
    );
    expect(text).toMatch(/^# Mine\n\n<!-- generated: sizes -->\n[^]*\n\nMy words\.\n\n/);
    expect(text.endsWith(marked('other'))).toBe(true);
    expect((await into('--check')).code).toBe(0);
  });

  it.each([
    ['no section', '# Mine\n'],
    ['a section without an end', `<!-- generated: properties -->\nMy words.\n${marked('sizes')}`],
  ])('refuses a file with %s, and says how to mark one', async (_, page) => {
    writeFileSync(readme, page);
    const { code, stderr } = await into();
    expect([code, readFileSync(readme, 'utf8')]).toEqual([2, page]);
    expect(unbroken(stderr)).toContain('<!-- generated: properties -->');
  });
});
