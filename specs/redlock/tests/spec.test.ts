import { describe, expect, it } from 'vitest';
import { createActor } from 'xstate';
import { lengthsIn } from '../../../model-tests/support/results.ts';
import { client } from '../extensions/base.ts';
import { parallelClient } from '../extensions/options.ts';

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

describe('A client that asks in parallel', () => {
  const deaf = { guards: { isExpected: () => false } };

  it.each([
    ['of the core', parallelClient(client), 1],
    ['that is provided before the option', parallelClient(client.provide(deaf)), 0],
    ['that is provided after the option', parallelClient(client).provide(deaf), 0],
  ])('follows the isExpected %s', (_, chart, granted) => {
    const nodes = ['node1', 'node2', 'node3'];
    const input = { id: 'client1', nodes, attempts: 1, extensions: 0, fenced: false };
    const actor = createActor(chart, { input }).start();
    actor.send({ type: 'acquire' });
    const { token } = actor.getSnapshot().context;
    const grant = { type: 'ok', from: 'node2', token, fence: 0 } as const;
    // The duplicate must not count.
    actor.send(grant);
    actor.send(grant);
    expect(actor.stop().getSnapshot().context.granted).toBe(granted);
  });
});
