import type { Protocol } from '#faultline';
import { modelOf } from '#faultline/internal';
import { expect, it } from 'vitest';
import { derivedCondition } from '../../../src/docgen/conditions.ts';
import { promisesSection } from '../../../src/docgen/promises.ts';
import { inOrder, study } from '../../../src/docgen/study.ts';
import { everySpec } from '../../support/every-spec.ts';

const specNamed = (id: string) => everySpec.find((protocol) => protocol.id === id)!;

/** The lists of the section about the smallest size, by the sentence above each. */
async function listsOf(protocol: Protocol): Promise<ReadonlyMap<string, string>> {
  const selection = { sizes: ['tiny'] };
  const limits = { spec: protocol.id, statesMax: 20_000, mutationStatesMax: 1, selection };
  const text = promisesSection(
    protocol,
    inOrder(protocol, await study(protocol, limits), selection),
  );
  const lists = [...(text ?? '').matchAll(/^(.+):\n\n((?:- .+\n?)+)/gm)];
  return new Map(lists.map(([, title = '', list = '']) => [title, list]));
}

function titlesOf(lists: ReadonlyMap<string, string>, promise: string): readonly string[] {
  return [...lists].flatMap(([title, list]) => (list.includes(promise) ? title : []));
}

it("begins Raft's promises with its main one, its condition and what was checked", async () => {
  const [[title, list] = []] = await listsOf(specNamed('raft'));
  expect(title).toBe(
    'As long as servers keep their disks (verified for up to 3 servers, with lost or repeated messages, within the bounds of the model)',
  );
  expect(list).toMatch(
    /^- at most one leader is elected in a term<br \/>This page has not checked/,
  );
});

it('promises only what Redlock keeps, with its conditions', async () => {
  const lists = await listsOf(specNamed('redlock'));
  expect(titlesOf(lists, 'has validity time left')).toEqual([
    expect.stringMatching(/^As long as .* no server loses a key that is still valid \(verified/),
  ]);
  expect(titlesOf(lists, 'a greater fencing token')).toEqual(['It does not guarantee']);
  // No size breaks this one, but the spec expects three clients that write to do so.
  expect(titlesOf(lists, 'no write of another client')).toEqual(['It does not guarantee']);
});

it('does not promise that two-phase commit never blocks', async () => {
  const lists = await listsOf(specNamed('two-phase-commit'));
  expect(titlesOf(lists, 'even if others stay down')).toEqual(['It does not guarantee']);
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
