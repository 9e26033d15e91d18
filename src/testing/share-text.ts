// This file is separate from shared-page.ts because tests of races must load without XState.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { makeFolders } from '../report/write-files.ts';

/** Where failed tests save traces and pages. */
export const testFolder = join(tmpdir(), 'faultline-traces');

/**
 * Saves a page that plays a failure, and tells where it is. The same failure always gets the same
 * file.
 *
 * @param name - The start of the file name.
 * @returns A line for the message of the test. Empty if the page can't be saved, which must not
 *   hide the failure.
 */
export function shareText(name: string, page: () => string): string {
  try {
    return pageHint(savePage(name, page()));
  } catch {
    return '';
  }
}

/** The line of a failure message that gives the path of the failure's HTML page. */
export function pageHint(file: string): string {
  return `To share it, send this page, which plays it: ${file}`;
}

/** Saves a page under a name that depends on its content, and returns its path. */
export function savePage(name: string, html: string, folder = testFolder): string {
  const digits = createHash('sha256').update(html).digest('hex').slice(0, 6);
  const file = join(folder, `${name.replace(/[^\w.-]+/g, '-').slice(0, 60)}.${digits}.html`);
  makeFolders(folder, { dirname, existsSync, mkdirSync, statSync });
  writeFileSync(file, html);
  return file;
}
