import { describe, expect, it } from 'vitest';
import { clean, linkOf, opened, placeIn, shot } from '../support/lab-browser.ts';

/** Tests of the view that the lab opens with. All of them share one browser. */
export function testSimple(): void {
  /** The lab as a new reader sees it. */
  const openedAnew = async (hash: string) => {
    const page = await opened(hash, { reducedMotion: 'reduce' });
    await page.evaluate('localStorage.clear()');
    await page.addInitScript("localStorage.removeItem('faultline-lab-panes')");
    await page.reload();
    await page.locator('.lab h1').waitFor();
    return page;
  };

  describe('the lab at first', () => {
    it('shows the picture, what can happen next and the timeline, and opens one place beside them', async () => {
      const page = await openedAnew('#raft');
      const panes = () => page.locator('.pane h2').allTextContents();
      expect(await panes()).toEqual(['Messages in flight', 'What happens next?']);
      await clean(page);
      const state = page.getByRole('button', { name: 'State', exact: true });
      await state.click();
      await page.locator('#state').waitFor();
      await state.click();
      expect(await panes()).toHaveLength(2);
      // The key of a pane opens its place.
      await page.keyboard.press('p');
      await page.locator('#properties-title:focus').waitFor();
    });

    it('lets time pass while the reader delays a message, stops the leader and builds a wall', async () => {
      const page = await openedAnew('#raft');
      const network = page.locator('#network');
      const notice = page.locator('.notices');
      await page.locator('#run').click();
      await network.locator('[data-messages]').first().hover();
      await page.locator('.envelope-actions').getByRole('button', { name: 'Delay' }).click();
      await page.mouse.move(0, 0);
      const leader = network.locator('.process.solid').first();
      await leader.waitFor({ timeout: 60_000 });
      expect(await network.locator('.waits').count()).toBe(1);
      await leader.click();
      await page.locator('.process-card').getByRole('button', { name: 'Stop' }).click();
      await network.locator('.process.down').waitFor();
      expect(await notice.textContent()).toContain('Now it allows up to 1 crash.');
      // Time passes on, and another server takes over.
      await leader.waitFor({ timeout: 60_000 });
      const { x, y, width, height } = (await leader.boundingBox())!;
      await page.mouse.move(x + width / 2, y + height / 2);
      await page.mouse.down();
      await page.mouse.move(x + width / 2, y + height + 30, { steps: 3 });
      await page.mouse.up();
      await network.locator('.wall').first().waitFor();
      expect(await notice.textContent()).toContain('Now it allows up to 1 partition.');
      await page.locator('#run').click();
      expect(await page.locator('#run').textContent()).toContain('Run');
      // The link has the failures that the clicks have allowed.
      const other = await opened(await linkOf(page));
      expect(await placeIn(other)).toBe(await placeIn(page));
      expect(await other.locator('.notices').count()).toBe(0);
    });

    it('runs five servers, with their timers, their logs and the reply to a client', async () => {
      const page = await openedAnew('#raft');
      await page.getByRole('group', { name: 'servers' }).getByText('5').click();
      await page.locator('#speed').selectOption('8');
      await page.locator('#run').click();
      await page.locator('.ring').nth(4).waitFor();
      await page.getByRole('img', { name: /told: v\d is stored as entry \d/ }).waitFor();
      await page.locator('.process:has(.entry.committed)').nth(4).waitFor();
      await page.locator('#run').click();
      expect(await page.locator('.ring').count()).toBe(0);
      // A leader that is heard stays the leader.
      expect(await page.locator('.badge text').allTextContents()).toEqual(Array(5).fill('term 1'));
    });

    it('plays a known weakness, too, instead of saying that nothing can go wrong', async () => {
      const page = await openedAnew('#two-phase-commit/tiny');
      // The options of the checker must not hide it.
      await page.getByRole('button', { name: 'Checker', exact: true }).click();
      await page.locator('#search-options summary').click();
      await page.locator('#check-depth').fill('2');
      await page.locator('#can-fail').click();
      const said = await page.locator('.notices', { hasText: 'as is known' }).textContent();
      expect(said).toContain('from the initial state, for participants=2, with up to 1 crash.');
    });

    it.each([
      ['redlock', 'Not without failures. But one pause is enough.'],
      ['three-phase-commit/tiny', 'Not with up to 2 crashes. But one partition is enough.'],
    ])('goes on with further failures if %s holds, and plays the run', async (spec, said) => {
      const page = await openedAnew(`#${spec}`);
      await page.locator('#can-fail').click();
      await page.locator('.notices').getByText(said).waitFor();
      await expect.poll(() => placeIn(page), { timeout: 60_000 }).toMatch(/^step (\d+) of \1$/);
      await shot(page, `can-go-wrong-${spec.replace('/', '-')}`);
      const other = await opened(await linkOf(page));
      expect(await placeIn(other)).toBe(await placeIn(page));
      expect(await other.locator('.notices').count()).toBe(0);
    });

    it('answers with decision diagrams if many similar processes have too many states', async () => {
      const page = await openedAnew('#two-phase-commit-abstract/large');
      await page.locator('#can-fail').click();
      const answer = page.locator('.notices', { hasText: 'No violation in all 10,340,352 states' });
      await answer.waitFor({ timeout: 200_000 });
    }, 240_000);

    it('plays the shortest way to a violation, and says where it has looked', async () => {
      const page = await openedAnew('#two-phase-commit/tiny?m=send-before-log');
      await page.locator('#can-fail').click();
      await page.locator('.notices', { hasText: /^It can go wrong: .*initial state/ }).waitFor();
      await expect.poll(() => placeIn(page), { timeout: 60_000 }).toMatch(/^step (\d+) of \1$/);
    });
  });
}
