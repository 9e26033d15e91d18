import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repositoryRoot } from '../support/read-tree.ts';
import { codeBlocksIn } from './code-blocks.ts';
import { readPage } from './page-files.ts';
import { typeProblems } from './type-problems.ts';

// generated-pages.long.test.ts runs its commands and compares their output.
describe('The guide to too many states', () => {
  const blocks = codeBlocksIn(readPage('docs/guide/too-many-states.md'));

  it('adds the line that the profile proposes', () => {
    const outputs = blocks.filter(({ language }) => language === 'text').map(({ text }) => text);
    const [proposed = 'no line'] = /obsolete: .*/.exec(outputs.join()) ?? [];
    const declared = blocks.find(({ name }) => name === 'fewer-states.ts')?.text ?? '';
    const withoutSpaces = (code: string) => code.replaceAll(/\s/g, '');
    expect(withoutSpaces(declared)).toContain(withoutSpaces(proposed));
    expect(outputs.at(-1)).toMatch(/^Holds in all/m);
  });

  it('has no type errors', () => {
    const files = blocks.flatMap(({ name, text }) =>
      name === undefined ? [] : [[join(repositoryRoot, 'model-tests/docs', name), text] as const],
    );
    expect(files).toHaveLength(3);
    expect(typeProblems(new Map(files))).toEqual([]);
  });
});
