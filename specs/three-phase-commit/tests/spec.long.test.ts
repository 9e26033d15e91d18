import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { threePhaseCommit } from '../spec.ts';

// To collect all votes: begin; canCommit, choice and vote of each participant.
const votes = 1 + 2 * 3;

describe('Three-phase commit', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(threePhaseCommit, 'tiny', {
      // preCommit, ack and commit of each participant.
      canCommit: votes + 2 * 3,
      // Begin; canCommit and choice of one participant, which says no; no and abort are delivered.
      canAbort: 1 + 2 + 2,
      // The coordinator crashes while it handles the last vote; its preCommit reaches one
      // participant; both participants time out; stateRequest and answer, preCommit and ack,
      // commit.
      canCommitWithout: votes + 1 + 2 + 2 * 2 + 1,
      // The coordinator crashes after it has sent every canCommit; canCommit and choice of each
      // participant; both time out; stateRequest, the answer and abort.
      canAbortAfterYes: 1 + 2 * 2 + 2 + 3,
      // The coordinator crashes after it has sent every canCommit; canCommit and choice of each
      // participant.
      canBeUncertain: 1 + 2 * 2,
    });
  });
});
