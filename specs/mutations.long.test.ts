import { expect, it } from 'vitest';
import { hasChanged } from '../model-tests/support/changed-specs.ts';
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

/** Deeper searches are slow tests, unless their spec has changed. */
const quickStepsMax = 6;

for (const protocol of everySpec) {
  const isChanged = hasChanged(protocol.id);
  for (const [name, { steps }] of Object.entries(protocol.mutations)) {
    if (protocol.id === 'raft' && examinedElsewhere.includes(name)) continue;
    const isDeep = (steps ?? Infinity) > quickStepsMax;
    // The search for `reads-without-log` takes longer than all others together.
    const options = slowIf(name === 'reads-without-log' || (isDeep && !isChanged));
    it(`is caught: ${protocol.id}, ${name}, in ${steps} steps`, options, async () => {
      const property = caughtBy(protocol, name);
      expect([property?.verdict, property?.trace?.steps.length]).toEqual(['violated', steps]);
      expect(await replayedLabels(protocol, property)).toEqual(labelsOf(property));
    });
  }
}
