import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** An ephemeral node disappears with its client, and a watch reports it. */
export const silenceIsNoticed = lesson<typeof roles>({
  id: 'silence-is-noticed',
  title: 'Silence is noticed',
  about: 'A program disappears, and the others learn of it without asking.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: "client1 and client2 work together. If client1 crashes, it can't say goodbye. How does client2 learn of it?",
      parts: [
        {
          say: 'client1 creates a node in ZooKeeper. The node is ephemeral: it exists only as long as ZooKeeper hears from client1.',
          steps: [
            'stimulus make at client1',
            'deliver create* client1 → service',
            'deliver created* service → client1',
          ],
        },
        {
          say: 'client2 reads the list of nodes and sets a watch with the same request: tell me once when the list changes.',
          steps: [
            'stimulus look at client2',
            'deliver getChildren* client2 → service',
            'deliver children* service → client2',
          ],
        },
        {
          say: "ZooKeeper has not heard from client1 for too long. It can't know whether client1 has crashed or is only slow. It ends client1's session and deletes its node.",
          steps: ['timeout session 1 at service'],
        },
        {
          say: 'The watch tells client2 that the list has changed.',
          steps: ['deliver nodeChildrenChanged* service → client2'],
        },
      ],
      goal: ({ view }) =>
        view.process('service').context.nodes.length === 0 &&
        view.process('service').context.creates.nodes === 1 &&
        view.inFlight('nodeChildrenChanged').length === 0,
      because:
        'Locks, elections and lists of servers are made of these two parts: nodes that disappear with their owner, and watches.',
    },
  ],
});
