import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser, playUntil } from '../../support/browser.ts';
import { clean, opened, openedPaused, placeIn, shot, useLab } from '../../support/lab-browser.ts';

/** A server votes, restarts without its vote, and votes again: two leaders in one term. */
const twoLeaders = '#raft/-?m=vote-not-persisted&t=0.0.4.6.0.2.0.0.3';
/** A paused client still believes that it holds the lock when another one gets it. */
const twoHolders = '#redlock/-?q=pauses:1&t=0.0.0.0.0.0.0.0.1.2.2.2.0.0.2.0.2.0.2.0.2';

/**
 * Records the beats that the picture plays from now on, and whether something moves in each.
 * Animations follow frames, which a busy machine delays, so each beat advances them by exactly its
 * 700 ms.
 */
const record = `(() => {
  const stage = document.querySelector('.stage-picture');
  globalThis.played = [];
  new MutationObserver(() => {
    const animations = stage.getAnimations({ subtree: true });
    played.push([stage.dataset.beat ?? 'over', animations.length > 0]);
    for (const animation of animations) {
      animation.pause();
      animation.currentTime += 700;
    }
  }).observe(stage, { attributeFilter: ['data-beat'] });
})()`;

useLab();

describe.skipIf(!hasBrowser)('the stage', () => {
  it('plays a step in three beats, without motion if the reader wants none', async () => {
    const page = await opened(`${twoLeaders}&s=0`);
    await page.evaluate(record);
    const beats = async () => {
      await page.evaluate('played = []');
      await page.keyboard.press('ArrowRight');
      await page.waitForFunction("played.at(-1)?.[0] === 'over'");
      return page.evaluate('played');
    };
    expect(await beats()).toEqual([
      ['cause', true],
      ['change', true],
      ['sending', true],
      ['over', false],
    ]);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.keyboard.press('Home');
    expect(await beats()).toEqual([
      ['cause', false],
      ['change', false],
      ['sending', false],
      ['over', false],
    ]);
  });

  it('starts over from the last step', async () => {
    const page = await opened(twoLeaders);
    await page.locator('#speed').selectOption('8');
    await page.evaluate(`{
        globalThis.places = new Set();
        new MutationObserver(() => places.add(document.querySelector('.place').textContent))
          .observe(document.body, { subtree: true, childList: true, characterData: true });
      }`);
    await page.getByRole('button', { name: 'Play' }).click();
    await page.waitForFunction("places.has('step 1 of 8')");
    await page.getByRole('button', { name: 'Play' }).waitFor();
    expect(await placeIn(page)).toBe('step 8 of 8');
  });

  it('marks the processes that violate a property, and shows what they share', async () => {
    const page = await opened(twoHolders);
    const stage = page.locator('#network .stage-picture');
    expect(await stage.locator('.process:has(.mark) .icon').count()).toBe(2);
    expect(await stage.locator('.resource title').textContent()).toMatch(/^file/);
    expect(await stage.locator('desc').textContent()).toMatch(/client1 to file.*client2 to file/);
    await page.locator('#network .violation', { hasText: 'at most one client' }).waitFor();
    await clean(page, '#network');
    // The coordinator has aborted and participant1 committed. Participant2 has not decided.
    const other = await opened('#two-phase-commit/tiny?m=send-before-log&t=0.0.2.2.0.4.4.0.1.0.1');
    const marked = other.locator('#network .process:has(.mark) title');
    expect(await marked.allTextContents()).toEqual([
      expect.stringMatching(/^coordinator is aborted/),
      expect.stringMatching(/^participant1 is committed/),
    ]);
  });

  it('fills the page for an audience, and is moved by keys', async () => {
    const page = await opened(twoLeaders, { viewport: { width: 1920, height: 1080 } });
    await page.keyboard.press('v');
    const stage = page.locator('.presenter .stage-picture');
    await stage.waitFor();
    const box = await stage.boundingBox();
    expect(Math.max((box?.width ?? 0) / 1920, (box?.height ?? 0) / 1080)).toBeGreaterThan(0.7);
    await shot(page, 'presenter');
    await clean(page);
    await page.keyboard.press('PageUp');
    await page.locator('.sentence', { hasText: /^7\. / }).waitFor();
    await page.keyboard.press('PageDown');
    await page.locator('.violation').waitFor();
    await page.keyboard.press('Escape');
    await page.locator('.timeline').waitFor();
    // On a phone, it is as wide as the screen.
    for (const width of [360, 390]) {
      const small = await opened(`${twoLeaders}&v=stage`, { viewport: { width, height: 800 } });
      expect(await widthOf(small, 'html')).toBe(width);
      expect(await widthOf(small, '.stage-picture')).toBeGreaterThan(width * 0.9);
    }
  });

  it('plays as a figure on another page, and waits if the reader wants no motion', async () => {
    for (const [reducedMotion, place] of [
      ['no-preference', /^step [1-8] of 8$/],
      ['reduce', /^step 0 of 8$/],
    ] as const) {
      const page = await openedPaused('', {
        viewport: { width: 390, height: 800 },
        reducedMotion,
      });
      await page.evaluate(`(async () => {
          document.body.innerHTML =
            '<protocol-lab view="stage" link="${twoLeaders}&s=0">A picture</protocol-lab>';
          await import('/protocol-lab.js');
        })()`);
      const figure = page.frameLocator('protocol-lab iframe');
      await playUntil(figure.locator('.place', { hasText: place }));
      const word = reducedMotion === 'reduce' ? 'Play' : 'Stop';
      await figure.getByRole('button', { name: word }).click();
      // A figure has no room for the whole lab.
      await page.keyboard.press('Escape');
      expect(await figure.locator('.presenter').count()).toBe(1);
      const link = await figure.getByRole('link').getAttribute('href');
      expect(link).toContain('#raft/-?m=vote-not-persisted');
      expect(link).not.toContain('v=stage');
    }
  });
});

function widthOf(page: Page, selector: string): Promise<number> {
  return page.evaluate<number>(`document.querySelector('${selector}').scrollWidth`);
}
