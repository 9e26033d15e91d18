import { lesson, reaches } from '#faultline';
import { participantsAsBanks } from '../banks.ts';

/** Leave every participant waiting for a decision. */
export const blockedParticipants = lesson({
  id: 'blocking',
  title: 'Two-phase commit: blocked participants',
  about: 'Leave every participant waiting for a decision.',
  panes: ['network', 'actions', 'failures'],
  size: 'tiny',
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'do',
      aim: 'break',
      say: 'Get two yes votes first. Leave both voters waiting for a decision that no live process knows.',
      goal: reaches('canBlock', (view) => {
        const voted = view.all('participant').every((one) => one.matches('prepared'));
        const isAnnounced = view.inFlight('commit').length + view.inFlight('abort').length > 0;
        return voted && !view.process('coordinator').alive && !isAnnounced;
      }),
      formerGoal: ({ view }) =>
        !view.process('coordinator').alive &&
        view.all('participant').every((one) => one.matches('prepared')),
      hints: ['The coordinator can crash once. When does that do the most harm?'],
      endsBadly: true,
      because:
        'A participant that has voted yes may neither commit nor abort on its own. This blocking window is the main criticism of two-phase commit.',
      solution: [
        'stimulus begin at coordinator',
        'deliver prepare coordinator → participant1',
        'stimulus chooseYes at participant1',
        'deliver prepare coordinator → participant2',
        'stimulus chooseYes at participant2',
        'crash coordinator',
      ],
    },
  ],
});
