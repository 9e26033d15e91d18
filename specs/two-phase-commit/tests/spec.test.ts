import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { twoPhaseCommit } from '../spec.ts';

describe('Two-phase commit', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(twoPhaseCommit, 'tiny', {
      // Begin; prepare, choice and vote of each participant; a commit to each.
      canCommit: 1 + 2 * 3 + 2,
      // Begin; a timeout, before any prepare is delivered; an abort to each participant.
      canAbort: 1 + 1 + 2,
      // Begin; the votes are late; an abort to each participant, and an ack from each.
      canForget: 1 + 1 + 2 * 2,
      // Begin; prepare and choice of each participant; the votes are late; an abort to each.
      canAbortAfterYes: 1 + 2 * 2 + 1 + 2,
      // Begin; prepare and choice of each participant; the coordinator crashes.
      canBlock: 1 + 2 * 2 + 1,
      // As canCommit; a crash and a restart.
      canRecover: 1 + 2 * 3 + 2 + 2,
      // As canBlock; a restart; an abort to each participant.
      canRecoverUndecided: 1 + 2 * 2 + 1 + 1 + 2,
    });
  });
});
