import { spawnSync } from 'node:child_process';

/** The result of exploring a model with something other than Faultline. */
export interface CheckerRun {
  /** The number of distinct states. */
  readonly distinct: number;
  /** User and system time, including start-up. */
  readonly cpuSeconds: number;
}

/**
 * Runs a model checker in a folder, and throws if it fails. It needs `bash`, because Node doesn't
 * report the CPU time of a child process.
 *
 * @param command - The program and its arguments.
 * @param distinctPattern - Matches the checker's output. Its first group is the number of distinct
 *   states.
 */
export function runChecker(
  command: readonly string[],
  folder: string,
  distinctPattern: RegExp,
): CheckerRun {
  const script = 'TIMEFORMAT="%U %S"; time "$@"';
  const { stdout, stderr, status } = spawnSync('bash', ['-c', script, 'bash', ...command], {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
  });
  const distinct = distinctPattern.exec(stdout)?.[1];
  const times = stderr.trim().split('\n').at(-1)?.split(' ').map(Number) ?? [];
  if (status !== 0 || distinct === undefined || times.length !== 2) {
    throw new Error(`"${command.join(' ')}" failed:\n${stdout}${stderr}`);
  }
  return { distinct: Number(distinct), cpuSeconds: times.reduce((sum, time) => sum + time, 0) };
}
