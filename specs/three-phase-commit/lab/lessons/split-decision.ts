import { lesson, violates } from '#faultline';
import { participantsAsBanks } from '../../../two-phase-commit/lab/banks.ts';

/** Make the two sides of a partition decide differently. */
export const splitDecision = lesson({
  id: 'partition',
  title: 'Three-phase commit: a split decision',
  about: 'Make the two sides of a partition decide differently.',
  panes: ['network', 'actions', 'failures'],
  size: 'partitioned',
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'do',
      aim: 'break',
      say: "Three-phase commit never blocks, because it treats a process that doesn't answer as crashed. Split the network and make the two sides decide differently.",
      goal: violates('agreement'),
      hints: ['Partition the network when one voter has received preCommit and the other has not.'],
      endsBadly: true,
      because: 'From either side, a partition looks like a crash, so each side decides alone.',
      solution: [
        'stimulus begin at coordinator',
        'deliver canCommit coordinator → participant1',
        'stimulus chooseYes at participant1',
        'deliver yes participant1 → coordinator',
        'deliver canCommit coordinator → participant2',
        'stimulus chooseYes at participant2',
        'deliver yes participant2 → coordinator',
        'deliver preCommit coordinator → participant1',
        'deliver ack participant1 → coordinator',
        'partition coordinator participant1 | participant2',
        'timeout ackTimeout at coordinator',
        'timeout leaderTimeout at participant2',
        'timeout leaderTimeout at participant2',
      ],
    },
  ],
});
