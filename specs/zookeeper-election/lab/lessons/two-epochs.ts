import { lesson, withTag } from '#faultline';
import type { roles } from '../../spec.ts';

/** A leader loses its connection, and the next one in the queue leads. */
export const twoEpochs = lesson<typeof roles>({
  id: 'two-epochs',
  title: 'Next in line',
  about: 'A leader is cut off, and its successor is already waiting.',
  size: 'small',
  panes: ['network'],
  start: [
    ...stepsOfQueue('candidate1'),
    ...stepsOfLeader('candidate1'),
    ...stepsOfQueue('candidate2'),
  ],
  stages: [
    {
      kind: 'tell',
      say: "Each candidate has a numbered node in ZooKeeper. candidate1 has the lowest number, so it leads. What if it is cut off and doesn't notice?",
      parts: [
        {
          say: 'candidate1 loses its connection.',
          steps: ['partition candidate1 | service'],
        },
        {
          say: 'ZooKeeper has not heard from it for too long and deletes its node.',
          steps: ['timeout session 1 at service'],
        },
        {
          say: "candidate2 lists the nodes, and now its own is the first. It raises the epoch in ZooKeeper from 1 to 2 and leads. But candidate1 doesn't know that. Now there are two leaders!",
          steps: stepsOfLeader('candidate2'),
        },
        {
          say: 'The connection is back. ZooKeeper tells candidate1 that its session has ended, so it stops leading.',
          steps: ['heal', 'deliver sessionExpired* service → candidate1'],
        },
      ],
      goal: ({ view }) =>
        withTag(view, 'candidate', 'leading')
          .map(({ id }) => id)
          .join() === 'candidate2',
      because:
        'For a moment, two candidates can lead. A program that gets orders from both compares their epochs and follows the higher one.',
    },
  ],
});

/** A candidate creates its node. */
function stepsOfQueue(candidate: string): readonly string[] {
  return [
    `stimulus volunteer at ${candidate}`,
    `deliver create* ${candidate} → service`,
    `deliver created* service → ${candidate}`,
  ];
}

/**
 * A candidate finds that its node is the first, reads the epoch of the last leader, and publishes
 * the next one.
 */
function stepsOfLeader(candidate: string): readonly string[] {
  return [
    `deliver getChildren* ${candidate} → service`,
    `deliver children* service → ${candidate}`,
    `deliver getData* ${candidate} → service`,
    `deliver data(* service → ${candidate}`,
    `deliver setData* ${candidate} → service`,
    `deliver dataSet* service → ${candidate}`,
  ];
}
