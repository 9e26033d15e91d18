import type { TextbookRun } from '#faultline';

/** Why the mutual exclusion of Lamport 1978 waits for a later message from every other process. */
export const textbookRuns: readonly TextbookRun[] = [
  {
    title: 'Without waiting for acknowledgments, two processes print at once.',
    violates: 'mutex',
    mutation: 'no-ack-wait',
    scenes: [
      {
        says: "process1 sends a request. It is first in its own queue, so it prints without waiting for process2's reply.",
        steps: ['stimulus want at process1'],
      },
      {
        says: 'That request is still in flight. So process2 is first in its own queue, and prints, too.',
        steps: ['stimulus want at process2'],
      },
    ],
  },
];
