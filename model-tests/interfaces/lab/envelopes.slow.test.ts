import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, placeIn, shot, useLab } from '../../support/lab-browser.ts';

useLab();

describe.skipIf(!hasBrowser)('the messages in the picture of the network', () => {
  it('delivers, drops and duplicates messages in the picture, by mouse and keyboard', async () => {
    const page = await opened('#two-phase-commit/tiny?f=l1,u1&t=0.0');
    const network = page.locator('#network');
    const envelopes = network.locator('[data-messages]');
    const actions = network.locator('.envelope-actions');
    const said = page.locator('#said');
    await envelopes.first().focus();
    await page.keyboard.press('ArrowRight');
    expect(await actions.textContent()).toContain(
      'prepare coordinator → participant2, sent in step 1',
    );
    expect(await actions.textContent()).toContain('participant2 working.waiting → working.voting');
    await clean(page, '#network');
    await page.keyboard.press('u');
    expect(await said.textContent()).toMatch(/^Step 2\. The network duplicates prepare/);
    // The focus stays in the picture when the number of messages in flight changes.
    await page.keyboard.press('d');
    expect(await said.textContent()).toMatch(/^Step 3\. The network loses prepare/);
    await page.keyboard.press('Enter');
    expect(await said.textContent()).toMatch(
      /^Step 4\. coordinator asks participant\d for its vote/,
    );
    await page
      .getByRole('button', { name: /^Step 1:/ })
      .first()
      .click();
    await envelopes.first().hover();
    await shot(page, 'envelopes');
    await envelopes.first().click();
    expect(await placeIn(page)).toBe('step 2 of 2');
  });
});
