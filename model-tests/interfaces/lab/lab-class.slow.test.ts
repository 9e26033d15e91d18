import { readFileSync } from 'node:fs';
import type { Lesson } from '#faultline';
import { describe, expect, it } from 'vitest';
import { courses, placeInCourse } from '../../../src/traces/lessons/courses.ts';
import { storyParts } from '../../../src/traces/lessons/lesson.ts';
import { hasBrowser } from '../../support/browser.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import { fromMenu, opened, useLessons } from '../../support/lab-browser.ts';
import { bundledLesson, clickMove, pagesIn } from '../../support/lab-lessons.ts';

type Stage = Lesson['stages'][number];

describe.skipIf(!hasBrowser)('the lessons in a class', () => {
  useLessons();

  it('save attempts, hints and the steps of tasks with a name', async () => {
    const page = await opened('#ping-pong?n=interleaving.0');
    await page.getByRole('button', { name: 'Hint' }).click();
    const { solution } = bundledLesson('interleaving').stages[0] as Extract<Stage, { kind: 'do' }>;
    for (const label of solution) await clickMove(page, label);
    await fromMenu(page, 'All lessons');
    expect(await page.getByRole('link', { name: 'Save answers' }).count()).toBe(0);
    await page.getByLabel('your name').fill('Ada L.');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Save answers' }).click(),
    ]);
    expect(download.suggestedFilename()).toBe('ada-l.json');
    const work = { attempts: 1, hints: 1, isShown: false, steps: solution };
    expect(JSON.parse(readFileSync(await download.path(), 'utf8'))).toMatchObject({
      ...{ format: 'faultline-homework', version: 1, name: 'Ada L.' },
      lessons: { interleaving: { 0: work } },
    });
  });

  it('can be printed as an answer key, and as one deck of slides for their course', async () => {
    const page = await opened('#raft?n=two-leaders.0');
    // The real function would wait for a dialog.
    await page.evaluate('window.print = () => document.body.classList.add("printed")');
    await fromMenu(page, 'For teachers');
    await page.getByRole('button', { name: 'Answer key' }).click();
    await page.locator('body.printed').waitFor();
    await page.emulateMedia({ media: 'print' });
    const lesson = bundledLesson('two-leaders');
    const { because = '' } = lesson.stages[0] ?? {};
    expect(await page.locator('.sheet .answer').textContent()).toContain(because);
    // Students can't open an address of the teacher's own computer.
    expect(await page.locator('.sheet footer').count()).toBe(0);
    await page.emulateMedia({ media: 'screen' });
    await page.locator('.prints input').fill('https://lab.example/');
    await page.locator('.prints input').blur();
    expect(await page.locator('.sheet footer').textContent()).toBe(
      'https://lab.example/#raft?n=two-leaders.0',
    );
    await page.getByRole('button', { name: 'Slides', exact: true }).click();
    await page.emulateMedia({ media: 'print' });
    // Titles, and a slide for each task, sentence and lesson learned.
    const lessons = everyLesson.filter(
      (one) => placeInCourse(one.lesson.id)?.course === courses[0],
    );
    await expect
      .poll(() => page.locator('.slides img').count())
      .toBe(lessons.reduce((sum, one) => sum + slideCount(one.lesson), 1));
  });

  it('have slides of their own outside a course, also as pictures', async () => {
    const page = await opened('#paxos?n=no-majority');
    await page.evaluate('window.print = () => document.body.classList.add("printed")');
    await fromMenu(page, 'For teachers');
    await page.getByRole('button', { name: 'Slides', exact: true }).click();
    await page.locator('body.printed').waitFor();
    await page.emulateMedia({ media: 'print' });
    const lesson = bundledLesson('no-majority');
    const count = slideCount(lesson);
    await expect.poll(() => page.locator('.slides img').count()).toBe(count);
    const pdf = await page.pdf({ preferCSSPageSize: true });
    expect(pagesIn(pdf)).toBe(count);
    expect(pdf.toString('latin1')).toMatch(/\/MediaBox \[0 0 9(?:59|60)\.?\d* 540\]/);
    await page.emulateMedia({ media: 'screen' });
    await page.evaluate(`window.told = new Set();
      new MutationObserver(() => told.add(document.querySelector('.notices p')?.textContent))
        .observe(document.body, { subtree: true, childList: true, characterData: true })`);
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Slides as pictures' }).click(),
    ]);
    await page.locator('.notices').waitFor({ state: 'detached' });
    expect(await page.evaluate('[...told].filter(Boolean)')).toEqual([
      'Drawing the slides…',
      ...Array.from({ length: count }, (_, index) => `Saving slide ${index + 1} of ${count}…`),
    ]);
    expect(download.suggestedFilename()).toBe('no-majority.zip');
    const archive = readFileSync(await download.path());
    // Each picture is a PNG file of twice 1280 by 720 pixels.
    const names = [...archive.toString('latin1').matchAll(/\d{3}\.png\x89PNG/g)];
    expect(names.length).toBe(count);
    const header = archive.indexOf('IHDR') + 4;
    expect([archive.readUInt32BE(header), archive.readUInt32BE(header + 4)]).toEqual([2560, 1440]);
  });

  it('let a class choose actions in the presenter view', async () => {
    const page = await opened('#raft?n=two-candidates.0&v=stage');
    await page.getByRole('button', { name: 'server1 times out' }).click();
    await expect
      .poll(() => page.locator('.sentence', { hasText: '1. server1 times out' }).isVisible())
      .toBe(true);
  });

  it('are told by keys in the presenter view, and continue with the next stage', async () => {
    const page = await opened('#three-phase-commit?n=never-blocked.0&v=stage');
    const sentence = page.locator('.presenter .told');
    await sentence.filter({ hasText: 'Bank A is sending' }).waitFor();
    for (const said of ['Both vote yes', 'first sends preCommit', 'Both banks acknowledge']) {
      await page.keyboard.press('PageDown');
      await sentence.filter({ hasText: said }).waitFor();
    }
    await page.keyboard.press('End');
    await page.locator('.presenter .reached', { hasText: 'the three phases' }).waitFor();
    await page.keyboard.press('PageDown');
    await expect
      .poll(() => page.locator('.presenter #lesson', { hasText: '2 of 6' }).isVisible())
      .toBe(true);
  });

  it('lead to each other in the presenter view', async () => {
    const page = await opened('#raft?n=a-command-survives.0&v=stage');
    for (const sentence of [2, 3, 4, 5, 6, 7, 8]) {
      await page.keyboard.press('PageDown');
      await page.keyboard.press('End');
      await page.locator('.place', { hasText: `${sentence} of 8` }).waitFor();
    }
    await page.locator('.presenter .reached').waitFor();
    await page.keyboard.press('PageDown');
    const end = page.locator('.presenter #lesson', { hasText: 'Next: Two leaders' });
    await end.waitFor();
    await page.keyboard.press('PageUp');
    await page.locator('.presenter .reached').waitFor();
    await page.keyboard.press('PageDown');
    await end.waitFor();
    await page.keyboard.press('PageDown');
    await expect
      .poll(() => page.locator('.presenter .told', { hasText: 'Three servers store' }).isVisible())
      .toBe(true);
  });
});

function slideCount({ stages }: Lesson): number {
  const counts = stages.map((one) => 2 + storyParts(one).length + (one.comparison ? 2 : 0));
  return counts.reduce((sum, count) => sum + count, 1);
}
