import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { checkSync, modelOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { faultline } from '../interfaces/cli/support/faultline.ts';
import { scratchProject } from '../interfaces/cli/support/scratch-project.ts';
import { withOnly } from '../support/caught.ts';
import { everySpec } from '../support/every-spec.ts';
import { textbookModels } from '../support/models.ts';
import { readPage } from '../support/page-files.ts';
import { importsOf } from '../support/spec-imports.ts';

/**
 * The mutations that a model shows by another property than the spec, or only with other
 * parameters.
 */
const shownOtherwise: Readonly<Record<string, { violates?: string; parameters?: object }>> = {
  'restart-aborts': { violates: 'agreement' },
  'unilateral-commit-after-yes': { violates: 'agreement' },
  'ack-any': { violates: 'agreement' },
  'clock-jump': { parameters: {} },
  'applied-at-once': { violates: 'stateMachineSafety' },
  'sent-is-stored': { violates: 'leaderCompleteness', parameters: {} },
};

/** These bugs only stop the progress, which a model can't ask if a message never has to arrive. */
const hidden = ['votes-not-asked-again', 'no-heartbeats'];

/**
 * The library takes minutes to prove that their counterexamples are the shortest, so the tests of
 * copies below plant them.
 */
const deep = ['figure-8', 'up-to-date-by-length'];

describe.each(Object.entries(textbookModels))('The model of %s', (id, model) => {
  const spec = everySpec.find((one) => one.id === id)!;
  const ofCore = Object.entries(spec.mutations).filter(
    ([name, { group }]) => group === undefined && ![...hidden, ...deep].includes(name),
  );

  it.each(ofCore)(
    'catches the mutation %s',
    (name, declared) => {
      const { violates, parameters } = { ...declared, ...shownOtherwise[name] };
      const protocol = {
        ...withOnly([violates], model),
        mutations: { [name]: { ...declared, violates, parameters: {} } },
      };
      const { properties } = checkSync(protocol, {
        mutation: name,
        parameters: { ...(id === 'raft' && { crashes: 0 }), ...parameters },
      });
      expect(properties).toMatchObject([{ name: violates, verdict: 'violated' }]);
    },
    120_000,
  );
});

/** Copies a model with the files that it imports into an empty folder. */
function copyOf(id: string) {
  const files = [`${id}/model.ts`, ...importsOf(`${id}/model.ts`)];
  return scratchProject(
    Object.fromEntries(files.map((file) => [basename(file), readPage(`specs/${file}`)])),
  );
}

it.each(Object.keys(textbookModels))(
  'A copy of the model of %s passes, and names what it leaves out',
  async (id) => {
    const small = id === 'raft' ? ['--terms', '1'] : [];
    const { code, stdout } = await copyOf(id).run('check', 'model.ts', ...small);
    expect([code, stdout]).toEqual([0, expect.stringContaining('Not tried: ')]);
  },
);

it.each([
  ['the check that a log is up-to-date', 'election.ts', ' && isUpToDate(event, log)', ''],
  [
    'comparing the last terms',
    'election.ts',
    'if (lastLogTerm !== lastTerm) return lastLogTerm > lastTerm;',
    '--terms 3 --crashes 0',
  ],
  [
    'the rule of figure 8',
    'replication.ts',
    'if (termAt(log, index) === currentTerm)',
    '--terms 4 --crashes 0',
  ],
])(
  "A copy of Raft's model fails without %s",
  async (_, file, rule, options) => {
    const { read, write, run } = copyOf('raft');
    write(file, read(file).replace(rule, ''));
    const { code, stdout } = await run('check', 'model.ts', ...options.split(' ').filter(Boolean));
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining('How leaderCompleteness is violated'),
    ]);
  },
  180_000,
);

it.each([
  ['raft --size tiny', 'rule 1 of both RPCs', true],
  ['raft --size tiny --stale', 'rule 1 of both RPCs', false],
  ['raft --size tiny', 'clients get no response', true],
  ['raft --size tiny --clients', 'clients get no response', false],
  ['two-phase-commit --participants 1', 'logs no start', true],
  ['two-phase-commit --participants 1 --presumes commit', 'logs no start', false],
  ['redlock --nodes 1 --delayed', 'whole time to live again', false],
  ['redlock --nodes 1 --pauses 1', 'in turn', true],
  ['redlock --nodes 1 --asks parallel', 'in turn', false],
])('The result of %s names the difference "%s": %s', async (words, rule, isNamed) => {
  const { stdout } = await faultline(['check', ...words.split(' '), '--json']);
  const { differs } = JSON.parse(stdout) as { differs: string[] };
  expect(differs.some((one) => one.includes(rule))).toBe(isNamed);
});

const ids = Object.keys(textbookModels);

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
