import { describe, it } from 'vitest';
import { etcdKv } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('The keys and leases of etcd', () => {
  it('can expire before their keeper expects it if a clock is wrong', () => {
    // The grant and its answer; 2 ticks, in one of which the server's clock moves by two; the lease
    // expires.
    expectLengths(etcdKv, 'drifting', { knownAlive: 2 + 2 + 1 });
  });
});
