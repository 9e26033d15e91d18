// The first import of a process that `startModule` starts. Its parent learns what the guard has
// blocked.
import { writeSync } from 'node:fs';
import { setInterval } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { lifelineScript } from '../../../base/embedded-scripts.ts';
import { guard, reportAttempts } from '../guard.ts';
import { reportsFd } from './descriptors.ts';

const workerData = process.env.FAULTLINE_PRIVATE_FOLDER;
new Worker(lifelineScript(), { eval: true, workerData, execArgv: [], env: {} }).unref();
guard.isOn = true;
// An interrupt is repeated, because a check may not listen for signals yet.
process.on('message', (message) => {
  if (message === 'interrupt') setInterval(() => process.emit('SIGTERM'), 10).unref();
});
process.channel?.unref();
// Attempts are written synchronously, because an IPC message from an exit handler would be lost.
reportAttempts((attempt) => writeSync(reportsFd, `${JSON.stringify(attempt)}\n`));
