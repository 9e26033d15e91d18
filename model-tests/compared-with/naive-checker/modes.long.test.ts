import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { featuredProtocol, featuredSketch } from './featured-protocols.ts';
import { contradictions, modes, plainCheck } from './modes.ts';
import { protocolFromSketch } from './protocol-from-sketch.ts';
import { protocolSketch } from './protocol-sketch.ts';

// For a longer run: `MODES_SEED=$RANDOM MODES_RUNS=500 npm run test:long -- naive-checker/modes`.
const seed = Number(process.env.MODES_SEED ?? 1);
const numRuns = Number(process.env.MODES_RUNS ?? 16);
const statesMax = 500;

async function searchedSample() {
  const drawn = [
    ...(await fc.sample(featuredSketch, { seed, numRuns })).map((sketch) => ({
      sketch,
      protocol: featuredProtocol(sketch),
    })),
    ...(await fc.sample(protocolSketch, { seed, numRuns: Math.ceil(numRuns / 2) })).map(
      (sketch) => ({ sketch, protocol: protocolFromSketch(sketch) }),
    ),
  ];
  return drawn.flatMap(({ sketch, protocol }) => {
    const plain = plainCheck(protocol, statesMax);
    return plain === undefined ? [] : { sketch: JSON.stringify(sketch), protocol, plain };
  });
}

describe('On random protocols', () => {
  let sample: Awaited<ReturnType<typeof searchedSample>>;
  beforeAll(async () => void (sample = await searchedSample()));

  it.each(Object.entries(modes))('%s never contradicts the plain search', async (_, mode) => {
    let compared = 0;
    for (const { sketch, protocol, plain } of sample) {
      const found = await contradictions(mode, protocol, plain).catch((error: unknown) => [
        String(error),
      ]);
      expect.soft(found ?? [], sketch).toEqual([]);
      if (found !== undefined) compared += 1;
    }
    expect(compared).toBeGreaterThan(numRuns / 4);
  });

  it('a mode that forgets the faults is noticed', async () => {
    const check: (typeof modes)[string]['check'] = (protocol) =>
      plainCheck({ ...protocol, faultsFor: () => ({ total: 0 }) }, statesMax)!;
    const found = await Promise.all(
      sample.map(({ protocol, plain }) => contradictions({ check }, protocol, plain)),
    );
    expect(found.flatMap((one) => one ?? [])).not.toEqual([]);
  });
});
