import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { etcdElection } from '../spec.ts';

// To lead takes five steps: campaign, its transaction, the answer, the query for older keys, the
// answer.
const toLead = 5;

describe('An etcd election', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(etcdElection, 'small', {
      // The lease of the first leader expires without its knowledge.
      oneLeader: toLead + 1 + toLead,
      // A candidate needs as many steps to wait as to lead.
      canQueue: toLead + toLead,
      // The first candidate creates its key, its lease expires, and it learns of that. Then the
      // second one leads.
      canInherit: 3 + 2 + toLead,
      // One leads, another waits, and the lease of the second expires before the first has
      // resigned.
      canLeadWithoutKey: toLead + toLead + 1 + 2,
      // It leads and begins to proclaim, but its lease expires before the transaction.
      canBeRefused: toLead + 1 + 1 + 1,
    });
  });
});
