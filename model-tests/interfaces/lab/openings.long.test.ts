import type { Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { expect, it } from 'vitest';
import { slowIf } from '../../support/slow.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { findAnswer } from '../../../src/lab/answer.ts';
import { linkIn, settingsFor } from '../../../src/traces/files/link.ts';
import { openLink } from '../../../src/traces/files/trace-link.ts';
import { loadLab } from '../../../src/cli/lab/archive.ts';
import type { ListedSpec } from '../../../src/lab/session/served-specs.ts';
import { judgedOnCycle } from '../../../src/lab/session/violations.ts';
import { tipOf } from '../../../src/traces/simulation/run.ts';
import { everySpec } from '../../support/every-spec.ts';
import { openingOf } from '../../support/openings.ts';
import { hasChanged, isReworded, recordOf } from '../../support/results.ts';

for (const protocol of everySpec) {
  const { id } = protocol;
  const isSlow = id !== 'two-phase-commit' && !isReworded(id);
  it(`opens with the answer of a real check: ${id}`, slowIf(isSlow), () => expectOpening(protocol));
}

it('has a recorded answer for each spec, and a page for each story', async () => {
  const lab = await loadLab();
  const specs = JSON.parse(lab.get('specs.json')!) as readonly ListedSpec[];
  const unrecorded = specs.filter(({ opening }) => opening === undefined).map(({ name }) => name);
  expect(
    unrecorded.filter((name) => !hasChanged(name)),
    'Run npm run docs:update -- --answer specs/<protocol>/',
  ).toEqual([]);
  const stories = [...lab].filter(([path]) => path.startsWith('stories/'));
  expect(stories.filter(([, page]) => /\[FL\d+\]/.test(page))).toEqual([]);
});

async function expectOpening(protocol: Protocol): Promise<void> {
  const { id } = protocol;
  const opening = await openingOf(protocol);
  expect(opening, `Run npm run docs:update -- --answer specs/${id}/`).toEqual(recordOf(id).opening);
  const { word, run } = opening.headline;
  expect(word).toBe(run === undefined ? 'No' : 'Yes');
  if (run === undefined) return;
  const link = linkIn(run.link)!;
  const { session, problems } = openLink(protocol, link);
  const { path, violated } = tipOf(session);
  expect(problems).toEqual([]);
  expect(protocol.properties[run.property]?.harm).toBeDefined();
  if (link.cycleStart === undefined) expect(violated).toContain(run.property);
  else expect(judgedOnCycle(path, link.cycleStart, run.property)?.kind).toBe('violated');
}

it('does not say No if its limit ends the search before a further failure does harm', async () => {
  const question = { statesMax: 5000 };
  const answer = await findAnswer(redlock, settingsFor('redlock', undefined), question);
  expect(answer.details[0]).toMatch(/^All 2,784 states .*: no violation\.$/);
  expect(answer).toMatchObject({ word: 'Not known yet', hasMore: true });
});

it('names the harm of every known weakness, and of every mutation', () => {
  const unnamed = everySpec.flatMap((protocol) => {
    const { id, sizes, mutations, properties } = protocol;
    const weak = Object.keys(sizes)
      .flatMap((size) =>
        Object.entries(protocol.expectationsFor(modelOf(protocol, { size }).parameters)),
      )
      .flatMap(([name, expected]) => (expected === 'violated' ? name : []));
    return [...weak, ...Object.values(mutations).map(({ violates }) => violates)]
      .filter(
        (name) => properties[name]?.kind !== 'reachable' && properties[name]?.harm === undefined,
      )
      .map((name) => `${id} ${name}`);
  });
  expect(unnamed).toEqual([]);
});
