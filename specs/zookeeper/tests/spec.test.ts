import { describe, it } from 'vitest';
import { zookeeper } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('ZooKeeper', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(zookeeper, 'tiny', {
      // Make and create; the session ends; the other client does the same.
      canSkipNumber: 2 + 1 + 2,
      // Make, create, created; make, create; the session ends.
      canEndAtOnce: 3 + 2 + 1,
      // Look and getChildren; make and create.
      canBeTold: 2 + 2,
    });
  });
});
