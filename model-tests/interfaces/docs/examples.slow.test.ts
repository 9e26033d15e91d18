import { join } from 'node:path';
import * as faultline from '#faultline';
import { describe, expect, it } from 'vitest';
import * as testing from '../../../src/testing/index.ts';
import { readTree, repositoryRoot } from '../../support/read-tree.ts';
import { isCode, isTest } from '../../support/source-text.ts';
import { runBlock, type GivenTest } from './run-block.ts';
import { typeProblems } from './type-problems.ts';

/** The names that an example can use without an import, by module. */
const known: Readonly<Record<string, readonly string[]>> = {
  faultline: [
    ...Object.keys(faultline),
    'Budgets',
    'LooksOf',
    'MutationsOf',
    'ProcessId',
    'Received',
    'Sent',
    'SentencesOf',
    'ViewOf',
  ],
  'faultline/testing': Object.keys(testing),
  xstate: ['assign', 'createMachine', 'setup'],
  vitest: ['expect', 'it'],
  '../../../specs/atomic-commit/spec.ts': ['atomicCommit'],
  '../../../specs/two-phase-commit/spec.ts': ['participant', 'roles', 'twoPhaseCommit'],
};

/** Every `@example` in the source, as a module. The API reference shows them. */
const examples = readTree(repositoryRoot)
  .filter((file) => file.path.startsWith('src/') && isCode(file) && !isTest(file.path))
  .flatMap(({ path, text }) =>
    [...text.matchAll(/\* @example\n([^]*?)\n *\*(?:\/| @)/g)].map(([, lines = '']) => {
      const code = lines.replace(/^ *\* ?/gm, '');
      return [path, `${importsOf(code)}\n${code}\n`] as const;
    }),
  );

function importsOf(code: string): string {
  const words = new Set(code.match(/\w+/g));
  return Object.entries(known)
    .map(([from, names]) => [from, names.filter((name) => words.has(name))] as const)
    .filter(([, names]) => names.length > 0)
    .map(([from, names]) => `import { ${names.join(', ')} } from '${from}';`)
    .join('\n');
}

describe('The examples in docstrings', () => {
  it('have no type errors', () => {
    const files = examples.map(
      ([path, text], index) =>
        [
          join(repositoryRoot, `model-tests/interfaces/docs/${index}-${path.replaceAll('/', '-')}`),
          text,
        ] as const,
    );
    expect(files.length).toBeGreaterThan(20);
    const lenient = { noUnusedLocals: false, verbatimModuleSyntax: false };
    expect(typeProblems(new Map(files), lenient)).toEqual([]);
  });

  it.each(examples)('run, and print the documented output: %s', async (_path, text) => {
    const printed: string[] = [];
    const tests: GivenTest[] = [];
    const collect = (...test: GivenTest) => void tests.push(test);
    const each = (cases: readonly string[]) => (name: string, test: (one: string) => void) =>
      cases.forEach((one) => collect(name, () => test(one)));
    await runBlock(text, {
      console: { log: (value: unknown) => void printed.push(String(value)) },
      it: Object.assign(collect, { each }),
    });
    for (const [, test] of tests) await test();
    expect(printed).toEqual(
      [...text.matchAll(/console\.log.*; \/\/ (.*)$/gm)].map(([, says]) => says),
    );
  });
});
