import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as faultlineApi from '#faultline';
import * as runtimeApi from 'faultline/runtime';
import * as testingApi from 'faultline/testing';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline } from '../cli/support/faultline.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { listPages, readPage } from '../../support/page-files.ts';
import { runBlock, testsIn } from './run-block.ts';
import { isShownBy, wordsOf } from '../../../.scripts/pages/shown-output.ts';
import { blockWith } from './spec-fragments.ts';

const readme = readPage('README.md');
const firstProtocol = readPage('docs/guide/first-protocol.md');
const library = readPage('docs/reference/library.md');
const blockNamed = (page: string, name: string) =>
  codeBlocksIn(page).find((block) => block.name === name)?.text ?? '';

describe('The first protocol in the guide', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const lock = blockNamed(firstProtocol, 'lock.ts');

  async function checked(text: string) {
    writeFileSync(join(folder, 'lock.ts'), text);
    // Run this in a new process, which hasn't loaded the old version of the file.
    const { stdout } = await faultline(['check', 'lock.ts', '--json'], { cwd: folder });
    return JSON.parse(stdout) as faultlineApi.CheckJson;
  }

  it('holds without the lease', async () => {
    const part = "after: { 5000: 'free' }";
    expect(lock).toContain(part);
    const { verdict, distinctStates } = await checked(lock.replace(part, ''));
    expect([verdict, distinctStates]).toEqual(['holds', 25]);
  });

  it('is still violated if the client works for a shorter time', async () => {
    const [, short = '', long = ''] =
      /for `(\d+)` milliseconds instead of `(\d+)`/.exec(firstProtocol) ?? [];
    expect(lock.split(long)).toHaveLength(2);
    const { verdict } = await checked(lock.replace(long, short));
    expect(verdict).toBe('violated');
  });
});

it('The guide to machines shows how its test fails', async () => {
  const guide = readPage('docs/guide/your-machine.md');
  const module = blockNamed(guide, 'checkout.test.ts').replace(/^import .*checkout.*$/m, () =>
    blockNamed(guide, 'checkout.ts').replace('export ', ''),
  );
  const [, test] = (await testsIn(module))[0]!;
  await expect(test()).rejects.toThrow(blockWith(guide, 'These events lead there').trim());
});

describe('The page about the library', () => {
  it('has a program that checks and prints', async () => {
    const printed: unknown[][] = [];
    const console = { log: (...values: unknown[]) => void printed.push(values) };
    await runBlock(blockNamed(library, 'check.mts'), { console });
    const [verdict, chart] = printed;
    expect(verdict).toEqual(['holds', 23_256]);
    expect(String(chart)).toContain('✗ crash');
  });

  it('has short examples that run', async () => {
    const examples = codeBlocksIn(library).filter(
      ({ name, text }) => name === undefined && text.startsWith('import '),
    );
    const printed: unknown[] = [];
    const console = { log: (value: unknown) => void printed.push(value) };
    for (const { text } of examples) await runBlock(text, { console });
    expect(printed).toEqual(['no violation found']);
  });

  it('names functions that exist', () => {
    const sections = library.slice(library.indexOf('\n## Other functions'));
    const cells = [...sections.matchAll(/^\| (`[a-zA-Z`, ]+`) \|/gm)].map(([, cell]) => cell);
    const declared = library.match(/(?<=^function )\w+/gm) ?? [];
    const names = [...declared, ...(cells.join().match(/\w+/g) ?? [])];
    expect(names.length).toBeGreaterThan(15);
    const exported = { ...faultlineApi, ...runtimeApi, ...testingApi };
    expect(names.filter((name) => !(name in exported))).toEqual([]);
  });
});

describe('The README', () => {
  it('links to an index of every page of the guide and the reference', () => {
    expect(readme).toContain('](docs/reference/index.md)');
    const index = readPage('docs/reference/index.md');
    const links = [
      ...listPages('docs/guide').map((name) => `../guide/${name}`),
      ...listPages('docs/reference').filter((name) => name !== 'index.md'),
    ];
    expect(links.filter((link) => !index.includes(`](${link})`))).toEqual([]);
  });

  it('shows the code of specs/examples/payment.ts', () => {
    const codeOf = (text: string) => text.replace(/^(?:\/\/.*\n)+/, '');
    expect(codeOf(blockNamed(readme, 'payment.ts'))).toBe(
      codeOf(readPage('specs/examples/payment.ts')),
    );
  });

  it('uses scripts that exist', () => {
    const { scripts } = JSON.parse(readPage('package.json')) as { scripts: object };
    const used = [...readme.matchAll(/npm (?!ci|run|pack|install)(?:run )?(\w+)/g)].map(
      ([, name = '']) => name,
    );
    expect(used).toContain('start');
    expect(used.filter((name) => !(name in scripts))).toEqual([]);
  });

  it.each(pages())('links to files that exist: %s', (page) => {
    const targets = [...readPage(page).matchAll(/\]\((?!https?:|#)([^)#]+)[^)]*\)/g)];
    const missing = targets
      .map(([, target = '']) => join(repositoryRoot, dirname(page), target))
      .filter((target) => !existsSync(target));
    expect(missing).toEqual([]);
  });
});

describe('A quoted output', () => {
  it('can omit lines, and differ in time and memory', () => {
    const output = 'a\nb\nc\n5 generated, depth 3; 0.02 s, 9 states/s, 1.0 KiB\nd\n';
    const shown = 'a\n…\n5 generated, depth 3; 7.5 s,\n4 states/s, 2.5 MiB\nd\n';
    expect(isShownBy(shown, output)).toBe(true);
    expect(isShownBy(shown.replace('depth 3', 'depth 4'), output)).toBe(false);
    expect(isShownBy(shown.replace('…\n', ''), output)).toBe(false);
    expect(isShownBy(shown.replace('\nd', ''), output)).toBe(false);
  });

  it('comes from a command that runs Faultline', () => {
    expect(wordsOf('npm start')).toEqual(['check', 'two-phase-commit']);
    expect(wordsOf('npm start -- --json')).toEqual(['check', 'two-phase-commit', '--json']);
    expect(wordsOf('npx faultline check a.ts --mermaid')).toEqual(['check', 'a.ts', '--mermaid']);
    expect(() => wordsOf('npm test')).toThrow('does not run Faultline');
  });
});

/** The hand-written pages of the repository. */
function pages(): readonly string[] {
  const under = (folder: string) =>
    readdirSync(join(repositoryRoot, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.md') && !isWritten(path))
      .map((path) => join(folder, path));
  return ['README.md', '.github/CONTRIBUTING.md', ...under('specs'), ...under('docs')];
}

/** Whether a page is generated when the site is built, and therefore not committed. */
function isWritten(path: string): boolean {
  return /^(?:\.vitepress|reference\/api|protocols\/(?!index\.md))/.test(path);
}
