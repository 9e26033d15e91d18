// The first import of a process that `runModule` starts: nothing in that process changes anything, and its parent learns what tried.
import { writeSync } from 'node:fs';
import { setInterval } from 'node:timers';
import { guardProcess, reportAttempts } from '../guard.ts';
import { attemptsFd } from './read-files.ts';

guardProcess();
// The only message from the parent is an interrupt. It is repeated, because a check may not listen for signals yet.
process.on('message', () => setInterval(() => process.emit('SIGTERM'), 10).unref());
process.channel?.unref();
// A message would be lost if an exit handler made the attempt.
reportAttempts((attempt) => writeSync(attemptsFd, `${JSON.stringify(attempt)}\n`));
