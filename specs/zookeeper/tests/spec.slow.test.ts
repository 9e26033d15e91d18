import { describe, expect, it } from 'vitest';
import { zookeeper } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of ZooKeeper', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(zookeeper)).toEqual({
      // Make and create by each client; one session ends; created, make and create by the other
      // client.
      'seq-reuse': 4 + 1 + 3,
      // Make, create, created; make, create; the session ends.
      'expiry-not-atomic': 3 + 2 + 1,
      // Look, getChildren, children; the other client creates a node: make, create; look,
      // getChildren, children.
      'watch-after-data': 3 + 2 + 3,
      // Look, getChildren; the other client creates a node: make, create.
      'watch-stays': 2 + 2,
      // A session ends; the leader changes.
      'epoch-ignored': 1 + 1,
    });
  });
});
