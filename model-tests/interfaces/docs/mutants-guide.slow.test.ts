import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MutateJson } from '#faultline';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline, linesTooLong, type RunOptions } from '../cli/support/faultline.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { isShownBy } from '../../../.scripts/pages/shown-output.ts';
import { typeProblems } from './type-problems.ts';

const blocks = codeBlocksIn(readPage('docs/guide/mutants.md'));
const blockWith = (start: string) => blocks.find(({ text }) => text.startsWith(start))?.text ?? '';
const first = blocks.find(({ name }) => name === 'outbox.ts')?.text ?? '';
const withField = (spec: string, field: string) =>
  spec.replace('  properties: (', (line) => field + line);
const better = first
  .replace('({ eventually }) => ({\n', `({ eventually, invariant }) => ({\n`)
  .replace('    allShipped:', (line) => blockWith('shippedOnce') + line);

const folder = mkdtempSync(join(tmpdir(), 'faultline-mutants-'));
afterAll(() => rmSync(folder, { recursive: true }));

function runOn(spec: string, line: string, options: RunOptions = {}) {
  const cwd = mkdtempSync(join(folder, 'spec-'));
  writeFileSync(join(cwd, 'outbox.ts'), spec);
  const [command = '', ...words] = line.split(' ');
  return faultline([command, 'outbox.ts', ...words], { cwd, ...options });
}

const limits = '--states-max 500 --retry-seconds 600';

describe('The guide to mutants', () => {
  it('catches the survivor with the new property', async () => {
    const line = 'mutate --mutant warehouse:on.order.0:true';
    const [before, after] = [await runOn(first, line), await runOn(better, line)];
    expect([before.code, after.code]).toEqual([1, 0]);
    const shown = blockWith('An outbox (one): 1 mutant');
    expect(isShownBy(shown, after.stdout), after.stdout).toBe(true);
  });

  it('leaves no survivor without a reason', async () => {
    const { code, stdout } = await runOn(
      withField(better, blockWith('survivors')),
      `mutate ${limits}`,
    );
    expect(stdout).toContain('14 mutants, 10 caught, 3 survive, 1 cut off');
    expect(linesTooLong(stdout)).toEqual([]);
    expect(code).toBe(3);
  });

  it('has entries that compile and run when they are pasted', async () => {
    const { stdout } = await runOn(better, `mutate ${limits} --json`);
    const entries = (JSON.parse(stdout) as MutateJson).mutants.map(({ entry }) => entry);
    const pasted = withField(better, `mutations: {\n${entries.join('\n')}\n},\n`);
    const path = join(repositoryRoot, 'docs/guide/mutants/outbox.ts');
    expect(typeProblems(new Map([[path, pasted]]))).toEqual([]);
    const check = await runOn(pasted, 'check --mutation warehouse-on-order-0-true');
    expect([check.code, check.stdout]).toEqual([1, expect.stringContaining('shippedOnce')]);
  });
});

describe('faultline mutate', () => {
  it('prints the results so far after Ctrl-C', async () => {
    // Only the mutant that publishes forever gets this far.
    const telling = first.replace(
      '(view) => new Set(',
      "(view) => view.process('relay').context.cursor >= 0 && new Set(",
    );
    const endless = withField(
      telling,
      "constraint: (view) => (view.process('relay').context.cursor === 300 && console.error('far'), true),\n",
    );
    let isPressed = false;
    const { code, stdout } = await runOn(endless, 'mutate --states-max 100000000', {
      onStderr: (stderr, child) => {
        if (!isPressed && stderr.includes('far')) isPressed = child.kill('SIGINT');
      },
    });
    expect([code, stdout]).toEqual([130, expect.stringMatching(/not checked;\sinterrupted/)]);
  });

  it('suggests the nearest name of a mutant', async () => {
    const { code, stderr } = await runOn(first, 'mutate --mutant warehouse:on.order.0:ture');
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/FL410[^]*warehouse:on.order.0:true/),
    ]);
  });
});
