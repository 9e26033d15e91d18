import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, shot, useLab } from '../../support/lab-browser.ts';
import { resultIn } from '../../support/results.ts';

useLab();

describe.skipIf(!hasBrowser)('the pane of the checker', () => {
  it('checks in the chosen order and within the chosen limits, and shows its statistics', async () => {
    const page = await opened('#ping-pong/tiny?f=l1');
    await page.locator('#search-options summary').click();
    const all = await checked(page);
    expect(all.distinct).toBe(resultIn('ping-pong', 'tiny').distinct);
    expect(all.verdict).toBe('holds');
    await page.locator('#check-order').selectOption('depth-first');
    const deep = await checked(page);
    // The same result in less memory.
    expect([deep.distinct, deep.verdict, deep.depth]).toEqual([all.distinct, 'holds', all.depth]);
    expect(deep.bytes).toBeLessThan(all.bytes);
    await page.locator('#check-order').selectOption('breadth-first');
    await page.locator('#check-depth').fill('6');
    const near = await checked(page);
    expect(near.depth).toBe(6);
    expect(near.distinct).toBeLessThan(all.distinct);
    expect(near.text).toContain('answered: holds in bounds');
    expect(near.text).toContain('States deeper than 6 were not explored.');
    await page.locator('#check-states').fill('20');
    const few = await checked(page);
    expect([few.distinct, few.verdict]).toEqual([20, 'unknown']);
    expect(few.text).toContain('faultline check ping-pong --size tiny --loss=1 --depth-max=6');
    // There are no known counts for a customized model.
    expect(few.text).not.toContain("Faultline's own tests");
    // A value that the browser cannot use is rejected.
    await page.locator('#check-states').fill('0');
    await page.locator('#check-states').blur();
    expect(await page.locator('#check-states').inputValue()).toBe('20');
    await shot(page, 'search-options');
    await clean(page, '#check');
  });
});

describe.skipIf(!hasBrowser)('a model that is too large for the checker in the browser', () => {
  it('shows the known state count if there are too many states, without an option for the command', async () => {
    const page = await opened('#raft/large');
    await page.locator('#search-options summary').click();
    await page.locator('#check-states').fill('3000');
    const { text } = await checked(page);
    const { distinct, depth } = resultIn('raft', 'large');
    expect(text).toContain('faultline check raft --size large');
    expect(text).toContain(
      `all ${distinct.toLocaleString('en')} states of this size, up to depth ${depth},`,
    );
    expect(text).toContain(
      'server: transition on.requestVote[2] (isStale), transition on.appendEntries[1] (isStale); and 4 more.',
    );
  });
});

/** Runs a check, and reads the result. */
async function checked(page: Page) {
  await page.locator('#check-title').focus();
  const before = page.locator('#check [data-verdict]');
  await page.evaluate(
    "document.querySelectorAll('#check [data-verdict]').forEach((old) => old.setAttribute('data-old', ''))",
  );
  await page.locator('#check').getByRole('button', { name: 'Check every state' }).click();
  await before.and(page.locator(':not([data-old])')).waitFor();
  const text = (await before.textContent()) ?? '';
  const number = (unit: RegExp) => Number(unit.exec(text)?.[1]?.replaceAll(',', ''));
  return {
    text,
    verdict: await before.getAttribute('data-verdict'),
    distinct: number(/([\d,]+) states ·/),
    depth: number(/depth ([\d,]+) ·/),
    bytes: number(/([\d,]+) KiB/),
  };
}
