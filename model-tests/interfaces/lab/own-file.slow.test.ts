import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page, Route } from 'playwright-core';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { replaceInEditor } from '../../support/code-editor.ts';
import { hasBrowser } from '../../support/browser.ts';
import {
  clean,
  doIt,
  focusedIn,
  opened,
  placeIn,
  shot,
  useLab,
} from '../../support/lab-browser.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-own-file-'));
const titleFile = join(folder, 'title.ts');
const fixture = new URL('../../sample-specs/ping-pong.ts', import.meta.url);
const text = `import { title } from './title.ts';
${readFileSync(fixture, 'utf8').replace("title: 'Ping-pong'", 'title')}`;

/** A copy of `sample-specs/ping-pong.ts` that imports another file. */
const ownFile = join(folder, 'ping-pong.ts');
let round = 0;
restore();

/** Restores the files, with a title that shows on the page when they are loaded. */
function restore(): void {
  round += 1;
  writeTitle(`Ping-pong ${round}`);
  writeFileSync(ownFile, text);
}

function writeTitle(title: string): void {
  writeFileSync(titleFile, `export const title = '${title}';\n`);
}

const saved = () => readFileSync(ownFile, 'utf8');

/**
 * A new version is built in a process of its own, which takes a second, and longer while other
 * tests run.
 */
const built = { timeout: 120_000 };

/** The address of a version of the user's spec. */
const ownCode = /\/own\/spec\.js\?/;

/** The line of a part of the file, from 1. */
const lineOf = (part: string) => text.slice(0, text.indexOf(part)).split('\n').length;

/** Replaces a part of the file, as another program does. */
function change(part: string, by: string): void {
  expect(saved()).toContain(part);
  writeFileSync(ownFile, saved().replace(part, by));
}

/** Opens the page with three steps, once it shows the file as it is. */
async function withSteps(): Promise<Page> {
  const page = await opened('#ping-pong/tiny');
  // The editor gives up its check after 5 seconds, which a busy machine may need to start the
  // worker.
  await page.evaluate(`{
    const start = setTimeout;
    globalThis.setTimeout = (run, ms, ...rest) => start(run, ms === 5000 ? ${built.timeout} : ms, ...rest);
  }`);
  await page.getByRole('heading', { name: `Ping-pong ${round}` }).waitFor(built);
  await doIt(page, 'stimulus serve at server');
  await doIt(page, 'deliver ping server → returner');
  await doIt(page, 'deliver pong returner → server');
  return page;
}

useLab(ownFile);

