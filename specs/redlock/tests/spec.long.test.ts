import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { redlock } from '../spec.ts';

describe('Redlock', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(redlock, 'small', {
      // Acquire; set and ok from three servers; release; two deletes; acquire; set and reply from
      // three.
      canHoldInTurn: 7 + 1 + 2 + 7,
      // Acquire; set and ok from three servers; a crash.
      canHoldWithoutOne: 7 + 1,
      // Acquire and set by each client; one is refused, and asks the next server; the last server
      // crashes.
      canSplit: 2 + 2 + 2 + 1,
      // Acquire and set by each client.
      canBeRefused: 2 + 2,
      // Acquire; set and ok from three servers; release, with the deletes in flight.
      canComeToNothing: 8,
    });
    expectLengths(redlock, 'extended', {
      // Acquire; set and ok from three servers; extend; compareAndExpire and extended from three.
      canHoldOn: 7 + 1 + 6,
      // Acquire; set and ok from three servers, and a crash; two ticks; extend; a tick in which a
      // key expires and the client gives up on the first server; compareAndExpire and its reply
      // from two.
      canFailToHoldOn: 7 + 1 + 2 + 1 + 3 + 4,
    });
  });
});
