import type { Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { expect, it } from 'vitest';
import { derivedCondition } from '../../../src/docgen/conditions.ts';
import { documentation } from '../../../src/docgen/document-protocol.ts';
import { joined, proseOf } from '../../../src/docgen/markdown.ts';
import { promiseParts } from '../../../src/docgen/promises.ts';
import { readRecorded } from '../../../src/docgen/recorded.ts';
import { inOrder, study } from '../../../src/docgen/study.ts';
import { everySpec } from '../../support/every-spec.ts';
import { readPage } from '../../support/page-files.ts';
import { repositoryRoot } from '../../support/read-tree.ts';

const specNamed = (id: string) => everySpec.find((protocol) => protocol.id === id)!;

/** The models, the guarantees and the failures on a page. */
function promisesText(...input: Parameters<typeof promiseParts>): string {
  const { models, guarantees, failures } = promiseParts(...input);
  return joined(models, guarantees, failures);
}

/** That text for a single size. */
async function sectionOf(protocol: Protocol, size = 'tiny'): Promise<string> {
  const selection = { sizes: [size] };
  const limits = { spec: protocol.id, statesMax: 20_000, mutationStatesMax: 20_000, selection };
  return promisesText(protocol, inOrder(protocol, await study(protocol, limits), selection));
}

function rowsIn(section: string): readonly string[] {
  return section.match(/^\| (?!guarantee|---).*/gm) ?? [];
}

/** The titles of the lists that have a property, and its rows in the table. */
function placesOf(section: string, property: string): readonly string[] {
  const lists = [...section.matchAll(/^(?:<summary>)?(.+)(?::|<\/summary>)\n\n((?:- .+\n?)+)/gm)];
  return [
    ...lists.flatMap(([, title = '', list = '']) => (list.includes(property) ? title : [])),
    ...rowsIn(section).filter((row) => row.includes(property)),
  ];
}

it("names the model of Raft's guarantees, and its bounds once", async () => {
  const section = await sectionOf(specNamed('raft'));
  expect(section).toMatch(/^\*\*With 3 servers\*\* \(size `tiny`\):/);
  expect(section.match(/terms up to 1, 1 entry from clients/g)).toHaveLength(1);
  expect(rowsIn(section)[0]).toBe(
    '| At most one leader is elected in a term. | as long as servers keep their disks | [3 servers](#what-was-checked), in bounds | `electionSafety` |',
  );
});

it('tells what was not checked from what is not guaranteed', async () => {
  const raft = await sectionOf(specNamed('raft'));
  expect(placesOf(raft, 'are linearizable')).toEqual(['Not checked for this page']);
  expect(raft).toContain('(try size `answering`)');
  expect(raft).not.toContain('not guarantee');
  const redlock = await sectionOf(specNamed('redlock'));
  expect(placesOf(redlock, 'without competition')).toEqual(['Not checked for this page']);
});

it.each([
  ['raft', 'tiny', 'leaders of all later terms'],
  ['raft', 'fsyncing-first', 'ost one leader is elected'],
  ['redlock', 'alone', 'one client believes'],
  // This property has no mutation.
  ['redlock', 'alone', 'has validity time left'],
])('verifies nothing that %s can hardly violate in size %s: %s', async (id, size, property) => {
  expect(placesOf(await sectionOf(specNamed(id), size), property)).toEqual([
    expect.stringMatching(/^These properties are not verified here/),
  ]);
});

it.each([
  [['tiny', 'amnesic', 'five'], '**With 5 servers** (size `five`, recorded)'],
  [['tiny', 'five', 'full'], '**With 3 servers** (size `full`, recorded)'],
])("names Raft's strongest recorded model if the checks are cut off: %j", async (sizes, model) => {
  const raft = specNamed('raft');
  const selection = { sizes };
  const found = await study(raft, { spec: 'raft', statesMax: 5, mutationStatesMax: 1, selection });
  const recorded = readRecorded(`${repositoryRoot}/specs/raft/results/results.json`);
  const section = promisesText(raft, { ...inOrder(raft, found, selection), recorded });
  expect(section.split('\n')[0]).toBe(`${model}:`);
});

it("says in which sizes Raft's guarantees hold with a crash, and with five servers", async () => {
  const raft = specNamed('raft');
  const selection = { sizes: ['tiny', 'large', 'five', 'full'] };
  const found = await study(raft, { spec: 'raft', statesMax: 5, mutationStatesMax: 1, selection });
  const recorded = readRecorded(`${repositoryRoot}/specs/raft/results/results.json`);
  expect(promisesText(raft, { ...inOrder(raft, found, selection), recorded })).toMatch(
    /\(size `full`, recorded\)[^]*Up to 3 crashes[^]*no violation of these properties in size `five` \(`servers=5`/,
  );
});

it('promises only what Redlock keeps, with its conditions', async () => {
  const section = await sectionOf(specNamed('redlock'));
  expect(placesOf(section, 'has validity time left')).toEqual([
    expect.stringMatching(/\| as long as .* no server loses a key that is still valid \|/),
  ]);
  // No run in this size breaks these two.
  for (const property of ['a greater fencing token', 'no write of another client']) {
    expect(placesOf(section, property)).toEqual([
      expect.stringMatching(/^The spec expects these properties to be violated/),
    ]);
  }
});

it.each([
  ['redlock', /^- at most one client believes that it holds the lock\. If a client freezes/],
  ['three-phase-commit', /^- no two processes decide differently\. .*partition/],
  ['two-phase-commit', /^- .*even if others stay down\. .*block/],
  // Its figure shows a deliberate bug, which is no failure of Raft.
  ['raft', /^$/],
])('begins the failures of %s with the famous one', async (spec, first) => {
  const protocol = specNamed(spec);
  const selection = { sizes: ['tiny'], mutations: [] };
  const found = await study(protocol, { spec, statesMax: 20, mutationStatesMax: 1, selection });
  const prose = proseOf(readPage(`specs/${spec}/README.md`))!.replace(
    /<!-- figure: (?:automata|draw) .*/g,
    '',
  );
  const files = await documentation({
    protocol,
    study: inOrder(protocol, found, selection),
    prose,
  });
  expect(/It does not guarantee:\n\n(.*)/.exec(files.get(`${spec}.md`)!)?.[1] ?? '').toMatch(first);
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

it.each([
  ['two-phase-commit', 'check two-phase-commit --size tiny --only neverBlocks', 'blocked'],
  ['vector-clocks', 'check vector-clocks --mutation lamport-clock', 'Step 4'],
])("draws a README's figure of %s as its textbook run", async (spec, command, word) => {
  const protocol = specNamed(spec);
  const selection = { sizes: ['tiny'] };
  const found = await study(protocol, { spec, statesMax: 20, mutationStatesMax: 1, selection });
  const prose = `<!-- figure: ${command} -->`;
  const files = await documentation({
    protocol,
    study: inOrder(protocol, found, selection),
    prose,
  });
  expect(files.get(`${spec}/figure-1.svg`)).toMatch(new RegExp(`storyboard[^]*>${word}<`));
});
