import { describe, expect, it } from 'vitest';
import { zookeeperConfiguration } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of a ZooKeeper configuration', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(zookeeperConfiguration)).toEqual({
      // Read; change, setData; exists, stat.
      'read-then-watch': 2 + 2 + 2,
      // Read; change; nodeDataChanged; read; change, setData.
      'no-rearm': 2 + 3 + 1 + 2 + 2,
      // Read; partition, noPong, heal; connect, connected; change, setData.
      'no-reregister-on-reconnect': 2 + 3 + 2 + 2,
      // The same, followed by exists and stat.
      'watch-from-now': 2 + 3 + 2 + 2 + 2,
      // Change, delete, setData; exists, noNode; read both nodes.
      'no-ready-check': 3 + 2 + 2 * 2,
      // The same with stat, because exists is delivered before delete.
      'ready-not-watched': 2 + 3 + 2 * 2,
      // Change, setData; exists, stat; read both nodes.
      'ready-not-deleted-first': 2 + 2 + 2 * 2,
      // Change, setData.
      'requests-overtake': 2,
    });
  });
});
