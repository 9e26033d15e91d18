import { lesson, violates, withTag } from '#faultline';
import type { roles } from '../../spec.ts';

/** client1 holds the lock, and the others wait: client2 for node 0, and client3 for node 1. */
const queued = [
  ...stepsOfQueue('client1'),
  ...stepsOfQueue('client2'),
  ...stepsOfWatch('client2'),
  ...stepsOfQueue('client3'),
  ...stepsOfWatch('client3'),
];
/** client2 disappears from the middle of the queue, and client3 is notified. */
const client2Gone = [
  'crash client2',
  'timeout session 2 at service',
  'deliver nodeDeleted(path={"directory":"lock","name":"client2-1","sequence":1}) service → client3',
];

/** The holder of a lock crashes, and only its successor is notified. */
export const onlyOneWakesUp = lesson<typeof roles>({
  id: 'only-one-wakes-up',
  title: 'Only one wakes up',
  about:
    'The holder of a lock crashes while two others wait for it. Then a waiting client crashes.',
  size: 'medium',
  panes: ['network'],
  start: queued.slice(0, -2),
  stages: [
    {
      kind: 'tell',
      say: 'Three clients queue for a lock in ZooKeeper. Each has created a node and got the next number. client1 has the lowest number, 0, so it holds the lock.',
      parts: [
        {
          say: 'The others each watch only the node before their own. client2 watches node 0, and client3 watches node 1.',
          steps: queued.slice(-2),
        },
        {
          say: "client1 crashes. ZooKeeper doesn't hear from it for a while and deletes its node.",
          steps: ['crash client1', 'timeout session 1 at service'],
        },
        {
          say: 'Only client2 is told. It lists the nodes, finds that its own is the first, and holds the lock.',
          steps: [
            'deliver nodeDeleted* service → client2',
            'deliver getChildren* client2 → service',
            'deliver children* service → client2',
          ],
        },
      ],
      goal: ({ view }) =>
        withTag(view, 'client', 'holding')
          .map(({ id }) => id)
          .join() === 'client2',
      because:
        'client3 can keep sleeping. If all clients watched node 0, all would wake up and ask again, and all but one in vain. With a thousand clients, this herd could overload ZooKeeper.',
      claims: [{ property: 'noHerd', verdict: 'holds' }],
    },
    {
      kind: 'ask',
      say: 'Back to the start: client1 holds the lock. This time, client2 crashes while it waits. So node 1 is deleted, and client3 is told. May client3 take the lock once the node before it is gone?',
      start: queued,
      choices: ['Yes: the node before its own is gone', 'No: it has to look at the queue again'],
      answer: 1,
      refutations: {
        0: {
          says: 'client3 lists the nodes again and finds node 0. So client1 still holds the lock.',
          steps: [
            ...queued,
            ...client2Gone,
            'deliver getChildren* client3 → service',
            'deliver children* service → client3',
          ],
        },
      },
      because:
        'The deleted node may have belonged to another client that was waiting. Only the list shows who is first.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions', 'failures'],
      say: 'Here, the clients are hasty: when the node before its own is deleted, a client takes the lock without looking at the queue. You can crash one client. Make two clients hold the lock at once.',
      mutate: 'no-recheck',
      start: queued,
      goal: violates('mutualExclusion'),
      hints: [
        'client3 waits for node 1, which belongs to client2. How can this node disappear while client1 holds the lock?',
        'Crash client2 and let its session time out. Then tell client3 that the node is deleted.',
      ],
      solution: client2Gone,
      endsBadly: true,
      because:
        "client1 and client3 both hold the lock, although client1 did nothing wrong. With two clients, this can't happen, so a test with two clients wouldn't find the bug.",
      claims: [
        { property: 'mutualExclusion', verdict: 'holds' },
        { property: 'mutualExclusion', verdict: 'holds', size: 'tiny', mutation: 'no-recheck' },
      ],
    },
  ],
});

/** A client creates its node, and lists all nodes. */
function stepsOfQueue(client: string): readonly string[] {
  return [
    `stimulus acquire at ${client}`,
    `deliver create* ${client} → service`,
    `deliver created* service → ${client}`,
    `deliver getChildren* ${client} → service`,
    `deliver children* service → ${client}`,
  ];
}

/** A client watches the node before its own. */
function stepsOfWatch(client: string): readonly string[] {
  return [`deliver exists* ${client} → service`, `deliver stat* service → ${client}`];
}
