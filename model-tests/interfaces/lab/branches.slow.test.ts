import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  clean,
  doIt,
  focusedIn,
  opened,
  placeIn,
  shot,
  useLab,
} from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('branches', () => {
  it('can be named, compared, deleted and restored by keyboard', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await makeTwo(page);
    await page.keyboard.press('b');
    expect(await focusedIn(page)).toBe('branches-title');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Rename branch 2' }).press('Enter');
    await page.getByLabel('New name of branch 2').pressSequentially('says no');
    await page.keyboard.press('Enter');
    await page.locator('#branches .go', { hasText: 'says no: 3 steps' }).waitFor();
    await page.getByRole('button', { name: 'Compare branch 1' }).press('Enter');
    await areCompared(page);
    await shot(page, 'branches');
    await clean(page, '#branches, #compare');
    await page.getByRole('button', { name: 'Delete says no' }).press('Enter');
    expect(await placeIn(page)).toBe('step 2 of 3');
    expect(await page.locator('#compare').count()).toBe(0);
    await page.locator('#branches-title', { hasText: 'Branches: 1 (and 1 deleted)' }).waitFor();
    await page.locator('.notices').getByRole('button', { name: 'Undo' }).press('Enter');
    expect(await page.locator('#branches-title').textContent()).toBe('Branches: 2');
    await page.getByRole('button', { name: 'Delete says no' }).click();
    await page.locator('#branches-title').focus();
    await page.locator('.notices').getByRole('button', { name: 'Close' }).press('Enter');
    expect(await focusedIn(page)).toBe('branches-title');
    await page.getByRole('button', { name: 'Restore' }).click();
    await page.locator('#branches .go', { hasText: 'says no: 3 steps' }).click();
    expect(await placeIn(page)).toBe('step 3 of 3');
  });
});

/** Creates a second branch, undoes it from the notice, and creates it again. */
async function makeTwo(page: Page): Promise<void> {
  await doIt(page, 'stimulus begin at coordinator');
  await doIt(page, 'deliver prepare coordinator → participant1');
  await doIt(page, 'stimulus chooseYes at participant1');
  await page.keyboard.press('z');
  await doIt(page, 'stimulus chooseNo at participant1');
  await page.locator('.notices', { hasText: 'This is a new branch' }).waitFor();
  await page.locator('.notices').getByRole('button', { name: 'Undo' }).click();
  expect(await placeIn(page)).toBe('step 2 of 3');
  expect(await page.locator('#branches').count()).toBe(0);
  await doIt(page, 'stimulus chooseNo at participant1');
  await page.locator('#branches-title', { hasText: 'Branches: 2' }).waitFor();
}

async function areCompared(page: Page): Promise<void> {
  const compared = page.locator('#compare');
  expect(await compared.textContent()).toContain('The first 2 steps are the same');
  expect(await compared.locator('.only').count()).toBe(2);
  const differences = page.locator('#compared-states');
  expect(await differences.locator('thead').textContent()).toBe(
    'Whatsays no, after step 3branch 1, after step 3',
  );
  expect(await differences.locator('tbody tr').allTextContents()).toEqual([
    'participant1 stateabortedprepared',
    'participant1 votenoyes',
    'participant1 decisionabortnull',
    'participant1 timersnonedecisionTimeout',
    'no participant1 → coordinatorin flightnot in flight',
    'yes participant1 → coordinatornot in flightin flight',
  ]);
}
