/**
 * The lab's main jobs in a stock Firefox. Puppeteer drives it, because Playwright needs commands of
 * WebDriver BiDi that Firefox's extended support release lacks.
 */
import { existsSync } from 'node:fs';
import { launch, type Browser, type Page } from 'puppeteer-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { loadLab } from '../../../src/cli/lab/archive.ts';
import { startLab, type LabServer } from '../../support/lab-server.ts';

const executablePath = process.env.FIREFOX ?? '/usr/bin/firefox-esr';
/** With other tests beside it, a click may take many seconds. */
const timeout = 120_000;

let server: LabServer;
let browser: Browser;
const pages: Page[] = [];
const errors: string[] = [];

await loadLab();

describe.skipIf(!existsSync(executablePath))('the lab in Firefox', () => {
  beforeAll(async () => {
    server = await startLab();
    // Firefox looks up no name, so it reaches only numeric addresses, such as that of the lab.
    const extraPrefsFirefox = { 'network.dns.disabled': true, 'ui.prefersReducedMotion': 1 };
    const defaultViewport = { width: 1366, height: 768 };
    browser = await launch({
      browser: 'firefox',
      executablePath,
      extraPrefsFirefox,
      defaultViewport,
      timeout,
    });
  }, timeout);
  afterAll(async () => {
    server.stop();
    await browser.close();
  });
  afterEach(async () => {
    await Promise.all(pages.splice(0).map((page) => page.close()));
    expect(errors.splice(0)).toEqual([]);
  });

  it('runs two-phase commit by clicks and keys, with a branch, and reopens its link', async () => {
    const page = await opened('#two-phase-commit/tiny');
    await page.keyboard.press('a');
    await take(page, 'stimulus begin at coordinator');
    await take(page, 'deliver prepare coordinator → participant1');
    await take(page, 'stimulus chooseYes at participant1');
    await page.keyboard.press('z');
    await expectText(page, '.place', 'step 2 of 3');
    await take(page, 'stimulus chooseNo at participant1');
    await expectText(page, '.notices', 'This is a new branch.');
    await page.locator('.moves [title="Crash coordinator"]').click();
    await expectText(page, '.sentence', '4. coordinator crashes.');
    await page.waitForFunction('/t=(\\w+\\.){4}/.test(location.hash)');
    const again = await opened(String(await page.evaluate('location.hash')));
    await expectText(again, '.sentence', '4. coordinator crashes.');
    expect(await again.$('.notices')).toBeNull();
  });

  it('checks a mutation in the worker, and plays its counterexample', async () => {
    const page = await opened('#two-phase-commit/tiny?m=unilateral-abort-after-yes');
    await page.keyboard.press('c');
    await expectText(page, '[data-found=agreement]', 'agreement: violated');
    await page.keyboard.press('End');
    await expectText(page, '.verdict', 'Broken at step');
  });

  it('lets time pass in Raft until a leader is elected', async () => {
    const page = await opened('#raft');
    await page.select('#speed', '8');
    await page.locator('#run').click();
    await expectText(page, '.marks', 'elected');
  });
});

async function opened(hash: string): Promise<Page> {
  const page = await browser.newPage();
  pages.push(page);
  page.setDefaultTimeout(timeout);
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  await page.goto(server.address + hash);
  await page.waitForSelector('.lab h1');
  return page;
}

async function take(page: Page, label: string): Promise<void> {
  await page.locator(`.action[data-label="${label}"]`).click();
}

async function expectText(page: Page, selector: string, text: string): Promise<void> {
  const read = () => page.evaluate(`document.querySelector('${selector}')?.textContent ?? ''`);
  await expect.poll(read, { timeout }).toContain(text);
}
