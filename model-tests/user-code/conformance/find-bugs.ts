// Plants each bug in turn, and tests with the default options. It takes a few minutes:
//   node --conditions=faultline-source --import tsx model-tests/user-code/conformance/find-bugs.ts [protocol] [seed]
import { ConformanceError, expectRunsConform } from 'faultline/testing';
import { planted } from './planted.ts';

const [id, seed = '1'] = process.argv.slice(2);
for (const { protocol, bugs, optionsFor } of planted) {
  if (protocol.id !== (id ?? protocol.id)) continue;
  for (const bug of bugs) {
    const outcome = await expectRunsConform(protocol, {
      ...optionsFor(bug),
      seed: Number(seed),
    }).then(
      () => 'not found',
      (error: unknown) => {
        if (!(error instanceof ConformanceError)) throw error;
        return `found, in ${error.steps.length} steps`;
      },
    );
    console.log(`${protocol.id}, ${bug}: ${outcome}`);
  }
}
