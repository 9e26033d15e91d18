import type { TextbookRun } from '#faultline';

const vote = (id: string) => [
  `deliver canCommit coordinator → ${id}`,
  `stimulus chooseYes at ${id}`,
  `deliver yes ${id} → coordinator`,
];

/** A partition makes timeouts inaccurate, so that the two sides decide differently. */
export function textbookRuns({
  participants,
}: {
  readonly participants: number;
}): readonly TextbookRun[] {
  if (participants > 2) return [];
  const cutOff = `participant${participants}`;
  const near = participants === 2 ? ['participant1'] : [];
  return [
    {
      title: 'A partition makes three-phase commit both commit and abort.',
      violates: 'agreement',
      mutation: 'partition',
      scenes: [
        {
          says: 'All votes are yes, so the coordinator sends preCommit.',
          steps: ['stimulus begin at coordinator', ...[...near, cutOff].flatMap(vote)],
        },
        {
          says: `The network splits before preCommit reaches ${cutOff}.`,
          steps: [
            ...near.flatMap((id) => [
              `deliver preCommit coordinator → ${id}`,
              `deliver ack ${id} → coordinator`,
            ]),
            `partition ${['coordinator', ...near].join(' ')} | ${cutOff}`,
          ],
        },
        {
          says: 'The coordinator assumes a crash, and commits.',
          steps: [
            'timeout ackTimeout at coordinator',
            ...near.map((id) => `deliver commit coordinator → ${id}`),
          ],
        },
        {
          says: `${cutOff} assumes a crash, too. Without preCommit, it aborts.`,
          // It waits for each process on the other side in turn.
          steps: ['coordinator', ...near].map(() => `timeout leaderTimeout at ${cutOff}`),
        },
      ],
    },
  ];
}
