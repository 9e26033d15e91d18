import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { isFolderOrGlob, sourceFiles } from './source-files.ts';

it.each([
  ['app/**/*.machine.{ts,tsx}', 'app/a/b/door.machine.tsx', 'app/a/door.ts'],
  ['app/**/*.ts', 'app/door.ts', 'apple/door.ts'],
  ['packages/*/src', 'packages/shop/src/a/door.ts', 'packages/shop/lib/door.ts'],
  ['(site)/d?or.ts', '(site)/door.ts', '(site)/door.tsx'],
  ['app/*/[slug].ts', 'app/blog/[slug].ts', 'app/blog/s.ts'],
  ['app/{a,[id]}', 'app/[id]/door.ts', 'app/i/door.ts'],
  ['app/*/', 'app/a/.door.ts', 'lib/a/.door.ts'],
])('the glob %s covers %s, but not %s', (glob, inside, outside) => {
  const { covers } = sourceFiles(glob);
  expect([covers(resolve(inside)), covers(resolve(outside))]).toEqual([true, false]);
});

it('takes a word for a folder unless a spec has this name', () => {
  expect([isFolderOrGlob('src', []), isFolderOrGlob('src', ['src'])]).toEqual([true, false]);
});
