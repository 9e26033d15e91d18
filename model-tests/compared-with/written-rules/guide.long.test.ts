import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { differencesIn } from './compare.ts';
import { anySketch } from './sketch.ts';

// For a longer run with larger models:
// `MINUTES=10 FAST_CHECK_SEED=$RANDOM npm run test:long -- written-rules`.
const minutes = Number(process.env.MINUTES ?? 0);
const [statesMax, runs] =
  minutes > 0
    ? [400, { numRuns: 1_000_000, plugins: [fc.interruptAfterTimeLimit(minutes * 60_000)] }]
    : [120, { seed: 31, numRuns: 80 }];

it(
  'predicts from the guide what a check finds in random protocols',
  { timeout: (minutes + 20) * 60_000 },
  async () => {
    let compared = 0;
    await fc.assert(
      fc.property(anySketch, (sketch) => {
        const differences = differencesIn(sketch, statesMax);
        // The model has too many states.
        if (differences === undefined) return;
        expect(differences).toEqual([]);
        compared += 1;
      }),
      runs,
    );
    expect(compared).toBeGreaterThan(30);
  },
);
