import { lesson, violates } from '#faultline';

/** All three are prepared, and the transaction manager has decided to. */
const committing = [
  ...[1, 2, 3].flatMap((id) => [
    `stimulus prepare at resourceManager${id}`,
    `deliver prepared resourceManager${id} → transactionManager`,
  ]),
  'stimulus decideCommit at transactionManager',
];

/** Why a transaction needs the consent of every participant. */
export const oneCanRefuse = lesson({
  id: 'one-can-refuse',
  title: 'One refusal is enough',
  about: 'Two of three are ready to commit, and the third one changes its mind.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'A transaction has changed data at three resource managers. Either all of them commit, so that the changes stay, or all of them abort.',
      parts: [
        {
          say: 'Two of them are prepared: they agree to commit if the transaction manager says so and can no longer abort on their own.',
          steps: [
            'stimulus prepare at resourceManager1',
            'deliver prepared resourceManager1 → transactionManager',
            'stimulus prepare at resourceManager2',
            'deliver prepared resourceManager2 → transactionManager',
          ],
        },
        {
          say: 'The third one has not agreed to anything. It aborts.',
          steps: ['stimulus chooseToAbort at resourceManager3'],
        },
        {
          say: 'The third one will never be prepared, so the transaction manager aborts, and the other two follow.',
          steps: [
            'stimulus decideAbort at transactionManager',
            'deliver abort transactionManager → resourceManager1',
            'deliver abort transactionManager → resourceManager2',
          ],
        },
      ],
      goal: ({ view }) => view.all('resourceManager').every((one) => one.matches('aborted')),
      because:
        'The first phase finds out whether all are prepared, and the second one spreads the decision. So no one commits while another aborts.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'Here, all three are prepared to commit. But this version has a bug: a resource manager may abort even when it is prepared. Make one of them commit and another abort.',
      mutate: 'abort-when-prepared',
      start: committing,
      goal: violates('consistent'),
      hints: [
        'Deliver the commit to one of them. What can another one do before it gets the commit?',
      ],
      because:
        'Some changes stay, and others are gone. So a prepared resource manager has to wait, even if the decision takes long.',
      claims: [
        { property: 'consistent', verdict: 'violated', mutation: 'abort-when-prepared' },
        { property: 'consistent', verdict: 'holds' },
      ],
      solution: [
        'deliver commit transactionManager → resourceManager1',
        'stimulus chooseToAbort at resourceManager2',
      ],
    },
  ],
});
