import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { cannotWrite, FaultlineError } from '../base/errors.ts';
import { decodeText } from '../report/decode-text.ts';
import { makeFolders, replaceFile } from '../report/write-files.ts';

/** The hash of each written file, by path in the output folder. */
export type WrittenFiles = Readonly<Record<string, string>>;

/** Whether a file exists and still has this hash. */
export function isAsWritten(path: string, hash: string): boolean {
  return existsSync(path) && statSync(path).isFile() && textHash(readUtf8(path)) === hash;
}

/** The text of a file, regardless of line endings changed by Git or the encoding of an editor. */
export function readUtf8(path: string): string {
  return decodeText(readFileSync(path)).replaceAll('\r\n', '\n');
}

/** Hashes a text, regardless of its line endings. @returns 64 hexadecimal digits. */
export function textHash(content: string): string {
  return createHash('sha256').update(content.replaceAll('\r\n', '\n')).digest('hex');
}

/**
 * The text of a file, or undefined if it doesn't exist. @throws FaultlineError `FL604` if it can't
 * be read.
 */
export function read(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  try {
    return readUtf8(path);
  } catch (error) {
    const { message } = error as Error;
    throw new FaultlineError('FL604', `"${path}" cannot be read: ${message}.`, 'move it away.', {
      cause: error,
    });
  }
}

/**
 * Writes a file, and creates its folder. An existing file is replaced atomically.
 *
 * @throws FaultlineError `FL604` if that fails.
 */
export function write(path: string, content: string | Uint8Array): void {
  try {
    makeFolders(dirname(path), { ...fs, dirname });
    replaceFile(path, [content], fs);
  } catch (error) {
    throw cannotWrite(path, error);
  }
}

/** Removes a file. @throws FaultlineError `FL604` if that fails. */
export function removeFile(path: string): void {
  try {
    rmSync(path);
  } catch (error) {
    const { message } = error as Error;
    const fix = 'remove it yourself, or let its folder be written to.';
    throw new FaultlineError('FL604', `"${path}" cannot be removed: ${message}.`, fix, {
      cause: error,
    });
  }
}
