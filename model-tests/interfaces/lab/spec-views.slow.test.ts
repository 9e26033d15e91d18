import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, fromMenu, linkOf, opened, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the views that a spec adds, and of hiding panes, on one page', () => {
  it('shows logs, derived values and the source of the chart, and hides unwanted panes', async () => {
    const page = await opened('#raft/deposing?t=0.0');
    const inside = page.locator('[data-process=server1] .inside');
    expect(await inside.allTextContents()).toEqual(['+ 0  server1']);
    const logs = await page.locator('#network .log').allTextContents();
    expect(logs.map((row) => row.trim())).toEqual(['server1', 'server2', 'server3']);
    const paxos = await opened('#paxos/tiny?t=0.0');
    await paxos.locator('.action[data-label^="deliver prepare"]').first().click();
    expect(await paxos.locator('.scene tbody tr').count()).toBeGreaterThan(1);
    await expect.poll(() => paxos.locator('.scene .changed').count()).toBe(1);
    await paxos.close();
    const derived = page.locator('[data-process=derived]');
    expect(await derived.locator('.changed').textContent()).toContain('{"server1":["server1"]}');
    await derived.getByRole('button', { name: 'votes' }).click();
    expect(await page.locator('[data-track="value derived votes"] li').count()).toBe(2);

    await page.locator('#source summary').click();
    const taken = page.locator('.source .taken');
    expect((await taken.textContent())?.trim()).toBe(
      "electionTimeout: { target: 'candidate', actions: ['startElection', 'requestVotes'] },",
    );
    // Hovering over the source of an arrow highlights the picture, and vice versa.
    await taken.hover();
    await page.locator('[data-chart=server1] .pill.pointed').waitFor();
    await page.locator('[data-chart=server2] .pill[data-arrow="candidate.always"]').hover();
    await page.locator('.source .pointed', { hasText: 'isElected' }).waitFor();

    await fromMenu(page, 'Views');
    await page.locator('.views').getByLabel('Graph').uncheck();
    expect(await page.locator('#graph').count()).toBe(0);
    await page.locator('.views').getByLabel('About').uncheck();
    expect(await page.locator('#about').count()).toBe(0);
    await clean(page);
    const again = await opened(await linkOf(page));
    expect(await again.locator('#spacetime').count()).toBe(1);
    expect(await again.locator('#graph, #about').count()).toBe(0);
    await again.keyboard.press('g');
    await again.locator('#graph-title:focus').waitFor();
  });
});
