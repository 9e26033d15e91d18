import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { program } from '../cli/support/faultline.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';

const folders = [
  'docs',
  'docs/guide',
  'docs/reference',
  'docs/learn',
  'docs/how-it-works',
  'docs/adr',
];
const paths = [
  'README.md',
  'docs/protocols/index.md',
  ...folders.flatMap((folder) =>
    readdirSync(join(repositoryRoot, folder))
      .filter((name) => name.endsWith('.md'))
      .map((name) => `${folder}/${name}`),
  ),
];

/** Every command on a page, in a code block or within a sentence. */
const told = paths.flatMap((path) => {
  const page = readPage(path);
  const blocks = codeBlocksIn(page).filter(({ language }) => language === 'sh');
  const lines = blocks.flatMap(({ text }) => text.replace(/\s*\\\n\s*/g, ' ').split('\n'));
  const prose = page.replace(/^```[\s\S]*?^```$/gm, '');
  const spans = [...prose.matchAll(/`((?:npx |npm run |faultline )[^`]+)`/g)].map(([, span = '']) =>
    span.replace(/\s+/g, ' '),
  );
  return [...lines, ...spans].map((command) => [command, path] as const);
});

/** Example values for the placeholders in angle brackets. */
const filledIn = (command: string) =>
  command
    .replaceAll('<spec>', 'two-phase-commit')
    .replaceAll('<file>', 'trace.json')
    .replaceAll('<n>', '2')
    .replace(/ > \S+$/, '');

const ofFaultline = /^(?:npm run faultline -- |npx faultline |faultline )(.+)$/;
const commands = told.filter(([command]) => ofFaultline.test(command));

/** The command line from the build. It parses a command without running it. */
const { parseCommandLine } = (await import(
  pathToFileURL(join(dirname(program[1]), 'command-line.js')).href
)) as { parseCommandLine: (words: readonly string[]) => Promise<unknown> };

describe('Every command in the documentation', () => {
  it.each(commands)('is accepted by Faultline: %s (%s)', async (command) => {
    const [, given = ''] = ofFaultline.exec(filledIn(command)) ?? [];
    const words = (given.match(/"[^"]*"|[^" ]+/g) ?? []).map((word) => word.replaceAll('"', ''));
    // A name alone mentions a command, but isn't one to run.
    const whole = words.length === 1 ? [...words, '--help'] : words;
    expect(await parseCommandLine(whole)).toHaveProperty('run');
  });

  it('is a script of the repository if it runs one', () => {
    const { scripts } = JSON.parse(readPage('package.json')) as { scripts: object };
    const names = told.flatMap(([command]) => /^npm run ([\w:]+)/.exec(command)?.[1] ?? []);
    expect(names).toContain('bench');
    expect(names.filter((name) => !(name in scripts))).toEqual([]);
    expect(commands.length).toBeGreaterThan(30);
  });
});
