import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  clean,
  doIt,
  draggedOnto,
  linkOf,
  opened,
  placeIn,
  shot,
  useLab,
} from '../../support/lab-browser.ts';
import { clickMove } from '../../support/lab-lessons.ts';

const press = (page: Page, name: string) =>
  page.getByRole('button', { name, exact: true }).first().click();

const otherTrace = readFileSync(
  new URL('../../saved-formats/redlock.json', import.meta.url),
  'utf8',
);

/** The commands that discard a run of two-phase commit. */
const discarding: Readonly<Record<string, (page: Page) => Promise<unknown>>> = {
  Watch: (page) => press(page, 'Watch'),
  'another number of participants': (page) => page.locator('#count').selectOption('3'),
  'a lesson': (page) => page.locator('#lesson .found button').first().click(),
  'a link to the same protocol': (page) =>
    page.evaluate(`location.hash = '#two-phase-commit/small'`),
  'a link to a protocol that runs by itself': (page) => page.evaluate(`location.hash = '#raft'`),
  'the list of protocols': (page) => page.getByRole('link', { name: 'Protocols' }).click(),
  'a trace of another protocol': (page) => draggedOnto(page, '.lab', otherTrace),
};

useLab();

describe.skipIf(!hasBrowser)('the branches of a run', () => {
  it.each(['Freeze', 'Split'])('stay when %s enlarges the model', async (move) => {
    const page = await withBranches();
    await press(page, move);
    expect(await linkOf(page)).toContain('f=');
    expect(await branchesIn(page)).toEqual(['branch 1: 3 steps', 'says no: 4 steps']);
  });

  it('stay when Drop enlarges the model', async () => {
    const page = await withBranches();
    await page.locator('#network [data-messages]').first().hover();
    await page.locator('.envelope-actions [data-allows]', { hasText: 'Drop' }).click();
    expect(await branchesIn(page)).toEqual(['branch 1: 3 steps', 'says no: 4 steps']);
  });

  it('stay when a rule is removed', async () => {
    const page = await withBranches();
    const link = await linkOf(page);
    await page.locator('#mutation').selectOption({ index: 1 });
    expect(await linkOf(page)).not.toBe(link);
    await expectBranches(page);
  });

  it('stay in another size', async () => {
    const page = await withBranches();
    await page.getByLabel('Size').selectOption('small');
    expect(await linkOf(page)).toContain('/small');
    await expectBranches(page);
    expect(await page.locator('.notices').count()).toBe(0);
  });

  it('survive a reload', async () => {
    const page = await withBranches();
    await page.reload();
    await expectBranches(page);
  });

  it.each(Object.entries(discarding))(
    'return after %s, by Undo and by the back button',
    async (_, discard) => {
      const page = await withBranches();
      await discard(page);
      await undo(page);
      await expectBranches(page);
      expect(await page.locator('.notices').count()).toBe(0);
      await discard(page);
      await page.locator('#branches .go', { hasText: 'says no' }).waitFor({ state: 'detached' });
      await page.goBack();
      await expectBranches(page);
    },
  );

  it('return after a smaller size has cut them short', async () => {
    const page = await opened('#two-phase-commit/medium');
    await doIt(page, 'stimulus begin at coordinator');
    await doIt(page, 'deliver prepare coordinator → participant3');
    await page.keyboard.press('z');
    await doIt(page, 'deliver prepare coordinator → participant1');
    await page.getByLabel('Size').selectOption('tiny');
    expect(await page.locator('.notices p').allTextContents()).toEqual([
      '1 other branch is cut short.',
      'Steps of your run were discarded.',
    ]);
    await undo(page);
    expect(await branchesIn(page)).toEqual(['branch 1: 2 steps', 'branch 2: 2 steps']);
  });

  it('return after the back button, by Undo and by the forward button', async () => {
    const page = await withBranches();
    await page.goBack();
    await page.locator('#branches').waitFor({ state: 'detached' });
    await page.goForward();
    await expectBranches(page);
    await page.goBack();
    await undo(page);
    await expectBranches(page);
  });

  it.each([1440, 390])('return after a task is restarted, at %i px', async (width) => {
    const screen = { viewport: { width, height: 800 }, reducedMotion: 'reduce' } as const;
    const page = await opened('#ping-pong?n=interleaving.0', screen, 'tabs');
    await clickMove(page, 'stimulus play at pinger');
    await press(page, 'Restart');
    expect(await page.locator('.notices p').textContent()).toBe(
      'Steps of your run were discarded.',
    );
    await clean(page, '.notices');
    await shot(page, `discarded-${width}`);
    await undo(page);
    expect(await placeIn(page)).toBe('step 1 of 1');
  });
});

/** Opens two-phase commit with two branches, and names the second one. */
async function withBranches(): Promise<Page> {
  const page = await opened('#two-phase-commit/tiny', { reducedMotion: 'reduce' });
  await doIt(page, 'stimulus begin at coordinator');
  await doIt(page, 'deliver prepare coordinator → participant1');
  await doIt(page, 'stimulus chooseYes at participant1');
  await page.keyboard.press('z');
  await doIt(page, 'stimulus chooseNo at participant1');
  await page.locator('.notices').getByRole('button', { name: 'Close' }).click();
  await page.locator('#branches-title').click();
  await press(page, 'Rename branch 2');
  await page.getByLabel('New name of branch 2').fill('says no');
  await page.keyboard.press('Enter');
  await linkOf(page);
  return page;
}

async function undo(page: Page): Promise<void> {
  await page.locator('.notices').getByRole('button', { name: 'Undo' }).click();
}

async function branchesIn(page: Page): Promise<readonly (string | undefined)[]> {
  const texts = await page.locator('#branches .go').allTextContents();
  return texts.map((text) => /\w[\w ]*: \d+ steps/.exec(text)?.[0]);
}

async function expectBranches(page: Page): Promise<void> {
  await page.locator('#branches .go', { hasText: 'says no' }).waitFor({ state: 'attached' });
  expect(await branchesIn(page)).toEqual(['branch 1: 3 steps', 'says no: 3 steps']);
  expect(await placeIn(page)).toBe('step 3 of 3');
}
