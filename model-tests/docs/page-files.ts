import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../support/read-tree.ts';

/** The text of a page in the repository. Empty if the file doesn't exist. */
export function readPage(path: string): string {
  const file = join(repositoryRoot, path);
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** Writes a page to the repository, and creates its folder. */
export function writePage(path: string, text: string): void {
  const file = join(repositoryRoot, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** The file names of the pages in a folder, without the stubs at old addresses. */
export function listPages(folder: string): readonly string[] {
  return readdirSync(join(repositoryRoot, folder)).filter(
    (name) => name.endsWith('.md') && !isStub(readPage(`${folder}/${name}`)),
  );
}

/** Whether a page has only a heading and a line that says where it has moved. */
export function isStub(text: string): boolean {
  return /^# .+\n\nMoved to .+\n$/.test(text);
}
