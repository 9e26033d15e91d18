import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { fromMenu, opened, useLab } from '../../support/lab-browser.ts';
import { readPage } from '../../support/page-files.ts';
import { repositoryRoot } from '../../support/read-tree.ts';

const scratch = join(repositoryRoot, '.faultline');
mkdirSync(scratch, { recursive: true });
const folder = mkdtempSync(join(scratch, 'own-lesson-'));
const file = join(folder, 'lost-ping.ts');
const blocks = codeBlocksIn(readPage('docs/guide/write-a-lesson.md'));
writeFileSync(file, blocks.find(({ language }) => language === 'ts')?.text ?? '');
afterAll(() => rmSync(folder, { recursive: true }));

describe.skipIf(!hasBrowser)('the lab with a file that exports a lesson', () => {
  useLab(file);

  it('opens the lesson, and free play only on request', async () => {
    const page = await opened('');
    expect(await page.locator('#lesson-title').textContent()).toBe('A ping gets lost');
    const free = await opened('#ping-pong');
    expect(await free.locator('.lead .stage-count').count()).toBe(0);
  });

  it('prints a worksheet without the answers, and an answer key with them', async () => {
    const page = await opened('');
    // The real function would wait for a dialog.
    await page.evaluate('window.print = () => undefined');
    await page.emulateMedia({ media: 'print' });
    const stages = page.locator('.sheet li');
    await expect.poll(() => stages.locator('img').count()).toBe(3);
    expect(await page.locator('.sheet .name').textContent()).toBe('Name:');
    expect(await stages.locator('p').allTextContents()).toEqual([
      'The pinger wants to know whether ponger1 is up. It sends a ping. But the network loses it.',
      'Let the pinger get its reply.',
      'How many pings did the pinger send?',
      '☐ One',
      '☐ Two',
    ]);
    expect(await stages.locator('hr').count()).toBe(5);
    await page.emulateMedia({ media: 'screen' });
    await fromMenu(page, 'For teachers');
    await page.getByRole('button', { name: 'Answer key' }).click();
    await expect.poll(() => page.locator('.sheet .name').textContent()).toBe('Answer key');
    expect(await stages.locator('.answer').allTextContents()).toEqual([
      'The pinger cannot know this. It keeps waiting.',
      expect.stringMatching(/^✓ .+ · .+ · .+\nA timeout and a second attempt hide the loss\.$/),
      '✓ Two\nThe first ping was lost, and the second ping got the reply.',
    ]);
    expect(await stages.locator('hr').count()).toBe(0);
  });
});
