import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { etcdLock } from '../spec.ts';

describe('An etcd lock', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(etcdLock, 'small', {
      // To hold the lock: a lock request, its transaction, the answer. To wait: the same, and the
      // older key is found.
      canQueue: 3 + 5,
      // In between, an unlock and its transaction. Then the client finds no older key, but its own.
      canHoldInTurn: 3 + 3 + 2 + 2 + 2,
      // A lock request and its transaction, and the lease expires. The other client does the same,
      // and goes on.
      canInherit: 2 + 1 + 1 + 3 + 2 + 2,
      // Instead, its own lease expires just as it looks for its own key.
      canFindItselfGone: 11,
      // The client holds the lock and begins to write, but its lease expires before the
      // transaction.
      canBeRefused: 3 + 1 + 1 + 1,
    });
  });
});
