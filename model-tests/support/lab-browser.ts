import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished } from 'vitest';
import { loadLab } from '../../src/cli/lab/archive.ts';
import { builtProgram } from '../interfaces/cli/support/built.ts';
import { faultsIn } from './axe.ts';
import { launched, openContext, pauseClock } from './browser.ts';
import { startLab, type LabServer } from './lab-server.ts';

const labFiles = await loadLab();

/** The folder for screenshots to review. Without it, none are taken. */
const pictures = process.env.LAB_PICTURES;

let server: LabServer;
let browser: Browser;
/** The contexts of the running test. New tabs open in the last one. */
let contexts: BrowserContext[] = [];
/** How a test sees the lab unless it passes options. */
let usual: { readonly options: Options; readonly panes: string };
/** Requests to other servers than the lab, and errors on the page. */
let strayed: string[];
let errors: string[];

/**
 * Serves the lab and starts a browser for a group of tests. Each test fails if the page has an
 * error or sends a request to another server.
 *
 * @param words - The arguments of `faultline lab`.
 */
export function useLab(...words: readonly string[]): void {
  // Most tests look into several panes.
  serveLab(words, { options: {}, panes: 'all' });
}

/**
 * Like {@link useLab}, but with the panes that a student sees, and without motion, for which each
 * click would wait.
 */
export function useLessons(): void {
  serveLab([], { options: { reducedMotion: 'reduce' }, panes: 'tabs' });
}

function serveLab(words: readonly string[], view: typeof usual): void {
  beforeAll(async () => {
    usual = view;
    server = await startLab(...words);
    browser = await launched();
  });
  afterAll(async () => {
    await browser.close();
    server.stop();
  });
  beforeEach(() => {
    errors = [];
    strayed = [];
  });
  afterEach(async () => {
    // A page that stayed open would go on playing and checking during all later tests.
    await Promise.all(contexts.map((context) => context.close()));
    contexts = [];
    expect(errors).toEqual([]);
    expect(strayed).toEqual([]);
  });
}

type Options = Parameters<Browser['newContext']>[0];

/** Opens the lab in a new tab or, with options, in a new browser context without stored data. */
export async function opened(hash: string, options?: Options, panes?: string): Promise<Page> {
  if (options !== undefined) await freshContext(options, panes);
  const page = await newTab();
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  page.on('request', (request) => {
    const url = request.url();
    if (!url.startsWith(server.address) && !/^(?:data|blob):/.test(url)) strayed.push(url);
  });
  await page.goto(server.address + hash);
  await page.locator('.front h1, .lab h1').first().waitFor();
  return page;
}

/**
 * Opens the lab in a new browser context whose clock is paused, so nothing plays until the test
 * advances the clock. {@link clean} and {@link linkOf} need timers: call `page.clock.resume()`
 * before them.
 */
export async function openedPaused(hash: string, options?: Options, panes?: string): Promise<Page> {
  await pauseClock(await freshContext(options, panes));
  return opened(hash);
}

/** Opens the lab as a new reader sees it, with tabs, and without motion. */
export function openedAnew(hash: string, viewport = { width: 1440, height: 1000 }): Promise<Page> {
  return opened(hash, { reducedMotion: 'reduce', viewport }, 'tabs');
}

/**
 * Opens the lab from disk, where the browser refuses to load modules and reports that on the
 * console.
 */
