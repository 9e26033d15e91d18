// The package holds the lab as one compressed file. Its layouts and stories are so repetitive that
// 7 MB become one.
import * as fs from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { updateBuild } from '../clone-build.ts';
import { buildFolder } from '../../base/package-files.ts';
import { renameWhenFree } from '../../base/portable.ts';

/** The texts of files, by their paths in the lab. */
export type LabFiles = ReadonlyMap<string, string>;

/** The name of the archive in `dist/`. */
export const labArchive = 'lab.json.br';

const path = join(buildFolder, labArchive);
let last: { readonly bytes: Buffer; readonly files: LabFiles } | undefined;

/**
 * Reads the lab with the bundled specs. A clone first builds it, if it is missing or stale.
 *
 * @throws FaultlineError `FL603` if that build fails.
 */
export async function loadLab(): Promise<LabFiles> {
  await updateBuild('lab');
  const bytes = fs.readFileSync(path);
  if (!last?.bytes.equals(bytes)) {
    const entries = JSON.parse(brotliDecompressSync(bytes).toString()) as [string, string][];
    last = { bytes, files: new Map(entries) };
  }
  return last.files;
}

/** Replaces the archive. */
export function saveLab(files: LabFiles): void {
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 9,
    // The largest window is needed because repeated content is megabytes apart.
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
  };
  fs.writeFileSync(`${path}.new`, brotliCompressSync(JSON.stringify([...files]), { params }));
  renameWhenFree(`${path}.new`, path);
}
