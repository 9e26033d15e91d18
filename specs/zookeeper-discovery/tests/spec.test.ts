import { describe, it } from 'vitest';
import { zookeeperDiscovery } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('ZooKeeper service discovery', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(zookeeperDiscovery, 'tiny', {
      // To register: ready, create. To find an instance: getChildren, children, getData, data.
      canKnowAll: 2 + 4,
      // The same, followed by a crash.
      canKnowDead: 2 + 4 + 1,
      // Register; getChildren, children; a crash, and the session ends; getData.
      canVanish: 2 + 2 + 2 + 1,
      // Register; partition, the session ends, heal, sessionExpired; open, opened; register again;
      // the instance is found.
      canComeBack: 2 + 4 + 2 + 2 + 4,
      // Register; the instance is found; crash, partition, noPong.
      canBeOld: 2 + 4 + 3,
    });
  });
});
