import { existsSync } from 'node:fs';
import {
  chromium,
  type Browser,
  type BrowserContext,
  type BrowserContextOptions,
  type Locator,
} from 'playwright-core';

// The headless shell is the same browser without windows, and needs half the time for a page.
const found = [process.env.CHROMIUM, '/usr/bin/chromium-headless-shell', '/usr/bin/chromium'].find(
  (path) => path !== undefined && existsSync(path),
);

/**
 * How long to wait for a page, in milliseconds: with other tests beside it, a click may take many
 * seconds.
 */
const busyTimeout = 120_000;

/** Whether a browser for tests is installed. */
export const hasBrowser = found !== undefined;

/** Starts a browser without GPU acceleration that can reach only this machine. */
export async function launched(): Promise<Browser> {
  if (found === undefined) throw new Error('There is no Chromium: install it, or set CHROMIUM.');
  const args = [
    '--no-sandbox',
    '--disable-gpu',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ];
  return chromium.launch({ executablePath: found, args });
}

/** Opens a context without stored data, whose pages wait long enough for a busy machine. */
export async function openContext(
  browser: Browser,
  options: BrowserContextOptions = {},
): Promise<BrowserContext> {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(busyTimeout);
  return context;
}

/**
 * Pauses the timers of all pages of a context. Call it before a page loads, or while nothing plays:
 * the clock first jumps ahead, so pending timers fire once.
 */
export async function pauseClock(context: BrowserContext): Promise<void> {
  const nowMs = (await context.pages()[0]?.evaluate<number>('Date.now()')) ?? Date.now();
  // Playwright refuses a time that has passed when the call arrives. No test lasts an hour.
  await context.clock.pauseAt(nowMs + 3_600_000);
}

/**
 * Advances a paused clock until an element exists. The page then stays as it is, however long the
 * next action takes.
 */
export async function playUntil(awaited: Locator): Promise<void> {
  const deadline = Date.now() + busyTimeout;
  while ((await awaited.count()) === 0) {
    if (Date.now() > deadline) throw new Error(`The page never shows ${String(awaited)}.`);
    await awaited.page().clock.runFor(200);
  }
}
