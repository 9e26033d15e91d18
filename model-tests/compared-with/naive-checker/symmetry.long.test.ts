import { CheckRun, FaultlineError, modelOf, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { orbitCount } from '../../support/orbits.ts';
import { symmetricFromSketch, withServer } from './protocol-from-sketch.ts';
import { protocolSketch } from './protocol-sketch.ts';

const statesMax = 300;

function searched(protocol: Protocol, symmetry: boolean): CheckRun {
  const run = new CheckRun(modelOf(protocol), { keepGoing: true, statesMax, symmetry });
  while (run.advance(statesMax));
  return run;
}

function findingsOf(run: CheckRun) {
  const { properties, depth } = run.result();
  return [
    depth,
    ...properties.map(({ name, verdict, trace }) => [name, verdict, trace?.steps.length]),
  ];
}

describe('Symmetry', () => {
  it('is rejected, or finds the same in one state of each class, in random protocols', async () => {
    await compareAtRandom((protocol) => protocol);
  });

  it('does the same if a role is a ready-made server', async () => {
    await compareAtRandom((protocol) => withServer(protocol, 1));
  });
});

async function compareAtRandom(changed: (protocol: Protocol) => Protocol): Promise<void> {
  let accepted = 0;
  await fc.assert(
    fc.property(protocolSketch, (sketch) => {
      const protocol = changed(symmetricFromSketch(sketch));
      const plain = searched(protocol, false);
      if (!plain.result().isExplored) return;
      try {
        const merged = searched(protocol, true);
        expect(findingsOf(merged)).toEqual(findingsOf(plain));
        expect(merged.result().distinctStates).toBe(orbitCount(plain));
        accepted += 1;
      } catch (error) {
        if (!(error instanceof FaultlineError)) throw error;
        expect(error.code).toBe('FL404');
      }
    }),
    { seed: 20_261_222, numRuns: 60 },
  );
  expect(accepted).toBeGreaterThan(5);
}
