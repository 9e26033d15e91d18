import { describe, expect, it } from 'vitest';
import { zookeeperElection } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of a ZooKeeper leader election', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(zookeeperElection)).toMatchObject({
      // One candidate leads; another creates a node; a third waits; a crash, the session ends,
      // nodeDeleted; load and claim.
      'no-recheck': 9 + 2 + 7 + 3 + 4,
      // One leads; another creates a node; a third asks for it after it is gone: a crash, the
      // session ends; load and claim.
      'exists-null-means-held': 9 + 2 + 7 + 2 + 4,
      // Create a node; two others ask for that node; the first candidate leads, and resigns:
      // created, getChildren, children, getData, data, setData, dataSet, resign, delete.
      'watch-lowest': 2 + 6 + 6 + 9,
      // One candidate leads without getData and data; its session ends; the other does the same.
      'acts-before-loading-state': 7 + 1 + 7,
    });
  });
});
