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
  useLab,
} from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the lab at first', () => {
  it('shows the question, the picture, one tab and the moves, which go for the leader', async () => {
    const page = await openedAnew('#raft');
    const panes = "[...document.querySelectorAll('.pane')].map(({ id }) => id)";
    expect(await page.evaluate(panes)).toEqual(['network', 'spacetime']);
    const answer = page.locator('.answer');
    expect(await page.locator('.headline').textContent()).toBe(
      'This run: Safe so far. At most one leader is elected in a term.',
    );
    expect(await page.locator('.checked').textContent()).toContain('This check was recorded');
    await clean(page);
    await page.getByRole('button', { name: 'All moves' }).click();
    await doIt(page, 'timeout electionTimeout at server2');
    for (const message of ['requestVote', 'vote']) {
      await page.locator(`.action[data-label^="deliver ${message}("]`).first().click();
    }
    for (const move of ['Freeze', 'Heal', 'Crash']) {
      expect(await answer.textContent()).toBe('No.');
      await page.locator('.moves').getByRole('button', { name: move }).click();
    }
    await page.locator('.place', { hasText: 'step 6 of 6' }).waitFor();
    // The recorded check had each of these failures, but not both.
    expect(await answer.textContent()).toContain('Not known yet');
    expect((await page.locator('.marks li').allTextContents()).slice(1)).toEqual(
      ['elected', 'freezes', 'wakes', 'crashes'].map((verb) => `server2 ${verb}`),
    );
  });

  it('starts Raft at once, splits it by a button on a phone, and keeps its No for more servers', async () => {
    const page = await openedPaused('#raft', { viewport: { width: 390, height: 844 } }, 'tabs');
    const moves = page.locator('.moves');
    await playUntil(page.locator('#network .process.solid'));
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.clock.resume();
    const leader = /(server\d) elected/.exec((await page.locator('.marks').textContent()) ?? '');
    await moves.getByRole('button', { name: 'Split' }).click();
    await page.locator('.sentence', { hasText: leader?.[1] ?? 'no leader' }).waitFor();
    await page.locator('#network .wall').first().waitFor({ state: 'attached' });
    await moves.getByRole('button', { name: 'Heal' }).click();
    await page.locator('#network .process').first().click();
    await page.locator('.process-card').getByRole('button', { name: 'Cut off' }).click();
    await moves.getByRole('button', { name: 'Heal' }).waitFor();
    await page.goto(page.url().replace(/#.*/, '#raft'));
    await page.locator('#count').selectOption('5');
    await page.locator('.answer', { hasText: 'No, with 3 servers.' }).waitFor();
    expect(await page.locator('.checked').textContent()).toContain('Not known yet for 5 servers');
  });

  it('lets time pass while the reader delays a message, crashes the leader and builds a wall', async () => {
    const page = await openedPaused('#raft', { reducedMotion: 'reduce' }, 'tabs');
    const network = page.locator('#network');
    const checked = page.locator('.checked');
    await page.keyboard.press('a');
    await page.locator('#actions').waitFor();
    await page.locator('#run').click();
    await page.locator('#actions').waitFor({ state: 'detached' });
    await playUntil(network.locator('[data-messages]'));
    await network.locator('[data-messages]').first().hover();
    await page.locator('.envelope-actions').getByRole('button', { name: 'Delay' }).click();
    await page.mouse.move(0, 0);
    const leader = network.locator('.process.solid').first();
    await playUntil(leader);
    expect(await network.locator('.waits').count()).toBe(1);
    await leader.click();
    await page.locator('.process-card').getByRole('button', { name: 'Crash' }).click();
    await playUntil(network.locator('.process.down'));
    await checked.filter({ hasText: '1 crash' }).waitFor();
    // Time passes on, and another server takes over.
    await playUntil(leader);
    const { x, y, width, height } = (await leader.boundingBox())!;
    await page.mouse.move(x + width / 2, y + height / 2);
    await page.mouse.down();
    await page.mouse.move(x + width / 2, y + height + 30, { steps: 3 });
    await page.mouse.up();
    await playUntil(network.locator('.wall'));
    await checked.filter({ hasText: '1 partition' }).waitFor();
    await page.locator('#run').click();
    expect(await page.locator('#run').getAttribute('aria-label')).toBe('Play');
    await page.clock.resume();
    // The link has the failures that the clicks have allowed.
    const other = await opened(await linkOf(page));
    expect(await placeIn(other)).toBe(await placeIn(page));
    expect(await other.locator('.notices').count()).toBe(0);
  });

  it('runs five servers, with their timers, their logs and the reply to a client', async () => {
    const page = await openedPaused('#raft', { reducedMotion: 'reduce' }, 'tabs');
    await page.getByLabel('Number of servers').selectOption('5');
    await page.locator('#speed').selectOption('8');
    await page.locator('#run').click();
    await playUntil(page.locator('#network .ring').nth(3));
    await playUntil(page.locator('.client', { hasText: /entry [a-z] is committed/ }));
    await playUntil(page.locator('#network .log .entry.committed').nth(4));
    await page.locator('#run').click();
    await page.clock.resume();
    // A leader that is heard stays the leader.
    await expect
      .poll(() => page.locator('#network .badge text').allTextContents())
      .toEqual(Array(5).fill('term 1'));
  });

  it('plays a known weakness, too, instead of saying that nothing can go wrong', async () => {
    const page = await openedAnew('#two-phase-commit');
    expect(await page.locator('.checked').textContent()).toContain(
      'Yes, in another way. A process blocks forever.',
    );
    // The options of the checker must not hide it.
    await page.getByRole('tab', { name: 'Checker' }).click();
    await page.locator('#search-options summary').click();
    await page.locator('#check-depth').fill('2');
    await page.getByText('What was checked').click();
    const recorded = await page.locator('.checked details p').allTextContents();
    await page.getByRole('button', { name: 'Repeat it here' }).click();
    await page.getByRole('button', { name: 'Watch', exact: true }).click();
    expect(await page.locator('.checked details p').allTextContents()).toEqual(
      recorded.slice(0, -2),
    );
    expect(recorded[0]).toContain('known weakness');
    expect(recorded[1]).toContain('All 64,077 states with 2 participants and 1 crash');
    await page.getByText('What was checked').click();
    // The shortest run has participants that vote no. The spec's own situation says more.
    await page.getByRole('tab', { name: 'Steps' }).click();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Home');
    expect(await page.locator('.step[aria-label*="yes" i]').count()).toBeGreaterThanOrEqual(2);
    expect(await page.locator('#steps').textContent()).toContain(
      'asks participant2 for the decision',
    );
  });

  it.each([
    ['redlock', 'Two clients hold the lock.', '20 steps, one pause.'],
    // No answer is recorded for this size.
    ['three-phase-commit/tiny', 'One commits, another aborts.', 'But one pause is enough.'],
  ])(
    'says that one more failure breaks %s, and plays the run when asked',
    async (spec, harm, said) => {
      const page = await openedAnew(`#${spec}`);
      await page.locator('.checked', { hasText: said }).waitFor();
      expect(await page.locator('.checked').textContent()).toContain(`Yes. ${harm}`);
      expect(await placeIn(page)).toBe('step 0 of 0');
      await page.locator('#speed').selectOption('8');
      await page.getByRole('button', { name: 'Watch', exact: true }).click();
      expect(await page.locator('.answer').textContent()).toMatch(/^Yes, this one (will|did)\.$/);
      await expect.poll(() => placeIn(page)).toMatch(/^step ([1-9]\d*) of \1$/);
      await shot(page, `can-go-wrong-${spec.replace('/', '-')}`);
      const other = await opened(await linkOf(page));
      expect(await placeIn(other)).toBe(await placeIn(page));
      expect(await other.locator('.notices').count()).toBe(0);
    },
  );

  it('answers with another search if many similar processes have too many states', async () => {
    const page = await openedAnew('#two-phase-commit-abstract/large');
    await page.getByRole('button', { name: 'Check more' }).click();
    const answer = page.locator('.checked', {
      hasText: /holds in all states with 9 .*reduced to 945.*Further failures weren’t checked/,
    });
    await expect.poll(() => answer.isVisible(), { timeout: 200_000 }).toBe(true);
  });

  it('gives up a recorded No as soon as a rule is removed, and stops playing at the harm', async () => {
    const page = await openedAnew('#raft');
    await page.locator('#mutation').selectOption('vote-twice');
    expect(await page.locator('#verdict').textContent()).toMatch(
      /with a bug: a server grants.*Can another run go wrong\? (Not known|Yes)/,
    );
    await page.getByRole('button', { name: 'Watch', exact: true }).click();
    await page.locator('#scrub').press('End');
    const steps = Number(await page.locator('#scrub').inputValue());
    await page.locator('.marks .bad', { hasText: 'Two leaders share a term' }).waitFor();
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.locator('#speed').selectOption('8');
    await page.locator('#run').click();
    await page.locator('#run[aria-label=Play]').waitFor();
    expect(await placeIn(page)).toBe(`step ${steps} of ${steps + 1}`);
  });
});
