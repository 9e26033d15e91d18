import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, openedAnew, useLab } from '../../support/lab-browser.ts';

const question = '#vector-clocks?n=a-clock-at-every-event.1';

const clocksIn = (page: Page, relation: string) =>
  page.locator(`.event.${relation} .clock`).allTextContents();

/** The events that are not drawn on the ground of their relation. */
const misplaced = `[...document.querySelectorAll('.event:not(.picked)')].filter((event) => {
  const { e: x, f: y } = event.transform.baseVal[0].matrix;
  return ['past', 'future'].some(
    (cone) => document.querySelector('.cone.' + cone).isPointInFill({ x, y }) !== event.matches('.' + cone),
  );
}).map((event) => event.ariaLabel)`;

useLab();

describe.skipIf(!hasBrowser)('the diagram of clocks', () => {
  it('shades the past and the future of an event that is clicked, or reached by keys', async () => {
    const page = await openedAnew(question);
    await page.getByRole('radio', { name: 'B: [2,2,0]', checked: true }).waitFor();
    await page.getByRole('radio', { name: 'A: [3,0,0]' }).locator('.dot').click();
    await page.getByRole('radio', { name: 'A: [3,0,0]', checked: true }).waitFor();
    expect(await clocksIn(page, 'past')).toEqual(['[1,0,0]', '[2,0,0]']);
    expect(await clocksIn(page, 'future')).toEqual(['[4,3,4]']);
    await page.keyboard.press('ArrowRight');
    await page.getByRole('radio', { name: 'C: [0,0,2]', checked: true }).waitFor();
    expect(await clocksIn(page, 'past')).toEqual(['[0,0,1]']);
    // The key has not moved the timeline.
    expect(await page.getByRole('radio').count()).toBe(12);
    await clean(page);
  });

  it.each([390, 1280])('draws each event inside its region, %i pixels wide', async (width) => {
    const page = await openedAnew(question, { width, height: 800 });
    await page.locator('[data-event="1"]').press('Enter');
    for (let step = 1; step <= 12; step += 1) {
      await page.locator(`.picked[data-event="${step}"]`).waitFor();
      expect(await page.evaluate(misplaced)).toEqual([]);
      await page.keyboard.press('ArrowDown');
    }
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
  });
});
