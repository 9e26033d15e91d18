import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readKnown } from './cache.ts';
import { commentPageMark, earlierPageMark, picturesIn } from './earlier-pages.ts';
import { Manifest } from './manifest.ts';
import { pageMark, sourceIn } from './output.ts';
import { read, type WrittenFiles } from './text-files.ts';

/** A page that has the mark of a generated one. It may have been edited, or be a copy. */
export interface PresentPage {
  /** The name of its file, without `.md`. */
  readonly name: string;
  /** The file that it is about, relative to the folder. Undefined for the index. */
  readonly source: string | undefined;
  /**
   * The page and the generated files in its own folder. The hash is empty if an earlier version has
   * recorded none.
   */
  readonly files: WrittenFiles;
}

/** Lists the generated pages in a folder. @internal */
export function presentPages(folder: string): readonly PresentPage[] {
  if (!existsSync(folder)) return [];
  const { hashes } = new Manifest(folder);
  const known = new Map(Object.entries(readKnown(folder)));
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const text = entry.isFile() && entry.name.endsWith('.md') ? read(join(folder, entry.name)) : '';
    if (![pageMark, commentPageMark, earlierPageMark].some((mark) => text?.startsWith(mark)))
      return [];
    const name = entry.name.slice(0, -'.md'.length);
    const isOwn = (path: string) => path === entry.name || path.startsWith(`${name}/`);
    const unrecorded = text!.startsWith(earlierPageMark) ? picturesIn(text!).filter(isOwn) : [];
    // Count the page as generated only if it shows its own pictures. Otherwise, it is a user's
    // renamed copy.
    if (unrecorded.length > 0) unrecorded.push(entry.name);
    const paths = [...unrecorded, ...[...hashes.keys()].filter(isOwn)];
    const files = Object.fromEntries(paths.map((path) => [path, hashes.get(path)?.[0] ?? '']));
    return [{ name, source: sourceIn(text!) ?? known.get(name)?.file, files }];
  });
}
