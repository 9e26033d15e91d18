import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  clean,
  doIt,
  focusedIn,
  fromMenu,
  linkOf,
  opened,
  placeIn,
  useLab,
} from '../../support/lab-browser.ts';

/** Shortcut keys, and the id of the element that each one focuses. */
const leading = [
  ['a', 'actions-title'],
  ['f', 'failures-title'],
  ['n', 'network-title'],
  ['h', 'charts-title'],
  ['p', 'properties-title'],
  ['s', 'state-title'],
  ['t', 'spacetime-title'],
  ['g', 'graph-title'],
  ['e', 'export-title'],
] as const;

useLab();

describe.skipIf(!hasBrowser)(
  'every documented shortcut key and of accessibility settings, on one page',
  () => {
    it('has all documented shortcuts, none when letters are off, and respects browser settings', async () => {
      const page = await opened('#two-phase-commit/tiny?f=l1,u1');
      await isMovedByKeys(page);
      for (const [key, id] of leading) {
        await page.keyboard.press(key);
        expect(await focusedIn(page), key).toBe(id);
      }
      await hasMessagesUnderKeys(page);
      // By now there are two branches.
      await page.keyboard.press('b');
      expect(await focusedIn(page)).toBe('branches-title');
      await opensAndCloses(page);
      await keepsStillWithoutLetters(page);
      await stopsOnceAtLists(page);
      await isPrinted(page);
      await fitsReaders(page);
    });
  },
);

/** Digits, arrows, Home, End, Space, Z and Shift+Z. */
async function isMovedByKeys(page: Page): Promise<void> {
  const places: (string | null)[] = [];
  const keys = ['1', '2', '1', 'ArrowLeft', 'ArrowRight', 'z', 'Shift+Z', 'Home', 'End'];
  for (const key of keys) {
    await page.keyboard.press(key);
    places.push(await placeIn(page));
  }
  const at = (step: number, of = 3) => `step ${step} of ${of}`;
  expect(places).toEqual([at(1, 1), at(2, 2), at(3), at(2), at(3), at(2), at(3), at(0), at(3)]);
  await page.keyboard.press('Home');
  await page.keyboard.press(' ');
  await expect.poll(() => placeIn(page)).toBe(at(1));
  await page.keyboard.press(' ');
  await page.getByRole('button', { name: 'Play' }).waitFor();
}

/** D drops and U duplicates the message whose button has the focus. */
async function hasMessagesUnderKeys(page: Page): Promise<void> {
  await page.keyboard.press('Home');
  await doIt(page, 'stimulus begin at coordinator');
  const network = page.locator('#network');
  await network.locator('.message-list summary').click();
  const first = network.getByRole('button', { name: /^Deliver: deliver prepare .*participant1/ });
  await first.focus();
  expect(await network.locator('.messages .foretold').first().textContent()).toBe(
    'Deliver: participant1 working.waiting → working.voting.',
  );
  expect(await network.locator('.messages .watch').allTextContents()).toEqual(
    Array(2).fill('sent in step 1'),
  );
  await page.keyboard.press('u');
  expect(await page.locator('#said').textContent()).toMatch(
    /^Step 2\. The network duplicates prepare/,
  );
  await first.focus();
  await page.keyboard.press('d');
  expect(await page.locator('#said').textContent()).toMatch(/^Step 3\. The network loses prepare/);
}

/** Slash, C, L, question mark, Enter on a title, and Escape. */
async function opensAndCloses(page: Page): Promise<void> {
  await page.keyboard.press('Home');
  await page.keyboard.press('l');
  await page.locator('.notices', { hasText: 'link' }).waitFor();
  await page.keyboard.press('c');
  await page.locator('#check [data-verdict], #check .counters').first().waitFor();
  await page.keyboard.press('t');
  await page.keyboard.press('Enter');
  expect(await page.locator('.pane.large').getAttribute('id')).toBe('spacetime');
  await page.keyboard.press('Escape');
  expect(await page.locator('.pane.large').count()).toBe(0);
  await page.keyboard.press('?');
  await page.getByRole('dialog').waitFor({ state: 'visible' });
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  // There are more actions than fit on the page, and they can be filtered.
  await page.locator('#size').selectOption('large');
  await page.locator('#actions-title').focus();
  // The position at the beginning is kept. This size has no duplicates, so only the first branch is
  // left.
  expect(await placeIn(page)).toBe('step 0 of 3');
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('1');
  await page.keyboard.press('/');
  expect(await focusedIn(page)).toBe('filter');
  await page.keyboard.type('z1');
  // Typed characters go into the field and do not trigger shortcuts.
  expect(await page.locator('#filter').inputValue()).toBe('z1');
  // The step `begin` is taken in the new size as well.
  expect(await placeIn(page)).toBe('step 2 of 2');
  await page.locator('#filter').fill('');
  await page.locator('#actions-title').focus();
}

