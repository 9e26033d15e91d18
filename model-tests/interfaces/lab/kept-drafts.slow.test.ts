import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, openedAnew, shot, useLab } from '../../support/lab-browser.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-drafts-'));
const ownFile = join(folder, 'ping-pong.ts');
const text = readFileSync(new URL('../../sample-specs/ping-pong.ts', import.meta.url), 'utf8');
writeFileSync(ownFile, text);

const link = '#ping-pong/tiny';

useLab(ownFile);

describe.skipIf(!hasBrowser)('a draft in the editor', () => {
  beforeEach(() => writeFileSync(ownFile, text));
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each([1440, 390])('survives a reload until it is saved, at %i px', async (width) => {
    const page = await openedAnew(link, { width, height: 800 });
    await edit(page, '// mine');
    await page.reload();
    expect(await firstLineIn(page)).toBe('// mine');
    expect(await page.locator('.notices p').textContent()).toBe(
      'Your unsaved changes were restored.',
    );
    await clean(page, '.notices');
    await shot(page, `draft-${width}`);
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await expect.poll(() => draftsIn(page)).toEqual([]);
    expect(readFileSync(ownFile, 'utf8')).toBe(`// mine\n${text}`);
  });

  it('belongs to one tab, and goes to a new tab when that one is closed', async () => {
    const first = await opened(link);
    await edit(first, '// first');
    const second = await opened(link);
    await edit(second, '// second');
    await first.reload();
    await second.reload();
    expect([await firstLineIn(first), await firstLineIn(second)]).toEqual([
      '// first',
      '// second',
    ]);
    await second.locator('.cm-content').press('Enter');
    await second.locator('.notices').waitFor({ state: 'detached' });
    await first.close();
    const third = await opened(link);
    expect(await firstLineIn(third)).toBe('// first');
    await third.locator('.notices').getByRole('button', { name: 'Undo' }).click();
    expect(await draftsIn(third)).toEqual([expect.stringContaining('// second')]);
  });

  it('asks before it overwrites a file that has changed in the meantime', async () => {
    const page = await opened(link);
    await edit(page, '// mine');
    await page.close();
    writeFileSync(ownFile, `// theirs\n${text}`);
    const later = await opened(link);
    expect(await firstLineIn(later)).toBe('// mine');
    await later.getByRole('button', { name: 'Save', exact: true }).click();
    await later.locator('.other-version').waitFor();
    expect(readFileSync(ownFile, 'utf8')).toBe(`// theirs\n${text}`);
  });

  it('leaves the draft of another file alone', async () => {
    const page = await opened(link);
    const other = JSON.stringify({ path: '/elsewhere/ping-pong.ts', text: '// other' });
    await page.evaluate(`localStorage.setItem('faultline-lab-draft-1', '${other}')`);
    await page.reload();
    await edit(page, '// mine');
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await expect.poll(() => draftsIn(page)).toEqual([other]);
    expect(readFileSync(ownFile, 'utf8')).toBe(`// mine\n${text}`);
  });

  it('says if the browser does not store it', async () => {
    const page = await opened(link);
    await page.evaluate(`void (Storage.prototype.setItem = () => { throw new Error('full'); })`);
    await edit(page, '// mine');
    expect(await page.locator('.notices p').textContent()).toContain('does not store your changes');
  });
});

/** Opens the editor, and adds a first line. */
async function edit(page: Page, line: string): Promise<void> {
  await page.getByRole('button', { name: 'Edit', exact: true }).click();
  await page.locator('.cm-content').press('Control+Home');
  await page.keyboard.insertText(`${line}\n`);
  await expect.poll(() => firstLineIn(page)).toBe(line);
}

function firstLineIn(page: Page): Promise<string | null> {
  return page.locator('.cm-line').first().textContent();
}

function draftsIn(page: Page): Promise<readonly string[]> {
  return page.evaluate(
    `Object.entries(localStorage).filter(([key]) => key.includes('draft')).map(([, value]) => value)`,
  );
}
