import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { writeOut } from './terminal.ts';

function written(text: string): string {
  let all = '';
  writeOut(text, { write: (part: unknown) => (all += String(part)) !== '' });
  return all;
}

it('prints nothing that a terminal or GitHub would obey', () => {
  expect(written('A \u001b[31mred\u001b]0;title\u0007 \u202eabc\r\n')).toBe(
    'A \\u001b[31mred\\u001b]0;title\\u0007 \\u202eabc\\r\n',
  );
  expect(written('::error::a\n  ::b\nc::d ##[error]e # [f]\n')).toBe(
    '\\u003a:error::a\n  \\u003a:b\nc::d \\u0023#[error]e # [f]\n',
  );
});

/**
 * They move the cursor, print what a spec itself prints, or run before the build is current or
 * while the program ends.
 */
const others = [
  'main.ts',
  'clone-build.ts',
  'exit.ts',
  'load/import-file.ts',
  'load/interference.ts',
  'options/options.ts',
  'progress.ts',
  'terminal.ts',
  'watch.ts',
];

it('is the only way to a terminal', () => {
  const folder = new URL('./', import.meta.url);
  const direct = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts') && !others.includes(file))
    .filter((file) =>
      /std(?:out|err)\.write\(|console\./.test(readFileSync(new URL(file, folder), 'utf8')),
    );
  expect(direct).toEqual([]);
});
