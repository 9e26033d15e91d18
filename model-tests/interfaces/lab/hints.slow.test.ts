import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, fromMenu, opened, placeIn, shot, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('hints', () => {
  it('mark the next step to the nearest violation on request, by keyboard', async () => {
    const page = await opened('#two-phase-commit/tiny?m=unilateral-abort-after-yes');
    expect(await page.locator('.action.hinted').count()).toBe(0);
    const ask = page.getByRole('button', { name: 'Find the nearest violation' });
    await ask.press('Enter');
    const words = page.locator('#hint');
    await words.filter({ hasText: 'a violation of abortValidity: 6 steps more.' }).waitFor();
    const hinted = page.locator('.action.hinted');
    expect(await hinted.count()).toBe(1);
    expect(await hinted.getAttribute('data-label')).toBe('stimulus begin at coordinator');
    await clean(page, '#actions');
    for (let left = 6; left > 1; left -= 1) {
      expect(await words.textContent()).toContain(`: ${left} steps more.`);
      await hinted.first().press('Enter');
    }
    await shot(page, 'hint');
    await hinted.first().press('Enter');
    expect(await placeIn(page)).toBe('step 6 of 6');
    const violated = page.locator('[data-property=abortValidity]');
    expect(await violated.getAttribute('data-tone')).toBe('bad');
    await ask.press('Enter');
    await words.filter({ hasText: 'already reached a violation of abortValidity' }).waitFor();
  });

  it('lead to the property of the task', async () => {
    const page = await opened('#three-phase-commit/partitioned');
    await page.getByRole('button', { name: 'Find the nearest violation' }).click();
    const words = page.locator('#hint');
    await words.filter({ hasText: 'leads to a violation of agreement: 13 steps more.' }).waitFor();
    const other = await opened('#two-phase-commit/tiny?n=blocking.0');
    await fromMenu(other, 'Show all panes');
    await other.getByRole('button', { name: 'Find the nearest violation' }).click();
    await expect
      .poll(() =>
        other.locator('#hint', { hasText: 'leads to a state for canBlock: 6 steps' }).isVisible(),
      )
      .toBe(true);
  });

  it('report that every state was checked if no violation is possible', async () => {
    const page = await opened('#two-phase-commit-abstract/tiny');
    await page.getByRole('button', { name: 'Find the nearest violation' }).click();
    const words = page.locator('#hint').filter({ hasText: 'no invariant can be violated' });
    expect(await words.textContent()).toContain('all 288 states were checked');
  });
});

describe.skipIf(!hasBrowser)('a guard', () => {
  it('shows its value and the data that it reads, in the picture and in the list', async () => {
    const page = await opened('#two-phase-commit/tiny?t=0.0');
    const said = '[allVotedYes] is false: yes = [], participants = ["participant1","participant2"]';
    const chart = page.locator('[data-chart=coordinator]');
    const label = chart.locator('.pill', { hasText: 'allVotedYes' });
    await label.hover();
    expect(await label.locator('title').textContent()).toBe(said);
    await chart.locator('details summary').click();
    expect(await chart.locator('[data-path=waiting]').textContent()).toContain(`not now, ${said}`);
    await clean(page, '#charts');
  });
});

describe.skipIf(!hasBrowser)('the state', () => {
  it('can be filtered, and copied as JSON', async () => {
    const page = await opened('#two-phase-commit/tiny', {
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    await page.locator('#state-filter').fill('pant2 vote');
    expect(await page.locator('#state .values:visible').allTextContents()).toEqual(['vote null']);
    await page.getByRole('button', { name: 'Copy as JSON' }).press('Enter');
    await page.locator('.notices', { hasText: 'The state was copied as JSON.' }).waitFor();
    const text = await page.evaluate<string>('navigator.clipboard.readText()');
    const { processes } = JSON.parse(text) as { processes: { id: string; state: string }[] };
    expect(processes.map(({ id }) => id)).toEqual(['coordinator', 'participant1', 'participant2']);
    expect(processes[0]?.state).toBe('init');
  });
});
