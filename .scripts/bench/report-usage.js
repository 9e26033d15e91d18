import { writeSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

// With `node --import`, reports the cost of the whole process on file descriptor 3 when it exits.
if (isMainThread) {
  process.on('exit', () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const usage = {
      cpuSeconds: (userCPUTime + systemCPUTime) / 1e6,
      wallSeconds: process.uptime(),
      peakRssBytes: maxRSS * 1024,
    };
    writeSync(3, JSON.stringify(usage));
  });
}
