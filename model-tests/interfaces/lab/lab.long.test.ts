import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  catalog,
  clean,
  doIt,
  draggedOnto,
  dropped,
  focusedIn,
  linkOf,
  opened,
  placeIn,
  shot,
  stopNextCheck,
  useLab,
} from '../../support/lab-browser.ts';
import { hasBrowser } from '../../support/browser.ts';
import { faultline } from '../cli/support/faultline.ts';

describe.skipIf(!hasBrowser)('the lab in a browser', () => {
  useLab();

  it('runs two-phase commit by clicks, with branches, and reopens the run from its link', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await doIt(page, 'stimulus begin at coordinator');
    await doIt(page, 'deliver prepare coordinator → participant1');
    await doIt(page, 'stimulus chooseYes at participant1');
    await doIt(page, 'crash coordinator');
    expect(await page.locator('[data-process=coordinator] .now').textContent()).toBe('down');
    expect(await page.locator('[data-process=participant1] .now').textContent()).toBe('prepared');
    expect(await page.locator('[data-kind=crash] .left-over').textContent()).toBe('0 of 1 left');
    expect(await page.locator('[data-kind=crash]').textContent()).toContain('budget is used up');
    await shot(page, 'two-phase-commit');
    // A step from an earlier state starts a branch and keeps the existing steps.
    await page
      .getByRole('button', { name: /^Step 2:/ })
      .first()
      .click();
    await doIt(page, 'stimulus chooseNo at participant1');
    await page.locator('#branches-title').click();
    await page.locator('#branches li').nth(1).waitFor();
    expect(await page.locator('#branches li').count()).toBe(2);
    await page.locator('#branches li button').first().click();
    expect(await placeIn(page)).toBe('step 4 of 4');
    const address = await linkOf(page);
    const said = await page.locator('.sentence').textContent();
    const again = await opened(address);
    expect(await again.locator('.sentence').textContent()).toBe(said);
    expect(await placeIn(again)).toBe('step 4 of 4');
    expect(await again.locator('.notices').count()).toBe(0);
  });

  it('runs two-phase commit by keyboard only', async () => {
    const page = await opened('#two-phase-commit/tiny');
    for (let step = 0; step < 6; step += 1) await page.keyboard.press('1');
    expect(await placeIn(page)).toBe('step 6 of 6');
    const told = await page.locator('#said').textContent();
    expect(told).toMatch(/^Step 6\. /);
    await page.keyboard.press('z');
    await page.keyboard.press('ArrowLeft');
    expect(await placeIn(page)).toBe('step 4 of 6');
    await page.keyboard.press('Shift+Z');
    await page.keyboard.press('Home');
    expect(await placeIn(page)).toBe('step 0 of 6');
    await page.keyboard.press('End');
    expect(await placeIn(page)).toBe('step 6 of 6');
    // Tab leads from the title of the actions to the list, and Enter takes one.
    await page.keyboard.press('a');
    expect(await focusedIn(page)).toBe('actions-title');
    await page.keyboard.press('?');
    await page.getByRole('dialog').waitFor({ state: 'visible' });
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await page.keyboard.press('f');
    expect(await focusedIn(page)).toBe('failures-title');
    // The first button maximizes the pane; the next one takes an action.
    await page.keyboard.press('Tab');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    expect(await placeIn(page)).toBe('step 7 of 7');
  });

  it('checks a mutation in the worker and shows its counterexample', async () => {
    const page = await opened('#two-phase-commit/tiny?m=unilateral-abort-after-yes');
    await page.keyboard.press('c');
    await page.locator('[data-verdict=violated]').waitFor();
    const found = page.locator('[data-found=agreement]');
    expect(await found.textContent()).toContain('agreement: violated');
    // It plays from the start, without another click. The last step shows the violation.
    await page.locator('.step.bad').first().waitFor();
    await page.keyboard.press('End');
    expect(await page.locator('[data-property=agreement]').getAttribute('data-tone')).toBe('bad');
    expect(await page.locator('#alarm').textContent()).toContain('Violated: ');
    await page.locator('#spacetime svg').first().waitFor();
    await shot(page, 'counterexample');
    await clean(page);
  });

  it('shows an infinite run, also from a link', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await page.getByRole('button', { name: 'Check every state' }).click();
    await page.locator('[data-verdict=holds]').waitFor();
    await page.locator('[data-found=neverBlocks]').getByRole('button').click();
    await page.keyboard.press('End');
    expect(await page.locator('.for-ever').textContent()).toContain('forever');
    await shot(page, 'lasso');
    // A fair action that the cycle omits can be taken now, or avoided by an earlier step.
    const pane = page.locator('#for-ever');
    expect(await pane.textContent()).toMatch(/Never met: “.+” decides Never met: “.+” neverBlocks/);
    const never = pane.locator('[data-never="restart coordinator"]');
    expect(await never.textContent()).toContain('coordinator restarts always enabled');
    await pane.getByRole('button', { name: 'Try to avoid it' }).press('Enter');
    expect(await placeIn(page)).toBe('step 7 of 8');
    await page.getByRole('button', { name: 'Back to the violation' }).press('Enter');
    const again = await opened(await linkOf(page));
    expect(await again.locator('.for-ever').textContent()).toContain('forever');
    await again.getByRole('button', { name: 'Take it now' }).press('Enter');
    expect(await again.locator('#said').textContent()).toContain('Step 8. coordinator restarts');
    expect(await again.locator('.for-ever').count()).toBe(0);
  });

  it('opens the link printed by the command line', async () => {
    const { stdout } = await faultline(['check', 'raft', '--mutation', 'vote-twice']);
    const [link = ''] = /http:\S+/.exec(stdout) ?? [];
    const page = await opened(new URL(link).hash);
    await page.locator('.step.bad').first().waitFor();
    const monitor = page.locator('[data-process=electionSafety]');
    expect(await monitor.locator('.offends .now').textContent()).toBe('broken');
    expect(await monitor.textContent()).toContain('violated: electionSafety');
    await page.keyboard.press('Home');
    await page.keyboard.press('End');
    expect(await linkOf(page)).toBe(new URL(link).hash);
    expect(await page.locator('.notices').count()).toBe(0);
  });

  it('stops a check immediately, and continues it', async () => {
    const page = await opened('#two-phase-commit/small');
    await stopNextCheck(page);
    await page.getByRole('button', { name: 'Check every state' }).click();
    await page.locator('#check', { hasText: 'Stopped before there was a verdict.' }).waitFor();
    await page.locator('#check').getByRole('button', { name: 'Continue' }).click();
    expect(await page.locator('[data-verdict=holds] .counters').textContent()).toMatch(
      /^168,944 states/,
    );
  });

  it('loads a trace file that is dropped on it, and rejects other files', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await doIt(page, 'stimulus begin at coordinator');
    await page.locator('#export-title').click();
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Trace file (JSON)' }).click(),
    ]);
    const text = readFileSync(await download.path(), 'utf8');
    const other = await opened(catalog);
    await dropped(other, '.front input[type=file] >> nth=0', text);
    await expect.poll(() => placeIn(other)).toBe('step 1 of 1');
    await dropped(other, '#export input[type=file]', '{ "format": "cake" }');
    await other.locator('.notices', { hasText: 'FL501' }).waitFor();
    for (const [hash, target] of [
      ['', '.front'],
      ['#ping-pong', '.lab'],
    ] as const) {
      const third = await opened(hash);
      await draggedOnto(third, target, text);
      await third.locator('.lab h1', { hasText: 'Two-phase commit' }).waitFor();
      await third.locator('.place', { hasText: 'step 1 of 1' }).waitFor();
      await third.close();
    }
  });

  it('has no accessibility violation in axe', async () => {
    const front = await opened('');
    await clean(front);
    await shot(front, 'front');
    // Its cluster would go on playing.
    await front.close();
    await clean(await opened(catalog));
    const page = await opened('#two-phase-commit/tiny');
    for (let step = 0; step < 5; step += 1) await page.keyboard.press('1');
    await clean(page);
    await page.emulateMedia({ colorScheme: 'dark' });
    await shot(page, 'lab-dark');
    await page.keyboard.press('?');
    await clean(page);
  });

  it.each([
    ['#two-phase-commit/tiny?t=0.zz.1', 'only 0 of its 2 steps can be replayed'],
    ['#two-phase-commit/tiny?t=-1.%00', 'The link begins in "-1", which is not an initial state'],
    ['#no-such-protocol', 'There is no protocol "no-such-protocol" here.'],
    ['#two-phase-commit/huge', 'There is no size "huge"'],
    [`#two-phase-commit/tiny?t=${'0.'.repeat(5000)}`, 'steps can be replayed'],
  ])('survives the link %#', async (hash, notice) => {
    const page = await opened(hash);
    expect(await page.locator('.notices').textContent()).toContain(notice);
  });

  it.each(['#%E0%A4%A', '#?&=;<script>alert(1)</script>'])(
    'opens the front page if an address is not a link of the lab: %s',
    async (hash) => {
      const page = await opened(hash);
      await expect.poll(() => page.locator('.front h1').isVisible()).toBe(true);
    },
  );
});
