import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { chartOf, chartSketch, seenByChecker, seenLive } from './live-charts.ts';

describe('The search', () => {
  it('finds the observations of running actors, in charts that distinguish equal data', async () => {
    await fc.assert(
      fc.property(chartSketch, (sketch) => {
        const chart = chartOf(sketch);
        const found = seenByChecker(chart, 4);
        const live = seenLive(chart, 4);
        expect([...found].sort()).toEqual([...live].sort());
      }),
      { numRuns: Number(process.env.RUNS ?? 50) },
    );
  });
});
