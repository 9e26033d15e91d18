import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import {
  catalog,
  clean,
  doIt,
  fromMenu,
  linkOf,
  opened,
  placeIn,
  shot,
  useLab,
} from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the adversary', () => {
  it('opens each scenario from the catalog by a click, and returns', async () => {
    const front = await opened(catalog);
    const cards = front.locator('#adversary-title + ol a');
    const titles = await cards.locator('strong').allTextContents();
    expect(titles).toHaveLength(9);
    for (const [at, title] of titles.entries()) {
      await cards.nth(at).click();
      await front.locator('#lesson h1', { hasText: title }).waitFor();
      expect(await front.locator('.notices').count()).toBe(0);
      await front.goBack();
      await front.locator('#adversary-title').waitFor();
    }
  });

  it('reports success', async () => {
    const front = await opened(catalog);
    await front.getByRole('link', { name: /blocked participants/ }).click();
    for (const label of [
      'stimulus begin at coordinator',
      'deliver prepare coordinator → participant1',
      'stimulus chooseYes at participant1',
      'deliver prepare coordinator → participant2',
      'stimulus chooseYes at participant2',
    ]) {
      await doIt(front, label);
    }
    expect(await front.locator('.move .reached').count()).toBe(0);
    await doIt(front, 'crash coordinator');
    expect(await front.locator('.move .reached').textContent()).toContain('blocking window');
    await shot(front, 'adversary');
    await clean(front, '#lesson, .move');
  });
});

describe.skipIf(!hasBrowser)('the lessons with one stage', () => {
  it.each(['#two-phase-commit/tiny', '#raft/-?m=vote-not-persisted'])(
    'show a solution of %s that needs its last step, and remember that it is done',
    async (link) => {
      const page = await opened(link);
      await page.locator('#speed').selectOption('8');
      await page.locator('#adversary').getByRole('button', { name: 'Show me' }).click();
      await page.locator('.move .reached').waitFor();
      expect(await page.locator('.notices').count()).toBe(0);
      const again = await opened(await linkOf(page));
      await again.locator('.move .reached').waitFor();
      await again.close();
      const steps = /[?&]t=([\w.]+)/.exec(await linkOf(page))?.[1] ?? '';
      const without = steps.replace(/\.\w+$/, '');
      const before = await opened(`${link}${link.includes('?') ? '&' : '?'}t=${without}`);
      await before.locator('#adversary').waitFor();
      expect(await before.locator('#adversary .reached').count()).toBe(0);
      await before.close();
      await page.locator('.go-on').click();
      await fromMenu(page, 'All lessons');
      await page.locator('#adversary-title + ol a', { hasText: '✓ done' }).waitFor();
    },
  );

  it('split the vote forever, and the checker agrees', async () => {
    const page = await opened('#raft/-?q=once:true,terms:1,candidates:3,entries:0');
    await page.getByRole('button', { name: 'Check every state' }).click();
    const found = page.locator('[data-found=elects]', { hasText: 'elects: violated' });
    await found.waitFor();
    // Running the checker alone does not split a vote.
    expect(await page.locator('#adversary .reached').count()).toBe(0);
    for (const label of [
      'timeout electionTimeout at server1',
      'timeout electionTimeout at server2',
      'timeout electionTimeout at server3',
    ]) {
      await doIt(page, label);
    }
    await page.locator('#adversary .reached', { hasText: 'A split vote elects no' }).waitFor();
    await found.getByRole('button').click();
    await page.locator('.for-ever').waitFor();
  });

  it('link to a longer lesson on the same run', async () => {
    const page = await opened('#raft/-?m=figure-8');
    await page.locator('#adversary').getByRole('link').click();
    await page.locator('#lesson h1', { hasText: 'Committed or just stored?' }).waitFor();
    expect(await page.locator('.stage-count').first().textContent()).toBe('4 of 7');
  });

  it('are solved by a counterexample of the checker', async () => {
    const page = await opened('#raft/-?m=vote-not-persisted');
    await page.getByRole('button', { name: 'Check every state' }).click();
    await page.locator('[data-verdict=violated]').waitFor();
    await page.locator('[data-found=electionSafety]').getByRole('button').click();
    await page.keyboard.press('End');
    expect(await placeIn(page)).toBe('step 8 of 8');
    expect(await page.locator('#adversary .reached').textContent()).toContain('to disk');
  });
});

describe.skipIf(!hasBrowser)('the panes', () => {
  it('give the reasons why other transitions are disabled', async () => {
    const page = await opened('#two-phase-commit/tiny');
    const chart = page.locator('[data-chart=coordinator]');
    await doIt(page, 'stimulus begin at coordinator');
    await chart.locator('details summary').click();
    await chart.getByText('[allVotedYes] is false').last().waitFor();
    expect(await chart.textContent()).toContain('no yes is in flight to coordinator');
    await clean(page, '#actions');
  });

  it('number the actions in the order shown, and describe a partition correctly', async () => {
    const page = await opened('#redis-lock/small');
    const numbers = await page.locator('.action kbd').allTextContents();
    expect(numbers).toEqual(['1', '2', '3', '4', '5', '6', '7', '8']);
    const other = await opened('#three-phase-commit/partitioned');
    const cut = other.locator('#failures .action').first();
    expect(await cut.textContent()).toMatch(/^2cut off (coordinator|participant\d)$/);
  });

  it('never cover the timeline', async () => {
    for (const width of [1110, 1280, 1920]) {
      const page = await opened('#paxos/tiny', { viewport: { width, height: 800 } });
      const isFree = await page.evaluate<boolean>(`(() => {
          const { left, width, top } = document.querySelector('.timeline').getBoundingClientRect();
          return document.elementFromPoint(left + width / 2, top + 60).closest('.timeline') !== null;
        })()`);
      expect(isFree).toBe(true);
      await page.close();
    }
  });

  it('can be maximized, also by keyboard', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await page.keyboard.press('h');
    await page.keyboard.press('Enter');
    await page.locator('#charts.large').waitFor();
    await shot(page, 'large-charts');
    await clean(page);
    await page.keyboard.press('Escape');
    expect(await page.locator('.large').count()).toBe(0);
  });
});
