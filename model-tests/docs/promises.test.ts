import { expect, it } from 'vitest';
import { promisesSection } from '../../src/docgen/promises.ts';
import { inOrder, study } from '../../src/docgen/study.ts';
import { everySpec } from '../support/every-spec.ts';

/** The lists of the section about the smallest size, by the sentence above each. */
async function listsOf(id: string): Promise<ReadonlyMap<string, string>> {
  const protocol = everySpec.find((one) => one.id === id)!;
  const selection = { sizes: ['tiny'] };
  const limits = { spec: id, statesMax: 20_000, mutationStatesMax: 1, selection };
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

it('promises only what Redlock keeps, and names the fault that breaks the rest', async () => {
  const lists = await listsOf('redlock');
  expect(titlesOf(lists, 'has validity time left')).toEqual([
    'These hold in every check for this page that could decide them',
  ]);
  expect(titlesOf(lists, 'at most one client believes')).toEqual([
    'If a client is paused, it does not promise these, although other checks found no violation',
  ]);
  expect(titlesOf(lists, 'a greater fencing token')).toEqual(['It does not promise']);
  // No size breaks this one, but the spec expects three clients that write to do so.
  expect(titlesOf(lists, 'no write of another client')).toEqual(['It does not promise']);
});

it('does not promise that two-phase commit never blocks', async () => {
  expect(titlesOf(await listsOf('two-phase-commit'), 'even if others stay down')).toEqual([
    'If a process crashes, it does not promise',
  ]);
});
