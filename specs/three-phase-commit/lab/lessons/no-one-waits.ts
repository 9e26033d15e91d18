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
        { say: 'The coordinator crashes.', steps: ['crash coordinator'] },
        {
          say: 'Bank A takes over and asks bank B what it knows.',
          steps: [
            'timeout leaderTimeout at participant1',
            'deliver stateRequest participant1 → participant2',
          ],
        },
        {
          say: 'Bank B has voted yes and has heard nothing since.',
          steps: ['timeout leaderTimeout at participant2'],
        },
        {
          say: "The coordinator sends both banks a preCommit before it commits. Neither has one, so it hasn't committed. Both can abort.",
          steps: [
            'deliver stateReport* participant2 → participant1',
            'deliver abort participant1 → participant2',
          ],
        },
      ],
      goal: ({ view }) => view.all('participant').every((one) => one.matches('aborted')),
      because:
        'preCommit is the extra phase, between the votes and the commit. Thanks to it, no crash blocks the others. But a process that is merely cut off looks crashed, too, and then three-phase commit can go wrong.',
    },
  ],
});
