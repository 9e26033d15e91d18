// Importing this module runs the command line.
import * as nodeModule from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { parseCommandLine } from './command-line.ts';
import { endOnLostOutput, endWhenPrinted } from '../exit.ts';

// The V8 of Node 20 optimizes a function early, and again whenever it meets other data. With a higher budget it rarely has to: a
// small check takes a quarter less CPU time. A check with many local steps needs optimized code, so it gets the usual budget back.
// Later versions wait longer by themselves and don't know this flag.
if (process.versions.node.startsWith('20.')) {
  setFlagsFromString('--interrupt-budget=1000000');
  setTimeout(() => setFlagsFromString('--interrupt-budget=135168'), 500).unref();
}
// At first, most steps lead to new states. V8 would conclude that their objects live long, and allocate those of all later steps in
// the old generation: a third more memory.
setFlagsFromString('--no-allocation-site-pretenuring');
// Node 22 keeps compiled modules for the next time, which takes a sixth off a small check.
const keepCompiled: unknown = Reflect.get(nodeModule, 'enableCompileCache');
if (typeof keepCompiled === 'function') Reflect.apply(keepCompiled, undefined, []);
endOnLostOutput();
try {
  const { run } = await parseCommandLine(process.argv.slice(2));
  await endWhenPrinted(await run());
} catch (error) {
  const { reportFailure } = await import('../failure.ts');
  await endWhenPrinted(reportFailure(error));
}
