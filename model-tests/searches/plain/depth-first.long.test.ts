import { checkSync, type CheckOptions, type CheckResult, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { twoPhaseCommitAbstract } from '../../../specs/two-phase-commit-abstract/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';

function resultOf(result: CheckResult) {
  const { verdict, distinctStates, generatedStates, depth, endStates, properties } = result;
  return { verdict, distinctStates, generatedStates, depth, endStates, properties };
}

function expectSame(protocol: Protocol, options: CheckOptions = {}): void {
  const { properties, ...depthFirst } = resultOf(
    checkSync(protocol, { ...options, search: 'depth-first' }),
  );
  const { properties: others, ...counts } = resultOf(checkSync(protocol, options));
  expect(depthFirst).toEqual(counts);
  for (const [at, { trace, ...property }] of properties.entries()) {
    const { trace: expected, ...other } = others[at]!;
    expect(property).toEqual(other);
    expect(trace?.steps.length).toBe(expected?.steps.length);
    // Only a search with parents chooses the deadlock that needs the fewest faults.
    if (property.kind !== 'deadlockFree') expect(trace?.steps).toEqual(expected?.steps);
  }
}

describe('A check that stores no parents', () => {
  it.each([
    [twoPhaseCommit, { size: 'tiny' }],
    [twoPhaseCommit, { size: 'tiny', symmetry: true }],
    [twoPhaseCommit, { size: 'tiny', depthMax: 7 }],
    [twoPhaseCommit, { mutation: 'uncertain-peer-aborts' }],
  ])('has the same results, for $id and $1', (protocol, options) => {
    expectSame(protocol, options);
  });

  it('has the same results for random protocols', async () => {
    await fc.assert(
      fc.property(protocolSketch, (sketch) => {
        expectSame(protocolFromSketch(sketch), {
          keepGoing: true,
          search: 'breadth-first',
          statesMax: 300,
        });
      }),
      { numRuns: 10 },
    );
  });

  it('needs five sixths of the memory, for a protocol without liveness properties', () => {
    const [depthFirst, breadthFirst] = (['depth-first', 'breadth-first'] as const).map((search) =>
      checkSync(twoPhaseCommitAbstract, { size: 'small', search }),
    );
    expect(depthFirst!.bytes / breadthFirst!.bytes).toBeLessThan(0.85);
  });

  it('shows the path to an error in the spec', () => {
    const { properties } = twoPhaseCommit;
    const agreement = { ...properties.agreement, holds: () => 7 } as never;
    const protocol = { ...twoPhaseCommit, properties: { ...properties, agreement } };
    expect(() => checkSync(protocol, { search: 'depth-first' })).toThrow(
      expect.objectContaining({ code: 'FL302', trace: expect.objectContaining({ steps: [] }) }),
    );
  });
});
