import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  clean,
  doIt,
  focusedIn,
  opened,
  placeIn,
  shot,
  useLab,
} from '../../support/lab-browser.ts';
import { isSaved } from './picture-files.ts';
import { resultIn } from '../../support/results.ts';

useLab();

describe.skipIf(!hasBrowser)('the graph of states', () => {
  testAround();
  testWhole();
  testGrouping();
  testTooMany();
  testForEver();
});

function testAround(): void {
  it('shows the possible next states, also by keyboard', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await doIt(page, 'stimulus begin at coordinator');
    await page.keyboard.press('g');
    expect(await focusedIn(page)).toBe('graph-title');
    await page.locator('#graph [data-node].here').waitFor();
    const enabled = await page.locator('.action').count();
    // The previous state, this one, and one for each action that leads to another state.
    expect(await page.locator('#graph [data-node]').count()).toBe(2 + enabled);
    await page.locator('#graph [data-node].here').focus();
    await page.keyboard.press('ArrowDown');
    const label = await page.evaluate<string>(
      'document.activeElement.querySelector("title").textContent',
    );
    expect(label).toContain('not explored further');
    await page.locator('#graph .graph-caption', { hasText: 'depth 2' }).waitFor();
    await page.keyboard.press('Enter');
    expect(await placeIn(page)).toBe('step 2 of 2');
    // The focus stays in the picture, on the current state.
    await page.locator('#graph [data-node].here:focus').waitFor();
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('Enter');
    expect(await placeIn(page)).toBe('step 1 of 2');
    await shot(page, 'graph-around');
    await clean(page, '#graph');
  });
}

function testWhole(): void {
  it('draws every state, jumps to one as a branch, and has no accessibility violation in axe', async () => {
    const page = await opened('#ping-pong/tiny?t=0.0');
    await everything(page);
    expect(await page.locator('#graph [data-node]').count()).toBe(
      resultIn('ping-pong', 'tiny').distinct,
    );
    await page.locator('#graph .node.violating').first().waitFor();
    await page.selectOption('#graph-kinds', 'failures');
    await page.locator('#graph .kind-2').first().waitFor();
    expect(await focusedAtOnce(page, 'Home', 3)).toEqual(['button', true]);
    await page.locator('#graph [data-node="0"].here').waitFor();
    const far = page.locator('#graph [data-node="100"]');
    const depth = /depth (\d+)/.exec((await far.locator('title').first().textContent()) ?? '')?.[1];
    await far.focus();
    // A vertical edge is a box without a width, which Playwright never considers visible.
    await page.locator('#graph .edge.pointed').first().waitFor({ state: 'attached' });
    await page.keyboard.press('Enter');
    expect(await placeIn(page)).toBe(`step ${depth} of ${depth}`);
    expect(await page.locator('#graph [data-node].here').getAttribute('data-node')).toBe('100');
    await page.locator('#graph [data-node="106"]').focus();
    await page.keyboard.press('Enter');
    await page.locator('#branches-title', { hasText: 'Branches: 2' }).waitFor();
    await shot(page, 'graph-all');
    await clean(page, '#graph');
  });
}

function testGrouping(): void {
  it('groups states, and can be saved', async () => {
    const page = await opened('#two-phase-commit-abstract/tiny');
    await everything(page);
    expect(await page.locator('#graph [data-node]').count()).toBe(288);
    await page.locator('#graph-view').selectOption('counts');
    await expect.poll(() => page.locator('#graph [data-node]').count()).toBeLessThan(288);
    await shot(page, 'graph-grouped');
    await isSaved(page, 'two-phase-commit-abstract-states');
    await clean(page, '#graph');
  });
}

function testTooMany(): void {
  it('reports too many states to draw, and links to some of them', async () => {
    for (const [hash, says] of [
      [
        '#two-phase-commit/tiny',
        `${resultIn('two-phase-commit', 'tiny').distinct.toLocaleString('en')} states here`,
      ],
      ['#microservices/tiny', 'The search was stopped at 20,000 states'],
    ] as const) {
      const page = await opened(hash);
      await page.keyboard.press('g');
      await page.locator('#graph').getByRole('button', { name: 'all states' }).click();
      const large = page.locator('#graph .too-large');
      await large.waitFor();
      expect(await large.textContent()).toContain(says);
      expect(await page.locator('#graph svg').count()).toBe(0);
      await large.locator('summary').click();
      const counts = await large.locator('td:nth-child(2)').allTextContents();
      const sum = counts.reduce((all, text) => all + Number(text.replace(',', '')), 0);
      expect(String(sum)).toBe(await large.getAttribute('data-states'));
      await clean(page, '#graph');
      await large.getByRole('button').first().click();
      const last = counts.length - 1;
      expect(await placeIn(page)).toBe(`step ${last} of ${last}`);
      await shot(page, `graph-too-large${hash.replace(/\W/g, '-')}`);
      await page.close();
    }
  });
}

function testForEver(): void {
  it('shows an infinite run as a cycle, and fits a narrow screen', async () => {
    const page = await opened('#two-phase-commit/tiny', {
      viewport: { width: 390, height: 844 },
    });
    await page.getByRole('button', { name: 'Check every state' }).click();
    await page.locator('[data-verdict=holds]').waitFor();
    await page.locator('[data-found=neverBlocks]').getByRole('button').click();
    await page.keyboard.press('End');
    await page.keyboard.press('End');
    await page.keyboard.press('g');
    await page.locator('#graph [data-node].cycle.here').waitFor();
    // The repeated step leads back to the same state.
    expect(await page.locator('#graph [data-edge].cycle title').textContent()).toMatch(
      /^(state \d+) → \1: /,
    );
    const widths = await page.evaluate<number[]>(
      '[document.documentElement.scrollWidth, document.documentElement.clientWidth]',
    );
    expect(widths[0]).toBeLessThanOrEqual(widths[1] as number);
    await shot(page, 'graph-narrow');
    await clean(page, '#graph');
  });
}

/**
 * Presses a key that redraws the graph, and focuses a node as soon as it is drawn.
 *
 * @returns The role of the node at that time, and whether its edges are still marked once the page
 *   is idle.
 */
async function focusedAtOnce(page: Page, key: string, node: number): Promise<unknown> {
  // Effects that Preact defers have run after two frames and a short delay.
  await page.evaluate(`
    const holder = document.querySelector('#graph .graph-picture');
    window.drawnAnew = new Promise((resolve) => {
      new MutationObserver((changes, observer) => {
        observer.disconnect();
        const drawn = holder.querySelector('[data-node="${node}"]');
        const role = drawn.getAttribute('role');
        drawn.focus();
        const rested = () => resolve([role, holder.querySelector('.edge.pointed') !== null]);
        requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(rested, 150)));
      }).observe(holder, { childList: true });
    });
    0;
  `);
  await page.keyboard.press(key);
  return page.evaluate('window.drawnAnew');
}

/** Waits for the graph of all states. */
async function everything(page: Page): Promise<void> {
  await page.keyboard.press('g');
  await page.locator('#graph').getByRole('button', { name: 'all states' }).click();
  await page.locator('#graph [data-node]').nth(20).waitFor();
}
