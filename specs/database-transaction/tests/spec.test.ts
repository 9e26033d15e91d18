import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { databaseTransaction } from '../spec.ts';

describe('A distributed transaction', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(databaseTransaction, 'tiny', {
      // Begin; prepare, log entry and vote of each shard; the decision; a commit to each shard.
      canCommit: 1 + 2 * 3 + 1 + 2,
      // Begin; the votes are late; the decision; an abort to each shard.
      canAbort: 1 + 1 + 1 + 2,
      // Begin; prepare and log entry of each shard; the leader is lost.
      canWaitForLeader: 1 + 2 * 2 + 1,
      // As canCommit, but the first leader is lost while it requests votes, and the next one is
      // elected and starts again.
      canCommitAfterLoss: 10 + 2,
      // The leader is lost when it requests votes; then prepare and log entry of one shard, which
      // asks forever.
      neverBlocksWithoutMajority: 1 + 2 + 2,
    });
  });
});
