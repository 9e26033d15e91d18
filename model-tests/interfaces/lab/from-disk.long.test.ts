import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  doIt,
  fromMenu,
  linkOf,
  openedFromDisk,
  placeIn,
  useLab,
} from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the lab opened from disk, without a server', () => {
  it('opens from disk: lessons, pictures, a link, and a check in a worker', async () => {
    const page = await openedFromDisk('');
    await page
      .getByRole('link', { name: /Two-phase commit blocks/ })
      .first()
      .click();
    await page.getByRole('heading', { name: 'Two-phase commit blocks' }).waitFor();
    await doIt(page, 'stimulus begin at coordinator');
    expect(await placeIn(page)).toBe('step 1 of 1');
    await fromMenu(page, 'Show all panes');
    await page.locator('[data-chart=coordinator] svg').first().waitFor();
    const again = await openedFromDisk(await linkOf(page));
    expect(await placeIn(again)).toBe('step 1 of 1');
    await again.keyboard.press('c');
    await again.locator('[data-verdict=holds]').waitFor();
  });
});
