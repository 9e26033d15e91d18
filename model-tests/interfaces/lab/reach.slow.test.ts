import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  catalog,
  doIt,
  focusedIn,
  fromMenu,
  opened,
  placeIn,
  useLab,
} from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('a control', () => {
  it('can be reached by skipping the rest of the page, and keeps the focus in its pane', async () => {
    const page = await opened('#two-phase-commit/tiny?f=l2');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    expect(await focusedIn(page)).toBe('actions-title');
    const pane = () => page.evaluate("document.activeElement.closest('.pane')?.id");
    for (const [id, steps] of [
      ['actions', 4],
      ['failures', 3],
    ] as const) {
      // The last action, because it can rarely be repeated.
      for (let step = 0; step < steps; step += 1) {
        await page.locator(`#${id} .action`).last().press('Enter');
        expect(await pane()).toBe(id);
        expect(await page.locator('button:focus').count()).toBe(1);
      }
    }
    await page.keyboard.press('Home');
    await doIt(page, 'stimulus begin at coordinator');
    await page.locator('.message-list summary').click();
    for (let left = 2; left > 0; left -= 1) {
      await page.locator('#network .messages button', { hasText: 'Deliver' }).first().focus();
      await page.keyboard.press('Enter');
      expect(await pane()).toBe('network');
    }
    // No control is left there, so the title gets the focus.
    expect(await focusedIn(page)).toBe('network-title');
  });

  testLetters();
  testSizes();
});

function testLetters(): void {
  it('has shortcut letters for a message in the picture, too, unless letters are off', async () => {
    const page = await opened('#two-phase-commit/tiny?f=l1,u1&t=0.0');
    const envelope = page.locator('#network [data-messages]').first();
    await page.locator('.message-list summary').click();
    await fromMenu(page, 'Keys');
    await page
      .getByRole('checkbox', { name: 'Enable shortcuts of a single letter' })
      .setChecked(false);
    await page.keyboard.press('Escape');
    const inList = page.locator('#network .messages button').first();
    for (const place of [envelope, inList]) {
      for (const key of ['d', 'u']) await place.press(key);
    }
    expect(await placeIn(page)).toBe('step 1 of 1');
    await envelope.press('Enter');
    expect(await placeIn(page)).toBe('step 2 of 2');
  });
}

function testSizes(): void {
  it.each([
    { least: 24, options: {} },
    { least: 44, options: { hasTouch: true, isMobile: true } },
  ])('is at least $least pixels wide and high', async ({ least, options }) => {
    const page = await opened('', options);
    expect(await smallerThan(least, page)).toEqual([]);
    await page.close();
    expect(await smallerThan(least, await opened(catalog))).toEqual([]);
    for (const hash of ['#two-phase-commit/tiny?f=l1&t=0.0.0', '#paxos?n=quorums-intersect.1']) {
      const lab = await opened(hash);
      await lab.evaluate(
        "document.querySelectorAll('details').forEach((one) => (one.open = true))",
      );
      await lab.locator('main button:visible').first().waitFor();
      expect(await smallerThan(least, lab)).toEqual([]);
    }
  });
}

/**
 * The controls that are smaller, except words in a text and parts of pictures, which have a list as
 * an alternative.
 */
function smallerThan(least: number, page: Page): Promise<readonly string[]> {
  return page.evaluate(`(() => {
    const all = [...document.querySelectorAll('button, a, select, summary, input, [role=tab]')];
    return all
      .filter((one) => one.checkVisibility() && !one.matches('.skip, .word, .picture *'))
      .map((one) => (one.type === 'checkbox' && one.closest('label')) || one)
      .filter((one) => {
        const { width, height } = one.getBoundingClientRect();
        return Math.min(width, height) < ${least} - 0.5;
      })
      .map((one) => one.outerHTML.slice(0, 120));
  })()`);
}
