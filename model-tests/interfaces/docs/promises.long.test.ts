import type { Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { expect, it } from 'vitest';
import { derivedCondition } from '../../../src/docgen/conditions.ts';
import { promisesSection } from '../../../src/docgen/promises.ts';
import { readRecorded } from '../../../src/docgen/recorded.ts';
import { inOrder, study } from '../../../src/docgen/study.ts';
import { everySpec } from '../../support/every-spec.ts';
import { repositoryRoot } from '../../support/read-tree.ts';

const specNamed = (id: string) => everySpec.find((protocol) => protocol.id === id)!;

/** The section about the smallest size. */
async function sectionOf(protocol: Protocol): Promise<string> {
  const selection = { sizes: ['tiny'] };
  const limits = { spec: protocol.id, statesMax: 20_000, mutationStatesMax: 1, selection };
  return promisesSection(protocol, inOrder(protocol, await study(protocol, limits), selection))!;
}

function rowsIn(section: string): readonly string[] {
  return section.match(/^\| (?!guarantee|---).*/gm) ?? [];
}

/** The titles of the lists that have a property, and its rows in the table. */
function placesOf(section: string, property: string): readonly string[] {
  const lists = [...section.matchAll(/^(.+):\n\n((?:- .+\n?)+)/gm)];
  return [
    ...lists.flatMap(([, title = '', list = '']) => (list.includes(property) ? title : [])),
    ...rowsIn(section).filter((row) => row.includes(property)),
  ];
}

it("begins Raft's guarantees with its main one, its condition and what was checked", async () => {
  expect(rowsIn(await sectionOf(specNamed('raft')))[0]).toBe(
    '| At most one leader is elected in a term. | as long as servers keep their disks | 3 servers, with lost or repeated messages (size `tiny`, within bounds) |',
  );
});

it("names Raft's largest recorded model if the page's own checks are cut off", async () => {
  const raft = specNamed('raft');
  const selection = { sizes: ['tiny', 'amnesic', 'five'] };
  const found = await study(raft, { spec: 'raft', statesMax: 5, mutationStatesMax: 1, selection });
  const recorded = readRecorded(`${repositoryRoot}/specs/raft/results/results.json`);
  expect(rowsIn(promisesSection(raft, { ...inOrder(raft, found, selection), recorded })!)[0]).toBe(
    '| At most one leader is elected in a term. | as long as servers keep their disks | 5 servers, with lost or repeated messages (size `five`, within bounds, recorded) |',
  );
});

it('promises only what Redlock keeps, with its conditions', async () => {
  const section = await sectionOf(specNamed('redlock'));
  expect(placesOf(section, 'has validity time left')).toEqual([
    expect.stringMatching(/\| as long as .* no server loses a key that is still valid \|/),
  ]);
  expect(placesOf(section, 'a greater fencing token')).toEqual(['It does not guarantee']);
  // No size breaks this one, but the spec expects three clients that write to do so.
  expect(placesOf(section, 'no write of another client')).toEqual(['It does not guarantee']);
});

it('does not promise that two-phase commit never blocks', async () => {
  const section = await sectionOf(specNamed('two-phase-commit'));
  expect(placesOf(section, 'even if others stay down')).toEqual(['It does not guarantee']);
});

it.each([
  ['paxos', 'agreement', 'As long as no acceptor loses its durable data'],
  // No size has this fault.
  ['redlock', 'exclusionInTime', 'As long as no process loses its durable data'],
  [
    'redis-lock',
    'mutualExclusion',
    'As long as all clocks run at the same rate, no process crashes and no client is paused',
  ],
  ['saga', 'noDirtyRead', 'As long as a service locks out other sagas until a saga has ended'],
  // More services are enough to violate it.
  ['saga', 'isolation', undefined],
  ['paxos', 'validity', ''],
])('derives a condition from the expectations of %s: %s', (id, name, text) => {
  const protocol = specNamed(id);
  const models = Object.keys(protocol.sizes).map((size) => modelOf(protocol, { size }));
  expect(derivedCondition(name, models)?.text).toBe(text);
});
