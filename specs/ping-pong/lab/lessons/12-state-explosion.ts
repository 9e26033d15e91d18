import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

const firstHears = ['stimulus play at pinger', 'deliver ping(round=1) pinger → ponger1'];
const twoFailures = [
  'stimulus play at pinger',
  'drop ping(round=1) pinger → ponger1',
  'crash ponger2',
];

/** Why there are so many states, and how symmetry reduces them. */
export const stateExplosion = lesson<typeof roles>({
  id: 'too-many-states',
  number: 12,
  title: 'Too many states',
  about:
    'A few more failures can create a hundred times as many states. See which of them you can skip.',
  outcome: 'explain why failures multiply the states, and which states a model checker can skip',
  panes: ['network', 'actions'],
  size: 'together',
  stages: [
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Three pongers, one ping each, no failures: 91 states. Now take two pongers, two rounds of two attempts, two lost messages and one crash. How many states does that make?',
      choices: ['About 50', 'About 500', 'About 12,000'],
      answer: 2,
      refutations: {
        0: {
          says: 'There is one ponger less, but failures add far more states. Here, a ping is lost and a ponger has crashed.',
          size: 'small',
          steps: twoFailures,
        },
        1: {
          says: '500 is still too few. Here, a ping is lost and a ponger has crashed. Each failure could also hit the other ponger, in any attempt of any round.',
          size: 'small',
          steps: twoFailures,
        },
      },
      because:
        'There are 12,495. Each failure can happen at almost any moment, so possibilities are multiplied, not added. This is called state explosion.',
      claims: [
        { property: 'answered', verdict: 'holds', distinct: 91 },
        { property: 'answered', verdict: 'holds', size: 'small', distinct: 12_495 },
      ],
    },
    {
      kind: 'do',
      say: 'But not every state is worth a visit. Start the round and deliver the ping to any one ponger.',
      goal: ({ view }) =>
        view.inFlight('ping').length === 2 &&
        view.all('ponger').filter(({ context }) => context.last === 1).length === 1,
      hints: ['Start a round. Then deliver one ping.'],
      because:
        'With another ponger, you would have reached a different state. But it differs only in the names: one ponger has its ping, and two do not.',
      solution: firstHears,
    },
    {
      kind: 'ask',
      say: 'While the three pings arrive, there are 8 states, because each ping has arrived or has not. Merge the states that differ only in the names of the pongers. How many of the 8 states are left?',
      choices: ['8', '4', '3'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, ponger1 has received the ping. If you swap ponger1 and ponger2, you get the state in which ponger2 has received it. So the two count as one.',
          steps: firstHears,
        },
        2: {
          says: 'Here, no ponger has received the ping. This state counts, too, besides those in which one, two or three have received it.',
          steps: firstHears.slice(0, 1),
        },
      },
      because:
        'None, one, two or three pongers have received the ping. This is called symmetry. It reduces the 91 states to 30.',
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: "Suppose the pinger waits only for ponger1's pong and ignores the others. Compare this state with the one in which ponger2 has received the ping. Can you still merge the two states?",
      choices: ['Yes', 'No'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, ponger2 has received the ping instead. The pinger would ignore this pong, so the two states have different futures.',
          steps: ['stimulus play at pinger', 'deliver ping(round=1) pinger → ponger2'],
        },
      },
      because:
        "Now the names matter: ponger1's pong would end the round, and ponger2's wouldn't. Symmetry requires that the protocol treats all processes the same.",
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'This is the model with two pongers, lost messages and a crash. A property holds in all its 12,495 states. What do you know about the property?',
      size: 'small',
      choices: [
        'It holds for any number of pongers',
        'It holds for two pongers and these failures',
        'Nothing, because there could be more pongers',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here is a state with three pongers. The check of two pongers never visited it.',
          size: 'together',
          steps: firstHears,
        },
        2: {
          says: 'You do know something. The check has covered this run, and every other run with two pongers and these failures.',
          steps: twoFailures,
        },
      },
      because:
        'The check says nothing about three pongers. But most bugs show up with only a few processes: every bug in these lessons needed six or fewer.',
    },
  ],
});
