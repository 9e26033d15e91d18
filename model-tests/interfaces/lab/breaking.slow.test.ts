import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, doIt, linkOf, opened, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('mutations in the lab', () => {
  it('applies a mutation in the smallest model that fails, plays its run, and reports whether you avoided it', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await page.locator('#mutation').selectOption('unilateral-abort-after-yes');
    const changes = page.locator('.changes li');
    expect(await changes.allTextContents()).toEqual([
      'participant: − prepared: after decisionTimeout / requestDecision → prepared',
      'participant: + prepared: after decisionTimeout → aborted',
      'participants: 1, not 2',
      'crashes: 0, not 1',
    ]);
    await clean(page, '#model');
    await page.locator('.checked', { hasText: '5 steps.' }).waitFor();
    await page.getByRole('button', { name: 'Watch', exact: true }).click();
    await page.locator('#found').getByRole('button', { name: 'Try to avoid it' }).click();
    // If the run played on, it would take the step to avoid.
    expect(await page.locator('#run').getAttribute('aria-label')).toBe('Play');
    const avoiding = page.locator('#avoiding [role=status]');
    await doIt(page, 'deliver commit coordinator → participant1');
    expect(await avoiding.textContent()).toContain('Get past step 5.');
    await page.keyboard.press('1');
    expect(await avoiding.textContent()).toContain('✓ Avoided. It is not violated');
    await clean(page, '#avoiding');
    // Without the mutation, the same model shows how much of the trace is still possible.
    await page.locator('#mutation').selectOption('');
    expect(await linkOf(page)).toContain('#two-phase-commit/-?q=participants:1,crashes:0');
    await page.getByText('Parameters and budgets').click();
    await page.locator('[data-budget=loss] input').fill('1');
    await page.keyboard.press('Enter');
    await page.locator('[data-kind=drop]', { hasText: '1 of 1 left' }).waitFor();
  });
});
