import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser, playUntil } from '../../support/browser.ts';
import {
  clean,
  doIt,
  linkOf,
  opened,
  openedAnew,
  openedPaused,
  placeIn,
  shot,
  useLessons,
} from '../../support/lab-browser.ts';

const screens = [
  { width: 1366, height: 680 },
  { width: 390, height: 700 },
];

const press = (page: Page, name: string) => page.getByRole('button', { name }).first().click();

describe.skipIf(!hasBrowser)('free play', () => {
  useLessons();

  it.each(screens)('rebuilds an exercise on vector clocks at $width px', async (screen) => {
    const page = await openedAnew('#vector-clocks', screen);
    await page.locator('#count').selectOption('3');
    // `1` is an internal event of process1, `1>2` sends a message, and `2<1` receives it.
    for (const [at, way, other] of '1 2 1>2 2<1 3 1 2>3 3 3<2 3>1 2 1<3'.split(' ')) {
      const does = way === '>' ? 'sends a message to' : 'receives a message from';
      await press(
        page,
        `process${at} ${way ? `${does} process${other}` : 'has an internal event'}`,
      );
    }
    const clocks =
      '[1,0,0] [0,1,0] [2,0,0] [2,2,0] [0,0,1] [3,0,0] [2,3,0] [0,0,2] [2,3,3] [2,3,4] [2,4,0] [4,3,4]';
    expect(await page.locator('.event .clock').allTextContents()).toEqual(clocks.split(' '));
    const choose = async (step: number) => {
      await page.locator(`[data-event="${step}"] .dot`).click();
      return page.locator('.pair').textContent();
    };
    await choose(1);
    expect(await choose(9)).toBe('[1,0,0] at process1 happened before [2,3,3] at process3.');
    expect(await choose(6)).toContain('[3,0,0] at process1 and [2,3,3] at process3 are concurrent');
    expect(await page.locator('.answer').textContent()).toBe('No, with 2 processes and 2 rounds.');
    await shot(page, `exercise-${screen.width}`);
    await clean(page);
    const again = await opened(await linkOf(page));
    expect(await placeIn(again)).toBe('step 12 of 12');
    expect(await again.locator('.notices').count()).toBe(0);
  });

  it.each(['redlock', 'three-phase-commit'])('restarts a process of %s twice', async (spec) => {
    const page = await openedAnew(`#${spec}`);
    for (const move of ['Request', 'Crash', 'Heal', 'Crash', 'Heal']) await press(page, move);
    expect(await page.locator('.sentence').textContent()).toMatch(/^5\. .* restarts/);
    expect(await page.locator('.verdict').textContent()).toBe('Safe so far.');
  });

  it('marks the mistake of a mutation in the headline, the timeline and the diagram', async () => {
    const page = await openedAnew(
      '#two-phase-commit/-?m=send-before-log&t=0.0.2.2.0.1.0.1&k=41c1ea',
    );
    expect(await page.locator('#mistake').textContent()).toContain(
      'Mistake in step 4: a correct coordinator would be in the state committed, not writing.',
    );
    expect(await page.locator('.marks li').first().textContent()).toBe('Mistake');
    expect(await page.locator('.event:has(.mistaken)').getAttribute('data-step')).toBe('4');
  });

  it('shows earlier votes of Paxos, and keeps a long run when a rule is removed', async () => {
    const page = await openedAnew(
      '#paxos/-?q=acceptors:5,ballots:4&t=0.0.2.0.2.0.2.0.2.1.4.1.4.1.5.1.5.0.7.0.7.0.9.0.9.0.3.0.6.0.6.0.9.b.b.b.b.0.a.b.b&k=e90d02',
    );
    const rows = await page.locator('.scene tbody tr').all();
    expect(await rows[0]!.locator('td').first().textContent()).toContain('v1');
    const chosen = await Promise.all(rows.map((row) => row.locator('.settled').count()));
    expect(chosen.map((count) => count > 0)).toEqual([false, false, false, true]);
    await page.locator('#mutation').selectOption('count-across-ballots');
    expect(await placeIn(page)).toBe('step 40 of 40');
  });

  it("doesn't pass a click on a card to the process behind it", async () => {
    const page = await openedAnew('#redlock/-?t=0.0.1.0.1.0.1.1.1.0.1.0.1&k=307e2e', screens[0]);
    await page.locator('.stage-picture text', { hasText: /^Redis 3$/ }).click({ force: true });
    await page.locator('.process-card').getByRole('button', { name: 'Crash' }).click();
    expect(await placeIn(page)).toBe('step 13 of 13');
    expect(await page.locator('.process-card').count()).toBe(0);
  });

  it('keeps the comparison of two events in view below a tall diagram', async () => {
    const steps = 't=0.0.1.6.3.3.4.1.1.0.0.0.4.3.3.3.5.4.0.0&k=fe0fba';
    const page = await openedAnew(`#vector-clocks/-?q=processes:3,rounds:6&${steps}`, screens[0]);
    await page.locator('[data-event="1"] .dot').click();
    const { y, height } = (await page.locator('.pair').boundingBox())!;
    expect(y + height).toBeLessThanOrEqual((await page.locator('.timeline').boundingBox())!.y);
  });

  it('says when a run of Raft has more terms than the check', async () => {
    const page = await openedAnew('#raft');
    await press(page, 'All moves');
    for (let term = 0; term < 3; term += 1) await doIt(page, 'timeout electionTimeout at server1');
    expect(await page.locator('.checked').textContent()).toMatch(
      /No, within bounds.* 2 terms.*Your run goes beyond/,
    );
  });

  it.each(screens.flatMap((screen) => ['paxos', 'raft'].map((spec) => ({ spec, ...screen }))))(
    'keeps the picture of $spec in view with its last move at $width px',
    async ({ spec, ...screen }) => {
      const page = await openedAnew(`#${spec}`, screen);
      await press(page, 'All moves');
      for (const key of '121') await page.keyboard.press(key);
      await page.locator('.action').last().click({ trial: true });
      const { y, height } = (await page.locator('.stage-picture').boundingBox())!;
      expect(y).toBeGreaterThanOrEqual(0);
      expect(y + height).toBeLessThanOrEqual((await page.locator('.timeline').boundingBox())!.y);
      const scrolls = `[...document.querySelectorAll('.move, .actions')].some((one) => one.scrollHeight > one.clientHeight + 1)`;
      expect(await page.evaluate(scrolls)).toBe(false);
    },
  );

  /** Holds the button of the mouse down for longer than any step plays. */
  async function clickSlowly(page: Page, selector: string): Promise<void> {
    await page.locator(selector).first().hover();
    await page.mouse.down();
    await page.clock.runFor(5000);
    await page.mouse.up();
  }

  it('delivers a message that was pressed during a beat', async () => {
    const page = await openedPaused('#two-phase-commit');
    for (const key of '11') await page.keyboard.press(key);
    await page.locator('[data-beat=cause]').waitFor();
    await clickSlowly(page, '[data-messages][role=button] .around');
    expect(await placeIn(page)).toBe('step 3 of 3');
    await playUntil(page.locator('.stage-picture:not([data-beat])'));
  });

  it('takes a move that was pressed while a branch plays', async () => {
    const page = await openedPaused('#two-phase-commit');
    for (const key of 'a1111') await page.keyboard.press(key);
    await page.locator('#run').press('Home');
    await page.locator('#run').click();
    await clickSlowly(page, '.action[data-label$="participant3"][data-kind=deliver]');
    expect(await page.locator('.sentence').textContent()).toMatch(/^2\. .*participant3/);
  });
});
