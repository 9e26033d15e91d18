import { checkSync, type CheckResult } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { depthWithin } from '../../compared-with/naive-checker/comparison.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { everySpec } from '../../support/every-spec.ts';
import { checkWithThree, comparable } from './three-processes.ts';

describe('Three processes', () => {
  it.each([
    ['messages in any order', 'ping-pong', 'small'],
    ['FIFO channels and partitions', 'zookeeper-lock', 'small'],
    ['a set of messages', 'etcd-lock', 'small'],
    ['time', 'leader-lease', 'diligent'],
    ['monitors', 'replicated-store', 'tiny'],
    ['refinement and a constraint', 'raft', 'deposing'],
  ])('find the same as one in a spec with %s: %s', async (_, name, size) => {
    const protocol = everySpec.find(({ id }) => id === name)!;
    const options = { size, keepGoing: true };
    const alone = comparable(checkSync(protocol, options));
    const results = await checkWithThree(protocol, options, { killAfter: [100] });
    expect(results.map(comparable)).toEqual([alone, alone, alone]);
  });

  it('find the same as one in 40 random protocols, whichever of them are killed', async () => {
    const killAfter = fc.array(fc.integer({ min: 1, max: 60 }), { maxLength: 4 });
    await fc.assert(
      fc.property(protocolSketch, fc.nat(), killAfter, async (sketch, seed, kills) => {
        const protocol = protocolFromSketch(sketch);
        const options = { depthMax: depthWithin(protocol, 150), keepGoing: true };
        const single = checkSync(protocol, options);
        // Only a single process looks for deadlocks at the bounds.
        const isBounded =
          single.constrainedStates > 0 ||
          single.properties.some(({ verdict }) => verdict === 'holds in bounds');
        const shared = ({ properties, ...result }: CheckResult) =>
          comparable({
            ...result,
            properties: properties.filter(({ kind }) => !isBounded || kind !== 'deadlockFree'),
          });
        const alone = shared(single);
        const results = await checkWithThree(protocol, options, { seed, killAfter: kills });
        expect(results.map(shared)).toEqual([alone, alone, alone]);
      }),
      { seed: 7, numRuns: 40 },
    );
  });
});
