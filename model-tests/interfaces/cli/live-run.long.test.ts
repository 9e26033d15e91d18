import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasBrowser, launched, openContext } from '../../support/browser.ts';
import { builtProgram, top } from './support/built.ts';

describe.skipIf(!hasBrowser)('faultline run --lab (needs Chromium)', () => {
  it('shows every step in the lab, until Ctrl-C', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-live-'));
    const words = ['run', 'model-tests/sample-specs/full-box.ts', '--lab', '--save', folder];
    const run = spawn(process.execPath, [builtProgram, ...words], {
      cwd: top,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const ended = new Promise((resolve) => run.on('close', resolve));
    const browser = await launched();
    try {
      const address = await new Promise<string>((resolve, reject) => {
        let said = '';
        run.stdout.on('data', (chunk: Buffer) => {
          said += chunk.toString();
          const [found] = /http:\S+/.exec(said) ?? [];
          if (found !== undefined) resolve(found);
        });
        run.on('exit', () => reject(new Error(`The run ended: ${said}`)));
      });
      expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/\?run#full-box$/);
      const page = await (await openContext(browser)).newPage();
      await page.goto(address);
      // The third ball is one too many.
      await page.getByText('The run has ended.').waitFor();
      expect(await page.locator('.place').textContent()).toBe('step 6 of 6');
      await page.locator('#network').waitFor();
      await page.locator('#spacetime svg [data-step="6"]').first().waitFor({ state: 'attached' });
      run.kill('SIGINT');
      expect(await ended).toBe(1);
    } finally {
      run.kill('SIGKILL');
      await browser.close();
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
