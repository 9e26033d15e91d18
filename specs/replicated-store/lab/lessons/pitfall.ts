import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { clientWrites, twoLeaders } from '../steps.ts';

/** A deposed leader answers a read with old data. */
export const staleRead = lesson<typeof roles>({
  id: 'a-stale-read',
  title: 'Reading from a leader that has been replaced',
  about: 'The old leader answers a read, and misses a write that has already finished.',
  panes: ['network'],
  looks: {
    client2: {
      look: (view) => {
        const { call, number } = view.process('client2').context;
        return { harm: call === null && number > 0 ? 'read: there is no x' : undefined };
      },
    },
  },
  stages: [
    {
      kind: 'tell',
      mutate: 'reads-without-log',
      start: twoLeaders,
      say: "server2 has just been elected. server1, the old leader, hasn't noticed.",
      parts: [
        { say: 'client1 writes x, and the new leader confirms it.', steps: clientWrites },
        {
          say: 'client2 asks the old leader for x. It answers at once, from its own data.',
          steps: [
            'stimulus call(call={"key":"x"}) at client2',
            'deliver request* client2 → server1',
            'deliver reply* server1 → client2',
          ],
        },
      ],
      goal: violates('linearizable'),
      endsBadly: true,
      because: 'client2 misses a write that had already finished.',
    },
  ],
});
