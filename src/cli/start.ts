// Importing this module runs the command line.
import { enableCompileCache } from 'node:module';
import { parseCommandLine } from './command-line.ts';
import { tuneV8 } from './v8-flags.ts';
import { endOnLostOutput, endWhenPrinted } from './exit.ts';

tuneV8();
// Node keeps compiled modules for the next time, which takes a sixth off a small check.
enableCompileCache();
endOnLostOutput();
try {
  const { run } = await parseCommandLine(process.argv.slice(2));
  await endWhenPrinted(await run());
} catch (error) {
  const { reportFailure } = await import('./failure.ts');
  await endWhenPrinted(reportFailure(error));
}
