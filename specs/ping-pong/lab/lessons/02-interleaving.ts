import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** Counts the orders of independent steps. */
export const interleaving = lesson<typeof roles>({
  id: 'interleaving',
  number: 2,
  title: 'Interleaving',
  about: 'Count the orders in which two and three messages can arrive, and the states in between.',
  outcome: 'count the orders in which messages can arrive, and say why there are far fewer states',
  panes: ['network', 'actions', 'spacetime'],
  size: 'together',
  stages: [
    {
      kind: 'do',
      say: 'Some bugs need messages to arrive in one particular order. Start a round first. Deliver the ping to ponger1, then the one to ponger2.',
      goal: ({ steps }) =>
        steps.length === 3 && isPingTo(steps[1], 'ponger1') && isPingTo(steps[2], 'ponger2'),
      hints: ['Start a round. Then deliver the two pings in this order.'],
      because:
        'Remember this state: ponger1 and ponger2 have received their pings, and two pongs are in flight.',
      solution: [
        'stimulus play at pinger',
        'deliver ping(round=1) pinger → ponger1',
        'deliver ping(round=1) pinger → ponger2',
      ],
    },
    {
      kind: 'do',
      aim: 'swap',
      say: 'Reach the same state, but deliver the ping to ponger2 first.',
      afresh: true,
      stepsMax: 3,
      goal: ({ steps }) =>
        steps.length === 3 && isPingTo(steps[1], 'ponger2') && isPingTo(steps[2], 'ponger1'),
      hints: ['Swap only the two deliveries.'],
      because:
        'Two traces, one state. The deliveries are independent: neither affects the other, so no process can tell which one was first.',
      solution: [
        'stimulus play at pinger',
        'deliver ping(round=1) pinger → ponger2',
        'deliver ping(round=1) pinger → ponger1',
      ],
    },
    {
      kind: 'ask',
      say: 'Two pings can arrive in 2 orders. In how many orders can all three arrive?',
      choices: ['3', '6', '8'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, ponger1 is first and ponger3 second. Before, ponger1 was first and ponger2 second. So there are two orders for each ponger that can be first.',
          steps: [
            'stimulus play at pinger',
            'deliver ping(round=1) pinger → ponger1',
            'deliver ping(round=1) pinger → ponger3',
            'deliver ping(round=1) pinger → ponger2',
          ],
        },
        2: {
          says: '8 would be two choices at each of three steps. But there are three choices at first, and here, after two pings, only one is left.',
          steps: [
            'stimulus play at pinger',
            'deliver ping(round=1) pinger → ponger2',
            'deliver ping(round=1) pinger → ponger1',
          ],
        },
      },
      because:
        'Any of the three can be first, and any of the remaining two can be second: 3 · 2 · 1 = 6. Such an order is called an interleaving. With ten messages, there are 3,628,800.',
    },
    {
      kind: 'ask',
      say: 'There are 6 traces from "no ping has arrived" to "all pings have arrived". How many different states do these 6 traces visit?',
      choices: ['6', '8', '24'],
      answer: 1,
      refutations: {
        0: {
          says: 'There are 6 states in which one or two pings have arrived. But the first state counts, too, and so does this last one.',
          steps: [
            'stimulus play at pinger',
            'deliver ping(round=1) pinger → ponger1',
            'deliver ping(round=1) pinger → ponger2',
            'deliver ping(round=1) pinger → ponger3',
          ],
        },
        2: {
          says: 'You have reached this state twice, in two orders. If each of the 6 traces had 4 states of its own, there would be 24. But traces share states.',
          steps: [
            'stimulus play at pinger',
            'deliver ping(round=1) pinger → ponger1',
            'deliver ping(round=1) pinger → ponger2',
          ],
        },
      },
      because:
        'Each ping has arrived or has not: 2 · 2 · 2 = 8. Ten messages have 3,628,800 orders, but only 1,024 states. That is why a model checker stores states, not traces.',
    },
    {
      kind: 'do',
      say: "Some steps can't be swapped. Deliver ponger3's pong as early as possible.",
      afresh: true,
      stepsMax: 3,
      goal: ({ steps }) => steps.at(-1)?.startsWith('deliver pong(round=1) ponger3') === true,
      hints: ['What has to happen before ponger3 sends its pong?'],
      because:
        'The ping causes its pong, so it comes first in every trace. Only independent steps can happen in any order. With all replies and timeouts, there are 91 states.',
      claims: [{ property: 'answered', verdict: 'holds', distinct: 91 }],
      solution: [
        'stimulus play at pinger',
        'deliver ping(round=1) pinger → ponger3',
        'deliver pong(round=1) ponger3 → pinger',
      ],
    },
  ],
});

function isPingTo(label: string | undefined, ponger: string): boolean {
  return label === `deliver ping(round=1) pinger → ${ponger}`;
}
