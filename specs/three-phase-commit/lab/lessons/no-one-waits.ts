import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../../../two-phase-commit/lab/banks.ts';

/** The crash that blocks two-phase commit does not block three-phase commit. */
export const noOneWaits = lesson<typeof roles>({
  id: 'no-one-waits',
  title: 'The same crash, but no one waits',
  about: 'The coordinator crashes at the worst moment, and the others finish without it.',
  size: 'tiny',
  panes: ['network'],
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'tell',
      say: 'Bank A is sending $100 to bank B, and a coordinator decides whether both commit. In two-phase commit, its crash can leave both waiting for hours.',
      parts: [
        {
          say: 'Here, too, both vote yes and wait for the decision.',
          steps: [
            'stimulus begin at coordinator',
            'deliver canCommit coordinator → participant1',
            'stimulus chooseYes at participant1',
            'deliver canCommit coordinator → participant2',
            'stimulus chooseYes at participant2',
          ],
        },
        {
          say: "The coordinator first sends preCommit. This message isn't a decision: it only says that all have voted yes.",
          steps: [
            'deliver yes participant1 → coordinator',
            'deliver yes participant2 → coordinator',
            'deliver preCommit coordinator → participant1',
            'deliver preCommit coordinator → participant2',
          ],
        },
        { say: 'The coordinator crashes.', steps: ['crash coordinator'] },
        {
          say: 'Bank A takes over and asks bank B what it knows.',
          steps: [
            'timeout leaderTimeout at participant1',
            'deliver stateRequest participant1 → participant2',
            'timeout leaderTimeout at participant2',
            'deliver stateReport* participant2 → participant1',
          ],
        },
        {
          say: 'Both banks have a preCommit, so they can commit. Bank A repeats the last two phases. Without any preCommit, they would abort.',
          steps: [
            'deliver preCommit participant1 → participant2',
            'deliver ack participant2 → participant1',
            'deliver commit participant1 → participant2',
          ],
        },
      ],
      goal: ({ view }) => view.all('participant').every((one) => one.matches('committed')),
      because:
        'preCommit is the extra phase, between the votes and the commit. Thanks to it, no crash blocks the others. But a process that is merely cut off looks crashed, too, and then three-phase commit can go wrong.',
    },
  ],
});
