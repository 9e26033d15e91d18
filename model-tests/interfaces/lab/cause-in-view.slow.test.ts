import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { raft } from '../../../specs/raft/spec.ts';
import { hasBrowser } from '../../support/browser.ts';
import { clean, openedAnew, useLessons } from '../../support/lab-browser.ts';
import { isSeen } from '../../support/lab-lessons.ts';

const laptop = { width: 1366, height: 768 };
const phone = { width: 390, height: 700 };

describe.skipIf(!hasBrowser)('the lab keeps the cause in view', () => {
  useLessons();

  it.each([laptop, phone])('while Raft loses an entry, at $width px', async (screen) => {
    const page = await openedAnew('#raft', screen);
    if (screen === phone) await page.locator('.menu > summary').click();
    await page.getByLabel('Remove a rule').selectOption('figure-8');
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.keyboard.press('End');
    await page.locator('.sentence', { hasText: /\. Committed entry a is overwritten\./ }).waitFor();
    await page.locator('.stage-picture:not([data-beat])').waitFor();
    expect(await page.locator('#tab-now').textContent()).toBe('Diagram');
    const { harm = '' } = raft.properties.leaderCompleteness!;
    const header = (await page.locator('#verdict').innerText()).toLowerCase();
    expect(header).toContain(`broken at step 20. ${harm}.`);
    expect(header.split(harm)).toHaveLength(2);
    for (const part of ['.claim', '#network .strike', '.sentence', '.way-on']) {
      expect([part, await isInWindow(page, part)]).toEqual([part, true]);
    }
    if (screen === laptop) {
      const box = async (part: string) => (await page.locator(part).boundingBox())!;
      const conclusion = await box('#adversary .reached');
      expect(conclusion.y + conclusion.height).toBeLessThan((await box('#adversary .help')).y);
      expect((await box('#tab-panel')).height).toBeGreaterThan(140);
      const [hint, logs] = [await box('.scenery .swap'), await box('#network .log >> nth=0')];
      expect(hint.x + hint.width).toBeLessThan(logs.x);
    }
    await clean(page);
  });

  it.each([
    ['#multi-paxos', '#network .log'],
    ['#paxos', '.scene'],
    ['#raft?v=scene', '#network .log'],
    ['#paxos?v=scene', '.scene'],
  ])('shows the data of %s whichever tab is open', async (link, data) => {
    const page = await openedAnew(link, laptop);
    await page.getByRole('tab', { name: 'Steps' }).click();
    expect(await isInWindow(page, data)).toBe(true);
  });

  it('counts the same steps in the headline and beside it, if a run does harm twice', async () => {
    const page = await openedAnew('#redlock', laptop);
    await page.getByRole('button', { name: 'Watch', exact: true }).click();
    await page.keyboard.press('End');
    await page.locator('.verdict', { hasText: 'Broken at step 26' }).waitFor();
    expect(await page.locator('.checked').textContent()).toContain('did. 26 steps, one pause.');
  });

  it('keeps the answer about other runs out of the headline', async () => {
    const page = await openedAnew('#lamport-clocks', laptop);
    expect(await page.locator('.own-run').textContent()).toMatch(/^This run: Safe so far\.[^?]*$/);
    expect(await page.locator('.other-runs').textContent()).toMatch(
      /^Can another run go wrong\? Yes\./,
    );
  });

  it.each(['#redlock?t=0.0.0.0.0.0.0', '#paxos/tiny?t=0.0.0.0.0.0.0.0.0'])(
    'shows the whole caption on a phone: %s',
    async (link) => {
      const page = await openedAnew(link, phone);
      await page.locator('.stage-picture').waitFor();
      const isCut = `(({ scrollWidth, clientWidth, scrollHeight, clientHeight }) =>
        scrollWidth > clientWidth || scrollHeight > clientHeight)(document.querySelector('.sentence'))`;
      expect(await page.evaluate(isCut)).toBe(false);
      for (const part of ['.sentence', '.moves']) expect(await isSeen(page, part)).toBe(true);
    },
  );
});

/** Whether the first match lies wholly between the top of the window and the timeline. */
async function isInWindow(page: Page, selector: string): Promise<boolean> {
  const { y, height } = (await page.locator(selector).first().boundingBox())!;
  return y >= 0 && y + height <= (await page.locator('.timeline').boundingBox())!.y;
}
