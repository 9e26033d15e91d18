import { describe, expect, it } from 'vitest';
import { readPage } from '../docs/page-files.ts';
import { checkRows } from './check-rows.ts';
import type { Rows } from './row.ts';

const tests: Rows = { ...checkRows };

const [, section = ''] = readPage('docs/reference/verdicts.md').split(
  /^## What does a green result cover\?$|^## What "holds" assumes$/m,
);

/** The rows of the table. An empty first cell repeats the one above it. */
const rows = section
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .slice(2)
  .map((line) => line.split('|').map((cell) => cell.trim()))
  .map(([, , when = '', , ending = ''], index, all) => {
    const subject = all.findLast(([, first], at) => at <= index && first !== '')?.[1] ?? '';
    return { subject: subject.replaceAll('`', ''), when, ending };
  });

describe('the table of green results', () => {
  it('has a test for each row, and a row for each test', () => {
    const tested = Object.entries(tests).flatMap(([subject, own]) =>
      Object.keys(own).map((when) => `${subject}: ${when}`),
    );
    expect(rows.map(({ subject, when }) => `${subject}: ${when}`).sort()).toEqual(tested.sort());
  });

  it.each(rows.map(({ subject, when, ending }) => [subject, when, ending]))(
    '%s: %s',
    async (subject, when, ending) => {
      expect(String(await tests[subject]?.[when]?.())).toBe(ending);
    },
  );
});
