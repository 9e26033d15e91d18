import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../banks.ts';

/** Both participants have voted yes, and the coordinator is down. */
const waiting = [
  'stimulus begin at coordinator',
  'deliver prepare coordinator → participant1',
  'stimulus chooseYes at participant1',
  'deliver prepare coordinator → participant2',
  'stimulus chooseYes at participant2',
  'crash coordinator',
];
const bothAsk = [
  'timeout decisionTimeout at participant1',
  'timeout decisionTimeout at participant2',
];
/** The second timeout changes nothing. */
const bothAskAgain = [...waiting, ...bothAsk, ...bothAsk];
const recovery = [
  'restart coordinator',
  'deliver abort coordinator → participant1',
  'deliver abort coordinator → participant2',
];
const decidesAfterRestart = {
  says: 'In this other run, the coordinator restarts, as "decides" assumes, and every process decides.',
  steps: [...bothAskAgain, ...recovery],
};

/** How a liveness property is violated. */
export const liveness = lesson<typeof roles>({
  id: 'broken-or-not-yet',
  number: 10,
  title: 'Broken, or just not done yet?',
  about:
    'Some properties can be violated in one step, others only by an infinite behavior. Find one.',
  outcome: 'tell a property that one step can violate from one that only an endless run violates',
  panes: ['network', 'actions', 'failures'],
  size: 'tiny',
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Both banks voted yes, and the coordinator is down. We want two things: no two processes decide differently, and every process eventually decides. Which of the two is violated in this state?',
      start: waiting,
      choices: ['The first', 'The second', 'Neither'],
      answer: 2,
      refutations: {
        0: {
          says: 'The first property is violated only if one process commits and another aborts. Here, no process has done either.',
          steps: waiting,
        },
        1: {
          says: 'Here, the coordinator has restarted, and every process has decided after all.',
          steps: [...waiting, ...recovery],
        },
      },
      because:
        'When the coordinator crashed, no process had decided, so no two decisions differed. And every process could still decide later.',
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Safety: something bad never happens. Liveness: something good eventually happens. Which of these is a liveness property?',
      start: [...waiting, ...bothAsk],
      choices: [
        'No two processes decide differently',
        'A decision is never changed',
        'Every request eventually gets a reply',
      ],
      answer: 2,
      refutations: {
        0: {
          says: 'Two different decisions are something bad, so this is a safety property. It holds even here, where the banks only wait.',
          steps: bothAskAgain,
        },
        1: {
          says: 'A changed decision is something bad, so this is a safety property. It holds even here, where nothing is decided.',
          steps: bothAskAgain,
        },
      },
      because:
        'You can point to the step where two decisions differ, or where one changes. But you can never point to the step where a reply is missing for good: it might arrive in the next one.',
    },
    {
      kind: 'do',
      aim: 'break',
      say: 'To violate liveness, the good thing must never happen. So find a way to wait forever. Keep the coordinator down and return to an earlier state.',
      start: waiting,
      goal: ({ view, isAgain }) =>
        isAgain &&
        !view.process('coordinator').alive &&
        view.all('participant').every((participant) => participant.matches('prepared')),
      hints: [
        'Leave the coordinator down. What do the banks do while they wait?',
        'Let bank A time out, and then once more.',
      ],
      because:
        'Asking again changes nothing, so this step can be repeated forever, and no process ever decides. A step that changes nothing is called a stuttering step.',
      solution: [
        'timeout decisionTimeout at participant1',
        'timeout decisionTimeout at participant1',
      ],
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Here, both banks ask forever. "decides" says that everyone eventually decides, if crashed processes restart. "neverBlocks" says that live processes decide, even if others stay down. Which of the two properties is violated?',
      start: bothAskAgain,
      cycleStart: waiting.length + bothAsk.length,
      choices: ['Both', 'Only neverBlocks', 'Only decides'],
      answer: 1,
      refutations: { 0: decidesAfterRestart, 2: decidesAfterRestart },
      because:
        'While the banks ask forever, the coordinator never restarts. "decides" guarantees nothing about such a run, but "neverBlocks" does.',
      claims: [
        { property: 'neverBlocks', verdict: 'violated' },
        { property: 'decides', verdict: 'holds' },
      ],
    },
    {
      kind: 'ask',
      panes: ['check'],
      say: 'Both banks keep asking. How can a model checker find a behavior that never ends?',
      choices: [
        'It follows very long traces and gives up at some point',
        'It looks for a way back to an earlier state',
        "It can't",
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'This trace has 10 steps, and the last two have changed nothing. That is enough to see that it can continue like this forever.',
          steps: bothAskAgain,
        },
        2: {
          says: 'This behavior never has to end. It has 10 steps, and the last two can be repeated forever.',
          steps: bothAskAgain,
        },
      },
      because:
        'There are only finitely many states, so an endless behavior returns to one of them. Such a path with a cycle at its end is called a lasso. Press "Check every state" and look at neverBlocks.',
    },
  ],
});
