import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { noTokens } from '../no-tokens.ts';

/** The lock as it is meant to work. */
export const oneAtATime = lesson<typeof roles>({
  id: 'one-at-a-time',
  title: 'One at a time',
  about: 'Two clients share a file, and a lock in Redis keeps their changes apart.',
  size: 'small',
  // client2 has to ask twice.
  parameters: { attempts: 2 },
  panes: ['network'],
  looks: noTokens,
  stages: [
    {
      kind: 'tell',
      say: 'Two clients share a shopping list in a file. If both read it and both write it back, one change is lost. So they take turns.',
      parts: [
        {
          say: 'client1 takes the lock with SET key value NX PX 30. NX sets the key only if it is free, and PX 30 lets it expire in 30 ms. The value says whose it is. To be safe, client1 counts on only 20 ms, its lease.',
          steps: [
            'stimulus acquire at client1',
            'deliver set* client1 → server',
            'deliver ok* server → client1',
          ],
        },
        {
          say: 'client2 asks, too, but the lock is taken. Because of NX, Redis says no.',
          steps: [
            'stimulus acquire at client2',
            'deliver set* client2 → server',
            'deliver nil* server → client2',
          ],
        },
        {
          say: 'client1 adds tea to the file and gives the lock back.',
          steps: [
            'stimulus work at client1',
            'deliver write* client1 → resource',
            'deliver ack* resource → client1',
            'stimulus release at client1',
            'deliver compareAndDelete* client1 → server',
          ],
        },
        {
          say: 'Now client2 gets the lock.',
          steps: [
            'stimulus acquire at client2',
            'deliver set* client2 → server',
            'deliver ok* server → client2',
          ],
        },
      ],
      goal: ({ view }) => view.process('client2').hasTag('holding'),
      because:
        'Only one client held the lock at a time. But nothing has gone wrong yet: no one was slow, and nothing crashed.',
    },
  ],
});
