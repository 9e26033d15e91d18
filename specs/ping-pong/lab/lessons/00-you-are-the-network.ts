import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** Round 1 is over, and the ping of round 2 is lost. */
const secondLost = [
  'stimulus play at pinger',
  'deliver ping(round=1) pinger → ponger1',
  'deliver pong(round=1) ponger1 → pinger',
  'stimulus play at pinger',
  'drop ping(round=2) pinger → ponger1',
];

/** The learner delivers and loses messages. */
export const youAreTheNetwork = lesson<typeof roles>({
  id: 'you-are-the-network',
  number: 0,
  title: 'You are the network',
  about:
    'Deliver a ping and its reply, lose a message, and see what each process can know about it.',
  outcome: "explain why a process can't tell a lost message from a slow one",
  panes: ['network', 'actions', 'failures'],
  size: 'tiny',
  stages: [
    {
      kind: 'do',
      say: 'Is ponger1 up? The pinger sends a ping to find out, and expects a pong in reply. But you are the network. Start a round, then deliver the ping and the pong.',
      goal: ({ view }) => view.process('pinger').context.over >= 1,
      hints: [
        'First, let the pinger start a round.',
        'Let the pinger start a round. Then deliver the ping, and then the pong.',
      ],
      because:
        'The pinger has its reply. Now it knows that ponger1 was up when it replied. It may have crashed since then.',
      solution: [
        'stimulus play at pinger',
        'deliver ping(round=1) pinger → ponger1',
        'deliver pong(round=1) ponger1 → pinger',
      ],
    },
    {
      kind: 'do',
      say: 'Networks lose messages. Start the second round and lose the ping.',
      goal: ({ view }) =>
        view.faults.drops === 1 &&
        view.process('pinger').matches('waiting') &&
        view.process('ponger1').context.last < 2,
      formerGoal: ({ view }) => view.faults.drops === 1,
      hints: [
        'You can only lose a message that is in flight, so let the pinger start a round first.',
        'Click the ping, and drop it.',
      ],
      because:
        "The ping is gone, but the pinger hasn't noticed the loss. It is still waiting for a reply.",
      solution: ['stimulus play at pinger', 'drop ping(round=2) pinger → ponger1'],
    },
    {
      kind: 'ask',
      say: 'How does the pinger find out that its ping was lost?',
      choices: ['The network reports it', 'It never finds out', 'ponger1 reports it'],
      answer: 1,
      refutations: {
        0: {
          says: 'This is the first thing the pinger notices after the loss: its own timeout. The network has reported nothing.',
          steps: [...secondLost, 'timeout pongTimeout at pinger'],
        },
        2: {
          says: "ponger1 has only received the ping of round 1. It doesn't know that there was another one.",
          steps: secondLost,
        },
      },
      because:
        'To the pinger, a lost message looks the same as a slow one. All it has is a timer that fires if no reply arrives.',
    },
    {
      kind: 'do',
      say: 'Finish the second round despite the loss.',
      goal: ({ view }) => view.process('pinger').matches('finished'),
      hints: [
        'A lost message never arrives. The sender has to send it again.',
        'Let the pinger time out and deliver the messages that follow.',
      ],
      because: 'Sending again repairs a loss. But it has a price, as the next stage shows.',
      solution: [
        'timeout pongTimeout at pinger',
        'deliver ping(round=2) pinger → ponger1',
        'deliver pong(round=2) ponger1 → pinger',
      ],
    },
    {
      kind: 'do',
      aim: 'break',
      say: 'This version has a bug: the pinger ignores the round number of a pong. Finish round 2, although its ping never reaches ponger1.',
      mutate: 'any-pong-counts',
      goal: violates('answered'),
      hints: [
        'A pong of round 1 has to arrive in round 2. So you need two pongs of round 1.',
        'In round 1, let the timer fire immediately. Then two pings are in flight, and both get a reply.',
        'Finish round 1 with the first pong. Deliver the second one in round 2.',
      ],
      because:
        'The pinger mistook an old reply for a new one. If you can send a request twice, you can get two replies. That is why messages carry numbers.',
      claims: [
        { property: 'answered', verdict: 'violated', mutation: 'any-pong-counts', steps: 7 },
        { property: 'answered', verdict: 'holds' },
      ],
      solution: [
        'stimulus play at pinger',
        'timeout pongTimeout at pinger',
        'deliver ping(round=1) pinger → ponger1',
        'deliver ping(round=1) pinger → ponger1',
        'deliver pong(round=1) ponger1 → pinger',
        'stimulus play at pinger',
        'deliver pong(round=1) ponger1 → pinger',
      ],
    },
  ],
});
