import { Worker } from 'node:worker_threads';
import type { Workers } from '#faultline';
import { searchWorkers } from '#faultline/internal';

/** Threads that start in small searches and expand as many states as possible. */
export interface EagerWorkers extends Workers {
  /** The number of threads started so far. */
  readonly started: () => number;
}

/** @param count - The number of threads, including the one that searches. */
export function eagerWorkers(count: number): EagerWorkers {
  const workers = searchWorkers(Worker, count);
  let started = 0;
  return {
    ...workers,
    start: () => {
      started += 1;
      return workers.start();
    },
    shape: {
      chunkStates: 16,
      chunksMax: 8,
      statesMin: 32,
      workPerStateMax: Infinity,
      waitMaxMs: 60_000,
      testsMin: 0,
    },
    started: () => started,
  };
}