export async function openedFromDisk(hash: string): Promise<Page> {
  const page = await newTab();
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('request', (request) => {
    if (!/^(?:file|data|blob):/.test(request.url())) strayed.push(request.url());
  });
  const folder = mkdtempSync(join(tmpdir(), 'faultline-lab-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync(process.execPath, [builtProgram, 'lab', '--out', folder]);
  await page.goto(`${pathToFileURL(join(folder, 'index.html')).href}${hash}`);
  await page.locator('.front h1, .lab h1').first().waitFor();
  return page;
}

async function newTab(): Promise<Page> {
  return (contexts.at(-1) ?? (await freshContext())).newPage();
}

async function freshContext(options = usual.options, panes = usual.panes): Promise<BrowserContext> {
  const context = await openContext(browser, {
    viewport: { width: 1440, height: 1000 },
    ...options,
  });
  contexts.push(context);
  await context.addInitScript(`localStorage.setItem('faultline-lab-panes', '${panes}')`);
  return context;
}

/** Takes the action with this label. */
export async function doIt(page: Page, label: string): Promise<void> {
  await page.locator(`.action[data-label="${label}"]`).click();
}

/** The address of the list of all protocols and lessons. */
export const catalog = '#?catalog';

/** Opens the menu, and chooses an item. */
export async function fromMenu(page: Page, name: string): Promise<void> {
  await page.locator('.menu > summary').click();
  await page.locator('.menu').getByText(name, { exact: true }).click();
}

/** The text that shows the selected step. */
export async function placeIn(page: Page): Promise<string | null> {
  return page.locator('.place').textContent();
}

/** The hash of the address, after the short delay with which the page updates it. */
export async function linkOf(page: Page): Promise<string> {
  return page.evaluate<string>('new Promise((done) => setTimeout(() => done(location.hash), 200))');
}

/**
 * Lets the page itself stop the next check as soon as it begins. The check could end before a click
 * of the test.
 */
export async function stopNextCheck(page: Page): Promise<void> {
  await page.evaluate(`new MutationObserver((changes, observer) => {
    const stop = [...document.querySelectorAll('#check button')].find((button) => button.textContent.includes('Stop'));
    if (stop === undefined) return;
    observer.disconnect();
    stop.click();
  }).observe(document.body, { subtree: true, childList: true })`);
}

/** The id of the focused element. */
export async function focusedIn(page: Page): Promise<string> {
  return page.evaluate<string>('document.activeElement.id');
}

/** Selects a trace file in a file input. The page reads it later. */
export async function dropped(page: Page, input: string, text: string): Promise<void> {
  const file = { name: 'trace.json', mimeType: 'application/json', buffer: Buffer.from(text) };
  await page.locator(input).setInputFiles(file);
}

/** Drops a trace file on an element, like a mouse that drags it from a folder. */
export async function draggedOnto(page: Page, selector: string, text: string): Promise<void> {
  const files = await page.evaluateHandle(
    `(() => {
      const files = new DataTransfer();
      files.items.add(new File([${JSON.stringify(text)}], 'trace.json', { type: 'application/json' }));
      return files;
    })()`,
  );
  const dataTransfer = files;
  await page.dispatchEvent(selector, 'dragover', { dataTransfer });
  await page.dispatchEvent(selector, 'drop', { dataTransfer });
}

/**
 * Expects no accessibility violation on the page or in a part of it, and sufficient contrast in the
 * dark theme.
 */
export async function clean(page: Page, within?: string): Promise<void> {
  const part = within === undefined ? {} : { within };
  expect(await faultsIn(page, part)).toEqual([]);
  await page.emulateMedia({ colorScheme: 'dark' });
  expect(await faultsIn(page, { ...part, onlyColours: true })).toEqual([]);
  await page.emulateMedia({ colorScheme: 'light' });
}

/** Takes a screenshot for review, if a folder for them is set. */
export async function shot(page: Page, name: string): Promise<void> {
  if (pictures === undefined) return;
  mkdirSync(pictures, { recursive: true });
  await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
}

/** The gzipped size of a file and everything that it imports statically. */
export function transferred(file: string, seen = new Set<string>()): number {
  if (seen.has(file)) return 0;
  seen.add(file);
  const text = labFiles.get(file)!;
  const imports = [...text.matchAll(/(?:from|import)\s?"(\.{1,2}\/[^"]+\.js)"/g)].map(([, path]) =>
    join(file, '..', path as string),
  );
  return zipped(file) + imports.reduce((sum, path) => sum + transferred(path, seen), 0);
}

/** The gzipped size of a file of the lab. */
export function zipped(file: string): number {
  return gzipSync(labFiles.get(file)!, { level: 9 }).length;
}

/** The paths of the files in a folder of the lab. */
export function filesIn(folder: string): readonly string[] {
  return [...labFiles.keys()].filter((path) => path.startsWith(`${folder}/`));
}
