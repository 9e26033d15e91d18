import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, doIt, linkOf, opened, placeIn, shot, useLab } from '../../support/lab-browser.ts';

/**
 * A click on a state shows what it does and when it was entered. The keyboard reaches states in the
 * list.
 */
async function tellsOfBoxes(page: Page): Promise<void> {
  const chart = page.locator('[data-chart=coordinator]');
  const details = chart.locator('.box-details');
  await chart.locator('.state[data-state=committed] text').first().click();
  expect(await details.textContent()).toContain('On entry: logCommit; sendCommit.');
  expect(await details.textContent()).toContain('No step of this branch enters it.');
  await chart.locator('.state[data-state=waiting] text').first().click();
  expect(await details.textContent()).toContain('waiting atomic, not active now');
  await details.getByRole('button', { name: 'in step 1' }).press('Enter');
  expect(await placeIn(page)).toBe('step 1 of 2');
  expect(await details.textContent()).toContain('active now');
  await chart.getByText('As a list').press('Enter');
  await chart.getByRole('button', { name: 'init', exact: true }).press('Enter');
  expect(await page.locator('#said').textContent()).toContain('About init of coordinator');
  expect(await details.textContent()).toContain('Entered in the initial state');
  await page.keyboard.press('End');
}

/** Whether a part of a picture is visible without scrolling. */
async function isSeen(page: Page, part: ReturnType<Page['locator']>): Promise<boolean> {
  const inner = await part.boundingBox();
  const outer = await page.locator('[data-chart=coordinator] .picture').boundingBox();
  if (inner === null || outer === null) return false;
  const isWithin = (from: number, size: number, start: number, room: number) =>
    from >= start && from + size <= start + room;
  return (
    isWithin(inner.x, inner.width, outer.x, outer.width) &&
    isWithin(inner.y, inner.height, outer.y, outer.height)
  );
}

useLab();

describe.skipIf(!hasBrowser)('the statecharts', () => {
  testChecked();
  testShared();
  it('shows the state of each chart and the last transition, and takes a transition that is clicked', async () => {
    const page = await opened('#two-phase-commit/tiny');
    const coordinator = page.locator('[data-chart=coordinator]');
    await coordinator.locator('.state.active[data-state=init]').waitFor();
    // Events are large enough to touch.
    const begin = coordinator.locator('.pill.can', { hasText: 'begin' });
    expect((await begin.locator('rect').boundingBox())?.height).toBeGreaterThanOrEqual(24);
    await begin.click();
    expect(await placeIn(page)).toBe('step 1 of 1');
    await coordinator.locator('.state.active[data-state=waiting]').waitFor();
    await coordinator.locator('.arrow.taken').first().waitFor();
    await doIt(page, 'crash coordinator');
    await coordinator.locator('.state.active').waitFor({ state: 'detached' });
    expect(await coordinator.locator('h3').textContent()).toContain('down, was waiting');
    // A reopened link shows the state in which the process crashed, not the corner of the chart.
    const again = await opened(await linkOf(page));
    const lost = again.locator('[data-chart=coordinator] .lost[data-state=waiting] > .box');
    await expect.poll(() => isSeen(again, lost)).toBe(true);
    await again.close();
    await tellsOfBoxes(page);
    await shot(page, 'charts');
    await clean(page, '#charts');
  });

  it('has a list with the same content, the possible steps, and the reasons why others are disabled', async () => {
    const page = await opened('#two-phase-commit/tiny');
    const list = page.locator('[data-chart=participant1] details');
    await list.locator('summary').click();
    await expect.poll(() => list.locator('[aria-current=true]').count()).toBe(2);
    expect(await list.locator('[data-path="working.waiting"]').textContent()).toContain(
      'not now, no prepare is in flight to participant1',
    );
    await doIt(page, 'stimulus begin at coordinator');
    await list.getByRole('button', { name: /asks participant1 for its vote/ }).click();
    expect(await placeIn(page)).toBe('step 2 of 2');
    await list.locator('[data-path="working.voting"][aria-current=true]').waitFor();
    await list.getByRole('button', { name: 'voting' }).press('Enter');
    const details = page.locator('[data-chart=participant1] .box-details');
    await details.getByRole('button', { name: 'in step 2' }).waitFor();
    await clean(page, '#charts');
  });
});

function testShared(): void {
  it('draws one chart per role with many processes, and marks the state of each process', async () => {
    const page = await opened('#paxos/tiny');
    await doIt(page, 'stimulus propose at proposer2');
    // The chart shows the last process that acted, until another one is selected.
    const charts = page.locator('[data-chart]');
    const ids = async () =>
      Promise.all((await charts.all()).map((one) => one.getAttribute('data-chart')));
    await page.locator('[data-chart=proposer2] svg').waitFor();
    expect(await ids()).toEqual(['proposer2', 'acceptor1', 'learner1']);
    const buttons = page.getByRole('group', { name: 'Whose chart' }).getByRole('button');
    expect(await buttons.count()).toBe(5);
    await buttons.getByText('proposer1: idle').click();
    expect(await ids()).toEqual(['proposer1', 'acceptor1', 'learner1']);
    // An event that changes no state is shown as a line in the box of its state.
    await page.locator('.inner-arrow.can[data-arrow="listening.on.prepare"]').click();
    expect(await placeIn(page)).toBe('step 2 of 2');
    await clean(page, '#charts');
  });
}

function testChecked(): void {
  it('highlights the state that a violated property refers to', async () => {
    const page = await opened('#ping-pong/tiny');
    await page.keyboard.press('c');
    await page.locator('[data-found=suspectsOnlyCrashed]').getByRole('button').click();
    await page.keyboard.press('End');
    const suspecting = page.locator('[data-chart=pinger] .state[data-state=suspecting]');
    const border = () =>
      page.evaluate<string>(
        `getComputedStyle(document.querySelector('[data-chart=pinger] [data-state=suspecting] > .box')).strokeWidth`,
      );
    await page.locator('[data-chart=pinger] .state.offends').waitFor();
    expect(await page.locator('.chart .state.offends').count()).toBe(1);
    expect(await suspecting.getAttribute('class')).toContain('offends');
    expect(await border()).toBe('3px');
    await shot(page, 'charts-violated');
    await clean(page, '#charts');
    await page.keyboard.press('ArrowLeft');
    await suspecting.and(page.locator('.offends')).waitFor({ state: 'detached' });
    expect(await border()).not.toBe('3px');
  });

  it('marks arrows that are never taken after a check, and removes the marks for another model', async () => {
    const page = await opened('#saga/tiny');
    await page.keyboard.press('c');
    await page.locator('#check [data-verdict=holds]').waitFor();
    const chart = page.locator('[data-chart=orchestrator1]');
    const arrow = 'starting.always[0]';
    await chart.locator(`.arrow.never[data-arrow="${arrow}"]`).waitFor({ state: 'attached' });
    // In this size, the orchestrator doesn't crash, so it never continues from its log.
    await chart.locator('.untaken summary').click();
    expect(await chart.locator('[data-untaken]').allTextContents()).toEqual([
      'starting: always → forward [isIn(forward)]',
      'starting: always → compensating [isIn(compensating)]',
      'starting: always → done [isIn(done)]',
      'starting: always → aborted [isIn(aborted)]',
    ]);
    expect(await page.locator('.arrow.taken.never').count()).toBe(0);
    await shot(page, 'charts-untaken');
    await clean(page, '#charts');
    await page.locator('#mutation').selectOption({ index: 1 });
    await chart.locator('.untaken').waitFor({ state: 'detached' });
    expect(await page.locator('.never').count()).toBe(0);
  });
}
