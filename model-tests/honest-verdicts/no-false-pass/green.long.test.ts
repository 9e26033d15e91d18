import * as testing from 'faultline/testing';
import { afterAll, describe, expect, it } from 'vitest';
import { commands } from '../../../src/cli/command-table.ts';
import { readPage } from '../../support/page-files.ts';
import { checkRows } from './check-rows.ts';
import { logRows } from './log-rows.ts';
import { pageRows } from './page-rows.ts';
import { searchRows } from './search-rows.ts';
import { testingRows } from './testing-rows.ts';
import { removeFiles } from './row.ts';

afterAll(removeFiles);

const tests = [checkRows, searchRows, logRows, pageRows, testingRows]
  .flatMap((some) => Object.entries(some))
  .flatMap(([subject, own]) =>
    Object.entries(own).map(([when, test]) => ({ title: `${subject}: ${when}`, test })),
  );

/** The rows of the tables. An empty first cell repeats the one above it. */
const rows = readPage('model-tests/honest-verdicts/no-false-pass/cases.md')
  .split('\n')
  .filter((line) => /^\|(?! what | --- )/.test(line))
  .map((line) => line.split('|').map((cell) => cell.trim()))
  .map(([, , when = '', , ending = ''], index, all) => {
    const subject = all.findLast(([, first], at) => at <= index && first !== '')?.[1] ?? '';
    const name = subject.replaceAll('`', '');
    return { name, title: `${name}: ${when}`, ending };
  });

describe('the table of green results', () => {
  it('has rows for every command and every function of faultline/testing', () => {
    const functions = Object.keys(testing).filter((name) => !name.endsWith('Error'));
    expect(new Set(rows.map(({ name }) => name))).toEqual(
      new Set([...commands.map(({ name }) => name), ...functions]),
    );
  });

  it('has a test for each row, and a row for each test', () => {
    expect(rows.map(({ title }) => title).sort()).toEqual(tests.map(({ title }) => title).sort());
  });

  it.each(rows.map(({ title, ending }) => [title, ending]))('%s', async (title, ending) => {
    expect(String(await tests.find((one) => one.title === title)?.test())).toBe(ending);
  });
});
