import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { warmFaultline } from '../cli/support/warm.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { runBlock } from './run-block.ts';

it('The reference generates a page and its pictures from a program', async () => {
  const blocks = codeBlocksIn(readPage('docs/reference/documentation.md'));
  const { text = '' } = blocks.find(({ name }) => name === 'pages.mts') ?? {};
  const files = new Map<unknown, unknown>();
  const console = { log: (path: unknown, length: unknown) => void files.set(path, length) };
  await runBlock(text, { console });
  const folder = 'two-phase-commit-abstract/';
  expect([...files.keys()].slice(0, 8)).toEqual([
    'two-phase-commit-abstract.md',
    `${folder}report.md`,
    `${folder}automaton-transactionManager.svg`,
    `${folder}automaton-resourceManager.svg`,
    ...['good-run', 'chart-transactionManager', 'chart-resourceManager', 'messages'].map(
      (name) => `${folder}${name}.svg`,
    ),
  ]);
  expect(Math.min(...([...files.values()] as number[]))).toBeGreaterThan(300);
});

it('A protocol of a single chart gets a page', async () => {
  const text = `
import { defineProtocol, role } from 'faultline';
import { createMachine } from 'xstate';

export const light = createMachine({
  id: 'light',
  initial: 'red',
  states: { red: { on: { press: 'green' } }, green: { after: { 20_000: 'red' } } },
});

export const crossing = defineProtocol({
  id: 'crossing',
  title: 'A crossing',
  roles: () => ({ light: role(light, { stimuli: ['press'] }) }),
});
`;
  const folder = mkdtempSync(join(tmpdir(), 'faultline-guide-'));
  const file = join(folder, 'crossing.ts');
  writeFileSync(file, text);
  expect(await warmFaultline(['docs', file, '--out', folder])).toMatchObject({
    code: 0,
    stderr: '',
  });
  expect(readFileSync(join(folder, 'crossing.md'), 'utf8')).toContain(
    '| `red` | `press` | `green` |',
  );
  rmSync(folder, { recursive: true });
});
