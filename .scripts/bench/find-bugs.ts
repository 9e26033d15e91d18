// Plants each bug of the example classes in turn, and tests with the default options. It takes a
// few minutes:
//   node --conditions=faultline-source .scripts/bench/find-bugs.ts [seed] [protocol]
import { ConformanceError, expectRunsConform } from 'faultline/testing';
import { planted } from '../../model-tests/user-code/conformance/planted.ts';

const [seed = '1', id] = process.argv.slice(2);
const outcomes: boolean[] = [];
console.info = () => undefined;
for (const { protocol, bugs, optionsFor } of planted) {
  if (protocol.id !== (id ?? protocol.id)) continue;
  const test = (bug?: string) =>
    expectRunsConform(protocol, {
      implementation: optionsFor(bug).implementation,
      seed: Number(seed),
    });
  // A false alarm ends the script.
  await test();
  for (const bug of bugs) {
    const length = await test(bug).then(
      () => undefined,
      (error: unknown) => {
        if (!(error instanceof ConformanceError)) throw error;
        return error.steps.length;
      },
    );
    outcomes.push(length !== undefined);
    console.log(
      `${protocol.id}, ${bug}: ${length === undefined ? 'not found' : `found, in ${length} steps`}`,
    );
  }
}
console.log(`${outcomes.filter(Boolean).length} of ${outcomes.length} found.`);
