import { describe, expect, it } from 'vitest';
import { zookeeperFollowers } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of the servers of ZooKeeper', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(zookeeperFollowers)).toEqual({
      'read-not-monotone': 14,
      'sync-not-flushed': 12,
      // Read and write, twice; the second write reaches the other server before the first.
      'commits-overtake': 3 + 5 + 3 + 3 + 1,
      // Read and write; move, and be refused; then the write reaches the new server as well.
      'gives-up-refused': 3 + 5 + 3 + 1,
      'version-ignored': 12,
      'multi-in-parts': 7,
      // Both clients read and write: look, read, data; count, write, written.
      'write-not-ordered': 2 * 6,
    });
  });
});
