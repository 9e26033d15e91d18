import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './read-tree.ts';

/** The text of a page in the repository. Empty if the file doesn't exist. */
export function readPage(path: string): string {
  const file = join(repositoryRoot, path);
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** The file names of the pages in a folder. */
export function listPages(folder: string): readonly string[] {
  return readdirSync(join(repositoryRoot, folder)).filter((name) => name.endsWith('.md'));
}

/** The text of a page without its code blocks. */
export function withoutBlocks(text: string): string {
  return text.replaceAll(/^ *(`{3,})[^]*?^ *\1 *$/gm, '');
}

/** The ids of a page's headings, as GitHub and the site write them, and of its elements. */
export function listAnchors(text: string): ReadonlySet<string> {
  const anchors = new Set([...text.matchAll(/\bid="([^"]+)"/g)].map(([, id = '']) => id));
  for (const [, heading = ''] of withoutBlocks(text).matchAll(/^#+ (.+)$/gm)) {
    const slug = heading
      .replaceAll(/\]\([^)]*\)/g, '')
      .trim()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(/\s/g, '-');
    let id = slug;
    for (let count = 1; anchors.has(id); count += 1) id = `${slug}-${count}`;
    anchors.add(id);
  }
  return anchors;
}
