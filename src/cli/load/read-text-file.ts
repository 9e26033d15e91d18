import { readFileSync, statSync } from 'node:fs';

/** The maximum size of a file of data. Parsing JSON takes several times its size in memory. */
const bytesMax = 256_000_000;

/**
 * Reads a whole file of data, such as a trace.
 *
 * @throws Error if it can't be read, is not in UTF-8, or is larger than 256 MB.
 */
export function readTextFile(path: string): string {
  // A missing file counts as empty here. The read below reports it.
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > bytesMax)
    throw new Error(`it has ${Math.ceil(size / 1e6)} MB, and the limit is ${bytesMax / 1e6} MB`);
  return new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(path));
}
