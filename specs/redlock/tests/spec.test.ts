import { describe, expect, it } from 'vitest';
import { createActor } from 'xstate';
import { lengthsIn } from '../../../model-tests/support/results.ts';
import { client } from '../chart.ts';

describe('Redlock', () => {
  it('has witnesses of the expected lengths', () => {
    expect(lengthsIn('redlock', 'small')).toMatchObject({
      // Acquire; set and ok from three servers; release; two deletes; acquire; set and reply from three.
      canHoldInTurn: 7 + 1 + 2 + 7,
      // Acquire; set and ok from three servers; a crash.
      canHoldWithoutOne: 7 + 1,
      // Acquire and set by each client; one is refused, and asks the next server; the last server crashes.
      canSplit: 2 + 2 + 2 + 1,
      // Acquire and set by each client.
      canBeRefused: 2 + 2,
      // Acquire; set and ok from three servers; release, with the deletes in flight.
      canComeToNothing: 8,
    });
    expect(lengthsIn('redlock', 'extended')).toMatchObject({
      // Acquire; set and ok from three servers; extend; compareAndExpire and extended from three.
      canHoldOn: 7 + 1 + 6,
      // Acquire; set and ok from three servers, and a crash; two ticks; extend; a tick in which a key expires and the
      // client gives up on the first server; compareAndExpire and its reply from two.
      canFailToHoldOn: 7 + 1 + 2 + 1 + 3 + 4,
    });
  });
});

it('counts each server once, whichever replies first', () => {
  const nodes = ['node1', 'node2', 'node3'];
  const actor = createActor(client, { input: { id: 'client1', nodes, attempts: 1 } }).start();
  actor.send({ type: 'acquire' });
  const { token } = actor.getSnapshot().context;
  const grant = { type: 'ok', from: 'node2', token, fence: 0 } as const;
  actor.send(grant);
  actor.send(grant);
  expect(actor.stop().getSnapshot().context).toMatchObject({
    granted: 1,
    missing: ['node1', 'node3'],
  });
});
