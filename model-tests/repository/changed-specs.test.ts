import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hashCode } from '../support/changed-specs.ts';

const spec =
  "import { role } from '#faultline';\nimport { count } from './sizes.ts';\nrole(count);";
const sizes = 'export const count = 3;';

it.each([
  ['a change of the spec', spec.replace('role(count)', 'role(count + 1)'), sizes, true],
  ['a change of a file that it imports', spec, sizes.replace('3', '4'), true],
  ['a comment or a type', `// A spec.\n${spec}`, 'export const count: number =\n  3;', false],
])('the hash of a spec after %s', (_, changedSpec, changedSizes, differs) => {
  expect(hashFiles(changedSpec, changedSizes) !== hashFiles(spec, sizes)).toBe(differs);
});

function hashFiles(specText: string, sizesText: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'spec.ts'), specText);
  writeFileSync(join(folder, 'sizes.ts'), sizesText);
  return hashCode(join(folder, 'spec.ts'));
}
