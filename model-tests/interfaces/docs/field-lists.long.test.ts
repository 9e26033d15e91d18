import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { FieldLists } from '../../../.scripts/pages/field-lists.ts';
import { loadTypes, optionsOfModule } from '../../../.scripts/pages/public-types.ts';
import { repositoryRoot } from '../../support/read-tree.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-types-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  join(folder, 'module.ts'),
  `interface Limit {
    /** The most. */
    max: number | 'unbounded';
  }
  interface RunOptions {
    /** See {@link run}. */
    limits?: Limit[];
    /** @internal */
    isHidden?: boolean;
  }
  export function run(options: RunOptions) {}
  export function again(given: RunOptions & { times: number }) {}
  /** @internal */
  export function hidden(options: RunOptions) {}`,
);
const file = relative(repositoryRoot, join(folder, 'module.ts'));
const program = loadTypes([file]);
const functions = optionsOfModule(program, file);

function sectionsOf(count: number): readonly string[] {
  const lists = new FieldLists(program.getTypeChecker(), new Map());
  const sections = functions
    .slice(0, count)
    .map(({ name, type }) => lists.section({ title: name, type }));
  return [...sections, ...lists.nestedSections()];
}

describe('The generator of the reference', () => {
  it('finds the public functions that take options', () => {
    expect(functions.map(({ name }) => name)).toEqual(['run', 'again']);
  });

  it('describes public options, and their nested types', () => {
    expect(sectionsOf(1)).toEqual([
      '### `run`\n\n- `limits?` (list of [Limit](#limit)): See `run`.',
      "### `Limit`\n\n- `max` (`'unbounded'` | number): The most.",
    ]);
  });

  it('fails on a field without a docstring', () => {
    expect(() => sectionsOf(2)).toThrow(
      /Write a docstring for each field:\n.*module\.ts:12 times$/,
    );
  });
});
