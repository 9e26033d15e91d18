import { lesson, reaches, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** The problem that Paxos and Raft solve. */
export const chosenOnce = lesson<typeof roles>({
  id: 'chosen-once',
  title: 'Chosen once and for all',
  about: 'Two commands compete for the same place in a log.',
  size: 'small',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Copies of data stay equal if all servers run the same commands in the same order. So they must agree on a list of commands: this log.',
      parts: [
        {
          say: 'Two clients send a command at the same time, v1 and v2. Only one can be the first. The servers choose v1.',
          steps: ['stimulus choose(values=["v1",null]) at log'],
        },
        {
          say: 'From now on, no crash and no late message may change that. So v2 has to take the next place, the second slot.',
          steps: ['stimulus choose(values=[null,"v2"]) at log'],
        },
      ],
      goal: ({ view }) => view.process('log').context.chosen.join() === 'v1,v2',
      because:
        'This is consensus: for each slot, one value is chosen, once and for all. It sounds easy, but servers crash, and messages get lost. Paxos and Raft manage it anyway.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'This version has a bug: the servers can choose another value for a slot. Replace v1 with v2 in the first slot.',
      mutate: 'chooses-again',
      start: ['stimulus choose(values=["v1",null]) at log'],
      goal: reaches('stability', (view) => view.process('log').context.chosen[0] === 'v2'),
      formerGoal: violates('stability'),
      hints: ['Which action puts v2 in slot 1?'],
      because:
        'A server that has already executed v1 now differs from one that executes v2 instead. If v1 sold the last ticket, it is now sold twice.',
      solution: ['stimulus choose(values=["v2",null]) at log'],
    },
  ],
});
