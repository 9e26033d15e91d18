import { checkSync } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { harshTuning, withDiagrams } from '../../searches/symbolic/comparison.ts';
import { agreedAtRandom, smaller } from '../../searches/symbolic/random-protocols.ts';
import { depthWithin, findingsOf } from './comparison.ts';
import { naiveSearch } from './naive-search.ts';
import { protocolFromSketch, withServer } from './protocol-from-sketch.ts';
import { protocolSketch } from './protocol-sketch.ts';

/** `CONNECTION_SAMPLES=1000` compares more. */
const numRuns = Number(process.env.CONNECTION_SAMPLES ?? 30);
const sketches = await fc.sample(protocolSketch, { seed: 20_261_228, numRuns });

describe('In random protocols with a ready-made server', { timeout: 6000 * numRuns }, () => {
  it('the search agrees with the reference', () => {
    for (const [index, sketch] of sketches.entries()) {
      const protocol = withServer(protocolFromSketch(sketch), index);
      const depthMax = depthWithin(protocol, 200);
      const result = checkSync(protocol, { depthMax, keepGoing: true });
      expect(findingsOf(result), JSON.stringify(sketch)).toEqual(naiveSearch(protocol, depthMax));
    }
  });

  it('the symbolic search agrees with the plain one', async () => {
    let compared = 0;
    for (const [index, sketch] of sketches.entries()) {
      const protocol = withServer(protocolFromSketch(smaller(sketch, index)), index);
      const plain = checkSync(protocol, {
        search: 'breadth-first',
        statesMax: 600,
        keepGoing: true,
      });
      if (plain.ending !== 'complete') continue;
      const tuning = index % 4 === 0 ? {} : harshTuning(index);
      const symbolic = await withDiagrams(protocol, { keepGoing: true }, tuning);
      expect(agreedAtRandom(symbolic), JSON.stringify(sketch)).toEqual(agreedAtRandom(plain));
      if (symbolic.symbolic !== undefined) compared += 1;
    }
    expect(compared).toBeGreaterThan(numRuns / 4);
  });
});
