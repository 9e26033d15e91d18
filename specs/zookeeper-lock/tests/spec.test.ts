import { describe, it } from 'vitest';
import { zookeeperLock } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('A ZooKeeper lock', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(zookeeperLock, 'tiny', {
      // To hold the lock: acquire, create, created, getChildren, children. To wait: the same, then
      // exists and stat.
      canQueue: 5 + 7,
      // The same, with release and delete in between.
      canHoldInTurn: 5 + 2 + 5,
      // Acquire and create; a crash, and the session ends; the other client holds the lock.
      canInherit: 2 + 2 + 5,
      // The same, but the other client has already listed both nodes, so it also sends exists.
      canMissPredecessor: 2 + 2 + 6,
      // One client holds the lock and begins to write; a crash, and the session ends; the other
      // client holds the lock, begins to write and writes; the first write.
      canComeLate: 6 + 2 + 7 + 1,
    });
  });
});
