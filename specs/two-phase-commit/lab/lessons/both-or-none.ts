import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../banks.ts';

/** The protocol as it is meant to work. */
export const bothOrNone = lesson<typeof roles>({
  id: 'both-or-none',
  title: 'Both or none',
  about: 'Two banks move money together, because both have agreed to.',
  size: 'tiny',
  parameters: { patient: true },
  panes: ['network'],
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'tell',
      say: 'Bank A is sending $100 to bank B. If only one of them changed its books, money would appear or vanish.',
      parts: [
        {
          say: 'First phase: the coordinator asks if both can commit.',
          steps: [
            'stimulus begin at coordinator',
            'deliver prepare coordinator → participant1',
            'deliver prepare coordinator → participant2',
          ],
        },
        {
          say: 'Both set the change aside and vote yes. A yes is binding.',
          steps: [
            'stimulus chooseYes at participant1',
            'deliver yes participant1 → coordinator',
            'stimulus chooseYes at participant2',
          ],
        },
        {
          say: 'Second phase: the coordinator tells both to commit. It has every vote, and all of them are yes.',
          steps: [
            'deliver yes participant2 → coordinator',
            'deliver commit coordinator → participant1',
            'deliver commit coordinator → participant2',
          ],
        },
      ],
      goal: ({ view }) => view.all('participant').every((one) => one.matches('committed')),
      because:
        'The books still add up to $100. If either bank had voted no, both would have aborted.',
    },
  ],
});
