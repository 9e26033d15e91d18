import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { knownFile, readKnown } from './cache.ts';
import { isOurs, pageMark, read, sourceIn, textHash, type WrittenFiles } from './output.ts';

/** A page that an earlier run has written. */
export interface PresentPage {
  /** The name of its file, without `.md`. */
  readonly name: string;
  /** The file that it is about, relative to the folder. Undefined for the index. */
  readonly source: string | undefined;
  /** The page, and the generated files in its own folder that it shows or links to. */
  readonly files: WrittenFiles;
}

/** Lists the generated pages in a folder. @internal */
export function presentPages(folder: string): readonly PresentPage[] {
  if (!existsSync(folder)) return [];
  const known = new Map(Object.entries(readKnown(join(folder, knownFile))));
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const text = entry.isFile() && entry.name.endsWith('.md') ? read(join(folder, entry.name)) : '';
    if (text?.startsWith(pageMark) !== true) return [];
    const name = entry.name.slice(0, -'.md'.length);
    const files = { ...known.get(name)?.pages?.files, [entry.name]: textHash(text) };
    for (const [, address] of text.matchAll(/(?:\]\(|src="\.\/)([^)"#]+\.svg)/g)) {
      const path = decodeURIComponent(address!);
      const picture = path.startsWith(`${name}/`) ? read(join(folder, path)) : undefined;
      if (picture !== undefined && isOurs(picture)) files[path] = textHash(picture);
    }
    return [{ name, source: sourceIn(text) ?? known.get(name)?.file, files }];
  });
}
