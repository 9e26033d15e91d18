import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** ponger1 crashes and is suspected. */
const crashed = ['stimulus play at pinger', 'crash ponger1', 'timeout pongTimeout at pinger'];

/** ponger1 is up and has replied, but is suspected. */
const slow = [
  'stimulus play at pinger',
  'deliver ping(round=1) pinger → ponger1',
  'timeout pongTimeout at pinger',
];

/** Why a crash looks the same as a slow network. */
export const timeoutsGuess = lesson<typeof roles>({
  id: 'timeouts-guess',
  number: 5,
  title: 'Crashed or just slow?',
  about:
    'See a timeout that is right and one that is wrong, and compare what the waiting process can see.',
  outcome: 'say when a timeout proves a crash, and when it is only a guess',
  panes: ['network', 'actions', 'failures'],
  size: 'suspicious',
  stages: [
    {
      kind: 'do',
      say: 'No reply: has ponger1 crashed, or is it just slow? The pinger has to guess, so it suspects a crash when it times out. First, make the pinger guess right.',
      // A crash after the timeout doesn't make the guess right.
      goal: ({ view, steps }) =>
        view.process('pinger').matches('suspecting') &&
        !view.process('ponger1').alive &&
        steps.at(-1)?.startsWith('timeout') === true,
      formerGoal: ({ view }) =>
        view.process('pinger').matches('suspecting') && view.faults.crashes > 0,
      hints: ['Start a round, crash ponger1, and let the pinger time out.'],
      because: 'The pinger suspects ponger1, and ponger1 is really down.',
      solution: crashed,
    },
    {
      kind: 'do',
      aim: 'break',
      say: 'The pinger should suspect ponger1, although ponger1 is up and has even replied. Now make the pinger guess wrong.',
      afresh: true,
      goal: ({ view }) =>
        view.process('pinger').matches('suspecting') &&
        view.faults.crashes === 0 &&
        view.process('ponger1').context.last === 1,
      hints: [
        'The reply is in flight, but slow.',
        'Deliver the ping, leave the pong in flight, and let the pinger time out.',
      ],
      because: 'Nothing has failed. The ping and its reply just take longer than the timeout.',
      claims: [
        { property: 'canSuspectSlow', verdict: 'holds', steps: 3 },
        { property: 'suspectsOnlyCrashed', verdict: 'violated', steps: 2 },
      ],
      solution: slow,
    },
    {
      kind: 'ask',
      say: 'How can the pinger tell a slow ponger1 from a crashed one?',
      choices: ['By whether the ping was delivered', "It can't", 'By how long the timer ran'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, the ping was not delivered and ponger1 is down. But the pinger is in exactly the same state as when the ping was delivered.',
          steps: crashed,
        },
        2: {
          says: 'Here, ponger1 is down. The timer ran as long as before, when ponger1 was up.',
          steps: crashed,
        },
      },
      because:
        "In both cases, it sent a ping, got no reply, and its timer fired. A process can't react to something it can't see.",
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'How could you make the timeout always right?',
      choices: [
        'With a timeout of one hour instead of one second',
        'By sending three pings instead of one',
        'With a network that delivers every message within a known time',
      ],
      answer: 2,
      refutations: {
        0: {
          says: 'Here, the hour is over, and the reply is still on its way: a cable was unplugged. The guess is wrong again.',
          steps: slow,
        },
        1: {
          says: 'Here, the pinger has sent two pings, and both replies are slow. A third one can be just as slow.',
          size: 'tiny',
          steps: [
            ...slow,
            'deliver ping(round=1) pinger → ponger1',
            'timeout pongTimeout at pinger',
          ],
        },
      },
      because:
        'If every reply arrives within a second, silence for longer than a second means a crash. Without such a bound, every timeout is too short for some message.',
      claims: [{ property: 'suspectsOnlyCrashed', verdict: 'violated', size: 'tiny', steps: 3 }],
    },
    {
      kind: 'do',
      say: 'This network has such a bound, so the timer fires only if ponger1 has crashed. Try to fool the pinger. When you give up, let the round end.',
      size: 'accurate',
      goal: ({ view }) => view.process('pinger').hasTag('end'),
      hints: ["While ponger1 is up, the timer can't fire. Deliver the messages instead."],
      because:
        "You can't fool this pinger: it is right in all 9 states. Three-phase commit relies on such a network and fails without it.",
      claims: [
        { property: 'suspectsOnlyCrashed', verdict: 'holds', size: 'accurate', distinct: 9 },
      ],
      solution: [
        'stimulus play at pinger',
        'deliver ping(round=1) pinger → ponger1',
        'deliver pong(round=1) ponger1 → pinger',
      ],
    },
    {
      kind: 'ask',
      say: 'The internet has no such bound. What can a protocol use a timeout for?',
      size: 'suspicious',
      choices: [
        'To replace a process, because it is dead',
        'To try something that is safe even if the guess is wrong',
        'For nothing',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, ponger1 is up but suspected. If another process replaces it now, there are two of them.',
          steps: slow,
        },
        2: {
          says: 'Here, ponger1 is down. Only the timer can still fire. Without it, the pinger would wait forever.',
          steps: ['stimulus play at pinger', 'crash ponger1'],
        },
      },
      because:
        'A wrong guess may cost time but never correctness. In Raft, a timeout only starts an election, and the votes keep it safe.',
    },
  ],
});
