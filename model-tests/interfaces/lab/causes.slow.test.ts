import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, doIt, opened, placeIn, shot, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the space-time diagram', () => {
  it('collapses steps without messages into one event, which a click expands', isCollapsed);
  it('marks past and future, swaps independent steps by keyboard, and exports a PNG', async () => {
    const page = await opened('#two-phase-commit/tiny');
    for (const label of [
      'stimulus begin at coordinator',
      'deliver prepare coordinator → participant1',
      'deliver prepare coordinator → participant2',
      'stimulus chooseYes at participant1',
    ]) {
      await doIt(page, label);
    }
    const marks = () =>
      page.evaluate<string[]>(
        `[...document.querySelectorAll('#spacetime [data-step]')].map((step) => step.dataset.cause)`,
      );
    await expect.poll(marks).toEqual(['past', 'past', 'concurrent', 'itself']);
    const words = page.locator('#spacetime .causes');
    expect(await words.textContent()).toContain('Step 4 depends on 1-2.');
    // Hovering takes precedence over the selected step, and a click selects a step.
    await page.locator('#spacetime [data-step="2"] text').first().hover();
    await expect.poll(marks).toEqual(['past', 'itself', 'concurrent', 'future']);
    expect(await words.textContent()).toContain('Step 2 depends on 1, and leads to 4.');
    await page.locator('#spacetime [data-step="2"] text').first().click();
    expect(await placeIn(page)).toBe('step 2 of 4');
    expect(await page.locator('#spacetime .swap').textContent()).toContain(
      'Step 2 cannot be moved before step 1: its message was sent by the step before.',
    );
    await page.mouse.move(0, 0);
    await page.keyboard.press('ArrowRight');
    await expect.poll(marks).toEqual(['past', 'concurrent', 'itself', 'concurrent']);
    const swap = page.getByRole('button', { name: 'Swap steps 2 and 3' });
    await swap.focus();
    await page.keyboard.press('Enter');
    expect(await page.locator('.notices').textContent()).toContain('the same state');
    await page.locator('#branches-title', { hasText: 'Branches: 2' }).waitFor();
    expect(await page.locator('button.swap:focus').count()).toBe(1);
    expect(await page.locator('.steps [data-depth="2"]').textContent()).toContain(
      'coordinator asks participant2 for its vote',
    );
    await areArranged(page);
    await isHadAsPng(page);
    await shot(page, 'causes');
    await clean(page, '#spacetime');
  });
});

async function isCollapsed(): Promise<void> {
  const page = await opened(`#saga/tiny?t=0${'.0'.repeat(99)}`);
  await page.keyboard.press('Home');
  await page.keyboard.press('1');
  const steps = page.locator('#spacetime [data-step]');
  await page.getByRole('button', { name: 'Collapse local steps' }).press('Enter');
  await expect.poll(() => steps.locator('.number').allTextContents()).toEqual(['1', '2-99']);
  await steps.last().getByText('98 steps').click();
  expect(await placeIn(page)).toBe('step 2 of 99');
  await expect.poll(() => steps.count()).toBeGreaterThan(2);
}

/**
 * Lanes can be moved, hidden and shown by keyboard. The page shows four steps of two-phase commit.
 */
async function areArranged(page: Page): Promise<void> {
  const pane = page.locator('#spacetime');
  const names = () => pane.locator('[data-lane]').allTextContents();
  const press = (name: string) => pane.getByRole('button', { name, exact: true }).press('Enter');
  await press('coordinator');
  await press('Move right');
  expect(await names()).toEqual(['participant1', 'coordinator', 'participant2']);
  expect(await page.locator('#said').textContent()).toBe(
    'The lane of coordinator is number 2 of 3 now.',
  );
  await press('participant2');
  await press('Hide');
  expect(await names()).toEqual(['participant1', 'coordinator']);
  expect(await pane.locator('[data-step]').count()).toBe(3);
  await press('Reset lanes');
  expect(await names()).toEqual(['coordinator', 'participant1', 'participant2']);
  expect(await pane.locator('[data-step]').count()).toBe(4);
}

/** The picture is saved as a PNG file of twice its natural size. */
async function isHadAsPng(page: Page): Promise<void> {
  await page.locator('#export-title').click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Picture (PNG)' }).click(),
  ]);
  const png = readFileSync(await download.path());
  const drawn = page.locator('#spacetime svg[viewBox]').first();
  const [, , width = ''] = (await drawn.getAttribute('viewBox'))?.split(' ') ?? [];
  expect(png.subarray(1, 4).toString()).toBe('PNG');
  // The file has more details than the pane, so it is wider.
  expect(png.readUInt32BE(16)).toBeGreaterThan(2 * Number(width));
}
