import { describe, expect, it } from 'vitest';
import { clean, doIt, linkOf, opened, openedAnew, placeIn, shot } from '../support/lab-browser.ts';

/** Tests of the view that the lab opens with. All of them share one browser. */
export function testSimple(): void {
  describe('the lab at first', () => {
    it('shows the question, the picture, one tab and the moves, which go for the leader', async () => {
      const page = await openedAnew('#raft');
      const panes = "[...document.querySelectorAll('.pane')].map(({ id }) => id)";
      expect(await page.evaluate(panes)).toEqual(['network', 'scene', 'actions']);
      const headline = page.locator('.headline');
      expect(await headline.textContent()).toBe('Raft: can it go wrong? Not known yet. ');
      await clean(page);
      await doIt(page, 'timeout electionTimeout at server2');
      for (const message of ['requestVote', 'vote']) {
        await page.locator(`.action[data-label^="deliver ${message}("]`).first().click();
      }
      for (const move of ['Freeze', 'Heal', 'Crash']) {
        await page.locator('.moves').getByRole('button', { name: move }).click();
      }
      await page.locator('.place', { hasText: 'step 6 of 6' }).waitFor();
      expect((await page.locator('.marks li').allTextContents()).slice(1)).toEqual(
        ['elected', 'freezes', 'wakes', 'crashes'].map((verb) => `server2 ${verb}`),
      );
    });

    it('lets time pass while the reader delays a message, crashes the leader and builds a wall', async () => {
      const page = await openedAnew('#raft');
      const network = page.locator('#network');
      const checked = page.locator('.checked');
      await page.locator('#run').click();
      await page.locator('#actions').waitFor({ state: 'detached' });
      await network.locator('[data-messages]').first().hover();
      await page.locator('.envelope-actions').getByRole('button', { name: 'Delay' }).click();
      await page.mouse.move(0, 0);
      const leader = network.locator('.process.solid').first();
      await leader.waitFor({ timeout: 60_000 });
      expect(await network.locator('.waits').count()).toBe(1);
      await leader.click();
      await page.locator('.process-card').getByRole('button', { name: 'Crash' }).click();
      await network.locator('.process.down').waitFor();
      expect(await checked.textContent()).toContain('up to 1 crash');
      // Time passes on, and another server takes over.
      await leader.waitFor({ timeout: 60_000 });
      const { x, y, width, height } = (await leader.boundingBox())!;
      await page.mouse.move(x + width / 2, y + height / 2);
      await page.mouse.down();
      await page.mouse.move(x + width / 2, y + height + 30, { steps: 3 });
      await page.mouse.up();
      await network.locator('.wall').first().waitFor();
      expect(await checked.textContent()).toContain('up to 1 partition');
      await page.locator('#run').click();
      expect(await page.locator('#run').getAttribute('aria-label')).toBe('Play');
      // The link has the failures that the clicks have allowed.
      const other = await opened(await linkOf(page));
      expect(await placeIn(other)).toBe(await placeIn(page));
      expect(await other.locator('.notices').count()).toBe(0);
    });

    it('runs five servers, with their timers, their logs and the reply to a client', async () => {
      const page = await openedAnew('#raft');
      await page.getByLabel('Number of servers').selectOption('5');
      await page.locator('#speed').selectOption('8');
      await page.locator('#run').click();
      await page.locator('#network .ring').nth(3).waitFor();
      await page.locator('.client', { hasText: /[a-z] is stored as entry \d/ }).waitFor();
      await page.locator('#scene .entry.committed').nth(4).waitFor();
      await page.locator('#run').click();
      // A leader that is heard stays the leader.
      await expect
        .poll(() => page.locator('#network .badge text').allTextContents())
        .toEqual(Array(5).fill('term 1'));
    });

    it('plays a known weakness, too, instead of saying that nothing can go wrong', async () => {
      const page = await openedAnew('#two-phase-commit/tiny');
      // The options of the checker must not hide it.
      await page.getByRole('tab', { name: 'Checker' }).click();
      await page.locator('#search-options summary').click();
      await page.locator('#check-depth').fill('2');
      await page.locator('#can-fail').click();
      await page.locator('.verdict', { hasText: 'Yes.' }).waitFor();
      const said = await page.locator('.checked', { hasText: 'known weakness' }).textContent();
      expect(said).toContain('from the initial state, for 2 participants, with up to 1 crash.');
      // The shortest run has participants that vote no. The spec's own situation says more.
      await page.getByRole('tab', { name: 'Steps' }).click();
      await page.keyboard.press('Tab');
      await page.keyboard.press('Home');
      expect(await page.locator('.step[aria-label*="yes" i]').count()).toBeGreaterThanOrEqual(2);
    });

    it.each([
      ['redlock', 'Not without failures. But one pause is enough.'],
      ['redis-lock', 'It takes only one pause.'],
      ['three-phase-commit/tiny', 'Not with up to 2 crashes. But one partition is enough.'],
    ])('goes on with further failures if %s holds, and plays the run', async (spec, said) => {
      const page = await openedAnew(`#${spec}`);
      await page.locator('#can-fail').click();
      await page.locator('.checked', { hasText: said }).waitFor();
      expect(await page.locator('.verdict').textContent()).toBe('Yes.');
      await expect.poll(() => placeIn(page), { timeout: 60_000 }).toMatch(/^step (\d+) of \1$/);
      await shot(page, `can-go-wrong-${spec.replace('/', '-')}`);
      const other = await opened(await linkOf(page));
      expect(await placeIn(other)).toBe(await placeIn(page));
      expect(await other.locator('.notices').count()).toBe(0);
    });

    it('answers with decision diagrams if many similar processes have too many states', async () => {
      const page = await openedAnew('#two-phase-commit-abstract/large');
      await page.locator('#can-fail').click();
      const answer = page.locator('.checked', { hasText: 'No violation in all 10,340,352 states' });
      await answer.waitFor({ timeout: 200_000 });
    }, 240_000);

    it('plays the shortest way to a violation, and says where it has looked', async () => {
      const page = await openedAnew('#two-phase-commit/tiny?m=send-before-log');
      await page.locator('#can-fail').click();
      expect(await page.locator('.headline').textContent()).toContain('commit with a bug: can');
      await page.locator('.checked', { hasText: /The shortest run .*initial state/ }).waitFor();
      await expect.poll(() => placeIn(page), { timeout: 60_000 }).toMatch(/^step (\d+) of \1$/);
    });
  });
}
