import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  catalog,
  clean,
  doIt,
  linkOf,
  opened,
  placeIn,
  useLab,
} from '../../support/lab-browser.ts';

useLab('model-tests/sample-specs/ping-pong.ts');

describe.skipIf(!hasBrowser)('the lab with a custom protocol', () => {
  it('can be opened and run, and reopened from its link', async () => {
    const page = await opened('#ping-pong/tiny');
    expect(await page.locator('.lab h1').textContent()).toBe('Ping-pong');
    await doIt(page, 'stimulus serve at server');
    expect(await page.locator('[data-process=server] .now').textContent()).toBe('waiting');
    await doIt(page, 'deliver ping server → returner');
    await doIt(page, 'deliver pong returner → server');
    expect(await placeIn(page)).toBe('step 3 of 3');
    // Its charts are laid out when the lab starts, because the lab has no stored layouts for them.
    await page.locator('[data-chart=server] svg').first().waitFor();
    await clean(page, '#charts');
    const again = await opened(await linkOf(page));
    expect(await placeIn(again)).toBe('step 3 of 3');
  });

  it('can be checked, and its mutation is caught', async () => {
    const page = await opened('#ping-pong/tiny');
    await page.keyboard.press('c');
    await page.locator('[data-verdict=holds]').waitFor();
    const broken = await opened('#ping-pong/tiny?m=twoBalls');
    await broken.keyboard.press('c');
    await broken.locator('[data-verdict=violated]').waitFor();
    await broken.locator('[data-found=oneBall]').getByRole('button').click();
    await broken.keyboard.press('End');
    expect(await placeIn(broken)).toBe('step 2 of 2');
  });

  it('is checked without a click, and never gets the recorded answer of its namesake', async () => {
    const page = await opened('#ping-pong');
    await page.locator('.answer', { hasText: /Yes|No\./ }).waitFor();
    expect(await page.locator('.checked').textContent()).not.toContain('recorded');
    expect(await placeIn(page)).toBe('step 0 of 0');
    await page.locator('#mutation').selectOption('twoBalls');
    await page.locator('.checked', { hasText: 'Yes. This can fail' }).waitFor();
  });

  it('opens at once, and is listed before the bundled protocols', async () => {
    const page = await opened('');
    expect(await page.locator('.lab h1').textContent()).toBe('Ping-pong');
    await page.evaluate(`location.hash = '${catalog}'`);
    const first = page.locator('.protocols > li > a').first();
    expect(await first.getAttribute('href')).toBe('#ping-pong');
  });
});
