// The first import of a process that `startModule` starts. It reports the side effects that the
// sandbox blocks to the parent process.
import { writeSync } from 'node:fs';
import { setInterval } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { lifelineScript } from '../../../base/embedded-scripts.ts';
import { guard, reportAttempts } from '../guard.ts';
import { reportsFd } from './descriptors.ts';

const workerData = process.env.FAULTLINE_PRIVATE_FOLDER;
new Worker(lifelineScript(), { eval: true, workerData, execArgv: [], env: {} }).unref();
guard.isOn = true;
// Keep repeating the signal, because the check may not be listening for signals yet.
process.on('message', (message) => {
  if (message === 'interrupt') setInterval(() => process.emit('SIGTERM'), 10).unref();
});
process.channel?.unref();
// Attempts are written synchronously, because an IPC message from an exit handler would be lost.
reportAttempts((attempt) => writeSync(reportsFd, `${JSON.stringify(attempt)}\n`));
