import { describe, expect, it } from 'vitest';
import { declaredMutation, expectAbsent, expectFound, explained, titleOf } from './compare.ts';
import { knownAbsences, knownLengths } from './rows.ts';

describe('A known violation or witness', () => {
  it.each(knownLengths.map((row) => [titleOf(row), row] as const))(
    'has the same length as in the other model, or the difference is explained: %s',
    (_, row) => {
      expect(row.steps - row.elsewhere).toBe(explained(row));
    },
  );

  it.each(
    knownLengths
      .filter((row) => row.isSlow !== true && declaredMutation(row) === undefined)
      .map((row) => [titleOf(row), row] as const),
  )('is found: %s', async (_, row) => {
    await expectFound(row);
  });

  it.each(
    knownLengths
      .filter((row) => declaredMutation(row) !== undefined)
      .map((row) => [titleOf(row), row] as const),
  )('has the length that the spec declares, and that its mutation is tested with: %s', (_, row) => {
    expect(declaredMutation(row)?.steps).toBe(row.steps);
  });
});

describe('A known absence', () => {
  it.each(
    knownAbsences
      .filter(({ isSlow }) => isSlow !== true)
      .map((row) => [titleOf(row), row] as const),
  )('is confirmed: %s', (_, row) => {
    expectAbsent(row);
  });
});
