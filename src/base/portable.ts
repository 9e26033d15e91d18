// What differs between Linux, macOS and Windows. See docs/how-it-works/other-systems.md.
import { renameSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A place in a file that a stack trace names. */
export interface StackFrame {
  /** An absolute path, also if the stack has a URL. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /**
   * Whether this is an `async` frame, whose function awaits the frame above it instead of calling
   * it.
   */
  readonly isAsync: boolean;
}

/**
 * Matches a frame of a stack trace. A path may have spaces and parentheses, so it is recognized by
 * its start: `file:`, `/`, `C:\` or `\\server`.
 */
const frameLine =
  /^\s+at (async )?(?:.*? \()??((?:file:|\/|[A-Za-z]:[\\/]|\\\\).*):(\d+):(\d+)\)?$/gm;

/**
 * The frames of a stack trace that are in files, the innermost first. Those of Node itself are left
 * out.
 */
export function stackFrames(stack = ''): readonly StackFrame[] {
  return [...stack.matchAll(frameLine)].map(([, awaits, place = '', line, column]) => ({
    file: place.startsWith('file:') ? fileURLToPath(place) : place,
    line: Number(line),
    column: Number(column),
    isAsync: awaits !== undefined,
  }));
}

/**
 * The path from a folder to a file, with `/` on every system. Use it for links, and for whatever is
 * saved or hashed.
 */
export function pathFrom(folder: string, file: string): string {
  return relative(folder, file).replaceAll(sep, '/');
}

/** The pauses between attempts to rename: 5 seconds in all. */
const renamePausesMs = [10, 40, 150, 300, 500, 1000, 1000, 1000, 1000];

/**
 * Renames a file or a folder. Windows refuses that while another program has it open, as virus
 * scanners do with new files. There, this function blocks and tries again.
 */
export function renameWhenFree(from: string, to: string): void {
  for (const pauseMs of process.platform === 'win32' ? renamePausesMs : []) {
    try {
      return renameSync(from, to);
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (!['EPERM', 'EACCES', 'EBUSY'].includes(code)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    }
  }
  renameSync(from, to);
}
