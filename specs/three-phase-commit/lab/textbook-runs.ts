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
  const cutOff = `participant${participants}`;
  const near = Array.from({ length: participants - 1 }, (_, index) => `participant${index + 1}`);
  const sides = [['coordinator', ...near].join(' '), cutOff];
  const run: TextbookRun = {
    title: 'A partition makes three-phase commit both commit and abort.',
    violates: 'agreement',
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
          `partition ${(participants > 2 ? sides.toReversed() : sides).join(' | ')}`,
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
  };
  return [run, { ...run, mutation: 'partition' }];
}
