import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cannotWrite, FaultlineError } from '../errors.ts';
import { decodeText } from '../report/decode-text.ts';
import { makeFolders, replaceFile } from '../report/write-files.ts';

/** The planned change to a file. */
export interface PlannedFile {
  /** The path in the output folder. */
  readonly path: string;
  /** An unused file was written by an earlier run but belongs to no page now. It is removed. */
  readonly state: 'new' | 'changed' | 'same' | 'unused';
}

/** The hash of each written file, by path in the output folder. */
export type WrittenFiles = Readonly<Record<string, string>>;

/**
 * Compares generated files with the existing ones.
 *
 * @param before - The files of the last run. Without them, no file counts as unused.
 * @throws FaultlineError `FL605` if Faultline didn't write an existing file.
 */
export function planFiles(
  folder: string,
  files: ReadonlyMap<string, string>,
  before: WrittenFiles = {},
): readonly PlannedFile[] {
  for (const around of new Set([...files.keys()].map((path) => join(folder, dirname(path))))) {
    if (existsSync(around) && !statSync(around).isDirectory()) throw inTheWay(around);
  }
  const planned = [...files].map(([path, text]): PlannedFile => {
    const present = read(join(folder, path));
    if (present === undefined) return { path, state: 'new' };
    if (present === text) return { path, state: 'same' };
    if (!isOurs(present)) throw inTheWay(join(folder, path));
    return { path, state: 'changed' };
  });
  const unused = Object.entries(before)
    .filter(([path, hash]) => !files.has(path) && isAsWritten(join(folder, path), hash))
    .map(([path]) => ({ path, state: 'unused' }) as const);
  return [...planned, ...unused];
}

/** Whether a file exists and still has this hash. */
export function isAsWritten(path: string, hash: string): boolean {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return isFile && textHash(readUtf8(path)) === hash;
}

/** The text of a file, regardless of line endings changed by Git or the encoding of an editor. */
export function readUtf8(path: string): string {
  return decodeText(readFileSync(path)).replaceAll('\r\n', '\n');
}

/** Hashes a text. @returns 64 hexadecimal digits. */
export function textHash(content: string): string {
  return createHash('sha256').update(content).digest('hex');
}

/**
 * Writes new and changed files, and removes those from the last run that no page uses.
 *
 * @param before - See `planFiles`.
 * @throws FaultlineError `FL604` if a file can't be written, `FL605` if a user's file is in the way.
 */
export function writeFiles(
  folder: string,
  files: ReadonlyMap<string, string>,
  before?: WrittenFiles,
): readonly PlannedFile[] {
  // Write nothing until it is certain that no user's file is in the way.
  const planned = planFiles(folder, files, before);
  for (const { path, state } of planned) {
    if (state === 'unused') remove(join(folder, path));
    else if (state !== 'same') write(join(folder, path), files.get(path) as string);
  }
  return planned;
}

/** Whether a text is that of a generated page or picture. */
export function isOurs(text: string): boolean {
  return text.startsWith(pageMark) || text.includes(pictureMark);
}

/** The text of a file, or undefined if it doesn't exist. @throws FaultlineError `FL604` if it can't be read. */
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
export function write(path: string, text: string): void {
  try {
    makeFolders(dirname(path), { ...fs, dirname });
    replaceFile(path, text, fs);
  } catch (error) {
    throw cannotWrite(path, error);
  }
}

function remove(path: string): void {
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

/** The error for a user's file at the path of a generated one. */
export function inTheWay(path: string): FaultlineError {
  return new FaultlineError(
    'FL605',
    `"${path}" is there already, and Faultline has not written it.`,
    'move it away, or name another folder; no page was written.',
  );
}

/** This first line marks a page as generated, so that it may be replaced. */
export const pageMark =
  '<!-- Written by `faultline docs` from the spec: changes made here are lost. -->';

/** The second line of a page about a machine, by which a later run notices that the machine is gone. */
export function sourceMark(path: string): string {
  return `<!-- Source: ${encodeURI(path).replaceAll('--', '-%2D')} -->`;
}

/** The path in the {@link sourceMark} of a page. Undefined if it has none. */
export function sourceIn(page: string): string | undefined {
  const path = /^.*\n<!-- Source: (\S+) -->\n/.exec(page)?.[1];
  return path && decodeURI(path);
}

/** This text marks a picture as generated, so that it may be replaced. */
export const pictureMark = '<!-- Written by `faultline docs`. -->';
