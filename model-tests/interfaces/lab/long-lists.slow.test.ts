import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, placeIn, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('lists that are too long to render in full', () => {
  it('lists the steps around the selected one, and the keyboard reaches all of them', async () => {
    const page = await opened(`#microservices/tiny?t=0${'.0'.repeat(310)}`);
    expect(await placeIn(page)).toBe('step 310 of 310');
    const rows = page.locator('.steps button');
    expect(await rows.count()).toBe(111);
    await rows.first().press('Enter');
    expect(await placeIn(page)).toBe('step 200 of 310');
    expect(await rows.count()).toBe(200);
    await page.keyboard.press('Home');
    await page.locator('.steps [data-depth="0"][aria-current=step]').waitFor();
    await clean(page, '#steps');
    await page.emulateMedia({ media: 'print' });
    await expect.poll(() => rows.count()).toBe(311);
  });

  it('renders only the visible part of a long trace, but prints all of it', async () => {
    const page = await opened(`#microservices/tiny?t=0${'.0'.repeat(199)}`);
    const rows = page.locator('#spacetime [data-step]');
    await rows.first().waitFor();
    expect(await rows.count()).toBeLessThan(100);
    // Distant steps are rendered as soon as they are visible.
    await page.keyboard.press('Home');
    await page.locator('#spacetime [data-step="1"]').waitFor();
    await page.emulateMedia({ media: 'print' });
    await expect.poll(() => rows.count()).toBe(199);
  });
});
