import { describe, expect, it } from 'vitest';
import { etcdWatch } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of an etcd watch', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(etcdWatch)).toEqual({
      // Read what was written; disconnect; both watches arrive; the change is sent.
      'resume-at-last': 2 + 2 + 1 + 2 + 1,
      // Read; a write and its transaction; disconnect; both watches arrive.
      'resume-at-now': 2 + 2 + 1 + 2,
      // Read; two writes, the first of which is compacted; the watch, which is canceled; the next
      // one.
      'skip-compacted': 2 + 5 + 1 + 2 + 1,
      // Read; a write and its transaction; the watch.
      'list-then-watch-0': 2 + 2 + 1,
      // Read; the watch; a write and its transaction; both keys.
      'split-revision': 2 + 1 + 2 + 2,
      // Read; the watch; two writes and their transactions, with the answer to the first.
      'tells-all': 2 + 1 + 2 * 2 + 1,
      // The same with a third write, the first one that changes a key again.
      'forgets-previous': 2 + 1 + 3 * 2 + 2,
      'always-created': 2 + 1 + 3 * 2 + 2,
      // Read; the watch; the watcher is slow; a write and its transaction; the watcher catches up.
      'slow-misses': 2 + 1 + 1 + 2 + 1,
      // Two writes; read them; the watch; the watcher is slow and catches up; the first change.
      'back-in-time': 5 + 2 + 1 + 1 + 1 + 1,
      // Read; two writes, the first of which is compacted; the watch.
      'open-compacted': 2 + 5 + 1 + 1,
      // Read; three writes and their transactions, with two answers; the compaction; the watch.
      'drop-compacted-delete': 2 + 3 * 2 + 2 + 1 + 1,
      // Read; a write and its transaction; the watch; a progress notification and the change.
      'progress-unsynced': 2 + 2 + 1 + 2,
    });
  });
});
