import { describe, it } from 'vitest';
import { leaderLease } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('A leader lease', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(leaderLease, 'tiny', {
      // Stand, acquire and granted, to lead; step down; 4 ticks, and the lease expires; the other
      // candidate leads.
      canLeadInTurn: 3 + 1 + 5 + 3,
      // Three steps to lead; renew, and its delivery.
      canRenew: 3 + 2,
      // Stand, acquire; 2 ticks, and the timeout.
      canBeLate: 2 + 3,
    });
  });
});
