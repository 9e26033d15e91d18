import { processIds, type TextbookRun } from '#faultline';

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
  const ids = processIds('participant', participants);
  const near = ids.slice(0, Math.floor(participants / 2));
  const far = ids.slice(near.length);
  const backup = `participant${near.length + 1}`;
  const followers = far.slice(1);
  const leaders = ['coordinator', ...near];
  const run: TextbookRun = {
    title: 'A partition makes three-phase commit both commit and abort.',
    violates: 'agreement',
    scenes: [
      {
        says: 'All votes are yes, so the coordinator is preCommitted.',
        steps: ['stimulus begin at coordinator', ...ids.flatMap(vote)],
      },
      {
        says: `The network splits before preCommit reaches ${far.join(' and ')}.`,
        steps: [
          ...near.flatMap((id) => [
            `deliver preCommit coordinator → ${id}`,
            `deliver ack ${id} → coordinator`,
          ]),
          `partition ${leaders.join(' ')} | ${far.join(' ')}`,
        ],
      },
      {
        says: "The coordinator's side assumes that the other has crashed, and commits.",
        steps: [
          ...far.map(() => 'timeout ackTimeout at coordinator'),
          ...near.map((id) => `deliver commit coordinator → ${id}`),
        ],
      },
      {
        says: `${backup} assumes a crash, too, and is now leading. No process on its side is preCommitted, so that side aborts.`,
        steps: [
          // A participant waits for each process on the other side in turn.
          ...far.flatMap((id) => leaders.map(() => `timeout leaderTimeout at ${id}`)),
          ...followers.flatMap((id) => [
            `deliver stateRequest ${backup} → ${id}`,
            `deliver stateReport* ${id} → ${backup}`,
          ]),
          ...followers.map((id) => `deliver abort ${backup} → ${id}`),
        ],
      },
    ],
  };
  return [run, { ...run, mutation: 'partition' }];
}
