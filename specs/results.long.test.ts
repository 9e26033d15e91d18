import { it } from 'vitest';
import { everySpec } from '../model-tests/support/every-spec.ts';
import { hasChanged, resultIn } from '../model-tests/support/results.ts';
import { expectSize, mainSpecs } from '../model-tests/support/size.ts';
import { slowIf } from '../model-tests/support/slow.ts';

/** A size with at most so many steps takes about a second. */
const generatedMax = 100_000;

/** Each takes as long as all other sizes of several protocols together, so they are slow even after a change. */
const largest = ['raft five', 'replicated-store large', 'replicated-service-by-lease three'];

for (const protocol of everySpec) {
  const { id, sizes } = protocol;
  const isChanged = hasChanged(id);
  for (const size of Object.keys(sizes).filter(
    (name) => name !== 'tiny' || !mainSpecs.includes(id),
  )) {
    const isSmall = size === 'tiny' || resultIn(id, size).generated <= generatedMax;
    const isSlow = largest.includes(`${id} ${size}`) || !(isSmall || isChanged);
    it(`has the results in results.json: ${id}, size ${size}`, slowIf(isSlow), () => {
      expectSize(protocol, size);
    });
  }
}
