import type { CheckJson, Protocol } from '#faultline';
import { recordAsChecked } from '../support/changed-specs.ts';
import { program, run } from '../cli/support/faultline.ts';
import { findingsOf, resultsOf, writeResults, type SizeResult } from '../support/results.ts';

/** Makes a process report its CPU time on stderr when it ends. */
const reportCpu =
  'data:text/javascript,process.on("exit",()=>{const{user,system}=process.cpuUsage();console.error("CPU",(user+system)/1e6)})';

/** Checks a protocol in all of its sizes with the command line, and writes its `results.json`. */
export async function measureSpec({ id, sizes }: Protocol): Promise<void> {
  const before = resultsOf(id);
  const measured: [size: string, result: SizeResult][] = [];
  for (const size of Object.keys(sizes)) {
    const [node, main] = program;
    const command = [node, '--import', reportCpu, main, 'check', id, '--size', size, '--json'];
    const { stdout, stderr } = await run(command);
    const check = JSON.parse(stdout) as CheckJson;
    measured.push([
      size,
      {
        distinct: check.distinctStates,
        generated: check.generatedStates,
        depth: check.depth,
        cpuSeconds: Math.round(Number(/CPU (.+)/.exec(stderr)?.[1]) * 10) / 10,
        ...((size === 'tiny' || before[size]?.properties !== undefined) && findingsOf(check)),
      },
    ]);
  }
  await writeResults(id, { sizes: Object.fromEntries(measured) });
  recordAsChecked(id);
}
