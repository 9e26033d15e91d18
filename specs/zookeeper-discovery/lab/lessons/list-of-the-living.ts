import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A list of servers that corrects itself, after a moment. */
export const listOfTheLiving = lesson<typeof roles>({
  id: 'list-of-the-living',
  title: 'A list that corrects itself',
  about: 'A server crashes. For a moment, its clients still believe in it.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Servers crash, and new ones start elsewhere. How does a client find one that is up? Here, the server is called provider1, and its client is the consumer.',
      parts: [
        {
          say: 'provider1 creates a node with its address in ZooKeeper. The node is ephemeral: it exists only as long as ZooKeeper hears from provider1.',
          steps: [
            'stimulus ready at provider1',
            'deliver create* provider1 → service',
            'deliver created* service → provider1',
          ],
        },
        {
          say: 'The consumer reads the list of nodes and sets a watch: tell me when the list changes. Then it reads the address.',
          steps: [
            'deliver getChildren* consumer → service',
            'deliver children* service → consumer',
            'deliver getData* consumer → service',
            'deliver data* service → consumer',
          ],
        },
        {
          say: 'provider1 crashes. At first, this goes unnoticed: the consumer still has the address.',
          steps: ['crash provider1'],
        },
        {
          say: 'ZooKeeper has not heard from provider1 for too long and deletes its node.',
          steps: ['timeout session 2 at service'],
        },
        {
          say: 'The watch tells the consumer. It reads the list again and finds it empty.',
          steps: [
            'deliver nodeChildrenChanged* service → consumer',
            'deliver getChildren* consumer → service',
            'deliver children* service → consumer',
          ],
        },
      ],
      goal: ({ view }) =>
        !view.process('provider1').alive &&
        view.process('consumer').matches({ connected: 'settled' }) &&
        view.process('consumer').context.addresses.length === 0,
      because:
        "Such a list is always a little out of date. So a consumer must be ready for a server that doesn't answer.",
    },
  ],
});
