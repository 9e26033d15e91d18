import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A client moves to a server that is behind, and is refused. */
export const notBackInTime = lesson<typeof roles>({
  id: 'not-back-in-time',
  title: 'Not back in time',
  about: 'A client moves to a server that has missed the last change.',
  size: 'tiny',
  panes: ['network'],
  start: [
    'stimulus look at client1',
    'deliver read client1 → server1',
    'deliver data* server1 → client1',
  ],
  stages: [
    {
      kind: 'tell',
      say: 'Each server answers reads from its own copy of the data, and a copy can be old. Could a client see a new value first, and then the old one again?',
      parts: [
        {
          say: 'client1 changes a value through server1. All changes go through the leader, which numbers them. This is change 1.',
          steps: [
            'stimulus count at client1',
            'deliver write* client1 → server1',
            'deliver propose* server1 → leader',
            'deliver commit* leader → server1',
            'deliver written* server1 → client1',
          ],
        },
        {
          say: 'Then client1 moves to server2, for example because server1 is overloaded. But change 1 is still on its way to server2.',
          steps: ['stimulus move at client1'],
        },
        {
          say: 'client1 says that it has seen change 1. So server2 knows that it is behind and refuses the client.',
          steps: ['deliver connect* client1 → server2', 'deliver refused server2 → client1'],
        },
        {
          say: 'client1 returns to server1, which has seen as much as client1 has.',
          steps: ['deliver connect* client1 → server1', 'deliver connected server1 → client1'],
        },
      ],
      keeps: ['commit* leader → server2'],
      goal: ({ view }) =>
        view.process('client1').matches('idle') &&
        view.process('client1').context.zxid === 1 &&
        view.process('client1').context.moves === 0,
      because:
        'A client of ZooKeeper may see old data, but it never goes back in time. ZooKeeper calls the number of a change its zxid.',
    },
  ],
});
