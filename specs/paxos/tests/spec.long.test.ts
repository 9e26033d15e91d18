import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { paxos } from '../spec.ts';

// A proposer begins; two acceptors receive its prepare, and it receives their promises.
const phase1 = 1 + 2 + 2;

describe('Paxos', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(paxos, 'small', {
      // Two acceptors accept, and the learner receives both votes.
      canLearn: phase1 + 2 + 2,
      // One acceptor accepts, and the second proposer learns of that.
      canAdopt: phase1 + 1 + phase1,
      // One acceptor accepts, and so does another that has promised to the second proposer.
      canSplit: phase1 + 1 + phase1 + 1,
      // The second proposer starts, and all acceptors receive its prepare before the first one's
      // proposal.
      canDuel: phase1 + 1 + 3,
      // A crash, a restart, and then as in canLearn.
      canRecover: 2 + phase1 + 2 + 2,
    });
  });

  it('violates agreement if an acceptor loses its durable data', () => {
    // As with data that is never written: two acceptors promise and accept twice, and one crashes
    // and restarts.
    const chosenTwice = 2 * (phase1 + 2) + 2;
    expectLengths(paxos, 'amnesic', {
      agreement: chosenTwice,
      refinesConsensus: chosenTwice,
      safeProposals: 2 * (phase1 + 2),
      // The learner learns both values.
      learnsOnce: chosenTwice + 2 * 2,
    });
  });
});
