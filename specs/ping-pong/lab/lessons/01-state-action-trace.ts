import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** The three basic terms of model checking. */
export const stateActionTrace = lesson<typeof roles>({
  id: 'state-action-trace',
  number: 1,
  title: 'State, action, trace',
  about:
    'How a model checker sees a protocol: its current state, the actions that can happen next, and the trace so far.',
  outcome: 'describe a protocol as a model checker sees it: by its states, actions and traces',
  panes: ['network', 'actions'],
  size: 'tiny',
  stages: [
    {
      kind: 'do',
      say: 'A model checker tries everything. It thinks in states: what each process is doing, and what is in flight. Get a ping and a pong in flight at once.',
      goal: ({ view }) => view.inFlight('ping').length > 0 && view.inFlight('pong').length > 0,
      hints: [
        'A ponger sends a pong when it receives a ping. After that you need a second ping.',
        'The pinger sends its ping again when its timer fires.',
      ],
      because:
        'Each click was an action: one step of the whole system. Which actions are enabled depends only on the current state, not on how you got there.',
      solution: [
        'stimulus play at pinger',
        'deliver ping(round=1) pinger → ponger1',
        'timeout pongTimeout at pinger',
      ],
    },
    {
      kind: 'foresee',
      panes: ['charts'],
      say: 'An action leads from one state to the next. The next action delivers the pong. Which state will the pinger be in?',
      process: 'pinger',
      then: ['deliver pong(round=1) ponger1 → pinger'],
      answer: 'ready',
      because:
        'The pong ends round 1, so the pinger stops waiting and is ready for round 2. It only finishes after round 2, and only a timeout makes it suspect a crash.',
    },
    {
      kind: 'ask',
      say: 'The strip at the bottom is your trace: all actions so far, in order. Suppose you go back to step 1 and choose a different action. What happens to the steps after step 1?',
      choices: [
        'They are lost',
        'They are kept as a branch',
        'They are repeated after the new step',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, the timer fired after step 1. Open Steps, then Branches: your earlier steps are still there.',
          steps: ['stimulus play at pinger', 'timeout pongTimeout at pinger'],
        },
        2: {
          says: 'Here, the timer fired after step 1, and no other step follows. Your earlier steps are a separate trace under Branches.',
          steps: ['stimulus play at pinger', 'timeout pongTimeout at pinger'],
        },
      },
      because:
        'Try it: go back to step 1, let the pinger time out, and look under Steps. Many traces can start in one state, and a model checker explores all of them.',
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'This trace plays both rounds. One message was lost and sent again. Can both rounds finish in fewer steps?',
      start: [
        'stimulus play at pinger',
        'drop ping(round=1) pinger → ponger1',
        'timeout pongTimeout at pinger',
        'deliver ping(round=1) pinger → ponger1',
        'deliver pong(round=1) ponger1 → pinger',
        'stimulus play at pinger',
        'deliver ping(round=2) pinger → ponger1',
        'deliver pong(round=2) ponger1 → pinger',
      ],
      choices: ['No, eight is the minimum', 'Yes, in six', 'Yes, in four'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, both rounds finish in six steps.',
          steps: [1, 2].flatMap((round) => [
            'stimulus play at pinger',
            `deliver ping(round=${round}) pinger → ponger1`,
            `deliver pong(round=${round}) ponger1 → pinger`,
          ]),
        },
        2: {
          says: 'These four steps are all necessary, and round 2 has only started.',
          steps: [
            'stimulus play at pinger',
            'deliver ping(round=1) pinger → ponger1',
            'deliver pong(round=1) ponger1 → pinger',
            'stimulus play at pinger',
          ],
        },
      },
      because:
        'Without the loss and the timeout, each round needs three steps: play, ping and pong. A model checker tries short traces first, so it finds the shortest way to every state.',
      claims: [{ property: 'canFinish', verdict: 'holds', steps: 6 }],
    },
    {
      kind: 'do',
      aim: 'shorten',
      say: 'The pinger gives up when its second ping is not answered in time. Find a shortest trace in which the pinger suspects a crash.',
      afresh: true,
      stepsMax: 3,
      goal: ({ view }) => view.process('pinger').matches('suspecting'),
      hints: [
        'No message has to arrive.',
        'Start a round and let the timer fire until the pinger gives up.',
      ],
      because:
        'The pinger suspects a crash, but ponger1 is up. A trace that leads to something wrong is called a counterexample. Short ones are easy to understand.',
      claims: [{ property: 'suspectsOnlyCrashed', verdict: 'violated', steps: 3 }],
      solution: [
        'stimulus play at pinger',
        'timeout pongTimeout at pinger',
        'timeout pongTimeout at pinger',
      ],
    },
    {
      kind: 'ask',
      panes: ['check'],
      say: 'There are two rounds with two attempts each, and one message can be lost. How many different states does this model have?',
      choices: ['About ten', 'About a hundred', 'About a million'],
      answer: 1,
      refutations: {
        0: {
          says: 'This one trace visits 14 different states. Other traces branch off from each of them.',
          steps: [
            'stimulus play at pinger',
            'timeout pongTimeout at pinger',
            'deliver ping(round=1) pinger → ponger1',
            'deliver ping(round=1) pinger → ponger1',
            'deliver pong(round=1) ponger1 → pinger',
            'drop pong(round=1) ponger1 → pinger',
            'stimulus play at pinger',
            'timeout pongTimeout at pinger',
            'timeout pongTimeout at pinger',
            'deliver ping(round=2) pinger → ponger1',
            'deliver pong(round=2) ponger1 → pinger',
            'deliver ping(round=2) pinger → ponger1',
            'deliver pong(round=2) ponger1 → pinger',
          ],
        },
        2: {
          says: 'A million is far too many. Here, the pinger has given up after three steps. All traces of this model are short, and they share most of their states.',
          steps: [
            'stimulus play at pinger',
            'timeout pongTimeout at pinger',
            'timeout pongTimeout at pinger',
          ],
        },
      },
      because:
        'There are 107. Press "Check every state": the model checker visits all of them and tells you which properties hold.',
      claims: [{ property: 'answered', verdict: 'holds', distinct: 107 }],
    },
  ],
});
