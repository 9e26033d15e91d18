import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  catalog,
  clean,
  focusedIn,
  opened,
  openedAnew,
  placeIn,
  shot,
  stopNextCheck,
  useLab,
} from '../../support/lab-browser.ts';

const telephone = { width: 390, height: 844 };

useLab();

describe.skipIf(!hasBrowser)('a narrow screen', () => {
  it.each(['#paxos/tiny?t=0.0.0.0.0.0.0.0.0', '#raft/deposing?t=0.0.0.0.0.0'])(
    'shows messages large enough to touch and texts large enough to read: %s',
    async (hash) => {
      for (const viewport of [telephone, { width: 320, height: 640 }]) {
        const page = await opened(hash, { viewport });
        const envelopes = await sizesOf(page, '#network [data-messages] .around');
        expect(envelopes.length).toBeGreaterThan(1);
        expect(Math.min(...envelopes)).toBeGreaterThanOrEqual(24);
        // A text line of 12 units is slightly taller than its letters.
        const texts = await sizesOf(page, '#spacetime :is(.drawn text, .tag)');
        expect(Math.min(...texts)).toBeGreaterThanOrEqual(11);
        await fits(page);
      }
    },
  );

  it('shows the possible actions for a touched message', async () => {
    const page = await opened('#two-phase-commit/tiny?f=l1&t=0.0', {
      viewport: telephone,
      hasTouch: true,
    });
    const network = page.locator('#network');
    await network.locator('[data-messages]').first().tap();
    const actions = network.locator('.envelope-actions');
    expect(await placeIn(page)).toBe('step 1 of 1');
    await shot(page, 'touched');
    await clean(page, '#network');
    await actions.getByRole('button', { name: 'Drop' }).tap();
    expect(await page.locator('#said').textContent()).toMatch(/^Step 2\. The network loses prep/);
  });

  it('keeps the line spacing around a word that can be touched', async () => {
    const page = await opened('#ping-pong?n=state-action-trace.0', {
      viewport: telephone,
      hasTouch: true,
      isMobile: true,
    });
    const word = page.locator('#lesson .word').first();
    await word.scrollIntoViewIfNeeded();
    expect((await word.boundingBox())?.height).toBeLessThan(30);
    await page.touchscreen.tap(...(await above(word)));
    await page.locator('.meaning').waitFor();
  });

  testPinned();

  it('fits every pane', async () => {
    for (const hash of ['', catalog, '#two-phase-commit/tiny?t=0.0.0.0']) {
      const page = await opened(hash, { viewport: telephone });
      await fits(page);
      await clean(page);
      await shot(page, `narrow${hash.replace(/\W/g, '-')}`);
      await page.close();
    }
  });
});

describe.skipIf(!hasBrowser)('the space-time diagram needs no sideways scrolling', () => {
  it('fits the lanes of the diagram to its tab, with the names and hues of the picture', async () => {
    for (const viewport of [telephone, { width: 1280, height: 800 }]) {
      const page = await openedAnew('#redlock?t=0.0.0.0.0.0.0', viewport);
      await page.keyboard.press('t');
      const names = page.locator('#spacetime .tag');
      await names.first().waitFor();
      expect((await names.allTextContents()).join()).toBe(
        'Redis 1,Redis 2,Redis 3,client1,client2',
      );
      expect(await names.last().getAttribute('class')).toBe('tag h2');
      const outside = await page.evaluate(`(() => {
        const { left, right } = document.querySelector('#spacetime .picture').getBoundingClientRect();
        return [...document.querySelectorAll('#spacetime :is(text, .tag)')]
          .filter((one) => one.getBoundingClientRect().left < left || one.getBoundingClientRect().right > right)
          .map((one) => one.textContent);
      })()`);
      expect(outside).toEqual([]);
      await clean(page, '#spacetime');
    }
  });
});

function testPinned(): void {
  it('keeps the timeline visible, with the other controls further down the page', async () => {
    const page = await opened('#two-phase-commit/tiny?t=0.0.0', { viewport: telephone });
    const position = "getComputedStyle(document.querySelector('.timeline')).position";
    const timeline = page.locator('.timeline');
    const bottom = await timeline.boundingBox();
    expect((bottom?.y ?? 0) + (bottom?.height ?? 0)).toBe(telephone.height);
    expect(bottom?.height).toBeLessThan(130);
    await page.locator('#export-title').click();
    await page.getByRole('button', { name: 'Trace file (JSON)' }).waitFor();
    // A low window has no room for pinned elements.
    await page.setViewportSize({ width: 390, height: 300 });
    await expect.poll(() => page.evaluate(position)).toBe('static');
  });
}

describe.skipIf(!hasBrowser)('the tabs beside the picture', () => {
  it('has tabs that scroll on their own, with the picture and the actions next to them', async () => {
    const page = await openedAnew('#raft/deposing?t=0.0.0', { width: 1280, height: 800 });
    const tabs = page.getByRole('tablist');
    const now = () => tabs.locator('[aria-selected=true]').textContent();
    const panel = page.getByRole('tabpanel');
    expect(await now()).toBe('Diagram');
    await clean(page);
    await tabs.getByRole('tab', { selected: true }).press('ArrowRight');
    expect(await now()).toBe('State');
    await page.keyboard.press('End');
    // Here, these keys do not move between steps.
    expect(await placeIn(page)).toBe('step 2 of 2');
    expect(await now()).toBe('About');
    await page.keyboard.press('ArrowRight');
    await panel.locator('#spacetime svg').first().waitFor();
    await clean(page);
    // The shortcut key of a pane opens its tab, and the page stays where it is.
    for (const [key, id, tab] of [
      ['p', 'properties', 'State'],
      ['e', 'export', 'Steps'],
      ['t', 'spacetime', 'Diagram'],
    ] as const) {
      await page.keyboard.press(key);
      await expect.poll(() => focusedIn(page)).toBe(`${id}-title`);
      expect(await now()).toBe(tab);
      expect(await page.evaluate('document.documentElement.scrollHeight - innerHeight')).toBe(0);
    }
    await page.keyboard.press('1');
    expect(await placeIn(page)).toBe('step 3 of 3');
    await stopNextCheck(page);
    await page.keyboard.press('c');
    await page.locator('#check').getByRole('button', { name: 'Continue' }).waitFor();
    expect(await now()).toBe('Checker');
    await fits(page);
    // Printing includes every printable pane, whichever tab is open.
    await page.emulateMedia({ media: 'print' });
    for (const id of ['spacetime', 'properties']) await page.locator(`#${id}`).waitFor();
    await page.emulateMedia({ media: 'screen' });
    await page.setViewportSize(telephone);
    await tabs.waitFor();
    await fits(page);
  });
});

/** A point just above the top edge of an element. */
async function above(place: Locator): Promise<[number, number]> {
  const box = await place.boundingBox();
  if (box === null) throw new Error('It is not there.');
  return [box.x + box.width / 2, box.y - 8];
}

/** The height of each matching element, in pixels. */
function sizesOf(page: Page, selector: string): Promise<readonly number[]> {
  return page.evaluate<number[]>(
    `[...document.querySelectorAll('${selector}')].map((one) => one.getBoundingClientRect().height)`,
  );
}

/** Expects that nothing except pictures is wider than the screen. */
async function fits(page: Page): Promise<void> {
  const overhang = 'document.documentElement.scrollWidth - document.documentElement.clientWidth';
  await expect.poll(() => page.evaluate<number>(overhang)).toBeLessThanOrEqual(0);
}
