import fc from 'fast-check';
import { expect, it } from 'vitest';
import { differencesIn } from './compare.ts';
import { anySketch } from './sketch.ts';

/** In milliseconds, with a margin for a busy machine. */
const timeout = 240_000;

it('predicts from the guide what a check finds in random protocols', { timeout }, () => {
  fc.assert(
    fc.property(anySketch, (sketch) => {
      expect(differencesIn(sketch, 120) ?? []).toEqual([]);
    }),
    { seed: 31, numRuns: 40 },
  );
});
