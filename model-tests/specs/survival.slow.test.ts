import { withSection } from '../../src/docgen/sections.ts';
import { expect, it } from 'vitest';
import { readPage } from '../support/page-files.ts';
import { survivalSection } from '../../.scripts/pages/survival-section.ts';
import { everySpec } from '../support/every-spec.ts';
import { faultRows } from '../support/survival.ts';
import { allFaultKinds } from '../../src/protocol/faults.ts';

it.each(everySpec)('survives what its sources say, as its page shows: $id', async (protocol) => {
  const page = readPage(`specs/${protocol.id}/README.md`);
  const section = await survivalSection(protocol);
  expect(page, 'run `npm run docs:update -- --faults`').toBe(
    withSection(page, 'survival', section),
  );
});

it('has a row for every kind of fault', () => {
  const kinds = Object.values(faultRows).flatMap(({ kind }) => kind ?? []);
  expect(new Set(kinds)).toEqual(new Set(allFaultKinds));
});
