import { describe, expect, it } from 'vitest';
import { zookeeperLock } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of a ZooKeeper lock', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(zookeeperLock)).toMatchObject({
      // One client holds the lock; another creates a node; a third waits; a crash, the session
      // ends, nodeDeleted.
      'no-recheck': 5 + 2 + 7 + 3,
      // Create a node; two others ask for that node; the first client holds the lock, and releases
      // it: created, getChildren, children, release, delete.
      'watch-lowest': 2 + 6 + 6 + 5,
      // One client holds the lock and begins to write; its session ends; the other does the same
      // and writes; the first write.
      'no-fence': 6 + 1 + 7 + 1,
      // One client holds the lock; another creates a node; a third asks for it after it is gone: a
      // crash, the session ends.
      'exists-null-means-held': 5 + 2 + 7 + 2,
      // Acquire, and noPong twice; create, connect and open, with their answers; one list to find
      // the node, and one to see that it is the first, with the end of the old session in between;
      // the other client holds the lock.
      'old-session-node': 3 + 6 + 5 + 5,
    });
  });
});
