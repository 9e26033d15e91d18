import { modelOf, walkSync } from '#faultline';
import { expect, it } from 'vitest';
import { slow, slowIf } from '../model-tests/support/slow.ts';
import {
  caughtBy,
  isCaughtIn,
  labelsOf,
  replayedLabels,
  withOnly,
} from '../model-tests/support/caught.ts';
import { everySpec } from '../model-tests/support/every-spec.ts';
import { randomRuns } from '../model-tests/support/random-runs.ts';
import { hasChanged, recordOf, resultIn } from '../model-tests/support/results.ts';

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

/** After a change of a spec, the searches in sizes of up to so many states aren't left to the slow tests. */
const quickStatesMax = 20_000;

// results.long.test.ts verifies the correct charts in the same sizes.
for (const protocol of everySpec) {
  const { id, mutations } = protocol;
  const { caughtIn = {} } = recordOf(id);
  const isChanged = hasChanged(id);

  it(`has a size, or else random runs, for every mutation: ${id}`, () => {
    expect(Object.keys(caughtIn)).toEqual(Object.keys(mutations));
    const uncaught = Object.keys(mutations).filter((name) => caughtIn[name] === null);
    expect(uncaught.sort()).toEqual(Object.keys(randomRuns[id] ?? {}).sort());
    for (const [name, size] of Object.entries(caughtIn)) {
      if (size === null) continue;
      const { violates } = mutations[name]!;
      const { properties, parameters } = modelOf(protocol, { size });
      expect(Object.keys(properties), name).toContain(violates);
      expect(protocol.expectationsFor(parameters)[violates], name).not.toBe('violated');
    }
  });

  for (const [name, size] of Object.entries(caughtIn)) {
    if (size === null) continue;
    const isQuick = isChanged && resultIn(id, size).distinct <= quickStatesMax;
    it(`is caught in its size: ${id}, ${name}, ${size}`, slowIf(!isQuick), () => {
      expect(isCaughtIn(protocol, name, size)).toBe(true);
    });
  }

  for (const [mutation, runs] of Object.entries(randomRuns[id] ?? {})) {
    it(`is caught by random runs that the correct chart passes: ${id}, ${mutation}`, slow, () => {
      const { violates, parameters } = mutations[mutation]!;
      const options = {
        ...runs,
        parameters: { ...parameters, ...runs.parameters },
        shorten: false,
      };
      const verdicts = [{ ...options, mutation }, options].map(
        (choices) => walkSync(withOnly([violates], protocol), choices).properties[0]?.verdict,
      );
      expect(verdicts).toEqual(['violated', 'no violation found']);
    });
  }
}
