import type { TextbookRun } from '#faultline';

const ask = (client: string, node: string) => [
  `deliver set(* ${client} → ${node}`,
  `deliver ok(* ${node} → ${client}`,
];

const acquire = (client: string) => [
  `stimulus acquire at ${client}`,
  ...['node1', 'node2', 'node3'].flatMap((node) => ask(client, node)),
];

const write = (client: string) => [
  `stimulus work at ${client}`,
  `deliver write* ${client} → resource1`,
  `deliver ack* resource1 → ${client}`,
];

interface Parameters {
  readonly nodes: number;
  readonly writes: boolean;
  readonly fenced: boolean;
}

/**
 * The paused client of Kleppmann 2016. If clients write without fencing tokens, it goes on until a
 * change is lost.
 */
export function textbookRuns({ nodes, writes, fenced }: Parameters): readonly TextbookRun[] {
  if (nodes !== 3) return [];
  const damage = {
    says: 'client2 adds eggs. client1 wakes up, and overwrites that change.',
    steps: [...write('client2'), 'resume client1', ...write('client1')],
  };
  return [
    {
      title: 'If a client freezes, Redlock lets two clients hold the lock.',
      violates: 'mutualExclusion',
      scenes: [
        {
          says: 'client1 sets its key on the servers, and holds the lock.',
          steps: acquire('client1'),
        },
        {
          says: 'client1 freezes, as in a garbage collection. Its keys expire.',
          steps: [
            'pause client1',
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
        ...(writes && !fenced ? [damage] : []),
      ],
    },
  ];
}
