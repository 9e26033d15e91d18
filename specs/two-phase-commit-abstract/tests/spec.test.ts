import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { twoPhaseCommitAbstract } from '../spec.ts';

describe('Two-phase commit, abstract', () => {
  it('has the published counts for three resource managers, as in TwoPhase.tla and Stateright', () => {
    const result = checkSync(twoPhaseCommitAbstract, { size: 'tiny', search: 'breadth-first' });
    expect(result).toMatchObject({ distinctStates: 288, generatedStates: 1_146, depth: 11 });
  });

  it('commits and aborts in the expected numbers of steps', () => {
    expectLengths(twoPhaseCommitAbstract, 'tiny', {
      // Each resource manager prepares, and its message is delivered; the decision; each one
      // commits.
      canCommit: 3 * 2 + 1 + 3,
      // Each resource manager aborts on its own.
      canAbort: 3,
    });
  });
});
