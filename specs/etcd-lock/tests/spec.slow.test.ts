import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { etcdLock } from '../spec.ts';
import { naiveSearch } from '../../../model-tests/compared-with/naive-checker/naive-search.ts';
import { countsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';

describe('An etcd lock', () => {
  it('has the counts of a naive search to depth 8', () => {
    const found = naiveSearch(etcdLock, 8);
    const result = checkSync(etcdLock, { depthMax: 8 });
    expect([found.distinct, found.generated, found.depth]).toEqual(countsOf(result));
  });

  it('satisfies its properties with retries and with compacted revisions', () => {
    // A holder writes and unlocks while another client sends its watch request, whose first
    // revision is compacted.
    const parameters = { expiries: 0, retries: 1, compactions: 1 };
    const { verdict, coverage } = checkSync(etcdLock, { parameters });
    expect(verdict).toBe('holds');
    const isNew = ({ name }: { readonly name: string }) =>
      name === 'watchCanceled' || name === 'releasing.after.retryTimeout';
    expect(coverage.items.filter(isNew).map(({ exercised }) => exercised)).toEqual([true, true]);
  });
});

describe('Mutual exclusion by an etcd lock', () => {
  /** The verdict on mutual exclusion, and the steps of a shortest counterexample. */
  function exclusionIn(parameters: Readonly<Record<string, unknown>>) {
    const { properties } = checkSync(etcdLock, { parameters });
    const property = properties.find(({ name }) => name === 'mutualExclusion');
    return [property?.verdict, property?.trace?.steps.length];
  }

  it('holds as long as no lease expires', () => {
    expect(exclusionIn({ expiries: 0 })).toEqual(['holds', undefined]);
    expect(exclusionIn({ clients: 3, expiries: 0, writes: false })).toEqual(['holds', undefined]);
  });

  it('is violated if a lease expires without the knowledge of its client', () => {
    // Each gets the lock in three steps, and the lease of the first expires.
    expect(exclusionIn({ expiries: 1 })).toEqual(['violated', 3 + 1 + 3]);
  });
});

describe('A mutation of an etcd lock', () => {
  it.each([
    { name: 'no-recheck', parameters: { clients: 2 }, why: 'no third client wants the lock' },
    { name: 'no-revision-guard', parameters: { expiries: 0 }, why: 'no lease expires' },
    { name: 'wait-first-only', parameters: { clients: 2 }, why: 'two clients are in the queue' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(etcdLock, name, parameters)?.verdict).toBe('holds');
  });

  it('is caught with two clients that lock twice: no-recheck', () => {
    const property = caughtBy(etcdLock, 'no-recheck', { clients: 2, rounds: 2 });
    expect(property?.trace?.steps).toHaveLength(15);
  });
});

describe('A mutation of an etcd lock', () => {
  it.each([
    { name: 'no-recheck', parameters: { expiries: 0 }, why: 'no lease expires' },
    { name: 'unlock-by-name', parameters: { retries: 0 }, why: 'no request is repeated' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(etcdLock, name, parameters)?.verdict).toBe('holds');
  });
});
