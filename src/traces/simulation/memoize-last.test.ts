import { expect, it } from 'vitest';
import { memoizeLast } from './memoize-last.ts';

it('computes once per step, and again if the value before it differs', () => {
  const asked: number[] = [];
  const after = memoizeLast((step: { readonly by: number }, before: number) => {
    asked.push(step.by);
    return before + step.by;
  });
  const one = { by: 1 } as const;
  const two = { by: 2 } as const;
  const three = { by: 3 } as const;
  const sumOf = (steps: readonly { readonly by: number }[], start = 0) =>
    steps.reduce((sum, step) => after(step, sum), start);
  expect([sumOf([one, two]), sumOf([one, two, three])]).toEqual([3, 6]);
  expect(asked).toEqual([1, 2, 3]);
  expect(sumOf([one, two], 10)).toBe(13);
  expect(asked).toEqual([1, 2, 3, 1, 2]);
});
