import { lesson, violates } from '#faultline';

/** Make two clients hold the lock at the same time. */
export const pausedClient = lesson({
  id: 'redlock-pause',
  title: 'Redlock: the frozen client',
  about: 'Make two clients hold the lock at the same time.',
  panes: ['network', 'actions', 'failures'],
  parameters: { pauses: 1 },
  stages: [
    {
      kind: 'do',
      aim: 'break',
      say: 'Garbage collection or a closed laptop can freeze a client for minutes. Make two clients believe that they hold the lock.',
      goal: violates('mutualExclusion'),
      hints: [
        'Let client1 get a majority and freeze it. Then let time pass until its keys expire and let client2 acquire the lock.',
      ],
      because:
        "A frozen client doesn't notice that its lock has expired. No lock that expires can prevent this: the storage itself must refuse late writes.",
      solution: [
        'stimulus acquire at client1',
        'deliver set(token={"client":"client1","attempt":1}) client1 → node1',
        'deliver ok(token={"client":"client1","attempt":1}, fence=1) node1 → client1',
        'deliver set(token={"client":"client1","attempt":1}) client1 → node2',
        'deliver ok(token={"client":"client1","attempt":1}, fence=1) node2 → client1',
        'deliver set(token={"client":"client1","attempt":1}) client1 → node3',
        'deliver ok(token={"client":"client1","attempt":1}, fence=1) node3 → client1',
        'pause client1',
        'tick',
        'tick',
        'tick',
        'timeout ttl at node1',
        'timeout ttl at node2',
        'stimulus acquire at client2',
        'deliver set(token={"client":"client2","attempt":1}) client2 → node1',
        'deliver ok(token={"client":"client2","attempt":1}, fence=2) node1 → client2',
        'deliver set(token={"client":"client2","attempt":1}) client2 → node2',
        'deliver ok(token={"client":"client2","attempt":1}, fence=2) node2 → client2',
        'deliver set(token={"client":"client2","attempt":1}) client2 → node3',
        'deliver nil(token={"client":"client2","attempt":1}) node3 → client2',
      ],
    },
  ],
});
