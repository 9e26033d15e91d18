// @module-tag slow
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { differencesIn } from './compare.ts';
import { anySketch } from './sketch.ts';

// To compare others for ten minutes:
// MINUTES=10 FAST_CHECK_SEED=$RANDOM npm run test:long -- model-tests/compared-with/written-rules
const minutes = Number(process.env.MINUTES ?? 0);
const runs =
  minutes > 0
    ? { numRuns: 1_000_000, interruptAfterTimeLimit: minutes * 60_000 }
    : { numRuns: 200 };

it(
  'predicts from the guide what a check finds in hundreds of random protocols',
  { timeout: (minutes + 10) * 60_000 },
  () => {
    fc.assert(
      fc.property(anySketch, (sketch) => {
        expect(differencesIn(sketch, 400) ?? []).toEqual([]);
      }),
      runs,
    );
  },
);
