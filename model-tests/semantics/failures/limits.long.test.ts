import { broadcast, checkSync, defineProtocol, processIds, role, type Sent } from '#faultline';
import { expect, it } from 'vitest';
import { setup } from 'xstate';

/**
 * A process that broadcasts a message to `count` others on a stimulus, and may crash while it does.
 */
function announcement(count: number) {
  const listener = setup({}).createMachine({});
  const speaker = setup({
    types: { emitted: {} as Sent<{ type: 'news' }> },
    actions: { announce: broadcast(processIds('listener', count), { type: 'news' }) },
  }).createMachine({ on: { speak: { actions: 'announce' } } });
  return defineProtocol({
    id: 'announcement',
    title: 'An announcement',
    roles: () => ({
      speaker: role(speaker, { stimuli: [{ type: 'speak' }] }),
      listener: role(listener, { count }),
    }),
    faults: { crash: { roles: ['speaker'], max: 1, cutsBroadcast: true } },
  });
}

it('rejects a crash that could cut off too long a broadcast', () => {
  expect(() => checkSync(announcement(17), { statesMax: 10 })).toThrow(
    '[FL109] A step sends 17 messages. With "cutsBroadcast", a crash can lose any subset of them',
  );
  expect(checkSync(announcement(3), { statesMax: 10 }).ending).toBe('complete');
});
