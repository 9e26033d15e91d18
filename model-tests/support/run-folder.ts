// A temporary folder that lasts for one run of the tests. All workers see it.
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Vitest calls this before the first test, and the returned function after the last. `.ci/run` has
 * one folder for all of its jobs.
 */
export function setup(): (() => void) | undefined {
  if (process.env.FAULTLINE_TEST_FOLDER !== undefined) return undefined;
  const folder = mkdtempSync(join(tmpdir(), 'faultline-tests-'));
  process.env.FAULTLINE_TEST_FOLDER = folder;
  return () => rmSync(folder, { recursive: true, force: true });
}

/** The path of a file or folder that is removed after the run. */
export function inRunFolder(name: string): string {
  return join(process.env.FAULTLINE_TEST_FOLDER!, name);
}

/**
 * Computes a value for the first test of a run that needs it. Every test gets a copy that has been
 * through JSON.
 */
export function oncePerRun<Value>(name: string, compute: () => Value): Value {
  const file = inRunFolder(`${name}.json`);
  if (!existsSync(file)) {
    // Another worker must not read half a file.
    const unfinished = `${file}.${process.pid}`;
    writeFileSync(unfinished, JSON.stringify(compute()));
    renameSync(unfinished, file);
  }
  return JSON.parse(readFileSync(file, 'utf8')) as Value;
}
