import { threadProgram } from './thread-program.ts';

/**
 * The program of a thread that takes part in rounds, see `roundWorker`.
 *
 * `npm run build` replaces this module by one that contains the whole text of the program. So the program needs no other
 * file, even if a bundler has put the package into one.
 */
export const roundProgram = threadProgram(
  new URL('./round-worker.ts', import.meta.url).href,
  "require('node:worker_threads').parentPort.on('message', exports.roundWorker().run);",
);
