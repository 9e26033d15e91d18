import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { doIt, opened, useLessons } from '../../support/lab-browser.ts';

const fresh = { reducedMotion: 'reduce' } as const;
const workOn = (page: Page) =>
  page.evaluate<string>(`localStorage.getItem('faultline-lab-work') ?? ''`);

describe.skipIf(!hasBrowser)('the homework', () => {
  useLessons();

  it('marks a task whose solution is in a link, before its last step is selected', async () => {
    const page = await opened('#ping-pong/together?t=0.0.1.2&n=interleaving.0&s=2', fresh);
    expect(await workOn(page)).toContain('"isShown":true');
  });

  it('marks a task whose counterexample begins with a step of the student', async () => {
    const page = await opened('#lamport-clocks?n=no-fifo.0', fresh);
    await doIt(page, 'stimulus want at process1');
    expect(await workOn(page)).not.toContain('"isShown":true');
    await page.keyboard.press('c');
    await page.getByRole('button', { name: 'Show the counterexample' }).first().click();
    await expect.poll(() => workOn(page)).toContain('"isShown":true');
  });

  it('marks the questions on a printed answer key', async () => {
    const page = await opened('#ping-pong?n=interleaving.2', fresh);
    await page.evaluate('window.print = () => {}');
    await page.locator('.menu > summary').click();
    await page.getByText('For teachers').click();
    await page.getByRole('button', { name: 'Answer key' }).click();
    await expect.poll(() => workOn(page)).toContain('"isShown":true');
    expect(await workOn(page)).not.toContain('"isShown":false');
  });

  it("counts the student's own run after a rule is put back", async () => {
    const page = await opened('#two-phase-commit/tiny?m=unilateral-commit-after-yes', fresh, 'all');
    await doIt(page, 'stimulus begin at coordinator');
    for (const id of ['participant1', 'participant2']) {
      await doIt(page, `deliver prepare coordinator → ${id}`);
      await doIt(page, `stimulus chooseYes at ${id}`);
    }
    await page.getByRole('button', { name: 'Crash', exact: true }).first().click();
    await page.locator('#verdict select').first().selectOption({ label: 'Put it back' });
    await expect.poll(() => workOn(page)).toContain('"steps"');
    expect(await workOn(page)).not.toContain('"isShown":true');
  });
});
