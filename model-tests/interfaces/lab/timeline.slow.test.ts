import { describe, expect, it } from 'vitest';
import { hasBrowser, pauseClock, playUntil } from '../../support/browser.ts';
import {
  clean,
  opened,
  openedAnew,
  openedPaused,
  placeIn,
  shot,
  useLab,
} from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the timeline', () => {
  testFinger();
  it('shows properties and values along the steps', hasTracks);

  it('shows an awaited state that never occurs, and plays at the chosen speed', async () => {
    const page = await openedPaused('#two-phase-commit/tiny');
    await page.clock.resume();
    await page.keyboard.press('c');
    await page.locator('[data-found=neverBlocks]').getByRole('button').click();
    await page.keyboard.press('End');
    const bar = page.locator('[data-track="asks neverBlocks"] li').last();
    expect(await bar.textContent()).toContain('never answered');
    expect(await page.locator('.for-ever').textContent()).toBe('Step 8 repeats forever.');
    expect(await page.locator('.step.cycle').getAttribute('data-depth')).toBe('8');
    expect(await page.locator('.marks li').allTextContents()).toEqual(
      expect.arrayContaining(['coordinator crashes', 'from step 8, forever']),
    );
    await page.keyboard.press('Home');
    await page.locator('#speed').selectOption('4');
    await pauseClock(page.context());
    await page.getByRole('button', { name: 'Play' }).click();
    await playUntil(page.locator('.place', { hasText: 'step 2 of 8' }));
    await page.getByRole('button', { name: 'Stop' }).first().click();
  });

  it.each([
    ['#three-phase-commit', 1366, 768],
    ['#three-phase-commit', 390, 700],
    ['#redlock', 1366, 768],
    ['#redlock', 390, 700],
  ])('keeps the names of the marks of %s apart at %i × %i', async (hash, width, height) => {
    const page = await openedAnew(hash, { width, height });
    await page.locator('#can-fail').click();
    const names = page.locator('.marks span:not(.unseen)');
    await names.first().waitFor();
    const boxes = await Promise.all((await names.all()).map((name) => name.boundingBox()));
    const edges = boxes
      .map((box) => [box!.x, box!.x + box!.width] as const)
      .sort(([a], [b]) => a - b);
    const gaps = [...edges, [width]].map(([left], at) => left - (edges[at - 1]?.[1] ?? 0));
    expect(Math.min(...gaps)).toBeGreaterThan(12);
  });

  it('takes random walks: the same seed repeats a walk, and an adversarial one includes faults', async () => {
    const first = await stepsOfWalk();
    expect(first).toMatch(/crashes|loses|duplicates/);
    expect(await stepsOfWalk()).toBe(first);
  });
});

async function hasTracks(): Promise<void> {
  const page = await opened('#two-phase-commit/tiny?m=unilateral-abort-after-yes');
  await page.keyboard.press('c');
  await page.locator('[data-found=agreement]').getByRole('button').click();
  await page.keyboard.press('End');
  // The track of a violated property is shown automatically, and the list marks the first
  // violation.
  const truth = page.locator('[data-track="truth agreement"] li');
  expect(await truth.last().textContent()).toMatch(/violated here✗$/);
  expect(await placeIn(page)).toBe('step 8 of 8');
  const flag = page.locator('.step.bad');
  expect(await flag.getAttribute('aria-label')).toMatch(/^Step 7: .*Violated: /);
  await page.locator('[data-process=participant1] button.watch', { hasText: 'state' }).click();
  const watched = page.locator('[data-track="value participant1 state"] li');
  expect(await watched.first().textContent()).toMatch(/^steps? 0.*working/);
  await watched.first().click();
  expect(await placeIn(page)).toBe('step 0 of 8');
  await shot(page, 'tracks');
  await clean(page, '.timeline, #steps, #state, #properties');
  await page.locator('.watch[aria-pressed=true]').click();
  expect(await watched.count()).toBe(0);
}

/** The sentences of the first steps of an adversarial random walk, on its own page. */
async function stepsOfWalk(): Promise<string> {
  const page = await openedPaused('#two-phase-commit/tiny');
  await page.locator('#speed').selectOption('4');
  await page.locator('#walk-title').click();
  await page.locator('#walk-strategy').selectOption('adversarial');
  await page.locator('#seed').fill('7');
  await page.getByRole('button', { name: 'Walk', exact: true }).press('Enter');
  await playUntil(page.locator('button.step').nth(6));
  // Another press stops the walk. The notice contains its seed, and the next walk gets another one.
  await page.getByRole('button', { name: 'Stop the walk' }).press('Enter');
  expect(await page.locator('.notices').textContent()).toContain('A walk with seed 7: ');
  expect(await page.locator('#seed').inputValue()).toBe('8');
  await page.clock.resume();
  await shot(page, 'walk');
  await clean(page, '.timeline, #steps');
  return (await page.locator('button.step').allTextContents()).slice(0, 7).join('');
}

function testFinger(): void {
  it('can be scrubbed by touch without scrolling the page', async () => {
    const page = await opened('#raft/deposing?t=0.0.0.0.0.0.0.0.0', {
      viewport: { width: 390, height: 844 },
      hasTouch: true,
    });
    const slider = page.locator('#scrub');
    const box = (await slider.boundingBox()) ?? { x: 0, y: 0, width: 0, height: 0 };
    const y = box.y + box.height / 2;
    const scrolled = () => page.evaluate<number>('scrollY');
    const before = await scrolled();
    const fingers = await page.context().newCDPSession(page);
    const touch = async (type: string, part?: number) => {
      const points = part === undefined ? [] : [{ x: box.x + part * box.width, y }];
      await fingers.send('Input.dispatchTouchEvent', {
        type: type as 'touchStart',
        touchPoints: points,
      });
    };
    await touch('touchStart', 0.97);
    for (const part of [0.8, 0.6, 0.4, 0.03]) await touch('touchMove', part);
    await expect.poll(() => placeIn(page)).toBe('step 0 of 8');
    await touch('touchMove', 0.5);
    await expect.poll(() => placeIn(page)).toBe('step 4 of 8');
    await touch('touchEnd');
    expect(await scrolled()).toBe(before);
    // The slider has the same keys as the timeline.
    await slider.press('ArrowRight');
    expect(await placeIn(page)).toBe('step 5 of 8');
    const widths = await page.evaluate<number[]>(
      '[document.documentElement.scrollWidth, document.documentElement.clientWidth]',
    );
    expect(widths[0]).toBeLessThanOrEqual(widths[1] as number);
    await shot(page, 'scrubbed');
    await clean(page, '.timeline');
  });
}
