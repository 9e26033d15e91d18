import { describe, it } from 'vitest';
import { declaredMutation, expectAbsent, expectFound, titleOf } from './compare.ts';
import { knownAbsences, knownLengths } from './rows.ts';

describe('A known violation or witness that takes longer to find', () => {
  it.each(
    knownLengths
      .filter((row) => row.isSlow === true && declaredMutation(row) === undefined)
      .map((row) => [titleOf(row), row] as const),
  )('is found: %s', async (_, row) => {
    await expectFound(row);
  });
});

describe('A known absence that takes longer to check', () => {
  it.each(
    knownAbsences
      .filter(({ isSlow }) => isSlow === true)
      .map((row) => [titleOf(row), row] as const),
  )('is not found: %s', (_, row) => {
    expectAbsent(row);
  });
});
