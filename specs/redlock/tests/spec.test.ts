import { expect, it } from 'vitest';
import { createActor } from 'xstate';
import { client } from '../chart.ts';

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
