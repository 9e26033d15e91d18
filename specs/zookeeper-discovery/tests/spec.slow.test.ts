import { describe, expect, it } from 'vitest';
import { zookeeperDiscovery } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of ZooKeeper service discovery', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(zookeeperDiscovery)).toEqual({
      // Register; a crash, and the session ends.
      'persistent-node': 2 + 2,
      // Ready; partition, the session ends, heal, sessionExpired; the pending request, open,
      // opened; getChildren, children.
      'no-reregister': 1 + 4 + 3 + 2,
      // Register; the instance is found; partition, noPong.
      'loss-is-empty': 2 + 4 + 2,
      // Create.
      'register-before-ready': 1,
      // GetChildren, children; register.
      'no-watch': 2 + 2,
      // Register; getChildren, children; the other provider registers; nodeChildrenChanged;
      // getData, data.
      'no-relist': 2 + 2 + 2 + 1 + 2,
    });
  });
});
