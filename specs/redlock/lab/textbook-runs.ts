import type { TextbookRun } from '#faultline';

const ask = (client: string, node: string) => [
  `deliver set(* ${client} → ${node}`,
  `deliver ok(* ${node} → ${client}`,
];

const acquire = (client: string) => [
  `stimulus acquire at ${client}`,
  ...['node1', 'node2', 'node3'].flatMap((node) => ask(client, node)),
];

/** The paused client of Kleppmann 2016. */
export function textbookRuns({ nodes }: { readonly nodes: number }): readonly TextbookRun[] {
  return nodes === 3 ? [pausedClient()] : [];
}

const pausedClient = (): TextbookRun => ({
  title: 'If a client freezes, Redlock lets two clients hold the lock.',
  violates: 'mutualExclusion',
  scenes: [
    { says: 'client1 sets its key on the servers, and holds the lock.', steps: acquire('client1') },
    { says: 'client1 freezes, as in a long garbage collection.', steps: ['pause client1'] },
    {
      says: "Its keys expire, but client1 doesn't notice.",
      steps: [
        'tick',
        'tick',
        'tick',
        'timeout ttl at node1',
        'timeout ttl at node2',
        'timeout ttl at node3',
      ],
    },
    {
      says: 'client2 gets the lock. Now both believe that they hold it.',
      steps: acquire('client2'),
    },
  ],
});
