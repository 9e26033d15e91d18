import { withSection } from 'faultline/docgen';
import { expect, it } from 'vitest';
import { readPage } from '../model-tests/interfaces/docs/page-files.ts';
import { survivalSection } from '../model-tests/interfaces/docs/survival-section.ts';
import { everySpec } from '../model-tests/support/every-spec.ts';
import { hasChanged } from '../model-tests/support/results.ts';
import { slowIf } from '../model-tests/support/slow.ts';
import { faultRows } from '../model-tests/support/survival.ts';
import { allFaultKinds } from '../src/protocol/faults.ts';

/** These take a few seconds each. */
const quickSpecs = ['two-phase-commit', 'three-phase-commit', 'ping-pong'];

for (const protocol of everySpec) {
  const { id } = protocol;
  const isSlow = !quickSpecs.includes(id) && !hasChanged(id);
  it(`survives what its sources say, as its page shows: ${id}`, slowIf(isSlow), async () => {
    const page = readPage(`specs/${id}/README.md`);
    const section = await survivalSection(protocol);
    expect(page, 'run `npm run docs:update -- --faults`').toBe(
      withSection(page, 'survival', section),
    );
  });
}

it('has a row for every kind of fault', () => {
  const kinds = Object.values(faultRows).flatMap(({ kind }) => kind ?? []);
  expect(new Set(kinds)).toEqual(new Set(allFaultKinds));
});
