import { expect, it } from 'vitest';
import { modelOf } from '#faultline';
import { everySpec } from '../support/every-spec.ts';
import { recordOf, specFile, resultsOf } from '../support/results.ts';
import { expectSize, smallSizes } from '../support/size.ts';
import { behaviorOf } from '../../src/docgen/behavior.ts';
import { bundleSpec, hashCode } from '../../src/docgen/recorded.ts';
import { recordedMutants } from '../support/mutants.ts';

it.each(smallSizes)('has the results in results.json: $protocol.id, size $size', expectSize);

// Only the slow tests check the large sizes, so a commit that changes a spec must record them
// again.
it.each(everySpec)('has recorded the results of its present behavior: $id', ({ id }) => {
  const fix = `run \`npm run docs:update -- --record specs/${id}/\``;
  expect(recordOf(id).codeHash, fix).toBe(hashCode(specFile(id)));
});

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

it('has results for every size', () => {
  for (const { id, sizes } of everySpec) {
    expect([id, ...Object.keys(resultsOf(id))]).toEqual([id, ...Object.keys(sizes)]);
  }
});

/**
 * The properties that no mutation violates and that catch no recorded mutant, although they hold in
 * every size.
 */
const unbroken: Readonly<Record<string, readonly string[]>> = {
  consensus: ['validity'],
  'database-transaction': ['stability', 'refinesAtomicCommit', 'termination'],
  'etcd-election': ['epochsGrow', 'observesInOrder', 'endsFree'],
  'etcd-kv': ['renewedByRestart'],
  'etcd-lock': ['exclusionByKey', 'endsFree'],
  'etcd-watch': ['neverGoesBack', 'catchesUp'],
  // Its own tests show that the mutation of `epochUnique` violates `epochsGrow`, too.
  'leader-lease': ['epochsGrow', 'endsFree'],
  'multi-paxos': ['logsChosen', 'refinesConsensus'],
  paxos: ['validity'],
  redlock: ['exclusionInTime'],
  'replicated-service-by-lease': ['refinesLeadership', 'stateMachineSafety'],
  'replicated-store': ['electionSafety'],
  // Its own tests show that mutations of `strongClockCondition` violate this property, too.
  'vector-clocks': ['distinctClocks'],
  'zookeeper-configuration': ['neverGoesBack'],
  'zookeeper-election': ['oneLeaderInSessions', 'epochsGrow'],
  'zookeeper-lock': ['grantedInOrder', 'endsFree'],
};

it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
  'has a mutation or a mutant for every other property that always holds: %s',
  (id, protocol) => {
    const outcomes = Object.values(recordedMutants(id)?.mutants ?? {});
    const broken = [
      ...Object.values(protocol.mutations).map(({ violates }) => violates),
      ...outcomes.map((outcome) => outcome.split(', ')[2]),
    ];
    const expectations = Object.keys(protocol.sizes).map((size) =>
      protocol.expectationsFor(modelOf(protocol, { size }).parameters),
    );
    const holding = Object.entries(protocol.properties).filter(
      ([name, { kind }]) =>
        kind !== 'reachable' && expectations.every((expected) => expected[name] !== 'violated'),
    );
    const names = holding.map(([name]) => name).filter((name) => !broken.includes(name));
    expect(names).toEqual(unbroken[id] ?? []);
  },
);