describe.skipIf(!hasBrowser)(
  'the lab while its user edits the protocol, in the page or in another program',
  () => {
    beforeEach(restore);
    afterAll(() => rmSync(folder, { recursive: true }));

    it('loads a new version of the file or of one that it imports, and repeats the steps', async () => {
      const page = await withSteps();
      // The page shows this character instead of turning the direction of the text.
      writeTitle('Table \u202etennis');
      await page.getByRole('heading', { name: 'Table \\u202etennis' }).waitFor(built);
      expect(await placeIn(page)).toBe('step 3 of 3');
      expect(await page.locator('.notices').count()).toBe(0);
      change(
        "actions: { pong: send(({ context }) => context.server, { type: 'pong' }) }",
        'actions: { pong: () => {} }',
      );
      await page.locator('.notices').waitFor(built);
      expect(await page.locator('.notices p').first().textContent()).toBe(
        'The new version allows only 2 of the 3 steps. Step 3 was "server receives pong from returner", but no pong is in flight to server.',
      );
      expect(await placeIn(page)).toBe('step 2 of 2');
      await clean(page, '.notices');
    });

    it('restores the steps when an edit is undone, even after a reload', async () => {
      const page = await withSteps();
      change("ping: { actions: ['pong'] }", 'ping: { actions: [] }');
      await page.locator('.notices', { hasText: 'undo your edit' }).waitFor(built);
      await page.reload();
      await expect.poll(() => placeIn(page), built).toBe('step 2 of 2');
      writeFileSync(ownFile, text);
      await page.locator('.notices', { hasText: 'are back' }).waitFor(built);
      expect(await placeIn(page)).toBe('step 3 of 3');
    });

    it('restores the steps as another branch if the reader has taken new ones', async () => {
      const page = await withSteps();
      change("stimuli: [{ type: 'serve' }]", "stimuli: [{ type: 'serve', isHard: true }]");
      await page.locator('.notices', { hasText: 'none of the 3 steps' }).waitFor(built);
      await page.locator('.action[data-label]').first().click();
      change('stimuli: [', "stimuli: [{ type: 'serve' }, ");
      await page.locator('.notices', { hasText: 'are back' }).waitFor(built);
      expect(await placeIn(page)).toBe('step 1 of 1');
      expect(await page.locator('#branches li').allTextContents()).toEqual([
        expect.stringContaining('1 step'),
        expect.stringContaining('3 steps'),
      ]);
    });

    it('shows a version that arrives while the last one is still loading', async () => {
      const page = await withSteps();
      // Another protocol is open, and the page hasn't loaded the user's.
      await page.goto(page.url().replace(/#.*/, '#two-phase-commit/tiny'));
      await page.reload();
      await page.locator('.lab h1').waitFor();
      const held: Route[] = [];
      await page.route(ownCode, (route) => (held.push(route) > 1 ? route.continue() : undefined));
      await page.evaluate(`location.hash = '#ping-pong/tiny'`);
      await expect.poll(() => held.length).toBe(1);
      const newer = page.waitForRequest(ownCode, built);
      writeTitle('Table tennis');
      await page.evaluate(`import(${JSON.stringify((await newer).url())}).then(() => {})`);
      await held[0]?.continue();
      await page.getByRole('heading', { name: 'Table tennis' }).waitFor();
    });

    it('builds a file again that was written with the same text', async () => {
      // It may have been empty, or missing, when the last version was built.
      const page = await withSteps();
      const newer = page.waitForResponse(ownCode, built);
      writeFileSync(ownFile, text);
      expect((await newer).status()).toBe(200);
      expect(await placeIn(page)).toBe('step 3 of 3');
    });

    it('shows an error in the file with its line, and keeps the last version that works', async () => {
      const page = await withSteps();
      change("initial: 'idle'", "initial: 'idel'");
      const problem = page.locator('#file-problem');
      await problem.waitFor(built);
      const line = lineOf("id: 'server'");
      expect(await problem.textContent()).toMatch(
        new RegExp(`^\\[FL211\\] \\S*ping-pong\\.ts:${line}: Chart "server" .*\\n {2}Fix: `),
      );
      await clean(page, '#file-problem');
      await shot(page, 'file-problem');
      await page.keyboard.press('z');
      expect(await placeIn(page)).toBe('step 2 of 3');
      await doIt(page, 'deliver pong returner → server');
      restore();
      await problem.waitFor({ state: 'detached', ...built });
      expect(await placeIn(page)).toBe('step 3 of 3');
    });

    it('loads the editor when it is opened, checks what is typed, and saves it', async () => {
      const page = await withSteps();
      const loaded = () =>
        page.evaluate<boolean>(
          `performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/editor.js'))`,
        );
      expect(await loaded()).toBe(false);
      await page.getByRole('button', { name: 'Edit', exact: true }).press('Enter');
      const code = page.getByRole('textbox', { name: 'Text of ping-pong.ts' });
      await code.waitFor();
      expect(await loaded()).toBe(true);
      const result = page.locator('#editor .draft');
      await result.getByText('No violation in 4 states.').waitFor();
      await clean(page);
      await shot(page, 'editor');
      // A syntax error, an error in the declaration, and a violation.
      await replaceInEditor(page, 'oneBall: invariant(', 'oneBall: = invariant(');
      await result.getByText('Unexpected "="').waitFor();
      const line =
        saved()
          .split('\n')
          .findIndex((one) => one.includes('oneBall: invariant')) + 1;
      await result.getByRole('button', { name: `Line ${line}` }).click();
      await page.locator('.cm-lintRange-error, .cm-lintPoint-error').first().waitFor();
      await replaceInEditor(page, 'oneBall: = invariant(', 'oneBall: invariant(');
      await replaceInEditor(page, 'messages.length <= 1', 'messages.length < 1');
      await result.getByText('oneBall is violated.').waitFor();
      // The answer for the saved file says nothing about this text.
      expect(await page.locator('.answer').textContent()).not.toBe('No.');
      await clean(page, '#editor');
      await shot(page, 'editor-violation');
      await result.getByRole('button', { name: `Line ${line}` }).click();
      expect(saved()).toBe(text);
      await page.keyboard.press('Control+s');
      await page.locator('.step.bad').first().waitFor(built);
      expect(saved()).toBe(text.replace('messages.length <= 1', 'messages.length < 1'));
      // The counterexample, which was played, is the first of the reader's steps.
      expect(await placeIn(page)).toBe('step 1 of 3');
      // The line of its last transition is highlighted.
      expect(await page.locator('.cm-line.taken').first().textContent()).toContain('serve:');
      expect(await page.getByRole('button', { name: 'Save', exact: true }).isDisabled()).toBe(true);
      // The keyboard can leave the text.
      await code.focus();
      await page.keyboard.press('Escape');
      await page.keyboard.press('Tab');
      expect(await page.evaluate('document.activeElement.closest(".cm-editor")')).toBe(null);
      expect(await focusedIn(page)).toBe('');
    });

    it('asks before it overwrites the change of another program', async () => {
      const page = await withSteps();
      await page.getByRole('button', { name: 'Edit', exact: true }).click();
      await page.getByRole('textbox', { name: 'Text of ping-pong.ts' }).waitFor();
      // Without own changes, the editor follows the file.
      change('Two players and one ball', 'Two players');
      await page.locator('.cm-content', { hasText: 'Two players. ' }).waitFor(built);
      await replaceInEditor(page, 'Two players. ', 'Three players. ');
      change('Two players', 'Four players');
      await page.keyboard.press('Control+s');
      const question = page.locator('.other-version');
      await question.waitFor();
      expect(saved()).toContain('Four players');
      await clean(page, '#editor');
      await question.getByRole('button', { name: 'Overwrite it with this text' }).click();
      await question.waitFor({ state: 'detached' });
      expect(saved()).toContain('Three players');
      rmSync(ownFile);
      await replaceInEditor(page, 'Three players', 'No players');
      await page.keyboard.press('Control+s');
      await page.getByRole('button', { name: 'Save it again' }).click();
      await question.waitFor({ state: 'detached' });
      expect(saved()).toContain('No players');
    });
  },
);
