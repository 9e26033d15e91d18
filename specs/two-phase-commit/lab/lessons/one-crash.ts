import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../banks.ts';

/** The crash that two-phase commit is known for. */
export const oneCrash = lesson<typeof roles>({
  id: 'one-crash-blocks-all',
  title: 'One crash blocks everyone',
  about: 'Two banks have voted yes. Then the coordinator crashes at the worst moment.',
  size: 'tiny',
  // Only processes that wait for the decision have a timer.
  parameters: { patient: true },
  panes: ['network'],
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'tell',
      say: 'Bank A is sending $100 to bank B. Either both commit, or both abort. A coordinator decides which.',
      parts: [
        {
          say: 'The coordinator asks: can you commit?',
          steps: ['stimulus begin at coordinator'],
        },
        {
          say: 'Both vote yes, and their votes are on the way. Now they are prepared: they have agreed to commit and can no longer back out.',
          steps: [
            'deliver prepare coordinator → participant1',
            'stimulus chooseYes at participant1',
            'deliver prepare coordinator → participant2',
            'stimulus chooseYes at participant2',
          ],
        },
        {
          say: 'Before it can decide, the coordinator crashes.',
          steps: ['crash coordinator'],
        },
        {
          say: 'Bank A asks what was decided but gets no reply.',
          steps: ['timeout decisionTimeout at participant1'],
        },
      ],
      keeps: ['decisionRequest* participant1 → *'],
      goal: ({ view }) =>
        !view.process('coordinator').alive &&
        view.all('participant').every((one) => one.matches('prepared')),
      endsBadly: true,
      because:
        'Anything they decide alone could be wrong. So both wait until the coordinator is back, and the money stays locked.',
    },
  ],
});
