import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { etcdWatch } from '../spec.ts';
import { naiveSearch } from '../../../model-tests/compared-with/naive-checker/naive-search.ts';
import { countsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('An etcd watch', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(etcdWatch, 'tiny', {
      // To read: the range request and its answer. Disconnect; both watches arrive; a write and its
      // transaction.
      canResume: 2 + 1 + 2 + 2,
      // Read; two writes and their transactions, with an answer; the first is compacted; the watch
      // arrives.
      canBeCanceled: 2 + 2 * 2 + 1 + 1 + 1,
      // The same; the watch is canceled; the range request.
      canMissMiddle: 9 + 1 + 1,
      // A key is changed and read; the watch; the answer to the writer; a change to another key; a
      // progress notification.
      canBeTakenFurther: 2 + 2 + 1 + 1 + 2 + 1,
    });
    // Read and watch; three writes and their transactions, with two answers; a slow watcher, and a
    // compaction.
    expectLengths(etcdWatch, 'lagging', { canBeTooSlow: 2 + 1 + 3 * 2 + 2 + 3 });
  });

  it('has the counts of a naive search to depth 8', () => {
    const found = naiveSearch(etcdWatch, 8);
    const result = checkSync(etcdWatch, { depthMax: 8 });
    expect([found.distinct, found.generated, found.depth]).toEqual(countsOf(result));
  });
});

describe('A mutation of an etcd watch', () => {
  it.each([
    { name: 'resume-at-last', parameters: { disconnects: 0 }, why: 'no connection breaks' },
    { name: 'resume-at-now', parameters: { disconnects: 0 }, why: 'no connection breaks' },
    { name: 'skip-compacted', parameters: { compactions: 0 }, why: 'nothing is compacted' },
    { name: 'open-compacted', parameters: { compactions: 0 }, why: 'nothing is compacted' },
    { name: 'drop-compacted-delete', parameters: { writes: 2 }, why: 'no key is deleted' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(etcdWatch, name, parameters)?.verdict).toBe('holds');
  });
});
