import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, doIt, opened, shot, useLab } from '../../support/lab-browser.ts';
import { isSaved } from './picture-files.ts';

useLab();

describe.skipIf(!hasBrowser)('every picture can be saved as a file', () => {
  testNetworkPicture();
  testForms();
  it.each(['light', 'dark'] as const)(
    'saves every picture as SVG and PNG, in %s',
    async (theme) => {
      const page = await opened('#two-phase-commit/tiny', { colorScheme: theme });
      await doIt(page, 'stimulus begin at coordinator');
      const network = page.locator('#network');
      // Once the step has been played, the description of the picture matches the list.
      await network.locator('.stage-picture:not([data-beat])').waitFor();
      const said = await network.locator('svg desc').textContent();
      await network.locator('.message-list summary').click();
      await network.locator('.messages').waitFor();
      for (const route of await network.locator('.messages .route').allTextContents()) {
        const [from, to] = route.trim().split(' → ');
        expect(said).toContain(`From ${from} to ${to}: prepare`);
      }
      const colours = { light: '#ffffff', dark: '#171a21' };
      for (const [name, says] of [
        ['two-phase-commit-in-flight', 'coordinator is waiting'],
        ['two-phase-commit-coordinator', 'Statechart coordinator'],
      ] as const) {
        const svg = await isSaved(page, name);
        expect(svg).toContain(says);
        expect(svg).toContain(colours[theme]);
      }
      await clean(page, '#network');
    },
  );
});

function testNetworkPicture(): void {
  it('draws a partition as a crack and a lease as a bar, and describes both in text', async () => {
    const page = await opened('#three-phase-commit/partitioned?t=0.0', {
      viewport: { width: 390, height: 844 },
    });
    const network = page.locator('#network');
    const picture = network.locator('.in-flight .picture');
    expect(await picture.locator('.wall').count()).toBe(0);
    const cut = 'coordinator participant1 | participant2';
    await page.locator(`.action[data-label="partition ${cut}"]`).click();
    await expect.poll(() => picture.locator('.wall').count()).toBe(1);
    const said = (await picture.locator('svg desc').textContent()) ?? '';
    for (const words of [cut, 'coordinator is', 'participant2 is']) {
      expect(said).toContain(words);
    }
    await shot(page, 'network-wall');
    await clean(page, '#network');
    const timed = await opened('#redlock/tiny?t=0.0.0');
    const bar = timed.locator('#network [data-thing]:has(.gauge)').first();
    const [label, amount] = await bar.locator('.gauge text').allTextContents();
    expect(amount).toMatch(/^\d+ of \d+ ms$/);
    expect(await bar.locator('title').textContent()).toContain(`${label}: ${amount}`);
  });
}

/** The beginning of a file in each format. */
const forms = {
  Text: /coordinator/,
  Mermaid: /^sequenceDiagram\n/,
  DOT: /^digraph "two-phase-commit" \{/,
  ITF: /^\{\s+"#meta"/,
  'ShiViz log': /^\(\?<host>/,
  'Picture (SVG)': /^<svg /,
};

function testForms(): void {
  it('saves the branch in the formats of other tools', async () => {
    const page = await opened('#two-phase-commit/tiny?t=0.0.2');
    await page.locator('#export-title').click();
    for (const [name, begins] of Object.entries(forms)) {
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.locator('#export').getByRole('button', { name, exact: true }).click(),
      ]);
      const text = readFileSync(await download.path(), 'utf8');
      expect(text).toMatch(begins);
      expect(text).toContain('prepare');
    }
  });
}
