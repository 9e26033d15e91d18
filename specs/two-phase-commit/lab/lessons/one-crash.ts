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
  parameters: { patient: true, cooperative: true },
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
          keeps: ['yes * → coordinator'],
        },
        {
          say: 'Before it can decide, the coordinator crashes.',
          steps: ['crash coordinator'],
          keeps: ['yes * → coordinator'],
        },
        {
          say: "Bank A asks the others what was decided. The coordinator can't reply.",
          steps: ['timeout decisionTimeout at participant1'],
        },
        {
          say: "Bank B gets the question. But it has only voted yes, so it doesn't know either.",
          steps: ['deliver decisionRequest participant1 → participant2'],
        },
        {
          say: "Bank B asks, too. That doesn't help: only a bank that has the decision, or hasn't voted yes, could answer.",
          steps: [
            'timeout decisionTimeout at participant2',
            'deliver decisionRequest participant2 → participant1',
          ],
        },
      ],
      keeps: ['decisionRequest* → coordinator'],
      goal: ({ view }) =>
        !view.process('coordinator').alive &&
        view.all('participant').every((one) => one.matches('prepared')),
      endsBadly: true,
      because:
        'Anything they decide alone could be wrong. So both wait until the coordinator is back, and the money stays locked.',
    },
  ],
});
