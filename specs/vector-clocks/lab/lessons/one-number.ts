import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { events, namesAbc, numbersOf } from '../three-processes.ts';

const { a1, a2, a3, a4, b1, b2, b3, b4, c1, c2, c3, c4 } = events;

/**
 * The run of the lesson on vector clocks, with Lamport clocks: what a single number tells, and what
 * it doesn't.
 */
export const oneNumber = lesson<typeof roles>({
  id: 'one-number',
  title: 'Lamport clocks',
  about:
    "A single number puts every cause before its effect. But it can't tell what is concurrent.",
  outcome: "say what a smaller Lamport clock proves, and what it doesn't",
  size: 'small',
  parameters: { rounds: 4, crashes: 0, addressed: true },
  panes: ['network'],
  looks: namesAbc,
  // With this mutation, all numbers of a clock are equal.
  diagram: (view, id) => ({ clock: numbersOf(view, id).slice(0, 1) }),
  stages: [
    {
      kind: 'tell',
      mutate: 'lamport-clock',
      say: 'Would one number do? Here is the same run again. Each process adds one at each of its events, so A and B both count 1.',
      start: [a1, b1],
      parts: [
        { say: 'A sends B a message, with its number: 2.', steps: [a2] },
        {
          say: 'B receives the 2 and counts on to 3. It keeps the greater of its own 1 and that 2, then adds one.',
          steps: [b2],
        },
        { say: 'B sends C a 4, so C jumps from 2 to 5.', steps: [c1, a3, c2, b3, c3] },
        { say: 'C sends A a 6, so A jumps from 3 to 7.', steps: [b4, c4, a4] },
      ],
      goal: ({ view }) => numbersOf(view, 'process1')[0] === 7,
      because:
        'This is a Lamport clock. The numbers grow along every line and arrow, so a cause always has a smaller number than its effect.',
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'You see only the numbers, not the diagram. Two events have the Lamport clocks 2 and 3. What follows?',
      picks: 4,
      choices: [
        'The 2 happened before the 3',
        "The 3 didn't happen before the 2",
        'The two are concurrent',
      ],
      answer: 1,
      refutations: {
        0: {
          says: "Here, C's 2 is concurrent with B's 3: no message leads from C to B.",
          steps: [a1, a2, c1, c2, b2],
        },
        2: {
          says: "Here, A's 2 is in the past of B's 3: it sent the message.",
          steps: [a1, a2, b2],
        },
      },
      because:
        "A's 2 is in the past of B's 3, but C's 2 is concurrent with it. A Lamport clock can rule a cause out. Only a vector clock can tell the other two cases apart.",
      claims: [
        { property: 'strongClockCondition', verdict: 'violated', mutation: 'lamport-clock' },
        { property: 'clockCondition', verdict: 'holds', mutation: 'lamport-clock' },
      ],
    },
    {
      kind: 'do',
      panes: ['actions'],
      say: "Fool the numbers. Something has to happen at A, and no message may reach C. Push C's number above A's, without telling C anything.",
      afresh: true,
      goal: ({ view }) => {
        const [a = 0, c = 0] = ['process1', 'process3'].map((id) => numbersOf(view, id)[0]);
        const { log } = view.process('process3').context;
        return a > 0 && c > a && log.every(({ sentBy }) => sentBy === null);
      },
      hints: ['No message is needed.', 'Let one event happen at A, and two at C.'],
      solution: [a1, c1, c2],
      because:
        "C's number is greater only because C was busier. Use Lamport clocks to agree on one order, and vector clocks to find conflicts.",
    },
  ],
});
