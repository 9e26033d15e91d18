// The first import of a process that `startModule` starts: nothing in that process changes anything, and its parent learns what tried.
import { writeSync } from 'node:fs';
import { setInterval } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { lifelineScript } from '../../../base/embedded-scripts.ts';
import { guardProcess, reportAttempts } from '../guard.ts';
import { reportsFd } from './reports-fd.ts';

new Worker(lifelineScript(), { eval: true, execArgv: [], env: {} }).unref();
guardProcess();
// An interrupt is repeated, because a check may not listen for signals yet.
process.on('message', (message) => {
  if (message === 'interrupt') setInterval(() => process.emit('SIGTERM'), 10).unref();
});
process.channel?.unref();
// A message would be lost if an exit handler made the attempt.
reportAttempts((attempt) => writeSync(reportsFd, `${JSON.stringify(attempt)}\n`));
