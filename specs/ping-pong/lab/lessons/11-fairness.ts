import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** The ping is lost, sent again, and lost again. */
const repeatedLoss = [
  'stimulus play at pinger',
  'drop ping(round=1) pinger → ponger1',
  'timeout pongTimeout at pinger',
];

const again = ['drop ping(round=1) pinger → ponger1', 'timeout pongTimeout at pinger'];
const thriceLost = [...repeatedLoss, ...again, ...again];

/** What weak and strong fairness assume. */
export const fairness = lesson<typeof roles>({
  id: 'fairness',
  number: 11,
  title: 'How fair is the network?',
  about:
    'The same property is violated under weak fairness but holds under strong fairness. Find out why.',
  outcome: 'say what weak and strong fairness assume about a network',
  panes: ['network', 'actions', 'failures'],
  size: 'patient',
  stages: [
    {
      kind: 'do',
      say: 'This pinger never gives up. It sends its ping until it gets a reply. Can you keep it waiting forever? Lose a message and return to an earlier state.',
      goal: ({ view, steps, isAgain }) =>
        isAgain &&
        view.process('pinger').matches('waiting') &&
        steps.some((label) => label.startsWith('drop ')),
      hints: [
        'After a loss, the pinger can send its ping again. What makes it do so?',
        'Start a round, lose the ping, and let the pinger time out. Now a ping is in flight, as before.',
      ],
      because:
        'The state is the same as before, so the same steps can follow again, forever. Steps that end in a cycle are called a lasso.',
      solution: repeatedLoss,
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Is it fair to lose every ping? Weak fairness says: an action that stays enabled is eventually taken. Does weak fairness rule out this lasso?',
      start: repeatedLoss,
      cycleStart: 1,
      choices: ['Yes', 'No'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, the ping has just been lost. No delivery is enabled: look at the possible actions.',
          steps: repeatedLoss.slice(0, 2),
        },
      },
      because:
        'After each loss, there is no ping to deliver. So the delivery is enabled again and again, but never stays enabled, and weak fairness allows this.',
      claims: [{ property: 'endsWeakly', verdict: 'violated' }],
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Strong fairness: an action that is enabled again and again is eventually taken. Does strong fairness rule out the same lasso?',
      start: repeatedLoss,
      cycleStart: 1,
      choices: ['Yes', 'No'],
      answer: 0,
      refutations: {
        1: {
          says: 'Here, the ping is in flight for the fourth time. Its delivery is enabled again and again, but never taken, and strong fairness forbids that.',
          steps: thriceLost,
        },
      },
      because:
        'The ping can be delivered once in each cycle. Under strong fairness, it eventually is, and the round ends.',
      claims: [{ property: 'endsStrongly', verdict: 'holds' }],
    },
    {
      kind: 'ask',
      panes: ['check'],
      say: '"Every round eventually ends" is declared twice: endsWeakly assumes weak fairness, endsStrongly strong fairness. What will "Check every state" report?',
      choices: ['Both hold', 'endsWeakly is violated, endsStrongly holds', 'Both are violated'],
      answer: 1,
      refutations: {
        0: {
          says: 'This state is the same as after step 1. In between, there was no ping to deliver. So a weakly fair network can repeat this forever, and the round never ends.',
          steps: repeatedLoss,
        },
        2: {
          says: "endsStrongly is not violated. A strongly fair network can't lose every message. Here, the fourth ping gets through, and the round ends.",
          steps: [
            ...thriceLost,
            'deliver ping(round=1) pinger → ponger1',
            'deliver pong(round=1) ponger1 → pinger',
          ],
        },
      },
      because:
        'The pinger is the same in both cases. Only the assumption about the network is different.',
      claims: [
        { property: 'endsWeakly', verdict: 'violated' },
        { property: 'endsStrongly', verdict: 'holds' },
      ],
    },
    {
      kind: 'do',
      aim: 'break',
      say: "Even strong fairness can't repair every protocol. In this version, the pinger keeps waiting after a timeout but doesn't send its ping again. Find a lasso without any message in flight.",
      mutate: 'asks-once',
      goal: ({ view, isAgain }) =>
        isAgain && view.messages.length === 0 && view.process('pinger').matches('waiting'),
      hints: ['Lose the only ping. Then let the pinger time out.'],
      because:
        'An action that is never enabled is never taken, however fair the network is. Fairness only helps a process that keeps trying.',
      claims: [{ property: 'endsStrongly', verdict: 'violated', mutation: 'asks-once', steps: 3 }],
      solution: repeatedLoss,
    },
    {
      kind: 'ask',
      say: 'Your protocol ends if deliveries are strongly fair. What can you guarantee its users?',
      mutate: null,
      choices: [
        'It ends within a minute',
        'It ends if messages that are sent again and again eventually arrive',
        'It ends in every network',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, three pings were lost, and the fourth is in flight. Strong fairness says that one of them eventually arrives, but not when.',
          steps: thriceLost,
        },
        2: {
          says: "Here, three pings were lost. A network can continue like this, for example if a cable is cut. Then it isn't fair, and your guarantee doesn't apply.",
          steps: thriceLost,
        },
      },
      because:
        'Fairness is an assumption about the network, and says nothing about time. Assume as little as you can.',
    },
  ],
});
