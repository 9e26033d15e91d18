import { modelOf } from '#faultline';
import { expect, it } from 'vitest';
import { redlock } from '../../../specs/redlock/spec.ts';
import { findAnswer } from '../../../src/lab/answer.ts';
import { settingsFor } from '../../../src/traces/files/link.ts';
import { loadLab } from '../../../src/cli/lab/archive.ts';
import type { ListedSpec } from '../../../src/lab/session/served-specs.ts';
import { everySpec } from '../../support/every-spec.ts';

it('has a recorded answer for each spec, and a page for each story', async () => {
  const lab = await loadLab();
  const specs = JSON.parse(lab.get('specs.json')!) as readonly ListedSpec[];
  const unrecorded = specs.filter(({ opening }) => opening === undefined).map(({ name }) => name);
  expect(unrecorded, 'Run npm run docs:update -- --answer specs/<protocol>/').toEqual([]);
  const stories = [...lab].filter(([path]) => path.startsWith('stories/'));
  expect(stories.filter(([, page]) => /\[FL\d+\]/.test(page))).toEqual([]);
});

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
