/*
 * The thread that ties a child process to its parent, even while the child is in an endless loop.
 * It reports the child's memory. Once the parent is gone, also after `kill -9`, the report fails.
 * The thread then removes the private folder, and kills its process.
 */
import { rmSync, writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { reportsFd } from './descriptors.ts';

const reportEveryMs = 100;
const privateFolder = workerData as string | undefined;

setInterval(() => {
  try {
    writeSync(reportsFd, `${process.memoryUsage.rss()}\n`);
  } catch (error) {
    // `EAGAIN` means that the pipe is full: the parent is busy, not gone.
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') end();
  }
}, reportEveryMs);

function end(): void {
  try {
    if (privateFolder !== undefined) rmSync(privateFolder, { recursive: true, force: true });
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}
