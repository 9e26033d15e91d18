import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, focusedIn, openedAnew, placeIn, useLab } from '../../support/lab-browser.ts';

useLab();

const laptop = { width: 1366, height: 768 };

describe.skipIf(!hasBrowser)('the controls of the default view', () => {
  it('drop a message with D, in a larger model if necessary, or say why not', async () => {
    const pressD = async (link: string) => {
      const page = await openedAnew(link);
      await page.locator('#network [data-messages]').first().focus();
      await page.keyboard.press('d');
      return page;
    };
    const commit = await pressD('#two-phase-commit/tiny?t=0.0');
    expect(await commit.locator('#said').textContent()).toMatch(/^Step 2\. The network loses/);
    const raft = await pressD('#raft/-?t=0.0');
    expect(await raft.locator('.notices').textContent()).toContain('Delay it instead.');
    expect(await raft.locator('#network [data-messages]').count()).toBe(2);
    expect(await raft.getByRole('button', { name: 'Drop' }).isDisabled()).toBe(true);
    await clean(raft, '#network');
  });

  it('filter the actions with /', async () => {
    const page = await openedAnew('#raft');
    await page.keyboard.press('/');
    await expect.poll(() => focusedIn(page)).toBe('filter');
    await page.keyboard.type('server2 times out');
    expect(await page.locator('#actions .action').count()).toBe(1);
  });

  it('play a known bug at once, and strike out its rule in the source', async () => {
    const page = await openedAnew('#raft/-?m=figure-8', laptop);
    await page.getByRole('button', { name: 'Watch', exact: true }).click();
    await page.keyboard.press('End');
    expect(await page.locator('.verdict').textContent()).toBe('Broken at step 20.');
    await page.getByRole('tab', { name: 'Charts' }).click();
    const chart = await page.locator('.chart .picture').first().boundingBox();
    expect(chart?.height).toBeGreaterThan(330);
    await page.getByText('Source code of the statecharts').click();
    await page.locator('.source .changed', { hasText: 'canCommit' }).first().waitFor();
    expect(await page.locator('#source-changes').textContent()).toContain('canCommit has changed');
  });

  it('say which failures a check has tried, and call no unreached goal a violation', async () => {
    const page = await openedAnew('#redlock');
    await page.keyboard.press('c');
    expect(await page.locator('[data-found=mutualExclusion]').textContent()).toContain(
      'holds without failures, but another model violates it: 20 steps, one pause.',
    );
    const result = await page.locator('[data-verdict]').textContent();
    expect(result).toMatch(/Checked with 3 nodes.* no failures\. Not tried: .*pauses/);
    expect(result).toContain('not reached in this model, as expected');
  });

  it('keep a notice off the verdict on a phone, and close it in another step', async () => {
    const page = await openedAnew('#two-phase-commit/tiny?t=0.0.0&s=1', {
      width: 390,
      height: 844,
    });
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.evaluate('scrollTo(0, 0)');
    const notice = (await page.locator('.notices').boundingBox())!;
    const verdict = (await page.locator('#verdict').boundingBox())!;
    expect(notice.y + notice.height).toBeLessThanOrEqual(verdict.y);
    await page.keyboard.press('ArrowLeft');
    expect(await placeIn(page)).toBe('step 1 of 2');
    expect(await page.locator('.notices').count()).toBe(0);
  });
});
