import type { TextbookRun } from '#faultline';

/** The converse of the clock condition fails for a single number. */
export const textbookRuns: readonly TextbookRun[] = [
  {
    title: "A smaller Lamport clock doesn't mean that an event happened before.",
    violates: 'strongClockCondition',
    mutation: 'lamport-clock',
    scenes: [
      {
        says: 'Event a sends a message that event b receives. So a has the smaller clock.',
        steps: ['stimulus send(to=process2* at process1', 'deliver message* process1 → process2'],
      },
      { says: 'process2 has the internal event c.', steps: ['stimulus act at process2'] },
      {
        says: 'Event d has a smaller clock than c. But they are concurrent: neither vector is smaller.',
        steps: ['stimulus act at process1'],
      },
    ],
  },
];
