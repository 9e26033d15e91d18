/*
 * The thread that ties a child process to its parent, even while the child is in an endless loop. It reports the child's memory.
 * Once the parent is gone, also after `kill -9`, the report fails, and the thread kills its process.
 */
import { writeSync } from 'node:fs';
import { reportsFd } from './reports-fd.ts';

const reportEveryMs = 100;

setInterval(() => {
  try {
    writeSync(reportsFd, `${process.memoryUsage.rss()}\n`);
  } catch (error) {
    // The pipe is only full if the parent is busy.
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') process.kill(process.pid, 'SIGKILL');
  }
}, reportEveryMs);
