import { readFileSync, statSync } from 'node:fs';
import { decodeText } from '../report/decode-text.ts';

/** Parsing JSON takes several times its size in memory. */
const bytesMax = 256_000_000;

/**
 * Reads a whole file of data, such as a trace, in any encoding.
 *
 * @throws Error if it can't be read, or is larger than 256 MB.
 */
export function readTextFile(path: string): string {
  // Reading reports a missing file.
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > bytesMax)
    throw new Error(`it has ${Math.ceil(size / 1e6)} MB, and the limit is ${bytesMax / 1e6} MB`);
  return decodeText(readFileSync(path));
}
