import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runChecker, type CheckerRun } from './other-checker.ts';

/**
 * Explores a TLA+ module of this folder with TLC, on one thread and without checking for deadlocks.
 *
 * @param jar - The absolute path of `tla2tools.jar`.
 * @param name - The module's name. The module defines `Init`, `Next` and `IsSafe`.
 */
export function runTlc(jar: string, name: string): CheckerRun {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    copyFileSync(new URL(`${name}.tla`, import.meta.url), join(folder, `${name}.tla`));
    writeFileSync(join(folder, `${name}.cfg`), 'INIT Init\nNEXT Next\nINVARIANT IsSafe\n');
    // TLC leaves an empty folder in `java.io.tmpdir` after each run.
    const java = [
      'java',
      '-XX:+UseParallelGC',
      `-Djava.io.tmpdir=${folder}`,
      '-cp',
      jar,
      'tlc2.TLC',
    ];
    const options = ['-workers', '1', '-deadlock', '-config', `${name}.cfg`];
    // Progress reports use the same words, but not at the start of a line.
    const summary = /^\d+ states generated, (\d+) distinct states found/m;
    return runChecker([...java, ...options, name], folder, summary);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Explains why TLC can't run from this jar, or returns undefined if nothing is missing. */
export function findTlcProblem(jar: string): string | undefined {
  if (statSync(jar, { throwIfNoEntry: false })?.isFile() !== true) {
    return `--tlc names "${jar}", which is not a file. Give it the path of tla2tools.jar.`;
  }
  const missing = ['java', 'bash'].find((name) => spawnSync(name, ['-version']).status !== 0);
  return missing && `--tlc needs ${missing}. Install ${missing} on your PATH, or omit --tlc.`;
}
