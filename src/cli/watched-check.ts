// The program of a process that `check --watch` starts before it is needed: it loads everything,
// then waits for a change.
import './commands/check.ts';
import './load/import-file.ts';
import './load/interference.ts';
import '../testing/closures/shared-variables.ts';
import { updateBuild } from './clone-build.ts';
import { endWhenPrinted } from './exit.ts';
import { reportFailure } from './failure.ts';

process.once('message', () => {
  // Rebuild the bundled specs if they are stale, because the watched file may import one.
  void updateBuild('specs').then(
    () => import('./start.ts'),
    (error: unknown) => endWhenPrinted(reportFailure(error)),
  );
});
// The program that started this one has ended.
process.once('disconnect', () => process.exit());
