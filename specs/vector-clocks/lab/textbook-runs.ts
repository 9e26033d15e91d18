import type { TextbookRun } from '#faultline';

/** The converse of the clock condition fails for a single number. */
export const textbookRuns: readonly TextbookRun[] = [
  {
    title: "A smaller Lamport clock doesn't mean that an event happened before.",
    violates: 'strongClockCondition',
    mutation: 'lamport-clock',
    scenes: [
      {
        says: 'process1 has an event. It counts with one number instead of a vector.',
        steps: ['stimulus act at process1'],
      },
      { says: 'process1 has another event, and counts to 2.', steps: ['stimulus act at process1'] },
      {
        says: "process2's event has clock 1, which is less than 2. But no message links the events: they are concurrent.",
        steps: ['stimulus act at process2'],
      },
    ],
  },
];
