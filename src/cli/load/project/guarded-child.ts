// The first import of a process that `runModule` starts: nothing in that process changes anything, and its parent learns what tried.
import { writeSync } from 'node:fs';
import { guardProcess, reportAttempts } from '../guard.ts';
import { attemptsFd } from './read-files.ts';

guardProcess();
// The only message from the parent is an interrupt. Waiting for it must not keep this process alive.
process.on('message', () => process.emit('SIGTERM')).channel?.unref();
// A message would be lost if an exit handler made the attempt.
reportAttempts((attempt) => writeSync(attemptsFd, `${JSON.stringify(attempt)}\n`));
