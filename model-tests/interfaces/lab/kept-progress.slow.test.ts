import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { lessonGrader } from '../../../src/traces/lessons/grade-lesson.ts';
import type { DoStage } from '../../../src/traces/lessons/lesson.ts';
import { homeworkFromJson, type LessonWork } from '../../../src/traces/lessons/read-homework.ts';
import { hasBrowser } from '../../support/browser.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import {
  catalog,
  clean,
  dropped,
  fromMenu,
  opened,
  openedAnew,
  shot,
  useLessons,
} from '../../support/lab-browser.ts';
import { bundledLesson, clickMove } from '../../support/lab-lessons.ts';

/** The last stage of a lesson, and a stage of another one. Both are questions. */
const quorums = '#paxos?n=quorums-intersect.4';
const orders = '#ping-pong?n=interleaving.2';
/** A task that asks for two quorums. */
const sets = '#paxos?n=quorums-intersect.1';

const workKey = 'faultline-lab-work';

/** A file in a format that earlier versions have written. */
const sample = (name: string) =>
  readFileSync(new URL(`../../saved-formats/lab/${name}.json`, import.meta.url), 'utf8');

describe.skipIf(!hasBrowser)('a student’s progress', () => {
  useLessons();

  it('has the answers of all tabs, and only the first one to each question', async () => {
    const list = await opened(catalog);
    const first = await opened(quorums);
    const second = await opened(orders);
    const third = await opened(orders);
    await answer(first, 'Two');
    await answer(second, '3');
    await answer(third, '6');
    await expect
      .poll(() => answersIn(list))
      .toEqual({ 'quorums-intersect.4': ['Two'], 'interleaving.2': ['3'] });
  });

  it('is reset only after a question, and no other tab brings it back', async () => {
    const lesson = await opened(quorums);
    await answer(lesson, 'Two');
    const list = await opened(catalog);
    const reset = list.getByRole('button', { name: 'Reset progress' });
    list.once('dialog', (dialog) => void dialog.dismiss());
    await reset.click();
    expect(await answersIn(list)).toEqual({ 'quorums-intersect.4': ['Two'] });
    list.once('dialog', (dialog) => void dialog.accept());
    await reset.click();
    await reset.waitFor({ state: 'detached' });
    await answer(lesson, 'One');
    expect(await answersIn(list)).toEqual({ 'quorums-intersect.4': ['One'] });
  });

  it('moves to another computer, and keeps the newer work there', async () => {
    const home = await opened(quorums);
    await answer(home, 'Two');
    await home.locator('.go-on').click();
    await fromMenu(home, 'All lessons');
    const file = await saved(home, 'Save progress');
    const school = await openedAnew(orders);
    await answer(school, '6');
    await fromMenu(school, 'All lessons');
    await load(school, file, 'and your work in 1 lesson.');
    expect(await answersIn(school)).toEqual({
      'quorums-intersect.4': ['Two'],
      'interleaving.2': ['6'],
    });
    expect(await school.locator('.cards a', { hasText: '✓ done' }).count()).toBe(1);
  });

  it('keeps half-built sets in a reload, and solved sets after Show me', async () => {
    const page = await opened(sets);
    for (const member of [1, 4, 5]) await box(page, member, 'A').click();
    await page.reload();
    for (const member of [1, 2, 3]) await box(page, member, 'B').click();
    const solved = await workIn(page);
    expect(solved).toContain('[["acceptor1","acceptor4","acceptor5"],');
    await page.reload();
    await showMe(page);
    expect(await workIn(page)).toBe(solved);
  });

  it('keeps the steps of a solved task when another tab shows the solution', async () => {
    const other = await opened('#ping-pong?n=interleaving.0');
    const page = await opened('#ping-pong?n=interleaving.0');
    for (const label of solutionOf('interleaving', 0)) await clickMove(page, label);
    await expect.poll(() => workIn(other)).toContain('"steps"');
    const solved = await workIn(page);
    expect(solved).toContain('"isShown":false');
    await showMe(other);
    await other.keyboard.press('End');
    await other.locator('.go-on').waitFor();
    expect(await workIn(other)).toBe(solved);
  });

  it('keeps a right answer when the student tries a wrong one', async () => {
    const page = await opened(orders);
    await answer(page, '6');
    const solved = await workIn(page);
    expect(solved).toContain('"isSolved":true');
    await answer(page, '3');
    await page.reload();
    await showMe(page);
    expect(await workIn(page)).toBe(solved);
  });

  it('keeps a wrong or shown answer when the student clicks the revealed one', async () => {
    const page = await opened(orders);
    await answer(page, '3');
    const other = await opened(quorums);
    await showMe(other);
    await expect.poll(() => resultsIn(page, 'quorums-intersect')).toEqual({ 5: 'shown' });
    const before = await workIn(page);
    await answer(page, '6');
    await answer(other, 'Two');
    expect([await workIn(page), await workIn(other)]).toEqual([before, before]);
    expect(await resultsIn(page, 'interleaving')).toEqual({ 3: 'wrong' });
  });

  it.each([
    ['interleaving', 0, 'ping-pong'],
    ['quorums-intersect', 1, 'paxos'],
  ])('marks a task as shown once Hint names the solution: %s', async (id, stage, spec) => {
    const page = await opened(`#${spec}?n=${id}.${stage}`);
    const hint = page.getByRole('button', { name: 'Hint' });
    const { hints } = bundledLesson(id).stages[stage] as DoStage;
    for (const words of hints) {
      await hint.click();
      await page.locator('.hint', { hasText: words }).waitFor();
    }
    expect(await resultsIn(page, id)).toEqual({});
    while ((await page.locator('.go-on').count()) === 0) {
      await hint.click();
      await page.locator('.hint:has-text("Press Hint again"), .go-on').waitFor();
      expect(await resultsIn(page, id)).toEqual({ [stage + 1]: 'shown' });
      await hint.click();
      await page.locator('.hint:has-text("Press Hint again")').waitFor({ state: 'detached' });
    }
    expect(await resultsIn(page, id)).toEqual({ [stage + 1]: 'shown' });
  });

  it('marks a task as shown if the student has chosen none of its steps', async () => {
    const page = await opened('#ping-pong/together?t=0.0.1.2&n=interleaving.0');
    await expect.poll(() => resultsIn(page, 'interleaving')).toEqual({ 1: 'shown' });
  });

  it('takes a solved task from a file, although the browser has shown the solution', async () => {
    const home = await opened(sets);
    for (const member of [1, 4, 5]) await box(home, member, 'A').click();
    for (const member of [1, 2, 3]) await box(home, member, 'B').click();
    await fromMenu(home, 'All lessons');
    const file = await saved(home, 'Save progress');
    const school = await openedAnew(sets);
    await showMe(school);
    await fromMenu(school, 'All lessons');
    await load(school, file, 'and your work in 1 lesson.');
    expect(await workIn(school)).toBe(await workIn(home));
  });

  it('is read from the files of earlier versions', async () => {
    const page = await opened(catalog);
    await load(page, sample('progress'), 'Loaded: 1 of');
    await load(page, sample('answers'), 'and your work in 1 lesson.');
    expect(await page.locator('.cards a', { hasText: '✓ done' }).count()).toBe(1);
    expect(await saved(page, 'Save answers')).toBe(sample('answers'));
    await load(page, sample('answers').replace('"hints": 1', '"hints": 0'), 'was edited');
  });

  it('is read from the storage of earlier versions', async () => {
    const page = await opened(catalog);
    await page.evaluate(`Object.assign(localStorage, ${sample('storage')}), undefined`);
    await page.reload();
    expect(await saved(page, 'Save answers')).toBe(sample('answers'));
    expect(await page.locator('.cards a', { hasText: '✓ done' }).count()).toBe(2);
  });

  it('is combined with another student’s only after a question', async () => {
    const page = await opened(orders);
    await answer(page, '6');
    await fromMenu(page, 'All lessons');
    await page.getByLabel('your name').fill('Bob');
    const asked = page.waitForEvent('dialog').then(async (dialog) => {
      await dialog.dismiss();
      return dialog.message();
    });
    await dropped(page, '.progress input[type=file]', sample('answers'));
    expect(await asked).toBe(
      'This file has the answers of Ada L., and this browser has those of Bob. Combine them?',
    );
    const { lessons } = homeworkFromJson(await saved(page, 'Save answers'));
    expect(Object.keys(lessons.interleaving ?? {})).toEqual(['2']);
  });

  it('warns while storage is full, and is stored later without erasing other tabs’ work', async () => {
    const full = await openedAnew(quorums, { width: 390, height: 700 });
    await full.evaluate(`globalThis.setItem = Storage.prototype.setItem;
      void (Storage.prototype.setItem = () => { throw new DOMException('', 'QuotaExceededError'); })`);
    await answer(full, 'Two');
    await full.locator('.go-on').click();
    await full.locator('.forgetful').waitFor();
    await shot(full, 'storage-full');
    const asked = full.waitForEvent('dialog');
    await full.close({ runBeforeUnload: true });
    await (await asked).dismiss();
    await answer(await opened(orders), '6');
    await full.evaluate('void (Storage.prototype.setItem = setItem)');
    await full.reload();
    expect(await answersIn(await opened(catalog))).toEqual({
      'quorums-intersect.4': ['Two'],
      'interleaving.2': ['6'],
    });
  });

  it('keeps a copy of damaged answers before it replaces them', async () => {
    const page = await openedAnew(catalog, { width: 390, height: 700 });
    const damaged = '{"interleaving":{"2":{"attempts":1,';
    await page.evaluate(`localStorage.setItem('${workKey}', '${damaged}')`);
    await page.reload();
    await page.locator('.forgetful', { hasText: 'damaged' }).waitFor();
    await clean(page, '.progress');
    await shot(page, 'storage-damaged');
    await answer(await opened(quorums), 'Two');
    expect(await answersIn(page)).toEqual({ 'quorums-intersect.4': ['Two'] });
    expect(await page.evaluate('Object.values(localStorage)')).toContain(damaged);
  });
});

