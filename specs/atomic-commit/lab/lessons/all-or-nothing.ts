import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** The problem that commit protocols solve. */
export const allOrNothing = lesson<typeof roles>({
  id: 'all-or-nothing',
  title: 'All or nothing',
  about: 'One bank has paid out the money. The other one can no longer refuse.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'You send money from one bank to another. Either both banks change their accounts, or neither does. The picture shows the transaction, with a line for each bank.',
      parts: [
        {
          say: 'At first, the outcome is open. Then one bank commits: it keeps the change for good.',
          steps: ['stimulus decide(outcome=commit, participant=participant1) at transaction'],
        },
        {
          say: 'Now the other bank has no choice. It commits, too.',
          steps: ['stimulus decide(outcome=commit, participant=participant2) at transaction'],
        },
      ],
      goal: ({ view }) =>
        ['participant1', 'participant2'].every((id) =>
          view.process('transaction').matches({ [id]: 'decided' }),
        ),
      because:
        'This is atomic commit: one outcome for all, and it never changes. Two-phase commit achieves it with messages, although computers crash.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'This version has a bug: a commit can still turn into an abort. One bank has committed. Find the step that must never happen.',
      mutate: 'chooses-again',
      start: ['stimulus decide(outcome=commit, participant=participant1) at transaction'],
      goal: violates('stability'),
      hints: ['The outcome is commit. What happens if you choose it again?'],
      because:
        "The outcome is now abort, but the first bank has already paid out the money and can't take it back. So a decision has to be final.",
      claims: [
        { property: 'stability', verdict: 'violated', mutation: 'chooses-again', steps: 2 },
        { property: 'stability', verdict: 'holds' },
      ],
      solution: ['stimulus choose(outcome=abort) at transaction'],
    },
  ],
});
