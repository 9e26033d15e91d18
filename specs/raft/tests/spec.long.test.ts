import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { raft } from '../spec.ts';

describe('Raft', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(raft, 'small', {
      // An election: timeout, request, vote. A command; an entry and its answer; the commit to both
      // followers.
      canCommit: 3 + 1 + 2 + 2,
      // A crash and a restart; an election, a command, an entry and its answer.
      canRecover: 2 + 3 + 1 + 2,
      // Two elections. A voter in the second one need not know about the first.
      canDepose: 3 + 3,
      // Two elections, and a command from each leader.
      canConflict: 3 + 1 + 3 + 1,
    });
  });

  it('is unsafe if a server loses its stable storage', () => {
    expectLengths(raft, 'amnesic', {
      logMatching: 10,
      committedIsStored: 8,
      refinesConsensus: 13,
      electionSafety: 8,
      stateMachineSafety: 13,
    });
  });
});