async function answer(page: Page, choice: string): Promise<void> {
  await page.locator('.choices button', { hasText: choice }).click();
}

function box(page: Page, member: number, quorum: string) {
  return page.getByLabel(`acceptor${member} is in quorum ${quorum}`);
}

async function showMe(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Show me' }).click();
}

function workIn(page: Page): Promise<string> {
  return page.evaluate(`localStorage.getItem('${workKey}')`);
}

function solutionOf(id: string, stage: number): readonly string[] {
  return (bundledLesson(id).stages[stage] as DoStage).solution;
}

/** The grades of the stored work in a lesson, by the number of the stage, without open stages. */
async function resultsIn(page: Page, id: string): Promise<Readonly<Record<number, string>>> {
  const { protocol, lesson } = everyLesson.find((one) => one.lesson.id === id)!;
  const grades = lessonGrader(protocol, lesson)(JSON.parse(await workIn(page)) as LessonWork);
  const begun = grades.filter(({ result }) => result !== 'open');
  return Object.fromEntries(begun.map(({ stage, result }) => [stage, result]));
}

async function saved(page: Page, link: string): Promise<string> {
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: link }).click();
  return readFileSync(await (await download).path(), 'utf8');
}

async function load(page: Page, text: string, notice: string): Promise<void> {
  await dropped(page, '.progress input[type=file]', text);
  await page.locator('.notices', { hasText: notice }).waitFor();
}

/** The answers that the list of lessons saves for the teacher, by lesson and stage. */
async function answersIn(page: Page): Promise<Readonly<Record<string, unknown>>> {
  await page.getByLabel('your name').fill('Ada');
  const { lessons } = homeworkFromJson(await saved(page, 'Save answers'));
  const entries = Object.entries(lessons).flatMap(([id, stages]) =>
    Object.entries(stages).map(([stage, { answers }]) => [`${id}.${stage}`, answers] as const),
  );
  return Object.fromEntries(entries);
}
