/**
 * Runs jobs that each get a fresh process, because they load application files that weren't written
 * for Faultline.
 */
import { availableParallelism } from 'node:os';
import { residentMaxOf } from '../../../check/memory.ts';
import { memoryText } from '../../../report/text-layout.ts';
import type { ProcessOptions } from './run-module.ts';
import { Pool, type PoolWorker } from './pool.ts';

/** Runs one process, with these options. */
export type ProcessTask<Result> = (
  options: Pick<ProcessOptions, 'kill' | 'onMemory'>,
) => Promise<Result>;

/** How many processes may run at once. */
export interface ProcessLimits {
  /** Default: the number of cores. */
  readonly workersMax?: number | undefined;
  /** The most bytes of all processes together. Default: most of the available memory. */
  readonly residentMax?: number | undefined;
  /** Gets a line for each running process, several times a second. */
  readonly onProgress?: (lines: readonly string[]) => void;
}

/**
 * Starts a process for each job as soon as there is room. A process that is killed for lack of
 * memory runs again later.
 */
export function runProcesses<Result>(
  jobs: readonly { readonly name: string; readonly task: ProcessTask<Result> }[],
  {
    workersMax = availableParallelism(),
    residentMax = residentMaxOf(),
    onProgress,
  }: ProcessLimits = {},
): readonly Promise<Result>[] {
  const pool: Pool<ProcessTask<unknown>> = new Pool({
    workersMax,
    residentMax,
    startWorker: processRunner,
    onTick: () => onProgress?.(pool.progressLines()),
  });
  const receive = (result: Promise<Result>) => result;
  const results = jobs.map(async (job) => (await pool.run({ ...job, receive })) as Result);
  void Promise.allSettled(results).then(() => pool.close());
  return results;
}

/**
 * A worker that starts a process for each task. The task itself reacts to Ctrl-C, and reports a
 * process that has died.
 */
function processRunner(): PoolWorker<ProcessTask<unknown>> {
  const killing = new AbortController();
  let bytes = 0;
  return {
    state: 'ready',
    get bytes() {
      return bytes;
    },
    get progress() {
      return bytes === 0 ? '' : memoryText(bytes);
    },
    run: async (task) => {
      const sent = task({ kill: killing.signal, onMemory: (used) => (bytes = used) });
      await Promise.allSettled([sent]);
      bytes = 0;
      return { sent };
    },
    cancel: () => undefined,
    end: () => killing.abort(),
  };
}
