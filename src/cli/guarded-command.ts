// The program that `runGuardedCommand` starts. It runs a whole command in a guarded process, which
// is a sandbox that blocks the side effects of the user's code.
import './load/processes/guarded-child.ts';
import { moduleUrl } from '../base/package-files.ts';
import { endAtOnce, endingSignals, exitCodes } from './exit.ts';
import { guard } from './load/guard.ts';
import { forwardCommandFiles } from './load/processes/command-files.ts';
import type { GuardReason } from './load/processes/run-module.ts';

const [reason] = process.argv.splice(2, 1) as [GuardReason];
guard.guardsOnlyFiles = reason !== 'project';
guard.isSecondRun = reason === 'second run';
guard.isForFactory = reason !== 'project';
forwardCommandFiles();

// A terminal sends Ctrl-C to both processes, and `kill` only reaches the parent. The parent handles
// a second signal.
let isInterrupted = false;
for (const name of endingSignals) {
  process.on(name, () => {
    const isHandled = isInterrupted || process.listenerCount(name) > 1;
    isInterrupted = true;
    if (!isHandled) endAtOnce(exitCodes.interrupted);
  });
}
process.on('message', (message) => {
  if (message !== 'signal') return;
  process.send!('ending');
  if (!isInterrupted) process.emit('SIGTERM');
});
process.send!('started');

await import(moduleUrl('cli/start'));
