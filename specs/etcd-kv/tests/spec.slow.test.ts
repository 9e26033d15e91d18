import { describe, expect, it } from 'vitest';
import { etcdKv } from '../spec.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A mutation of the keys and leases of etcd', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(etcdKv)).toEqual({
      // The grant; put, its transaction and its answer; get, its transaction and its answer.
      'stale-read': 1 + 3 + 3,
      // The same with two clients: the reader need not wait for the answer to the put.
      'torn-read': 1 + 2 + 3,
      // A put and its transaction, without a lease.
      'put-under-dead-lease': 2,
      // The grant and its answer; a put and its transaction; a revoke and its delivery.
      'expiry-in-two-revisions': 2 + 2 + 2,
      'lease-outlives-keys': 2 + 2 + 2,
      // The grant; 2 ticks, and the answer; another tick, and the lease expires.
      'deadline-from-reply': 1 + 2 + 1 + 2,
      'no-margin': 1 + 2 + 1 + 2,
      // The grant and its answer; a crash and a restart.
      'downtime-counts': 2 + 2,
      // The same, and the keeper stops.
      'restart-without-timers': 2 + 1 + 2,
    });
  });
});
