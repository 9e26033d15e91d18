import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, doIt, opened, placeIn, shot, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('a violation', () => {
  it('is explained, shortened, and avoided, by keyboard', async () => {
    const page = await opened('#two-phase-commit/tiny?m=unilateral-abort-after-yes');
    await page.keyboard.press('c');
    await page.locator('[data-found=agreement]').getByRole('button').click();
    await page.keyboard.press('End');
    const found = page.locator('#found');
    const title = found.locator('h2');
    const statement = found.locator('p').first();
    // The last step violates both. The selected property is shown first, then the other.
    expect(await statement.locator('code').textContent()).toBe('agreement');
    expect(await title.textContent()).toBe('Violated in step 8');
    await found.getByRole('button', { name: 'abortValidity' }).press('Enter');
    expect(await title.textContent()).toBe('Violated in step 7');
    expect(await statement.textContent()).toMatch(/a process aborts only if.* abortValidity/i);
    await found.getByText('Values the property read').click();
    await found.locator('.values dt', { hasText: 'participant1' }).first().waitFor();
    // In every view of the state, the values that violated properties refer to have a border and a
    // label.
    const decision = page.locator('[data-process=participant1] .offends', {
      hasText: 'decision',
    });
    expect(await decision.textContent()).toMatch(/abort.*violated: /);
    await clean(page, '#found');
    await shot(page, 'found');
    await found.getByRole('button', { name: 'Try to avoid it' }).press('Enter');
    expect(await placeIn(page)).toBe('step 6 of 8');
    await expect.poll(() => page.locator('.offends').count()).toBe(0);
    const avoiding = page.locator('#avoiding');
    expect(await avoiding.textContent()).toContain('past step 7');
    await avoiding.getByRole('button', { name: 'Back to the violation' }).press('Enter');
    expect(await placeIn(page)).toBe('step 7 of 8');
    await found.getByRole('button', { name: 'Remove unnecessary steps' }).press('Enter');
    await page.locator('.notices', { hasText: 'unnecessary. This new branch has the 6' }).waitFor();
    expect(await placeIn(page)).toBe('step 6 of 6');
    await found.getByRole('button', { name: 'Remove unnecessary steps' }).press('Enter');
    await page.locator('.notices', { hasText: 'All 6 steps are needed' }).waitFor();
    await page.keyboard.press('Home');
    await doIt(page, 'crash coordinator');
    expect(await found.count()).toBe(0);
  });

  testAwaiting();

  testVacuity();
});

function testAwaiting(): void {
  it('of a liveness property is avoided once the awaited state occurs, but not by a fair cycle', async () => {
    const page = await opened('#ping-pong/patient');
    await page.keyboard.press('c');
    await page.locator('[data-found=endsWeakly]').getByRole('button').click();
    await page.keyboard.press('End');
    expect(await page.locator('#for-ever h2').textContent()).toBe('Violated by an infinite run');
    // Another property states the same, but assumes more fairness.
    await page
      .locator('#for-ever')
      .getByText('too unfair to be a counterexample to endsStrongly')
      .waitFor();
    const bars = page.locator('[data-track^="asks ends"] li');
    expect(await bars.locator('[aria-hidden]').allTextContents()).toEqual(['✗ never', 'unfair']);
    await page.locator('#for-ever').getByRole('button', { name: 'Try to avoid it' }).click();
    const avoiding = page.locator('#avoiding');
    const says = (text: string) => avoiding.getByText(text).waitFor();
    await says('From here on, this never happens.');
    await page.keyboard.press('Home');
    await doIt(page, 'stimulus play at pinger');
    // A lost answer that is requested again leads back to the same state, which weak fairness
    // allows.
    const loseAnswer = async () => {
      await doIt(page, 'deliver ping(round=1) pinger → ponger1');
      await doIt(page, 'drop pong(round=1) ponger1 → pinger');
      await doIt(page, 'timeout pongTimeout at pinger');
    };
    await loseAnswer();
    await says('Step 4: it has not happened yet.');
    await loseAnswer();
    await says('Steps 5 to 7 form a cycle, forever');
    await says('the property is violated again. Fairness does not rule this out: ');
    await shot(page, 'avoiding-for-ever');
    await clean(page, '#avoiding');
    await doIt(page, 'deliver ping(round=1) pinger → ponger1');
    await doIt(page, 'deliver pong(round=1) ponger1 → pinger');
    await says('It happened in step 9.');
    await avoiding.getByRole('button', { name: 'Back to the violation' }).press('Enter');
    await page.locator('#for-ever').waitFor();
    expect(await avoiding.count()).toBe(0);
  });
}

function testVacuity(): void {
  it('is distinguished from a property that holds vacuously', async () => {
    const warning = 'The premise of deadIsDropped is never true, so it holds vacuously.';
    for (const [hash, isVacuous] of [
      // Without a crash, there is no message to drop.
      ['#zookeeper-discovery/tiny?f=c0', true],
      ['#zookeeper-discovery/tiny', false],
    ] as const) {
      const page = await opened(hash);
      await page.keyboard.press('c');
      const property = page.locator('[data-found=deadIsDropped]');
      await property.waitFor();
      const text = (await property.textContent()) ?? '';
      expect(text).toContain('deadIsDropped: holds');
      expect(await page.locator('[data-doubt]', { hasText: warning }).count()).toBe(
        isVacuous ? 1 : 0,
      );
    }
  });
}
