// The program of a process that `check --watch` starts before it is needed: it loads everything, then waits for a change.
import './commands/check.ts';
import '../load/import-file.ts';
import '../load/interference.ts';
import '../closures/shared-variables.ts';

process.once('message', () => void import('./main.ts'));
// The program that started this one has ended.
process.once('disconnect', () => process.exit());
