import { lesson, violates } from '#faultline';

/** Give the lock to a second client while the first one works. */
export const expiredKey = lesson({
  id: 'redlock-ttl',
  title: 'Redlock: the expired key',
  about: 'Give the lock to a second client while the first one works.',
  panes: ['network', 'actions', 'failures'],
  stages: [
    {
      kind: 'do',
      aim: 'break',
      mutate: 'ignore-validity',
      say: 'Here, a client that holds the lock never checks its clock. Let its key expire, and give the other client the lock.',
      goal: violates('mutualExclusion'),
      hints: ['Each tick brings the keys closer to expiry. A message may take a tick to arrive.'],
      because:
        'The lifetime of a key starts when the client asks for it. The client must stop using the lock before that time is over.',
      solution: [
        'stimulus acquire at client1',
        'deliver set(token={"client":"client1","attempt":1}) client1 → node1',
        'tick',
        'deliver ok(token={"client":"client1","attempt":1}, fence=1) node1 → client1',
        'deliver set(token={"client":"client1","attempt":1}) client1 → node2',
        'tick',
        'deliver ok(token={"client":"client1","attempt":1}, fence=1) node2 → client1',
        'stimulus acquire at client2',
        'tick',
        'timeout ttl at node1',
        'deliver set(token={"client":"client2","attempt":1}) client2 → node1',
        'timeout nodeTimeout at client1',
        'deliver ok(token={"client":"client2","attempt":1}, fence=2) node1 → client2',
        'deliver set(token={"client":"client2","attempt":1}) client2 → node2',
        'deliver nil(token={"client":"client2","attempt":1}) node2 → client2',
        'deliver set(token={"client":"client2","attempt":1}) client2 → node3',
        'deliver ok(token={"client":"client2","attempt":1}, fence=1) node3 → client2',
      ],
    },
  ],
});
