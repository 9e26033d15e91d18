import { readFileSync } from 'node:fs';
import { checkSync, modelOf } from '#faultline';
import { expect, it } from 'vitest';
import { withOnly } from '../support/caught.ts';
import { textbookModels } from '../support/models.ts';
import { resultIn } from '../support/results.ts';
import { importsOf } from '../support/spec-imports.ts';

const ids = Object.keys(textbookModels);

// These sizes of the specs have no extension that changes a step, so the model must have their recorded states.
it.each([
  ['two-phase-commit', 'tiny', { participants: 2, crashes: 1 }],
  ['three-phase-commit', 'tiny', { participants: 2, crashes: 2 }],
  ['lamport-clocks', 'tiny', { processes: 2, rounds: 2 }],
  ['vector-clocks', 'tiny', { processes: 2, rounds: 2, crashes: 1 }],
])('The model of %s holds, with the states of the size %s', (id, size, parameters) => {
  const { properties, distinctStates } = checkSync(textbookModels[id]!, {
    parameters,
    search: 'breadth-first',
  });
  expect(properties.filter(({ verdict, expected }) => verdict !== (expected ?? 'holds'))).toEqual(
    [],
  );
  expect(distinctStates).toBe(resultIn(id, size).distinct);
});

it("Redlock's model holds until a client is paused", () => {
  const verdictWith = (pauses: number) =>
    checkSync(withOnly(['mutualExclusion'], textbookModels.redlock!), {
      parameters: { nodes: 2, pauses },
    }).verdict;
  expect([verdictWith(0), verdictWith(1)]).toEqual(['holds', 'violated']);
});

it("Raft's model holds in its bounds, and refuses requests of old terms", () => {
  const { verdict, coverage } = checkSync(textbookModels.raft!, {
    parameters: { servers: 2, crashes: 0 },
  });
  expect(verdict).toBe('holds in bounds');
  const refusals = coverage.items.filter(({ name }) =>
    /on\.(requestVote\[2|appendEntries\[1)\]/.test(name),
  );
  expect(refusals.map(({ exercised }) => exercised)).toEqual([true, true]);
});

it.each(ids)('The model of %s has the charts of its files, unaltered', async (id) => {
  const files = importsOf(`${id}/model.ts`).filter((file) => /\/(chart|server)\.ts$/.test(file));
  const modules = await Promise.all(
    files.map((file) => import(/* @vite-ignore */ `../../specs/${file}`) as Promise<object>),
  );
  const written = modules.flatMap((module): unknown[] => Object.values(module));
  for (const { chart } of modelOf(textbookModels[id]!).processes) expect(written).toContain(chart);
});

it.each(ids)('The model of %s needs only files beside it, Faultline and XState', (id) => {
  const files = [`${id}/model.ts`, ...importsOf(`${id}/model.ts`)];
  expect(files.filter((file) => !new RegExp(`^${id}/(?!spec)[\\w-]+\\.ts$`).test(file))).toEqual(
    [],
  );
  const packages = files.flatMap((file) => {
    const source = readFileSync(new URL(`../../specs/${file}`, import.meta.url), 'utf8');
    return [...source.matchAll(/ from '([^.'][^']*)'/g)].map(([, name]) => name);
  });
  expect(new Set(packages)).toEqual(new Set(['faultline', 'xstate']));
});
