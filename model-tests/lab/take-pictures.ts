import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { launched } from '../support/browser.ts';
import { replaceInEditor } from '../support/code-editor.ts';
import { startLab, type LabServer } from '../support/lab-server.ts';

// Takes the pictures of the lab for the README: `npm run docs:screenshots`. Review them after every visible change
// of the lab.
const folder = process.argv[2] ?? fileURLToPath(new URL('../../docs/pictures/', import.meta.url));

interface Picture {
  readonly name: string;
  readonly hash: string;
  /** The file with which the lab is started. By default, none. */
  readonly file?: string;
  readonly height: number;
  readonly play: (page: Page) => Promise<void>;
}

const pictures: readonly Picture[] = [
  {
    name: 'lab-two-leaders',
    hash: '#raft?n=two-leaders.0&v=stage',
    height: 500,
    play: async (page) => {
      await page.emulateMedia({ reducedMotion: 'reduce' });
      await page.locator('.process').first().waitFor();
      while ((await page.locator('.process', { hasText: 'leader' }).count()) < 2) {
        await page.keyboard.press('ArrowRight');
        await page.waitForTimeout(3000);
      }
    },
  },
  {
    name: 'lab-adversary',
    hash: '#two-phase-commit/tiny',
    height: 800,
    play: async (page) => {
      for (const label of [
        'stimulus begin at coordinator',
        'deliver prepare coordinator → participant1',
        'stimulus chooseYes at participant1',
        'deliver prepare coordinator → participant2',
        'stimulus chooseYes at participant2',
      ]) {
        await page.locator(`.action[data-label="${label}"]`).click();
      }
      await page.locator('#network .process', { hasText: 'coordinator' }).click();
      await page.locator('.process-card').getByRole('button', { name: 'Stop' }).click();
      await page.locator('#adversary .reached').waitFor();
    },
  },
  {
    name: 'lab-chart',
    hash: '#two-phase-commit/tiny?t=0.0.0',
    height: 920,
    play: async (page) => {
      await page.locator('[data-chart=coordinator] .state.active').first().waitFor();
      await page.locator('#charts-title').press('Enter');
      await page.locator('#charts.large').waitFor();
    },
  },
  {
    name: 'lab-counterexample',
    hash: '#two-phase-commit/tiny?m=send-before-log',
    height: 900,
    play: async (page) => {
      await page.getByRole('button', { name: 'Check every state' }).click();
      await page.locator('[data-found=agreement]').getByRole('button').click();
      await page.keyboard.press('End');
      await page.locator('.step.bad').first().waitFor();
    },
  },
  {
    name: 'lab-editor',
    hash: '#ping-pong/tiny?t=0.0',
    file: 'model-tests/cli/fixtures/ping-pong.ts',
    height: 760,
    play: async (page) => {
      await page.getByRole('button', { name: 'Edit', exact: true }).click();
      await page.locator('.cm-content').waitFor();
      await replaceInEditor(page, 'messages.length <= 1', 'messages.length < 1');
      await page.locator('#editor .draft button').click();
    },
  },
];

const browser = await launched();
const servers = new Map<string | undefined, LabServer>();
try {
  for (const { name, hash, file, height, play } of pictures) {
    const server = servers.get(file) ?? (await startLab(...(file === undefined ? [] : [file])));
    servers.set(file, server);
    const page = await browser.newPage({ viewport: { width: 1280, height }, colorScheme: 'light' });
    if (name !== 'lab-adversary') {
      await page.addInitScript("localStorage.setItem('faultline-lab-panes', 'all')");
    }
    await page.goto(server.address + hash);
    await play(page);
    await page.mouse.move(0, 0);
    await page.evaluate('document.activeElement.blur(); scrollTo(0, 0)');
    await page.waitForTimeout(400);
    const small = execFileSync('pngquant', ['256', '--nofs', '-'], {
      input: await page.screenshot(),
    });
    writeFileSync(join(folder, `${name}.png`), small);
    await page.close();
  }
} finally {
  await browser.close();
  for (const server of servers.values()) server.stop();
}
