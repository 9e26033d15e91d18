import { describe, expect, it } from 'vitest';
import { etcdKv } from '../spec.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('A mutation of the keys and leases of etcd', () => {
  it.each([
    { name: 'stale-read', parameters: { clients: 1 }, why: 'no client reads after a put' },
    { name: 'downtime-counts', parameters: { crashes: 0 }, why: 'the server does not crash' },
    {
      name: 'restart-without-timers',
      parameters: { crashes: 0 },
      why: 'the server does not crash',
    },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(etcdKv, name, parameters)?.verdict).toBe('holds');
  });
});

describe('The keys and leases of etcd', () => {
  it('have witnesses of the expected lengths', () => {
    expectLengths(etcdKv, 'tiny', {
      // To get a lease: the grant and its answer. Then a put and its transaction; a revoke and its
      // delivery.
      canGoTogether: 2 + 2 + 2,
      // The same and the answer, while the transaction is still in flight.
      canBeRefused: 2 + 1 + 3,
      // The grant; 2 ticks, while the keeper has no answer.
      canOutliveKeeper: 1 + 3,
    });
  });
});
