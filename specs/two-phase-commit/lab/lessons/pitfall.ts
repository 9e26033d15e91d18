import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../banks.ts';

const votesYes = (bank: string) => [
  `deliver prepare coordinator → ${bank}`,
  `stimulus chooseYes at ${bank}`,
  `deliver yes ${bank} → coordinator`,
];

/** A coordinator forgets a decision that it has already announced. */
export const forgottenCommit = lesson<typeof roles>({
  id: 'sent-but-not-logged',
  title: 'Sending before logging',
  about: 'The coordinator announces a commit, crashes, and forgets it.',
  parameters: { participants: 2 },
  panes: ['network'],
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'tell',
      mutate: 'send-before-log',
      say: 'Bank A is sending $100 to bank B. The coordinator saves its decision only after it has sent it.',
      parts: [
        {
          say: 'Both banks vote yes, and the coordinator sends its decision: commit.',
          steps: [
            'stimulus begin at coordinator',
            ...votesYes('participant1'),
            ...votesYes('participant2'),
          ],
        },
        {
          say: 'It crashes before the decision is on disk. Bank A commits.',
          steps: ['crash coordinator', 'deliver commit coordinator → participant1'],
        },
        {
          say: 'The coordinator restarts and finds no decision, so it tells bank B to abort.',
          steps: ['restart coordinator', 'deliver abort coordinator → participant2'],
        },
      ],
      goal: violates('agreement'),
      endsBadly: true,
      because: 'Bank A has paid, but bank B gets nothing. The $100 is gone.',
    },
  ],
});
