import { it } from 'vitest';
import { zookeeperFollowers } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

it('reads old data after a sync with a deposed leader', () => {
  // One client reads and writes: look, read, data; count, write, propose. The other one syncs, and
  // reads the old data: catchUp, sync, flush, flushed, synced; look, read, data.
  expectLengths(zookeeperFollowers, 'deposed', { freshAfterSync: 6 + 5 + 3 });
});
