import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageFolder } from '../../src/package-files.ts';

it('gives each file of the long tests to exactly one slow job of .ci/run', () => {
  const script = readFileSync(join(packageFolder, '.ci/run'), 'utf8');
  const jobs = [...script.matchAll(/longTests '[\w-]+' 'slow' (.*) ;;/g)];
  const [helper] = /^testFiles\(\).*/m.exec(script)!;
  const files = jobs.flatMap(([, words]) => {
    const options = { cwd: packageFolder, encoding: 'utf8' } as const;
    return listFiles(
      execFileSync('bash', ['-c', `${helper}; echo -n ${words}`], options).split(' '),
    );
  });
  expect(files.sort()).toEqual(listFiles([]).sort());
});

/** The files that `npm run test:long` runs with these arguments. */
function listFiles(words: readonly string[]): string[] {
  const list = 'list --filesOnly --config .config/vitest.config.ts --project models --project long';
  const argv = ['node_modules/vitest/vitest.mjs', ...list.split(' '), ...words];
  return execFileSync(process.execPath, argv, { cwd: packageFolder, encoding: 'utf8' })
    .trim()
    .split('\n');
}
