import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { top } from '../../interfaces/cli/support/built.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { warmFaultline } from '../../interfaces/cli/support/warm.ts';

/**
 * How a row ends: with the exit code of a command, as a test does, or with an answer of the lab.
 */
export type Ending = number | null | 'passes' | 'fails' | 'answers';

/** The tests of rows of the tables in cases.md, by their first cell and their second. */
export type Rows = Readonly<
  Record<string, Readonly<Record<string, () => Ending | Promise<Ending>>>>
>;

// Inside the repository, so that a spec finds its packages.
const folder = mkdtempSync(join(top, 'node_modules/.cache/faultline-green-'));

/** Deletes all files that the rows have written. */
export function removeFiles(): void {
  rmSync(folder, { recursive: true, force: true });
}

/** The path of a file or folder that is deleted after the tests. */
export function pathOf(name: string): string {
  return join(folder, name);
}

/** Writes such a file, and returns its path. */
export function written(name: string, content: string | Uint8Array): string {
  const path = pathOf(name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

/**
 * Runs a command line, and expects some texts in its output, wherever lines break.
 *
 * @returns The exit code.
 */
export async function says(line: string, ...texts: readonly string[]): Promise<Ending> {
  const { code, stdout, stderr } = await outcomeOf(line.split(' '));
  const output = `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  for (const text of texts) expect(output).toContain(text);
  return code;
}

/** Runs a command line with `--json`, and returns what it prints. */
export async function jsonOf(line: string): Promise<unknown> {
  return JSON.parse((await outcomeOf([...line.split(' '), '--json'])).stdout);
}

/** The file of a single machine may be checked in another process, which needs real streams. */
function outcomeOf(words: readonly string[]) {
  return words.some((word) => word.endsWith('/machine.ts'))
    ? faultline(words)
    : warmFaultline(words);
}

/** Expects a test helper to fail with this text. */
export async function fails(test: () => unknown, text: string): Promise<Ending> {
  await expect((async () => await test())()).rejects.toThrow(text);
  return 'fails';
}
