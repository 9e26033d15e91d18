import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { raft } from '../../../specs/raft/spec.ts';
import { hasBrowser } from '../../support/browser.ts';
import { clean, openedAnew, useLessons } from '../../support/lab-browser.ts';
import { isSeen } from '../../support/lab-lessons.ts';

const laptop = { width: 1366, height: 768 };
const phone = { width: 390, height: 700 };

describe.skipIf(!hasBrowser)('the lab keeps the cause in view', () => {
  useLessons();

  it.each([laptop, phone])('while Raft loses an entry, at $width px', async (screen) => {
    const page = await openedAnew('#raft', screen);
    if (screen === phone) await page.locator('.menu > summary').click();
    await page.getByLabel('Remove a rule').selectOption('figure-8');
    expect(await page.locator('.answer').textContent()).toBe('Yes.');
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.keyboard.press('End');
    await page.locator('.sentence', { hasText: 'server3 gets entry b from server2' }).waitFor();
    await page.locator('.stage-picture:not([data-beat])').waitFor();
    expect(await page.locator('#tab-now').textContent()).toBe('Diagram');
    const { harm = '' } = raft.properties.leaderCompleteness!;
    const header = (await page.locator('#verdict').innerText()).toLowerCase();
    expect(header).toContain(`broken at step 20. ${harm}.`);
    expect(header.split(harm)).toHaveLength(2);
    for (const part of ['.claim', '#network .strike', '.sentence', '.way-on']) {
      expect([part, await isInWindow(page, part)]).toEqual([part, true]);
    }
    if (screen === laptop) {
      const box = async (part: string) => (await page.locator(part).boundingBox())!;
      const conclusion = await box('#adversary .reached');
      expect(conclusion.y + conclusion.height).toBeLessThan((await box('#adversary .help')).y);
      expect((await box('#tab-panel')).height).toBeGreaterThan(140);
      const hint = await box('.scenery .swap');
      const logs = await box('#network .log >> nth=0');
      expect(hint.x + hint.width).toBeLessThan(logs.x);
    }
    await clean(page);
  });

  it('keeps the whole task in view beside a hint', async () => {
    const page = await openedAnew('#raft/-?m=figure-8', laptop);
    await page.getByRole('button', { name: 'Hint' }).click();
    const task = (await page.locator('#adversary > p').first().boundingBox())!;
    const help = (await page.locator('#adversary .help').boundingBox())!;
    expect(task.y + task.height).toBeLessThanOrEqual(help.y);
  });

  it('keeps the reply to the client off the logs', async () => {
    const steps = '0.2.6.0.4.4.8.1.4.4.1.8.4.6.d.3.9.b.6.0.6';
    const page = await openedAnew(`#raft/-?f=c2&t=${steps}&k=1aa0f1`, laptop);
    const reply = (await page.locator('#network .client').boundingBox())!;
    expect(reply.x + reply.width).toBeLessThan(
      (await page.locator('#network .logs').boundingBox())!.x,
    );
  });

  it('marks only the processes that are part of a violation', async () => {
    const page = await openedAnew('#redlock/-?m=unlock-only-granted&t=0.0.2.0.1.3.3&k=2dffbc');
    const marksOf = (id: string) => page.locator(`[data-thing=${id}] .mark`).count();
    await expect.poll(() => marksOf('client1')).toBe(1);
    expect(await marksOf('client2')).toBe(0);
  });

  it("says what goes wrong if Lamport's mutex has no FIFO channels", async () => {
    const page = await openedAnew('#lamport-clocks', laptop);
    await page.getByLabel('Remove a rule').selectOption('non-fifo');
    await page.getByRole('button', { name: 'Show me' }).click();
    await page.keyboard.press('End');
    await page.locator('.reached', { hasText: 'With FIFO channels' }).waitFor();
    expect(await page.locator('#mistake').textContent()).toBe(
      "Mistake in step 4: process1's acknowledgement overtakes its request, but the protocol needs FIFO order.",
    );
  });

  it.each([
    ['#multi-paxos', '#network .log'],
    ['#paxos', '.scene'],
    ['#raft?v=scene', '#network .log'],
    ['#paxos?v=scene', '.scene'],
  ])('shows the data of %s whichever tab is open', async (link, data) => {
    const page = await openedAnew(link, laptop);
    await page.getByRole('tab', { name: 'Steps' }).click();
    expect(await isInWindow(page, data)).toBe(true);
  });

  it('counts the same steps in the headline and beside it, if a run does harm twice', async () => {
    const page = await openedAnew('#redlock', laptop);
    await page.getByRole('button', { name: 'Watch', exact: true }).click();
    await page.keyboard.press('End');
    await page.locator('.verdict', { hasText: 'Broken at step 26' }).waitFor();
    expect(await page.locator('.checked').textContent()).toContain('did. 26 steps, one pause.');
  });

  it('keeps the answer about other runs out of the headline', async () => {
    const page = await openedAnew('#lamport-clocks', laptop);
    expect(await page.locator('.own-run').textContent()).toMatch(/^This run: Safe so far\.[^?]*$/);
    expect(await page.locator('.other-runs').textContent()).toMatch(
      /^Can another run go wrong\? Yes, in another way\./,
    );
  });

  it.each(['#redlock?t=0.0.0.0.0.0.0', '#paxos/tiny?t=0.0.0.0.0.0.0.0.0'])(
    'shows the whole caption on a phone: %s',
    async (link) => {
      const page = await openedAnew(link, phone);
      await page.locator('.stage-picture').waitFor();
      const isCut = `(({ scrollWidth, clientWidth, scrollHeight, clientHeight }) =>
        scrollWidth > clientWidth || scrollHeight > clientHeight)(document.querySelector('.sentence'))`;
      expect(await page.evaluate(isCut)).toBe(false);
      for (const part of ['.sentence', '.moves']) expect(await isSeen(page, part)).toBe(true);
    },
  );
});

/** Whether the first match lies wholly between the top of the window and the timeline. */
async function isInWindow(page: Page, selector: string): Promise<boolean> {
  const { y, height } = (await page.locator(selector).first().boundingBox())!;
  return y >= 0 && y + height <= (await page.locator('.timeline').boundingBox())!.y;
}
