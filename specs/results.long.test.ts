import { expect, it } from 'vitest';
import { everySpec } from '../model-tests/support/every-spec.ts';
import { hasChanged, resultIn, specFile } from '../model-tests/support/results.ts';
import { expectSize, mainSpecs } from '../model-tests/support/size.ts';
import { slowIf } from '../model-tests/support/slow.ts';
import { behaviorOf } from '../src/docgen/behavior.ts';
import { bundleSpec } from '../src/docgen/recorded.ts';

/** A size with at most so many steps takes about a second. */
const generatedMax = 100_000;

/** Each takes as long as all other sizes of several protocols together, so they are slow even after a change. */
const largest = [
  'raft five',
  'replicated-store large',
  'replicated-service-by-lease three',
  'leader-lease real',
  'redlock real',
];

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

it.each(everySpec)('hashes all names of a spec, and none of its prose: $id', (protocol) => {
  const { id, title, about, source, properties, parameters, mutations, sizes } = protocol;
  const hashed = behaviorOf(bundleSpec(specFile(id)));
  const isHashed = (text: string | undefined) => !!text && hashed.includes(JSON.stringify(text));
  const prose = [
    ...[title, about, source, ...Object.values(protocol.sizeDescriptions ?? {})],
    ...Object.values(properties).flatMap((one) => [one.says, one.harm, one.source]),
    ...[...Object.values(parameters), ...Object.values(mutations)].map(({ says }) => says),
    ...(protocol.promises ?? []).map(({ asLongAs }) => asLongAs),
  ];
  expect(prose.filter(isHashed)).toEqual([]);
  const names = Object.keys({ ...properties, ...parameters, ...mutations, ...sizes });
  expect(names.filter((name) => !isHashed(name.replace(/-hot$/, '')))).toEqual([]);
});
