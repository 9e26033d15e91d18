import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { redisLock } from '../spec.ts';

describe('A Redis lock', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(redisLock, 'extended', {
      // Acquire, set, ok; release, delete; acquire, set, ok.
      canHoldInTurn: 3 + 2 + 3,
      // Acquire, set, ok; extend, compare and expire, extended.
      canHoldOn: 3 + 3,
      // Acquire and set by each client.
      canBeRefused: 2 + 2,
      // Acquire, set, ok; two ticks, and the client stops.
      canOutliveHolder: 3 + 3,
      // Acquire, set, ok, work; two ticks, and the client stops; a tick, and the key expires;
      // acquire, set, ok, work and write by the other client; then the first write.
      canComeLate: 4 + 3 + 2 + 5 + 1,
    });
  });
});
