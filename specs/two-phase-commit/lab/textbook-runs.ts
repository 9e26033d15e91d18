import { processIds, type TextbookRun } from '#faultline';

/** Blocking, as in Bernstein, Hadzilacos & Goodman 1987, §7.4. */
export function textbookRuns({
  participants,
}: {
  readonly participants: number;
}): readonly TextbookRun[] {
  const ids = processIds('participant', participants);
  const timeouts = ids.map((id) => `timeout decisionTimeout at ${id}`);
  return [
    {
      title: 'Two-phase commit blocks if the coordinator crashes after yes votes.',
      violates: 'neverBlocks',
      scenes: [
        {
          says: 'The coordinator asks for votes.',
          steps: [
            'stimulus begin at coordinator',
            ...ids.map((id) => `deliver prepare coordinator → ${id}`),
          ],
        },
        {
          says: 'Everyone votes yes. The last vote is still on its way.',
          steps: [
            ...ids.map((id) => `stimulus chooseYes at ${id}`),
            ...ids.slice(0, -1).map((id) => `deliver yes ${id} → coordinator`),
          ],
        },
        {
          says: 'The coordinator crashes, and no decision arrives.',
          steps: ['crash coordinator', ...timeouts],
        },
        {
          says: 'No participant can know the decision, so all of them wait.',
          steps: timeouts,
          repeats: true,
        },
      ],
    },
  ];
}
