import { expect, it } from 'vitest';
import { slowIf } from '../model-tests/support/slow.ts';
import { caughtBy, labelsOf, replayedLabels } from '../model-tests/support/caught.ts';
import { everySpec } from '../model-tests/support/every-spec.ts';

/** Searches of up to half a minute, whose counterexamples raft/spec.long.test.ts examines step by step. */
const examinedElsewhere = [
  'single-server-2015',
  'up-to-date-by-length',
  'round-reused',
  'figure-8',
];

for (const protocol of everySpec) {
  for (const [name, { steps }] of Object.entries(protocol.mutations)) {
    if (protocol.id === 'raft' && examinedElsewhere.includes(name)) continue;
    // This search takes longer than all others together.
    const options = slowIf(name === 'reads-without-log');
    it(`is caught: ${protocol.id}, ${name}, in ${steps} steps`, options, async () => {
      const property = caughtBy(protocol, name);
      expect([property?.verdict, property?.trace?.steps.length]).toEqual(['violated', steps]);
      expect(await replayedLabels(protocol, property)).toEqual(labelsOf(property));
    });
  }
}
