import { checkSync, type CheckOptions } from '#faultline';
import { expect } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { labelsOf, replayedLabels, withOnly } from '../../support/caught.ts';
import type { KnownAbsence, KnownLength } from './row.ts';

/** A short title for a row. */
export function titleOf({ spec, mutation, choices }: KnownLength | KnownAbsence): string {
  return [spec, mutation, choices && JSON.stringify(choices)].filter(Boolean).join(' ');
}

/** Expects a trace of the length in the row, and replays it. */
export async function expectFound(row: KnownLength): Promise<void> {
  const { properties } = checkSync(specOf(row), choicesOf(row));
  const property = properties.find(({ name }) => name === row.property);
  const verdict = property?.kind === 'reachable' ? 'holds' : 'violated';
  const labels = labelsOf(property);
  expect([property?.verdict, labels?.length]).toEqual([verdict, row.steps]);
  expect(await replayedLabels(specOf(row), property)).toEqual(labels);
}

/** Expects that the properties of the row hold in the whole state space, or within its bounds. */
export function expectAbsent(row: KnownAbsence): void {
  const { properties, isExplored, constrainedStates } = checkSync(withOnly(row.hold, specOf(row)), {
    ...choicesOf(row),
    keepGoing: true,
  });
  expect([isExplored, constrainedStates > 0]).toEqual([true, row.isBounded === true]);
  const held = row.isBounded === true ? 'holds in bounds' : 'holds';
  const verdicts = properties.map(({ name, kind, verdict }) => [
    name,
    kind === 'reachable' ? 'no promise' : verdict,
  ]);
  expect(Object.fromEntries(verdicts)).toEqual(
    Object.fromEntries(row.hold.map((name) => [name, held])),
  );
}

/** The difference in steps that the reasons in a row add up to. */
export function explained({ why = {} }: KnownLength): number {
  return Object.values(why).reduce((sum, steps) => sum + steps, 0);
}

/** The mutation of the row. Undefined if the row changes its model or names another property. */
export function declaredMutation(row: KnownLength) {
  const declared = specOf(row).mutations[row.mutation ?? ''];
  return row.choices === undefined && declared?.violates === row.property ? declared : undefined;
}

function choicesOf({ mutation, choices }: KnownLength | KnownAbsence): CheckOptions {
  return { mutation, ...choices };
}

function specOf({ spec }: KnownLength | KnownAbsence) {
  const found = everySpec.find(({ id }) => id === spec);
  if (found === undefined) throw new Error(`There is no spec "${spec}".`);
  return found;
}