/** Letters and digits do nothing when they are switched off. Other keys still work. */
async function keepsStillWithoutLetters(page: Page): Promise<void> {
  const letters = page.getByRole('checkbox', {
    name: 'Enable shortcuts of a single letter or digit',
  });
  const switched = async (are: boolean) => {
    await fromMenu(page, 'Keys');
    await letters.setChecked(are);
    await page.keyboard.press('Escape');
  };
  await switched(false);
  const before = [await placeIn(page), await focusedIn(page)];
  for (const key of ['1', 'a', 'c', 'l', 'g', '/', 'Shift+Z']) await page.keyboard.press(key);
  expect([await placeIn(page), await focusedIn(page)]).toEqual(before);
  await page.keyboard.press('ArrowLeft');
  expect(await placeIn(page)).toBe('step 1 of 2');
  await switched(true);
  await page.keyboard.press('Shift+Z');
  expect(await placeIn(page)).toBe('step 2 of 2');
}

/** The steps and the values have one tab stop each. Arrow keys move within them. */
async function stopsOnceAtLists(page: Page): Promise<void> {
  const stops = (list: string) => page.locator(`${list} button[tabindex="0"]`);
  // The dialog with the keys returns the focus when it has closed.
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(await stops('.steps').getAttribute('data-depth')).toBe('2');
  await stops('.steps').focus();
  await page.keyboard.press('ArrowLeft');
  await page.locator('.step:focus[data-depth="1"]').waitFor();
  await page.keyboard.press('ArrowRight');
  expect(await page.locator('.processes button').count()).toBeGreaterThan(10);
  await stops('.processes').focus();
  await page.keyboard.press('ArrowDown');
  const second = page.locator('.processes button').nth(1);
  expect(await second.and(page.locator(':focus')).count()).toBe(1);
  expect(await stops('.processes').count()).toBe(1);
}

/** The printed page is light in any theme, has no controls, and includes its address. */
async function isPrinted(page: Page): Promise<void> {
  const colours = page.locator('#theme');
  await colours.click();
  // The browser remembers it.
  const later = await opened('');
  expect(await later.locator('html').getAttribute('data-theme')).toBe('dark');
  await later.close();
  await page.emulateMedia({ media: 'print' });
  expect(await page.evaluate('getComputedStyle(document.documentElement).colorScheme')).toBe(
    'light',
  );
  const panes = `[...document.querySelectorAll('.pane')].filter((pane) => pane.checkVisibility())`;
  expect(await page.evaluate(`${panes}.map(({ id }) => id)`)).toEqual([
    'spacetime',
    'properties',
    'steps',
  ]);
  const controls = page.locator(':is(button, select, input, summary):visible');
  expect(await controls.and(page.locator(':not(.step, .lane-heads button)')).count()).toBe(0);
  const link = await linkOf(page);
  expect(await page.locator('.address').textContent()).toBe(page.url().replace(/#.*/, link));
  await page.emulateMedia({ media: 'screen' });
  await colours.click();
}

/** A narrow screen, one of 1280 pixels at 200 %, forced colors, and reduced motion. */
async function fitsReaders(page: Page): Promise<void> {
  const styleOf = (selector: string, name: string) =>
    page.evaluate<string>(`getComputedStyle(document.querySelector('${selector}')).${name}`);
  expect(await styleOf('.btn', 'transitionDuration')).toBe('0.12s');
  await page.emulateMedia({ reducedMotion: 'reduce', forcedColors: 'active' });
  expect(await styleOf('.btn', 'transitionDuration')).toBe('0s');
  // Forced colors remove backgrounds, so the border marks the selected step.
  expect(await styleOf('.step[aria-current]', 'borderTopWidth')).toBe('4px');
  // Pictures use the forced colors, too.
  const ofPicture = (colour: string) => styleOf('#network svg', `getPropertyValue("--${colour}")`);
  expect([await ofPicture('ink'), await ofPicture('process-1')]).toEqual(
    Array(2).fill('CanvasText'),
  );
  await page.emulateMedia({ reducedMotion: null, forcedColors: null, contrast: 'more' });
  expect(await ofPicture('muted')).toBe(await ofPicture('ink'));
  await page.emulateMedia({ contrast: null });
  for (const width of [640, 320]) {
    await page.setViewportSize({ width, height: 800 });
    const needed = () => page.evaluate<number>('document.documentElement.scrollWidth');
    await expect.poll(needed).toBeLessThanOrEqual(width);
  }
  await clean(page);
}
